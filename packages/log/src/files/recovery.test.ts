/** Tests that a log destroys no bytes and uses no number twice, whatever its disk does. */
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { DeferredSyncs } from "../disk/deferred-syncs.js";
import { append, countOf, Machine, nextNumber } from "../testing/log-machine.js";
import { END_DAMAGES, SimulatedDisk } from "../testing/simulated-disk.js";
import { copyLog, openLog, readEvents, testId } from "../testing/test-log.js";
import { decodeBound, readBound } from "./end-bound.js";
import { inspectLog } from "./inspect.js";
import { MAX_SIDE_FILES } from "./side-files.js";

const FIRST = "0000000001.log";

test("after a kill, a flipped bit in a last batch that the bound does not list is no interrupted write", async () => {
  const machine = await new Machine().fill(5);
  const lagging = machine.outside.copy();
  await machine.fill(1);
  machine.outside = lagging;
  machine.disk.damage(FIRST, (await (await machine.disk.open(FIRST)).size()) - 10);
  expect((await inspectLog(machine.disk, machine.bound)).damage).toMatchObject([{ file: FIRST }]);
  const log = await machine.open();
  expect([machine.reports, log.missing.count, await nextNumber(log)]).toEqual([[FIRST], 1, 7]);
});

test.each(END_DAMAGES.flatMap((how) => [[how, 1e6] as const, [how, 8_000] as const]))(
  "damage at the end is reported, repaired from a keeper, and frees no number: %s, files of %i bytes",
  async (how, maxFileBytes) => {
    const machine = await new Machine({ maxFileBytes }).fill(20);
    const keeper = await openLog(new SimulatedDisk(new Random(2)), { id: testId(9) });
    await copyLog(await openLog(machine.disk.copy()), keeper);
    expect((await inspectLog(machine.disk, machine.bound)).damage).toEqual([]);
    const file = machine.disk.damageEnd(how);
    expect((await inspectLog(machine.disk, machine.bound)).damage).toMatchObject([{ file }]);
    await (await machine.open()).close();
    expect(machine.reports).toEqual([file]);
    const log = await machine.open();
    expect(log.missing.count).toBeGreaterThan(0);
    expect(log.missing.count + (await countOf(log))).toBe(20);
    expect(await nextNumber(log)).toBe(21);
    await copyLog(keeper, log);
    expect([log.missing.count, await countOf(log)]).toEqual([0, 21]);
  },
);

test("a writer notices that its oldest file or its whole folder is gone", async () => {
  const machine = await new Machine({ maxFileBytes: 8_000 }).fill(20);
  await machine.disk.remove(FIRST);
  const log = await machine.open();
  expect([log.missing.count, machine.reports]).toEqual([7, [FIRST]]);
  await log.close();
  machine.disk = new SimulatedDisk(new Random(3));
  const empty = await machine.open();
  expect([empty.missing.count, await nextNumber(empty)]).toEqual([20, 21]);
});

test("a node that no longer keeps a topic does not miss the events of others in the removed folder", async () => {
  const machine = await new Machine({ maxFileBytes: 1_000 }).fill(3, { id: testId(2) });
  const keeper = await machine.open({ keeps: "within limits" });
  await keeper.retention.trim(0);
  await keeper.close();
  machine.disk = new SimulatedDisk(new Random(3));
  const log = await machine.open();
  expect([log.missing.count, machine.reports, await machine.outside.list()]).toEqual([0, [], []]);
  expect(await machine.disk.list()).toEqual([]);
});

test("the bound stays right if a version without bounds appends, deletes, or begins the topic again", async () => {
  const machine = await new Machine({ maxFileBytes: 3_000 }).fill(10);
  const older = await machine.open({ bound: undefined });
  await append(older, 10);
  await older.retention.trim(4_000);
  await older.close();
  await machine.fill(1);
  machine.disk = new SimulatedDisk(new Random(3));
  await machine.fill(2, { bound: undefined });
  const log = await machine.open();
  expect([log.missing.count, machine.reports, await nextNumber(log)]).toEqual([0, [], 3]);
});

test("a torn write moves to a side file, of which only a few stay; a full disk keeps it in place", async () => {
  const machine = await new Machine().fill(2);
  const tear = async (text: string) => {
    const file = await machine.disk.open(FIRST);
    await file.write(Buffer.from(text), await file.size());
  };
  for (let round = 0; round < 10; round++) {
    await tear(`torn ${round}`);
    await machine.fill(0);
  }
  const sides = await machine.names(".aside");
  expect([sides.length, `${machine.disk.bytesOf(sides.at(-1)!)}`]).toEqual([MAX_SIDE_FILES, "torn 9"]);
  await tear("stays");
  machine.disk.capacityBytes = 0;
  const log = await machine.open();
  machine.disk.capacityBytes = Number.POSITIVE_INFINITY;
  expect([await nextNumber(log), await countOf(log), machine.reports]).toEqual([3, 3, []]);
  expect(machine.disk.bytesOf(FIRST).includes("stays")).toBe(true);
  await log.retention.trim(0);
  await log.integrity.checkMissing();
  expect(await machine.names(".aside")).toEqual([]);
});

