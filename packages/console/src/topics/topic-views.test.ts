import { createHash } from "node:crypto";
import type { TopicFigures } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { type TopicsOfNode, topicViews } from "./topic-views.js";

const figures = (more: Partial<TopicFigures>): TopicFigures => ({
  topic: "sales",
  keeps: true,
  bytes: 100,
  events: 5,
  writers: 2,
  waiting: 0,
  damagedFiles: 0,
  forks: [],
  readers: [],
  ...more,
});
const node = (id: string, ...topics: Partial<TopicFigures>[]): TopicsOfNode => {
  return { id, name: `m.t.${id}`, mesh: "m", topics: topics.map(figures) };
};
const names = new Map([["p1", "m.page.p1"]]);
const view = (...answers: TopicsOfNode[]) => topicViews(answers, (id) => names.get(id));

test("a keeper that has fewer events than another one fetches them", () => {
  const [sales] = view(node("a", { events: 7 }), node("b", { events: 5, maxBytes: 900 }));
  expect(sales?.keepers).toMatchObject([
    { name: "m.t.a", lacks: 0, maxBytes: null },
    { name: "m.t.b", lacks: 2, maxBytes: 900 },
  ]);
  expect(sales).toMatchObject({ mesh: "m", topic: "sales", events: 7, writers: 2 });
});

test("a topic without a keeper consists of what its writers have", () => {
  const till = (id: string) => node(id, { keeps: false, waiting: 3, waitingMs: 9.6, events: 3, writers: 1 });
  const former = node("c", { keeps: false, events: 5, writers: 2 });
  const [sales] = view(till("a"), till("b"), former);
  expect(sales).toMatchObject({ keepers: [], events: 6, writers: 2 });
  expect(sales?.waiting).toEqual(["m.t.a", "m.t.b"].map((name) => ({ name, events: 3, forMs: 10 })));
});

test("a reader that has changed its keeper appears once, as the one knows it that it uses now", () => {
  const at = (behind: number, awayMs?: number) => ({
    readers: [{ id: "p1", behind, behindMs: 7, awayMs, isLate: false }],
  });
  const figures = { client: null, behindMs: 7, awayMs: null, isConstant: true, isLate: false };
  const p1 = { name: "m.page.p1", keeper: "m.t.b", ...figures };
  expect(view(node("a", at(4)), node("b", at(1)))[0]?.readers).toEqual([{ ...p1, behind: 1 }]);
  expect(view(node("a", at(2, 60_000)), node("b", at(5)))[0]?.readers).toEqual([{ ...p1, behind: 5 }]);
  expect(view(node("a", at(9, 60_000)), node("b", at(5, 1_000)))[0]?.readers).toMatchObject([
    { behind: 5, awayMs: 1_000 },
  ]);
});

test("a group appears once, as the keeper says that knows most", () => {
  const fraud = { name: "fraud", kind: "group", running: 1, failed: 2, members: 3, idleMs: 900_000.4 } as const;
  const billing = { name: "billing", kind: "reader", done: 1, running: 0, failed: 0, members: 0, idleMs: 5 } as const;
  const before = { groups: [{ ...fraud, done: 7, waiting: 4, idleMs: 0 }] };
  const newest = {
    groups: [
      { ...billing, waiting: 0 },
      { ...fraud, done: 9, waiting: 2, oldestMs: 400_000 },
    ],
  };
  const [sales] = view(node("a", before), node("b", newest), node("c", { groups: undefined }));
  expect(sales?.groups).toMatchObject([
    { name: "fraud", done: 9, waiting: 2, failed: 2, programs: 3, failedTopic: "sales.fraud.failed" },
    { name: "billing", done: 1, waiting: 0, failedTopic: null, oldestMs: null, standstillMs: 0 },
  ]);
  expect(sales?.groups[0]).toMatchObject({ idleMs: 900_000, standstillMs: 400_000 });
});

test("a Kafka group appears once, although a keeper of an earlier version takes it for a named reader", () => {
  const name = "kafka-billing-d355bc086dda551e";
  const group = { name, kind: "reader", done: 1, running: 0, waiting: 0, failed: 0, members: 0, idleMs: 5 } as const;
  const id = createHash("sha256").update(name).digest("hex");
  const reader = { id, name: "m.t.new", client: "Kafka/billing", behind: 0, isLate: false };
  const [sales] = view(
    node("old", { groups: [group, { ...group, name: "audit" }] }),
    node("new", { readers: [reader] }),
  );
  expect(sales).toMatchObject({ groups: [{ name: "audit" }], readers: [{ name: "Kafka/billing at m.t.new" }] });
});

