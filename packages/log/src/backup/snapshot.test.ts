import { encodeEvent } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { type Disk, withFile } from "../disk/disk.js";
import { encodeBound } from "../files/end-bound.js";
import { logNames } from "../files/file-names.js";
import { inspectLog } from "../files/inspect.js";
import { readFileHead } from "../files/log-file.js";
import type { Log } from "../log.js";
import { SimulatedDisk } from "../testing/simulated-disk.js";
import { openLog } from "../testing/test-log.js";
import { LogChecks } from "./log-checks.js";
import { Snapshot, type SnapshotOptions, type Tree } from "./snapshot.js";

const FOLDER = "topics/shop/sales/";
const OPTIONS = { maxFileBytes: 400, keeps: "within limits" } as const;
const CHANGES = {
  compaction: (log: Log) => log.retention.compact(),
  retention: (log: Log) => log.retention.trim(log.bytes - 400),
};

async function filledLog(disk: Disk): Promise<Log> {
  const log = await openLog(disk, OPTIONS);
  for (const key of "axxxbxx") await log.append(encodeEvent({ key, body: Buffer.alloc(50) }));
  return log;
}

/** Shows the disk as the only topic of a data directory, and awaits `step` before each operation. */
const treeOf = (disk: Disk, step = async (): Promise<unknown> => undefined): Tree => ({
  list: async (folder) => {
    if (folder !== FOLDER) return { files: [], folders: [FOLDER.slice(folder.length).split("/")[0]!] };
    // A real listing may lack the files that were created or removed while it ran.
    const before = await disk.list();
    await step();
    return { files: (await disk.list()).filter((name) => before.includes(name)), folders: [] };
  },
  open: (path) => step().then(() => disk.open(path.slice(FOLDER.length))),
});

async function copyOf(options: Pick<SnapshotOptions, "tree"> & Partial<SnapshotOptions>): Promise<SimulatedDisk> {
  const snapshot = new Snapshot({ pause: async () => {}, onUnreadable: (path) => expect.fail(path), ...options });
  const files = new Map<string, Uint8Array>();
  await snapshot.capture();
  for await (const file of snapshot.files()) {
    if ("withdrawn" in file) files.delete(file.withdrawn.slice(FOLDER.length));
    else {
      const chunks: Uint8Array[] = [];
      for await (const chunk of file.content) chunks.push(chunk);
      files.set(file.path.slice(FOLDER.length), Buffer.concat(chunks));
    }
  }
  await snapshot.close();
  return new SimulatedDisk(new Random(1), files);
}

/** Expects a copy without losses, which has the log's last event and at least the events that the log still holds. */
async function expectWhole(copy: SimulatedDisk, log: Log, moment: string): Promise<void> {
  const restored = await openLog(copy, OPTIONS);
  const found = { damage: await restored.integrity.check(), lost: restored.lost.count, seen: restored.seen.count };
  expect(found, moment).toEqual({ damage: [], lost: 0, seen: log.seen.count });
  expect(restored.held.contains(log.held), moment).toBe(true);
  await Promise.all([restored.close(), log.close()]);
}

test.for(Object.entries(CHANGES))("a copy is whole if a %s runs between any two of its steps", async ([, change]) => {
  for (const maxOpenFiles of [undefined, 1])
    for (let at = 0, steps = 1; at < steps; at++) {
      const disk = new SimulatedDisk(new Random(1));
      const log = await filledLog(disk);
      steps = 0;
      const tree = treeOf(disk, async () => steps++ === at && change(log));
      await expectWhole(await copyOf({ tree, maxOpenFiles, pause: undefined }), log, `step ${at}`);
    }
});

test.for(Object.entries(CHANGES))("a copy is whole if it is made between any two steps of a %s", async ([, change]) => {
  for (let at = 0, steps = 1; at < steps; at++) {
    const disk = new SimulatedDisk(new Random(1));
    let copy: Promise<SimulatedDisk> | undefined;
    let changed: Promise<unknown> | undefined;
    // The log stands still until the snapshot pauses or ends.
    const step = () =>
      new Promise<void>((resume) => {
        if (changed === undefined || steps++ !== at) return resume();
        const pause = async () => void (await Promise.all([resume(), changed]));
        copy = copyOf({ tree: treeOf(disk), pause }).finally(resume);
      });
    const log = await filledLog({
      list: () => disk.list(),
      open: (name) => disk.open(name),
      remove: (name) => step().then(() => disk.remove(name)),
      // A real file is empty for a moment before it gets its content.
      create: async (name, content) => {
        await step();
        const file = await disk.create(name, new Uint8Array(0));
        await step();
        await file.write(content, 0);
        return file;
      },
    });
    steps = 0;
    changed = change(log);
    await changed;
    changed = undefined;
    const copied = await copy!;
    const [deleted, beforeOldest] = await Promise.all(
      ["deleted", (await logNames(copied)).current[0]!].map((name) => withFile(copied, name, readFileHead)),
    );
    expect(deleted?.before.count, `step ${at}`).toBe(beforeOldest!.before.count);
    await expectWhole(copied, log, `step ${at}`);
  }
});

