/**
 * Tests a keeper whose disk loses one log file after another. The keeper pulls the lost events again into new files,
 * which can be lost too.
 */
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { SimulatedDisk } from "../testing/simulated-disk.js";
import { copyLog, openLog, readEvents, testId } from "../testing/test-log.js";

const SEEDS = Array.from({ length: 12 }, (_, index) => index + 1);

test.each(SEEDS)("a keeper knows exactly which events it has, however often it loses files (seed %i)", async (seed) => {
  const random = new Random(seed);
  const [till, disk] = [await openLog(new SimulatedDisk(random)), new SimulatedDisk(random)];
  const options = { id: testId(9), maxFileBytes: 700, keeps: seed % 2 ? "everything" : "within limits" } as const;
  let office = await openLog(disk, options);
  for (let round = 0; round < 8; round++) {
    for (let left = random.intBetween(1, 5); left > 0; left--) await till.append(Buffer.from("event"));
    await copyLog(till, office);
    const isOpen = random.chance(0.3);
    if (!isOpen) await office.close();
    for (let left = random.intBetween(1, 3); left > 0; left--) {
      const names = (await disk.list()).filter((name) => name.endsWith(".log"));
      if (names.length > 0) await disk.remove(random.pick(names));
    }
    if (isOpen) await office.integrity.checkMissing();
    else office = await openLog(disk, options);
    await office.integrity.countLosses();
    expect(office.seen.count).toBe((await readEvents(office)).length);
  }
  await copyLog(till, office);
  await office.close();
  // The lost files are still missing, but their events are now stored in later files.
  office = await openLog(disk, options);
  expect(await office.integrity.countLosses()).toBe(0);
  expect(await readEvents(office)).toHaveLength(till.seen.count);
});
