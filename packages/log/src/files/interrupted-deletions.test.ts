/** Tests that a log does not report the events that it has deleted on purpose as lost. */
import { createHash } from "node:crypto";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import type { Log } from "../log.js";
import type { LogOptions } from "../open-log.js";
import { Position } from "../positions/position.js";
import { SimulatedDisk } from "../testing/simulated-disk.js";
import { openLog } from "../testing/test-log.js";
import { VirtualClock } from "../testing/virtual-clock.js";

type Keeps = LogOptions["keeps"];

/** Returns the disk of a log that has two files and has deleted a third file, and a function that opens such a disk. */
async function trimmedLog(keeps: Keeps) {
  const [disk, outside] = [new SimulatedDisk(new Random(1)), new SimulatedDisk(new Random(1))];
  const reports: string[] = [];
  // The bound is not synced, so each start finds the bound of the last clean stop.
  const open = (at: SimulatedDisk, beside = outside.copy()) =>
    openLog(at, {
      ...{ keeps, maxFileBytes: 500, clock: new VirtualClock(), bound: { disk: beside, name: "bound" } },
      onDamage: ({ file }) => void reports.push(file),
    });
  const log = await open(disk, outside);
  for (let n = 0; n < 3; n++) await log.append(Buffer.alloc(500));
  await log.retention.trim(log.bytes - 1);
  await log.close();
  return { disk, open, reports };
}

test.each<[string, Keeps, (log: Log) => Promise<unknown>]>([
  ["a keeper trims its log", "within limits", (log) => log.retention.trim(0)],
  ["a writer deletes confirmed events", undefined, (log) => log.retention.trim(0, log.seen.copy())],
  ["a keeper asks for deleted events", "within limits", (log) => log.integrity.reclaim(log.deleted)],
])("no loss is reported if the power fails while %s", async (_, keeps, work) => {
  const { disk: before, open, reports } = await trimmedLog(keeps);
  for (let steps = 0, isDone = false; !isDone; steps++) {
    const disk = before.copy();
    const log = await open(disk);
    disk.crashAfter = steps;
    await work(log).catch(() => {});
    isDone = disk.crashAfter >= 0;
    expect([steps, (await open(disk.crash())).missing.count, reports]).toEqual([steps, 0, []]);
  }
});

test("no loss is reported if a version that ignores the file missing has asked for deleted events", async () => {
  const { disk, open } = await trimmedLog("within limits");
  const log = await open(disk);
  await log.integrity.reclaim(log.deleted);
  await log.close();
  // This file has an intact hash, and lists nothing.
  await disk.create("missing", createHash("sha256").digest().subarray(0, 16));
  expect((await open(disk)).missing.count).toBe(0);
});

test("events that a log has never received do not count as lost when it has deleted later events", async () => {
  const writer = await openLog(new SimulatedDisk(new Random(1)), { id: "02".repeat(32) });
  for (const text of ["a", "b", "c", "d"]) await writer.append(Buffer.from(text));
  const disk = new SimulatedDisk(new Random(2));
  const options = { maxFileBytes: 1, keeps: "within limits" } as const;
  const keeper = await openLog(disk, options);
  for await (const batches of writer.read(new Position()))
    for (const batch of batches) if (batch.first !== 2) await keeper.take(batch);
  await keeper.retention.beginFile();
  await keeper.retention.trim(0);
  await keeper.close();
  const reopened = await openLog(disk, {
    ...options,
    onDamage: ({ file }) => expect.fail(`${file} counts as damaged`),
  });
  expect([reopened.deleted.count, reopened.missing.count]).toEqual([3, 0]);
  await Promise.all([reopened.close(), writer.close()]);
});
