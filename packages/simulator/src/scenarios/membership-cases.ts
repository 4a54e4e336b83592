/**
 * Defines the cases of the membership scenario (membership.ts). Each case applies one kind of event, such as a crash or
 * a split, to a stable mesh, and measures the effect.
 */
import { refreshIntervalMs } from "@meshwork/protocol";
import { stepUntil } from "../core/times.js";
import { untilWhole } from "../measure/divergent.js";
import { Histogram } from "../measure/histogram.js";
import type { Stage } from "./membership-stage.js";

const CRASHES = 10;
/**
 * How long the mesh is observed after a crash and after a restart. The nodes are required to notice a crash or a
 * restart within a third of this time.
 */
const AFTER_CRASH_MS = 15_000;
const AFTER_RETURN_MS = 15_000;
const MASS_SHARE = 0.3;
const AFTER_MASS_MS = 90_000;
const NEWCOMERS = 5;
const NEWCOMER_LIMIT_MS = 10_000;
const KNOWN_LOOK_MS = 50;
const IDLE_MS = 600_000;
const ORDINARY = { loss: 0.01, jitterMs: 20, freezeMs: 2_000, freezeEveryMs: 600_000 } as const;
/**
 * The conditions of a bad network. Nodes freeze ten times as often as in `ORDINARY`, so one simulated hour has as many
 * freezes as ten ordinary hours.
 */
const BAD = { loss: 0.1, jitterMs: 200, freezeMs: 2_000, freezeEveryMs: 60_000 } as const;
const SPLIT_MS = 600_000;
const HEAL_LIMIT_MS = 120_000;

const NO_TIMES = new Histogram().data();

/**
 * The default values of the results that only some test cases of the membership simulation measure. Each case overrides
 * the fields that it measures. membership.ts adds the results that are common to all cases. All results are plain data,
 * so that a worker thread can send them.
 */
export const NO_FINDINGS = {
  /**
   * The crash cases measure how long survivors take to learn of a death. `everywhereMs` has one time per death, for the
   * slowest survivor. `detections` has one time for each death and survivor.
   */
  everywhereMs: NO_TIMES,
  detections: NO_TIMES,
  floodsPerDeath: [] as readonly number[],
  /**
   * `completeMs` is the time from when a new node gets its first neighbour until its directory lists the whole mesh.
   * `knownMs` is the time from the new node's start until every directory lists that node.
   */
  completeMs: NO_TIMES,
  knownMs: NO_TIMES,
  /**
   * The time from the end of a split until the graph of gossip neighbours is connected and all directories are equal.
   */
  healedMs: NO_TIMES,
  /** Application bytes sent and received, per node and second. */
  bytesPerNodeSecond: undefined as number | undefined,
  bytesByKind: {} as Readonly<Record<string, number>>,
  /**
   * The cases `ordinary-network` and `bad-network` count how often nodes froze (`freezes`), and how many live nodes
   * were declared dead (`mistakes`). `absencesMs` measures how long those nodes were missing from directories.
   */
  freezes: 0,
  mistakes: 0,
  absencesMs: NO_TIMES,
};
export type CaseFindings = Partial<typeof NO_FINDINGS>;

export type MembershipCase =
  | "crash"
  | "mass-crash"
  | "ordinary-network"
  | "bad-network"
  | "split-half"
  | "split-one"
  | "newcomer"
  | "idle";

export const CASES: Readonly<Record<MembershipCase, (stage: Stage) => CaseFindings>> = {
  crash,
  "mass-crash": massCrash,
  "ordinary-network": (stage) => network(stage, ORDINARY),
  "bad-network": (stage) => network(stage, BAD),
  "split-half": (stage) => split(stage, Math.floor(stage.nodes / 2)),
  "split-one": (stage) => split(stage, Math.max(1, Math.round(stage.nodes / 100))),
  newcomer,
  idle,
};

/**
 * Measures the traffic of an idle mesh. In a newly booted mesh, all nodes refresh their records at about the same time,
 * so the measurement must cover whole refresh intervals. In a long-running mesh (`longUp`), the refreshes are spread
 * evenly, and ten minutes are enough.
 */
function idle(stage: Stage): CaseFindings {
  const periodMs = refreshIntervalMs(stage.nodes);
  return stage.traffic(stage.longUp ? IDLE_MS : Math.ceil(IDLE_MS / periodMs) * periodMs);
}

