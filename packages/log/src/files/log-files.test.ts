/** Tests what a log notices when its files are damaged, missing or deleted. */
import { Random } from "@meshwork/protocol/testing";
import { expect, test, vi } from "vitest";
import { BATCH_MARKER, eventsOf, isSigned } from "../batches/batch.js";
import type { Log } from "../log.js";
import { Position } from "../positions/position.js";
import { SimulatedDisk } from "../testing/simulated-disk.js";
import { copyLog, openLog, readEvents, testId, testVerify } from "../testing/test-log.js";
import { inspectLog } from "./inspect.js";

const newDisk = () => new SimulatedDisk(new Random(1));
const SMALL = { maxFileBytes: 700 };
const KEEPER = { ...SMALL, id: testId(9) };
const textsOf = async (log: Log) => (await readEvents(log)).map(({ text }) => text);
const logsOn = async (disk: SimulatedDisk) => (await disk.list()).filter((name) => name.endsWith(".log")).sort();

/** Returns a writer that has appended this number of events, and a keeper that has copied them. */
async function writerAndKeeper(events: number) {
  const [till, disk] = [await openLog(newDisk(), SMALL), newDisk()];
  for (let n = 1; n <= events; n++) await till.append(Buffer.from(`event ${n}`));
  const office = await openLog(disk, KEEPER);
  await copyLog(till, office);
  return { till, office, disk, all: await textsOf(till) };
}

async function rewrite(disk: SimulatedDisk, name: string, change: (bytes: Buffer) => Uint8Array): Promise<void> {
  await disk.create(name, change(Buffer.from(disk.bytesOf(name))));
}

test("a damaged head of a file hides no events", async () => {
  const { office, disk, all } = await writerAndKeeper(12);
  await office.close();
  const [, , third] = await logsOn(disk);
  disk.damage(third!, 30);
  const again = await openLog(disk, KEEPER);
  await again.integrity.check();
  expect(await textsOf(again)).toEqual(all);
  expect(again.seen.count).toBe(12);
});

test.each<[string, (disk: SimulatedDisk, name: string) => Promise<void>]>([
  ["missing", (disk, name) => disk.remove(name)],
  ["cut in half", (disk, name) => rewrite(disk, name, (bytes) => bytes.subarray(0, bytes.length / 2))],
  ["empty", (disk, name) => rewrite(disk, name, () => Buffer.alloc(0))],
])(
  "events of a file that is %s count as missing, and come back from another disk, also after a restart",
  async (_, harm) => {
    const { till, office, disk, all } = await writerAndKeeper(20);
    await office.close();
    const names = await logsOn(disk);
    await harm(disk, names[2]!);
    const damaged: string[] = [];
    const options = { ...KEEPER, onDamage: ({ file }: { file: string }) => void damaged.push(file) };
    let again = await openLog(disk, options);
    await again.integrity.check();
    expect(again.seen.count).toBeLessThan(20);
    expect(again.seen.count).toBe((await textsOf(again)).length);
    expect(damaged).toEqual([names[2]]);
    await again.close();
    again = await openLog(disk, KEEPER);
    await copyLog(till, again);
    expect((await textsOf(again)).sort()).toEqual(all.sort());
  },
);

test.each(["closes", "begins a file"])("a log restores its deleted last file before it %s", async (step) => {
  const disk = newDisk();
  const log = await openLog(disk);
  await log.append(Buffer.from("before"));
  for (const name of await logsOn(disk)) await disk.remove(name);
  await log.append(Buffer.from("after"));
  if (step === "begins a file") await log.retention.beginFile();
  await log.close();
  expect(await textsOf(await openLog(disk))).toEqual(["before", "after"]);
});

async function withDeletedFile() {
  const disk = newDisk();
  const log = await openLog(disk);
  await log.append(Buffer.from("before"));
  const name = log.fileNames[0]!;
  const backup = Buffer.from(disk.bytesOf(name));
  await disk.remove(name);
  return { disk, log, name, backup };
}