test("a log does not open while its disk reads nothing, and has all events afterwards", async () => {
  const machine = await new Machine().fill(10);
  const { writes } = machine.disk;
  machine.disk.failsReads = (name) => name !== "";
  await expect(machine.open()).rejects.toMatchObject({ code: "EIO" });
  expect(machine.disk.writes).toBe(writes);
  machine.disk.failsReads = false;
  const log = await machine.open();
  machine.disk.failsReads = (name) => name !== "";
  await expect(readEvents(log)).rejects.toMatchObject({ code: "EIO" });
  machine.disk.failsReads = false;
  expect([await countOf(log), log.lost.count, machine.reports]).toEqual([10, 0, []]);
});

test.each([false, true])("a read error in any file loses nothing (restart: %s)", async (restarts) => {
  const original = await new Machine({ maxFileBytes: 5_000 }).fill(20);
  const trimming = await original.open();
  await trimming.retention.trim(19_000);
  const count = await countOf(trimming);
  await trimming.close();
  for (const failing of await original.disk.list()) {
    const machine = new Machine(original.options);
    [machine.disk, machine.outside] = [original.disk.copy(), original.outside.copy()];
    machine.disk.failsReads = (name) => name.endsWith(failing);
    let log = await machine.open();
    await readEvents(log);
    await log.integrity.countLosses();
    expect({ failing, next: await nextNumber(log) }).toEqual({ failing, next: 21 });
    expect({ failing, all: (await countOf(log)) + log.missing.count }).toEqual({ failing, all: count + 1 });
    if (restarts) await log.close();
    machine.disk.failsReads = false;
    if (restarts) log = await machine.open();
    else await machine.clock.run(2_000);
    const after = [await countOf(log), log.missing.count, await machine.names(".unread")];
    expect({ failing, after }).toEqual({ failing, after: [count + 1, 0, []] });
  }
});

test.each(END_DAMAGES)("an end that was unreadable without a bound frees no number by damage: %s", async (how) => {
  const machine = await new Machine().fill(5);
  await machine.outside.remove("bound");
  machine.disk.failsReads = (name) => name.endsWith(".log");
  await (await machine.open()).close();
  machine.disk.failsReads = false;
  machine.disk.damageEnd(how);
  const log = await machine.open();
  expect(await nextNumber(log)).toBeGreaterThan(5);
  expect(log.missing.count).toBeGreaterThan(0);
});

test("a log whose only file is unreadable has its events again when the disk reads", async () => {
  const machine = await new Machine().fill(5);
  machine.disk.failsReads = (name) => name.endsWith(".log");
  const log = await machine.open();
  expect([log.missing.count, await nextNumber(log)]).toEqual([5, 6]);
  await log.close();
  machine.disk.failsReads = false;
  const again = await machine.open();
  expect([again.missing.count, await countOf(again)]).toEqual([0, 6]);
});

test("events whose rescued copies are lost come back from their first file", async () => {
  const machine = await new Machine().fill(5);
  machine.disk.failsReads = (name) => name === FIRST;
  await machine.fill(1);
  machine.disk.failsReads = false;
  await machine.fill(0);
  const last = (await machine.names(".log")).at(-1)!;
  machine.disk.cut(last, 0.25);
  const log = await machine.open();
  expect([await countOf(log), log.missing.count, await nextNumber(log)]).toEqual([6, 0, 7]);
});

test("a bad sector blocks neither the other events nor appends, and its file outlasts a keeper's confirmation", async () => {
  const machine = await new Machine().fill(20);
  machine.disk.breakSector(FIRST, 5_000);
  expect((await inspectLog(machine.disk, machine.bound)).damage).toMatchObject([{ file: FIRST }]);
  const log = await machine.open();
  await machine.clock.run(200_000);
  expect([await nextNumber(log), await countOf(log), log.missing.count]).toEqual([21, 17, 4]);
  expect(machine.reports).toEqual([FIRST]);
  expect(await log.retention.trim(0, log.seen)).toBe(0);
  machine.disk.healSectors();
  await machine.clock.run(60_000);
  expect([await countOf(log), log.missing.count]).toEqual([21, 0]);
});

test.each(["heals", "stays", "stays over a restart"])("an unreadable end beyond the bound %s", async (fate) => {
  const machine = await new Machine().fill(5);
  await machine.fill(15, { bound: undefined });
  machine.disk.breakSector(FIRST, machine.disk.bytesOf(FIRST).length - 1);
  let log = await machine.open();
  if (fate === "stays over a restart") {
    await log.retention.beginFile();
    await log.close();
    log = await machine.open();
  }
  expect(log.isEndKnown).toBe(false);
  if (fate === "heals") machine.disk.healSectors();
  const next = await nextNumber(log);
  if (fate === "heals") expect([next, await countOf(log), log.missing.count]).toEqual([21, 21, 0]);
  else expect([next > 20, (await countOf(log)) + log.missing.count]).toEqual([true, next]);
  expect(log.isEndKnown).toBe(true);
});

