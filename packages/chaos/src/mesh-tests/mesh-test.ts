/** The interface of a test in `mesh test`. */
import type { SoakCluster } from "../soak/cluster.js";

export interface MeshTest {
  readonly name: string;
  readonly checks: string;
  /** How long the test usually takes on two otherwise idle cores. */
  readonly expectedMs: number;
  /** Resolves with a one-line summary of what was measured. Throws `CheckFailed` if a check fails. */
  readonly run: (stage: TestStage) => Promise<string>;
}

export interface TestStage {
  /** Seed of all random choices. */
  readonly seed: number;
  readonly signal: AbortSignal;
  readonly progress: (text: string) => void;
  /** Starts the same kind of cluster that `mesh soak` uses. Call the cluster's `close` to end its processes. */
  readonly launch: (signal: AbortSignal) => Promise<SoakCluster>;
}

/** The error that a mesh test throws when checks fail. `problems` has one message for each failed check. */
export class CheckFailed extends Error {
  readonly problems: readonly string[];

  constructor(problems: readonly string[]) {
    super(problems.join("; "));
    this.name = "CheckFailed";
    this.problems = problems;
  }
}

const MAX_PROBLEMS = 10;

/** Throws `CheckFailed` if there are problems. */
export function expectNone(problems: readonly string[]): void {
  if (problems.length > 0) throw new CheckFailed(problems.slice(0, MAX_PROBLEMS));
}
