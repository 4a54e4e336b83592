import { Random } from "@meshwork/protocol/testing";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { keepLeast } from "../sampler.js";
import { judgeLeak, LEAK_MB_PER_HOUR } from "./leak-verdict.js";
import { normalQuantile, type Point, quantileOf, slopeInterval } from "./slope.js";

const SERIES = 33;

/**
 * Generates a memory series with one point per minute. It starts at 30 MB, and has the given slope and noise. `further`
 * returns extra megabytes for each minute.
 */
function series(seed: number, minutes: number, mbPerHour: number, noiseMb: number, further = (_minute: number) => 0) {
  const random = new Random(seed, "series").next;
  const noise = () => noiseMb * (random() + random() + random() - 1.5);
  return Array.from({ length: minutes }, (_, x): Point => {
    return { x, y: 1e6 * (30 + (mbPerHour * x) / 60 + noise() + further(x)) };
  });
}

test.each([
  [0.5, 0],
  [0.975, 1.959964],
  [0.995, 2.575829],
  [0.9999, 3.719016],
  [0.01, -2.326348],
])("the normal quantile of %d is %d", (probability, expected) => {
  expect(normalQuantile(probability)).toBeCloseTo(expected, 5);
});

test("the minimum of each minute is kept, and minutes without samples stay null", () => {
  const minima = [5];
  keepLeast(minima, 0, 7);
  keepLeast(minima, 2, 9);
  keepLeast(minima, 2, 8);
  keepLeast(minima, 2, Number.NaN);
  expect(minima).toEqual([5, null, 8]);
});

test("a straight line has an interval of zero width", () => {
  const points = Array.from({ length: 20 }, (_, x) => ({ x, y: 3 * x }));
  expect(slopeInterval([points], 0.95)).toEqual({ slope: 3, lower: 3, upper: 3, points: 20 });
});

test("the interval has the bounds that Sen's ranks give", () => {
  // Ten points have 45 pairwise slopes. Sen's method sorts them, and takes an interval of z·σ ranks around the middle.
  // For ten points with independent residuals, σ² is 125, and z is 1.96 at 95 % confidence. The interval is therefore
  // 21.9 ranks wide, from rank 11.5 to rank 33.5.
  const y = [1, 3, 2, 5, 4, 6, 5, 8, 7, 9];
  const points = y.map((value, x) => ({ x, y: value }));
  const slopes = points.flatMap((b) => points.filter((a) => a.x < b.x).map((a) => (b.y - a.y) / (b.x - a.x)));
  slopes.sort((a, b) => a - b);
  expect(slopeInterval([points], 0.95)).toMatchObject({ lower: slopes[11], upper: slopes[33] });
});

test("the interval contains the true slope as often as its confidence says", () => {
  let held = 0;
  for (let seed = 0; seed < 200; seed++) {
    const interval = slopeInterval([series(seed, 45, 2, 1)], 0.95);
    if (interval !== undefined && interval.lower <= 2e6 / 60 && 2e6 / 60 <= interval.upper) held += 1;
  }
  // On average, 190 of the 200 confidence intervals contain the true slope. 177 is four standard deviations below that
  // average.
  expect(held).toBeGreaterThanOrEqual(177);
});

test("a slope of 4 MB/h is found within the hour, in nearly every series with 0.6 MB of noise", () => {
  let found = 0;
  for (let seed = 0; seed < 200; seed++) {
    if (judgeLeak([series(seed, 60, 4, 0.6)], SERIES).verdict === "leak") found += 1;
  }
  expect(found).toBeGreaterThanOrEqual(195);
});
test("a leak that goes up by whole pages is a leak", () => {
  fc.assert(
    fc.property(fc.nat(), fc.double({ min: 0.1, max: 0.5, noNaN: true }), (seed, pageMb) => {
      const paged = (x: number) => Math.floor((4 * x) / 60 / pageMb) * pageMb;
      expect(judgeLeak([series(seed, 60, 0, 0.05, paged)], SERIES)).toMatchObject({ verdict: "leak" });
    }),
  );
});

test("noise without growth is never a leak, even with a step and outliers", () => {
  fc.assert(
    fc.property(
      fc.nat(),
      fc.double({ min: 0.001, max: 2, noNaN: true }),
      fc.integer({ min: 16, max: 59 }),
      fc.double({ min: -8, max: 8, noNaN: true }),
      fc.uniqueArray(fc.integer({ min: 15, max: 59 }), { maxLength: 6 }),
      fc.double({ min: -50, max: 50, noNaN: true }),
      (seed, noiseMb, stepAt, stepMb, outliers, outlierMb) => {
        const extra = (x: number) => (x >= stepAt ? stepMb : 0) + (outliers.includes(x) ? outlierMb : 0);
        expect(judgeLeak([series(seed, 60, 0, noiseMb, extra)], SERIES).verdict).not.toBe("leak");
      },
    ),
    { seed: 42 },
  );
});

test("growth that a single step explains is reported as such", () => {
  const extra = (x: number) => (x >= 18 ? 1.555211100998246 : 0) + ([42, 49, 57].includes(x) ? 0.833367863653766 : 0);
  const points = series(1687961710, 60, 0, 0.721446071390754, extra);
  expect(judgeLeak([points], SERIES)).toMatchObject({ verdict: "inconclusive", oneStep: true });
});

test("memory outside the heap may rise for hours and is judged afterwards", () => {
  // This curve rises by 20 MB, mostly in the first two hours.
  const toHighWater = (x: number) => 20 * (1 - Math.exp(-x / 45));
  const judge = (minutes: number, mbPerHour: number, hasHighWater: boolean) =>
    judgeLeak([series(3, minutes, mbPerHour, 0.2, toHighWater)], SERIES, hasHighWater);
  expect(judge(60, 0, false)).toMatchObject({ verdict: "leak", rising: false });
  expect(judge(60, 0, true)).toMatchObject({ verdict: "inconclusive", rising: true });
  expect(judge(360, 0, true)).toMatchObject({ verdict: "clean", rising: false });
  expect(judge(360, 4, true)).toMatchObject({ verdict: "leak", rising: false });
});

test("a series without growth and with little noise is clean", () => {
  const finding = judgeLeak([series(7, 60, 0, 0.1)], SERIES);
  expect(finding).toMatchObject({ verdict: "clean", points: 45 });
  expect(finding.upper).toBeLessThan(LEAK_MB_PER_HOUR);
});

test("a short series is inconclusive, not clean", () => {
  expect(judgeLeak([series(7, 20, 0, 0.1)], SERIES)).toEqual({
    verdict: "inconclusive",
    slope: null,
    lower: null,
    upper: null,
    points: 5,
    oneStep: false,
    rising: false,
  });
  expect(judgeLeak([series(7, 25, 4, 0.5)], SERIES).verdict).toBe("inconclusive");
});

test("the parts of a continued soak are judged together, without the jump between them", () => {
  const shifted = series(2, 40, 0, 0.1, () => 20);
  expect(judgeLeak([series(1, 40, 0, 0.1), shifted], SERIES).verdict).toBe("clean");
  expect(judgeLeak([series(1, 40, 4, 0.1), series(2, 40, 4, 0.1, () => 20)], SERIES).verdict).toBe("leak");
});

test("quantiles are interpolated", () => {
  expect(quantileOf([1, 2, 3, 4], 0.5)).toBe(2.5);
  expect(quantileOf([1], 0.99)).toBe(1);
  expect(quantileOf([], 0.5)).toBeNaN();
});
