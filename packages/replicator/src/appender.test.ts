import { openLog, SimulatedDisk, VirtualClock } from "@meshwork/log/testing";
import { expect, test } from "vitest";
import { Replicator } from "./replicator.js";

test.each([1_000, 3_000, 9_000])(
  "an append that waits for space is not overtaken when %i bytes become free",
  async (bytes) => {
    const id = "aa".repeat(32);
    const log = await openLog(new SimulatedDisk(), { id, maxFileBytes: 1_000 });
    for (let count = 0; count < 12; count++) await log.append(Buffer.alloc(1_000));
    const never = () => new Promise(() => {});
    const replicator = new Replicator({
      ...{ topic: "sales", name: "sales", id, log, keeps: false, isRemote: false, maxOwnBytes: log.bytes - 1 },
      ...{ network: { open: never, request: never }, clock: new VirtualClock(), random: () => 0 },
      ...{ onStored: () => {}, onFailed: () => {}, mayFindKeepers: () => false, lastSeen: () => [] },
    });
    replicator.keepersAre([{ id: "keeper" }]);
    const append = async () => (await replicator.appender.append(Buffer.alloc(1), 0, 60_000)).n;
    const first = append();
    await log.retention.trim(log.bytes - bytes);
    const second = append();
    replicator.handle({ kind: "trimmed", isEnough: true });
    expect(await Promise.all([first, second])).toEqual([13, 14]);
    replicator.stop();
    await log.close();
  },
);
