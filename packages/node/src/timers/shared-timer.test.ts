import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { SharedTimer } from "./shared-timer.js";

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

test("every limit that is not stopped ends at its time, the earlier one first", () => {
  const timer = new SharedTimer();
  const ended: string[] = [];
  const limits = [300, 100, 200, 100].map((delayMs, index) =>
    timer.start(delayMs, () => ended.push(`${delayMs} ms, ${index}`)),
  );
  vi.advanceTimersByTime(98);
  expect(ended).toEqual([]);
  vi.advanceTimersByTime(2);
  expect(ended).toEqual(["100 ms, 1", "100 ms, 3"]);
  for (const limit of limits.slice(0, 2)) timer.stop(limit);
  expect(timer.size).toBe(1);
  vi.advanceTimersByTime(1_000);
  expect(ended.slice(2)).toEqual(["200 ms, 2"]);
  expect([timer.size, vi.getTimerCount()]).toEqual([0, 0]);
});

test("limits that end together do so in the order of their times", () => {
  const timer = new SharedTimer();
  const ended: string[] = [];
  timer.start(11, () => ended.push("later"));
  timer.start(10, () => ended.push("first"));
  timer.start(10, () => ended.push("second"));
  vi.advanceTimersByTime(20);
  expect(ended).toEqual(["first", "second", "later"]);
});

test("a limit can stop others and start new ones at its end", () => {
  const timer = new SharedTimer();
  const ended: string[] = [];
  timer.start(10, () => {
    timer.stop(other);
    timer.start(5, () => ended.push("new"));
  });
  const other = timer.start(10, () => ended.push("stopped"));
  timer.start(10, () => ended.push("other"));
  vi.advanceTimersByTime(20);
  expect(ended).toEqual(["other", "new"]);
  expect(timer.size).toBe(0);
});

test("many limits that end together leave time for other work", () => {
  const timer = new SharedTimer();
  const ended: number[] = [];
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  for (let index = 0; index < 30; index++) timer.start(5, () => now.mockReturnValue(ended.push(index)));
  const otherWork = vi.fn(() => ended.length);
  setTimeout(otherWork, 5);
  vi.runAllTimers();
  expect(otherWork).toHaveReturnedWith(11);
  expect(ended).toEqual(Array.from({ length: 30 }, (_, index) => index));
  now.mockRestore();
});

test("thousands of limits need one timer, which ends with its owner", () => {
  const timer = new SharedTimer();
  const limits = Array.from({ length: 5_000 }, (_, index) => timer.start(1_000 + index, () => {}));
  expect([timer.size, vi.getTimerCount()]).toEqual([5_000, 1]);
  for (const limit of limits) timer.stop(limit);
  expect([timer.size, vi.getTimerCount()]).toEqual([0, 1]);
  timer.close();
  expect(vi.getTimerCount()).toBe(0);
});

test("a limit that has ended does not keep later ones in memory", () => {
  const timer = new SharedTimer();
  const [first, second] = [timer.start(10, () => {}), timer.start(20, () => {})];
  timer.stop(first);
  expect([first.older, first.newer, second.older]).toEqual([undefined, undefined, undefined]);
});
