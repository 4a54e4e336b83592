/** Compares the limits of keepers, to find the deleted events that a keeper would not keep either. */
import { Position } from "@meshwork/log";
import type { TopicLimits, TopicSeen } from "@meshwork/protocol";
import type { KeeperHas } from "./topic-core.js";

/** What another keeper has answered to a pull. */
export interface KeeperAnswer extends KeeperHas {
  /** Undefined if the keeper has no limit, or is of an earlier version. */
  readonly limits: TopicLimits | undefined;
}

/** A keeper that deletes for a full disk tells this as its `maxBytes`, which no fixed limit is as tight as. */
const ANY_SIZE = 1;

/** Returns the fields of a `TopicSeen` that tell these limits. */
export function encodeLimits(limits: TopicLimits | undefined): Partial<TopicSeen> {
  const { maxAgeMs, compacts, deletesWhenFull } = limits ?? {};
  const maxBytes = deletesWhenFull ? ANY_SIZE : limits?.maxBytes;
  return {
    ...(maxAgeMs !== undefined && { maxAgeMs }),
    ...(maxBytes !== undefined && { maxBytes }),
    ...(compacts === true && { compacts }),
  };
}

export function decodeLimits({ maxAgeMs, maxBytes, compacts = false }: TopicSeen): TopicLimits | undefined {
  return maxAgeMs === undefined && maxBytes === undefined && !compacts ? undefined : { maxAgeMs, maxBytes, compacts };
}

/**
 * Whether a keeper with the limits `own` deletes everything that a keeper with the limits `theirs` deletes. Each of
 * their limits may be the one that has deleted an event, so each needs an own limit that is at least as tight.
 */
function deletesAsMuch(own: TopicLimits | undefined, theirs: TopicLimits | undefined): boolean {
  if (own === undefined || theirs === undefined || own.compacts !== theirs.compacts) return false;
  const isAsTight = (limit: "maxAgeMs" | "maxBytes") =>
    (own[limit] ?? Number.POSITIVE_INFINITY) <= (theirs[limit] ?? Number.POSITIVE_INFINITY);
  const bothYield = own.deletesWhenFull === true && theirs.maxBytes === ANY_SIZE;
  return isAsTight("maxAgeMs") && (bothYield || isAsTight("maxBytes"));
}

/** Returns the events that none of the keepers holds, and that one of them has deleted as `own` would. */
export function deletedForAll(own: TopicLimits | undefined, answers: readonly KeeperAnswer[]): Position {
  const deleted = new Position();
  for (const { seen, limits } of answers) if (deletesAsMuch(own, limits)) deleted.merge(seen);
  for (const { held } of answers) deleted.removeAll(held);
  return deleted;
}