test.each<[string, (log: Log) => Promise<void>]>([
  ["a check", (log) => log.integrity.checkMissing()],
  ["a new file", (log) => log.retention.beginFile()],
])("a deleted last file comes back although the disk was full at %s", async (_, step) => {
  const { disk, log } = await withDeletedFile();
  disk.capacityBytes = 100;
  await expect(step(log)).rejects.toThrow("ENOSPC");
  await expect(log.append(Buffer.from("refused"))).rejects.toThrow("ENOSPC");
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  await log.append(Buffer.from("after"));
  expect(await textsOf(await openLog(disk.copy()))).toEqual(["before", "after"]);
});

test("a log writes nothing more into a deleted file that it cannot read", async () => {
  const { disk, log, name } = await withDeletedFile();
  disk.failsReads = (each) => each === name;
  await expect(log.integrity.checkMissing()).rejects.toThrow("EIO");
  await log.append(Buffer.from("after"));
  expect(await textsOf(await openLog(disk.copy()))).toEqual(["after"]);
});

test("a log restores its last file if somebody has replaced it with an older copy", async () => {
  const { disk, log, name, backup } = await withDeletedFile();
  await disk.create(name, backup);
  await log.append(Buffer.from("after"));
  await log.close();
  expect(await textsOf(await openLog(disk))).toEqual(["before", "after"]);
});

test.each([
  ["an equal copy", ""],
  ["a longer file", "events from a backup"],
])("a log restores its last file if %s has replaced it, and keeps that file aside", async (_, more) => {
  const { disk, log, name, backup } = await withDeletedFile();
  const replacement = Buffer.concat([backup, Buffer.from(more)]);
  await disk.create(name, replacement);
  await log.integrity.checkMissing();
  await log.append(Buffer.from("after"));
  expect(await textsOf(await openLog(disk.copy()))).toEqual(["before", "after"]);
  expect(disk.bytesOf("0000000001.000001.aside")).toEqual(replacement);
});

test.each<[string, (disk: SimulatedDisk, name: string) => void, number]>([
  ["emptied", (disk, name) => disk.cut(name, 0), 0],
  ["emptied just before a write", (disk, name) => disk.cut(name, 0), 1],
  ["cut", (disk, name) => disk.cut(name, 0.9), 0],
  ["overwritten", (disk, name) => disk.bytesOf(name).reverse(), 0],
])("a log notices without a reader that its last file was %s", async (_, harm, writes) => {
  const disk = newDisk();
  const onDamage = vi.fn();
  const [till, office] = [await openLog(newDisk()), await openLog(disk, { id: testId(9), onDamage })];
  const sell = () => till.append(Buffer.from(`sale ${till.seen.count}`)).then(() => copyLog(till, office));
  for (let n = 0; n < 3; n++) await sell();
  harm(disk, office.fileNames[0]!);
  if (writes > 0) await sell();
  await office.integrity.checkMissing();
  await office.integrity.countLosses();
  expect(onDamage).toHaveBeenCalledOnce();
  await sell();
  expect((await textsOf(await openLog(disk.copy(), KEEPER))).sort()).toEqual(await textsOf(till));
});

test.each<[string, (log: Log) => Promise<unknown>]>([
  ["the regular check", (log) => log.integrity.checkMissing()],
  ["the scrub", (log) => log.integrity.scrubFile(log.fileNames[0]!, async () => {})],
  ["a read", (log) => log.integrity.reportUnread(log.seen.copy())],
])("%s finds the loss if another keeper's later file has overwritten the oldest file", async (step, notice) => {
  const { till, office, disk: other, all } = await writerAndKeeper(8);
  await office.retention.beginFile();
  const disk = newDisk();
  const depot = await openLog(disk, { id: testId(8) });
  await copyLog(till, depot);
  if (step !== "the regular check") await depot.retention.beginFile();
  const file = await disk.open(depot.fileNames[0]!);
  await file.truncate(0);
  await file.write(other.bytesOf(office.fileNames.at(-1)!), 0);
  await notice(depot);
  await depot.integrity.countLosses();
  expect(depot.missing.count).toBe(8);
  await copyLog(till, depot);
  expect(await textsOf(depot)).toEqual(all);
  await depot.close();
  expect(await textsOf(await openLog(disk, { id: testId(8) }))).toEqual(all);
});

