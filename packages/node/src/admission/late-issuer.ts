/**
 * Turns a node into an issuer if the node has the authority's file. This requires signing a new charter. The file may
 * be an old copy that lacks recent issuers and revocations. The node therefore signs only after it has joined the mesh
 * and received the newest charter. If two charters conflict anyway, issuers sign a merged charter.
 *
 * The node owns this object. The object opens the authority's files only briefly, and does not keep the key.
 */

import { isNodeId, MeshError } from "@meshwork/base";
import { textOf } from "@meshwork/events/values";
import { MAX_ISSUERS, type SignedCharter } from "@meshwork/protocol";
import { NODE_PROBLEMS } from "../problem-table.js";
import type { AdmissionParts } from "./admission-parts.js";
import { Authority } from "./authority.js";

export class LateIssuer {
  readonly #parts: AdmissionParts;
  readonly #publish: (page: Uint8Array) => void;
  readonly #files: readonly string[];
  /** The newest charter of each mesh. A mesh has an entry only after this node has had a neighbour there. */
  readonly #newest = new Map<string, SignedCharter>();

  /**
   * Revocations that do not fit into the charter are stored in signed pages. `publish` puts one such page into effect
   * at this node, and broadcasts it.
   */
  constructor(parts: AdmissionParts, publish: (page: Uint8Array) => void) {
    this.#publish = publish;
    this.#parts = parts;
    this.#files = parts.options.authorities.filter((authority) => !isNodeId(authority));
  }

  /**
   * Registers this node as an issuer of the mesh. Called when the node has found a neighbour there. If no member
   * answers in time, this method is called with `isAlone`, and is called again once a member answers.
   */
  joined(mesh: string, isAlone = false): void {
    const { admissions, problems } = this.#parts;
    if (!admissions.canIssue(mesh)) this.#enrol(mesh);
    else for (const path of this.#files) problems.clear(NODE_PROBLEMS["cannot-invite"], `${mesh} ${path}`);
    const charter = admissions.of(mesh)?.charter;
    if (!isAlone && charter !== undefined) this.#newest.set(mesh, charter);
  }

  /**
   * Called when a new charter takes effect. If the new charter has the same version number (`serial`) as the previous
   * one, or lacks one of its revocations, it was signed with an outdated copy of the authority's file. In that case,
   * this node merges the two charters and signs the result.
   */
  charterApplied(mesh: string): void {
    const before = this.#newest.get(mesh);
    const charter = this.#parts.admissions.of(mesh)?.charter;
    if (before === undefined || charter === undefined) return;
    this.#newest.set(mesh, charter);
    const lacksRemoval = before.revoked.some((id) => !charter.revoked.includes(id));
    if (charter.serial === before.serial || lacksRemoval) this.#enrol(mesh, before);
  }

  #enrol(mesh: string, replaced?: SignedCharter): void {
    const { identity, name, admissions, problems } = this.#parts;
    for (const path of this.#files) {
      const subject = `${mesh} ${path}`;
      try {
        const authority = Authority.open(path);
        if (authority.mesh !== mesh) {
          problems.clear(NODE_PROBLEMS["cannot-invite"], subject);
          continue;
        }
        authority.revocations.adopt(admissions.rulesDocuments(mesh).map(({ bytes }) => bytes));
        if (replaced !== undefined) authority.adopt(replaced.bytes);
        const inForce = admissions.of(mesh)?.charter;
        if (inForce !== undefined) authority.adopt(inForce.bytes);
        const isFull = authority.charter.issuers.length >= MAX_ISSUERS;
        admissions.learnCharter((isFull ? authority.charter : authority.addIssuer(identity.id)).bytes);
        // A charter has room for only a limited number of revoked nodes, and further revocations go into separate
        // signed pages. Publish the last two pages, because merging the charters above may have added revocations to
        // them.
        for (const { bytes } of authority.revocations.pages.slice(-2)) this.#publish(bytes);
        problems.clear(NODE_PROBLEMS["cannot-invite"], subject);
      } catch (error) {
        // Only warn. The node tries again to become an issuer when the next neighbour joins, and the authority's file
        // may be usable by then.
        const why = `${name} cannot invite others to ${mesh}: ${textOf(error)}`;
        problems.raise(NODE_PROBLEMS["cannot-invite"], subject, new MeshError("MESH_E_AUTHORITY", why));
      }
    }
  }
}
