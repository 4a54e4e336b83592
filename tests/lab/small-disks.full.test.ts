/**
 * Tests ten sensors and two collectors with disks of 50 MB, while programs are killed repeatedly. One collector's disk
 * is nearly full. In the end, both collectors must have every reading once.
 *
 * `MESH_FLEET_MINUTES=60` runs the test for an hour.
 */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { detectAbilities } from "meshwork/chaos";
import { afterAll, expect, test } from "vitest";
import { eventually, sleep } from "../kit/wait.mjs";
import { Fleet } from "./support/fleet.js";

const MINUTES = Number(process.env.MESH_FLEET_MINUTES ?? 3);
const DISK_BYTES = 50e6;
const KILL_EVERY_MS = 20_000;
const COLLECTORS = ["c1", "c2"];
const SENSORS = Array.from({ length: 10 }, (_, index) => `s${index + 1}`);

const { cuts } = detectAbilities();
let fleet: Fleet | undefined;
afterAll(() => fleet?.down());

test(`a fleet with small disks loses nothing in ${MINUTES} minutes`, { timeout: (MINUTES + 15) * 60_000 }, async ({
  skip,
}) => {
  if (!cuts.ok) skip(cuts.detail);
  fleet = await Fleet.up(DISK_BYTES);
  fleet.add("c1", "collector");
  fleet.add("c2", "collector", [await fleet.seedOf("c1")]);
  const seeds = [await fleet.seedOf("c1"), await fleet.seedOf("c2")];
  for (const [index, name] of SENSORS.entries()) fleet.add(name, index < 5 ? "north" : "south", seeds);
  // Fill the disk of the node `c2` until less than 5 MB is free. That node then accepts no events.
  const ballast = join(fleet.diskOf("c2"), "ballast");
  writeFileSync(ballast, Buffer.alloc(45e6));

  const endsAtMs = Date.now() + MINUTES * 60_000;
  for (let round = 0; Date.now() < endsAtMs; round++) {
    const name = [...SENSORS, ...COLLECTORS][(5 * round) % 12]!;
    await fleet.kill(name);
    await sleep(1_000);
    fleet.restart(name);
    await sleep(KILL_EVERY_MS);
  }
  rmSync(ballast);

  for (const sensor of SENSORS) {
    const written = await fleet.written(sensor);
    expect(written.map(({ n }) => n)).toEqual(written.map((_, index) => index + 1));
    expect(written.length).toBeGreaterThan(MINUTES * 20);
    for (const collector of COLLECTORS) {
      const collected = () => fleet!.collected(collector, sensor);
      await eventually(`${collector} has ${written.length} readings of ${sensor}`, () => {
        if (collected().length < written.length) throw new Error(`it has ${collected().length}`);
        return true;
      });
      expect(collected().slice(0, written.length), `${sensor} at ${collector}`).toEqual(written);
    }
  }
});
