import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { fillCores } from "../../scripts/lib/fill-cores.mjs";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Runs suites given as `{ name: [seconds, processorSeconds] }`, and returns the second at which each has started. */
async function startsOf(cores, costs) {
  const suites = Object.entries(costs).map(([name, [seconds, processorSeconds]]) => ({
    name,
    seconds,
    processorSeconds,
  }));
  vi.setSystemTime(0);
  const starts = fillCores(suites, cores, async ({ name, seconds }) => {
    const startedS = Date.now() / 1_000;
    await new Promise((resolve) => setTimeout(resolve, seconds * 1_000));
    return [name, startedS];
  });
  await vi.runAllTimersAsync();
  return Object.fromEntries(await starts);
}

test("suites that mostly wait run beside each other and beside a suite that computes", async () => {
  const starts = await startsOf(2, { lab: [300, 60], postgres: [100, 20], browser: [200, 60], unit: [50, 75] });
  expect(starts).toEqual({ lab: 0, postgres: 0, browser: 0, unit: 0 });
});

test("suites that fill the cores run one after the other, the longest first", async () => {
  const costs = { short: [10, 20], long: [30, 60], middle: [20, 40] };
  expect(await startsOf(2, costs)).toEqual({ long: 0, middle: 30, short: 50 });
  expect(await startsOf(8, costs)).toEqual({ long: 0, middle: 0, short: 0 });
});

test("a suite that wants more cores than the machine has runs alone", async () => {
  expect(await startsOf(1, { unit: [30, 60], lab: [10, 1] })).toEqual({ unit: 0, lab: 30 });
});