test("a copy leaves out the zeros behind the batches, which the log replaces while they are copied", async () => {
  for (let at = 0, steps = 1; at < steps; at++) {
    const disk = new SimulatedDisk(new Random(1));
    const log = await openLog(disk, { wantsZeros: () => true, zerosAfterWrites: 0 });
    const append = () => log.append(Buffer.alloc(700));
    await append();
    steps = 0;
    const open: Disk["open"] = async (name) => {
      const file = await disk.open(name);
      // The log overtakes a read, so that the read finds zeros, and batches behind them.
      const read = async (from: number, length: number) => {
        const early = await file.read(from, Math.max(0, Math.min(length, 1_500 - from)));
        if (steps++ === at) for (let n = 0; n < 3; n++) await append();
        return Buffer.concat([early, await file.read(from + early.length, length - early.length)]);
      };
      return { ...file, read };
    };
    const busy = { list: () => disk.list(), open } as Disk;
    const copy = await copyOf({ tree: treeOf(busy), pause: async () => expect.fail("the log is at rest") });
    expect((await inspectLog(busy)).damage, `step ${at}`).toEqual([]);
    const restored = await openLog(copy.copy());
    expect([await restored.integrity.check(), restored.bytes]).toEqual([[], copy.bytesOf("0000000001.log").length]);
    expect([1, 4]).toContain(restored.seen.count);
    await log.close();
  }
});

test("a bad sector is reported, and the other files are copied", async () => {
  const disk = new SimulatedDisk(new Random(1));
  await (await filledLog(disk)).close();
  disk.breakSector("0000000002.log", 0);
  const unreadable: string[] = [];
  const copy = await copyOf({ tree: treeOf(disk), onUnreadable: (path) => unreadable.push(path) });
  expect(unreadable).toEqual([`${FOLDER}0000000002.log`]);
  expect(copy.bytesOf("0000000003.log")).toEqual(disk.bytesOf("0000000003.log"));
});

test.for([
  ["nothing", () => {}, /^$/],
  ["a bit at its end", (disk, [, last]) => disk.damage(last, disk.bytesOf(last).length - 1), /damaged bytes/],
  ["its newest file", (disk, [, last]) => disk.remove(last), /log: it is missing/],
  ["its oldest file", (disk, [first]) => disk.remove(first), /events cannot be found/],
  ["the list of deleted events", (disk) => disk.cut("deleted", 0.5), /deleted: it is damaged/],
] satisfies [string, (disk: SimulatedDisk, ends: [string, string]) => unknown, RegExp][])(
  "the check of a copied log that has lost %s",
  async ([, harm, expected]) => {
    const disk = new SimulatedDisk(new Random(1));
    const log = await filledLog(disk);
    await log.close();
    const { current } = await logNames(disk);
    const last = current.at(-1)!;
    const bound = { events: log.seen, deleted: log.deleted, sequence: current.length, size: disk.bytesOf(last).length };
    await harm(disk, [current[0]!, last]);
    const checks = new LogChecks();
    const files = (await disk.list()).map((name) => [FOLDER + name, disk.bytesOf(name)] as const);
    for (const [path, bytes] of [["ends/shop/sales.end", encodeBound(bound)] as const, ...files])
      for await (const _ of checks.pass({ path, size: bytes.length, content: [bytes] }));
    expect((await checks.report()).damage.join()).toMatch(expected);
  },
);

test("a copy has the pages that the checkpoint of a Kafka ledger names, whenever the ledger replaces them", async () => {
  for (let moment = 1, steps = 1; moment <= steps; moment++) {
    const disk = new SimulatedDisk(new Random(1));
    await (await filledLog(disk)).close();
    const store = async (pages: string) => {
      await disk.create(pages, Buffer.alloc(1));
      await disk.create("offsets", Buffer.from(pages));
    };
    await store("offsets.pages-1");
    steps = 0;
    const step = async () => ++steps === moment && store("offsets.pages-2").then(() => disk.remove("offsets.pages-1"));
    const copy = await copyOf({ tree: treeOf(disk, step) });
    expect(await copy.list(), `step ${moment}`).toContain(Buffer.from(copy.bytesOf("offsets")).toString());
  }
});
