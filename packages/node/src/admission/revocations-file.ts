/**
 * Reads and writes the operator's file `mesh1.revoked`, which holds the revocations that do not fit into the charter.
 * The file lies beside `mesh1.authority` and has the same permissions. It is created only when the charter is full.
 *
 * `Authority` owns this object. The class `Revocations` limits the number of entries.
 */

import { MeshError } from "@meshwork/base";
import type { SmallFile } from "@meshwork/log";
import { smallFileAt } from "@meshwork/log";
import {
  REVOCATIONS_PER_PAGE,
  REVOKED_DIGITS,
  Revocations,
  type Sign,
  type SignedRevocationPage,
  signRevocationPage,
} from "@meshwork/protocol";
import { listField } from "../identity/private-json.js";
import { Verifier } from "../identity/verifier.js";
import { checkNotLost, pathBeside, readAuthorityFile, writeAuthorityFile } from "./authority-files.js";

interface Signer {
  readonly path: string;
  readonly mesh: string;
  readonly root: string;
  readonly sign: Sign;
}

export class RevocationsFile {
  readonly path: string;
  readonly #file: SmallFile;
  readonly #authority: Signer;
  readonly #list: Revocations;

  /**
   * Opens the authority's revocations file, which need not exist yet. Throws MESH_E_AUTHORITY if it cannot be used.
   */
  constructor(authority: Signer) {
    this.#authority = authority;
    this.#list = new Revocations(authority.mesh, authority.root, new Verifier().verify);
    this.path = pathBeside(authority.path, "revoked");
    this.#file = smallFileAt(this.path, "authority-revocations");
    this.refresh();
  }

  get pages(): readonly SignedRevocationPage[] {
    return this.#list.pages;
  }

  /** The number of revoked nodes. */
  get size(): number {
    return this.#list.size;
  }

  has(id: string): boolean {
    return this.#list.has(id);
  }

  /** Loads the revocations that other processes have written to the file since it was opened. */
  refresh(): void {
    readAuthorityFile(this.#file, (json) => {
      for (const text of listField(json, "pages")) {
        const outcome = this.#list.offer(Uint8Array.from(Buffer.from(text, "base64")));
        if (outcome === "invalid" || outcome === "foreign")
          throw new Error("a page is damaged, or of another authority");
      }
    });
  }

  /**
   * Appends the nodes to the revocation list and saves it. The list consists of signed pages, and the caller must still
   * publish the pages that have changed.
   */
  add(ids: readonly string[]): void {
    const { mesh, root } = this.#authority;
    const rest = [...new Set(ids.map((id) => id.slice(0, REVOKED_DIGITS)))].filter((id) => !this.has(id));
    if (rest.length === 0) return;
    checkNotLost(this.#file);
    while (rest.length > 0) {
      const last = this.pages.at(-1);
      const hasRoom = last !== undefined && last.revoked.length < REVOCATIONS_PER_PAGE;
      const { index, revoked } = hasRoom ? last : { index: (last?.index ?? -1) + 1, revoked: [] };
      const page = {
        mesh,
        root,
        index,
        revoked: [...revoked, ...rest.splice(0, REVOCATIONS_PER_PAGE - revoked.length)],
      };
      const outcome = this.#list.offer(signRevocationPage(page, (message) => this.#authority.sign(message)).bytes);
      if (outcome !== "applied") throw new MeshError("MESH_E_AUTHORITY", `${this.path} has no room for another page`);
    }
    this.#save();
  }

  /**
   * Adds revocations that were made elsewhere, with another copy of the authority's key file. Only those `documents`
   * that are signed pages of this mesh's revocation list are used.
   */
  adopt(documents: readonly Uint8Array[]): void {
    if (documents.map((document) => this.#list.offer(document)).includes("applied")) this.#save();
  }

  #save(): void {
    this.refresh();
    const pages = this.pages.map(({ bytes }) => Buffer.from(bytes).toString("base64"));
    writeAuthorityFile(this.#file, { version: 1, mesh: this.#authority.mesh, pages });
  }
}
