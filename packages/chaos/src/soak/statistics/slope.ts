/**
 * Estimates the slope of a series, and a confidence interval for that slope. The method tolerates noise, steps and
 * outliers.
 *
 * The slope is the Theil-Sen estimate: the median of the slopes of all N pairs of points. The interval is based on
 * ranks (Sen, "Estimates of the Regression Coefficient Based on Kendall's Tau", JASA 1968, §4). It extends from the
 * slope at rank (N − z·σ)/2 to the slope at rank (N + z·σ)/2, where σ² is the variance of Kendall's S.
 *
 * Successive memory readings are correlated, because a heap keeps the pages that it has added. Treating the readings as
 * independent would make the interval too narrow. σ² is therefore scaled up according to the autocorrelation of the
 * residuals' ranks (Hamed & Rao, J. Hydrology 1998, eq. 16). It is never scaled down.
 *
 * A series gains a new part each time a soak is continued with new processes. Points are paired only within a part, and
 * the parts' variances are added, as in the seasonal Kendall test (Hirsch & Slack 1984).
 */

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface SlopeInterval {
  readonly slope: number;
  readonly lower: number;
  readonly upper: number;
  readonly points: number;
}

/** The minimum number of points in a series. Fewer points give no useful confidence interval. */
export const MIN_POINTS = 8;

/**
 * Estimates the slope of a series and its confidence interval. `parts` holds the sections of the series, and points are
 * compared only within a section. `confidence` is between 0 and 1, for example 0.95. Returns undefined if no section
 * has at least `MIN_POINTS` points.
 */
export function slopeInterval(parts: readonly (readonly Point[])[], confidence: number): SlopeInterval | undefined {
  const usable = parts.filter((part) => part.length >= MIN_POINTS);
  const slopes = Float64Array.from(usable.flatMap(pairSlopes)).sort();
  if (slopes.length === 0) return undefined;
  const slope = quantileOf(slopes, 0.5);
  const variance = usable.reduce((sum, part) => sum + kendallVariance(part.length) * correction(part, slope), 0);
  const half = (normalQuantile(0.5 + confidence / 2) * Math.sqrt(variance)) / 2;
  const lowerRank = Math.floor(slopes.length / 2 - half);
  const upperRank = Math.ceil(slopes.length / 2 + half) - 1;
  return {
    slope,
    lower: lowerRank < 0 ? Number.NEGATIVE_INFINITY : (slopes[lowerRank] as number),
    upper: upperRank >= slopes.length ? Number.POSITIVE_INFINITY : (slopes[upperRank] as number),
    points: usable.reduce((sum, part) => sum + part.length, 0),
  };
}

function pairSlopes(points: readonly Point[]): number[] {
  const slopes: number[] = [];
  for (let later = 1; later < points.length; later++) {
    const b = points[later] as Point;
    for (let earlier = 0; earlier < later; earlier++) {
      const a = points[earlier] as Point;
      if (b.x !== a.x) slopes.push((b.y - a.y) / (b.x - a.x));
    }
  }
  return slopes;
}

const kendallVariance = (n: number) => (n * (n - 1) * (2 * n + 5)) / 18;

/**
 * Returns the factor, at least 1, by which autocorrelation of the points increases the variance of Kendall's S (see the
 * file header). Only correlations that are significant at the 5 % level are included.
 */
function correction(points: readonly Point[], slope: number): number {
  const n = points.length;
  const ranks = ranksOf(points.map(({ x, y }) => y - slope * x));
  const mean = (n + 1) / 2;
  const spread = ranks.reduce((sum, rank) => sum + (rank - mean) ** 2, 0);
  if (spread === 0) return 1;
  let sum = 0;
  for (let lag = 1; lag < n - 3; lag++) {
    let product = 0;
    for (let index = lag; index < n; index++)
      product += ((ranks[index] as number) - mean) * ((ranks[index - lag] as number) - mean);
    const correlation = product / spread;
    // Stop at the first lag whose correlation is not significant. Any correlation at a larger lag is treated as chance.
    if (correlation < 1.96 / Math.sqrt(n)) break;
    sum += (n - lag) * (n - lag - 1) * (n - lag - 2) * correlation;
  }
  return 1 + (2 / (n * (n - 1) * (n - 2))) * sum;
}

/** Returns the rank of each value, starting at 1. Equal values share the mean of their ranks. */
function ranksOf(values: readonly number[]): number[] {
  const order = values.map((_, index) => index).sort((a, b) => (values[a] as number) - (values[b] as number));
  const ranks = new Array<number>(values.length).fill(0);
  for (let first = 0; first < order.length; ) {
    let last = first;
    while (last + 1 < order.length && values[order[last + 1] as number] === values[order[first] as number]) last += 1;
    for (let index = first; index <= last; index++) ranks[order[index] as number] = (first + last) / 2 + 1;
    first = last + 1;
  }
  return ranks;
}

/**
 * Returns a quantile of `sorted`, which must be in ascending order. The result is interpolated between neighbouring
 * values.
 */
export function quantileOf(sorted: ArrayLike<number>, quantile: number): number {
  const place = (sorted.length - 1) * quantile;
  const below = sorted[Math.floor(place)] ?? Number.NaN;
  const above = sorted[Math.ceil(place)] ?? Number.NaN;
  return below + (above - below) * (place - Math.floor(place));
}

/** The quantile function of the standard normal distribution. It converts a confidence level into standard deviations. */
const A = [
  -39.69683028665376, 220.9460984245205, -275.9285104469687, 138.357751867269, -30.66479806614716, 2.506628277459239,
];
const B = [-54.47609879822406, 161.5858368580409, -155.6989798598866, 66.80131188771972, -13.28068155288572];
const C = [
  -0.007784894002430293, -0.3223964580411365, -2.400758277161838, -2.549732539343734, 4.374664141464968,
  2.938163982698783,
];
const D = [0.007784695709041462, 0.3224671290700398, 2.445134137142996, 3.754408661907416];
/**
 * For probabilities below `TAIL` or above `1 - TAIL`, the approximation uses the coefficients C and D instead of A and
 * B.
 */
const TAIL = 0.02425;

const polynomial = (coefficients: readonly number[], x: number) =>
  coefficients.reduce((sum, factor) => sum * x + factor, 0);

/**
 * Returns a quantile of the standard normal distribution. It uses Acklam's rational approximation (2003), whose
 * relative error is below 1.2e-9. `probability` must be between 0 and 1, exclusive.
 */
export function normalQuantile(probability: number): number {
  if (probability < TAIL) {
    const q = Math.sqrt(-2 * Math.log(probability));
    return polynomial(C, q) / polynomial([...D, 1], q);
  }
  if (probability > 1 - TAIL) return -normalQuantile(1 - probability);
  const q = probability - 0.5;
  const r = q * q;
  return (polynomial(A, r) * q) / polynomial([...B, 1], r);
}
