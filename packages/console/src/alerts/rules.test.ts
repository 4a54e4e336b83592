/**
 * Tests each alert rule with a table of figures. A figure can be bad, good, unknown, or between the thresholds that
 * raise and clear the alert.
 */
import { expect, test } from "vitest";
import type { CallFacts } from "../store/service-graph.js";
import type { AlertCode } from "./catalogue.js";
import type { Facts, Figure, MeshFacts, NodeFacts, TopicFacts } from "./facts.js";
import { judge } from "./rules.js";
import type { Judgement } from "./verdict.js";

const figure = (value: number, ageMs = 400): Figure => ({ value, ageMs });
const healthy: NodeFacts = {
  id: "a1",
  name: "m.t.a1",
  mesh: "m",
  record: { ageMs: 12_000, refreshIntervalMs: 30_000 },
  cpuUsedCores: figure(0.01),
  cpuBudgetCores: 2,
  ramUsedBytes: figure(7e7),
  ramBudgetBytes: 2 ** 30,
  peers: figure(5),
  furtherConnections: figure(0),
  connectionsOpenedPerMinute: figure(1),
  telemetryDropped: figure(0),
  ownMeshListed: figure(9),
  ownMeshNewer: 0,
  loopDelayMs: figure(3),
  lateBecause: undefined,
  overflows: figure(0),
  diskFreeBytes: figure(9e9),
  diskSizeBytes: 2e10,
  host: "192.0.2.1",
  oneSidedLinks: figure(0),
  oneSidedTo: { holds: [], heldBy: [] },
};
const meshOf = (changes: Partial<MeshFacts> = {}): MeshFacts => ({
  mesh: "m",
  live: 9,
  doubted: [],
  cutOff: [],
  ...changes,
});

function factsOf(changes: Partial<Facts>): Facts {
  return {
    nodes: [],
    deaths: [],
    meshes: [],
    calls: [],
    topics: [],
    keptTopics: [],
    console: { name: "c", loopDelayMs: 2, rejectedSpans: 0 },
    ...changes,
  };
}

function judgementOf(code: AlertCode, subject: string, facts: Facts): Judgement | undefined {
  return judge(facts).find((verdict) => verdict.code === code && verdict.subject === subject)?.judgement;
}

test.each<[AlertCode, string, Partial<NodeFacts>, Judgement]>([
  ["M001", "below nine tenths", { cpuUsedCores: figure(1.7) }, "good"],
  ["M001", "at the budget", { cpuUsedCores: figure(2) }, "between"],
  ["M001", "above the budget", { cpuUsedCores: figure(2.01) }, "bad"],
  ["M001", "shared process", { cpuUsedCores: undefined }, "unknown"],
  ["M001", "no budget", { cpuBudgetCores: undefined }, "unknown"],
  ["M001", "a budget of 0", { cpuBudgetCores: 0 }, "unknown"],
  ["M002", "above the budget", { ramUsedBytes: figure(2 ** 30 + 1) }, "bad"],
  ["M002", "nearly at it", { ramUsedBytes: figure(2 ** 30 * 0.95) }, "between"],
  ["M002", "old figures", { ramUsedBytes: undefined }, "unknown"],
  ["M003", "one peer", { peers: figure(1) }, "good"],
  ["M003", "none", { peers: figure(0) }, "bad"],
  ["M003", "not known", { peers: undefined }, "unknown"],
  ["M004", "busy with peers", { cpuUsedCores: figure(1.9) }, "good"],
  ["M004", "idle alone", { peers: figure(0), cpuUsedCores: figure(0.02) }, "good"],
  ["M004", "a little alone", { peers: figure(0), cpuUsedCores: figure(0.07) }, "between"],
  ["M004", "busy alone", { peers: figure(0), cpuUsedCores: figure(0.5) }, "bad"],
  ["M004", "busy, peers unknown", { peers: undefined, cpuUsedCores: figure(0.5) }, "unknown"],
  ["M004", "alone, load unknown", { peers: figure(0), cpuUsedCores: undefined }, "unknown"],
  ["M005", "one to each peer", { furtherConnections: figure(0) }, "good"],
  ["M005", "two to one", { furtherConnections: figure(1) }, "bad"],
  ["M005", "no stats", { furtherConnections: undefined }, "unknown"],
  ["M006", "all links two-sided", { oneSidedLinks: figure(0) }, "good"],
  ["M006", "three are not", { oneSidedLinks: figure(3) }, "bad"],
  ["M006", "no stats", { oneSidedLinks: undefined }, "unknown"],
  ["M007", "settled", { connectionsOpenedPerMinute: figure(2) }, "good"],
  ["M007", "many join", { connectionsOpenedPerMinute: figure(20) }, "between"],
  ["M007", "a storm", { connectionsOpenedPerMinute: figure(31) }, "bad"],
  ["M007", "no rate yet", { connectionsOpenedPerMinute: undefined }, "unknown"],
  ["M009", "in time", { record: { ageMs: 33_000, refreshIntervalMs: 30_000 } }, "good"],
  ["M009", "a little late", { record: { ageMs: 50_000, refreshIntervalMs: 30_000 } }, "between"],
  ["M009", "late", { record: { ageMs: 60_001, refreshIntervalMs: 30_000 } }, "bad"],
  ["M009", "no record", { record: undefined }, "unknown"],
  ["M010", "none lost", { telemetryDropped: figure(0) }, "good"],
  ["M010", "one lost", { telemetryDropped: figure(1) }, "bad"],
  ["M010", "no report", { telemetryDropped: undefined }, "unknown"],
  ["M012", "alive", {}, "good"],
  ["M015", "late", { loopDelayMs: figure(201) }, "bad"],
  ["M016", "none", { overflows: figure(0) }, "good"],
  ["M016", "one refused", { overflows: figure(1) }, "bad"],
  ["M016", "an older node", { overflows: undefined }, "unknown"],
  ["M015", "not measured", { loopDelayMs: undefined }, "unknown"],
])("%s %s", (code, _, changes, expected) => {
  const facts = factsOf({ nodes: [{ ...healthy, ...changes }], meshes: [meshOf()] });
  expect(judgementOf(code, "a1", facts)).toBe(expected);
});

