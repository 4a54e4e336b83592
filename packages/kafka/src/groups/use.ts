/**
 * Decides from a group's use of a topic when its commits expire, and whether it is expected to keep up. Each function
 * returns the same entry unless the change is worth a write.
 */
import type { Events } from "@meshwork/events";
import type { TopicCommits } from "./commits.js";

const DAY_MS = 86_400_000;
/** Kafka's seven days are too short for a shop's holidays and for a monthly job. */
export const EXPIRY_DAYS = 90;
/** As for other readers, a minute of reading tells a service from a look at the topic. */
const CONSTANT_MS = 60_000;
/** A client that is not a member, such as Flink, counts as running while its commits are less than this far apart. */
const CHECKPOINT_MS = 900_000;

/** This clock believes neither a jump of the machine's clock nor a long stop of the node at once. */
type Clock = Events["retentionClock"];

export const hasExpired = ({ used }: TopicCommits, clock: Clock): boolean => clock.since(used) > EXPIRY_DAYS * DAY_MS;

function afterUse(entry: TopicCommits, clock: Clock, isConstant: boolean): TopicCommits {
  const isNews = (isConstant && !entry.isConstant) || clock.since(entry.used) >= DAY_MS;
  return isNews ? { ...entry, used: clock.now(), isConstant: isConstant || entry.isConstant } : entry;
}

/** Call this while members subscribe to the topic. The group has had members for `ageMs`. */
export const whileSubscribed = (entry: TopicCommits, clock: Clock, ageMs: number): TopicCommits =>
  afterUse(entry, clock, ageMs >= CONSTANT_MS);

export function afterCommit(entry: TopicCommits, clock: Clock, isOfMember: boolean): TopicCommits {
  if (isOfMember || entry.isConstant) return afterUse(entry, clock, false);
  const idleMs = clock.since(entry.used);
  return idleMs < CHECKPOINT_MS ? afterUse(entry, clock, idleMs >= CONSTANT_MS) : { ...entry, used: clock.now() };
}
