/** A pure function that sums up the nodes' topic statistics for the dashboard's header. */
import type { ClusterSummary, TopicView } from "../schemas/api-types.js";

/** An event counts as lacking a copy only after this time, because every event needs a moment to reach a keeper. */
export const ON_THE_WAY_MS = 5_000;

/** `topics` is undefined if no node has answered. */
export function topicTotals(topics: readonly TopicView[] | undefined): ClusterSummary["topics"] {
  if (topics === undefined) return { eventsPerMinute: null, withoutCopy: null };
  // The events of internal topics do not count, because they mostly refer to events that other topics have counted.
  const rates = topics.flatMap(({ kind, eventsPerMinute: rate }) =>
    rate === null ? [] : kind === "ordinary" ? rate : 0,
  );
  const waiting = topics.flatMap((topic) => topic.waiting).filter(({ forMs }) => forMs > ON_THE_WAY_MS);
  return {
    eventsPerMinute: rates.length === 0 && topics.length > 0 ? null : rates.reduce((sum, rate) => sum + rate, 0),
    withoutCopy: waiting.reduce((sum, { events }) => sum + events, 0),
  };
}
