/**
 * A gate holds a simulated node's signed documents about other meshes, such as their charters. It decides whether the
 * node admits a guest from one of those meshes. For that it uses the class `MeshLinks`, as real nodes do.
 *
 * Each simulated host owns one gate. The gate survives restarts, because real nodes keep these documents on disk.
 * `MeshLinks` limits the number of stored documents.
 */
import { CHARTER_LEAD, LINKS_LEAD, MeshLinks, type MeshLinksOptions, VOUCHER_LEAD } from "@meshwork/protocol";

/** The credentials that a guest presents in its handshake. */
export interface GuestHello {
  readonly id: string;
  readonly mesh: string;
  readonly type: string;
  readonly pass: Uint8Array;
  /** The document in which the backbone vouches for the guest's mesh, followed by that mesh's charter. */
  readonly documents: readonly Uint8Array[];
}

const LEADS: readonly (number | undefined)[] = [CHARTER_LEAD, LINKS_LEAD, VOUCHER_LEAD];

export class GuestGate {
  readonly links: MeshLinks;

  constructor(options: MeshLinksOptions) {
    this.links = new MeshLinks(options);
  }

  /**
   * Passes a signed document, such as another mesh's charter, to the node. Returns whether the document was new to the
   * node, or undefined if the document does not concern other meshes.
   */
  learn(content: Uint8Array): boolean | undefined {
    const outcome = LEADS.includes(content[0]) ? this.links.offer(content) : "foreign";
    return outcome === "foreign" ? undefined : outcome === "applied";
  }

  admits({ id, mesh, type, pass }: GuestHello): boolean {
    return this.links.nodeOf({ id, mesh, type, passes: [{ mesh, pass }] }) !== undefined;
  }
}
