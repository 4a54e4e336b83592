import { expect, test } from "vitest";
import { TestClock } from "../testing/test-clock.js";
import { CopyWatch } from "./copy-watch.js";

test("one line says that messages wait for a copy, and one that it is over", async () => {
  const clock = new TestClock();
  const told: string[] = [];
  const watch = new CopyWatch(clock, (text) => told.push(text));
  for (let number = 0; number < 12; number++) watch.begin();
  await clock.run(60_000);
  expect(told).toEqual([expect.stringMatching(/^12 messages wait for a copy/)]);
  for (let number = 0; number < 12; number++) watch.end(true);
  await clock.run(60_000);
  expect(told.slice(1)).toEqual(["other hubs confirm messages again"]);
  expect(clock.backgroundTimers).toBe(0);
});

test("nothing is said while copies come", async () => {
  const clock = new TestClock();
  const told: string[] = [];
  const watch = new CopyWatch(clock, (text) => told.push(text));
  watch.begin();
  for (let second = 0; second < 60; second++) {
    watch.begin();
    await clock.run(1_000);
    watch.end(true);
  }
  watch.close();
  expect(told).toEqual([]);
});