test("a node that is alone in its mesh has no missing peers", () => {
  const nodes = [{ ...healthy, peers: figure(0) }];
  expect(judgementOf("M003", "a1", factsOf({ nodes, meshes: [meshOf({ live: 1 })] }))).toBe("good");
});

test("M006 names the other ends of the links, never the node itself", () => {
  const oneSidedTo = { holds: ["m.t.b2"], heldBy: ["m.t.c3", "m.t.d4"] };
  const nodes = [{ ...healthy, oneSidedLinks: figure(3), oneSidedTo }];
  expect(judge(factsOf({ nodes })).find(({ code }) => code === "M006")).toMatchObject({
    node: "m.t.a1",
    cause:
      "the node has neighbours that do not list it: m.t.b2; the node is a neighbour of nodes that it does not list: m.t.c3, m.t.d4",
  });
});

test.each<[string, Partial<NodeFacts>, Judgement]>([
  ["half full", {}, "good"],
  ["with 1.9 GiB left", { diskFreeBytes: figure(1.9 * 2 ** 30) }, "bad"],
  ["with 2.2 GiB left", { diskFreeBytes: figure(2.2 * 2 ** 30) }, "between"],
  ["that is small, and has a third left", { diskFreeBytes: figure(1e9), diskSizeBytes: 3e9 }, "good"],
  ["of an older node", { diskFreeBytes: undefined, diskSizeBytes: undefined }, "unknown"],
])("M017: a disk %s", (_, changes, expected) => {
  expect(judgementOf("M017", "192.0.2.1", factsOf({ nodes: [{ ...healthy, ...changes }] }))).toBe(expected);
});

test("M017 is one alert for all nodes that share a disk", () => {
  const full = { ...healthy, diskFreeBytes: figure(1e9) };
  const nodes = [
    { ...full, id: "b2", name: "m.t.b2" },
    { ...full, id: "a1", diskFreeBytes: figure(1.1e9) },
    { ...healthy, id: "c3", name: "m.t.c3", diskSizeBytes: 5e12 },
    { ...healthy, id: "d4", name: "m.t.d4", host: "192.0.2.2" },
  ];
  const disks = judge(factsOf({ nodes })).filter(({ code }) => code === "M017");
  expect(disks.map(({ judgement, node, cause }) => [judgement, node, cause])).toEqual([
    ["bad", "m.t.a1", "0.9 GiB of 18.6 GiB are free on the disk of m.t.a1, m.t.b2"],
    ["good", "m.t.d4", "8.4 GiB of 18.6 GiB are free on the disk of m.t.d4"],
  ]);
});

