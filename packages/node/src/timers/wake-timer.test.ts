import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { WakeTimer } from "../mesh/transport-port.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/**
 * Creates a timer that fires every `everyMs`, and records when it fires. `setAgain` sets the timer to its current
 * deadline again, as a real peer does after every event.
 */
function looking(everyMs: number, first?: WakeTimer) {
  const looksAtMs: number[] = [];
  let nextAtMs = 0;
  const look = () => {
    looksAtMs.push(Math.round(performance.now()));
    nextAtMs = performance.now() + everyMs;
    timer.set(nextAtMs);
  };
  const timer = new WakeTimer(look, first);
  return { timer, looksAtMs, start: look, setAgain: () => timer.set(nextAtMs) };
}

test("the looks of two topics fall together after a while, and a topic in a hurry does not wait", async () => {
  const first = looking(1_000);
  const second = looking(1_000, first.timer);
  const hurried = looking(400, first.timer);
  first.start();
  await vi.advanceTimersByTimeAsync(450);
  second.start();
  hurried.start();
  for (let steps = 0; steps < 80; steps++) {
    await vi.advanceTimersByTimeAsync(250);
    second.setAgain();
  }
  for (const { timer } of [first, second, hurried]) timer.stop();
  const last = second.looksAtMs.slice(-5).map((atMs, look) => Math.abs(atMs - first.looksAtMs.slice(-5)[look]!) <= 2);
  expect(last).toEqual([true, true, true, true, true]);
  const gaps = (all: number[]) => all.slice(1).map((atMs, look) => atMs - all[look]!);
  expect(Math.max(...gaps(second.looksAtMs))).toBeLessThan(1_110);
  expect(Math.max(...gaps(hurried.looksAtMs))).toBeLessThan(410);
});
