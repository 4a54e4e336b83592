/**
 * Draws the random configuration of one simulation run. Each run uses only some of the programs, workloads and faults.
 * The checks must tolerate the anomalies that an injected fault may cause. If every run had all faults, the checks
 * would therefore find almost nothing.
 */
import type { KeepLimits } from "@meshwork/events";
import type { Random } from "@meshwork/protocol/testing";

export const FAULTS = [
  "crash",
  "power",
  "stop",
  "split",
  "freeze",
  "disconnect",
  "full-disk",
  "lost-file",
  "clock",
] as const;
export type Fault = (typeof FAULTS)[number];

/** These faults can destroy the last copy of an event. */
export const DAMAGES = ["flipped-bit", "damaged-end", "read-errors"] as const;
export type Damage = (typeof DAMAGES)[number];

/** For each kind of program, the probability that a simulation run includes it. */
const PROGRAMS = { workers: 0.6, readers: 0.3, tables: 0.35, derive: 0.3, streams: 0.25, forger: 0.1 };
export type Program = keyof typeof PROGRAMS;

/** The programs that a run with leaves may use. They are the programs that work on every kind of node. */
const OF_LEAVES: readonly Program[] = ["readers", "tables", "streams"];

export interface Plan {
  readonly keepers: number;
  readonly others: number;
  readonly leaves: number;
  /** Whether nodes other than leaves use the compression setting `auto`. Leaves always compress. */
  readonly compresses: boolean;
  readonly programs: readonly Program[];
  readonly faults: readonly Fault[];
  readonly damages: readonly Damage[];
  /** In a wild run, faults pile up. In any other run, a fault begins only when the earlier faults have ended. */
  readonly isWild: boolean;
  /** Whether the first keeper is split off until the faults are over, and groups begin with `from: "now"` on both sides. */
  readonly beginsApart?: boolean;
  /** Whether the machines start one after the other, while programs already run. */
  readonly isStaggered: boolean;
  /**
   * Whether the run tests signed rules on some extra topics. The authority then signs rules that set a topic's
   * retention, delete a topic, and allow a deleted topic to be used again.
   */
  readonly hasRules: boolean;
  /**
   * Which nodes keep the roster: no node, the keepers of the topics, or a separate node that does not keep the topics
   * (`apart`).
   */
  readonly roster: "none" | "keepers" | "apart";
  readonly fileBytes: number;
  /** The keepers' retention limits for the topic that the simulated programs open as a table. */
  readonly tableLimits: KeepLimits;
  /**
   * `keyShare` is the fraction of events that have a key. Of those events, the fraction `hotShare` has one and the same
   * key. `largeShare` is the fraction of events that are large.
   */
  readonly keyShare: number;
  readonly hotShare: number;
  readonly largeShare: number;
  /** Whether the lists of `appendAll` are so long, and have so many keys, that each becomes several batches. */
  readonly hasLongLists: boolean;
  /** Whether programs append so many keys at once that batches are wide, and a program reads by key. */
  readonly readsByKey: boolean;
  /** The number of events that one writer appends in a single burst. */
  readonly flood: number;
  /**
   * The next six fields are the fractions of jobs that misbehave in each way. A slow job takes a long time, a flaky
   * job fails now and then, and a broken job fails until the handler is fixed. A poison job crashes its process, and a
   * computing job blocks its process.
   */
  readonly slowShare: number;
  readonly flakyShare: number;
  readonly brokenShare: number;
  readonly poisonShare: number;
  readonly computingShare: number;
}

/** Draws a random plan. The fields of `changes` override the drawn values. */
export function drawPlan(random: Random, seed: number, changes: Partial<Plan>): Plan {
  const drawn = draw(random, seed);
  // A run with given faults or a given roster repeats a known schedule, so it gets damage and many keys only on
  // request, and no limit on its faults.
  const isKnown = changes.faults !== undefined || changes.roster !== undefined;
  let plan = {
    ...drawn,
    ...(isKnown && { damages: [], hasLongLists: false, readsByKey: false, isWild: true }),
    ...changes,
  };
  // The fault `lost-file` relies on another keeper's copy, which may be damaged. A flood makes each search of a disk slow.
  if (plan.damages.length > 0) plan = { ...plan, flood: 0, faults: plan.faults.filter((each) => each !== "lost-file") };
  if (plan.leaves === 0) return plan;
  return { ...plan, flood: 0, compresses: true, programs: plan.programs.filter((each) => OF_LEAVES.includes(each)) };
}

function draw(random: Random, seed: number): Plan {
  const sometimes = (chance: number, value: number) => (random.chance(chance) ? value : 0);
  const all = Object.keys(PROGRAMS) as Program[];
  const programs = all.filter((program) => random.chance(PROGRAMS[program]));
  const faultChance = random.pick([0, 0.15, 0.15, 0.4]);
  const flood = sometimes(0.03, random.intBetween(3_000, 15_000));
  const fileBytes = flood > 0 ? 64 * 1024 : random.pick([2, 8, 32]) * 1024;
  return {
    keepers: random.intBetween(1, 3),
    others: random.intBetween(1, 3),
    programs: programs.length > 0 ? programs : [random.pick(all)],
    faults: FAULTS.filter(() => random.chance(faultChance)),
    isStaggered: random.chance(0.2),
    // The next eight fields are computed directly from the simulation's seed. Drawing random numbers for them would
    // change all later random choices of the run.
    leaves: seed % 5 === 0 && seed % 4 !== 0 ? 1 + (seed % 3) : 0,
    compresses: seed % 5 === 1,
    damages: seed % 8 === 7 || seed % 32 === 3 ? DAMAGES.filter((_, at) => ((seed % 7) + 1) & (1 << at)) : [],
    isWild: seed % 11 < 4,
    hasLongLists: seed % 3 === 1,
    readsByKey: seed % 3 === 2,
    hasRules: seed % 4 === 0,
    roster: seed % 4 !== 3 ? "none" : seed % 16 === 3 ? "apart" : "keepers",
    fileBytes,
    tableLimits: random.pick<KeepLimits>([{}, {}, { compact: true }, { compact: true }, { bytes: 3 * fileBytes }]),
    keyShare: random.pick([0, 0.7, 1]),
    hotShare: random.pick([0, 0.5, 0.95]),
    largeShare: sometimes(0.15, 0.03),
    flood,
    slowShare: sometimes(0.5, 0.05),
    flakyShare: sometimes(0.4, 0.1),
    brokenShare: sometimes(0.4, 0.04),
    poisonShare: sometimes(0.1, 0.01),
    computingShare: sometimes(0.05, 0.01),
  };
}