test("M017 is about the disk that is closest to its own limit", () => {
  const small = { ...healthy, id: "a1", name: "m.t.a1", diskFreeBytes: figure(7e7), diskSizeBytes: 8e7 };
  const full = { ...healthy, id: "b2", name: "m.t.b2", diskFreeBytes: figure(9e7), diskSizeBytes: 1e9 };
  const disk = judge(factsOf({ nodes: [small, full] })).find(({ code }) => code === "M017");
  expect(disk).toMatchObject({ judgement: "bad", node: "m.t.b2" });
});

test("M017 names only the node whose disk refuses everything", () => {
  const nodes = [healthy, { ...healthy, id: "b2", name: "m.t.b2", diskFreeBytes: figure(0) }];
  expect(judge(factsOf({ nodes })).find(({ code }) => code === "M017")).toMatchObject({
    judgement: "bad",
    node: "m.t.b2",
    headline: "A disk takes no more data",
    cause: "the disk of m.t.b2 takes nothing more: it is full, read-only or broken, or has a quota",
  });
});

test("M012 names the dead node, since when it is dead, and who says so", () => {
  const death = { id: "a1", name: "m.t.a1", mesh: "m", forMs: 4_000, isDeclared: true, by: ["m.t.b2", "m.t.c3"] };
  const causes = judge(factsOf({ deaths: [death, { ...death, isDeclared: false, by: ["m.console.d4"] }] }));
  expect(causes.filter(({ code }) => code === "M012")).toMatchObject([
    {
      subject: "a1",
      node: "m.t.a1",
      judgement: "bad",
      badForMs: 4_000,
      by: ["m.t.b2", "m.t.c3"],
      cause: "the node was declared dead by m.t.b2 and m.t.c3",
    },
    { cause: "the node stopped refreshing its record, according to m.console.d4" },
  ]);
  const killed = { ...death, process: "ended by SIGKILL" };
  expect(
    judge(factsOf({ deaths: [killed, { ...killed, isDeclared: false }] }))
      .slice(0, 2)
      .map(({ cause }) => cause),
  ).toEqual([
    "the node's process ended by SIGKILL, and the node was declared dead by m.t.b2 and m.t.c3",
    "the node's process ended by SIGKILL",
  ]);
});

const listing = (...counts: (number | undefined)[]): NodeFacts[] =>
  counts.map((count, at) => ({
    ...healthy,
    id: `n${at}`,
    name: `m.t.n${at}`,
    ownMeshListed: count === undefined ? undefined : figure(count),
  }));

test.each<[string, Partial<MeshFacts>, NodeFacts[], Judgement]>([
  ["all list all", {}, listing(9, 9, 9, 9), "good"],
  ["one joined just now", {}, listing(8, 8, 9, 8), "good"],
  ["one is behind", {}, listing(9, 9, 3, 9), "good"],
  ["two groups", {}, listing(9, 9, 4, 4, 4), "bad"],
  ["three have joined since the last reports", {}, listing(6, 6, 6, 9).map((n) => ({ ...n, ownMeshNewer: 3 })), "good"],
  ["the console is in the smaller group", {}, listing(4, 4, 4, undefined), "bad"],
  ["two are doubted", { doubted: ["m.t.x", "m.t.y"] }, listing(9, 9), "bad"],
  ["one is doubted: it may be dying", { doubted: ["m.t.x"] }, listing(9, 9), "good"],
  ["two nodes still report after they were given up", { cutOff: ["m.t.x", "m.t.y"] }, listing(undefined), "bad"],
  ["no figures", {}, listing(undefined, undefined), "unknown"],
])("M008 %s", (_, mesh, nodes, expected) => {
  expect(judgementOf("M008", "m", factsOf({ nodes, meshes: [meshOf(mesh)] }))).toBe(expected);
});

test.each([
  [3, "good"],
  [120, "between"],
  [201, "bad"],
] as const)("M011: an event loop %d ms late is %s", (loopDelayMs, expected) => {
  const facts = factsOf({ console: { name: "c", loopDelayMs, rejectedSpans: 0 } });
  expect(judgementOf("M011", "console", facts)).toBe(expected);
});

