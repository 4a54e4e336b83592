import { decodeByTable, decodeEvent, type EventLabels, encodeEvent, FIXED_TIMES } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { type Batch, claimInput, eventsOf, isSigned } from "./batches/batch.js";
import { claimOfSlices, namesOf, secondSignatureOf, slicesOf } from "./batches/wide-batch.js";
import type { Log } from "./log.js";
import { Position } from "./positions/position.js";
import { SimulatedDisk } from "./testing/simulated-disk.js";
import { copyLog, openLog, testId, testVerify } from "./testing/test-log.js";

const UNSET_MS = 60_000;
const BY_MS = 1_800_000_000_000;
const body = Buffer.from("sale");
const newDisk = (seed = 1) => new SimulatedDisk(new Random(seed, "disk"));
const OPTIONS = { now: () => UNSET_MS, maxFileBytes: 600, mayWiden: () => true };

async function batchesOf(log: Log): Promise<Batch[]> {
  const all: Batch[] = [];
  for await (const batches of log.read(new Position())) all.push(...batches);
  return all;
}

function correct(log: Log, disk: SimulatedDisk, first: number, last: number, onPrepared = async () => {}) {
  return log.restamp(async (restamping) => {
    await restamping.prepare(
      [{ incarnation: log.own.incarnation!, first, last, byMs: BY_MS, firstMs: UNSET_MS }],
      async () => {},
    );
    await onPrepared();
    await restamping.replace(disk);
  });
}

test("a correction moves only the chosen batches, while appends and a read go on", async () => {
  const disk = newDisk();
  const [log, other] = [await openLog(disk, OPTIONS), await openLog(newDisk(), { ...OPTIONS, id: testId(2) })];
  for (let n = 0; n < 10; n++) {
    await Promise.all([log.append(body), other.append(body)]);
    await copyLog(other, log);
  }
  const reading = log.read(new Position());
  const read: Batch[] = (await reading.next()).value;
  await correct(log, disk, 2, 10, async () => void (await log.append(body)));
  for await (const batches of reading) read.push(...batches);
  const all = await batchesOf(log);
  expect(read.map(({ id, first }) => id + first)).toEqual(all.map(({ id, first }) => id + first));
  const moved = all.filter(({ timeMs }) => timeMs === UNSET_MS + BY_MS);
  expect(moved.map(({ first }) => first)).toEqual([2, 3, 4, 5, 6, 7, 8, 9, 10]);
  expect(moved.slice(1).map(({ before }) => before)).toEqual(moved.slice(0, -1).map(({ hash }) => hash));
  expect(all.filter((batch) => isSigned("sales", batch, testVerify))).toHaveLength(21);
  await Promise.all([log.close(), other.close()]);
});

test.each<[string, EventLabels, EventLabels]>([
  ["a lifetime moves", { expiresAtMs: 70_000 }, { expiresAtMs: 70_000 + BY_MS }],
  ["a delay moves", { key: "größe", notBeforeMs: 70_000 }, { notBeforeMs: 70_000 + BY_MS }],
  ["a change moves", { changedAtMs: 59_000 }, { changedAtMs: 59_000 + BY_MS }],
  ["a change after an older one gets the true time", { changedAtMs: BY_MS - 5 }, { changedAtMs: UNSET_MS + BY_MS }],
  ["a change after a future one stays", { changedAtMs: 2 * BY_MS }, {}],
  ["a given moment stays", { notBeforeMs: BY_MS, fixedTimes: FIXED_TIMES.due }, {}],
  ["the times of another clock stay", { expiresAtMs: BY_MS, fixedTimes: FIXED_TIMES.all }, {}],
  ["the time of a Kafka record stays", { kafka: Buffer.from([0, 1, 2, 3, 4, 5, 6]) }, {}],
])("%s", async (_, given, moved) => {
  const disk = newDisk();
  const log = await openLog(disk, OPTIONS);
  await log.append(encodeEvent({ body, ...given }));
  await correct(log, disk, 1, 1);
  const [event] = (await batchesOf(log)).flatMap(eventsOf);
  for (const decode of [decodeEvent, decodeByTable]) expect(decode(event!)).toEqual({ body, ...given, ...moved });
  await log.close();
});

test("a corrected wide batch has a valid second signature", async () => {
  const disk = newDisk();
  const log = await openLog(disk, OPTIONS);
  await Promise.all(
    Array.from({ length: 99 }, (_, n) => log.append(encodeEvent({ body, key: `${n}`, expiresAtMs: 9 }))),
  );
  await correct(log, disk, 1, 99);
  const { id, bytes, timeMs } = (await batchesOf(log)).find((batch) => slicesOf(batch.bytes))!;
  const claim = claimInput("sales", claimOfSlices(namesOf(bytes), slicesOf(bytes)!));
  expect([timeMs, testVerify(id, claim, secondSignatureOf(bytes))]).toEqual([UNSET_MS + BY_MS, true]);
  await log.close();
});

test("after a power failure at any step, all events are corrected once or none is", async () => {
  for (let steps = 0, isDone = false; !isDone; steps++) {
    const disk = newDisk(steps);
    const log = await openLog(disk, OPTIONS);
    for (let n = 0; n < 8; n++) await log.append(body);
    let isPrepared = false;
    disk.crashAfter = steps;
    const onPrepared = async () => {
      isPrepared = true;
    };
    isDone = (await correct(log, disk, 1, 8, onPrepared).catch(() => false)) !== false;
    const after = disk.crash();
    const next = await openLog(after, OPTIONS);
    await next.restamp((restamping) => (isPrepared ? restamping.replace(after) : restamping.discard()));
    const times = (await batchesOf(next)).map(({ timeMs }) => timeMs);
    expect(times, `step ${steps}`).toEqual(Array(8).fill(UNSET_MS + (isPrepared ? BY_MS : 0)));
    expect([next.missing.count, after.names.filter((name) => name.endsWith(".restamped"))]).toEqual([0, []]);
    await next.close();
  }
});