test.each([0, 1])("a log with %i events notices without a write that its disk is writable again", async (events) => {
  const disk = newDisk();
  const onWritten = vi.fn();
  const log = await openLog(disk, { onWritten });
  if (events > 0) await log.append(Buffer.from("before"));
  disk.isReadOnly = true;
  await expect(log.append(Buffer.from("refused"))).rejects.toThrow("EROFS");
  await log.integrity.checkWritable();
  expect(onWritten).toHaveBeenLastCalledWith(expect.any(Error));
  disk.isReadOnly = false;
  await log.integrity.checkWritable();
  expect(onWritten).toHaveBeenLastCalledWith();
  expect(await textsOf(await openLog(disk.copy()))).toHaveLength(events);
});

test("a live reader goes on in the restored file, after each deletion", async () => {
  const disk = newDisk();
  const log = await openLog(disk);
  await log.append(Buffer.from("before"));
  const reader = log.read(new Position(), { live: true });
  await reader.next();
  for (const first of [2, 4]) {
    await disk.remove(log.fileNames[0]!);
    await log.integrity.checkMissing();
    for (const text of ["one", "two"]) await log.append(Buffer.from(text));
    expect((await reader.next()).value).toMatchObject([{ first }, { first: first + 1 }]);
  }
  await log.close();
});

test("events survive if somebody deletes the files of an open log: the last file is written again, the others count as missing", async () => {
  const { till, office, disk, all } = await writerAndKeeper(20);
  for (const name of await disk.list()) await disk.remove(name);
  // This read is the first operation to notice that the files are gone.
  const left = await textsOf(office);
  expect(left.length).toBeGreaterThan(0);
  await office.integrity.check();
  expect(office.seen.count).toBe(left.length);
  await copyLog(till, office);
  await office.close();
  const again = await openLog(disk.copy(), KEEPER);
  expect((await textsOf(again)).sort()).toEqual(all.sort());
});

test("a log that is written notices within a second that its files have gone", async () => {
  const disk = newDisk();
  const log = await openLog(disk);
  await log.append(Buffer.from("before"));
  for (const name of await disk.list()) await disk.remove(name);
  await expect
    .poll(async () => {
      await log.append(Buffer.from("after"));
      return disk.list();
    })
    .toHaveLength(1);
  const found = await textsOf(await openLog(disk.copy()));
  expect(found).toEqual(await textsOf(log));
});

test.each(["everything", "within limits"] as const)(
  "a writer that deleted what a keeper has wants it back when it keeps %s",
  async (keeps) => {
    const disk = newDisk();
    let till = await openLog(disk, SMALL);
    const office = await openLog(newDisk(), KEEPER);
    for (let n = 1; n <= 20; n++) await till.append(Buffer.from(`event ${n}`));
    await copyLog(till, office);
    await till.retention.trim(1_000, office.held);
    const left = await textsOf(till);
    expect(left.length).toBeLessThan(20);
    expect([till.seen.count, till.held.count, till.deleted.count]).toEqual([20, left.length, 20 - left.length]);
    await till.close();
    till = await openLog(disk, { ...SMALL, keeps });
    expect(till.seen.count).toBe(left.length);
    await till.close();
    till = await openLog(disk, { ...SMALL, keeps });
    await copyLog(office, till);
    const all = await textsOf(office);
    expect((await textsOf(till)).sort()).toEqual([...all].sort());
    // A reader whose position lacks only the first two events must get exactly these two events.
    const position = till.seen.copy();
    const [writer] = till.seen.writers;
    const [end] = till.seen.endsOf(writer!);
    position.remove(writer!, end!.incarnation, 1, 2);
    expect((await readEvents(till, position)).map(({ text }) => text)).toEqual(["event 1", "event 2"]);
  },
);

