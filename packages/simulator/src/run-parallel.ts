/**
 * Runs scenarios on worker threads, one per core, and reports each result as it comes. Each scenario is deterministic,
 * so the number of threads only changes the order of the results.
 */
import { availableParallelism } from "node:os";
import { Worker } from "node:worker_threads";
import type { ScenarioResult, ScenarioTask } from "./scenarios/tasks.js";

/**
 * Enlarges V8's young generation, because a simulation creates much short-lived garbage. With the default size, garbage
 * collection takes a seventh of the time.
 */
const LIMITS = { maxYoungGenerationSizeMb: 192 } as const;

interface Outcome {
  readonly result?: ScenarioResult;
  /** The stack trace if the scenario threw. */
  readonly error?: string;
  readonly tookMs: number;
}

export interface FinishedScenario extends Outcome {
  readonly task: ScenarioTask;
}

/** Resolves with all results, in the order of `tasks`. Uses one worker per core by default. */
export async function runParallel(
  tasks: readonly ScenarioTask[],
  onFinished: (finished: FinishedScenario) => void = () => {},
  workers: number = availableParallelism(),
): Promise<FinishedScenario[]> {
  const finished: FinishedScenario[] = [];
  let next = 0;
  const runOne = () =>
    new Promise<void>((resolve, reject) => {
      const worker = new Worker(new URL("./worker.js", import.meta.url), { resourceLimits: LIMITS });
      const feed = () => {
        const number = next++;
        const task = tasks[number];
        if (task === undefined) void worker.terminate().then(() => resolve());
        else worker.postMessage({ number, task });
      };
      worker.on("error", reject);
      worker.on("message", ({ number, ...outcome }: Outcome & { readonly number: number }) => {
        const entry = { task: tasks[number]!, ...outcome };
        finished[number] = entry;
        onFinished(entry);
        feed();
      });
      feed();
    });
  await Promise.all(Array.from({ length: Math.min(workers, tasks.length) }, runOne));
  return finished;
}
