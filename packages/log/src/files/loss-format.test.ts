import { DecodeError } from "@meshwork/base";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { Position } from "../positions/position.js";
import { SimulatedDisk } from "../testing/simulated-disk.js";
import { copyLog, openLog, testId } from "../testing/test-log.js";
import { capped, decodeLosses, encodeLosses, joinLosses, type Loss, MAX_LOSSES } from "./loss-format.js";

function lossOf(n: number): Loss {
  const [writer, incarnation, events] = ["ab".repeat(8), "cd".repeat(6), new Position()];
  events.incarnations.learn(writer, incarnation, { from: 1, previous: undefined });
  events.add(writer, incarnation, 2 * n + 1);
  return { events, fromMs: n, toMs: n + 1, keys: n % 2 === 0 ? undefined : Buffer.from([1, 2, 3, 4]) };
}

test("a long list of losses is joined without forgetting an event, and is decoded again", () => {
  const { missing } = decodeLosses(encodeLosses({ missing: capped(Array.from({ length: 100 }, (_, n) => lossOf(n))) }));
  expect(missing).toHaveLength(MAX_LOSSES);
  expect(joinLosses(missing)).toMatchObject({ events: { count: 100 }, fromMs: 0, toMs: 100 });
  expect(missing.at(-1)!.keys).toEqual(lossOf(99).keys);
});

test("the decoder of losses throws only DecodeError for damaged bytes", () => {
  const random = new Random(1, "losses");
  const whole = encodeLosses({ missing: [lossOf(1), lossOf(2)], accepted: [lossOf(3)] });
  for (let run = 0; run < 3_000; run++) {
    const bytes = Buffer.from(whole.subarray(0, random.chance(0.2) ? random.int(whole.length) : undefined));
    for (let left = random.int(4); left > 0; left--) bytes[random.int(whole.length)] = random.int(256);
    try {
      decodeLosses(bytes);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
    }
  }
});

test("events that a log has deleted on purpose are not missing when it wants them back", async () => {
  const disk = new SimulatedDisk(new Random(1, "disk"));
  let log = await openLog(disk, { keeps: "within limits", maxFileBytes: 300 });
  for (let n = 0; n < 10; n++) await log.append(Buffer.alloc(200));
  await log.retention.trim(0);
  for (const isRecordGone of [false, false, true]) {
    await log.close();
    if (isRecordGone) await disk.remove("missing");
    log = await openLog(disk, { keeps: "everything" });
    expect([log.lost.count, log.missing.count]).toEqual([9, 0]);
  }
});

test("a log stores the loss of events that it never had, with the period between their neighbours", async () => {
  const [disk, random] = [new SimulatedDisk(new Random(1, "disk")), new Random(2, "disk")];
  let nowMs = 0;
  const writer = await openLog(new SimulatedDisk(random), { id: testId(2), now: () => nowMs });
  let log = await openLog(disk, { keeps: "everything" });
  for (nowMs of [1_000, 2_000, 3_000]) {
    await writer.append(Buffer.alloc(1));
    if (nowMs === 1_000) await copyLog(writer, log);
  }
  expect(await log.integrity.recordLoss(writer.seen, { toMs: 3_000 })).toBe(true);
  await log.close();
  log = await openLog(disk, { keeps: "everything" });
  expect(log.losses).toMatchObject([{ events: { count: 2 }, fromMs: 1_000, toMs: 3_000 }]);
  await copyLog(writer, log);
  expect(log.losses).toEqual([]);
});
