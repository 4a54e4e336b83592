/**
 * This module (`@meshwork/node/known-variables`) warns of unknown `MESH_*` variables, because a misspelt variable would
 * otherwise be silently ignored. The `mesh` command uses this module too, and can import it without loading the rest of
 * the node's code.
 */
import { nearestName, warnOfUnknown } from "../values/unknown-names.js";
import { inheritedVariables } from "./option-table.js";
import { type Environment, NODE_VARIABLES } from "./variables.js";

export { inheritedVariables };

/**
 * Variables that the transport, the `mesh` command and the tests read. Nodes inherit them, and must not report them as
 * unknown.
 */
const OTHER_VARIABLES = `
  MESH_CONSOLE_URL MESH_CONSOLE_TOKEN MESH_CONSOLE_READ_TOKEN MESH_CONSOLE_TELEMETRY_TOKEN MESH_CONSOLE_PORT MESH_CONSOLE_READ_ONLY MESH_CONSOLE_CHAOS MESH_CONSOLE_HOST
  MESH_CONSOLE_REMOTE_NAMES MESH_CONSOLE_MAX_RATE MESH_CONSOLE_KEEP MESH_CONSOLE_JOURNAL_BYTES MESH_JAEGER_URL MESH_ALERT_WEBHOOK
  MESH_SYNTHETIC_NODES MESH_SYNTHETIC_TYPES MESH_DEBUG MESH_HEALTH MESH_LOG_LEVEL MESH_LOG_FORMAT MESH_QUICK_MESSAGES
  MESH_CONFIG MESH_REQUIRE_PASS MESH_TICKET_FILE MESH_BACKBONE_FILE MESH_INBOX MESH_INBOX_LIMIT MESH_DEMO MESH_DEMO_SHOP MESH_TRAFFIC
  MESH_SINK MESH_SINK_URL MESH_SINK_PASSWORD_FILE
  MESH_TEST_FULL MESH_TEST_CLUSTER MESH_CHROMIUM MESH_IROH_BINDING MESH_INTEROP_BIN MESH_INTEROP_RUST_LOG MESH_JAEGER MESH_OTELCOL MESH_PROMTOOL
`;
/** All variables that a part of this project reads. */
export const VARIABLES: readonly string[] = [...Object.keys(NODE_VARIABLES), ...OTHER_VARIABLES.trim().split(/\s+/)];

/** Returns the variable that a misspelt name probably means. Returns undefined if none is similar. */
export const nearestVariable = (name: string): string | undefined => nearestName(name, VARIABLES);

const LINK_NAME = /_SERVICE_(HOST|PORT)|_PORT_\d+_(TCP|UDP|SCTP)/;
const LINK_VALUE = /^(tcp|udp|sctp):\/\//;

/**
 * Whether Kubernetes, rather than the user, has set the variable. For a service called `mesh-console`, every container
 * of its namespace gets MESH_CONSOLE_SERVICE_HOST, MESH_CONSOLE_PORT=tcp://… and others.
 */
export function isServiceLink(name: string, value = ""): boolean {
  return LINK_NAME.test(name) || (name.endsWith("_PORT") && LINK_VALUE.test(value));
}

export function warnOfUnknownVariables(env: Environment): void {
  const names = Object.keys(env).filter((name) => name.startsWith("MESH_") && !isServiceLink(name, env[name]));
  warnOfUnknown("environment", names, VARIABLES);
}
