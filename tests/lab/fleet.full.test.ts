/**
 * Tests ten sensors and two collectors that are killed, frozen and cut off. After each fault, both collectors must have
 * every reading once and in order.
 */
import { detectAbilities } from "meshwork/chaos";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { eventually, sleep } from "../kit/wait.mjs";
import { Fleet } from "./support/fleet.js";

const COLLECTORS = ["c1", "c2"];
const SITES = { north: ["s1", "s2", "s3", "s4", "s5", "s6", "s7"], south: ["s8", "s9", "s10"] };
const SENSORS = Object.values(SITES).flat();

const { cuts } = detectAbilities();
let fleet: Fleet;

beforeAll(async () => {
  if (!cuts.ok) return;
  fleet = await Fleet.up();
  fleet.add("c1", "collector");
  fleet.add("c2", "collector", [await fleet.seedOf("c1")]);
  const seeds = await Promise.all(COLLECTORS.map((name) => fleet.seedOf(name)));
  for (const [site, sensors] of Object.entries(SITES)) for (const name of sensors) fleet.add(name, site, seeds);
  await eventually("all sensors reach a collector", () =>
    SENSORS.every((sensor) => fleet.collected("c1", sensor).length > 0),
  );
});
afterAll(() => fleet?.down());

beforeEach(({ skip }) => {
  if (!cuts.ok) skip(cuts.detail);
});

/** Expects that both collectors receive all readings that the sensors have written so far. */
async function expectEverything(): Promise<void> {
  for (const sensor of SENSORS) {
    const written = await fleet.written(sensor);
    expect(written.map(({ n }) => n)).toEqual(written.map((_, index) => index + 1));
    for (const collector of COLLECTORS) {
      const collected = () => fleet.collected(collector, sensor);
      await eventually(`${collector} has ${written.length} readings of ${sensor}`, () => {
        if (collected().length < written.length) throw new Error(`it has ${collected().length}`);
        return true;
      });
      expect(collected().slice(0, written.length), `${sensor} at ${collector}`).toEqual(written);
    }
  }
}

/** Waits until each sensor has written `count` more readings. Sensors must keep writing while other nodes are down. */
async function untilWritten(sensors: readonly string[], count: number): Promise<void> {
  const written = async (sensor: string) => (await fleet.written(sensor)).length;
  const writes = async (sensor: string) => {
    const before = await written(sensor);
    await eventually(`${sensor} writes ${count} readings`, async () => {
      await sleep(1_000);
      return (await written(sensor)) >= before + count;
    });
  };
  await Promise.all(sensors.map(writes));
}

test("sensors are offline for a minute", async () => {
  await fleet.separate(["s3"]);
  await fleet.separate(["s9"]);
  await untilWritten(["s3", "s9"], 30);
  await fleet.reconnect();
  await expectEverything();
});

test("collectors are killed again and again", async () => {
  for (let round = 0; round < 3; round++) {
    for (const [collector, awayMs] of [
      ["c1", 3_000],
      ["c2", 500],
    ] as const) {
      await fleet.kill(collector);
      await sleep(awayMs);
      fleet.restart(collector);
      await sleep(4_000);
    }
  }
  await expectEverything();
});

test("sensors are killed", async () => {
  await Promise.all([fleet.kill("s2"), fleet.kill("s8")]);
  await sleep(3_000);
  for (const sensor of ["s2", "s8"]) fleet.restart(sensor);
  await untilWritten(["s2", "s8"], 3);
  await expectEverything();
});

test("a sensor starts more often than a position names", async () => {
  for (let round = 0; round < 6; round++) {
    await fleet.kill("s1");
    fleet.restart("s1");
    await untilWritten(["s1"], 2);
  }
  await expectEverything();
  await fleet.kill("c1");
  fleet.restart("c1");
  await untilWritten(["s1"], 2);
  await expectEverything();
});

test("a collector and a sensor freeze", async () => {
  for (const name of ["c1", "s5"]) fleet.signal(name, "SIGSTOP");
  await untilWritten(["s1"], 20);
  for (const name of ["c1", "s5"]) fleet.signal(name, "SIGCONT");
  await untilWritten(["s5"], 3);
  await expectEverything();
});

test("the fleet is split in two halves, each with a collector", async () => {
  await fleet.separate(["c1", "s1", "s2", "s3", "s4", "s8"]);
  await untilWritten(["s1", "s10"], 30);
  await fleet.reconnect();
  await expectEverything();
});

test("both collectors are away", async () => {
  await Promise.all(COLLECTORS.map((name) => fleet.kill(name)));
  await untilWritten(SENSORS, 15);
  for (const name of COLLECTORS) fleet.restart(name);
  await expectEverything();
});

test("in the end, nobody has more than was written", async () => {
  await expectEverything();
  // A sensor that stops may not have sent its last readings yet. They stay on its disk until its next start.
  await Promise.all(SENSORS.map((name) => fleet.kill(name, "SIGTERM")));
  for (const sensor of SENSORS) {
    const written = await fleet.written(sensor);
    for (const collector of COLLECTORS) {
      const collected = fleet.collected(collector, sensor);
      expect(collected).toEqual(written.slice(0, collected.length));
    }
  }
});
