import { expect, test } from "vitest";
import { runRestarts } from "../testing/many-restarts.js";

test("a writer that restarts 10,000 times, with 30 restored backups in between, loses and duplicates nothing", async () => {
  const report = await runRestarts({ seed: 1, restarts: 10_000, restores: 30 });
  expect(report.faults).toEqual([]);
  expect(report.confirmed).toBeGreaterThan(10_000);
  expect(report.longestBranch).toBeGreaterThan(10_000);
  expect(report.repeatedNumbers).toBeGreaterThan(30);
});
