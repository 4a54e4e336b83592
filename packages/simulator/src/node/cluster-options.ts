/** A scenario describes its cluster with these options. The cluster and each of its nodes read them. */
import type { GossipConfig, MembershipEvent, MembershipOutput, NodeRecord } from "@meshwork/protocol";
import type { NetProfile } from "../net/profile.js";
import type { SharedCrypto } from "./shared-crypto.js";

export interface ClusterOptions {
  readonly seed: number;
  readonly profile?: Partial<NetProfile>;
  readonly gossip?: Partial<GossipConfig>;
  /** Enables records, directories, failure detection, healing and sync. Without it, only the gossip overlay runs. */
  readonly membership?: SimMembershipOptions;
  /** What each host keeps on disk about the mesh's authority. Without it, nodes admit everybody. */
  readonly admission?: (index: number) => StoredMembership;
  /** The type and tags of each member. By default all have the same type. */
  readonly labels?: (index: number) => Pick<NodeRecord, "type" | "tags">;
  /** Pass the same object to several clusters of one run, so that they share their hashes and signature checks. */
  readonly crypto?: SharedCrypto;
  /**
   * If true, nodes with the same charter share the passes that they have verified. This speeds up large closed meshes.
   */
  readonly sharesJudgements?: boolean;
  /** Selects the members, if not all hosts are. The other hosts act like other implementations without a directory. */
  readonly isMember?: (index: number) => boolean;
  /** Selects observers. They have a directory of the mesh but publish no record in it, like a node that observes another mesh. */
  readonly observes?: (index: number) => boolean;
  /**
   * Makes nodes without `membership` probe their active links, so that they notice a dead neighbour after 3.7 s instead
   * of QUIC's 30 s.
   */
  readonly probeLinks?: boolean;
  /** Uses public keys as ids even without `membership`, so that a scenario can sign for the hosts. */
  readonly keys?: boolean;
}

export interface SimMembershipOptions {
  readonly mesh: string;
  readonly gossipIntervalMs?: number;
  readonly stalenessMs?: number;
  /**
   * `linkSerials` returns the serials of a node's link documents (`MeshLinks.serials`). `onLinkSerials` is called with
   * the serials that a peer reports in a sync.
   */
  readonly linkSerials?: (node: number) => readonly number[];
  readonly onLinkSerials?: (node: number, serials: readonly number[], peer: number) => void;
  /** Breaks a rule on purpose, to show that a judge notices. If a function returns false, the node ignores the event, or does not act on the output. */
  readonly spoil?: {
    readonly event?: (event: MembershipEvent, self: string) => boolean;
    readonly output?: (output: MembershipOutput, self: string) => boolean;
  };
}

/** What a node keeps on disk. It survives restarts. */
export interface StoredMembership {
  /** The authority that the node follows, or undefined if it follows none. */
  readonly root: string | undefined;
  readonly pass: Uint8Array | undefined;
  charter: Uint8Array | undefined;
}
