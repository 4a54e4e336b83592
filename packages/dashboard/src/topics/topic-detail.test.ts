import { expect, test } from "vitest";
import { verdictOf } from "./topic-check-pane.js";
import { lagOf } from "./topic-detail.js";

const at = (atMs: number, events: number) => ({ atMs, events });

test("a reader falls behind while it is away, and catches up", () => {
  const events = [at(0, 10), at(20, 30), at(30, 50)];
  const taken = [at(10, 10), at(40, 50)];
  expect(lagOf(events, taken)).toEqual([
    { atMs: 10, behind: 0 },
    { atMs: 20, behind: 20 },
    { atMs: 30, behind: 40 },
    { atMs: 40, behind: 0 },
  ]);
});

test("what is unknown draws no line", () => {
  expect([lagOf([], [at(1, 2)]), lagOf([at(1, 2)], [])]).toEqual([[], []]);
});

test("a topic whose keeper does not answer is not called empty", () => {
  const verdict = (writers: number) => verdictOf({ writers, complete: writers, awaited: 0 } as never);
  expect(verdict(2)).toEqual(["warn", expect.stringContaining("a keeper does not answer")]);
  expect(verdict(0)).toEqual([undefined, expect.stringContaining("no events")]);
});
