/**
 * Decides whether a memory series grows, by the confidence interval of its slope:
 * - `leak`: the whole interval is above the limit.
 * - `clean`: the whole interval is below the limit.
 * - `inconclusive`: the interval contains the limit, because the run was too short or too noisy.
 *
 * The confidence level of 95 % applies to all series of a run jointly. The 5 % error rate is divided among the series
 * (Bonferroni correction). Otherwise a run with forty series would find two leaks by chance.
 *
 * Two kinds of growth do not count as a leak:
 * - A single jump, for example a new malloc arena, raises the slope of the whole series. To detect a jump, the series
 *   is cut in two at each minute in turn, and the slopes are computed only within the pieces. If one of these cuts
 *   removes the growth, the series is `inconclusive`, and `oneStep` is set.
 * - Memory outside the heap rises to a high-water mark. A process that accepts unknown peers grows by 47 MB over 2,000
 *   connections, but has not grown further after 3,500 (`npm run bench -- strangers`). Before `HIGH_WATER_MINUTE`,
 *   growth of this memory is `inconclusive`, and `rising` is set. Longer runs are judged from that minute on.
 */
import { MIN_POINTS, type Point, type SlopeInterval, slopeInterval } from "./slope.js";

export type LeakVerdict = "leak" | "clean" | "inconclusive";

export interface LeakFinding {
  readonly verdict: LeakVerdict;
  /**
   * The growth in MB (1e6 bytes) per hour, or null if there are too few points. `lower` and `upper` are the limits of
   * its confidence interval, or null if the points are too few to determine them.
   */
  readonly slope: number | null;
  readonly lower: number | null;
  readonly upper: number | null;
  readonly points: number;
  /** True if a single jump in memory use can explain the growth. */
  readonly oneStep: boolean;
  /**
   * True if memory grows fast enough to be a leak, but the run is too short to be sure. Even without a leak, memory
   * outside the heap rises for the first four hours (`HIGH_WATER_MINUTE`).
   */
  readonly rising: boolean;
}

/**
 * Memory growth above this rate counts as a leak. The design goal is to stay within this rate even while nodes
 * constantly join and leave.
 */
export const LEAK_MB_PER_HOUR = 0.5;
/** Growth is measured from this minute on. Before it, caches fill and V8 adjusts the size of its heap. */
export const SETTLED_FROM_MINUTE = 15;
/**
 * The minute by which memory outside the heap has levelled off. Until then, this memory rises even without a leak. The
 * value holds for a node that accepts a new peer every ten seconds.
 */
export const HIGH_WATER_MINUTE = 240;
const CONFIDENCE = 0.95;

/**
 * Judges whether a series of memory measurements shows a leak. A soak test can consist of several runs, and `parts` has
 * one list of points for each run. A point's x is the minutes since the run's processes started, and its y is in bytes.
 * `hasHighWater` is true for metrics that include memory outside the heap, which rises for hours even without a leak.
 */
export function judgeLeak(
  parts: readonly (readonly Point[])[],
  seriesInAll: number,
  hasHighWater = false,
): LeakFinding {
  const isLong = parts.some((part) => part.filter(({ x }) => x >= HIGH_WATER_MINUTE).length >= MIN_POINTS);
  const fromMinute = hasHighWater && isLong ? HIGH_WATER_MINUTE : SETTLED_FROM_MINUTE;
  const settled = parts.map((part) =>
    part.filter(({ x }) => x >= fromMinute).map(({ x, y }) => ({ x: x / 60, y: y / 1e6 })),
  );
  const confidence = 1 - (1 - CONFIDENCE) / Math.max(1, seriesInAll);
  const interval = slopeInterval(settled, confidence);
  if (interval === undefined) {
    const points = settled.reduce((sum, part) => sum + part.length, 0);
    return { verdict: "inconclusive", slope: null, lower: null, upper: null, points, oneStep: false, rising: false };
  }
  const { slope, lower, upper, points } = interval;
  const oneStep = lower > LEAK_MB_PER_HOUR && isOneStep(settled, confidence);
  const rising = hasHighWater && !isLong && lower > LEAK_MB_PER_HOUR && !oneStep;
  const finite = (value: number) => (Number.isFinite(value) ? value : null);
  const verdict = verdictOf(interval, oneStep || rising);
  return { verdict, slope, lower: finite(lower), upper: finite(upper), points, oneStep, rising };
}

function verdictOf({ lower, upper }: SlopeInterval, isExplained: boolean): LeakVerdict {
  if (lower > LEAK_MB_PER_HOUR && !isExplained) return "leak";
  return upper < LEAK_MB_PER_HOUR ? "clean" : "inconclusive";
}

function isOneStep(parts: readonly (readonly Point[])[], confidence: number): boolean {
  return parts.some((part, index) => {
    const others = parts.filter((_, other) => other !== index);
    for (let cut = MIN_POINTS; cut <= part.length - MIN_POINTS; cut++) {
      const interval = slopeInterval([...others, part.slice(0, cut), part.slice(cut)], confidence);
      if (interval !== undefined && interval.lower <= LEAK_MB_PER_HOUR) return true;
    }
    return false;
  });
}
