/** A pure function that turns a keeper's record of a topic's growth into the bars of a chart. */
import type { CountAt } from "@meshwork/protocol";

/**
 * A keeper thins out old points, until two neighbours lie about 2 % of their age plus an hour apart (`Growth` in the
 * package `events`). If two points lie more than twice as far apart, nothing arrived in the earlier part of the gap.
 */
const spreadMsAt = (ageMs: number): number => 0.04 * (ageMs + 3_600_000);

/**
 * Returns how many events have arrived in each of `count` periods. The last period is the one that contains `nowMs`.
 * The events between two points are spread evenly over the time before the later point.
 */
export function arrivalsIn(points: readonly CountAt[], periodMs: number, count: number, nowMs: number): number[] {
  const firstMs = (Math.floor(nowMs / periodMs) - count + 1) * periodMs;
  const arrivedBefore = (atMs: number): number => {
    let events = 0;
    for (let at = 1; at < points.length; at++) {
      const [[beforeMs, before], [toMs, after]] = [points[at - 1]!, points[at]!];
      const gapMs = toMs - beforeMs;
      const spreadMs = gapMs <= spreadMsAt(nowMs - toMs) ? gapMs : 0;
      const share = atMs > toMs ? 1 : spreadMs > 0 ? Math.max(0, 1 - (toMs - atMs) / spreadMs) : 0;
      events += Math.max(0, after - before) * share;
    }
    return Math.round(events);
  };
  // The last period has no end, because the keeper's clock may be a little ahead.
  const edges = Array.from({ length: count + 1 }, (_, at) => (at < count ? firstMs + at * periodMs : Infinity));
  const sums = edges.map(arrivedBefore);
  return sums.slice(1).map((sum, at) => sum - sums[at]!);
}
