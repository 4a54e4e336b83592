/**
 * Tests the report of a soak test that runs in simulated time. Each check in the report must fail when the soak test's
 * results show the problem that the check looks for.
 */
import { expect, test } from "vitest";
import { buildVirtualReport } from "./report.js";
import type { FinishedVirtualSoak } from "./run.js";

const HOUR_MS = 3_600_000;

const counts = (sizes: Record<string, number>) => new Map([[0, { counts: sizes, links: 5 }]]);

const good: FinishedVirtualSoak = {
  options: { seed: 1, nodes: 18, durationMs: HOUR_MS, everyMs: 1_000, quietMs: 25 * HOUR_MS },
  verdicts: [{ atMs: 0, fault: "kill", reasons: [], waitsMs: [3_000, 3_500], healedMs: 500 }],
  falseDeaths: [],
  falseExpiries: 0,
  divergentAtEnd: undefined,
  before: counts({ directoryEntries: 18, syncSessions: 0, passive: 12 }),
  after: counts({ directoryEntries: 18, syncSessions: 0, passive: 20, directoryTombstones: 0 }),
  peaks: { passive: 30, directoryTombstones: 40 },
  identities: 19,
  virtualMs: 26 * HOUR_MS,
  events: 1,
  trace: "0",
  cpuSeconds: 1,
  seconds: 1,
  stopped: false,
};

const failed = (change: Partial<FinishedVirtualSoak>) =>
  buildVirtualReport({ ...good, ...change })
    .checks.filter(({ outcome }) => outcome === "failed")
    .map(({ id }) => id);
const [verdict] = good.verdicts as [FinishedVirtualSoak["verdicts"][number]];

test("a good run passes every check", () => {
  expect(buildVirtualReport(good).counts).toEqual({ passed: 9, failed: 0, skipped: 0 });
});

test.each<[string, Partial<FinishedVirtualSoak>, string[]]>([
  ["a fault that failed", { verdicts: [{ ...verdict, reasons: ["late"] }] }, ["kill"]],
  ["deaths known late", { verdicts: [{ ...verdict, waitsMs: [5_100] }] }, ["survivors learn of deaths"]],
  ["no deaths at all", { verdicts: [] }, ["survivors learn of deaths"]],
  ["a false death", { falseDeaths: [{ observer: 1, accused: 2, atMs: 1 }] }, ["false deaths"]],
  ["an expiry", { falseExpiries: 1 }, ["no reachable node expires"]],
  ["unequal directories", { divergentAtEnd: "1 directory" }, ["directories agree at the end"]],
  ["a session too many", { after: counts({ directoryEntries: 18, syncSessions: 1 }) }, ["return to the baseline"]],
  ["nobody read", { after: new Map() }, ["return to the baseline"]],
  ["a tombstone that stays", { after: counts({ directoryTombstones: 1 }) }, ["records of departed nodes expire"]],
  ["a peak above the cap", { peaks: { passive: 31 } }, ["every collection below its cap"]],
  ["a run cut short", { stopped: true }, ["ran its whole time"]],
])("%s is found", (_, change, expected) => {
  expect(failed(change)).toEqual(expected);
});

test("a quiet that is too short to see memories end says so", () => {
  const { checks } = buildVirtualReport({ ...good, options: { ...good.options, quietMs: HOUR_MS } });
  expect(checks.filter(({ outcome }) => outcome === "skipped").map(({ id }) => id)).toEqual([
    "records of departed nodes expire",
  ]);
});
