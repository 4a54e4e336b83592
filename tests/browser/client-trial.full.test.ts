import { randomInt } from "node:crypto";
import { test } from "vitest";
import { KINDS } from "./till/devices.js";
import { runTrial } from "./till/trial.js";

const seed = Number(process.env.MESH_TEST_SEED ?? randomInt(1, 100_000));

test.concurrent.for(KINDS)(`two tabs of %s sell through 27 faults (MESH_TEST_SEED=${seed})`, async (kind, context) => {
  console.log(await runTrial(context.onTestFinished, kind, { seed, rounds: 3, longestFaultMs: 1_500 }));
});