test("unreadable events beyond the bound keep their numbers if the next file is unreadable too", async () => {
  const machine = await new Machine().fill(5);
  const lagging = await machine.open({ bound: undefined });
  await append(lagging, 15);
  await lagging.retention.beginFile();
  await lagging.close();
  machine.disk.failsReads = (name) => name.endsWith(".log");
  const log = await machine.open();
  expect(log.isEndKnown).toBe(false);
  expect(await nextNumber(log)).toBeGreaterThan(20);
});

test("damage in the middle of the last file counts as a loss even beyond the bound", async () => {
  const machine = await new Machine().fill(5, { bound: undefined });
  machine.disk.damage(FIRST, 2_000);
  const log = await machine.open();
  await log.integrity.countLosses();
  expect([log.missing.count, machine.reports, await nextNumber(log)]).toEqual([1, [FIRST], 6]);
});

test("a read-only disk delivers its events, also those that it could not read at first", async () => {
  const machine = await new Machine().fill(20);
  const file = await machine.disk.open(FIRST);
  await file.write(Buffer.from("torn"), await file.size());
  machine.disk.breakSector(FIRST, 5_000);
  machine.disk.isReadOnly = machine.outside.isReadOnly = true;
  const log = await machine.open();
  expect(await countOf(log)).toBe(16);
  await expect(nextNumber(log)).rejects.toThrow(/read-only/);
  machine.disk.healSectors();
  await machine.clock.run(2_000);
  expect(await countOf(log)).toBe(20);
  machine.disk.isReadOnly = false;
  expect(await nextNumber(log)).toBe(21);
});

test("a stale file of a compaction that is the only copy gives its events back", async () => {
  const machine = await new Machine({ maxFileBytes: 5_000 }).fill(20);
  // A compaction has written its files, and the copy of the folder lacks an old file.
  for (const n of [1, 2]) await machine.disk.create(`000000000${n}.1.log`, machine.disk.bytesOf(`000000000${n}.log`));
  await machine.disk.remove(FIRST);
  const log = await machine.open();
  expect([await countOf(log), log.missing.count, await machine.names(".1.log")]).toEqual([20, 0, []]);
  expect(await machine.names(".aside")).toHaveLength(2);
});

test("the bound is exact soon after a burst, and slow appends write it seldom", async () => {
  const machine = new Machine();
  const log = await machine.open();
  const bounded = async () => (await readBound(machine.bound))?.events.count;
  await append(log, 50);
  await machine.clock.run(50);
  expect(await bounded()).toBe(50);
  const leaf = new Machine();
  const slow = await leaf.open({ bound: { ...leaf.bound, sparesDisk: true } });
  for (let n = 0; n < 200; n++) await Promise.all([append(slow, 1), leaf.clock.run(10_000)]);
  expect(leaf.outside.writes).toBeLessThan(10);
  await leaf.clock.run(15 * 60_000);
  expect([(await readBound(leaf.bound))?.events.count, leaf.outside.syncs]).toEqual([200, 0]);
});

test("a power cut never leaves the bound ahead of a log that defers its syncs", async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const machine = new Machine({ maxFileBytes: 6_000 }, seed);
    const disk = new DeferredSyncs(machine.disk, { everyMs: 100_000, clock: machine.clock, onFailed: () => {} });
    const log = await machine.open({ disk, bound: { ...machine.bound, whenSynced: () => disk.whenSynced() } });
    for (let n = 0; n < seed * 2; n++) {
      await append(log, 1);
      await machine.clock.run(31_000);
    }
    // The disk has written the bound, but not the log.
    [machine.disk, machine.outside] = [machine.disk.crash(), machine.outside.copy()];
    const bounded = (await readBound(machine.bound))!.events;
    expect((await machine.open({ bound: undefined })).seen.contains(bounded)).toBe(true);
    expect(bounded.count).toBeGreaterThan(seed * 2 - 8);
  }
});

test("a damaged bound counts as none", async () => {
  const bytes = (await new Machine().fill(2)).outside.bytesOf("bound");
  const random = new Random(1);
  expect(decodeBound(Buffer.concat([bytes, bytes]))?.events.count).toBe(2);
  for (let at = 0; at < bytes.length; at++) {
    const flipped = Buffer.from(bytes);
    flipped[at]! ^= 1 << random.int(8);
    for (const each of [flipped, bytes.subarray(0, at), Buffer.from(random.bytes(at))])
      expect(decodeBound(each)).toBeUndefined();
  }
});
