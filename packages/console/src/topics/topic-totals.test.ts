import type { TopicFigures } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { topicTotals as totalsOf } from "./topic-totals.js";
import { type TopicsOfNode, topicViews } from "./topic-views.js";

const topicTotals = (answers: readonly TopicsOfNode[]) => totalsOf(topicViews(answers, () => undefined));
const EMPTY = { topic: "sales", keeps: false, bytes: 0, events: 0, writers: 1, waiting: 0, damagedFiles: 0 };
const nodeOf = (name: string, figures: Partial<TopicFigures>) => ({
  id: name,
  name,
  mesh: "shop",
  topics: [{ ...EMPTY, forks: [], readers: [], ...figures }],
});

test("the totals are unknown until a node has answered", () => {
  expect(totalsOf(undefined)).toEqual({ eventsPerMinute: null, withoutCopy: null });
});

test("two keepers of a topic count its events once, and events on their way to a keeper do not count", () => {
  const kept = { keeps: true, events: 100, eventsPerMinute: 20 };
  const writers = [nodeOf("paris", { waiting: 3, waitingMs: 60_000 }), nodeOf("rome", { waiting: 1, waitingMs: 20 })];
  const totals = topicTotals([nodeOf("office", kept), nodeOf("backup", kept), ...writers]);
  expect(totals).toEqual({ eventsPerMinute: 20, withoutCopy: 3 });
});

test("the positions of groups are not counted as events", () => {
  const kept = { keeps: true, events: 100, eventsPerMinute: 20 };
  const answers = [nodeOf("office", kept), nodeOf("backup", { ...kept, topic: "mesh.groups.sales" })];
  expect(topicTotals(answers).eventsPerMinute).toBe(20);
});

test.each([
  ["web.sessions", "ordinary", 20],
  ["web.retained", "ordinary", 20],
  ["web.progress", "ordinary", 20],
  ["payments.failed", "ordinary", 20],
  ["orders.payment.failed", "ordinary", 20],
  ["web.sessions", undefined, 20],
  ["payments.failed", undefined, 20],
  ["devices.sessions", undefined, 0],
  ["plant.sessions", "sessions", 0],
  ["sales.fraud.failed", "dead-letters", 0],
])("%s of the reported kind %s counts as %i events a minute", (topic, kind, rate) => {
  const office = nodeOf("office", { topic, kind, keeps: true, events: 100, eventsPerMinute: 20 });
  expect(topicTotals([office]).eventsPerMinute).toBe(rate);
});
