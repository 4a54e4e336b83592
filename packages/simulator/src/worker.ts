/**
 * The entry point of the worker threads that run-parallel.ts starts and owns. Each thread runs its tasks one after
 * another.
 */
import { parentPort } from "node:worker_threads";
import { runScenario, type ScenarioTask } from "./scenarios/tasks.js";

parentPort?.on("message", async ({ number, task }: { number: number; task: ScenarioTask }) => {
  const startedMs = performance.now();
  try {
    const result = await runScenario(task);
    parentPort?.postMessage({ number, result, tookMs: performance.now() - startedMs });
  } catch (error) {
    parentPort?.postMessage({ number, error: (error as Error).stack ?? String(error), tookMs: 0 });
  }
});