test("a keeper with limits does not take deleted events again, and says that it has them no more", async () => {
  const { till, office, disk } = await writerAndKeeper(20);
  await office.retention.trim(1_000);
  const left = await textsOf(office);
  expect(office.held.count).toBe(left.length);
  expect(await till.retention.trim(0, office.held)).toBe(0);
  await office.close();
  const again = await openLog(disk, { ...KEEPER, keeps: "within limits" });
  await copyLog(till, again);
  expect(await textsOf(again)).toEqual(left);
});

test.each(["missing", "empty"])(
  "a keeper with limits gets the events of its oldest file again if that is %s, and not those that it has deleted",
  async (how) => {
    for (const bytes of [Number.POSITIVE_INFINITY, 2_000]) {
      const { till, office, disk } = await writerAndKeeper(20);
      await office.retention.trim(bytes);
      const left = await textsOf(office);
      await office.close();
      const [oldest] = await logsOn(disk);
      if (how === "missing") await disk.remove(oldest!);
      else await rewrite(disk, oldest!, () => Buffer.alloc(0));
      const again = await openLog(disk, { ...KEEPER, keeps: "within limits" });
      expect(again.seen.count).toBeLessThan(20);
      await copyLog(till, again);
      expect((await textsOf(again)).sort()).toEqual(left.sort());
    }
  },
);

test("a damaged signature is noticed: the writer signs again, and others get the event again", async () => {
  const { till, office, disk, all } = await writerAndKeeper(3);
  await office.close();
  const [name] = await logsOn(disk);
  // The first byte of the second signature.
  const at = disk.bytesOf(name!).indexOf(BATCH_MARKER, disk.bytesOf(name!).indexOf(BATCH_MARKER) + 1) + 8;
  disk.damage(name!, at);
  expect(await inspectLog(disk)).toMatchObject({ events: 2, damage: [{ file: name }] });
  const own = await openLog(disk.copy());
  expect(await textsOf(own)).toEqual(all);
  const again = await openLog(disk, KEEPER);
  expect(await textsOf(again)).toEqual(["event 1", "event 3"]);
  await copyLog(till, again);
  expect((await textsOf(again)).sort()).toEqual(all);
});

test("a check also notices a damaged signature in the file that is being written", async () => {
  const { till, office, disk, all } = await writerAndKeeper(3);
  const [name] = await logsOn(disk);
  disk.damage(name!, disk.bytesOf(name!).lastIndexOf(BATCH_MARKER) + 8);
  expect(await office.integrity.check()).toMatchObject([{ file: name }]);
  expect(office.seen.count).toBe(2);
  await copyLog(till, office);
  await office.close();
  expect((await textsOf(await openLog(disk, KEEPER))).sort()).toEqual(all);
});

test.each([
  ["emptied", () => Buffer.alloc(0)],
  ["replaced by an older copy", (older: Buffer) => older],
])("a writer notices damaged signatures also after its file was %s", async (_, replace) => {
  const disk = newDisk();
  const first = await openLog(disk);
  await first.append(Buffer.from("event 1"));
  const [name = ""] = await logsOn(disk);
  const older = Buffer.from(disk.bytesOf(name));
  for (let n = 2; n <= 9; n++) await first.append(Buffer.from(`event ${n}`));
  await first.close();
  await rewrite(disk, name, () => replace(older));
  const second = await openLog(disk);
  for (let n = 10; n <= 12; n++) await second.append(Buffer.from(`event ${n}`));
  const crashed = disk.copy();
  const at = crashed.bytesOf(name).lastIndexOf(BATCH_MARKER) + 8;
  crashed.damage(name, at);
  const third = await openLog(crashed);
  const events: string[] = [];
  for await (const batches of third.read(new Position()))
    for (const batch of batches) {
      events.push(...[...eventsOf(batch)].map((event) => `${event}`));
      expect(isSigned("sales", batch, testVerify)).toBe(true);
    }
  expect(events.slice(-3)).toEqual(["event 10", "event 11", "event 12"]);
});