test("topics of one name in two meshes stay apart, and forks are named once", () => {
  const other = { ...node("c", { forks: ["p1", "zz"] }), mesh: "other" };
  const all = view(node("a", { forks: ["p1"] }, { topic: "orders" }), node("b", { forks: ["p1"] }), other);
  expect(all.map(({ mesh, topic, forks }) => [mesh, topic, forks])).toEqual([
    ["m", "orders", []],
    ["m", "sales", ["m.page.p1"]],
    ["other", "sales", ["m.page.p1", "zz"]],
  ]);
});

test("Kafka clients of all nodes are listed, the most recent first", () => {
  const client = { id: "spark", address: "192.0.2.7", produced: 0 };
  const [sales, stock] = view(
    node("office", { kafka: [{ ...client, user: "reports", behind: 7, idleMs: 900 }] }),
    node("till", { kafka: [{ ...client, produced: 3, idleMs: 5 }] }, { topic: "stock" }),
  );
  expect(sales?.kafka).toMatchObject([
    { produced: 3, user: null, behind: null },
    { produced: 0, user: "reports", behind: 7 },
  ]);
  expect(stock).not.toHaveProperty("kafka");
});

test("MQTT clients of all hubs are counted, also those that a hub does not name", () => {
  const figures = { subscriptions: 1, published: 0, unconfirmed: 0, behind: 0, lost: 0 };
  const hub = (id: string) => ({ mqtt: { connected: 500, away: 2, clients: [{ ...figures, id, connectedMs: 5 }] } });
  const [devices, sales] = view(
    node("a", { ...hub("lamp"), topic: "devices" }, {}),
    node("b", { ...hub("lamp"), topic: "devices" }),
  );
  expect(devices?.mqtt).toMatchObject({ connected: 1_000, away: 4 });
  expect(devices?.mqtt?.clients.map(({ id, node, awayMs, user }) => [id, node, awayMs, user])).toEqual([
    ["lamp", "m.t.a", null, null],
    ["lamp", "m.t.b", null, null],
  ]);
  expect(sales?.mqtt).toBeNull();
});

const kindOf = (name: string, ...answers: TopicsOfNode[]) => view(...answers).find(({ topic }) => topic === name)?.kind;

test("if nodes report different kinds, the node that knows the topic as internal is right", () => {
  const says = (kind: string) => node(kind, { topic: "plant.sessions", kind });
  expect(kindOf("plant.sessions", says("ordinary"), says("sessions"))).toBe("sessions");
  expect(kindOf("plant.sessions", says("sessions"), says("ordinary"))).toBe("sessions");
  expect(kindOf("mesh.offsets", node("later", { topic: "mesh.offsets", kind: "offsets" }))).toBe("offsets");
});

test("a topic without a reported kind is internal only if a hub or a group of its own mesh uses it", () => {
  const hub = node("hub", { topic: "plant", mqtt: { connected: 0, away: 0, clients: [] } });
  const sessions = node("earlier", { topic: "plant.sessions" });
  expect(kindOf("plant.sessions", node("b", { topic: "plant.sessions", kind: "ordinary" }), sessions, hub)).toBe(
    "sessions",
  );
  expect(kindOf("plant.sessions", sessions, { ...hub, mesh: "other" })).toBe("ordinary");
  const progress = { done: 0, running: 0, waiting: 0, failed: 0, members: 0, idleMs: 0 };
  const letters = (kind: "group" | "reader", name: string) =>
    kindOf("sales.fraud.failed", node("a", { groups: [{ ...progress, kind, name }] }, { topic: "sales.fraud.failed" }));
  expect(letters("group", "fraud")).toBe("dead-letters");
  expect([letters("group", "mail"), letters("reader", "fraud")]).toEqual(["ordinary", "ordinary"]);
});

test("sinks and Kafka's groups are listed once, and are unknown if no keeper's version reports them", () => {
  const numbers = { kind: "reader", done: 1, running: 0, waiting: 4, failed: 0, members: 1, idleMs: 0 } as const;
  const kafka = { group: "billing", topic: "sales", node: "m.hub.1", isConstant: true, isServed: true };
  const outlets = [
    { ...numbers, name: "sink-a", sink: { target: "db/sales", node: "m.t.a", isFailing: true } },
    { ...numbers, name: "kafka-b", kafka },
  ];
  const old = node("c", { groups: [{ ...numbers, name: "sink-a" }] });
  expect(view(node("a", { terms: { days: 37 }, outlets }), node("b", { terms: {}, outlets }), old)[0]).toMatchObject({
    keepers: [
      { terms: { days: 37 } },
      { terms: { days: null } },
      expect.not.objectContaining({ terms: expect.anything() }),
    ],
    sinks: [{ target: "db/sales", state: "failing", waiting: 4 }],
    kafkaGroups: [{ name: "billing", consumers: 1, waiting: 4 }],
    groups: [],
  });
  expect(view(old)[0]).not.toHaveProperty("sinks");
});
