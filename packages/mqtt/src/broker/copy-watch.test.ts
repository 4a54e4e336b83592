import { Problems } from "@meshwork/base";
import { expect, test } from "vitest";
import { hubProblems } from "../hub-problems.js";
import { TestClock } from "../testing/test-clock.js";
import { CopyWatch } from "./copy-watch.js";

test("one line says that messages wait for a copy, and one that it is over", async () => {
  const clock = new TestClock();
  const told: string[] = [];
  const problems = new Problems(clock, ({ text }) => told.push(text));
  const watch = new CopyWatch(clock, hubProblems(problems, "hub"));
  for (let number = 0; number < 12; number++) watch.begin();
  await clock.run(60_000);
  expect(told).toEqual([expect.stringMatching(/: 12 messages wait for a copy/)]);
  for (let number = 0; number < 12; number++) watch.end(true);
  await clock.run(60_000);
  expect(told.slice(1)).toEqual(["the problem mqtt-copies-missing has ended"]);
  problems.close();
  expect(clock.backgroundTimers).toBe(0);
});

test("nothing is said while copies come", async () => {
  const clock = new TestClock();
  const told: string[] = [];
  const problems = new Problems(clock, ({ text }) => told.push(text));
  const watch = new CopyWatch(clock, hubProblems(problems, "hub"));
  watch.begin();
  for (let second = 0; second < 60; second++) {
    watch.begin();
    await clock.run(1_000);
    watch.end(true);
  }
  watch.close();
  expect(told).toEqual([]);
});
