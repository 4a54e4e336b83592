/**
 * Tests the life cycle of an alert: it is raised after a delay, stays open while the monitored value is unavailable,
 * and is acknowledged and resolved. Also tests the limits on the number of alerts.
 */
import { beforeEach, expect, test } from "vitest";
import type { EventInput } from "../history/event-log.js";
import { AlertView } from "../schemas/alert-schemas.js";
import { VersionClock } from "../store/version-clock.js";
import type { PastAlert } from "./alert.js";
import { AlertTracker } from "./alert-tracker.js";
import { ALERT_RULES } from "./catalogue.js";
import type { Judgement, Verdict } from "./verdict.js";

const { raiseAfterMs, clearAfterMs } = ALERT_RULES.M001;

let nowMs: number;
let versions: VersionClock;
let told: EventInput[];
let tracker: AlertTracker;
beforeEach(() => {
  nowMs = 0;
  told = [];
  versions = new VersionClock();
  tracker = new AlertTracker(versions, { nowMs: () => nowMs, wallMs: () => nowMs }, (event) => told.push(event));
});

const verdictOf = (judgement: Judgement, subject = "a1", value: number | null = 3): Verdict => ({
  code: "M001",
  subject,
  node: `m.t.${subject}`,
  mesh: "m",
  judgement,
  limit: 2,
  value: judgement === "unknown" ? null : value,
  figureAgeMs: judgement === "unknown" ? null : 300,
  cause: "3 of 2",
});

/**
 * Tells the alert tracker that the alert's condition is good, bad or unknown (`judgement`). Repeats this every 2 s of
 * simulated time, until `forMs` has passed.
 */
function judged(judgement: Judgement, forMs: number): void {
  for (const endMs = nowMs + forMs; nowMs < endMs; nowMs += 2_000) tracker.apply([verdictOf(judgement)]);
  tracker.apply([verdictOf(judgement)]);
}

const states = () => tracker.views().map(({ state, value, resolution }) => ({ state, value, resolution }));

test("an alert is raised only after the condition was bad without interruption", () => {
  judged("bad", raiseAfterMs - 2_000);
  judged("good", 0);
  judged("bad", raiseAfterMs - 2_000);
  judged("unknown", 0);
  judged("bad", raiseAfterMs - 2_000);
  expect(tracker.counts()).toMatchObject({ open: 0 });
  expect(tracker.pending).toBe(1);
  judged("bad", 4_000);
  expect(states()).toEqual([{ state: "open", value: 3, resolution: null }]);
  expect(AlertView.parse(tracker.views()[0])).toMatchObject({
    code: "M001",
    node: "m.t.a1",
    badForMs: raiseAfterMs + 2_000,
  });
  expect(told).toMatchObject([{ kind: "alert.raised", severity: "warn", node: "m.t.a1" }]);
});

test("an alert is resolved only after the condition was good without interruption", () => {
  judged("bad", raiseAfterMs);
  judged("between", clearAfterMs * 2);
  judged("good", clearAfterMs - 2_000);
  judged("between", 0);
  judged("good", clearAfterMs - 2_000);
  expect(states()).toMatchObject([{ state: "open" }]);
  judged("good", 4_000);
  expect(states()).toEqual([{ state: "resolved", value: 3, resolution: "cleared" }]);
  expect(tracker.counts()).toMatchObject({ open: 0, resolved: 1 });
  expect(told.map(({ kind }) => kind)).toEqual(["alert.raised", "alert.resolved"]);
});

test("if the figure becomes unknown, the alert stays open with its last cause", () => {
  judged("bad", raiseAfterMs);
  judged("unknown", 600_000);
  expect(tracker.views()[0]).toMatchObject({ state: "open", value: null, figureAgeMs: null, cause: "3 of 2" });
  expect(tracker.counts()).toMatchObject({ open: 1, unknown: 1 });
  expect(tracker.rules().find(({ code }) => code === "M001")).toMatchObject({ judged: 0, unknown: 1 });
});

