/**
 * When a simulation fails, `npm run sim` prints a command that repeats only that simulation, with the same random seed.
 * These tests check the command's text, and that the command reproduces the original run.
 */
import type { ScenarioTask } from "@meshwork/simulator";
import { expect, test } from "vitest";

const load = (file: string) => import(new URL(`../../scripts/sim/${file}`, import.meta.url).href);
const { replayLine, tasksOf, worst } = await load("replay.mjs");
const { membershipPlan } = await load("membership.mjs");
const { costOf, describeCost } = await load("cost.mjs");

test.each([
  ["membership", [], "membership --nodes 18 --seed 7"],
  ["membership", ["--case", "crash", "--seeds", "9", "--workers", "1"], "membership --case crash --nodes 18 --seed 7"],
  ["swarm", ["--seeds", "400", "--safety"], "swarm --safety --seed 7"],
  ["gates", [], "gates --seed 7"],
])("%s %j", (command, args, line) => {
  expect(replayLine(command, args, { seed: 7, nodes: 18 })).toBe(`npm run sim -- ${line}`);
});

test("a seed alone goes through what it goes through in the whole run", () => {
  const whole = membershipPlan().tasks as ScenarioTask[];
  const of = ({ options }: ScenarioTask) => options.seed === 3 && "nodes" in options && options.nodes === 18;
  const alone = tasksOf(membershipPlan({ nodes: 18 }).tasks, 3);
  expect(alone).toEqual(whole.filter(of));
  expect(alone).toHaveLength(1);
});

test("the seed that is named is the one that fails", () => {
  const named: ScenarioTask[] = [];
  const { tasks, judge } = membershipPlan({ nodes: 18, only: "idle" });
  const result = { components: 1, divergent: 0, falseDeathCount: 0, falseExpiries: 0, bytesByKind: {} };
  const finished = tasks.map((task: ScenarioTask) => {
    const bytesPerNodeSecond = task.options.seed === 7 ? 1e6 : 1;
    return { task, result: { cases: [{ ...result, case: "idle", bytesPerNodeSecond }] } };
  });
  const check = (_id: string, ok: boolean, _what: string, task: ScenarioTask) => void (ok || named.push(task));
  judge(finished, { check, table: () => {} });
  expect(named.map(({ options }) => options.seed)).toEqual([7]);
  expect(worst([], () => 0)).toBeUndefined();
});

test("time and memory are held to their limits where the whole scenario has run", () => {
  const used = { seconds: 601, peakBytes: 12e9 };
  expect(describeCost(costOf("scale", true, used))).toBe(
    "took 601 s (ABOVE 600 s), memory at most 12.0 GB (within 12.0 GB)",
  );
  expect(describeCost(costOf("scale", false, used))).toBe("took 601 s, memory at most 12.0 GB");
});
