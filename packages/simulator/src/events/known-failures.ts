/**
 * The faults that random schedules find in today's code. A finding with one of their verdicts does not fail a schedule.
 * Remove an entry when you repair its fault. `seed` names a schedule that showed the fault when it was listed.
 */
import type { Finding, Verdict } from "./findings.js";
import type { Plan } from "./plan.js";

interface KnownFailure {
  readonly fault: string;
  readonly seed: number;
  readonly verdicts: readonly Verdict[];
  /** Only schedules with such a plan can show the fault. */
  readonly needs?: (plan: Plan) => boolean;
}

const KNOWN_FAILURES: readonly KnownFailure[] = [];

export const isKnown = ({ verdict }: Finding, plan: Plan): boolean =>
  KNOWN_FAILURES.some(({ verdicts, needs }) => verdicts.includes(verdict) && needs?.(plan) !== false);
