/** A scenario describes its cluster with these options. The cluster and each of its nodes read them. */
import type { GossipConfig, MembershipEvent, MembershipOutput, NodeRecord } from "@meshwork/protocol";
import type { NetProfile } from "../net/profile.js";
import type { SharedCrypto } from "./shared-crypto.js";

export interface ClusterOptions {
  readonly seed: number;
  readonly profile?: Partial<NetProfile>;
  readonly gossip?: Partial<GossipConfig>;
  /**
   * Enables records, directories, failure detection, partition healing and directory sync. Without this option, only
   * the gossip overlay runs.
   */
  readonly membership?: SimMembershipOptions;
  /**
   * Returns the authority key, pass and charter that a host has on disk. Without this option, nodes admit every peer.
   */
  readonly admission?: (index: number) => StoredMembership;
  /** The type and tags of each member. By default all have the same type. */
  readonly labels?: (index: number) => Pick<NodeRecord, "type" | "tags">;
  /**
   * Pass the same object to several clusters of one run, so that they reuse each other's computed hashes and results of
   * signature checks.
   */
  readonly crypto?: SharedCrypto;
  /**
   * If true, nodes with the same charter share the passes that they have verified. This speeds up large closed meshes.
   */
  readonly sharesJudgements?: boolean;
  /**
   * Returns whether a host is a member. By default, all hosts are. A host that is not a member only gossips and has no
   * directory, like a node of another gossip implementation.
   */
  readonly isMember?: (index: number) => boolean;
  /**
   * Returns whether a host is an observer. An observer has a directory of the mesh, but publishes no record of its own.
   */
  readonly observes?: (index: number) => boolean;
  /**
   * Makes nodes probe their neighbours even if the option `membership` is not set. They then notice a dead neighbour
   * after 3.7 s, instead of after QUIC's timeout of 30 s.
   */
  readonly probeLinks?: boolean;
  /**
   * If true, each host's id is a real public key, so that a scenario can create signatures on behalf of the hosts.
   * Otherwise, ids are public keys only if the option `membership` is set.
   */
  readonly keys?: boolean;
}

export interface SimMembershipOptions {
  readonly mesh: string;
  readonly gossipIntervalMs?: number;
  readonly stalenessMs?: number;
  /**
   * `linkSerials` returns the version numbers of a node's signed documents about linked meshes (`MeshLinks.serials`).
   * `onLinkSerials` is called with the version numbers that a peer reports during a directory sync.
   */
  readonly linkSerials?: (node: number) => readonly number[];
  readonly onLinkSerials?: (node: number, serials: readonly number[], peer: number) => void;
  /**
   * Plants a bug, to test that the scenario's checks notice it. If `event` returns false, the node ignores that
   * membership event. If `output` returns false, the node skips that action, which the membership protocol has
   * requested.
   */
  readonly spoil?: {
    readonly event?: (event: MembershipEvent, self: string) => boolean;
    readonly output?: (output: MembershipOutput, self: string) => boolean;
  };
}

/** What a node keeps on disk. It survives restarts. */
export interface StoredMembership {
  /** The public key of the authority that the node trusts, or undefined if the node has no authority. */
  readonly root: string | undefined;
  readonly pass: Uint8Array | undefined;
  charter: Uint8Array | undefined;
}
