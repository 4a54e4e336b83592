/** Tests when a log writes zeros behind its batches, and that they neither hide damage nor look like damage. */
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { BATCH_MARKER, HEAD_BYTES, LENGTH_BYTES } from "../batches/batch.js";
import type { Log } from "../log.js";
import { append, countOf, Machine, nextNumber } from "../testing/log-machine.js";
import { SimulatedDisk } from "../testing/simulated-disk.js";
import { copyLog, openLog, testId } from "../testing/test-log.js";
import { inspectLog } from "./inspect.js";
import { MAX_ZEROS_BYTES, ZEROS_AFTER_WRITES, ZEROS_PAUSE_MS } from "./zeros.js";

const FIRST = "0000000001.log";
const SECTOR_BYTES = 512;
const AS_A_NODE = { wantsZeros: () => true };
const AT_ONCE = { ...AS_A_NODE, zerosAfterWrites: 0 };

const zerosOf = async (machine: Machine, log: Log) =>
  (await machine.names(".log")).reduce((sum, name) => sum + machine.disk.bytesOf(name).length, -log.bytes);

/** Returns the machine as the next process finds it. `content` replaces the log's first file. */
function restarted({ disk, outside }: Machine, content: Uint8Array = disk.bytesOf(FIRST)): Machine {
  const next = new Machine(AT_ONCE);
  const files = new Map<string, Uint8Array>(disk.names.map((name) => [name, disk.bytesOf(name)]));
  [next.disk, next.outside] = [new SimulatedDisk(new Random(1), files.set(FIRST, content)), outside.copy()];
  return next;
}

/** Returns what the check of a directory and the next start make of a machine's files. */
async function outcomeOf(machine: Machine) {
  const isFound = (await inspectLog(machine.disk, machine.bound)).damage.length > 0;
  const log = await machine.open();
  const [events, next] = [await countOf(log), await nextNumber(log)];
  await log.integrity.check();
  return { isFound, isReported: machine.reports.length > 0, events, missing: log.missing.count, next };
}

const intact = (events: number) => ({ isFound: false, isReported: false, events, missing: 0, next: events + 1 });

test("a run of small writes seldom makes the file grow, and a pause, a new file or a stop cuts the zeros off", async () => {
  const machine = new Machine(AS_A_NODE);
  const log = await machine.open();
  await append(log, ZEROS_AFTER_WRITES);
  expect(await zerosOf(machine, log)).toBe(0);
  const sizes = new Set<number>();
  for (let n = 0; n < 100; n++) {
    await Promise.all([append(log, 1), machine.clock.run(1_000)]);
    sizes.add(machine.disk.bytesOf(FIRST).length);
    expect(await zerosOf(machine, log)).toBeLessThanOrEqual(MAX_ZEROS_BYTES);
  }
  expect(sizes.size).toBeLessThan(4);
  for (const end of [() => machine.clock.run(ZEROS_PAUSE_MS), () => log.retention.beginFile(), () => log.close()]) {
    await append(log, ZEROS_AFTER_WRITES + 1);
    expect(await zerosOf(machine, log)).toBeGreaterThan(0);
    await end();
    expect(await zerosOf(machine, log)).toBe(0);
  }
  expect(machine.disk.crash().bytesOf(FIRST)).toEqual(machine.disk.bytesOf(FIRST));
});

test.each([
  { writes: "rare", bytes: 200, pauseMs: ZEROS_PAUSE_MS, wantsZeros: true },
  { writes: "large", bytes: 5_000, pauseMs: 0, wantsZeros: true },
  { writes: "unwanted", bytes: 200, pauseMs: 0, wantsZeros: false },
])("$writes writes get no zeros", async ({ bytes, pauseMs, wantsZeros }) => {
  const machine = new Machine({ wantsZeros: () => wantsZeros });
  const log = await machine.open();
  for (let n = 0; n < ZEROS_AFTER_WRITES + 5; n++) {
    await log.append(Buffer.alloc(bytes, "x"));
    expect(await zerosOf(machine, log)).toBe(0);
    await machine.clock.run(pauseMs);
  }
});

test("an event is stored if the disk has room for it, but not for zeros", async () => {
  const machine = new Machine(AT_ONCE);
  machine.disk.capacityBytes = 3_000;
  const log = await machine.open();
  await append(log, 2);
  await expect(append(log, 1)).rejects.toThrow(/no space/);
  expect(await outcomeOf(restarted(machine))).toEqual(intact(2));
});

