/**
 * Implements the operation `mesh.documents`, with which one member pulls signed documents from another. The documents
 * are the mesh's list of links and the charters of other meshes. A mesh with a backbone can have many of these
 * charters. A joining node therefore pulls them, instead of having them broadcast to all members.
 *
 * `CharterKeeper` owns the `DocumentExchange`. That object runs one pull at a time for each mesh, and pauses for 10 s
 * after a pull that found nothing new.
 */
import { DecodeError } from "@meshwork/base";
import type { Handler } from "../api/types.js";
import type { AdmissionParts } from "./admission-parts.js";
import type { MeshAdmissions } from "./mesh-admissions.js";

export const DOCUMENTS_OPERATION = "mesh.documents";
const PAGE_BYTES = 512 * 1_024;
const PAUSE_MS = 10_000;
/**
 * The maximum number of signed documents that this node accepts in one pull from a member, so that an endless answer
 * cannot keep it busy. An honest member has at most 1,000 charters of other meshes, plus its own mesh's list of links.
 */
const MAX_DOCUMENTS = 2_000;

/**
 * Returns the handler that serves a mesh's list of links and the charters of other meshes, page by page. The request's
 * body is the number of documents that the caller has received in earlier pages. The reply is a list of base64
 * documents, which is empty after the last page.
 */
export function documentsHandler(admissions: MeshAdmissions, mesh: string): Handler {
  return ({ json }) => {
    const from = json();
    if (typeof from !== "number" || !(from >= 0)) throw new DecodeError("the body must be a number");
    const documents: string[] = [];
    let bytes = 0;
    for (const document of admissions.links.of(mesh)?.documents().slice(from) ?? []) {
      bytes += 2 * document.length;
      if (bytes > PAGE_BYTES) break;
      documents.push(Buffer.from(document).toString("base64"));
    }
    return { body: JSON.stringify(documents) };
  };
}

export class DocumentExchange {
  readonly #parts: AdmissionParts;
  /**
   * For each mesh, this map holds the earliest time at which this node may pull links and charters from a member again.
   */
  readonly #pausedUntilMs = new Map<string, number>();

  constructor(parts: AdmissionParts) {
    this.#parts = parts;
  }

  /**
   * Pulls a member's signed documents (links and charters), and returns how many were new. Returns undefined if the
   * member does not answer. It also returns undefined while another pull runs in this mesh, and for 10 s after a pull
   * that found nothing new.
   */
  async takeFrom(peerId: string, mesh: string): Promise<number | undefined> {
    if (performance.now() < (this.#pausedUntilMs.get(mesh) ?? 0)) return undefined;
    this.#pausedUntilMs.set(mesh, Number.POSITIVE_INFINITY);
    const news = await this.#take(peerId, mesh).catch(() => undefined);
    this.#pausedUntilMs.set(mesh, news === 0 ? performance.now() + PAUSE_MS : 0);
    return news;
  }

  async #take(peerId: string, mesh: string): Promise<number> {
    const { calls, directories, admissions } = this.#parts;
    const member = () => directories.resolve(peerId);
    let [asked, news] = [0, 0];
    while (asked < MAX_DOCUMENTS) {
      const page = (await calls.request(member, DOCUMENTS_OPERATION, asked)).json();
      if (!Array.isArray(page) || page.length === 0) break;
      asked += page.length;
      for (const text of page) {
        const document = Uint8Array.from(Buffer.from(String(text), "base64"));
        if (admissions.offer(mesh, document) === "applied") news += 1;
      }
    }
    return news;
  }
}
