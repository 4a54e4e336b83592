import { env } from "node:process";
import { expect, onTestFinished, test } from "vitest";
import { BACKUP_FAULTS, runBackup } from "../testing/backups.js";

const SEEDS = env.MESH_TEST_FULL === "1" ? 30 : 3;

test("a backup of a keeper that appends, compacts and deletes has what was stored before it began", async () => {
  for (let seed = 1; seed <= SEEDS; seed++) expect(await runBackup(seed), `seed ${seed}`).toEqual([]);
}, 200_000);

test.for([
  ["hold-files-open", 1, /sales from before the backup are missing/],
  ["withdraw-replaced-files", 12, /sales has lost|is missing/],
  ["describe-before-copying", 1, /the table has/],
] as const)("a snapshot without the rule %s fails from seed %i on", async ([rule, seed, fault]) => {
  onTestFinished(BACKUP_FAULTS[rule]());
  let faults = await runBackup(seed);
  // Any change to a node's timing changes the run of a seed, so try further seeds with the same limit of open files.
  for (let next = seed + 3; faults.length === 0 && next < seed + 60; next += 3) faults = await runBackup(next);
  expect(faults.join("\n")).toMatch(fault);
});
