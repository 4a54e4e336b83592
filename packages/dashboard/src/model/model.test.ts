import type { LinkView, NodeView } from "@meshwork/console/api-types";
import { expect, test } from "vitest";
import { frameKinds } from "../nodes/frames-table.js";
import { sharedProcesses } from "../nodes/nodes-tab.js";
import { linkKind, linkReport, linksByEnd, pathText, reportAgeMs, reportText } from "./link-kind.js";
import { inOrder } from "./member-state.js";
import { perNode, totalsOf } from "./totals.js";

const node = (parts: Partial<NodeView>) =>
  ({
    key: "k",
    mesh: "m1",
    type: "broker",
    state: "alive",
    live: true,
    process: null,
    frames: null,
    ...parts,
  }) as NodeView;
const process = (pid: number, shared: boolean, cpuUsedCores = 0.5, rssBytes = 100) => ({
  pid,
  shared,
  cpuUsedCores,
  rssBytes,
  supervised: true,
  state: "running",
});
const link = (parts: Partial<LinkView>) =>
  ({ key: "k", mesh: "m1", a: "a", b: "b", aReports: true, bReports: true, ...parts }) as LinkView;

test("totals cover the live nodes with known values, and state their number", () => {
  const totals = totalsOf([
    node({
      cpuUsedCores: 0.25,
      cpuBudgetCores: 4,
      ramUsedBytes: 10,
      ramBudgetBytes: 50,
      activeViews: {
        m1: [
          { id: "a", name: null },
          { id: "b", name: null },
        ],
        m2: [{ id: "c", name: null }],
      },
    }),
    node({
      mesh: "m2",
      state: "suspected",
      cpuUsedCores: null,
      cpuBudgetCores: 2,
      ramUsedBytes: null,
      ramBudgetBytes: null,
    }),
    node({ state: "dead", live: false, cpuUsedCores: 9, cpuBudgetCores: 9, ramUsedBytes: 9, ramBudgetBytes: 9 }),
  ]);
  expect(totals).toEqual({
    live: 2,
    all: 3,
    suspected: 1,
    departed: 1,
    meshes: ["m1", "m2"],
    cpuCores: { value: 0.25, known: 1 },
    ramBytes: { value: 10, known: 1 },
  });
  expect(perNode(totals.cpuCores)).toBe(0.25);
  expect(perNode({ value: null, known: 0 })).toBeNull();
});

test("a total without known values is unknown, not 0", () => {
  expect(
    totalsOf([node({ cpuUsedCores: null, cpuBudgetCores: null, ramUsedBytes: null, ramBudgetBytes: null })]).cpuCores,
  ).toEqual({
    value: null,

    known: 0,
  });
});

test("a shared process counts once for all its nodes", () => {
  const shared = (name: string) =>
    node({ name, key: name, cpuUsedCores: null, ramUsedBytes: null, process: process(7, true), statsAgeMs: 5 });
  const own = node({ cpuUsedCores: 0.25, ramUsedBytes: 30, process: process(8, false) });
  const totals = totalsOf([shared("a"), shared("b"), own]);
  expect(totals.cpuCores).toEqual({ value: 0.75, known: 3 });
  expect(totals.ramBytes.value).toBe(130);
  const rows = [shared("a"), shared("b"), own].map((value, at) => ({ value, receivedAtMs: at }));
  expect(sharedProcesses(rows)).toEqual([
    { pid: 7, nodes: ["a", "b"], cpuUsedCores: 0.5, rssBytes: 100, statsAgeMs: 5, receivedAtMs: 1 },
  ]);
});

test("a link with an end from another mesh is an observer link; unknown ends count as members", () => {
  const meshOf = (id: string) => ({ a: "m1", b: "m2", c: "m1" })[id];
  expect(linkKind(link({ b: "c" }), meshOf)).toBe("member");
  expect(linkKind(link({}), meshOf)).toBe("observer");
  expect(linkKind(link({ mesh: "m2", b: "c" }), meshOf)).toBe("observer");
  expect(linkKind(link({ b: "stranger" }), meshOf)).toBe("member");
});

test.each([
  [true, true, "both", "reported by both ends"],
  [true, false, "one", "reported only by this end"],
  [false, true, "one", "reported only by the other end"],
  [true, null, "unheard", "reported by this end; no report from the other end yet"],
  [null, true, "unheard", "reported by the other end; no report from this end yet"],
])("reports %s and %s: %s", (aReports, bReports, report, text) => {
  expect(linkReport(link({ aReports, bReports }))).toBe(report);
  expect(reportText(link({ aReports, bReports }), "a")).toBe(text);
});

test("a path is direct, relayed or not known", () => {
  expect(pathText({ kind: "direct", address: null })).toBe("direct");
  expect(pathText({ kind: "relay", address: "https://relay.test/" })).toBe("relayed by relay.test");
  expect(pathText(null)).toBeUndefined();
});

test("the newest metrics of the reporting ends give a link's age; without any, its own age counts", () => {
  const rows = new Map([
    ["a", { value: node({ statsAgeMs: 20_000 }), receivedAtMs: 1_000 }],
    ["b", { value: node({ statsAgeMs: 300 }), receivedAtMs: 1_000 }],
    ["c", { value: node({ statsAgeMs: null }), receivedAtMs: 1_000 }],
  ]);
  const age = (parts: Partial<LinkView>) =>
    reportAgeMs({ value: link({ ageMs: 70_000, ...parts }), receivedAtMs: 0 }, (id) => rows.get(id), 2_000);
  expect(age({})).toBe(1_300);
  expect(age({ bReports: false })).toBe(21_000);
  expect(age({ bReports: null })).toBe(21_000);
  expect(age({ a: "c", b: "stranger" })).toBe(72_000);
});

test("links of an end, kinds of frames, order of rows", () => {
  const links = [link({ key: "1" }), link({ key: "2", b: "c" })];
  expect(linksByEnd(links).get("a")).toEqual(links);
  expect(linksByEnd(links).get("c")).toHaveLength(1);
  const frames = (...kinds: string[]) =>
    Object.fromEntries(kinds.map((kind) => [kind, { sent: 0, received: 0, sentBytes: 0, receivedBytes: 0 }]));
  expect(
    frameKinds([node({ frames: frames("probe", "gossip") }), node({ frames: frames("novel", "message") }), node({})]),
  ).toEqual(["message", "gossip", "probe", "novel"]);
  const rows = [
    node({ name: "z", type: "registry" }),
    node({ name: "y", mesh: "m0" }),
    node({ name: "b" }),
    node({ name: "a" }),
  ];
  expect(inOrder(rows.map((value) => ({ value, receivedAtMs: 0 }))).map(({ value }) => value.name)).toEqual([
    "y",
    "a",
    "b",
    "z",
  ]);
});
