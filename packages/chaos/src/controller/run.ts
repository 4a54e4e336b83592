/**
 * Holds one chaos run on a running cluster: the faults that are planned, the run's progress, and the verdict on each
 * fault. `ChaosController` owns the runs, and keeps at most `MAX_RUNS` of them.
 */

import { monotonicMs } from "../clock.js";
import type { Step, Verdict } from "../judge/judge.js";
import type { Due, Plan } from "../spec/spec.js";

export interface RunOrder {
  readonly plans: readonly Plan[];
  readonly seed: number;
  readonly blind: boolean;
}

/** A chaos run, in the form in which the console's API returns it. The API's schema `ChaosRun` explains the fields. */
export type RunView = ReturnType<ChaosRun["view"]>;

/** The fault that is in progress. In the phase `waiting`, this is the fault that comes next. */
interface Current {
  readonly due: Due;
  phase: Exclude<Step["kind"], "known"> | "waiting";
  targets: readonly string[];
  sinceMs: number | null;
  withinMs: number | null;
  witnesses: number;
  readonly known: { readonly name: string; readonly waitedMs: number | null }[];
}

export class ChaosRun {
  readonly id: number;
  readonly order: RunOrder;
  readonly verdicts: Verdict[] = [];
  readonly stopping = new AbortController();
  /** Aborting this controller reverts the active fault at once. */
  hurry = new AbortController();
  readonly #startedAtMs = monotonicMs();
  #endedAtMs: number | null = null;
  /** Why the run could not continue. */
  #error: { readonly code: string; readonly message: string } | null = null;
  #current: Current | null = null;

  constructor(id: number, order: RunOrder) {
    this.id = id;
    this.order = order;
  }

  get isOver(): boolean {
    return this.#endedAtMs !== null;
  }

  /**
   * The number of results that this run stores: one verdict per fault, and one detection time per node that watched the
   * fault. The controller limits the total over all stored runs.
   */
  get size(): number {
    return this.verdicts.reduce((sum, { witnesses = [] }) => sum + 1 + witnesses.length, 0);
  }

  /**
   * Makes `due` the current fault. `phase` says whether the run is preparing the fault or still waiting for its time.
   */
  begin(due: Due, phase: "preparing" | "waiting"): void {
    this.hurry = new AbortController();
    this.#current = { due, phase, targets: [], sinceMs: null, withinMs: null, witnesses: 0, known: [] };
  }

  step(step: Step): void {
    const current = this.#current;
    if (current === null) return;
    if (step.kind === "known") {
      current.known.push({ name: step.witness, waitedMs: step.waitedMs });
      return;
    }
    current.phase = step.kind;
    if (step.kind === "injecting") {
      current.targets = step.targets.map(({ name }) => name);
      current.witnesses = step.witnesses.length;
    } else if (step.kind === "watching") {
      current.sinceMs = step.sinceMs;
      current.withinMs = step.withinMs;
    }
  }

  end(error: { readonly code: string; readonly message: string } | null = null): void {
    this.#error = error;
    this.#current = null;
    this.#endedAtMs = monotonicMs();
  }

  view() {
    const { plans, seed, blind } = this.order;
    const nowMs = monotonicMs();
    return {
      id: this.id,
      state: this.#state(),
      specs: plans.map(({ fault, target = null, forMs, everyMs, rounds }) => {
        return { action: fault.name, selector: target, durationMs: forMs, everyMs, rounds };
      }),
      total: plans.reduce((sum, { rounds }) => sum + rounds, 0),
      seed,
      blind,
      ageMs: nowMs - this.#startedAtMs,
      tookMs: this.#endedAtMs === null ? null : this.#endedAtMs - this.#startedAtMs,
      current: this.#current && currentView(this.#current, nowMs),
      verdicts: this.verdicts,
      counts: { passed: this.#count("passed"), failed: this.#count("failed"), skipped: this.#count("skipped") },
      error: this.#error,
    };
  }

  #state(): "running" | "stopping" | "done" | "stopped" | "failed" {
    const stopped = this.stopping.signal.aborted;
    if (!this.isOver) return stopped ? "stopping" : "running";
    return this.#error !== null ? "failed" : stopped ? "stopped" : "done";
  }

  #count(outcome: Verdict["outcome"]): number {
    return this.verdicts.filter((verdict) => verdict.outcome === outcome).length;
  }
}

function currentView({ due, sinceMs, ...current }: Current, nowMs: number) {
  const { plan, round } = due;
  const elapsedMs = sinceMs === null ? null : nowMs - sinceMs;
  return { fault: plan.fault.name, round, rounds: plan.rounds, elapsedMs, ...current };
}
