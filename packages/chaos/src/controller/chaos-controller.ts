/**
 * Injects faults into a cluster that was started with `mesh up --chaos`. The controller lists the possible faults, runs
 * one set of faults at a time and keeps the last results.
 *
 * 1. A fault can hit only the launcher's processes, and only those that run exactly one node.
 * 2. Every fault is reverted, even if the run is stopped or fails, or `close` is called. If the controller's process
 *    dies, the launcher reverts the fault.
 * 3. The controller keeps at most `MAX_RUNS` runs with at most `MAX_LINES` verdicts and detection times in total. It
 *    drops the oldest run first.
 *
 * The console's process owns the controller.
 */
import { randomInt } from "node:crypto";
import { Random } from "@meshwork/protocol/testing";
import { Cluster } from "../cluster/cluster.js";
import { type ChaosEnvironment, isNode, type Processes } from "../cluster/owner.js";
import { type ChaosSpan, judge, skipped, type Verdict } from "../judge/judge.js";
import { fitsTarget, stageOf } from "../judge/targets.js";
import { type ChaosSpec, type Due, type Plan, planOf, timetable, yieldWhenDue } from "../spec/spec.js";
import { abilitiesOf, type FaultCard, faultCards } from "./applicable.js";
import { ChaosRun, type RunView } from "./run.js";

const MAX_RUNS = 20;
/**
 * Limits the total size of the chaos runs that the controller remembers. The size is counted in lines. Each fault's
 * result is one line, plus one line for each node's time to detect the fault. A line takes about 60 bytes in the API. A
 * run of 200 faults in a cluster of 18 nodes has about 2,000 lines.
 */
const MAX_LINES = 10_000;

export interface ChaosEvent {
  readonly severity: "info" | "warn" | "error";
  readonly kind: `chaos.${"injected" | "detected" | "reverted" | "verdict" | "ended"}`;
  readonly node: string | null;
  readonly mesh: string | null;
  readonly message: string;
}

/** The faults and options of a chaos run. If `seed` is undefined, a random seed is used. */
export interface ChaosRequest {
  readonly specs: readonly ChaosSpec[];
  readonly seed: number | undefined;
  readonly blind: boolean;
}

export interface ChaosControllerOptions {
  readonly processes: Processes;
  readonly environment: ChaosEnvironment;
  /**
   * The directory that contains the sockets through which the controller talks to the nodes' processes. See places.ts.
   */
  readonly directory: string;
  readonly span?: ChaosSpan;
  /** The nodes that the launcher had to restore, because the previous controller died during a fault. */
  readonly undone?: readonly string[];
}

export class ChaosController {
  readonly #options: ChaosControllerOptions;
  readonly #listeners = new Set<(event: ChaosEvent) => void>();
  readonly #undone: string[];
  /** The stored runs, with the newest run last. */
  #runs: ChaosRun[] = [];
  #nextId = 1;
  #changes = 0;
  readonly #acting = new Set<ChaosRun>();
  #working: Promise<void> = Promise.resolve();

  constructor(options: ChaosControllerOptions) {
    this.#options = options;
    this.#undone = [...(options.undone ?? [])];
  }

  /** Number of faults that are active now. */
  running(): number {
    return this.#acting.size;
  }

  /**
   * Returns a counter that increases whenever the reported state of a chaos run (`RunView`) changes. The mere passing
   * of time does not count as a change.
   */
  changes(): number {
    return this.#changes;
  }

