/**
 * Runs one random schedule of programs and faults on the real code of `@meshwork/events`. The programs use only that
 * package's public API. After the faults, the mesh heals and the checks listed in `findings.ts` run. Then all nodes
 * close.
 */

import { Share } from "@meshwork/base";
import { forceIncrements, PLANTED_FAULTS, type PlantedFault, replace } from "@meshwork/events/testing";
import { rangeWork, WEIGHT_MARGIN, weighed } from "@meshwork/log";
import { failedTopicOf, groupsTopicOf } from "@meshwork/protocol";
import type { PromiseCounts } from "../excuses.js";
import { Answers } from "./answers.js";
import { Authority } from "./authority.js";
import { Completers } from "./completers.js";
import { Damages } from "./damages.js";
import { Deletions } from "./deletions.js";
import { Derivers } from "./derivers.js";
import { Expiries } from "./expiries.js";
import { disturbFarWorker } from "./far-worker.js";
import { Faults } from "./faults.js";
import type { Finding } from "./findings.js";
import { Forger } from "./forger.js";
import { RECOVERY_MS } from "./history.js";
import { KeyReaders } from "./key-readers.js";
import { isKnown } from "./known-failures.js";
import { Leaves } from "./leaves.js";
import { loseHome } from "./lost-home.js";
import { askOfflineShops } from "./offline-shops.js";
import type { Plan } from "./plan.js";
import { Readers } from "./readers.js";
import { replaceKeeper } from "./replacement.js";
import { silentDamage } from "./silent-damage.js";
import { Tables } from "./tables.js";
import { Workers } from "./workers.js";
import { TOPICS, World } from "./world.js";
import { Writers } from "./writers.js";

const STEPS = 40;
const MAX_RUN_MS = 4 * 3_600_000;
/**
 * The maximum number of event ranges that `Position` operations may iterate over in one synchronous step. Iterating
 * over this many ranges takes about 20 ms.
 */
const MAX_RANGES_OF_STEP = 2_000_000;
/**
 * A position's weight estimates the cost of processing the position. A simulation run fails if any position weighs more
 * than this. Nodes refuse a position only if it weighs at least ten times as much.
 */
const MAX_WEIGHT = WEIGHT_MARGIN / 10;

export interface EventsOptions {
  readonly seed: number;
  /** Plants a bug by disabling one safeguard of the real code, to prove that a check notices it. */
  readonly omit?: PlantedFault | undefined;
  /** If this is set to any string, the result includes a trace of everything that the programs and faults did. */
  readonly traced?: string | undefined;
  /**
   * A run's settings, such as its programs and faults, are normally chosen at random. Any settings given here override
   * the random choices.
   */
  readonly plan?: Partial<Plan> | undefined;
}

export interface EventsResult {
  /** Describes the first problem that the checks found, ignoring the problems listed in known-failures.ts. */
  readonly failure: string | undefined;
  readonly findings: readonly Finding[];
  readonly events: number;
  readonly jobs: number;
  /** The number of events that were read in excerpts of wide batches. */
  readonly excerpts: number;
  readonly promises: PromiseCounts;
  readonly faults: Readonly<Record<string, number>>;
  readonly trace: readonly string[] | undefined;
}

export async function runEvents({ seed, omit, traced, plan }: EventsOptions): Promise<EventsResult> {
  const world = new World(seed, traced !== undefined, plan);
  const faults = new Faults(world, new Damages(world, seed));
  const { writers, groups } = addWorkloads(world);
  const { clock, uncaught } = world.mesh;
  const endStep = () => {
    if (rangeWork.steps > MAX_RANGES_OF_STEP) world.find("bounded/long-step", `a step walks ${rangeWork.steps} ranges`);
    rangeWork.steps = 0;
  };
  clock.onStep = endStep;
  // A real node yields in `turn` when its time slice is over. A virtual node never does, because its work takes no time.
  const restoreTurns = replace(Share, "turn", (turn) => () => {
    endStep();
    return turn();
  });
  rangeWork.steps = 0;
  weighed.heaviest = 0;
  const onUncaught = (error: unknown) => world.find("ends/uncaught", stackOf(error));
  const restore = omit && PLANTED_FAULTS[omit]();
  // A cursor is stored either in full or as an incremental update. In two of three runs, force incremental updates:
  // either 3 or 40 of them after each full write.
  const restoreIncrements = forceIncrements([0, 3, 40][seed % 3]!);
  await catchingRejections(onUncaught, () =>
    clock
      .runUntil(play(world, faults), MAX_RUN_MS)
      .catch((error) => world.find("ends/unsettled", `the schedule has not ended: ${stackOf(error)}`)),
  );
  restoreTurns();
  if (seed % 4 === 2) await replaceKeeper(world, seed).catch(onUncaught);
  if (seed % 4 === 1 && groups.length > 0) await disturbFarWorker(world, seed).catch(onUncaught);
  if (seed % 4 === 0 && world.plan.programs.includes("tables")) await askOfflineShops(world, seed).catch(onUncaught);
  if (seed % 10 === 9) {
    const loss = await silentDamage(seed, seed % 20 === 9 ? "logs" : "passes").catch(onUncaught);
    if (loss) world.find("scrub/lost", loss);
  }
  if (world.plan.leaves > 0) await loseHome(world, seed).catch(onUncaught);
  restore?.();
  restoreIncrements();
  if (weighed.heaviest > MAX_WEIGHT) world.find("bounded/heavy-position", `a position weighs ${weighed.heaviest}`);
  for (const { error } of uncaught) onUncaught(error);
  const { findings, trace } = world;
  const unknown = findings.find((finding) => !isKnown(finding, world.plan));
  const jobs = groups.reduce((sum, { runs }) => sum + runs, 0);
  const failure = unknown && `${unknown.verdict}: ${unknown.detail}`;
  return {
    failure,
    findings,
    events: writers.offered.length,
    jobs,
    excerpts: world.workloads.find((each) => each instanceof KeyReaders)?.excerpts ?? 0,
    promises: world.cases.counts,
    faults: faults.counts,
    trace,
  };
}

