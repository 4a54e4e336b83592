/**
 * The alert rules for failed and slow calls, as pure functions of an operation's newest calls.
 *
 * A problem counts as over once so many calls in a row have been good that this would be unlikely at the earlier
 * failure rate. If all calls failed before, one good call is enough. If every tenth call failed, about thirty good
 * calls are needed.
 */
import type { RecentCall } from "../store/recent-calls.js";
import type { CallFacts } from "../store/service-graph.js";
import type { AlertCode } from "./catalogue.js";
import { type Judgement, listOf, MAX_NAMED, type Verdict, verdict } from "./verdict.js";

const LIMITS = {
  failedShare: 0.1,
  slowShare: 0.05,
  slowCallMs: 1_000,
  /**
   * An operation that is called less often than this is not reported as slow, because some rare operations take long by
   * design.
   */
  callsPerMinute: 10,
} as const;
/** The minimum number of failed or slow calls for an alert. */
const LEAST_BAD = 3;
const LIKELY = 0.05;
/**
 * To detect a sudden outage early, an operation also counts as failing if half of its last ten calls failed. The same
 * rule applies to slow calls.
 */
const LAST_CALLS = 10;
const LAST_SHARE = 0.5;

/**
 * Decides whether too many of `calls` are bad, that is, failed or slow. The calls are sorted oldest first. `badShare`
 * is the fraction of bad calls at which the result is "bad".
 */
function judgeNewest(calls: readonly RecentCall[], isBad: (call: RecentCall) => boolean, badShare: number): Judgement {
  const first = calls.findIndex(isBad);
  if (first < 0) return "good";
  const last = calls.findLastIndex(isBad);
  const countIn = (some: readonly RecentCall[]) => some.filter(isBad).length;
  const isMany = (some: readonly RecentCall[], share: number) =>
    countIn(some) >= Math.max(LEAST_BAD, share * some.length);
  const goodSince = calls.length - 1 - last;
  if ((1 - countIn(calls) / (last - first + 1)) ** goodSince < LIKELY) return "good";
  return isMany(calls, badShare) || isMany(calls.slice(-LAST_CALLS), LAST_SHARE) ? "bad" : "between";
}

export function judgeCalls({ mesh, service, operation, perMinute, newest }: CallFacts): Verdict[] {
  const called = `${mesh}.${service} ${operation}`;
  const { failedShare, slowShare, slowCallMs, callsPerMinute } = LIMITS;
  const isSlow = ({ durationMs }: RecentCall) => durationMs > slowCallMs;
  const of = (
    code: AlertCode,
    isBad: (call: RecentCall) => boolean,
    share: number,
    value: number,
    limit: number,
    texts: Pick<Verdict, "cause" | "headline">,
  ): Verdict => {
    const bad = newest.filter(isBad);
    const [nodes, call] = [nodesOf(bad), bad.at(-1)?.key];
    // The alert names a node only if that node handled all the failed or slow calls. If the alert named one of several
    // nodes, the name could change between checks, and Prometheus would treat each change as a new alert.
    const at = { name: nodes.length === 1 ? nodes[0]! : null, mesh };
    const cause = nodes.length === 0 ? texts.cause : `${texts.cause} at ${listOf(nodes)}`;
    const judged = verdict(code, called, at, { value, ageMs: 0 }, limit, judgeNewest(newest, isBad, share), cause);
    const parts = bad.map(({ caller, node }) => [caller ?? "", node ?? ""]);
    return { ...judged, ...texts, cause, parts, by: nodes.slice(0, MAX_NAMED), ...(call !== undefined && { call }) };
  };
  const failed = newest.filter(({ isFailed }) => isFailed).length;
  const p95Ms = newest.map(({ durationMs }) => durationMs).sort((a, b) => a - b)[Math.ceil(0.95 * newest.length) - 1]!;
  const fail = {
    cause: `${failed} of the last ${newest.length} calls of ${called} failed`,
    headline: `Calls of ${operation} fail`,
  };
  const slow = {
    cause: `one in twenty calls of ${called} takes longer than ${(p95Ms / 1_000).toFixed(1)} s`,
    headline: `Calls of ${operation} are slow`,
  };
  const least = Math.max(LEAST_BAD, Math.ceil(failedShare * newest.length));
  return [
    of("M013", ({ isFailed }) => isFailed, failedShare, failed, least, fail),
    ...(perMinute < callsPerMinute ? [] : [of("M014", isSlow, slowShare, p95Ms, slowCallMs, slow)]),
  ];
}

/** Returns the nodes that handled these calls, starting with the node that handled the most. */
function nodesOf(calls: readonly RecentCall[]): string[] {
  const counts = new Map<string, number>();
  for (const { node } of calls) if (node !== null) counts.set(node, (counts.get(node) ?? 0) + 1);
  return [...counts].sort((a, b) => b[1] - a[1]).map(([node]) => node);
}
