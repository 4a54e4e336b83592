/**
 * Waits until the cluster has converged: every node answers, and its own directory lists exactly the members that it should. The console
 * asks the nodes over the mesh, and this file polls the console.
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
      // The console may be restarting, so only the deadline ends the wait.
      missing = [`the console: ${error instanceof Error ? error.message : String(error)}`];
    }
    if (now() >= deadline) return { kind: "timeout", missing } as const;
    await sleep(CONVERGE_POLL_MS);
  }
  return { kind: "stopped" } as const;
}

/** Names the nodes that do not answer, that another node does not list, or that list a node that they should not. */
export function missingNodeNames({ unanswered, missing, unexpected, live }: Convergence, expected: number): string[] {
  const names = new Set([
    ...unanswered.map(({ name }) => name),
    ...missing.flatMap(({ lacks }) => lacks),
    ...unexpected.map(({ at }) => at),
  ]);
  if (names.size === 0 && live < expected) names.add(`${expected - live} of ${expected} nodes that no directory lists`);
  return [...names].sort();
}
