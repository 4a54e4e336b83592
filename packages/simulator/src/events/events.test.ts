/**
 * Runs simulated programs against the real code of `@meshwork/events` under random faults. Each random seed determines
 * one sequence of actions and faults, called a schedule. `npm run sim -- events` runs more schedules.
 */
import type { PlantedFault } from "@meshwork/events/testing";
import { describe, expect, test } from "vitest";
import { PromiseSummary } from "../excuses.js";
import type { Verdict } from "./findings.js";
import type { Plan } from "./plan.js";
import { runEvents } from "./run-events.js";

const IS_FULL = process.env.MESH_TEST_FULL === "1";
const SCHEDULES = IS_FULL ? 200 : 10;
/**
 * The number of random simulation runs (schedules) per test. It is small, so that each test stays far below its time
 * limit on a busy machine.
 */
const GROUP = 5;

test.each(Array.from({ length: SCHEDULES / GROUP }, (_, group) => group * GROUP + 1))(
  "the promises of the manual hold: schedules from %i",
  async (first) => {
    for (let seed = first; seed < first + GROUP; seed++) {
      const { failure, events } = await runEvents({ seed });
      expect({ seed, failure }).toEqual({ seed, failure: undefined });
      expect(events).toBeGreaterThan(0);
    }
  },
);

test.each([
  [207, "a worker with grace leaves while no keeper leads"],
  [662, "two writers change a key of a derived table at the same time"],
  [767, "a keeper freezes while a closing node asks for its own events"],
  [1546, "a new leader inherits the attempts of a retry that another leader has ended"],
  [2200, "a record names too few incarnations to count its events"],
  [2318, "a retry meets its own event, which another leader has dead-lettered"],
  [2910, "compaction leaves only a forged record"],
  [3413, "a retry fails at one of two leaders"],
  [4718, "a split has lost a request, and the next one meets old attempts"],
  [5313, "a keeper can lead again after its disk was full"],
])("the promises of the manual hold in schedule %i, in which %s", async (seed) => {
  expect(
    (await runEvents({ seed, plan: { hasRules: false, roster: "none", leaves: 0, compresses: false } })).failure,
  ).toBeUndefined();
});

test.each<[number, string, Plan["faults"]]>([
  [331, "a full disk leaves a keeper an empty first file", ["crash", "power", "stop", "freeze", "full-disk"]],
  [749, "a keeper restarts after the days were cleared", ["power", "split", "lost-file"]],
])("the rules hold in schedule %i, in which %s", async (seed, _, faults) => {
  const plan = { hasRules: true, roster: "none", compresses: false, programs: [], flood: 0, largeShare: 0, faults };
  expect((await runEvents({ seed, plan })).failure).toBeUndefined();
});

test("old events expire in schedule 96, in which a crash sets a keeper's running time back", async () => {
  expect((await runEvents({ seed: 96, plan: { isWild: true } })).failure).toBeUndefined();
});

test("a job runs again in schedule 88, in which it is retried while its dead letter is being copied", async () => {
  expect((await runEvents({ seed: 88 })).failure).toBeUndefined();
});

test.each([2, 5])("schedule %i reads excerpts of wide batches", async (seed) => {
  expect((await runEvents({ seed })).excerpts).toBeGreaterThan(0);
});

test("a seed always gives the same schedule", async () => {
  const traceOf = async () => (await runEvents({ seed: 6, traced: "" })).trace;
  expect(await traceOf()).toEqual(await traceOf());
});

const MOST_SEEDS = 60;
const ORDINARY = {
  flood: 0,
  poisonShare: 0,
  computingShare: 0,
  isStaggered: false,
  hasRules: false,
  roster: "none",
  faults: [],
  leaves: 0,
  compresses: false,
};
const rules = { programs: [], hasRules: true, fileBytes: 2_048 } as const;
const roster = { programs: [], roster: "keepers" } as const;
const leaves = { programs: [], leaves: 2 } as const;
const workers = { programs: ["workers"] } as const;
/** With these jobs, several workers are likely to be busy when their leader dies. */
const slowJobs = { slowShare: 0.5, keyShare: 0 };

describe("with four kinds of faults", () => {
  const summary = new PromiseSummary();
  const busy = { programs: ["workers", "tables"], faults: ["crash", "stop", "split", "freeze"], keyShare: 1 };

  test.each([1, 2, 3, 4, 5, 6])("schedule %i keeps the promises", async (seed) => {
    const result = await runEvents({ seed, plan: { ...ORDINARY, ...busy, isWild: seed % 3 === 0 } });
    summary.add(result);
    expect(result.failure).toBeUndefined();
  });

  test.each(["job-once", "job-order", "table-current"])("these schedules judge half the cases of %s", (promise) => {
    expect(summary.judgedShare(promise), summary.lines().join("\n")).toBeGreaterThanOrEqual(0.5);
  });
});

