/** Tests how a log turns the events of an `EventPacker` into batches. */
import { type EventLabels, encodeEvent, keyOf } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { expect, test, vi } from "vitest";
import { BATCH_BYTES, BATCH_KEYS, type Batch, eventsOf, HEAD_BYTES, isSigned, NO_HASH } from "./batches/batch.js";
import { EventPacker, type OwnEvents, type PackedEvents } from "./batches/event-packer.js";
import type { Log } from "./log.js";
import type { Series } from "./log-writer.js";
import { Incarnations } from "./positions/incarnations.js";
import { Position } from "./positions/position.js";
import { SimulatedDisk } from "./testing/simulated-disk.js";
import { openLog, testId, testSign, testVerify } from "./testing/test-log.js";

/** Resolves with the number of the last event, or with 0 if the events are not stored. */
const add = (log: Log, events: OwnEvents, series?: Series) =>
  new Promise<number>((resolve) => log.add(events, true, (_error, _incarnation, n) => resolve(n), series));

/** Packs `count` events with the given body, each with a key of its own. */
function packed(body: string, count = 30): PackedEvents {
  const all: PackedEvents[] = [];
  const packer = new EventPacker((events) => all.push(events));
  for (let at = 0; at < count; at++) packer.add(body, { key: `${at}` });
  packer.flush();
  return all[0]!;
}

/** Reads all batches, and checks their signatures and the chain of their hashes. */
async function batchesOf(log: Log): Promise<Batch[]> {
  const all: Batch[] = [];
  for await (const batches of log.read(new Position(new Incarnations(log.seen.incarnations)))) all.push(...batches);
  for (const [at, batch] of all.entries()) {
    const previous = all[at - 1];
    expect(isSigned("sales", batch, testVerify)).toBe(true);
    expect(batch.first).toBe((previous?.last ?? 0) + 1);
    expect(batch.before).toBe(previous?.incarnation === batch.incarnation ? previous.hash : NO_HASH);
  }
  return all;
}

test("packed events have the bytes of single events, in batches within the limits", async () => {
  const random = new Random(1);
  const log = await openLog(new SimulatedDisk());
  const appends: Promise<number>[] = [];
  const packer = new EventPacker((events) => appends.push(add(log, events)));
  const expected: Uint8Array[] = [];
  for (let at = 0; at < 3_000; at++) {
    const bytes = random.chance(0.003) ? BATCH_BYTES - random.int(24) : random.int(300);
    const body = random.pick(["é".repeat(bytes >> 2), Buffer.alloc(bytes, at), encodeEvent({ body: undefined })]);
    const key = `${random.pick(["k", "k", "ö"])}${random.int(at < 1_000 ? 3 : 50)}`;
    const labels = random.pick<EventLabels | undefined>([undefined, { key }, { key, headers: { at: `${at}` } }]);
    expected.push(encodeEvent({ ...labels, body: Buffer.from(body) }));
    const isPacked = packer.add(body, labels);
    if (!isPacked || random.chance(0.005)) packer.flush();
    if (!isPacked) appends.push(add(log, expected.at(-1)!));
  }
  packer.flush();
  expect((await Promise.all(appends)).at(-1)).toBe(expected.length);
  const batches = await batchesOf(log);
  expect(batches.flatMap(eventsOf).findIndex((event, at) => !event.equals(expected[at]!))).toBe(-1);
  expect(batches.at(-1)!.last).toBe(expected.length);
  const shared = batches.filter(({ first, last }) => last > first);
  expect(Math.max(...shared.map((batch) => new Set(eventsOf(batch).map(keyOf)).size))).toBe(BATCH_KEYS);
  expect(Math.max(...shared.map(({ bytes }) => bytes.length))).toBeLessThanOrEqual(HEAD_BYTES + BATCH_BYTES);
  await log.close();
});

test("a few packed events share their batch with the other events of their write", async () => {
  const log = await openLog(new SimulatedDisk());
  await Promise.all([add(log, packed("a", 2)), add(log, Buffer.from("b")), add(log, packed("c", 3))]);
  expect(await batchesOf(log)).toMatchObject([{ first: 1, last: 6 }]);
  await log.close();
});

test("packed events are signed while they wait, and only once", async () => {
  const sign = vi.fn(testSign(testId(1)));
  const log = await openLog(new SimulatedDisk(), { sign });
  await add(log, Buffer.from("first"));
  const appends = [add(log, packed("a")), add(log, packed("b"))];
  expect(sign).toHaveBeenCalledTimes(7);
  appends.push(add(log, Buffer.from("c")), add(log, packed("d")));
  expect(await Promise.all(appends)).toEqual([31, 61, 62, 92]);
  expect(sign).toHaveBeenCalledTimes((await batchesOf(log)).length);
  await log.close();
});

test("events that were sealed ahead are sealed again if the write before them fails", async () => {
  const disk = new SimulatedDisk();
  const log = await openLog(disk);
  await add(log, Buffer.from("first"));
  disk.failsNextWrite = true;
  const failed = add(log, packed("failed"));
  await new Promise<void>((resolve) => (log.onTake = resolve));
  expect(await Promise.all([failed, add(log, packed("a")), add(log, packed("b"))])).toEqual([0, 31, 61]);
  const [first, second] = await batchesOf(log);
  expect(second!.incarnation).not.toBe(first!.incarnation);
  await log.close();
});

test("events that were sealed ahead are sealed again if events before them are withdrawn", async () => {
  const log = await openLog(new SimulatedDisk());
  await add(log, Buffer.from("first"));
  const series = { error: undefined as unknown };
  const appends = [add(log, packed("a")), add(log, packed("withdrawn"), series), add(log, packed("b"))];
  series.error = new Error("an earlier append has failed");
  expect(await Promise.all(appends)).toEqual([31, 0, 61]);
  expect((await batchesOf(log)).some(({ bytes }) => bytes.includes("withdrawn"))).toBe(false);
  await log.close();
});

test.each([60_000, 65_000, 66_000, 120_000])(
  "a packer may reuse its buffer once %i bytes are stored",
  async (bytes) => {
    const log = await openLog(new SimulatedDisk());
    const all: PackedEvents[] = [];
    const packer = new EventPacker((events) => all.push(events));
    const pack = (letter: string) => {
      for (let at = 0; at < 20; at++) packer.add(Buffer.alloc(bytes / 20, letter));
      packer.flush();
    };
    pack("a");
    await add(log, all[0]!);
    pack("b");
    pack("c");
    const [first, , third] = all.map(({ drafts }) => drafts[0]!.bytes.buffer);
    expect(third === first).toBe(bytes > 65_536);
    expect((await batchesOf(log)).flatMap(eventsOf).join("") === "a".repeat(bytes)).toBe(true);
    await log.close();
  },
);

test("a reused buffer changes no stored event, however much a wide batch has shrunk", async () => {
  for (let count = 270; count <= 310; count += 5) {
    const log = await openLog(new SimulatedDisk(), { mayWiden: () => true });
    const all: PackedEvents[] = [];
    const packer = new EventPacker((events) => all.push(events));
    for (const letter of "abc") {
      for (let at = 0; at < count; at++) packer.add(Buffer.alloc(200, letter), { key: `${at}` });
      packer.flush();
      if (letter === "a") await add(log, all[0]!);
    }
    const intact = (await batchesOf(log)).flatMap(eventsOf).filter((event) => event.includes("a".repeat(200)));
    expect(intact.length).toBe(count);
    await log.close();
  }
});
