/**
 * Waits until the cluster has converged, which means that every node answers and no directory has a missing or stale
 * entry. This module polls the console, which asks the nodes over the mesh.
 */
import type { Convergence } from "@meshwork/console/api-types";

export const CONVERGE_TIMEOUT_MS = 60_000;
/** The interval between polls. Each poll asks every node once, which takes about 10 ms of CPU time with 19 nodes. */
const CONVERGE_POLL_MS = 150;

export async function awaitConvergence(options: {
  readonly expected: number;
  readonly ask: () => Promise<Convergence>;
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  readonly onWaiting?: (live: number, missing: number) => void;
  /** Returns true if the cluster is being stopped, which ends the wait. */
  readonly isStopping?: () => boolean;
}) {
  const { expected, ask, now, sleep, onWaiting, isStopping = () => false } = options;
  const deadline = now() + CONVERGE_TIMEOUT_MS;
  let missing: string[] = [];
  while (!isStopping()) {
    try {
      const answer = await ask();
      if (answer.converged && answer.live >= expected) return { kind: "converged", live: answer.live } as const;
      missing = missingNodeNames(answer, expected);
      if (!isStopping()) onWaiting?.(answer.live, missing.length);
    } catch (error) {
      // Keep polling after an error, because the console may just be restarting.
      missing = [`the console: ${error instanceof Error ? error.message : String(error)}`];
    }
    if (now() >= deadline) return { kind: "timeout", missing } as const;
    await sleep(CONVERGE_POLL_MS);
  }
  return { kind: "stopped" } as const;
}

/**
 * Returns the names of the nodes that prevent convergence. Each of them does not answer, is missing from some
 * directory, or has a stale entry in its own directory.
 */
export function missingNodeNames({ unanswered, missing, unexpected, live }: Convergence, expected: number): string[] {
  const names = new Set([
    ...unanswered.map(({ name }) => name),
    ...missing.flatMap(({ lacks }) => lacks),
    ...unexpected.map(({ at }) => at),
  ]);
  if (names.size === 0 && live < expected) names.add(`${expected - live} of ${expected} nodes that no directory lists`);
  return [...names].sort();
}
