/** Each file in `scenarios` exports `SCENARIOS`, which has a scenario for each condition of one package. */
import { expect, test } from "vitest";
import { PROBLEM_KINDS } from "../../scripts/lib/problem-tables.mjs";
import { type Scenario, tryTwice } from "./trial.js";

const files = import.meta.glob("./scenarios/*.ts", { eager: true, import: "SCENARIOS" });
const scenarios: Record<string, Scenario> = Object.assign({}, ...Object.values(files));
const conditions = PROBLEM_KINDS.filter(({ policy }) => policy === "condition").map(({ name }) => name);

test("each kind has a name of its own", () => {
  const names = PROBLEM_KINDS.map(({ name }) => name);
  expect(names).toEqual([...new Set(names)]);
});

test("each kind that can last has a scenario", () => {
  expect(Object.keys(scenarios).sort()).toEqual(conditions.toSorted());
});

test.each(conditions)("%s begins, ends, and is logged again when it returns", async (kind) => {
  expect.hasAssertions();
  await scenarios[kind]((fault) => tryTwice(kind, fault));
});
