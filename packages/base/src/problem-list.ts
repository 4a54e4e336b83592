/** Pure functions for the form in which a node's open problems are shown and sent. */
import { byUrgency, type OpenProblem } from "./problems.js";

/** The list travels in a node's statistics, so its JSON stays near this length. */
const MAX_LIST_CHARS = 16_000;

/** The open problems of one node. */
export interface ProblemList {
  /** The most urgent problems. A kind gets a second entry only after each kind has got its first. */
  readonly open: readonly OpenProblem[];
  /** The number of problems that did not fit into `open`. */
  readonly leftOut: number;
  /** The number of problems by severity and kind, including those that are left out. */
  readonly counts: Readonly<Record<OpenProblem["severity"], Readonly<Record<string, number>>>>;
}

/** Whether the problem keeps a mesh from counting as healthy. A mistake or an incident does so only if it is an error. */
export const needsAttention = ({ severity, policy }: Pick<OpenProblem, "severity" | "policy">): boolean =>
  severity === "error" || policy === "condition";

export function problemListOf(problems: readonly OpenProblem[]): ProblemList {
  const counts: Record<OpenProblem["severity"], Record<string, number>> = { error: {}, warning: {} };
  const ranked = problems
    .toSorted((one, other) => Number(needsAttention(other)) - Number(needsAttention(one)) || byUrgency(one, other))
    .map((problem) => {
      const ofKinds = counts[problem.severity];
      const turn = ofKinds[problem.kind] ?? 0;
      ofKinds[problem.kind] = turn + 1;
      return { problem, turn };
    })
    .sort((one, other) => one.turn - other.turn);
  const open: OpenProblem[] = [];
  let chars = 0;
  for (const { problem } of ranked) {
    chars += JSON.stringify(problem).length;
    if (chars > MAX_LIST_CHARS) break;
    open.push(problem);
  }
  return { open: open.sort(byUrgency), leftOut: problems.length - open.length, counts };
}

/** Keeps one entry for each kind, without its subject and message, which can name files, addresses and keys. */
export function withoutDetails({ open, leftOut, counts }: ProblemList): ProblemList {
  const kinds = open
    .filter(({ kind }, at) => open.findIndex((other) => other.kind === kind) === at)
    .map((problem) => ({ ...problem, subject: "", message: `${problem.meaning} Only operators see the details.` }));
  return { open: kinds, leftOut: leftOut + open.length - kinds.length, counts };
}
