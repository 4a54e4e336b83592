/** Runs backups, read-only cards and small files under random faults. `npm run sim -- disks` runs more schedules. */
import { expect, test } from "vitest";
import type { DiskFault } from "./planted-faults.js";
import { runDisks } from "./run-disks.js";

const SCHEDULES = process.env.MESH_TEST_FULL === "1" ? 90 : 9;

test.each(Array.from({ length: SCHEDULES }, (_, index) => index + 1))("schedule %i loses nothing", async (seed) => {
  expect((await runDisks({ seed })).failure).toBeUndefined();
});

/** For each planted bug, a seed that finds it, and what the schedule then reports. */
const FINDINGS: Record<DiskFault, readonly [number, RegExp]> = {
  "hold-files-open": [3, /sales from before the backup are missing/],
  "withdraw-replaced-files": [36, /sales has lost|is missing/],
  "describe-before-copying": [3, /the table has/],
  "open-without-writing": [1, /while the card is read-only/],
  "sync-small-files": [2, /after damage to [01] files/],
  "checksum-small-files": [2, /gives \w+ instead of/],
};

test.each(Object.keys(FINDINGS) as DiskFault[])("without the rule %s, a schedule fails", async (omit) => {
  const [first, finding] = FINDINGS[omit];
  // Any change to a node's timing changes the run of a seed, so try further seeds of the same scenario.
  for (let seed = first; seed < first + 180; seed += 9)
    if (finding.test((await runDisks({ seed, omit })).failure ?? "")) return;
  expect.fail("no schedule has needed the rule");
});