test("a log opens although the disk cannot replace checksums that are not its own", async () => {
  const disk = newDisk();
  const first = await openLog(disk);
  await first.append(Buffer.from("event 1"));
  const [name = ""] = await logsOn(disk);
  const older = Buffer.from(disk.bytesOf(name));
  await first.append(Buffer.from("event 2"));
  await first.close();
  await rewrite(disk, name, () => older);
  disk.failsNextWrite = true;
  const second = await openLog(disk);
  expect(disk.failsNextWrite).toBe(false);
  await second.append(Buffer.from("event 3"));
  await second.close();
  expect((await readEvents(await openLog(disk))).map(({ text }) => text)).toEqual(["event 1", "event 3"]);
});

test("events since a time are found behind those that arrived late", async () => {
  let nowMs = 10_000;
  const office = await openLog(newDisk(), { ...KEEPER, now: () => nowMs });
  const laptop = await openLog(newDisk(), { ...SMALL, id: testId(2), now: () => 1 });
  await office.append(Buffer.from("today"));
  for (let n = 1; n <= 20; n++) await laptop.append(Buffer.from(`yesterday ${n}`));
  await copyLog(laptop, office);
  nowMs++;
  const left = await office.leftOut({ sinceMs: 5_000 });
  expect((await readEvents(office, left)).map(({ text }) => text)).toEqual(["today"]);
});

test("one event from the future does not stop the deletion of old ones", async () => {
  let nowMs = 1_000;
  const office = await openLog(newDisk(), { ...KEEPER, now: () => nowMs });
  const phone = await openLog(newDisk(), { id: testId(2), now: () => 1e12 });
  await phone.append(Buffer.from("from the future"));
  await copyLog(phone, office);
  for (; nowMs < 1_050; nowMs++) await office.append(Buffer.from(`${nowMs}`));
  await office.retention.expire(20);
  const left = await textsOf(office);
  expect(left).toContain("1040");
  expect(left).not.toContain("1010");
});

test("a full file grows while the disk has no inode for the next file, and the log shrinks again later", async () => {
  const disk = newDisk();
  let log = await openLog(disk, SMALL);
  const texts = Array.from({ length: 40 }, (_, n) => `event ${n}`);
  await log.append(Buffer.from(texts[0]!));
  const noInode = Object.assign(new Error("no inode"), { code: "ENOSPC", syscall: "open" });
  const create = vi.spyOn(disk, "create").mockRejectedValue(noInode);
  for (const text of texts.slice(1, 20)) await log.append(Buffer.from(text));
  await log.retention.beginFile();
  for (const text of texts.slice(20, 39)) await log.append(Buffer.from(text));
  expect(await logsOn(disk)).toHaveLength(1);
  create.mockRestore();
  await log.append(Buffer.from(texts[39]!));
  await log.close();
  log = await openLog(disk, SMALL);
  expect([await log.integrity.check(), await textsOf(log)]).toEqual([[], texts]);
  expect([await log.retention.trim(700), await textsOf(log)]).toEqual([1, ["event 39"]]);
});

test("a deletion that meets a read error leaves its events readable", async () => {
  const { office, disk, all } = await writerAndKeeper(20);
  disk.failsReads = true;
  await expect(office.retention.trim(0)).rejects.toMatchObject({ code: "EIO" });
  disk.failsReads = false;
  expect([office.held.count, await textsOf(office)]).toEqual([20, all]);
});

test.each<[string, (disk: SimulatedDisk, name: string) => unknown, number]>([
  ["intact", () => {}, 0],
  ["cut", (disk, name) => disk.cut(name, 0.2), 1],
  ["missing", (disk, name) => disk.remove(name), 1],
])("a log without a bound reports damage only if its newest file is not whole: %s", async (_, harm, count) => {
  const disk = newDisk();
  const old = await openLog(disk);
  for (let n = 0; n < 10; n++) await old.append(Buffer.from(`event ${n}`));
  await old.close();
  await harm(disk, "0000000001.log");
  const onDamage = vi.fn();
  await (await openLog(disk, { onDamage, bound: { disk: newDisk(), name: "bound" } })).close();
  expect(onDamage).toHaveBeenCalledTimes(count);
});
