/**
 * Sets the CPU and memory budgets of all nodes that the launcher starts, whether for `mesh up`, the console's page or a
 * chaos run. A test checks that the budgets of the demo's types match `examples/<type>/.env.dev`. Any other type may
 * use the whole machine or container.
 */
import { availableResources, type GroupLimits, readGroupLimits } from "@meshwork/node/parts";

export interface Budget {
  readonly cpuBudgetCores: number;
  readonly ramBudgetBytes: number;
}

const GIB = 1024 ** 3;

export const DEMO_BUDGETS: Readonly<Record<string, Budget>> = {
  broker: { cpuBudgetCores: 4, ramBudgetBytes: 2 * GIB },
  gateway: { cpuBudgetCores: 2, ramBudgetBytes: GIB },
  registry: { cpuBudgetCores: 2, ramBudgetBytes: GIB },
  compute: { cpuBudgetCores: 1, ramBudgetBytes: GIB / 2 },
};

/**
 * Returns the CPU and memory budget for one of the demo's node types. If this process runs in a container, the
 * container's limits cap the budget. For any other type the result is empty, and the node uses its own default.
 */
export function budgetOf(type: string, limits: GroupLimits = readGroupLimits()): Partial<Budget> {
  const budget = Object.hasOwn(DEMO_BUDGETS, type) ? DEMO_BUDGETS[type] : undefined;
  if (budget === undefined) return {};
  const { cpuCores = budget.cpuBudgetCores, memoryBytes = budget.ramBudgetBytes } = limits;
  return {
    cpuBudgetCores: Math.min(budget.cpuBudgetCores, cpuCores),
    ramBudgetBytes: Math.min(budget.ramBudgetBytes, memoryBytes),
  };
}

/** Returns the default CPU and memory budgets of each node type. The console's page shows them. */
export function defaultBudgets() {
  const { cpuCores, memoryBytes } = availableResources();
  const byType = Object.entries(DEMO_BUDGETS).map(
    ([type, budget]) => [type, { ...budget, ...budgetOf(type) }] as const,
  );
  return {
    byType: Object.fromEntries(byType),
    otherTypes: { cpuBudgetCores: cpuCores, ramBudgetBytes: memoryBytes },
  };
}

/**
 * Adds the default budget to a spawn request from the console. Budgets in the request take precedence. The request may
 * be malformed, because the supervisor validates it only afterwards.
 */
export function withBudget<Request extends { readonly type: string }>(request: Request): Request & Partial<Budget> {
  return { ...budgetOf(`${request?.type}`), ...request };
}
