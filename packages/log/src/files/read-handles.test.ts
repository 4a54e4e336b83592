import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import type { Disk } from "../disk/disk.js";
import { Position } from "../positions/position.js";
import { SimulatedDisk } from "../testing/simulated-disk.js";
import { openLog } from "../testing/test-log.js";
import { DELETED_FILE_GRACE_MS } from "./read-handles.js";

/** Returns a reader that has paused in a file that was then deleted. */
async function pausedInDeletedFile() {
  const simulated = new SimulatedDisk(new Random(1));
  const open = new Set<object>();
  const disk: Disk = {
    list: () => simulated.list(),
    create: (name, content) => simulated.create(name, content),
    remove: (name) => simulated.remove(name),
    open: async (name) => {
      const file = await simulated.open(name);
      open.add(file);
      return { ...file, close: async () => void open.delete(file) };
    },
  };
  const timers = new Set<() => void>();
  const after = (ms: number, run: () => void) => {
    if (ms === DELETED_FILE_GRACE_MS) timers.add(run);
    else queueMicrotask(run);
    return () => void timers.delete(run);
  };
  const log = await openLog(disk, { maxFileBytes: 4_000_000, clock: { nowMs: () => 0, after } });
  for (let n = 0; n < 60; n++) await log.append(Buffer.alloc(100_000));
  const position = new Position();
  const reading = log.read(position);
  await reading.next();
  expect(await log.retention.trim(3_000_000)).toBe(1);
  return { log, open, timers, position, reading };
}

test("a paused reader gives a deleted file back, and then goes on with the events that are left", async () => {
  const { log, open, timers, position, reading } = await pausedInDeletedFile();
  const before = position.count;
  expect(open.size).toBe(1);
  for (const run of timers) run();
  expect(open.size).toBe(0);
  for await (const _ of reading);
  expect(position.count).toBe(before + log.held.count);
  expect(position.count).toBeLessThan(60);
});

test("a reader that goes on in time finishes a deleted file", async () => {
  const { timers, position, reading } = await pausedInDeletedFile();
  for await (const _ of reading);
  expect([position.count, timers.size]).toEqual([60, 0]);
});

test("no timer and no handle outlives the log", async () => {
  const { log, open, timers, reading } = await pausedInDeletedFile();
  await log.close();
  expect([timers.size, open.size]).toEqual([0, 0]);
  expect((await reading.next()).done).toBe(true);
});
