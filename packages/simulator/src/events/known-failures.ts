/**
 * Lists the unfixed bugs that the simulator's random runs find. If a run finds a violation whose kind is listed in an
 * entry's `verdicts`, the run still passes. Remove an entry when you fix its bug. `seed` is the random seed of a run
 * that showed the bug when the entry was added.
 */
import type { Finding, Verdict } from "./findings.js";
import type { Plan } from "./plan.js";

interface KnownFailure {
  readonly fault: string;
  readonly seed: number;
  readonly verdicts: readonly Verdict[];
  /** Returns whether a simulator run with these settings (`plan`) can trigger the bug. */
  readonly needs?: (plan: Plan) => boolean;
}

const KNOWN_FAILURES: readonly KnownFailure[] = [];

export const isKnown = ({ verdict }: Finding, plan: Plan): boolean =>
  KNOWN_FAILURES.some(({ verdicts, needs }) => verdicts.includes(verdict) && needs?.(plan) !== false);