test("an alert is resolved when its subject is gone", () => {
  judged("bad", raiseAfterMs);
  tracker.apply([]);
  expect(states()).toEqual([{ state: "resolved", value: 3, resolution: "gone" }]);
});

test("an acknowledged alert stays until it is resolved, and the next one is new", () => {
  judged("bad", raiseAfterMs);
  const { id } = tracker.views()[0]!;
  expect(tracker.acknowledge(id)).toMatchObject({ state: "acknowledged", acknowledgedAgeMs: 0 });
  nowMs += 1_000;
  expect(tracker.acknowledge(id)).toMatchObject({ state: "acknowledged", acknowledgedAgeMs: 1_000 });
  expect(tracker.counts()).toMatchObject({ open: 0, acknowledged: 1 });
  judged("good", clearAfterMs);
  expect(tracker.acknowledge(id)).toMatchObject({ state: "resolved" });
  judged("bad", raiseAfterMs);
  expect(states().map(({ state }) => state)).toEqual(["open", "resolved"]);
  expect(() => tracker.acknowledge(999)).toThrowError(expect.objectContaining({ code: "MESH_E_NO_SUCH_ALERT" }));
});

test("the alert goes on naming what its cause refers to", () => {
  judged("bad", raiseAfterMs);
  tracker.apply([{ ...verdictOf("good"), node: "m.t.b2", cause: "", value: 1 }]);
  expect(tracker.views()).toMatchObject([{ node: "m.t.a1", cause: "3 of 2", value: 1 }]);
});

test("a condition counts from its own beginning if the verdict says so", () => {
  tracker.apply([{ ...verdictOf("bad"), badForMs: raiseAfterMs, by: ["m.t.b2"] }]);
  expect(tracker.views()).toMatchObject([{ state: "open", badForMs: raiseAfterMs, raisedAgeMs: 0, by: ["m.t.b2"] }]);
});

test("a dismissed alert is resolved, and its condition raises the next one only after it has ended", () => {
  judged("bad", raiseAfterMs);
  const { id } = tracker.views()[0]!;
  expect(tracker.dismiss(id)).toMatchObject({ state: "resolved", resolution: null, dismissed: true });
  expect(tracker.dismiss(id)).toMatchObject({ resolvedAgeMs: 0 });
  expect(told.at(-1)?.message).toContain("resolved, dismissed");
  judged("bad", 10 * raiseAfterMs);
  judged("unknown", 0);
  judged("bad", 10 * raiseAfterMs);
  expect(tracker.counts()).toMatchObject({ open: 0, resolved: 1 });
  judged("good", 0);
  judged("bad", raiseAfterMs);
  expect(tracker.counts()).toMatchObject({ open: 1, resolved: 1 });
  tracker.dismiss(tracker.views()[0]!.id);
  tracker.apply([]);
  judged("bad", raiseAfterMs);
  expect(tracker.counts()).toMatchObject({ open: 1, resolved: 2 });
  expect(() => tracker.dismiss(999)).toThrowError(expect.objectContaining({ code: "MESH_E_NO_SUCH_ALERT" }));
});

/** Simulates a restart one minute later, after which the clock begins at 0. */
function restarted(written: readonly { alert: PastAlert; atMs: number }[]): void {
  const wallMs = nowMs + 60_000;
  nowMs = 0;
  tracker = new AlertTracker(versions, { nowMs: () => nowMs, wallMs: () => nowMs }, (event) => told.push(event));
  tracker.restore(
    written.map(({ alert, atMs }) => ({ alert: JSON.parse(JSON.stringify(alert)), agoMs: wallMs - atMs })),
  );
}

