/**
 * Tests stored events with real processes and random faults for minutes or hours (docs/soak.md).
 *
 * The model is the promise of docs/topic-logs.md: an event survives while one disk that has it survives.
 *
 * 1. An event is promised when `append` has resolved, or has failed with MESH_E_TIMEOUT: it is then on the disk of its writer.
 * 2. Before a fault changes a disk, its process is killed or frozen. The soak reads the files of all disks, and changes a disk only if other disks have all of its events.
 *    The disks of writers count like those of keepers, also while their processes are stopped or frozen.
 * 3. So each promised event must reach all keepers, and must reach each reader exactly once.
 * 4. `append` with `copies` resolves when that many other keepers have the event on disk. Their files must show it, unless a disk was changed meanwhile.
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
/** A keeper's disk holds twice as much as all writers append. */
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
