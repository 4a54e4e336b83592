/** Tests the logs of compacting keepers, which delete the old values of each key. */

import { encodeEvent, settlingKeyOf } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { Position } from "./positions/position.js";
import { runCompactions } from "./testing/compactions.js";
import { SimulatedDisk } from "./testing/simulated-disk.js";
import { openLog, readEvents } from "./testing/test-log.js";

test.each([
  ["whenever it crashes and whoever reads", false],
  ["although its disk loses a file or damages one", true],
])("a keeper that forgets old values loses no newest one, %s", async (_, harm) => {
  let [appended, held] = [0, 0];
  for (let seed = 1; seed <= 15; seed++) {
    const report = await runCompactions(seed, harm);
    expect({ seed, faults: report.faults }).toEqual({ seed, faults: [] });
    appended += report.appended;
    held += report.held;
  }
  expect(held).toBeLessThan(0.6 * appended);
});

test("only old values that are older than a given age go, also after a restart", async () => {
  const disk = new SimulatedDisk(new Random(1));
  let timeMs = 0;
  const options = { maxFileBytes: 300, keeps: "within limits", now: () => timeMs } as const;
  const log = await openLog(disk, options);
  for (timeMs = 1; timeMs <= 40; timeMs++) await log.append(encodeEvent({ key: "tea", body: Buffer.alloc(20) }));
  const before = log.bytes;
  expect(await log.retention.compact(10)).toBeLessThan(before);
  const numbers = async () => (await readEvents(log)).map(({ name }) => Number(name.split("/").at(-1)));
  const left = await numbers();
  expect(left.length).toBeLessThan(20);
  expect(left.slice(-11)).toEqual([30, 31, 32, 33, 34, 35, 36, 37, 38, 39, 40]);
  expect(log.held.count).toBe(left.length);
  await log.close();
  const again = await openLog(disk, options);
  expect(again.held.count).toBe(left.length);
  expect(again.seen.count).toBe(40);
  expect(again.retention.compactedBytes).toBeGreaterThan(0);
  await again.close();
});

test("a log whose events have no keys stays as it is", async () => {
  const disk = new SimulatedDisk(new Random(1));
  const log = await openLog(disk, { maxFileBytes: 300 });
  for (let n = 0; n < 20; n++) await log.append(Buffer.from(`${n}`));
  const names = await disk.list();
  expect(await log.retention.compact()).toBe(log.bytes);
  expect(await disk.list()).toEqual(names);
  await log.close();
});

test("compactions come to an end in front of a file whose header is damaged", async () => {
  const disk = new SimulatedDisk(new Random(1));
  const log = await openLog(disk, { maxFileBytes: 300, keeps: "within limits" });
  for (let n = 0; n < 20; n++) await log.append(encodeEvent({ key: "tea", body: Buffer.alloc(20) }));
  const logFiles = () => disk.names.filter((name) => name.endsWith(".log")).sort();
  disk.damage(logFiles()[3]!, 20);
  await log.retention.compact();
  const names = logFiles();
  // A smaller result would make the next compaction due at once.
  expect(await log.retention.compact()).toBe(log.bytes);
  expect(logFiles()).toEqual(names);
  await log.close();
});

test("results of a derived topic stay until a later event settles them", async () => {
  const log = await openLog(new SimulatedDisk(new Random(1)), { maxFileBytes: 300, keeps: "within limits" });
  const source = { topic: "m/sales", settles: Buffer.alloc(9) };
  const append = async (count: number) => {
    for (let n = 0; n < count; n++) await log.append(encodeEvent({ key: "tea", body: Buffer.alloc(20), source }));
  };
  await append(20);
  await log.retention.compact();
  expect(log.held.count).toBe(20);
  await log.append(encodeEvent({ key: settlingKeyOf(source.topic), body: undefined, source }));
  await append(20);
  await log.retention.compact();
  expect(log.held.count).toBeLessThan(25);
  expect(log.held.count).toBeGreaterThan(20);
  await log.close();
});

test("a read that a compaction overtakes gets all events that stay", async () => {
  const disk = new SimulatedDisk(new Random(1));
  const log = await openLog(disk, { maxFileBytes: 10_000 });
  const fileCount = async () => (await disk.list()).filter((name) => name.endsWith(".log")).length;
  const staying: number[] = [];
  // The compaction moves events of the sixth file into the replacement of the fifth file, while the reader has the
  // fifth file open.
  for (let files = 0; files < 8; files = await fileCount()) {
    const stays = files >= 6 || (files === 5 && staying.length < 5);
    const { n } = await log.append(encodeEvent({ key: stays ? `${staying.length}` : "old", body: Buffer.alloc(200) }));
    if (stays) staying.push(n);
  }
  const got: number[] = [];
  let file = "";
  for await (const batches of log.read(new Position(), { onFile: (name) => (file = name) })) {
    got.push(...batches.map(({ first }) => first));
    if (file === "0000000005.log") await log.retention.compact();
  }
  expect(log.retention.compactedBytes).toBeGreaterThan(0);
  expect(got.filter((n) => staying.includes(n))).toEqual(staying);
});
