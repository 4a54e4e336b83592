/** Where a record came from, and what happened when it was applied to a directory. */

import type { NodeRecord } from "../wire/record.js";
import type { Tombstone } from "./tombstones.js";
import type { DirectoryEntry } from "./types.js";

/** Where a record came from. */
export interface RecordSource {
  /** The neighbour that delivered the record by gossip. */
  readonly deliveredBy?: string | undefined;
  /** Whether the record arrived in a sync, in which two nodes compare their directories. */
  readonly viaSync?: boolean | undefined;
  /** The age of the record, according to the peer that sent it while the two nodes synchronised their directories. */
  readonly ageMs?: number | undefined;
}

export type ApplyOutcome =
  | { readonly kind: "accepted-new" }
  | { readonly kind: "accepted-newer"; readonly previous: NodeRecord }
  /** The record announces that the member is leaving. `entry` is undefined if the directory did not list the member. */
  | { readonly kind: "left"; readonly entry: DirectoryEntry | undefined }
  /** The directory already has this version of the record. */
  | { readonly kind: "duplicate" }
  | { readonly kind: "older" }
  /** The record has expired. */
  | { readonly kind: "stale" }
  /** The member has left or died since it published the record. */
  | { readonly kind: "buried"; readonly tombstone: Tombstone }
  | { readonly kind: "wrong-mesh" }
  /**
   * The directory is full, and no member can be evicted. Members that have proven their key by connecting to this node
   * are never evicted.
   */
  | { readonly kind: "full" }
  /**
   * Another process uses this node's id. The node has to raise its own generation to `generation`, and publish a new
   * record.
   */
  | { readonly kind: "self-conflict"; readonly generation: number; readonly bootNonce: string };

/** These outcomes are shared objects, which avoids an allocation for each of the many duplicate records. */
export const ACCEPTED_NEW: ApplyOutcome = { kind: "accepted-new" };
export const WRONG_MESH: ApplyOutcome = { kind: "wrong-mesh" };
export const DUPLICATE: ApplyOutcome = { kind: "duplicate" };
export const OLDER: ApplyOutcome = { kind: "older" };
export const STALE: ApplyOutcome = { kind: "stale" };
export const FULL: ApplyOutcome = { kind: "full" };

/**
 * Returns a record's age according to the peer that sent it. The result is at least 0, because a negative age would
 * delay the record's expiry.
 */
export function carriedAge(source: RecordSource): number {
  const ageMs = source.ageMs ?? 0;
  return Math.max(ageMs, 0);
}
