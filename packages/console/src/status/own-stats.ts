/** Reads the statistics of the console's own node. */
import { byUrgency, problemListOf } from "@meshwork/base";
import { processProblems } from "@meshwork/base/system";
import type { MeshNode, NodeStats } from "@meshwork/node";

/** Adds the problems of the process that the node does not list, because they are older or the process is shared. */
export function ownStatsOf(node: MeshNode): NodeStats {
  const stats = node.stats();
  const { open, leftOut, counts } = stats.problems ?? problemListOf([]);
  const more = problemListOf(processProblems.list().filter(({ severity, kind }) => !(kind in counts[severity])));
  const { error, warning } = more.counts;
  const problems = {
    open: [...open, ...more.open].sort(byUrgency),
    leftOut: leftOut + more.leftOut,
    counts: { error: { ...counts.error, ...error }, warning: { ...counts.warning, ...warning } },
  };
  return { ...stats, problems };
}
