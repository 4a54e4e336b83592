/** Groups while keepers and members crash, start and are cut off. `npm run sim -- groups` runs more schedules. */
import { expect, test } from "vitest";
import { runGroups } from "./run-groups.js";

const SCHEDULES = process.env.MESH_TEST_FULL === "1" ? 200 : 40;
/** Each test runs few schedules, so that it stays far below its time limit on a busy machine. */
const GROUP = 5;

test.each(Array.from({ length: SCHEDULES / GROUP }, (_, group) => group * GROUP + 1))(
  "every event runs, and none twice without a reason: schedules from %i",
  async (first) => {
    for (let seed = first; seed < first + GROUP; seed++) {
      const { failure, events, runs } = await runGroups({ seed });
      expect({ seed, failure }).toEqual({ seed, failure: undefined });
      expect(runs).toBeGreaterThanOrEqual(events);
    }
  },
);

const MOST_SEEDS = 60;

/** Each rule with a schedule that needs it. If the code changes, another one may need it, so the search goes on from there. */
test.each([
  ["awaits", 1],
  ["tells", 2],
  ["patience", 2],
  ["settles", 17],
] as const)("without the rule %s, some schedule fails", async (omit, first) => {
  for (let seed = first; seed < first + MOST_SEEDS; seed++)
    if ((await runGroups({ seed, omit })).failure !== undefined) return;
  expect.fail(`${MOST_SEEDS} schedules did not need it`);
});
