/** The types of the member directory's entries, and of the changes that it reports. */
import type { NodeRecord } from "../wire/record.js";

/** One member in the directory. All times use this node's monotonic clock. */
export interface DirectoryEntry {
  readonly id: string;
  readonly name: string;
  readonly mesh: string;
  readonly type: string;
  readonly record: NodeRecord;
  readonly state: "alive";
  /**
   * The time at which this node began to suspect the member. It is absent if the member is not suspected. A suspected
   * member still counts as live.
   */
  readonly suspectedSinceMs?: number;
  /** The time at which the member's newest record arrived, minus the age that the sender reported for it. */
  readonly receivedAtMs: number;
  /**
   * The time at which this node first saw the member's current generation. A restart of the member resets this time.
   */
  readonly firstSeenAtMs: number;
}

export type DirectoryChange =
  /** A member has joined. `returned` is set if this node had considered it dead or expired. */
  | { readonly kind: "joined"; readonly entry: DirectoryEntry; readonly returned?: true; readonly atMs: number }
  /**
   * The member's address, status, version, load level (such as `idle` or `high`), tags, topics or generation changed. A
   * renewed record in which none of these changed is not reported.
   */
  | {
      readonly kind: "updated";
      readonly entry: DirectoryEntry;
      readonly previous: DirectoryEntry;
      readonly atMs: number;
    }
  | { readonly kind: "left"; readonly entry: DirectoryEntry; readonly atMs: number }
  /**
   * The member does not answer this node, so this node now tries to reach it indirectly. Other nodes may still be able
   * to reach the member.
   */
  | { readonly kind: "suspected"; readonly entry: DirectoryEntry; readonly atMs: number }
  /**
   * This node no longer suspects the member. There are three possible reasons: the member has shown a sign of life, the
   * member only seemed unresponsive because this node's own process had stalled, or this node has stopped watching the
   * member.
   */
  | { readonly kind: "refuted"; readonly entry: DirectoryEntry; readonly atMs: number }
  /**
   * The member was declared dead. `by` lists the signers of the obituary, beginning with the node that created it. If
   * the member is in fact alive, a `joined` change follows.
   */
  | { readonly kind: "dead"; readonly entry: DirectoryEntry; readonly by: readonly string[]; readonly atMs: number }
  /**
   * The member has expired, because it did not renew its record in time. If `evicted` is set, the member was instead
   * removed from a full directory to make room for a newcomer.
   */
  | { readonly kind: "expired"; readonly entry: DirectoryEntry; readonly atMs: number; readonly evicted?: true }
  /**
   * The program consumed the directory's changes too slowly, so some were dropped. `missed` says how many. Call
   * `entries()` again to get the current members.
   */
  | { readonly kind: "lagged"; readonly entry?: undefined; readonly missed: number; readonly atMs: number };