function addWorkloads(world: World): { readonly writers: Writers; readonly groups: readonly Workers[] } {
  const { plan, random, workloads } = world;
  const writers = new Writers(world);
  const groups: Workers[] = [];
  const failed = failedTopicOf(TOPICS.events, "fraud");
  if (plan.programs.includes("workers")) {
    groups.push(new Workers(world, writers, TOPICS.events, "fraud"));
    if (random.chance(0.25)) groups.push(new Workers(world, writers, random.pick([TOPICS.events, failed]), "audit"));
  }
  writers.onStored = (offered) => {
    for (const group of groups) group.onStored(offered);
  };
  if (plan.leaves > 0) workloads.push(new Leaves(world));
  if (plan.damages.length > 0) workloads.push(new Answers(world, writers));
  workloads.push(writers, ...groups);
  if (plan.programs.includes("readers")) workloads.push(new Readers(world));
  if (plan.readsByKey) workloads.push(new KeyReaders(world, writers));
  if (plan.programs.includes("tables")) workloads.push(new Tables(world));
  if (plan.programs.includes("derive")) workloads.push(new Derivers(world));
  if (plan.programs.includes("forger")) workloads.push(new Forger(world, [failed, groupsTopicOf(TOPICS.events)]));
  if (plan.roster !== "none") workloads.push(new Completers(world, writers));
  if (plan.hasRules) {
    const authority = new Authority(world);
    workloads.push(new Deletions(world, authority), new Expiries(world, authority));
  }
  return { writers, groups };
}

async function play(world: World, faults: Faults): Promise<void> {
  const { mesh, random, plan, workloads } = world;
  for (const machine of mesh.machines)
    mesh.clock.after(plan.isStaggered ? random.int(30_000) : random.int(200), () => world.start(machine));
  const rejoin = plan.beginsApart ? splitOff(world, "keeper1") : undefined;
  await mesh.sleep(random.pick([300, RECOVERY_MS + 1_000]));
  const faultChance = random.pick([0.05, 0.15, 0.4]);
  for (let step = 0; step < STEPS; step++) {
    for (const workload of workloads) workload.step();
    // Sleep only briefly, so that the programs are often still busy when the next fault or operation begins.
    await mesh.sleep(random.length(300));
    if (random.chance(faultChance) && (plan.isWild || !hasOpenFault(world))) faults.step();
    faults.damage();
    await mesh.sleep(random.int(random.pick([1, 1, 100, 1_000, 3_000, 12_000])));
  }
  world.log("the faults are over");
  world.phase = "healed";
  faults.heal();
  rejoin?.();
  for (const machine of mesh.machines) world.start(machine);
  await mesh.sleep(2 * RECOVERY_MS);
  for (const workload of workloads) await workload.finish();
  world.phase = "over";
  await Promise.all(world.nodes.map((node) => Promise.race([world.stop(node), node.ended])));
  await mesh.sleep(1);
}

/** Returns a function that ends the split. */
function splitOff({ mesh, history }: World, name: string): () => void {
  const end = history.begin("split", undefined, [name]);
  mesh.split(name);
  return () => {
    mesh.heal();
    end();
  };
}

const hasOpenFault = ({ history, nowMs }: World): boolean => history.since(nowMs).some(({ toMs }) => toMs > nowMs);

/**
 * Passes unhandled rejections to `onRejection` while `run` runs. Such a rejection would end a real node, but here it
 * must not end the process or fail an unrelated test.
 */
export async function catchingRejections(
  onRejection: (error: unknown) => void,
  run: () => Promise<void>,
): Promise<void> {
  const others = process.listeners("unhandledRejection");
  process.removeAllListeners("unhandledRejection").on("unhandledRejection", onRejection);
  try {
    await run();
  } finally {
    process.off("unhandledRejection", onRejection);
    for (const listener of others) process.on("unhandledRejection", listener);
  }
}

export const stackOf = (error: unknown): string => (error as Error).stack?.split("\n", 4).join(" ") ?? String(error);