/** Yields each file that a power cut can leave of a write: any subset of its sectors, and an old, new or odd size. */
function* tornFiles(before: Buffer, after: Buffer): Generator<Buffer> {
  const old = Buffer.concat([before], after.length);
  const sectorOf = (bytes: Buffer, at: number) => bytes.subarray(at, at + SECTOR_BYTES);
  const all = Array.from({ length: Math.ceil(after.length / SECTOR_BYTES) }, (_, n) => n * SECTOR_BYTES);
  const changed = all.filter((at) => !sectorOf(old, at).equals(sectorOf(after, at)));
  for (let subset = 0; subset < 2 ** changed.length; subset++) {
    const torn = Buffer.from(old);
    for (const [bit, at] of changed.entries()) if (subset & (1 << bit)) torn.set(sectorOf(after, at), at);
    const sizes = after.length > before.length ? [before.length, after.length - 100, after.length] : [after.length];
    for (const size of sizes) yield torn.subarray(0, size);
  }
}

// The second write begins this many bytes before the end of a sector: in its marker, length, signature, hash or events.
test.each([2, 6, 7, 40, 80, 171, 512])(
  "a write over zeros is torn in every way, %i bytes before a sector",
  async (gap) => {
    for (const last of [Buffer.alloc(1_000, "x"), Buffer.alloc(1_000).fill("x", 0, 300)]) {
      const machine = new Machine(AT_ONCE);
      const log = await machine.open();
      await log.append(Buffer.from("first"));
      // The next write ends inside the first block of zeros, and the one after it makes the file grow.
      await log.append(Buffer.alloc(2_560 - gap - log.bytes - HEAD_BYTES - LENGTH_BYTES, "x"));
      for (const events of [2, 3]) {
        const before = Buffer.from(machine.disk.bytesOf(FIRST));
        await log.append(last);
        const after = machine.disk.bytesOf(FIRST);
        expect(after.length > before.length).toBe(events === 3);
        for (const torn of tornFiles(before, after)) {
          const isWhole = torn.subarray(0, log.bytes).equals(after.subarray(0, log.bytes));
          expect(await outcomeOf(restarted(machine, torn))).toEqual(intact(events + Number(isWhole)));
        }
      }
    }
  },
);

test("a write of several batches never meets zeros, even after a power cut", async () => {
  const writer = await openLog(new SimulatedDisk(new Random(1)), { id: testId(2) });
  await append(writer, 3);
  for (let crashAfter = 0, isDone = false; !isDone; crashAfter++) {
    const machine = new Machine(AT_ONCE, crashAfter);
    const log = await machine.open();
    await append(log, 1);
    const { bytes } = log;
    machine.disk.crashAfter = crashAfter;
    isDone = await copyLog(writer, log).then(
      () => true,
      () => false,
    );
    // A file system lets the file grow only after the new bytes are on the disk, so no zeros may remain before that.
    const hasBegun = machine.disk.bytesOf(FIRST).includes(BATCH_MARKER, bytes);
    if (hasBegun) expect(machine.disk.syncedSizeOf(FIRST)).toBe(isDone ? log.bytes : bytes);
  }
});

const flipped = (file: Buffer, at: number) => file.fill(file[at]! ^ 0x10, at, at + 1);
/** `end` is the offset at which the last batch ends, and `last` is the offset at which it begins. */
const DAMAGES: Record<string, (file: Buffer, end: number, last: number) => Buffer> = {
  nothing: (file) => file,
  "a flipped last bit": (file, end) => flipped(file, end - 1),
  "a flipped bit in the last event": (file, _, last) => flipped(file, last + HEAD_BYTES + 10),
  "a flipped bit in the last length": (file, _, last) => flipped(file, last + 6),
  "a flipped bit in the last marker": (file, _, last) => flipped(file, last),
  "a zeroed last sector": (file, end) => file.fill(0, (end - 1) & -SECTOR_BYTES),
  "a zeroed last block": (file, end) => file.fill(0, (end - 1) & -4_096),
  "a zeroed last batch": (file, _, last) => file.fill(0, last),
  "a zeroed sector before the last batch": (file, _, last) => file.fill(0, last - SECTOR_BYTES, last),
  "a cut in the last batch": (file, end) => file.subarray(0, end - 1),
  "a cut before the last batch": (file, _, last) => file.subarray(0, last),
};

/** Kills a writer after 13 events, of which its bound lists `bounded`. Each event ends with some zeros. */
async function killed(bounded: number): Promise<{ machine: Machine; end: number; last: number }> {
  const machine = new Machine(AT_ONCE);
  const log = await machine.open();
  let [last, lagging] = [0, machine.outside];
  for (let n = 1; n <= 13; n++) {
    last = log.bytes;
    await log.append(Buffer.alloc(1_000).fill("x", 0, 995));
    if (n !== bounded) continue;
    await machine.clock.run(1_000);
    lagging = machine.outside.copy();
  }
  machine.outside = lagging;
  expect(await zerosOf(machine, log)).toBeGreaterThan(1_000);
  return { machine, end: log.bytes, last };
}

