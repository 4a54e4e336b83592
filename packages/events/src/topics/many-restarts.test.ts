import { expect, test } from "vitest";
import { runRestarts } from "../testing/many-restarts.js";

test("a writer that restarts 300 times, with 10 restored backups in between, loses and duplicates nothing", async () => {
  const report = await runRestarts({ seed: 1, restarts: 300, restores: 10 });
  expect(report.faults).toEqual([]);
  expect(report.confirmed).toBeGreaterThan(300);
  expect(report.longestBranch).toBeGreaterThan(300);
  expect(report.repeatedNumbers).toBeGreaterThan(10);
});
