/** Runs schedules with a bad uplink or a slow keeper. `npm run sim -- uplinks` runs more of them. */
import { expect, test } from "vitest";
import { runUplinks, UPLINK_SCENARIOS } from "./run-uplinks.js";

/**
 * A leaf and a member push, a leaf reads, a member has a table, a keeper pulls, a worker gets a job, and members meet a
 * slow keeper.
 */
const SAMPLE = [1, 18, 5, 8, 10, 12, 14];
const ALL = Array.from({ length: 5 * UPLINK_SCENARIOS }, (_, index) => index + 1);

test.each(process.env.MESH_TEST_FULL === "1" ? ALL : SAMPLE)("schedule %i keeps the promises", async (seed) => {
  expect((await runUplinks({ seed })).failure).toBeUndefined();
});
