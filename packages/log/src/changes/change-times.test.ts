import { encodeEvent } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { SimulatedDisk } from "../testing/simulated-disk.js";
import { openLog, testId } from "../testing/test-log.js";

const NOW_MS = 1_800_000_000_000;
const DAY_MS = 86_400_000;
const change = (key: string, bytes = 1) => encodeEvent({ key, body: Buffer.alloc(bytes, 1) });

/** Another node has changed the key `first`, filled some files that lack an index, and changed the key `last`. */
async function firstWrite(firstLeadMs: number, fillers: number, lastLeadMs: number) {
  const disk = new SimulatedDisk(new Random(1));
  let nowMs = NOW_MS + firstLeadMs;
  const other = await openLog(disk, { id: testId(2), now: () => nowMs, maxFileBytes: 2 ** 21 });
  await other.append(change("first"));
  nowMs = NOW_MS;
  for (let n = 0; n < fillers; n++) await other.append(change("filler", 50_000));
  await other.retention.beginFile();
  nowMs = NOW_MS + lastLeadMs;
  await other.append(change("last"));
  await other.close();
  for (const name of disk.names) if (name.endsWith(".index")) await disk.remove(name);
  const file = () => ({ read: () => {}, write: () => {} }) as never;
  const changeTimes = { file, count: { size: 0 }, onOverruled: () => {}, onNews: () => {} };
  const log = await openLog(disk, { now: () => NOW_MS, changeTimes });
  let readsOldFiles = false;
  disk.failsReads = (name) => {
    readsOldFiles ||= log.fileNames.slice(0, -1).includes(name);
    return false;
  };
  await log.append(change("new"));
  const ahead = ["first", "last"].filter((key) => log.changeTimes!.earliestMsOf(key) > NOW_MS);
  await log.close();
  return { readsOldFiles, ahead };
}

test.each([0, 3_000])(
  "a healthy log reads no large file before its first write (a writer leads by %i ms)",
  async (ms) => {
    expect(await firstWrite(0, 75, ms)).toEqual({ readsOldFiles: false, ahead: [] });
  },
);

test("a time in the future is found in a small file, and in a large file after a first sign", async () => {
  expect((await firstWrite(DAY_MS, 1, 0)).ahead).toEqual(["first"]);
  expect((await firstWrite(DAY_MS, 75, DAY_MS)).ahead).toEqual(["first", "last"]);
});
