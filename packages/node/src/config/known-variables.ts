/**
 * This module (`@meshwork/node/known-variables`) warns of unknown `MESH_*` variables, because a misspelt variable would
 * otherwise be silently ignored. The `mesh` command uses this module too, and can import it without loading the rest of
 * the node's code.
 */
import { nearestName, warnOfUnknown } from "../values/unknown-names.js";
import { variablesWhere } from "./option-table.js";
import { type Environment, isServiceLink } from "./variables.js";

export { isServiceLink };

/** Variables that the transport and the tests read. Nodes inherit them, and must not report them as unknown. */
const OTHER_VARIABLES = `
  MESH_QUICK_MESSAGES MESH_TEST_FULL MESH_TEST_CLUSTER MESH_CHROMIUM MESH_IROH_BINDING MESH_INTEROP_BIN
  MESH_INTEROP_RUST_LOG MESH_JAEGER MESH_OTELCOL MESH_PROMTOOL MESH_TEST_KILLS MESH_TEST_WAIT_MS
`;
/** All variables that a part of this project reads. */
export const VARIABLES: readonly string[] = [...variablesWhere(() => true), ...OTHER_VARIABLES.trim().split(/\s+/)];

/** Returns the names of the variables that a process passes on to the nodes that it starts. */
export const inheritedVariables = (): string[] => variablesWhere(({ isInherited }) => isInherited);

/** Returns the variable that a misspelt name probably means. Returns undefined if none is similar. */
export const nearestVariable = (name: string): string | undefined => nearestName(name, VARIABLES);

export function warnOfUnknownVariables(env: Environment): void {
  const names = Object.keys(env).filter((name) => name.startsWith("MESH_") && !isServiceLink(name, env[name]));
  warnOfUnknown("environment", names, VARIABLES);
}
