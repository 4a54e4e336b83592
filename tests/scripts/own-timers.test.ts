/** Checks tests/kit/own-timers.ts. */
import { EventEmitterAsyncResource } from "node:events";
import { expect, onTestFinished, test, vi } from "vitest";

/** Its listeners run outside of any test, like the work that another test file has left. */
const stranger = new EventEmitterAsyncResource({ name: "stranger" });

test("a fake clock counts only the timers of its test", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  stranger.once("work", () => setTimeout(() => {}, 1)).emit("work");
  expect(vi.getTimerCount()).toBe(0);
  setTimeout(() => {}, 1);
  expect(vi.getTimerCount()).toBe(1);
});
