/**
 * Reads the environment variables of a node. Always use `readVariable` for this, because its type accepts only the
 * names that `option-table.ts` lists.
 */

import { userPath } from "@meshwork/base/system";
import { toName } from "@meshwork/protocol";
import { type NodeVariable, OPTIONS, OTHER_VARIABLES, type VariableEntry, variablesOf } from "./option-table.js";

/** All variables of a node, in the order in which the documentation lists them. */
export const NODE_VARIABLES = { ...variablesOf(OPTIONS), ...OTHER_VARIABLES } as Readonly<
  Record<NodeVariable, VariableEntry>
>;

export type { NodeVariable };
export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Returns the variable's value, or undefined if it is unset or empty. A value that is a name, such as a mesh's name, is
 * converted to lower case. In a path, `~` is expanded.
 */
export function readVariable(env: Environment, name: NodeVariable): string | undefined {
  const value = env[name]?.trim();
  if (value === undefined || value === "") return undefined;
  const { unit } = NODE_VARIABLES[name];
  if (unit === "name" || unit === "name,…") return toName(value);
  return unit === "path" ? userPath(value) : value;
}

/**
 * Returns a copy of the environment in which `readVariable` has normalised each variable that configures a node. The
 * `mesh` commands use this copy.
 */
export function readEnvironment(env: Environment): Environment {
  const names = Object.keys(NODE_VARIABLES) as NodeVariable[];
  const read = names.map((name) => [name, readVariable(env, name)]).filter(([, value]) => value !== undefined);
  return { ...env, ...Object.fromEntries(read) };
}
