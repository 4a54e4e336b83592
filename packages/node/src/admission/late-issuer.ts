/**
 * Makes a node with the file of an authority an issuer, once it is in the mesh and knows the newest charter. A charter that it signed before could
 * leave out other issuers and removed nodes, if its file is an older copy. If that happens all the same, issuers sign a charter that unites both.
 *
 * Owner: the node. It opens the files only for a moment.
 */

import { textOf } from "@meshwork/events/values";
import { isNodeId, MAX_ISSUERS, MeshError, type SignedCharter } from "@meshwork/protocol";
import { warn } from "../logging/warn.js";
import type { AdmissionParts } from "./admission-parts.js";
import { Authority } from "./authority.js";

export class LateIssuer {
  readonly #parts: AdmissionParts;
  readonly #publish: (page: Uint8Array) => void;
  readonly #files: readonly string[];
  /** Those whose last use failed, which was reported. */
  readonly #failed = new Set<string>();
  /** The last charter of each mesh in which the node has had a neighbour. */
  readonly #newest = new Map<string, SignedCharter>();

  /** `publish` applies pages of revocations and passes them on. */
  constructor(parts: AdmissionParts, publish: (page: Uint8Array) => void) {
    this.#publish = publish;
    this.#parts = parts;
    this.#files = parts.options.authorities.filter((authority) => !isNodeId(authority));
  }

  /** The node has a neighbour in this mesh, or `isAlone`: no member has answered. It then looks again when one does. */
  joined(mesh: string, isAlone = false): void {
    const { admissions } = this.#parts;
    if (!admissions.canIssue(mesh)) this.#enrol(mesh);
    const charter = admissions.of(mesh)?.charter;
    if (!isAlone && charter !== undefined) this.#newest.set(mesh, charter);
  }

  /** Another charter applies. If it has the serial of the last one, a copy of the file signed it that lacks a change. The next one unites both. */
  charterApplied(mesh: string): void {
    const before = this.#newest.get(mesh);
    const charter = this.#parts.admissions.of(mesh)?.charter;
    if (before === undefined || charter === undefined) return;
    this.#newest.set(mesh, charter);
    const lacksRemoval = before.revoked.some((id) => !charter.revoked.includes(id));
    if (charter.serial === before.serial || lacksRemoval) this.#enrol(mesh, before);
  }

  #enrol(mesh: string, replaced?: SignedCharter): void {
    const { identity, name, admissions } = this.#parts;
    for (const path of this.#files) {
      try {
        const authority = Authority.open(path);
        if (authority.mesh !== mesh) continue;
        authority.revocations.adopt(admissions.rulesDocuments(mesh).map(({ bytes }) => bytes));
        if (replaced !== undefined) authority.adopt(replaced.bytes);
        const inForce = admissions.of(mesh)?.charter;
        if (inForce !== undefined) authority.adopt(inForce.bytes);
        const isFull = authority.charter.issuers.length >= MAX_ISSUERS;
        admissions.learnCharter((isFull ? authority.charter : authority.addIssuer(identity.id)).bytes);
        // If the united charters had too many revocations, the list has got the rest.
        for (const { bytes } of authority.revocations.pages.slice(-2)) this.#publish(bytes);
        this.#failed.delete(path);
      } catch (error) {
        // The file may be back or writable when the next neighbour joins.
        if (!this.#failed.has(path))
          warn(new MeshError("MESH_E_AUTHORITY", `${name} cannot invite others to ${mesh}: ${textOf(error)}`));
        this.#failed.add(path);
      }
    }
  }
}