  async faults(): Promise<readonly FaultCard[]> {
    return faultCards(await this.#options.processes.list(), this.#options.environment);
  }

  /** Whether the cluster has a node that matches `wanted`. */
  async hasTarget(wanted: string): Promise<boolean> {
    return (await this.#options.processes.list()).some((node) => isNode(node) && fitsTarget(node, wanted));
  }

  /** The unfinished run, if any. */
  current(): RunView | undefined {
    return this.#current()?.view();
  }

  /** All runs, newest first, including the unfinished one. */
  runs(): readonly RunView[] {
    return this.#runs.map((run) => run.view()).reverse();
  }

  run(id: number): RunView | undefined {
    return this.#find(id)?.view();
  }

  /**
   * Starts a chaos run. Returns undefined if another run is unfinished. Throws MESH_E_NO_SUCH_FAULT or
   * MESH_E_BAD_OPTION for an invalid request.
   */
  start({ specs, seed, blind }: ChaosRequest): RunView | undefined {
    const plans = specs.map(planOf);
    if (this.#current() !== undefined) return undefined;
    const run = new ChaosRun(this.#nextId, { plans, blind, seed: seed ?? randomInt(2 ** 32) });
    this.#nextId += 1;
    this.#runs.push(run);
    this.#changes += 1;
    this.#trim();
    this.#working = this.#work(run);
    return run.view();
  }

  /**
   * Reverts the active fault at once. The run continues with its next fault. Returns undefined if no run has this id.
   */
  revertNow(id: number): RunView | undefined {
    const run = this.#find(id);
    this.#changes += 1;
    run?.hurry.abort();
    return run?.view();
  }

  /** Reverts the active fault and ends the run. Resolves when both are done. */
  async stop(id: number): Promise<RunView | undefined> {
    const run = this.#find(id);
    if (run === undefined) return undefined;
    if (!run.isOver) {
      this.#changes += 1;
      run.stopping.abort();
      await this.#working;
    }
    return run.view();
  }

  onEvent(listener: (event: ChaosEvent) => void): () => void {
    this.#listeners.add(listener);
    for (const name of this.#undone.splice(0)) {
      const message = `the console ended during a fault; the launcher restored ${name}`;
      this.#tell({ severity: "warn", kind: "chaos.reverted", ...subject(name), message });
    }
    return () => this.#listeners.delete(listener);
  }

  sizes(): Readonly<Record<string, number>> {
    return { chaosRuns: this.#runs.length, chaosLines: this.#lines() };
  }

  async close(): Promise<void> {
    this.#current()?.stopping.abort();
    await this.#working;
  }

  #current(): ChaosRun | undefined {
    const last = this.#runs.at(-1);
    return last?.isOver === false ? last : undefined;
  }

  #find(id: number): ChaosRun | undefined {
    return this.#runs.find((run) => run.id === id);
  }

  #lines(): number {
    return this.#runs.reduce((sum, run) => sum + run.size, 0);
  }

  #trim(): void {
    while (this.#runs.length > MAX_RUNS || (this.#runs.length > 1 && this.#lines() > MAX_LINES)) this.#runs.shift();
  }

  async #work(run: ChaosRun): Promise<void> {
    const { processes, environment, directory } = this.#options;
    let cluster: Cluster | undefined;
    try {
      const cards = new Map((await this.faults()).map((card) => [card.name, card]));
      cluster = await Cluster.open(processes, environment, directory);
      const random = new Random(run.order.seed);
      const waiting = (next: Due) => {
        this.#changes += 1;
        run.begin(next, "waiting");
      };
      for await (const due of yieldWhenDue(timetable(run.order.plans), run.stopping.signal, waiting)) {
        run.begin(due, "preparing");
        const { plan } = due;
        const obstacle = cards.get(plan.fault.name)?.obstacle ?? null;
        const verdict =
          obstacle === null ? await this.#judge(run, plan, cluster, random) : skipped(plan.fault, obstacle);
        // Give the nodes their normal disks and clocks back, even if the fault was aborted before its injection.
        // Preparing the fault may already have given the target node a small disk or a fake clock.
        if (obstacle === null) await environment.release();
        run.verdicts.push(verdict);
        this.#tellVerdict(verdict);
      }
      run.end();
    } catch (error) {
      const { code, message } = error as { code?: unknown; message?: unknown };
      run.end({ code: typeof code === "string" ? code : "MESH_E_AGENT", message: String(message) });
    } finally {
      cluster?.close();
      this.#trim();
      this.#tellEnd(run);
    }
  }

  #judge(run: ChaosRun, plan: Plan, cluster: Cluster, random: Random): Promise<Verdict> {
    return judge(plan.fault, {
      abilities: abilitiesOf(this.#options.environment),
      stage: stageOf(cluster, random, plan.target),
      forMs: plan.forMs,
      blind: run.order.blind,
      signal: run.stopping.signal,
      hurry: run.hurry.signal,
      onStep: (step) => {
        this.#changes += 1;
        run.step(step);
      },
      span: (name, about, work) => this.#timed(run, name, about, work),
    });
  }

  async #timed<T>(
    run: ChaosRun,
    name: Parameters<ChaosSpan>[0],
    about: Parameters<ChaosSpan>[1],
    work: () => Promise<T>,
  ): Promise<T> {
    if (name === "injected") this.#acting.add(run);
    try {
      const { span } = this.#options;
      const result = span === undefined ? await work() : await span(name, about, work);
      this.#tellDone(run, name, about);
      return result;
    } finally {
      if (name === "reverted") this.#acting.delete(run);
    }
  }

  #tellDone(run: ChaosRun, name: Parameters<ChaosSpan>[0], { fault, targets }: Parameters<ChaosSpan>[1]): void {
    if (name === "detected") {
      const { known = [], witnesses = 0 } = run.view().current ?? {};
      const waits = known.flatMap(({ waitedMs }) => (waitedMs === null ? [] : [waitedMs]));
      const after = waits.length === 0 ? "" : `, the last after ${(Math.max(...waits) / 1_000).toFixed(1)} s`;
      const message = `${fault}: detected by ${waits.length} of ${witnesses} witnesses${after}`;
      this.#tell({ severity: "info", kind: "chaos.detected", ...subject(targets[0]), message });
      return;
    }
    const severity = name === "injected" ? "warn" : "info";
    for (const target of targets) {
      const message = name === "injected" ? `${fault} injected into ${target}` : `${fault} reverted on ${target}`;
      this.#tell({ severity, kind: `chaos.${name}`, ...subject(target), message });
    }
  }

  #tellVerdict({ fault, outcome, reasons, targets }: Verdict): void {
    const severity = outcome === "failed" ? "error" : "info";
    const message = `${fault} ${outcome}${reasons.length === 0 ? "" : `: ${reasons.join("; ")}`}`;
    this.#tell({ severity, kind: "chaos.verdict", ...subject(targets[0]), message });
  }

  #tellEnd(run: ChaosRun): void {
    const { id, state, counts, error } = run.view();
    const figures = `${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`;
    const message = `chaos run ${id} ${state}: ${error === null ? figures : error.message}`;
    this.#tell({ severity: error === null ? "info" : "error", kind: "chaos.ended", node: null, mesh: null, message });
  }

  #tell(event: ChaosEvent): void {
    this.#changes += 1;
    for (const listener of [...this.#listeners]) listener(event);
  }
}

function subject(name: string | undefined): { readonly node: string | null; readonly mesh: string | null } {
  return { node: name ?? null, mesh: name?.split(".")[0] ?? null };
}