test.each([13, 12, 3])(
  "zeros change nothing in what a damaged end means, with %i of 13 events in the bound",
  async (bounded) => {
    const { machine, end, last } = await killed(bounded);
    for (const [damage, change] of Object.entries(DAMAGES)) {
      const outcomeWith = (size?: number) =>
        outcomeOf(restarted(machine, change(Buffer.from(machine.disk.bytesOf(FIRST).subarray(0, size)), end, last)));
      const [withZeros, without] = [await outcomeWith(), await outcomeWith(end)];
      // If zeros have replaced events on both sides of the bound, only a file without zeros shows how far they went.
      const isCountUnknown = damage === "a zeroed last block" && bounded === 12;
      expect(withZeros, damage).toEqual(isCountUnknown ? { ...without, missing: 2, next: 13 } : without);
      if (bounded === 13) expect(withZeros.isReported, damage).toBe(damage !== "nothing");
    }
  },
);

test("zeros leave no side file, and a read-only disk only delays their removal", async () => {
  const machine = restarted((await killed(3)).machine);
  machine.disk.isReadOnly = true;
  const log = await machine.open();
  machine.disk.isReadOnly = false;
  await log.retention.beginFile();
  expect([await zerosOf(machine, log), await machine.names(".aside")]).toEqual([0, []]);
  expect(await outcomeOf(restarted(machine))).toEqual(intact(13));
});

test("a bad sector in the zeros or before them does not turn the zeros into lost events", async () => {
  const { machine: original, end } = await killed(13);
  for (const [at, missing] of [
    [original.disk.bytesOf(FIRST).length - 1, 0],
    [5_000, 4],
  ] as const) {
    const machine = restarted(original);
    machine.disk.breakSector(FIRST, at);
    const log = await machine.open();
    expect([await nextNumber(log), log.missing.count]).toEqual([14, missing]);
    expect(machine.disk.bytesOf(FIRST).length > end).toBe(at > end);
    await log.close();
    machine.disk.healSectors();
    machine.reports.length = 0;
    const healed = await machine.open();
    expect([await countOf(healed), healed.missing.count, machine.reports]).toEqual([14, 0, []]);
  }
});

test("an unreadable end before the zeros may hide events, so their numbers stay unused", async () => {
  const { machine: original, end } = await killed(3);
  const machine = restarted(original);
  machine.disk.breakSector(FIRST, end - 1);
  expect(await nextNumber(await machine.open())).toBeGreaterThan(13);
});

/** Appends 10 events. The ninth begins `gap` bytes before the offset 12,288, at which a block of the disk begins. */
async function fillAcrossBlock(log: Log, gap: number): Promise<void> {
  await append(log, 7);
  await log.append(Buffer.alloc(12_288 - gap - log.bytes - HEAD_BYTES - LENGTH_BYTES, "x"));
  await append(log, 2);
}

// The last readable byte is the end of a batch, a zero in the length of the next batch, or a byte of its signature.
test.each([0, 5, 40].flatMap((gap) => [true, false].map((hasZeros) => ({ gap, hasZeros }))))(
  "an unreadable end gives its events back if it begins $gap bytes into a batch (zeros: $hasZeros)",
  async ({ gap, hasZeros }) => {
    const original = new Machine(hasZeros ? AT_ONCE : {});
    await fillAcrossBlock(await original.open({ bound: undefined }), gap);
    const machine = restarted(original);
    machine.disk.breakSector(FIRST, 12_288);
    const log = await machine.open();
    expect([await countOf(log), log.isEndKnown]).toEqual([8, false]);
    machine.disk.healSectors();
    expect([await nextNumber(log), await countOf(log), log.missing.count]).toEqual([11, 11, 0]);
  },
);

test("an event whose own zeros follow an unreadable sector comes back", async () => {
  const original = new Machine(AT_ONCE);
  const log = await original.open();
  await append(log, 4);
  await log.append(Buffer.alloc(6_000).fill("x", 0, 1_000));
  await original.clock.run(1_000);
  const machine = restarted(original);
  machine.disk.breakSector(FIRST, 4_096);
  const again = await machine.open();
  machine.disk.healSectors();
  await machine.clock.run(2_000);
  expect([await countOf(again), again.missing.count]).toEqual([5, 0]);
});

test("an older file gives the events back that begin exactly at its unreadable end", async () => {
  const machine = new Machine();
  const log = await machine.open();
  await fillAcrossBlock(log, 0);
  await log.retention.beginFile();
  await log.close();
  machine.disk.breakSector(FIRST, 12_288);
  const again = await machine.open();
  await again.integrity.countLosses();
  expect(again.missing.count).toBe(2);
  machine.disk.healSectors();
  await machine.clock.run(2_000);
  expect([await countOf(again), again.missing.count]).toEqual([10, 0]);
});

test("an event that looks like many batches cannot get its own batch cut off", async () => {
  const machine = new Machine(AT_ONCE);
  const log = await machine.open();
  const start = Buffer.concat([BATCH_MARKER, Buffer.from([0, 0, 4, 0])]);
  await log.append(Buffer.alloc(600).fill(start, 0, 400));
  await machine.clock.run(1_000);
  expect(await outcomeOf(restarted(machine))).toEqual(intact(1));
});
