import type { HistoryMark } from "@meshwork/console/api-types";
import { expect, test } from "vitest";
import { isShown, LANES, laneOf, markBins, timeTicks } from "./mark-bins.js";

const markOf = (atMs: number, kind: string, parts: Partial<HistoryMark> = {}): HistoryMark => ({
  id: atMs,
  atMs,
  ageMs: 0,
  kind,
  severity: "info",
  node: "m1.t.a",
  mesh: "m1",
  peer: null,
  message: `at ${atMs}`,
  ...parts,
});

test("marks of one lane and column share a bin with their count, the worst severity and the newest text", () => {
  const marks = [markOf(100, "node.dead", { severity: "warn" }), markOf(104, "node.dead"), markOf(900, "node.dead")];
  const bins = markBins([...marks, markOf(101, "link.up")], { fromMs: 0, toMs: 1_000 }, 10);
  expect(bins).toEqual([
    { lane: "deaths", x: 0.15, count: 2, severity: "warn", atMs: 104, message: "at 104" },
    { lane: "deaths", x: 0.95, count: 1, severity: "info", atMs: 900, message: "at 900" },
    { lane: "links", x: 0.15, count: 1, severity: "info", atMs: 101, message: "at 101" },
  ]);
});

test("ten thousand marks give at most one bin per column and lane", () => {
  const kinds = ["node.joined", "node.dead", "link.up", "node.suspected"];
  const marks = Array.from({ length: 10_000 }, (_, at) => markOf(at, kinds[at % 4]!));
  expect(markBins(marks, { fromMs: 0, toMs: 10_000 }, 200)).toHaveLength(800);
  expect(markBins(marks, { fromMs: 0, toMs: 10_000 }, 0)).toEqual([]);
});

test("marks outside of the axis are left out", () => {
  expect(markBins([markOf(5, "node.left"), markOf(99, "node.left")], { fromMs: 10, toMs: 20 }, 5)).toEqual([]);
});

test("every kind has a lane", () => {
  const kinds = ["node.refuted", "api.kill", "process.frozen", "boot.stalled", "chaos.partition", "alert.raised", "x"];
  expect(laneOf({ kind: "node.dead", siteState: "offline" })).toBe("offline");
  expect(kinds.map((kind) => laneOf({ kind }))).toEqual([
    "suspicions",
    "faults",
    "faults",
    "faults",
    "faults",
    "alerts",
    "other",
  ]);
});

test.each([
  [{ mesh: "m1" }, true],
  [{ mesh: "m2" }, false],
  [{ node: "t.a" }, true],
  [{ node: "t.z" }, true],
  [{ node: "t.y" }, false],
  [{ lanes: new Set(["deaths"] as const) }, false],
])("filter %o: %s", (parts, shown) => {
  const filter = { lanes: new Set(LANES), mesh: null, node: "", ...parts };
  expect(isShown(markOf(1, "link.up", { peer: "m1.t.z" }), filter)).toBe(shown);
});

test("ticks are at round times of the clock, and few enough to read", () => {
  const noonMs = new Date(2026, 0, 31, 12, 0, 20).getTime();
  const texts = (lengthMs: number, widthPx = 1_000) =>
    timeTicks({ fromMs: noonMs - lengthMs, toMs: noonMs }, widthPx).map(({ text }) => text);
  expect(texts(1_800_000)).toEqual(["now", "11:35", "11:40", "11:45", "11:50", "11:55"]);
  expect(texts(60_000)).toEqual(["now", "11:59:20", "11:59:30", "11:59:40", "11:59:50", "12:00:00", "12:00:10"]);
  expect(texts(24 * 3_600_000)).toEqual(["now", "15:00", "18:00", "21:00", "00:00", "03:00", "06:00", "09:00"]);
  expect(texts(1_800_000, 250)).toEqual(["now", "11:40", "11:50"]);
  expect(texts(0)).toEqual(["now"]);
  expect(timeTicks({ fromMs: noonMs - 20_000, toMs: noonMs }, 1_000).map(({ x }) => x)).toEqual([1, 0, 0.5]);
});
