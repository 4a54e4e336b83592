/**
 * Tests the replication of topics between simulated machines while disks, connections and processes fail. For a longer
 * test, `npm run sim -- topics` runs 10,000 simulations, each with a random schedule of faults.
 */
import { INVARIANTS } from "@meshwork/replicator";
import { expect, test } from "vitest";
import { runTopics } from "./run-topics.js";

const SCHEDULES = process.env.MESH_TEST_FULL === "1" ? 200 : 40;
/**
 * The number of simulations per test, each with its own random schedule of faults. The number is small, so that each
 * test stays far below its time limit on a busy machine.
 */
const GROUP = 5;

test.each(Array.from({ length: SCHEDULES / GROUP }, (_, group) => group * GROUP + 1))(
  "nothing that was confirmed is lost: schedules from %i",
  async (first) => {
    for (let seed = first; seed < first + GROUP; seed++) {
      const { failure, confirmed } = await runTopics({ seed });
      expect({ seed, failure }).toEqual({ seed, failure: undefined });
      expect(confirmed).toBeGreaterThan(0);
    }
  },
);

test("schedules with keys read excerpts of wide batches", async () => {
  const results = [await runTopics({ seed: 3 }), await runTopics({ seed: 6 })];
  expect(Math.max(...results.map(({ excerpts }) => excerpts))).toBeGreaterThan(0);
});

test.each([
  [1032, "a bound is damaged while its node runs"],
  [1214, "a former keeper loses all its log files"],
  [1573, "read errors hide a keeper's first own events"],
  [1780, "a writer deletes the file from which it has rescued events"],
  [1999, "the rescued copy of an event is lost, and its first file is due for deletion"],
  [2744, "a signature and its checksum are both damaged"],
  [4506, "a log's end is unreadable at one start, and damaged at the next"],
  [4883, "all disks lose the events between a reader's position and a restored backup"],
])("nothing is lost in schedule %i, in which %s", async (seed) => {
  expect((await runTopics({ seed, hasKeys: false })).failure).toBeUndefined();
});

/**
 * The test below turns off each invariant of `topic-core.ts` and docs/internals/topic-logs.md in turn, and expects a
 * simulation to fail. For each invariant, this list has a random seed that produces such a failure. A change of the
 * code can alter what happens in a simulation, so the test also tries seed + 1, seed + 2, and so on.
 */
const NEEDED_BY = [40, 4, 1, 3, 1, 30, 5, 1, 1, 1, 198, 3, 122, 4, 1, 15, 5, 2, 6];
const MOST_SEEDS = 50;

test.each(NEEDED_BY.map((seed, index) => [INVARIANTS[index]!, seed] as const))(
  "without the rule %s, some schedule fails",
  async (omit, first) => {
    for (let seed = first; seed < first + MOST_SEEDS; seed++)
      if ((await runTopics({ seed, omit, hasKeys: false })).failure !== undefined) return;
    expect.fail(`${MOST_SEEDS} schedules did not need it`);
  },
);
