import { expect, test } from "vitest";
import { runCrashes } from "./testing/crashes.js";

test("crashes, half-written files and old backups neither lose nor duplicate confirmed events", async () => {
  let [confirmed, excerpts] = [0, 0];
  for (let seed = 1; seed <= 60; seed++) {
    const report = await runCrashes(seed);
    expect({ seed, lost: report.lost, duplicated: report.duplicated }).toEqual({ seed, lost: [], duplicated: [] });
    confirmed += report.confirmed;
    excerpts += report.excerpts;
  }
  expect(confirmed).toBeGreaterThan(1_000);
  expect(excerpts).toBeGreaterThan(60);
});