/** `.` is a good call, `x` a failed one, `s` a slow one. The newest comes last. */
const callsOf = (newest: string, changes: Partial<CallFacts> = {}): CallFacts => ({
  mesh: "m",
  service: "t",
  operation: "pay",
  perMinute: 60,
  newest: [...newest].map((call, at) => ({
    atMs: at,
    durationMs: call === "s" ? 3_000 : 5,
    isFailed: call === "x",
    node: at % 4 === 0 ? "m.t.b2" : "m.t.a1",
    key: `trace${at}/span`,
  })),
  ...changes,
});

test.each<[AlertCode, string, Partial<CallFacts>, Judgement | undefined]>([
  ["M013", "...", {}, "good"],
  ["M013", "xxx", { perMinute: 1 }, "bad"],
  ["M013", "xx", {}, "between"],
  ["M013", `${".".repeat(60)}xxx`, {}, "between"],
  ["M013", `${".".repeat(90)}xxxxx`, {}, "bad"],
  ["M013", "xxxxxx.", {}, "good"],
  ["M013", "xx.x.x.", {}, "bad"],
  ["M013", "xx.x.x.....", {}, "good"],
  ["M013", "x.........x.........x.........", {}, "bad"],
  ["M014", "sss....", {}, "good"],
  ["M014", "s.s.s.", {}, "bad"],
  ["M014", "s.s.s........", {}, "good"],
  ["M014", "sss", { perMinute: 9 }, undefined],
])("%s: of the calls %s, %j", (code, newest, changes, expected) => {
  expect(judgementOf(code, "m.t pay", factsOf({ calls: [callsOf(newest, changes)] }))).toBe(expected);
});

test("M013 names the operation, the nodes and the last failed call", () => {
  const [verdict] = judge(factsOf({ calls: [callsOf("x..x.x")] }));
  expect(verdict).toMatchObject({
    node: null,
    by: ["m.t.a1", "m.t.b2"],
    headline: "Calls of pay fail",
    call: "trace5/span",
    value: 3,
    limit: 3,
    cause: "3 of the last 6 calls of m.t pay failed at m.t.a1, m.t.b2",
  });
});

test("an event loop that waits for a processor is the machine's fault, and all its nodes share the alert", () => {
  const late = { loopDelayMs: figure(900), lateBecause: "no-processor" };
  const nodes = [
    { ...healthy, ...late },
    { ...healthy, ...late, id: "b2", name: "m.t.b2", loopDelayMs: figure(1_200) },
    { ...healthy, id: "c3", name: "m.t.c3" },
  ];
  const verdicts = judge(factsOf({ nodes })).filter(({ judgement }) => judgement === "bad");
  expect(verdicts).toMatchObject([
    {
      code: "M023",
      subject: "192.0.2.1",
      node: "m.t.a1",
      value: 1_200,
      cause:
        "the event loops of m.t.a1, m.t.b2 were up to 1200 ms late, because their machine had no processor for them",
    },
  ]);
});

test.each([
  ["computing", "Event loop blocked for 30 s"],
  [undefined, "Event loop blocked for 30 s"],
  ["stopped", "Process stood still for 30 s"],
])("M015: a delay of 30 s while %s counts from its beginning", (lateBecause, headline) => {
  const facts = factsOf({ nodes: [{ ...healthy, loopDelayMs: figure(30_000), lateBecause }] });
  const verdict = judge(facts).find(({ code }) => code === "M015");
  expect(verdict).toMatchObject({ judgement: "bad", badForMs: 30_000, headline });
});

test("M010 includes spans that the console refused", () => {
  const at = (rejectedSpans: number) => factsOf({ console: { name: "c", loopDelayMs: 0, rejectedSpans } });
  expect(judgementOf("M010", "console", at(0))).toBe("good");
  expect(judgementOf("M010", "console", at(3))).toBe("bad");
});

test("a verdict has its figures in its cause, and an unknown one has no figures", () => {
  const nodes = [
    { ...healthy, cpuUsedCores: figure(2.5, 700) },
    { ...healthy, id: "b2", cpuUsedCores: undefined },
  ];
  const [known, unknown] = judge(factsOf({ nodes, meshes: [meshOf()] })).filter(({ code }) => code === "M001");
  expect(known).toMatchObject({
    value: 2.5,
    limit: 2,
    figureAgeMs: 700,
    cause: "the node uses 2.50 cores, and its budget is 2.00 cores",
  });
  expect(unknown).toMatchObject({ value: null, figureAgeMs: null, judgement: "unknown" });
});