/** Kills nodes one after another, and restarts them. */
function crash(stage: Stage): CaseFindings {
  for (let count = 0; count < CRASHES; count++) {
    const victims = stage.pickMembers(1);
    stage.watch.kill(victims);
    stage.runFor(AFTER_CRASH_MS);
    for (const victim of victims) stage.cluster.boot(victim, stage.pickMembers(3));
    stage.runFor(AFTER_RETURN_MS);
  }
  return deaths(stage);
}

function deaths({ watch }: Stage): CaseFindings {
  return {
    everywhereMs: watch.everywhere().data(),
    detections: watch.detections().data(),
    floodsPerDeath: watch.floodsPerDeath(),
  };
}

function massCrash(stage: Stage): CaseFindings {
  stage.watch.kill(stage.pickMembers(Math.round(stage.nodes * MASS_SHARE)));
  stage.runFor(AFTER_MASS_MS);
  return deaths(stage);
}

/** Runs the mesh with packet loss, jitter and short process freezes, by default for an hour. No node is killed. */
function network(stage: Stage, conditions: typeof ORDINARY | typeof BAD): CaseFindings {
  const { loss, jitterMs, freezeMs, freezeEveryMs } = conditions;
  const { cluster, watch, networkMs } = stage;
  const { world, network } = cluster;
  network.paths.loss = loss;
  network.paths.jitterMs = jitterMs;
  const endMs = world.nowMs + networkMs;
  let freezes = 0;
  const freeze = (index: number) => {
    if (world.nowMs >= endMs) return;
    freezes++;
    network.freeze(index);
    world.after(freezeMs, () => network.thaw(index));
    world.after(freezeEveryMs, () => freeze(index));
  };
  for (const index of stage.indexes()) world.after(world.random.between(0, freezeEveryMs), () => freeze(index));
  const traffic = stage.traffic(networkMs);
  network.paths.healAll();
  stage.runFor(AFTER_MASS_MS);
  return { ...traffic, freezes, mistakes: watch.mistakes, absencesMs: watch.absencesMs.data() };
}

/**
 * Cuts `minority` members off from all other members for `SPLIT_MS`, and then measures how long the mesh takes to heal.
 */
function split(stage: Stage, minority: number): CaseFindings {
  const apart = new Set(stage.pickMembers(minority));
  const { paths } = stage.cluster.network;
  paths.partition((host) => (apart.has(host) ? 1 : 0));
  stage.runFor(SPLIT_MS);
  paths.endPartition();
  const healedMs = new Histogram();
  healedMs.add(untilWhole(stage.cluster, HEAL_LIMIT_MS) ?? Number.POSITIVE_INFINITY);
  return { healedMs: healedMs.data() };
}

/** Adds new hosts one after another. */
function newcomer(stage: Stage): CaseFindings {
  const { cluster } = stage;
  const { world } = cluster;
  const completeMs = new Histogram();
  const knownMs = new Histogram();
  for (let count = 0; count < NEWCOMERS; count++) {
    const contacts = stage.pickMembers(1);
    const index = cluster.addHosts(1);
    let firstNeighborAtMs: number | undefined;
    cluster.watch.neighborUp = (node) => {
      if (node === index) firstNeighborAtMs ??= world.nowMs;
    };
    const startMs = world.nowMs;
    const node = cluster.boot(index, contacts);
    const everybody = cluster.running();
    const isComplete = () => node.membership!.directory.size === cluster.members().length;
    const isKnown = () => everybody.every(({ membership }) => membership!.directory.versionOf(node.id) !== undefined);
    if (world.runFor(NEWCOMER_LIMIT_MS, isComplete) && firstNeighborAtMs !== undefined) {
      completeMs.add(world.nowMs - firstNeighborAtMs);
    } else completeMs.missing++;
    const limits = { stepMs: KNOWN_LOOK_MS, limitMs: NEWCOMER_LIMIT_MS };
    if (stepUntil(world, isKnown, limits) === undefined) knownMs.missing++;
    else knownMs.add(world.nowMs - startMs);
    stage.runFor(NEWCOMER_LIMIT_MS);
  }
  return { completeMs: completeMs.data(), knownMs: knownMs.data() };
}
