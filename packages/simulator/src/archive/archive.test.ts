/**
 * Runs the real archive code under random faults. Each seed yields one schedule of faults, and `npm run sim -- archive`
 * runs more schedules.
 */
import { ARCHIVE_FAULTS, type ArchiveFault } from "@meshwork/events/testing";
import { expect, test } from "vitest";
import { runArchive } from "./run-archive.js";

const SCHEDULES = process.env.MESH_TEST_FULL === "1" ? 500 : 30;
/**
 * The number of simulation runs per test, each with its own random faults. The number is small, so that each test stays
 * far below its time limit on a busy machine.
 */
const GROUP = 10;
/**
 * Maps each deliberately planted bug to a random seed with which the simulation has exposed the bug. After a change of
 * the code, the same seed may produce different faults, so the test also tries the following seeds.
 */
const FIRST_SEEDS: Record<ArchiveFault, number> = {
  "follow-named-twin": 94,
  "wait-until-settled": 94,
  "delete-only-archived": 4,
  "fetch-from-bucket": 3,
  "check-owner": 1,
  "scrub-objects": 59,
  "read-deleted": 6,
  "read-back": 11,
  "hold-without-archive": 6,
  "doubt-bucket-clock": 2,
  "read-overtaken": 26,
};
const SEARCHED = 300;

test.each(Array.from({ length: SCHEDULES / GROUP }, (_, group) => group * GROUP + 1))(
  "the archive loses and duplicates nothing: schedules from %i",
  async (first) => {
    let objects = 0;
    for (let seed = first; seed < first + GROUP; seed++) {
      const result = await runArchive({ seed });
      expect({ seed, failure: result.failure }).toEqual({ seed, failure: undefined });
      objects += result.objects;
    }
    expect(objects).toBeGreaterThan(3 * GROUP);
  },
);

test.each(Object.keys(ARCHIVE_FAULTS) as ArchiveFault[])(
  "without the rule %s, a schedule fails that passes with it",
  async (omit) => {
    for (let seed = FIRST_SEEDS[omit]; seed < FIRST_SEEDS[omit] + SEARCHED; seed++) {
      const { failure = "" } = await runArchive({ seed, omit });
      if (/^(lost|skipped|stuck|deleted-early|foreign):/.test(failure))
        return expect((await runArchive({ seed })).failure).toBeUndefined();
    }
    expect.fail("no schedule has failed");
  },
  300_000,
);

test.each([
  [3440, "a keeper gets events while its pull is running"],
  [4216, "a repeated upload lands after the next object"],
])("the archive keeps its promises in schedule %i, in which %s", async (seed) => {
  expect((await runArchive({ seed })).failure).toBeUndefined();
});

test("a seed always gives the same schedule", async () => {
  const traceOf = async () => (await runArchive({ seed: 6, traced: "" })).trace;
  expect(await traceOf()).toEqual(await traceOf());
});
