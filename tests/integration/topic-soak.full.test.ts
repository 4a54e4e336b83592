/**
 * Tests stored events with real processes and random faults for minutes or hours (docs/soak.md).
 *
 * The test checks the guarantee of docs/topic-logs.md: an event survives as long as at least one disk still has it.
 *
 * 1. An event counts as "promised" once `append` has resolved or has failed with MESH_E_TIMEOUT. In both cases, the
 *    event is on its writer's disk.
 * 2. Before a fault damages a disk, the node on that disk is killed or frozen. The soak reads the files of all disks,
 *    and damages a disk only if all of its events also exist on other disks.
 *    A copy on a writer's disk counts too, even while that writer is stopped or frozen.
 * 3. No fault destroys the last copy, so each promised event must reach all keepers, and each reader exactly once.
 * 4. `append` with `copies` resolves when that many other keepers have the event on disk. The keepers' files must
 *    contain the event, unless a disk was damaged meanwhile.
 *
 * The keepers have no retention limits, because a reader could otherwise miss events that its keeper has deleted.
 */
import { expect, test } from "vitest";
import { Soak } from "./topic-soak/soak.js";

const MINUTES = Number(process.env.MESH_SOAK_MINUTES ?? 5);
const SEED = Number(process.env.MESH_SOAK_SEED ?? Date.now() % 1e6);
/** The faults to inject. Default: all. */
const FAULTS = process.env.MESH_SOAK_FAULTS?.split(",");

const appendEveryMs = 100;
/** A keeper's disk has room for twice the data that all writers append during the run. */
const keeper = { keeps: true, diskBytes: (64 + 10 * MINUTES) * 1e6 } as const;
const MEMBERS = {
  k1: keeper,
  k2: { ...keeper, appendEveryMs, reads: "live" },
  k3: keeper,
  w1: { appendEveryMs },
  w2: { appendEveryMs },
  // This writer's disk is so small that it soon has to delete events that the keepers have stored.
  w3: { appendEveryMs, maxEventBytes: 4_000, diskBytes: 8e6 },
  r1: { reads: "live" },
  r2: { reads: "live", appendEveryMs },
  r3: { reads: "again and again" },
} as const;

test(`topics lose no event in ${MINUTES} minutes of faults with seed ${SEED}`, {
  timeout: (2 * MINUTES + 15) * 60_000,
}, async () => {
  await Soak.use({ seed: SEED, members: MEMBERS, faults: FAULTS }, async (soak) => {
    expect(await soak.run(MINUTES * 60_000)).toBeGreaterThan(MINUTES * 500);
  });
});

test("the soak fails if all disks with an event are lost", async () => {
  const { k1, w1, r1 } = MEMBERS;
  await Soak.use({ seed: SEED, members: { k1, k2: k1, w1, r1 }, patienceMs: 20_000 }, async (soak) => {
    await soak.check();
    await soak.loseEvents();
    await expect(soak.check()).rejects.toThrow(/w1\.1\/\d+.*\n.*on the disks of: nobody/);
  });
});
