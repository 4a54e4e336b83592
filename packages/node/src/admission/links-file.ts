/**
 * Stores a mesh's links in a file such as `mesh1.links`. That file lies beside the authority's file, `mesh1.authority`,
 * and has the same permissions. The links need their own file, because earlier versions of meshwork drop unknown fields
 * when they rewrite the authority's file.
 */

import { MeshError } from "@meshwork/base";
import type { SmallFile } from "@meshwork/log";
import { smallFileAt } from "@meshwork/log";
import { decodeLinks, LINKS_LEAD, type Link, type SignedLinks, signLinks, verifyLinks } from "@meshwork/protocol";
import { bytesField } from "../identity/private-json.js";
import { Verifier } from "../identity/verifier.js";
import type { Authority } from "./authority.js";
import { checkNotLost, pathBeside, readAuthorityFile, writeAuthorityFile } from "./authority-files.js";

export class LinksFile {
  readonly path: string;
  readonly #file: SmallFile;
  readonly #authority: Authority;
  #signed: SignedLinks | undefined;

  /** Opens the authority's links file, which need not exist yet. Throws MESH_E_AUTHORITY if it cannot be used. */
  constructor(authority: Authority) {
    this.#authority = authority;
    this.path = pathBeside(authority.path, "links");
    this.#file = smallFileAt(this.path, "authority-links");
    this.#signed = readAuthorityFile(this.#file, (json) => {
      const links = decodeLinks(bytesField(json, "links") ?? new Uint8Array(0));
      if (!this.#isOwn(links)) throw new Error("the links are of another authority");
      return links;
    });
  }

  /** Returns the signed list of the mesh's links, or undefined if the mesh never had a link. */
  get signed(): SignedLinks | undefined {
    return this.#signed;
  }

  get links(): readonly Link[] {
    return this.#signed?.links ?? [];
  }

  /** Signs and saves a new version of the links. It does not publish them. */
  change(links: readonly Link[]): SignedLinks {
    checkNotLost(this.#file);
    const { mesh, root } = this.#authority;
    const next = { mesh, serial: (this.#signed?.serial ?? 0) + 1, links, root };
    try {
      this.#signed = signLinks(next, (message) => this.#authority.sign(message));
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      throw new MeshError("MESH_E_AUTHORITY", `the links of ${mesh}: ${error.message}`, { cause: error });
    }
    this.#save();
    return this.#signed;
  }

  /**
   * Replaces the stored list of links if `content` is a newer list from the same authority. A newer list exists if
   * somebody has changed the links using another copy of the authority's key file.
   */
  adopt(content: Uint8Array): void {
    if (content[0] !== LINKS_LEAD) return;
    const links = decodeLinks(content);
    if (!this.#isOwn(links) || links.serial <= (this.#signed?.serial ?? 0)) return;
    if (!verifyLinks(links, new Verifier().verify)) return;
    this.#signed = links;
    this.#save();
  }

  #isOwn({ mesh, root }: SignedLinks): boolean {
    return root === this.#authority.root && mesh === this.#authority.mesh;
  }

  #save(): void {
    const { mesh } = this.#authority;
    const links = Buffer.from(this.#signed?.bytes ?? []).toString("base64");
    writeAuthorityFile(this.#file, { version: 1, mesh, links });
  }
}
