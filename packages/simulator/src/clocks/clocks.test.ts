/** Runs machines with wrong clocks under random faults. `npm run sim -- clocks` runs more schedules. */
import type { ClockFault } from "@meshwork/events/testing";
import { expect, test } from "vitest";
import type { Verdict } from "../events/findings.js";
import { PromiseSummary } from "../excuses.js";
import { runClocks } from "./run-clocks.js";

const SCHEDULES = process.env.MESH_TEST_FULL === "1" ? 1_000 : 6;
const MOST_SEEDS = 40;
const summary = new PromiseSummary();

test.each(Array.from({ length: SCHEDULES }, (_, index) => index + 1))(
  "schedule %i keeps the promises",
  async (seed) => {
    const result = await runClocks({ seed });
    summary.add(result);
    expect(result.failure).toBeUndefined();
  },
);

test("undated events are counted in schedule 975, in which the power fails just after a jump", async () => {
  expect((await runClocks({ seed: 975 })).failure).toBeUndefined();
});

test.each(["nodes", "stamps", "reads by time"])("these schedules judge most cases of %s", (aspect) => {
  expect(summary.judgedShare(`true-time (${aspect})`), summary.lines().join("\n")).toBeGreaterThan(0.5);
});

test.each<[ClockFault, Verdict[]]>([
  ["use-keepers-time", ["time/wrong-node", "time/wrong-read"]],
  ["correct-stamps", ["time/wrong-stamp", "time/uncounted"]],
  ["compare-before-sending", ["time/wrong-stamp"]],
  ["name-the-site", ["time/untold"]],
])("without the rule %s, the judges find %s", async (omit, verdicts) => {
  const unseen = new Set(verdicts);
  for (let seed = 1; seed <= MOST_SEEDS && unseen.size > 0; seed++)
    for (const { verdict } of (await runClocks({ seed, omit })).findings) unseen.delete(verdict);
  expect([...unseen]).toEqual([]);
});
