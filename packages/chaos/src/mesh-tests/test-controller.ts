/**
 * Runs mesh tests for the console, one run at a time, and keeps the results. The tests run in a separate process, so
 * that starting, flooding and killing nodes cannot disturb the console.
 *
 * The console's process owns the controller; `close` ends the current run. The controller keeps the newest `MAX_RUNS`
 * runs.
 */
import { randomInt } from "node:crypto";
import { MESH_TESTS } from "./index.js";
import type { TestResult } from "./run.js";

const MAX_RUNS = 20;
/** At most this many progress lines are kept for the current test. */
const MAX_PROGRESS = 8;

/** The kinds of message that the test process sends, listed in the order in which they occur. */
export type TestMessage =
  | { readonly kind: "started"; readonly test: string }
  | { readonly kind: "progress"; readonly test: string; readonly text: string }
  | { readonly kind: "result"; readonly result: TestResult }
  | { readonly kind: "done" };

export interface TestProcess {
  /** Asks the process that runs the tests to stop everything that it has started, and then to exit. */
  stop(): void;
  /**
   * Resolves when the process that runs the tests has ended. The value is undefined if the process had reported that it
   * was done, and otherwise says why it ended early.
   */
  readonly ended: Promise<string | undefined>;
}

export type StartTests = (
  order: { readonly tests: readonly string[]; readonly seed: number },
  onMessage: (message: TestMessage) => void,
) => TestProcess;

/** A test run as the console's API returns it. The API's schema `TestRun` explains the fields. */
export type TestRunView = ReturnType<typeof viewOf>;

interface Run {
  readonly id: number;
  readonly tests: readonly string[];
  readonly seed: number;
  readonly startedAtMs: number;
  readonly results: TestResult[];
  process?: TestProcess;
  stopped: boolean;
  endedAtMs?: number;
  error: string | null;
  current?: { readonly test: string; readonly sinceMs: number; progress: string[] };
}

export class TestController {
  readonly #start: StartTests;
  #runs: Run[] = [];
  #nextId = 1;
  #changes = 0;

  constructor(start: StartTests) {
    this.#start = start;
  }

  /**
   * Returns a counter that increases whenever the data of a test run changes. Changes of elapsed times do not count.
   */
  changes(): number {
    return this.#changes;
  }

  tests() {
    return MESH_TESTS.map(({ name, checks, expectedMs }) => ({ name, checks, expectedMs }));
  }

  /** All runs, newest first. */
  runs(): readonly TestRunView[] {
    return this.#runs.map(viewOf).reverse();
  }

  run(id: number): TestRunView | undefined {
    const run = this.#find(id);
    return run && viewOf(run);
  }

  /** Returns the first of `names` that is not the name of a test. */
  stranger(names: readonly string[]): string | undefined {
    return names.find((name) => !MESH_TESTS.some((test) => test.name === name));
  }

  /**
   * Starts the named tests, or all tests if `names` is empty. Each test runs once, in the order in which `MESH_TESTS`
   * lists the tests. Returns undefined if another run is unfinished.
   */
  start(names: readonly string[], seed = randomInt(2 ** 32)): TestRunView | undefined {
    const last = this.#runs.at(-1);
    if (last !== undefined && last.endedAtMs === undefined) return undefined;
    const tests = MESH_TESTS.map(({ name }) => name).filter((name) => names.length === 0 || names.includes(name));
    const startedAtMs = performance.now();
    const run: Run = { id: this.#nextId++, tests, seed, startedAtMs, results: [], stopped: false, error: null };
    this.#runs = [...this.#runs, run].slice(-MAX_RUNS);
    this.#changes += 1;
    run.process = this.#start({ tests, seed }, (message) => {
      note(run, message);
      this.#changes += 1;
    });
    void run.process.ended.then((reason) => {
      run.endedAtMs = performance.now();
      delete run.current;
      if (!run.stopped && reason !== undefined) run.error = reason;
      this.#changes += 1;
    });
    return viewOf(run);
  }

  /** Stops a run, and resolves when it is over. Returns undefined if no run has this id. */
  async stop(id: number): Promise<TestRunView | undefined> {
    const run = this.#find(id);
    if (run === undefined) return undefined;
    await this.#end(run);
    return viewOf(run);
  }

  sizes(): Readonly<Record<string, number>> {
    return { testRuns: this.#runs.length };
  }

  async close(): Promise<void> {
    const last = this.#runs.at(-1);
    if (last !== undefined) await this.#end(last);
  }

  async #end(run: Run): Promise<void> {
    if (run.endedAtMs !== undefined) return;
    run.stopped = true;
    this.#changes += 1;
    run.process?.stop();
    await run.process?.ended;
  }

  #find(id: number): Run | undefined {
    return this.#runs.find((run) => run.id === id);
  }
}

function note(run: Run, message: TestMessage): void {
  if (message.kind === "started") run.current = { test: message.test, sinceMs: performance.now(), progress: [] };
  else if (message.kind === "result") run.results.push(message.result);
  else if (message.kind === "progress" && run.current !== undefined)
    run.current.progress = [...run.current.progress, message.text].slice(-MAX_PROGRESS);
}

function viewOf(run: Run) {
  const { id, tests, seed, startedAtMs, endedAtMs, results, current, error } = run;
  const nowMs = performance.now();
  const passed = results.filter(({ outcome }) => outcome === "passed").length;
  const expectedMs = MESH_TESTS.find(({ name }) => name === current?.test)?.expectedMs ?? 0;
  return {
    id,
    tests,
    seed,
    results: [...results],
    error,
    state: stateOf(run),
    ageMs: Math.round(nowMs - startedAtMs),
    tookMs: endedAtMs === undefined ? null : Math.round(endedAtMs - startedAtMs),
    current:
      current === undefined
        ? null
        : {
            test: current.test,
            elapsedMs: Math.round(nowMs - current.sinceMs),
            expectedMs,
            progress: current.progress,
          },
    counts: { passed, failed: results.length - passed },
  };
}

function stateOf({ endedAtMs, stopped, error }: Run): "running" | "stopping" | "done" | "stopped" | "failed" {
  if (endedAtMs === undefined) return stopped ? "stopping" : "running";
  if (error !== null) return "failed";
  return stopped ? "stopped" : "done";
}
