import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { DeferredSyncs, syncLog } from "./disk/deferred-syncs.js";
import type { Log } from "./log.js";
import { SimulatedDisk } from "./testing/simulated-disk.js";
import { copyLog, openLog, readEvents, testId } from "./testing/test-log.js";
import { VirtualClock } from "./testing/virtual-clock.js";

const EVERY_MS = 60_000;

/**
 * Opens a log as a new process would. Each call creates its own clock, so the timers of a crashed process never fire.
 */
async function start(disk: SimulatedDisk, maxFileBytes = 1_000_000) {
  const clock = new VirtualClock();
  const failures: unknown[] = [];
  const deferred = new DeferredSyncs(disk, { everyMs: EVERY_MS, clock, onFailed: (error) => failures.push(error) });
  return { clock, failures, log: await openLog(deferred, { maxFileBytes, indexBlockBytes: 256 }) };
}

const textsOf = async (log: Log) => (await readEvents(log)).map(({ text }) => text);
const EVENT = Buffer.alloc(5_000, "x");

test("appends share one sync for each interval, and an idle log makes none", async () => {
  const disk = new SimulatedDisk(new Random(1));
  const { log, clock } = await start(disk);
  for (let n = 0; n < 18; n++) {
    await log.append(EVENT);
    await clock.run(10_000);
  }
  await clock.run(10 * EVERY_MS);
  expect(disk.syncs).toBe(3);
});

test.each<[string, (log: Log, disk: SimulatedDisk) => Promise<unknown>]>([
  ["the log closes", (log) => log.close()],
  ["a next file begins", (log) => log.retention.beginFile()],
  ["an older file is deleted", (log) => log.retention.trim(0)],
  ["a table is about to cache them", (_, disk) => syncLog(disk)],
  ["a crashed process starts again", (_, disk) => start(disk)],
])("appends are synced when %s", async (_, step) => {
  const disk = new SimulatedDisk(new Random(1));
  const { log, clock } = await start(disk);
  await log.append(Buffer.from("old"));
  await log.retention.beginFile();
  await clock.run(1);
  await log.append(EVENT);
  await step(log, disk);
  expect(await textsOf((await start(disk.crash())).log)).toContain(EVENT.toString());
});

test("a failed sync is reported and fails one append", async () => {
  const disk = new SimulatedDisk(new Random(1));
  const { log, clock, failures } = await start(disk);
  const first = await log.append(EVENT);
  disk.failsNextSync = true;
  await clock.run(EVERY_MS);
  expect(failures).toMatchObject([{ code: "EIO" }]);
  await expect(log.append(EVENT)).rejects.toMatchObject({ code: "MESH_E_DATA_DIR" });
  expect((await log.append(EVENT)).incarnation).not.toBe(first.incarnation);
  disk.failsNextSync = true;
  await log.close();
  expect(failures).toHaveLength(2);
});

/** Cuts the power at random operations. Resolves with the number of lost events. */
async function cutPower(seed: number): Promise<number> {
  const random = new Random(seed);
  const keeper = await openLog(new SimulatedDisk(random.fork()), { id: testId(9) });
  const [names, safe]: [string[], string[]] = [[], []];
  let disk = new SimulatedDisk(random.fork());
  for (let round = 0; round < 6; round++) {
    const { log, clock } = await start(disk, random.chance(0.5) ? 4_000 : 40_000);
    await log.integrity.countLosses();
    expect(await textsOf(log), `seed ${seed}: the log has what it claims`).toHaveLength(log.held.count);
    let recent: { text: string; atMs: number }[] = [];
    disk.crashAfter = random.int(150);
    try {
      for (let step = 0; step < 20; step++) {
        const text = `${round} ${step} ${"x".repeat(random.int(700))}`;
        const { incarnation, n } = await log.append(Buffer.from(text));
        names.push(`${incarnation} ${n}`);
        recent.push({ text, atMs: clock.nowMs() });
        if (random.chance(0.1)) await copyLog(log, keeper);
        if (random.chance(0.1)) await log.retention.trim(0, keeper.seen);
        await clock.run(random.int(20_000));
        if (disk.crashAfter < 0) break;
        const syncedMs = clock.nowMs() - EVERY_MS;
        safe.push(...recent.filter(({ atMs }) => atMs <= syncedMs).map((event) => event.text));
        recent = recent.filter(({ atMs }) => atMs > syncedMs);
      }
    } catch (error) {
      if (!/crashed/.test((error as Error).message)) throw error;
    }
    disk = disk.crash();
  }
  await copyLog((await start(disk)).log, keeper);
  const kept = await textsOf(keeper);
  const lost = safe.filter((text) => !kept.includes(text));
  expect([lost, new Set(kept).size, new Set(names).size], `seed ${seed}`).toEqual([[], kept.length, names.length]);
  return names.length - kept.length;
}

test("a power cut loses at most one interval, and no name is used twice", async () => {
  let lost = 0;
  for (let seed = 1; seed <= 40; seed++) lost += await cutPower(seed);
  expect(lost).toBeGreaterThan(20);
}, 120_000);
