/** Tests the behaviour that a log expects of every implementation of `Disk`. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Random } from "@meshwork/protocol/testing";
import { expect, onTestFinished, test } from "vitest";
import { replaceFileFunctions } from "../testing/file-system.js";
import { SimulatedDisk } from "../testing/simulated-disk.js";
import { openLog, readEvents } from "../testing/test-log.js";
import { type Disk, NodeDisk } from "./disk.js";

async function nodeDisk(): Promise<Disk> {
  const directory = await mkdtemp(join(tmpdir(), "meshwork-log-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return new NodeDisk(directory);
}
const disks: [string, () => Promise<Disk>][] = [
  ["node:fs", nodeDisk],
  ["simulated", async () => new SimulatedDisk(new Random(1))],
];

test.each(disks)("%s: files are created, read, written, cut and removed", async (_, newDisk) => {
  const disk = await newDisk();
  await (await disk.create("a", Buffer.from("replaced"))).close();
  const file = await disk.create("a", Buffer.from("hello"));
  await file.write(Buffer.from("p me"), 3);
  expect((await file.read(0, 100)).toString()).toBe("help me");
  expect((await file.read(5, 1)).toString()).toBe("m");
  await file.truncate(4);
  await file.close();
  const again = await disk.open("a");
  expect(await again.size()).toBe(4);
  await again.close();
  expect(await disk.list()).toEqual(["a"]);
  await disk.remove("a");
  expect(await disk.list()).toEqual([]);
  await expect(disk.open("a")).rejects.toMatchObject({ code: "ENOENT" });
});

test.each(disks)("%s: the parts of a write are stored in their order, however many they are", async (_, newDisk) => {
  const file = await (await newDisk()).create("a", Buffer.from("head"));
  for (const count of [0, 1, 3, 1_500]) {
    const parts = Array.from({ length: count }, (_, n) => Buffer.alloc((n + 1) % 7, n));
    await file.write(parts, 4);
    expect((await file.read(4, 10_000)).equals(Buffer.concat(parts))).toBe(true);
  }
  await file.close();
});

test("a write continues where the system has stopped", async () => {
  const file = await (await nodeDisk()).create("a", Buffer.alloc(0));
  const restore = replaceFileFunctions((real) => ({
    writev: (fd: number, parts: Buffer[], at: number, end: () => void) =>
      real.writev(fd, [parts[0]!, parts[1]!.subarray(0, 1)], at, end),
  }));
  const parts = ["one ", "two ", "three"].map((text) => Buffer.from(text));
  await file.write(parts, 0).finally(restore);
  expect(String(await file.read(0, 100))).toBe("one two three");
  await file.close();
});

test.each(disks)("%s: a log can be written, read, trimmed and opened again", async (_, newDisk) => {
  const disk = await newDisk();
  const log = await openLog(disk, { maxFileBytes: 1_000 });
  for (let n = 1; n <= 20; n++) await log.append(Buffer.alloc(100, n));
  expect(await readEvents(log)).toHaveLength(20);
  expect(await log.retention.trim(2_000)).toBeGreaterThan(0);
  await log.close();
  const again = await openLog(disk);
  expect((await readEvents(again)).length).toBeLessThan(20);
  expect(await again.append(Buffer.from("next"))).toMatchObject({ n: 21 });
  await again.close();
});
