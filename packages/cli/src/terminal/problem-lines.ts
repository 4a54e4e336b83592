/** Formats open problems for `mesh status` and `mesh check`. */
import type { OpenProblem } from "@meshwork/base";
import type { Moments } from "./moments.js";

interface Problems {
  readonly open: readonly (Omit<OpenProblem, "alert"> & { readonly node?: string })[];
  readonly leftOut: number;
}

/** Returns rows for `pairs`. The problems of one kind stand together, above their advice. */
export function problemRows(
  { open, leftOut }: Problems,
  moments: Moments,
  whereMore = "",
): (readonly [string, string])[] {
  const lines = [...new Map(open.map(({ kind, advice }) => [kind, advice]))].flatMap(([kind, advice]) => [
    ...open
      .filter((problem) => problem.kind === kind)
      .map(
        ({ severity, node, sinceMs, message }) =>
          `${severity} ${kind}${node ? ` at ${node}` : ""}, since ${moments.short(sinceMs)}: ${message}`,
      ),
    `  ${advice}`,
  ]);
  if (leftOut > 0)
    lines.push(`${leftOut.toLocaleString("en")} more ${leftOut === 1 ? "is" : "are"} not listed${whereMore}`);
  return (lines.length > 0 ? lines : ["none open"]).map((line, at) => [at === 0 ? "problems" : "", line]);
}
