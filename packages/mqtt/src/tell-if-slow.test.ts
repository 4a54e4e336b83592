import { expect, test, vi } from "vitest";
import { tellIfSlow } from "./tell-if-slow.js";
import { TestClock } from "./testing/test-clock.js";

test("one line tells of slow work, and none of quick work", async () => {
  const tell = vi.fn();
  const clock = new TestClock();
  await tellIfSlow(clock, Promise.resolve(), tell);
  await clock.run(10_000);
  expect(tell).not.toHaveBeenCalled();
  await clock.runUntil(tellIfSlow(clock, clock.sleep(10_000), tell), 10_000);
  expect(tell).toHaveBeenCalledOnce();
});
