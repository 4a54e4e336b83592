import { expect, test } from "vitest";
import { runCrashes } from "./testing/crashes.js";

test("the same with 5,000 seeds", async () => {
  let excerpts = 0;
  for (let seed = 1_000; seed < 6_000; seed++) {
    const report = await runCrashes(seed);
    expect({ seed, lost: report.lost, duplicated: report.duplicated }).toEqual({ seed, lost: [], duplicated: [] });
    excerpts += report.excerpts;
  }
  expect(excerpts).toBeGreaterThan(5_000);
});
