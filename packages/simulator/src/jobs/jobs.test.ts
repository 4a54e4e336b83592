/** Runs one group with failing jobs, workers and keepers. `npm run sim -- jobs` runs more schedules. */
import type { JobFault } from "@meshwork/events/testing";
import { expect, test } from "vitest";
import { runJobs } from "./run-jobs.js";

const IS_FULL = process.env.MESH_TEST_FULL === "1";
const SCHEDULES = IS_FULL ? 200 : 4;

test.each(Array.from({ length: SCHEDULES }, (_, index) => index + 1))(
  "schedule %i keeps all promises",
  async (seed) => {
    expect((await runJobs({ seed })).failure).toBeUndefined();
  },
);

/** Each of these seeds has found a bug. */
const REGRESSIONS = [821, 1104];

test.each(REGRESSIONS)("schedule %i keeps all promises again", async (seed) => {
  expect((await runJobs({ seed })).failure).toBeUndefined();
});

/** For each planted bug, a seed that finds it, and what the schedule then reports. */
const FINDINGS: Record<JobFault, readonly [number, RegExp]> = {
  "keep-shelved-jobs-open": [6, /^lost/],
  "check-letters": [9, /^letters\/twice/],
  "ask-healthy-worker": [10, /^letters\/untried/],
  "inherit-pauses": [13, /^early\/retry/],
  "report-pauses": [14, /^early\/retry/],
  "read-past-other-keys": [8, /^blocking/],
  "store-lanes": [12, /^repeats/],
  "hear-goodbye": [12, /^(lost|blocking)/],
  "wait-until-due": [3, /^early\/delay/],
  "keep-released-jobs-open": [3, /^lost/],
  "inherit-delays": [3, /^(lost|blocking)/],
};

const OMITTED = (Object.keys(FINDINGS) as JobFault[]).slice(0, IS_FULL ? undefined : 4);

test.each(OMITTED)("without the rule %s, a schedule fails", async (omit) => {
  const [first, finding] = FINDINGS[omit];
  // Any change to a node's timing changes the run of a seed, so try further seeds.
  for (let seed = first; seed < first + 200; seed++)
    if (finding.test((await runJobs({ seed, omit })).failure ?? "")) return;
  expect.fail("no schedule has needed the rule");
});
