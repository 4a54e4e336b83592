/**
 * Performs a chaos run from start to finish: sets up a lab (a test network of Linux network namespaces), starts a
 * cluster in it, runs one fault after the other, and removes everything. All faults share the cluster.
 *
 * Without root or network namespaces, the cluster runs on loopback. Each fault that needs a lab is then skipped, and
 * its result states the reason.
 */
import { Random } from "@meshwork/protocol/testing";
import { Cluster } from "../cluster/cluster.js";
import type { Fault } from "../faults/fault.js";
import { type Abilities, detectAbilities } from "../lab/abilities.js";
import { Lab } from "../lab/lab.js";
import { Loopback } from "../lab/loopback.js";
import { type ChaosSpec, DEFAULT_FOR_MS, planOf, timetable, yieldWhenDue } from "../spec/spec.js";
import { judge, type Verdict } from "./judge.js";
import { stageOf } from "./targets.js";

/**
 * Returns which of this machine's features a chaos run can use. The test network, called the lab, needs both network
 * namespaces and a way to cut network links. If the machine cannot cut links, the result marks namespaces as
 * unavailable too, so that all faults that need the lab are skipped. As the reason, the result says why links cannot be
 * cut.
 */
export function forLab(abilities: Abilities): Abilities {
  const { namespaces, cuts } = abilities;
  return namespaces.ok && !cuts.ok ? { ...abilities, namespaces: { ...cuts, ability: "namespaces" } } : abilities;
}

async function openGround(abilities: Abilities): Promise<{ readonly lab?: Lab; readonly loopback?: Loopback }> {
  return abilities.namespaces.ok ? { lab: await Lab.up({ abilities }) } : { loopback: await Loopback.up() };
}

export interface RunningLab extends AsyncDisposable {
  readonly cluster: Cluster;
  readonly abilities: Abilities;
  /**
   * Runs the faults of `specs`. Resolves with one verdict for each spec and round, in the order in which they were due.
   * Throws MESH_E_BAD_OPTION or MESH_E_NO_SUCH_FAULT for an invalid spec.
   */
  run(specs: ChaosSpec | readonly ChaosSpec[], options?: RunningLabOptions): Promise<readonly Verdict[]>;
  /** Removes the cluster and the lab. Resolves with a description of each resource that could not be removed. */
  down(): Promise<readonly string[]>;
}

/** These options have the same meaning as in `JudgeOptions`. */
export interface RunningLabOptions {
  readonly blind?: boolean;
  readonly patience?: number;
  readonly signal?: AbortSignal;
}

export interface RunningLabShape {
  readonly meshes?: readonly string[];
  readonly types?: Readonly<Record<string, number>>;
  readonly seed?: number;
}

/**
 * The lab for test suites. It starts a cluster once, runs specs on it and removes everything at the end.
 *
 *   await using running = await lab.up();
 *   const [verdict] = await running.run({ action: "kill-node", selector: { type: "broker" } });
 *   expect(verdict).toMatchObject({ outcome: "passed" });
 */
export const lab = {
  async up({ seed = 1, ...shape }: RunningLabShape = {}): Promise<RunningLab> {
    const abilities = forLab(detectAbilities());
    const ground = await openGround(abilities);
    const removeGround = async () => (await (ground.lab ?? ground.loopback)?.down()) ?? [];
    let cluster: Cluster;
    try {
      cluster = await Cluster.up({ lab: ground.lab, loopback: ground.loopback, ...shape, collector: true });
    } catch (error) {
      await removeGround();
      throw error;
    }
    const random = new Random(seed);
    const down = async () => {
      await cluster.down();
      return removeGround();
    };
    return {
      cluster,
      abilities,
      async run(specs, options = {}) {
        const due = timetable([specs].flat().map(planOf));
        const verdicts: Verdict[] = [];
        for await (const { plan } of yieldWhenDue(due, options.signal)) {
          const stage = stageOf(cluster, random, plan.target);
          verdicts.push(await judge(plan.fault, { ...options, abilities, stage, forMs: plan.forMs }));
        }
        return verdicts;
      },
      down,
      async [Symbol.asyncDispose]() {
        await down();
      },
    };
  },
};

