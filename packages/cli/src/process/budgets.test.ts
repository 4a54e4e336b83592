import { expect, test } from "vitest";
import { budgetOf, withBudget } from "./budgets.js";

const GIB = 2 ** 30;
const NONE = { cpuCores: undefined, memoryBytes: undefined };

test.each([
  ["without a container", NONE, { cpuBudgetCores: 4, ramBudgetBytes: 2 * GIB }],
  ["in a large container", { cpuCores: 8, memoryBytes: 8 * GIB }, { cpuBudgetCores: 4, ramBudgetBytes: 2 * GIB }],
  ["in a small container", { cpuCores: 0.5, memoryBytes: GIB }, { cpuBudgetCores: 0.5, ramBudgetBytes: GIB }],
])("the budget of a broker %s", (_title, limits, budget) => {
  expect(budgetOf("broker", limits)).toEqual(budget);
  expect(budgetOf("sensor", limits)).toEqual({});
});

test("a node that the console starts gets the budget of its type, unless the request contains one", () => {
  const order = { mesh: "mesh1", type: "compute", count: 2 };
  expect(withBudget(order)).toEqual({ ...order, ...budgetOf("compute") });
  expect(withBudget({ ...order, cpuBudgetCores: 3 })).toMatchObject({ cpuBudgetCores: 3, ramBudgetBytes: GIB / 2 });
  expect(withBudget({ ...order, type: "toString" })).toEqual({ ...order, type: "toString" });
});