test("after a restart, alerts are as they were, and go on", () => {
  const written: { alert: PastAlert; atMs: number }[] = [];
  tracker.onChanged = (alert) => written.push({ alert, atMs: nowMs });
  const all = (judgement: Judgement) => ["a1", "b2", "c3"].map((subject) => verdictOf(judgement, subject));
  tracker.apply(all("bad"));
  nowMs += raiseAfterMs;
  tracker.apply(all("bad"));
  const [dismissed, acknowledged, open] = tracker.views().map(({ id }) => id) as [number, number, number];
  tracker.dismiss(dismissed);
  tracker.acknowledge(acknowledged);
  restarted(written);
  expect(tracker.views()).toMatchObject([
    { id: dismissed, state: "resolved", dismissed: true, resolvedAgeMs: 60_000 },
    { id: acknowledged, state: "acknowledged", acknowledgedAgeMs: 60_000 },
    { id: open, state: "open", raisedAgeMs: 60_000, badForMs: 60_000 + raiseAfterMs },
  ]);
  // The console has not found the nodes yet.
  tracker.apply([]);
  nowMs += 30_000;
  tracker.apply(all("bad"));
  expect(tracker.counts()).toMatchObject({ open: 1, acknowledged: 1, resolved: 1 });
  nowMs += 60_000;
  tracker.apply([]);
  expect(tracker.counts()).toMatchObject({ open: 0, acknowledged: 0, resolved: 3 });
});

test("a death stays open for a day after a restart, although the console no longer knows the node", () => {
  const written: { alert: PastAlert; atMs: number }[] = [];
  tracker.onChanged = (alert) => written.push({ alert, atMs: nowMs });
  tracker.apply([{ ...verdictOf("bad"), code: "M012", badForMs: 5_000 }]);
  restarted(written);
  nowMs += 80_000_000;
  tracker.apply([]);
  expect(states()).toMatchObject([{ state: "open" }]);
  nowMs += 10_000_000;
  tracker.apply([]);
  expect(states()).toMatchObject([{ state: "resolved", resolution: "gone" }]);
});

test("an event says whether its alert was acknowledged or resolved", () => {
  judged("bad", raiseAfterMs);
  tracker.acknowledge(tracker.views()[0]!.id);
  judged("good", clearAfterMs);
  expect(told.map(({ kind, message }) => [kind, message.split(": ").at(-1)])).toEqual([
    ["alert.raised", "3 of 2"],
    ["alert.acknowledged", "acknowledged"],
    ["alert.resolved", "resolved, back to normal"],
  ]);
});

test("a stream gets only alerts that have changed", () => {
  judged("bad", raiseAfterMs);
  const since = versions.value;
  judged("bad", 4_000);
  expect(tracker.views(since)).toEqual([]);
  tracker.apply([verdictOf("bad", "a1", 4)]);
  expect(tracker.views(since)).toMatchObject([{ value: 4 }]);
});

test("a thousand invented calls leave places to the alerts of nodes", () => {
  const calls = Array.from({ length: 1_000 }, (_, at) => ({ ...verdictOf("bad", `call${at}`), code: "M013" as const }));
  const nodes = Array.from({ length: 100 }, (_, at) => verdictOf("bad", `n${at}`));
  for (const verdicts of [calls, [...calls, ...nodes], [...calls, ...nodes]]) {
    tracker.apply(verdicts);
    nowMs += Math.max(raiseAfterMs, ALERT_RULES.M013.raiseAfterMs);
  }
  const codes = tracker.views().map(({ code }) => code);
  expect([codes.filter((code) => code === "M013").length, codes.filter((code) => code === "M001").length]).toEqual([
    32, 100,
  ]);
});

test("of a thousand bad nodes, 256 raise alerts and the others are counted", () => {
  const all = Array.from({ length: 1_000 }, (_, at) => verdictOf("bad", `n${at}`));
  tracker.apply(all);
  nowMs += raiseAfterMs;
  tracker.apply(all);
  expect(tracker.counts()).toMatchObject({ open: 256, leftOut: 744 });
  tracker.apply([]);
  expect([tracker.views().length, tracker.ofWeek().length]).toEqual([128, 256]);
  expect(tracker.counts()).toMatchObject({ open: 0, resolved: 128, leftOut: 0 });
  expect(tracker.removedSince(0).length).toBe(128);
  nowMs += 3_700_000;
  tracker.apply([]);
  expect(tracker.views()).toEqual([]);
  nowMs += 7 * 86_400_000;
  tracker.apply([]);
  expect(tracker.size).toBe(0);
});
