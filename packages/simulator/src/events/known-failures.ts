/**
 * The faults that random schedules find in today's code. A finding with one of their verdicts does not fail a schedule.
 * Whoever repairs a fault removes its entry. `seed` names a schedule that showed the fault when it was listed.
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

const has = (fault: Plan["faults"][number]) => (plan: Plan) => plan.faults.includes(fault);

export const KNOWN_FAILURES: readonly KnownFailure[] = [
  {
    fault: "a table opens with old values, although a keeper is reachable",
    seed: 10,
    verdicts: ["tables/stale-when-opened"],
  },
  { fault: "a second retry runs nothing", seed: 31, verdicts: ["handled/not-run-again"] },
  {
    fault: "a forged header or record ends the leader's process, or stops the group",
    seed: 298,
    verdicts: ["ends/uncaught", "handled/never-ended", "cursors/skipped"],
    needs: ({ programs }) => programs.includes("forger"),
  },
  {
    fault: "a worker that leaves in order runs a job that another worker gets too",
    seed: 39,
    verdicts: ["repeats/ran-twice", "order/overlapped"],
  },
  { fault: "derive repeats results after its node has ended", seed: 50, verdicts: ["derive/result-twice"] },
  {
    fault: "a keeper does not notice that it has lost a file again",
    seed: 30,
    verdicts: ["counts/keeper-lacks", "counts/lost", "counts/wrong-status", "ends/unsettled"],
    needs: has("lost-file"),
  },
  {
    fault: 'a group from "now" misses what is appended before it finds a keeper',
    seed: 108,
    verdicts: ["handled/never-ended", "blocking/free-key-waits"],
  },
  { fault: "appendAll holds the events of a slow stream back", seed: 7, verdicts: ["counts/held-back"] },
  {
    fault: "a limit of bytes removes keys from a table in silence",
    seed: 179,
    verdicts: ["tables/differ", "tables/stale-for-ever"],
    needs: ({ tableLimits }) => tableLimits.bytes !== undefined,
  },
  {
    fault: "a program that changes the result of get changes the table",
    seed: 37,
    verdicts: ["tables/foreign-value", "tables/differ"],
  },
  { fault: "each event costs as much as its group has gaps", seed: 41, verdicts: ["bounded/long-step"] },
  { fault: "one busy key blocks all other keys", seed: 1000, verdicts: ["blocking/free-key-waits"] },
  {
    fault: "an event that ends a worker which is also the leader does so for ever",
    seed: 60,
    verdicts: ["handled/never-ended"],
  },
  { fault: "a job that blocks its process runs twice", seed: 314, verdicts: ["repeats/ran-twice", "order/overlapped"] },
  {
    fault: "the loop of a named reader ends while no keeper is reachable",
    seed: 110,
    verdicts: ["cursors/loop-failed"],
  },
  { fault: "a group on a topic of failed events gets nothing", seed: 17, verdicts: ["handled/never-ended"] },
  { fault: "derive with labels stops at the deletion of a key", seed: 82, verdicts: ["derive/result-missing"] },
  { fault: "derive lacks results after a disk was full", seed: 198, verdicts: ["derive/result-missing"] },
  { fault: "if a worker is closed twice, the first call never resolves", seed: 5, verdicts: ["ends/unsettled"] },
  { fault: "a live read leaves a timer and a stream behind for half a second", seed: 8, verdicts: ["ends/left-open"] },
  {
    fault: "a forgotten group takes over the failed events of its predecessor",
    seed: 64,
    verdicts: ["order/overtook", "repeats/ran-twice", "counts/wrong-status"],
  },
];

export const isKnown = ({ verdict }: Finding, plan: Plan): boolean =>
  KNOWN_FAILURES.some(({ verdicts, needs }) => verdicts.includes(verdict) && needs?.(plan) !== false);
