import { expect, test } from "vitest";
import type { AlertView } from "../schemas/api-types.js";
import { type HealthFacts, healthOf } from "./cluster-health.js";

const alert = (code: string, node: string, extra: Partial<AlertView> = {}) =>
  ({
    id: 1,
    code,
    title: code,
    severity: "error",
    state: "open",
    node,
    mesh: "m",
    by: [],
    badForMs: 5_000,
    advice: "Restart it. It may take a while.",
    ...extra,
  }) as AlertView;
const noted = { state: "acknowledged" } as const;
const warn = { severity: "warn" } as const;
const b = [{ name: "b", forMs: 1_000 }];
const death = (name: string, process?: string) => ({ name, forMs: 1_000, ...(process !== undefined && { process }) });

const health = (names: string, facts: Partial<HealthFacts> = {}) =>
  healthOf({ live: new Set(names), suspected: [], deaths: [], alerts: [], chaosMs: 0, ...facts });

test.each<[string, Partial<HealthFacts>, string, string, string[]]>([
  ["abc", {}, "good", "All 3 nodes are well", []],
  ["a", {}, "good", "The only node is well", []],
  ["", {}, "bad", "No nodes are running", []],
  ["ab", { suspected: b }, "warn", "1 of 2 nodes is suspected", ["b"]],
  ["ab", { alerts: [alert("M012", "d"), alert("M012", "c")] }, "bad", "2 of 4 nodes died", ["c", "d"]],
  ["ab", { alerts: [alert("M012", "d", noted), alert("M012", "c", noted)] }, "known", "2 of 4 nodes died", ["c", "d"]],
  ["abc", { alerts: [alert("M012", "d", { state: "resolved" })] }, "good", "All 3 nodes are well", []],
  ["ab", { suspected: b, alerts: [alert("M012", "d", noted)] }, "warn", "1 of 2 nodes is suspected", ["b"]],
  ["ab", { suspected: b, alerts: [alert("M003", "a")] }, "bad", "M003", ["a"]],
  [
    "ab",
    { alerts: [alert("M001", "a", warn), alert("M002", "b", { ...warn, badForMs: 9_000 })] },
    "warn",
    "M002",
    ["b"],
  ],
])("live: %s, %j", (live, facts, state, text, names) => {
  expect(health(live, facts)).toMatchObject({ state, text, names });
});

test("a death counts before its alert, and a node that is back no longer does", () => {
  expect(health("ab", { deaths: [death("c")] })).toMatchObject({
    state: "bad",
    text: "1 of 3 nodes died",
    names: ["c"],
  });
  expect(health("ab", { deaths: [death("c")], alerts: [alert("M012", "c", noted)] })).toMatchObject({ state: "known" });
  expect(health("abc", { alerts: [alert("M012", "c")] })).toMatchObject({ text: "All 3 nodes are well" });
});

test.each([
  [["ended by SIGKILL"], "1 of 2 nodes died: process ended by SIGKILL"],
  [["is frozen"], "1 of 2 nodes does not respond: process is frozen"],
  [["still runs", "still runs"], "2 of 3 nodes do not respond: process still runs"],
  [["ended by SIGKILL", "is frozen"], "2 of 3 nodes died"],
])("the sentence says what became of processes that %j", (processes, text) => {
  expect(health("a", { deaths: processes.map((process, at) => death(`d${at}`, process)) })).toMatchObject({ text });
});

test("lost data comes before older findings of the same weight, with what its alert says", () => {
  const waiting = alert("M019", "a", { headline: "806 events of orders wait for a keeper", badForMs: 0 });
  const failing = alert("M013", "a", { headline: "Calls of pay fail", call: "trace/span" });
  const full = alert("M016", "b", warn);
  expect(health("ab", { alerts: [failing, full, waiting] })).toMatchObject({ text: waiting.headline, further: 2 });
  expect(health("ab", { alerts: [full, failing] })).toMatchObject({ text: "Calls of pay fail", call: "trace/span" });
});

test("what began during a chaos run is known, unless no fault causes it", () => {
  const facts = { deaths: [death("c")], alerts: [alert("M013", "a")], chaosMs: 6_000 };
  expect(health("ab", facts)).toMatchObject({ state: "known", advice: "A chaos run causes this." });
  expect(health("ab", { ...facts, chaosMs: 4_000 })).toMatchObject({ state: "bad", text: "M013" });
  expect(health("ab", { ...facts, alerts: [alert("M019", "a")] })).toMatchObject({ state: "bad", text: "M019" });
});

test("a finding says since when, what to do, and how many others there are", () => {
  const alerts = [alert("M012", "d", { badForMs: 7_000 }), alert("M012", "c"), alert("M001", "a", warn)];
  expect(health("ab", { suspected: b, alerts })).toMatchObject({
    forMs: 7_000,
    advice: "Look at the node's log and its machine, and restart it.",
    further: 2,
  });
});

test("a node that has lost all other nodes suggests its own connection", () => {
  const deaths = [death("b"), death("c")];
  expect(health("a", { deaths, isAlone: true }).advice).toContain("its own connection");
  expect(health("ad", { deaths }).advice).toContain("restart it");
  expect(health("a", { isAlone: true }).advice).toBeNull();
});
