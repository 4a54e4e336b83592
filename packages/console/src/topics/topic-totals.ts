/** A pure function that sums up the nodes' topic statistics for the dashboard's header. */
import type { ClusterSummary } from "../schemas/api-types.js";
import { type TopicsOfNode, topicViews } from "./topic-views.js";

/** An event counts as lacking a copy only after this time, because every event needs a moment to reach a keeper. */
const ON_THE_WAY_MS = 5_000;

export function topicTotals(answers: readonly TopicsOfNode[]): ClusterSummary["topics"] {
  if (answers.length === 0) return { eventsPerMinute: null, withoutCopy: null };
  const topics = topicViews(answers, () => undefined);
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
