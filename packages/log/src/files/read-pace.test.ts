import { peerUser, type Share, Shares, SMALL_MACHINE_BYTES } from "@meshwork/base";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { Position } from "../positions/position.js";
import { SimulatedDisk } from "../testing/simulated-disk.js";
import { openLog } from "../testing/test-log.js";

async function longLog() {
  const log = await openLog(new SimulatedDisk(new Random(1)));
  for (let n = 0; n < 40; n++) await log.append(Buffer.alloc(n % 2 === 0 ? 100_000 : 100));
  const shares = new Shares({ memoryBytes: SMALL_MACHINE_BYTES });
  return { log, shares, open: () => shares.open(peerUser("a")) };
}

test.each([
  ["readAhead", 80],
  ["groupJobs", 500],
] as const)(
  "in the pool %s, %i readers that take nothing leave room for one that reads everything",
  async (pool, slow) => {
    const { log, open } = await longLog();
    for (let n = 0; n < slow; n++) await log.read(new Position(), { share: open(), pool }).next();
    const position = new Position();
    for await (const _ of log.read(position, { share: open(), pool }));
    expect(position.count).toBe(40);
  },
);

test.each([
  ["first", []],
  ["second", [100_000]],
])("readers wait for room if their %s event is larger than their reservation", async (_, earlier) => {
  const log = await openLog(new SimulatedDisk(new Random(1)));
  for (const bytes of [...earlier, 400_000, 1]) await log.append(Buffer.alloc(bytes));
  const shares = new Shares();
  shares.configure("readAhead", { perUser: 1_000_000 });
  const loaded: Share[] = [];
  const readers = Array.from({ length: 6 }, () => shares.open(peerUser("a")));
  const reads = readers.map((share) => log.read(new Position(), { share }));
  for (const _ of earlier) await Promise.all(reads.map((read) => read.next()));
  const outcomes = Promise.allSettled(reads.map((read, at) => read.next().then(() => loaded.push(readers[at]!))));
  await expect.poll(() => loaded.length).toBe(2);
  expect(shares.pool("readAhead").taken).toBeLessThan(1_000_000);
  loaded[0]!.close();
  await expect.poll(() => loaded.length).toBe(3);
  for (const share of readers) share.close();
  await outcomes;
  expect(shares.pool("memory").taken).toBe(0);
});

test("a read ends with its share, also if it has no signal", async () => {
  const { log, shares, open } = await longLog();
  const share = open();
  const reading = log.read(new Position(), { share });
  await reading.next();
  share.close();
  await expect(reading.next()).rejects.toMatchObject({ code: "MESH_E_CANCELLED" });
  expect(shares.sizes()["pool.memory"]).toBe(0);
});
