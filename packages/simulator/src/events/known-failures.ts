/**
 * Lists the known bugs that random schedules find in the current code. A violation that matches an entry's `verdicts`
 * does not fail a schedule. Remove an entry when you fix its bug. `seed` identifies a schedule that showed the bug when
 * the entry was added.
 */
import type { Finding, Verdict } from "./findings.js";
import type { Plan } from "./plan.js";

interface KnownFailure {
  readonly fault: string;
  readonly seed: number;
  readonly verdicts: readonly Verdict[];
  /** Returns whether a schedule with this plan can trigger the bug. */
  readonly needs?: (plan: Plan) => boolean;
}

const KNOWN_FAILURES: readonly KnownFailure[] = [];

export const isKnown = ({ verdict }: Finding, plan: Plan): boolean =>
  KNOWN_FAILURES.some(({ verdicts, needs }) => verdicts.includes(verdict) && needs?.(plan) !== false);
