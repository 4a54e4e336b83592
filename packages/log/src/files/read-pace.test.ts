import { peerUser, Shares, SMALL_MACHINE_BYTES } from "@meshwork/protocol";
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

test("a read ends with its share, also if it has no signal", async () => {
  const { log, shares, open } = await longLog();
  const share = open();
  const reading = log.read(new Position(), { share });
  await reading.next();
  share.close();
  await expect(reading.next()).rejects.toMatchObject({ code: "MESH_E_CANCELLED" });
  expect(shares.sizes()["pool.memory"]).toBe(0);
});