interface RunOptions {
  /**
   * Whether the cluster runs in a lab, which is a test network of Linux network namespaces. If false, it runs on
   * loopback, where only process faults are possible. Default: true if the machine supports a lab.
   */
  readonly lab?: boolean;
  readonly seed?: number;
  /**
   * Tests that a chaos run is able to fail. If true, all nodes keep reporting what they saw before the fault, as if
   * they had not noticed it. The fault's result must then be `failed`.
   */
  readonly blind?: boolean;
  readonly signal?: AbortSignal;
  readonly log?: (line: string) => void;
  readonly onVerdict?: (verdict: Verdict) => void;
  /** Called after each fault, even if the cluster has not recovered. */
  readonly between?: (cluster: Cluster, signal: AbortSignal) => Promise<void>;
}

export interface SessionOptions extends RunOptions {
  /** The faults to run. The next fault is taken from the iterable when the previous fault is done. */
  readonly faults: Iterable<Fault>;
  /** Selects the target node by its name, a prefix of its name or id, or its type. */
  readonly target?: string;
  readonly forMs?: number;
}

export interface SpecOptions extends RunOptions {
  readonly specs: readonly ChaosSpec[];
}

export interface SessionReport {
  readonly seed: number;
  readonly nodes: number;
  readonly verdicts: readonly Verdict[];
  /** The resources that could not be removed after the run. */
  readonly left: readonly string[];
  readonly abilities: Abilities;
}

const WHOLE_MS = 20_000;

interface Task {
  readonly fault: Fault;
  readonly target: string | undefined;
  readonly forMs: number;
}

export function runChaos({ faults, target, forMs = DEFAULT_FOR_MS, ...options }: SessionOptions) {
  function* tasks(): Generator<Task> {
    for (const fault of faults) yield { fault, target, forMs };
  }
  return run(tasks(), options);
}

/**
 * Runs each spec's fault at its scheduled time. For an invalid spec, throws MESH_E_BAD_OPTION or MESH_E_NO_SUCH_FAULT
 * before anything is started.
 */
export async function runSpecs({ specs, ...options }: SpecOptions): Promise<SessionReport> {
  const due = timetable(specs.map(planOf));
  async function* tasks(): AsyncGenerator<Task> {
    for await (const { plan } of yieldWhenDue(due, options.signal)) yield plan;
  }
  return run(tasks(), options);
}

/**
 * Runs the fault of each task, one after the other. If a fault leaves the cluster broken, a new cluster is started, so
 * that the damage does not affect the result of the next fault.
 */
async function run(tasks: Iterable<Task> | AsyncIterable<Task>, options: RunOptions): Promise<SessionReport> {
  const { seed = Date.now() % 2 ** 32, blind = false, log = () => {}, onVerdict = () => {} } = options;
  const signal = options.signal ?? new AbortController().signal;
  const random = new Random(seed);
  const abilities = options.lab === false ? withoutLab(detectAbilities()) : forLab(detectAbilities());
  const { lab, loopback } = await openGround(abilities);
  const startCluster = async () => {
    const startedAtMs = performance.now();
    const cluster = await Cluster.up({ lab, loopback, collector: true });
    const seconds = ((performance.now() - startedAtMs) / 1_000).toFixed(1);
    log(`${cluster.nodes.length} nodes started and found each other within ${seconds} s`);
    return cluster;
  };
  const verdicts: Verdict[] = [];
  let left: readonly string[] = [];
  let cluster: Cluster | undefined;
  let nodes = 0;
  try {
    cluster = await startCluster();
    for await (const { fault, target, forMs } of tasks) {
      if (signal.aborted) break;
      const problem = await cluster.whole(WHOLE_MS);
      if (problem !== undefined) {
        log(`starting a new cluster, because ${problem}`);
        await cluster.down();
        await lab?.links.clear();
        cluster = await startCluster();
      }
      nodes = cluster.nodes.length;
      const stage = stageOf(cluster, random, target);
      const verdict = await judge(fault, { abilities, stage, forMs, blind, signal, log });
      verdicts.push(verdict);
      onVerdict(verdict);
      if (!signal.aborted) await options.between?.(cluster, signal);
    }
  } finally {
    await cluster?.down();
    left = (await (lab ?? loopback)?.down()) ?? [];
    for (const what of left) log(`could not remove ${what}`);
  }
  return { seed, nodes, verdicts, left, abilities };
}

function withoutLab(abilities: Abilities): Abilities {
  const { namespaces } = abilities;
  return { ...abilities, namespaces: { ...namespaces, ok: false, detail: "this run has no lab (--no-lab)" } };
}
