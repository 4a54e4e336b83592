import fc from "fast-check";
import { beforeEach, expect, test } from "vitest";
import type { NodeState } from "../schemas/api-types.js";
import { Observations } from "./observations.js";

const told = (observerId: string, state: string, nowMs: number, sinceMs = nowMs) => ({
  observerId,
  state,
  sinceMs,
  reportedMs: nowMs,
});

/** The state of each member in the console's own directory. A member that is not in this map counts as `alive`. */
let states: Map<string, NodeState | undefined>;
let silent: Set<string>;
let views: Observations;
beforeEach(() => {
  states = new Map();
  silent = new Set();
  views = new Observations({
    stateOf: (id) => (states.has(id) ? states.get(id) : "alive"),
    isHeard: (id) => !silent.has(id),
  });
});
const observersOf = (memberId: string) => views.of(memberId).map(({ observerId }) => observerId);

test("a repeated view keeps its time, and a changed one starts again", () => {
  expect(views.store("m", told("a", "suspected", 1_000))).toBe(true);
  expect(views.store("m", told("a", "suspected", 3_000, 2_900))).toBe(false);
  expect(views.of("m")).toEqual([told("a", "suspected", 3_000, 1_000)]);
  expect(views.store("m", told("a", "alive", 4_000))).toBe(true);
  expect(views.of("m")).toEqual([told("a", "alive", 4_000)]);
});

test("a view that differs from the console's stays, and one that agrees leaves after a minute", () => {
  views.store("m", told("a", "suspected", 0));
  views.store("m", told("b", "alive", 0));
  expect(views.sweep(60_000)).toEqual([]);
  expect(views.sweep(60_001)).toEqual(["m"]);
  expect(observersOf("m")).toEqual(["a"]);
  // The console starts and then stops suspecting the member. Node `a` still suspects the member, so the console must
  // keep what `a` has reported.
  states.set("m", "suspected");
  expect(views.sweep(3_600_000)).toEqual([]);
  states.set("m", "alive");
  expect(views.sweep(7_200_000)).toEqual([]);
  expect([...views.dissenters()]).toEqual([["a", 0]]);
  // Node `a` reports the member as `dead`, and the console sees it as `expired`. That does not count as a disagreement.
  views.store("m", told("a", "dead", 7_200_000));
  states.set("m", "expired");
  expect(views.dissenters().size).toBe(0);
  expect(views.sweep(7_260_001)).toEqual(["m"]);
  expect(views.size).toBe(0);
});

test("a view ends with its observer and with its member", () => {
  for (const member of ["m", "n"]) for (const observer of ["a", "b"]) views.store(member, told(observer, "dead", 0));
  silent.add("b");
  expect(views.sweep(1)).toEqual(["m", "n"]);
  states.set("m", undefined);
  expect(views.sweep(2)).toEqual(["m"]);
  expect([observersOf("m"), observersOf("n")]).toEqual([[], ["a"]]);
});

test("an observer can withdraw all of its views or some of them", () => {
  views.store("m", told("a", "suspected", 0));
  views.store("n", told("a", "dead", 0));
  views.store("n", told("b", "suspected", 0));
  expect(views.withdraw("a", (_, state) => state === "suspected")).toEqual(["m"]);
  expect(views.withdraw("a")).toEqual(["n"]);
  expect(observersOf("n")).toEqual(["b"]);
});

test("many views that agree do not replace the one that differs", () => {
  views.store("m", told("a", "suspected", 0));
  for (let observer = 0; observer < 40; observer++) views.store("m", told(`o${observer}`, "alive", 1));
  expect(observersOf("m")).toContain("a");
  expect(observersOf("m")).toHaveLength(16);
});

test("there are never more than 16 observers per member and 2,048 members", () => {
  const ids = fc.integer({ min: 0, max: 5_000 });
  fc.assert(
    fc.property(fc.array(fc.tuple(ids, ids), { minLength: 4_000, maxLength: 5_000, size: "max" }), (tellings) => {
      for (const [member, observer] of tellings) views.store(`m${member}`, told(`o${observer}`, "dead", 0));
      for (let observer = 0; observer < 40; observer++) views.store("m1", told(`o${observer}`, "alive", 0));
      expect(views.of("m1").length).toBeLessThanOrEqual(16);
      expect(views.size).toBeLessThanOrEqual(16 * 2_048);
    }),
    { seed: 7, numRuns: 20 },
  );
});
