/** Tests that a search with an index finds the same events as a full scan, whatever has happened to the index. */
import { encodeEvent, keyMatcher } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { type Batch, encodeBatch, NO_HASH, writerOf } from "./batches/batch.js";
import type { Beginning } from "./files/left-out.js";
import { IndexCache } from "./indexes/index-cache.js";
import type { Log } from "./log.js";
import type { LogOptions } from "./open-log.js";
import { Incarnations } from "./positions/incarnations.js";
import type { Position } from "./positions/position.js";
import { positionFromText, positionToText } from "./positions/position-text.js";
import { SimulatedDisk } from "./testing/simulated-disk.js";
import { openLog, testId, testSign } from "./testing/test-log.js";

interface Event {
  readonly name: string;
  readonly key: string | undefined;
  readonly timeMs: number;
}

/** Generates batches for simulated writers. The writers restart at random, and are sometimes restored from a backup. */
class Fleet {
  readonly #random: Random;
  readonly #lasts = new Map<string, Batch[]>();
  readonly eventsOf = new Map<Batch, Event[]>();

  constructor(random: Random) {
    this.#random = random;
  }

  next(writer: number, timeMs: number, keys: readonly (string | undefined)[], restarts = 0): Batch {
    const [id, random] = [testId(writer + 2), this.#random];
    const earlier = this.#lasts.get(id) ?? [];
    const isRestored = earlier.length > 0 && random.chance(restarts / 20);
    const last = isRestored ? random.pick(earlier) : earlier.at(-1);
    const first = (last?.last ?? 0) + 1;
    const run =
      last === undefined || isRestored || random.chance(restarts)
        ? {
            incarnation: Buffer.from(random.bytes(6)).toString("hex"),
            origin: { from: first, previous: last?.incarnation },
          }
        : last;
    const { incarnation, origin } = run;
    const events = keys.map((key) => encodeEvent({ key, body: Buffer.alloc(20) }));
    const batch = encodeBatch(
      "sales",
      { id, incarnation, origin, first, timeMs, before: NO_HASH, events },
      testSign(id),
    );
    this.#lasts.set(id, earlier);
    earlier.push(batch);
    const nameAt = (at: number) => `${writerOf(id)}/${incarnation}/${first + at}`;
    this.eventsOf.set(
      batch,
      keys.map((key, at) => ({ name: nameAt(at), key, timeMs })),
    );
    return batch;
  }
}

/**
 * Reads the log in the way that a keeper serves a reader. Returns a string `writer/incarnation/number` for each event
 * that was not yet in `position`.
 */
async function namesIn(log: Log, position: Position, key?: string): Promise<string[]> {
  const names: string[] = [];
  const before = position.copy();
  for await (const batches of log.read(position, { key }))
    for (const { writer, incarnation, first, last } of batches)
      for (const [from, to] of before.missing(writer, incarnation, first, last))
        for (let n = from; n <= to; n++) names.push(`${writer}/${incarnation}/${n}`);
  return names;
}

async function search(log: Log, beginning: Beginning): Promise<string[]> {
  const skipped = positionToText(await log.leftOut(beginning));
  const position = positionFromText(skipped, log.seen.incarnations);
  const names = await namesIn(log, position, beginning.key);
  expect(position.contains(log.seen)).toBe(true);
  return names;
}

const KEYS = [undefined, "a", "a/b", "a/b/c", "b/b", "b/1/2/3/4/5", "rare/1"];
const FILTERS = [undefined, undefined, "a", "a/#", "a/+", "+/b", "b/1/2/3/4/+", "rare/1", "rare/#", "none", "#"];
/**
 * Returns a clock that advances at each call. A read never skips an event that arrived at or after the time at which
 * the read was requested. The test checks which events a read skips, so its events must arrive at a strictly earlier
 * time.
 */
const ticking = (): NonNullable<LogOptions["clock"]> => {
  let nowMs = 0;
  return { nowMs: () => (nowMs += 1_000), after: (_, run) => clearImmediate.bind(null, setImmediate(run)) };
};

test.each(Array.from({ length: 25 }, (_, seed) => seed))("searches find the same as a scan, seed %i", async (seed) => {
  const random = new Random(seed);
  const fleet = new Fleet(random);
  const indexCache = new IndexCache();
  const options = { maxFileBytes: random.pick([3_000, 30_000]), indexBlockBytes: 600, indexCache, clock: ticking() };
  let disk = new SimulatedDisk(random.fork());
  let log = await openLog(disk, options);
  const all: Event[] = [];
  const late: Batch[] = [];
  const stored: string[] = [""];
  const counts = [0];
  for (let round = 0; round < 12; round++) {
    for (let count = random.intBetween(1, 40); count > 0; count--) {
      const keyOf = () => random.pick(random.chance(0.05) ? KEYS : KEYS.slice(0, 1 + (round % 6)));
      const keys = Array.from({ length: random.intBetween(1, 4) }, keyOf);
      late.push(fleet.next(random.int(4), 1_000 * round + random.int(1_500), keys, 0.2));
      if (random.chance(0.1)) continue;
      const [batch] = late.splice(random.chance(0.9) ? -1 : 0, 1);
      expect(await log.take(batch!)).toBeUndefined();
      all.push(...fleet.eventsOf.get(batch!)!);
    }
    stored.push(positionToText(log.seen));
    counts.push(all.length);
    const fate = random.pick(["none", "restart", "crash"]);
    if (fate === "restart") await log.close();
    if (fate !== "none") disk = disk.crash();
    if (fate === "crash") await log.close().catch(() => {});
    for (const name of (await disk.list()).filter((each) => each.endsWith(".index") && random.chance(0.2))) {
      const { length } = disk.bytesOf(name);
      if (random.chance(0.3) || length === 0) await disk.remove(name);
      else if (random.chance(0.4)) disk.cut(name, random.next());
      else disk.damage(name, random.int(length));
    }
    if (fate !== "none") log = await openLog(disk, options);
    for (let count = 0; count < 6; count++) {
      const key = random.pick(FILTERS);
      const last = random.pick([undefined, 0, 1, 3, random.int(all.length + 2)]);
      const sinceMs = random.pick([undefined, random.int(1_000 * round + 2_000)]);
      const matches = new Set(
        all.filter((each) => key === undefined || keyMatcher(key)(each.key)).map(({ name }) => name),
      );
      const isMatch = (name: string) => matches.has(name);
      const recent = all
        .filter(({ name, timeMs }) => isMatch(name) && timeMs >= (sinceMs ?? 0))
        .map(({ name }) => name);
      const wanted = recent.slice(Math.max(0, recent.length - (last ?? recent.length)));
      expect((await search(log, { key, last, sinceMs })).filter(isMatch), `${key} ${last} ${sinceMs}`).toEqual(wanted);
      const at = random.int(stored.length);
      const after = await namesIn(log, positionFromText(stored[at]!, log.seen.incarnations), key);
      expect(after.filter(isMatch)).toEqual(
        all
          .slice(counts[at])
          .map(({ name }) => name)
          .filter(isMatch),
      );
    }
  }
  await log.close();
  await expect.poll(() => indexCache.bytes).toBe(0);
});

/**
 * Creates a log whose first writer has events only at the very beginning. The result includes `readBy`, which measures
 * the fraction of the log's bytes that an operation reads from disk.
 */
async function longLog(maxFileBytes: number) {
  const random = new Random(1);
  const fleet = new Fleet(random);
  const disk = new SimulatedDisk(random.fork());
  const options = { maxFileBytes, indexBlockBytes: 4_096, clock: ticking() };
  const first = await openLog(disk, options);
  await first.take(fleet.next(0, 0, ["truck/0"]));
  for (let time = 1; time <= 200; time++)
    await first.take(Array.from({ length: 100 }, (_, n) => fleet.next(1 + (n % 5), time, [`truck/${1 + (n % 5)}`])));
  await first.close();
  const readBy = async (work: () => Promise<unknown>) => {
    const before = disk.readBytes;
    await work();
    return (disk.readBytes - before) / first.bytes;
  };
  return { disk, open: () => openLog(disk, options), readBy, fleet };
}

test.each([200_000, 10_000_000])("with files of %i bytes, a search reads little of the log", async (maxFileBytes) => {
  const { open, readBy } = await longLog(maxFileBytes);
  let log!: Log;
  expect(await readBy(async () => (log = await open()))).toBeLessThan(0.25);
  const behind = log.seen.rebasedOn(new Incarnations(log.seen.incarnations));
  const writer = writerOf(testId(3));
  behind.remove(writer, behind.endsOf(writer)[0]!.incarnation, 1_000, 1_000);
  const searches = [
    [() => search(log, { last: 10 }), 10],
    [() => search(log, { sinceMs: 200 }), 100],
    [() => search(log, { key: "truck/0", last: 1 }), 1],
    [() => search(log, { key: "none/#", last: 1 }), 0],
    [() => namesIn(log, behind), 1],
  ] as const;
  for (const [find, count] of searches)
    expect(await readBy(async () => expect(await find()).toHaveLength(count))).toBeLessThan(0.35);
  await log.close();
});

test("a log of an earlier version gets its indexes when a search needs them, and loses them with its files", async () => {
  const { disk, open } = await longLog(200_000);
  const indexes = async () => (await disk.list()).filter((name) => name.endsWith(".index"));
  const written = await indexes();
  for (const name of written) await disk.remove(name);
  await (await disk.create("0000009999.index", Buffer.alloc(9))).close();
  const log = await open();
  expect(await search(log, { key: "truck/0", last: 1 })).toHaveLength(1);
  expect((await indexes()).sort()).toEqual(written.sort());
  await log.retention.trim(1);
  await log.close();
  expect((await indexes()).length).toBeLessThanOrEqual(1);
});

test("the index of another file with the same name and size is not believed", async () => {
  const disks = await Promise.all(
    ["a", "b"].map(async (key) => {
      const [disk, fleet] = [new SimulatedDisk(new Random(1)), new Fleet(new Random(1))];
      const log = await openLog(disk, { maxFileBytes: 1_000 });
      for (let count = 0; count < 8; count++) await log.take(fleet.next(0, 0, [key]));
      await log.close();
      return disk;
    }),
  );
  await disks[0]!.create("0000000001.index", disks[1]!.bytesOf("0000000001.index"));
  const log = await openLog(disks[0]!, { clock: ticking() });
  expect(await search(log, { key: "a", last: 100 })).toHaveLength(8);
  await log.close();
});

test("an index that was built from a damaged file is not believed when the file is restored", async () => {
  const { disk, open } = await longLog(200_000);
  const [name, intact] = ["0000000002.log", Buffer.from(disk.bytesOf("0000000002.log"))];
  const index = Buffer.from(disk.bytesOf("0000000002.index"));
  disk.damage(name, 100_000);
  await disk.remove("0000000002.index");
  const damaged = await open();
  for (let count = 0; count < 2; count++)
    await damaged.leftOut({ sinceMs: 1 }).then(() => damaged.integrity.countLosses());
  await damaged.close();
  await disk.create(name, intact);
  const log = await open();
  await search(log, { key: "none", last: 1 });
  expect(disk.bytesOf("0000000002.index")).toEqual(index);
  await log.close();
});

test("a loss that a full disk cannot record is found again at the next start", async () => {
  const { disk, open } = await longLog(10_000_000);
  const first = await open();
  disk.capacityBytes = 0;
  disk.damage("0000000001.log", 100_000);
  await first.integrity.check();
  expect(await search(first, { last: 19_990 })).toHaveLength(19_990);
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  await first.close();
  const log = await open();
  await log.integrity.countLosses();
  expect(log.seen.count).toBe(20_000);
  await log.close();
});

test("a search goes on without a file that somebody has deleted", async () => {
  const { disk, open } = await longLog(200_000);
  const log = await open();
  for (const ending of ["log", "index"]) await disk.remove(`0000000002.${ending}`);
  expect(await search(log, { key: "truck/0", last: 1 })).toHaveLength(1);
  await log.close();
});
