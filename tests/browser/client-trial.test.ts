import { test } from "vitest";
import { KINDS } from "./till/devices.js";
import { runTrial } from "./till/trial.js";

test.concurrent.for(KINDS)("two tabs of %s sell through each fault once", async (kind, { onTestFinished }) => {
  await runTrial(onTestFinished, kind, { seed: 1, rounds: 1, longestFaultMs: 500 });
});