test.each<[AlertCode, string, Partial<TopicFacts>, Judgement]>([
  ["M019", "events that wait for 9 minutes", { waiting: 3, waitingMs: 540_000 }, "good"],
  ["M019", "events that wait for 11 minutes", { waiting: 3, waitingMs: 660_000 }, "bad"],
  ["M019", "events that fill their space", { waiting: 3, ownShare: 0.9 }, "bad"],
  ["M020", "a keeper that lacks events", { lacks: 1 }, "bad"],
  ["M020", "a keeper that has all", {}, "good"],
  ["M021", "a late reader", { lateReaders: 1 }, "bad"],
  ["M022", "a damaged file", { damagedFiles: 1 }, "bad"],
  ["M034", "a copy that a rule forbids", { isForbidden: true }, "bad"],
])("%s: %s", (code, _, changes, expected) => {
  const topic = { node: "m.t.a1", mesh: "m", topic: "sales", ageMs: 0, waiting: 0, waitingMs: 0, ownShare: 0 };
  const topics = [{ ...topic, lacks: 0, lateReaders: 0, damagedFiles: 0, readers: [], groups: [], ...changes }];
  expect(judgementOf(code, "m.t.a1 sales", factsOf({ topics }))).toBe(expected);
});

test.each([
  [1, "Events of sales are missing"],
  [0, "Stored events of sales are damaged"],
])("M022 with %i missing events says: %s", (missing, headline) => {
  const topic = { node: "m.t.a1", mesh: "m", topic: "sales", ageMs: 0, waiting: 0, waitingMs: 0, ownShare: 0 };
  const topics = [{ ...topic, lacks: 0, lateReaders: 0, damagedFiles: 1, readers: [], groups: [], missing }];
  expect(judge(factsOf({ topics })).find(({ code }) => code === "M022")).toMatchObject({ headline });
});

test.each<[string, number, Judgement]>([
  ["takes events at once", 0, "good"],
  ["needs two minutes", 120_000, "between"],
  ["has taken nothing for six minutes", 360_000, "bad"],
])("M024: a reader that %s", (_, delayMs, expected) => {
  const topic = { node: "m.t.a1", mesh: "m", topic: "sales", ageMs: 0, waiting: 0, waitingMs: 0, ownShare: 0 };
  const readers = [{ name: "m.page.b2", behind: 597, delayMs }];
  const facts = factsOf({ topics: [{ ...topic, lacks: 0, lateReaders: 0, damagedFiles: 0, readers, groups: [] }] });
  expect(judgementOf("M024", "sales m.page.b2", facts)).toBe(expected);
});

const fraud = { name: "fraud", running: 0, waiting: 12, failed: 0, programs: 2, standstillMs: 0 };
test.each<[AlertCode, string, Partial<typeof fraud>, Judgement, string?]>([
  ["M025", "does its work", { running: 4, standstillMs: 20_000 }, "good"],
  ["M025", "has done nothing for two minutes", { standstillMs: 120_000 }, "between"],
  ["M025", "has done nothing for six minutes", { standstillMs: 360_000 }, "bad", "it runs none"],
  ["M025", "has no program", { standstillMs: 360_000, programs: 0 }, "bad", "no program takes part in it"],
  ["M025", "has a handler that takes ten minutes", { standstillMs: 600_000, running: 4 }, "between"],
  ["M025", "has a handler that hangs", { standstillMs: 1_860_000, running: 4 }, "bad", "it still runs 4"],
  ["M026", "has lost no event", {}, "good"],
  ["M026", "has set one aside", { failed: 1 }, "bad", "1 event of sales has failed in the group fraud"],
])("%s: a group that %s", (code, _, changes, expected, why = "") => {
  const topic = { node: "m.t.a1", mesh: "m", topic: "sales", ageMs: 0, waiting: 0, waitingMs: 0, ownShare: 0 };
  const groups = [{ ...fraud, ...changes }];
  const facts = factsOf({ topics: [{ ...topic, lacks: 0, lateReaders: 0, damagedFiles: 0, readers: [], groups }] });
  const judged = judge(facts).find((verdict) => verdict.code === code);
  expect(judged).toMatchObject({ subject: "m/sales fraud", judgement: expected, node: null, mesh: "m" });
  expect(judged?.cause).toContain(why);
});