test.each([
  [3, "no worker runs when the sides meet"],
  [7, "workers run on both sides"],
])("a group that begins on both sides of a split loses no job in schedule %i, in which %s", async (seed) => {
  const apart = { beginsApart: true, keepers: 2, keyShare: 1, programs: ["workers", "tables", "readers", "derive"] };
  const { failure, promises } = await runEvents({ seed, plan: { ...ORDINARY, ...apart } });
  expect(failure).toBeUndefined();
  expect(promises["job-order"]!.excused["job-order/two-beginnings"]!.broken).toBeGreaterThan(0);
});

type Rule = [PlantedFault, Verdict, seed: number, Partial<Plan>];
/** This case runs only with MESH_TEST_FULL=1, because it takes as long as all other cases together. */
const WITH_FLOOD: Rule = [
  "search-gaps",
  "bounded/long-step",
  1,
  { ...workers, flood: 8_000, hotShare: 0.5, keyShare: 1 },
];

/**
 * Each case injects a bug, and specifies a random seed with which the simulation detects that bug. If that seed no
 * longer reveals the bug after a code change, the test tries the next higher seeds.
 */
test.each<Rule>([
  ["hand-out-every-job", "handled/never-ended", 1, workers],
  ["one-job-per-key", "order/overlapped", 1, workers],
  ["await-previous-members", "repeats/ran-twice", 47, { ...workers, ...slowJobs, faults: ["crash"], keepers: 2 }],
  ["report-finished-jobs", "repeats/ran-twice", 25, { ...workers, faults: ["crash", "disconnect"] }],
  ["wait-for-lost-member", "repeats/ran-twice", 25, { ...workers, faults: ["disconnect"] }],
  ["read-ahead", "blocking/free-key-waits", 10, { ...workers, hotShare: 0.5, keyShare: 1, slowShare: 0.3 }],
  ["give-back-waiting-jobs", "prefetch/hoarded", 1, workers],
  ["drop-waiting-jobs", "prefetch/started-late", 17, workers],
  ["spare-waiting-jobs", "prefetch/attempt-lost", 5, workers],
  ["later-time-wins", "tables/differ", 36, { programs: ["tables"], faults: ["split", "clock"], tableLimits: {} }],
  ["follow-tables", "offline/old-price", 4, { programs: ["tables"] }],
  ["hear-keepers", "offline/wrong-time", 4, { programs: ["tables"] }],
  ["store-confirmations", "cursors/moved-back", 1, { programs: ["readers"] }],
  ["confirm-only-what-was-read", "cursors/skipped", 1, { programs: ["readers"] }],
  ["load-progress", "derive/result-twice", 1, { programs: ["derive"] }],
  ["store-before-confirming", "counts/lost", 1, { programs: ["streams"] }],
  ["scrub-logs", "scrub/lost", 9, { programs: [] }],
  ["scrub-passes", "scrub/lost", 19, { programs: [] }],
  ["close-logs", "ends/left-open", 1, { programs: ["streams"] }],
  ["keepers-expire", "days/stays-at-keeper", 1, rules],
  ["writers-expire", "days/stays-at-writer", 1, rules],
  ["forgo-deleted", "days/back-at-new-keeper", 1, rules],
  ["forgo-deleted", "replacement/deleted-returned", 2, { programs: [] }],
  ["hold-back-confirmed", "replacement/uploaded-again", 2, { programs: [] }],
  ["expire-only-old", "days/young-lost", 1, rules],
  ["doubt-clock", "days/young-lost", 3, rules],
  ["expire-only-confirmed", "days/unconfirmed-lost", 24, { ...rules, faults: ["split", "stop"], keepers: 1 }],
  ["remove-files", "deletion/left-on-disk", 1, rules],
  ["remove-files", "deletion/came-back", 1, rules],
  ["refuse-deleted", "deletion/not-refused", 1, rules],
  ["spare-lookalikes", "deletion/took-others", 1, rules],
  ["ask-writers", "complete/late-event", 1, { ...roster, faults: ["split"] }],
  ["store-watermarks", "complete/never", 1, roster],
  ["count-losses", "answers/complete-without-event", 3, { ...roster, keepers: 1, damages: ["flipped-bit"] }],
  ["answer-with-losses", "answers/short-read", 1, { programs: [], keepers: 1, damages: ["flipped-bit"] }],
  ["move-home", "leaves/homeless", 1, { ...leaves, faults: ["crash"] }],
  ["push-again-after-move", "leaves/confirmed-lost", 1, leaves],
  ["hold-back-confirmed", "leaves/uploaded-again", 1, leaves],
  ["refuse-revoked", "leaves/revoked-got-in", 1, leaves],
  ["ask-writers", "complete/late-event", 1, { ...roster, ...leaves }],
  ...(IS_FULL ? [WITH_FLOOD] : []),
])("without the rule %s, a judge finds %s", async (omit, verdict, first, changes) => {
  const plan = { ...ORDINARY, ...changes };
  const finds = async (seed: number, omitted?: PlantedFault) =>
    (await runEvents({ seed, plan, omit: omitted })).findings.some((finding) => finding.verdict === verdict);
  for (let seed = first; seed < first + MOST_SEEDS; seed++)
    if ((await finds(seed, omit)) && !(await finds(seed))) return;
  expect.fail(`${MOST_SEEDS} schedules did not need the rule`);
});
