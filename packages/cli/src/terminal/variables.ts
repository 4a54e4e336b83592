/**
 * The environment variables that the `mesh` command reads in addition to those of a node (NODE_VARIABLES of @meshwork/node).
 * docs/how-to/configuration.md is generated from this table.
 */
import { isServiceLink } from "@meshwork/node/known-variables";
import { MeshError, type Quantity, readQuantity } from "@meshwork/protocol";

export const COMMAND_VARIABLES = {
  MESH_CONSOLE_URL: {
    unit: "URL",
    default: "from <data-dir>/console.json",
    text: "The URL of the console that `mesh` commands call.",
  },
  MESH_CONSOLE_TOKEN: {
    unit: "text",
    default: "from <data-dir>/console.json",
    text: "The console's token for full access. Commands send it, and `mesh console` requires it from its clients.",
  },
  MESH_CONSOLE_READ_TOKEN: {
    unit: "text",
    default: "the token of the last start, or a random one",
    text: "The token that gives read-only access to `mesh console`.",
  },
  MESH_CONSOLE_TELEMETRY_TOKEN: {
    unit: "text",
    default: "the token of the last start, or a random one",
    text: "The token with which nodes send telemetry to `mesh console`.",
  },
  MESH_CONSOLE_PORT: {
    unit: "port",
    default: "19090",
    text: "The TCP port of the console's page and API.",
  },
  MESH_CONSOLE_READ_ONLY: {
    unit: "0 or 1",
    default: "0",
    text: "With 1, the console shows the mesh and refuses all actions.",
  },
  MESH_CONSOLE_CHAOS: {
    unit: "0 or 1",
    default: "0",
    text: "With 1, users of the console may inject faults into the nodes of `mesh up`.",
  },
  MESH_CONSOLE_HOST: {
    unit: "IP address",
    default: "127.0.0.1",
    text: "The address on which the console listens.",
  },
  MESH_CONSOLE_REMOTE_NAMES: {
    unit: "names and origins, comma-separated",
    default: "none",
    text: "The host names under which other machines may open the console, or the origin of its TLS proxy.",
  },
  MESH_CONSOLE_MAX_RATE: {
    unit: "requests a second",
    default: "200",
    text: "How many requests the console accepts from one client each second. With 0, there is no limit.",
  },
  MESH_CONSOLE_KEEP: {
    unit: "share",
    default: "1",
    text: "A factor for the amount of traces and history that the console holds in memory. See docs/operations.md#what-the-console-keeps.",
  },
  MESH_CONSOLE_JOURNAL_BYTES: {
    unit: "bytes",
    default: "200000000",
    text: "The disk space for the journal from which the console restores its data after a restart. With 0, it writes no journal.",
  },
  MESH_JAEGER_URL: {
    unit: "URL",
    default: "none",
    text: "The address of your Jaeger page, such as `http://host:16686`. The console then links each trace to Jaeger. Send the traces there with OTEL_EXPORTER_OTLP_ENDPOINT.",
  },
  MESH_ALERT_WEBHOOK: {
    unit: "URL",
    default: "none",
    text: "The console posts each alert to this URL. Treat the URL as a secret. See docs/how-to/console.md#alerts-in-a-chat.",
  },
  MESH_SYNTHETIC_NODES: {
    unit: "members",
    default: "none",
    text: "For load tests of the console, `mesh up` shows this many simulated members and starts no nodes.",
  },
  MESH_SYNTHETIC_TYPES: {
    unit: "type=weight,…",
    default: "the value of `mesh up --types`",
    text: "The types of the simulated members, and their proportions.",
  },
  MESH_CONFIG: {
    unit: "path or off",
    default: "./mesh.env",
    text: "The file from which `mesh node` reads its settings. With `off`, it reads no file.",
  },
  MESH_REQUIRE_PASS: {
    unit: "0 or 1",
    default: "0",
    text: "With 1, `mesh node` starts only if its data directory has a pass, or if it has a ticket. `mesh init` sets it.",
  },
  MESH_TICKET_FILE: {
    unit: "path,…",
    default: "none",
    text: "A file that contains the node's ticket. It keeps the ticket out of the command line and the environment.",
  },
  MESH_BACKBONE_FILE: { unit: "path", default: "none", text: "A file that contains the ticket for MESH_BACKBONE." },
  MESH_INBOX: {
    unit: "path",
    default: "none",
    text: "The directory in which the node stores the files that members send with `mesh cp`.",
  },
  MESH_INBOX_LIMIT: {
    unit: "bytes",
    default: "10GB",
    text: "The size of the largest file that the node accepts from `mesh cp`.",
  },
  MESH_SINK: {
    unit: "topic[=table],…",
    default: "none",
    text: "The topics that `mesh node` copies into PostgreSQL. See docs/how-to/postgres.md#as-a-service.",
  },
  MESH_SINK_URL: {
    unit: "URL",
    default: "none",
    text: "The database for MESH_SINK, as `postgres://USER@HOST:PORT/DATABASE`.",
  },
  MESH_SINK_PASSWORD_FILE: { unit: "path", default: "none", text: "The file with the password for `MESH_SINK_URL`." },
  MESH_DEMO: {
    unit: "0 or 1",
    default: "1",
    text: "With 0, the node does not register the request handlers of the demo.",
  },
  MESH_DEMO_SHOP: {
    unit: "0 or 1",
    default: "0",
    text: "With 1, the node takes part in the demo's shop, which has a table of prices, print jobs and MQTT devices. `mesh up` sets it.",
  },
  MESH_TRAFFIC: {
    unit: "0 or 1",
    default: "0",
    text: "With 1, the node starts the demo's traffic at once, without waiting for the console.",
  },
  MESH_HEALTH: {
    unit: "ip:port",
    default: "none",
    text: "The address at which the node answers the health probes `GET /livez` and `GET /readyz`.",
  },
  MESH_LOG_LEVEL: {
    unit: "error, warn, info or debug",
    default: "info if MESH_LOG_FORMAT is set, otherwise no log",
    text: "The least severe level that the node logs to standard error.",
  },
  MESH_LOG_FORMAT: {
    unit: "text or json",
    default: "text",
    text: "Whether each line of the log is plain text or a JSON object.",
  },
  MESH_DEBUG: { unit: "0 or 1", default: "0", text: "With 1, `mesh` prints the stack of an unexpected error." },
} as const satisfies Record<string, { unit: string; default: string; text: string }>;

export type CommandVariable = keyof typeof COMMAND_VARIABLES;

/**
 * Returns the variable's trimmed value, or undefined if the variable is unset or empty. Variables that Kubernetes
 * generates also count as unset, such as `MESH_CONSOLE_PORT=tcp://…` for a service named `mesh-console`.
 */
export function readCommandVariable(
  env: Readonly<Record<string, string | undefined>>,
  name: CommandVariable,
): string | undefined {
  const value = env[name]?.trim();
  return value === undefined || value === "" || isServiceLink(name, value) ? undefined : value;
}

/**
 * Parses a variable as a number, time or size. Returns undefined if the variable is unset, and throws MESH_E_USAGE if
 * its value is invalid.
 */
export function readCommandQuantity(
  env: Readonly<Record<string, string | undefined>>,
  name: CommandVariable,
  kind: Quantity,
): number | undefined {
  const text = readCommandVariable(env, name);
  if (text === undefined) return undefined;
  const value = readQuantity(kind, text);
  if (typeof value === "number") return value;
  throw new MeshError("MESH_E_USAGE", `${name} is ${JSON.stringify(text)}; it must be ${value.wanted}`);
}
