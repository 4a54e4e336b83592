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
    text: "URL of the console that `mesh` commands call.",
  },
  MESH_CONSOLE_TOKEN: {
    unit: "text",
    default: "from <data-dir>/console.json",
    text: "Its token, and the one that `mesh console` requires.",
  },
  MESH_CONSOLE_READ_TOKEN: {
    unit: "text",
    default: "of the last start, or random",
    text: "`readToken` of `mesh console`.",
  },
  MESH_CONSOLE_TELEMETRY_TOKEN: {
    unit: "text",
    default: "of the last start, or random",
    text: "`telemetryToken` of `mesh console`.",
  },
  MESH_CONSOLE_PORT: {
    unit: "port",
    default: "19090",
    text: "Sets `mesh up --port`.",
  },
  MESH_CONSOLE_READ_ONLY: {
    unit: "0 or 1",
    default: "0",
    text: "1 sets `mesh up --read-only`.",
  },
  MESH_CONSOLE_CHAOS: {
    unit: "0 or 1",
    default: "0",
    text: "1 sets `mesh up --chaos`.",
  },
  MESH_CONSOLE_HOST: {
    unit: "IP address",
    default: "127.0.0.1",
    text: "Sets `mesh up --host`.",
  },
  MESH_CONSOLE_REMOTE_NAMES: {
    unit: "names and origins, comma-separated",
    default: "none",
    text: "Sets `mesh up --allow-remote`.",
  },
  MESH_CONSOLE_MAX_RATE: {
    unit: "requests a second",
    default: "200",
    text: "Sets `mesh up --max-rate`.",
  },
  MESH_CONSOLE_KEEP: {
    unit: "share",
    default: "1",
    text: "Multiplies [what the console keeps](../operations.md#what-the-console-keeps) in memory.",
  },
  MESH_CONSOLE_JOURNAL_BYTES: {
    unit: "bytes",
    default: "200000000",
    text: "Disk space for what a restart brings back, or 0.",
  },
  MESH_JAEGER_URL: {
    unit: "URL",
    default: "none",
    text: "Jaeger's page, such as `http://host:16686`, for links from traces that `OTEL_EXPORTER_OTLP_ENDPOINT` sends there.",
  },
  MESH_ALERT_WEBHOOK: {
    unit: "URL",
    default: "none",
    text: "[Webhook](console.md#alerts-in-a-chat) that gets each alert. Treat the URL as a secret.",
  },
  MESH_SYNTHETIC_NODES: {
    unit: "members",
    default: "none",
    text: "Sets `mesh up --synthetic`.",
  },
  MESH_SYNTHETIC_TYPES: {
    unit: "type=weight,…",
    default: "of `mesh up --types`",
    text: "Types and proportions of synthetic members.",
  },
  MESH_CONFIG: { unit: "path or off", default: "./mesh.env", text: "Sets `mesh node --config`." },
  MESH_REQUIRE_PASS: {
    unit: "0 or 1",
    default: "0",
    text: "With 1, `mesh node` starts only if its data directory has a pass, or if it has a ticket. `mesh init` sets it.",
  },
  MESH_TICKET_FILE: { unit: "path,…", default: "none", text: "Sets `mesh node --ticket-file`." },
  MESH_BACKBONE_FILE: { unit: "path", default: "none", text: "Sets `mesh node --backbone-file`." },
  MESH_INBOX: { unit: "path", default: "none", text: "Sets `mesh node --inbox`." },
  MESH_INBOX_LIMIT: { unit: "bytes", default: "that of the flag", text: "Sets `mesh node --inbox-limit`." },
  MESH_SINK: {
    unit: "topic[=table],…",
    default: "none",
    text: "The topics that `mesh node` [copies into PostgreSQL](postgres.md#as-a-service).",
  },
  MESH_SINK_URL: { unit: "URL", default: "none", text: "The database for `MESH_SINK`." },
  MESH_SINK_PASSWORD_FILE: { unit: "path", default: "none", text: "The file with the password for `MESH_SINK_URL`." },
  MESH_DEMO: { unit: "0 or 1", default: "1", text: "0 sets `mesh node --no-demo`." },
  MESH_DEMO_SHOP: {
    unit: "0 or 1",
    default: "0",
    text: "`mesh up` sets 1 for the nodes that run the demo's table, group and devices.",
  },
  MESH_TRAFFIC: { unit: "0 or 1", default: "0", text: "1 sets `mesh node --traffic`." },
  MESH_HEALTH: {
    unit: "ip:port",
    default: "none",
    text: "Sets `mesh node --health`.",
  },
  MESH_LOG_LEVEL: {
    unit: "error, warn, info or debug",
    default: "info if MESH_LOG_FORMAT is set, otherwise no log",
    text: "Sets `--log-level`.",
  },
  MESH_LOG_FORMAT: {
    unit: "text or json",
    default: "text",
    text: "Sets `--log-format`.",
  },
  MESH_DEBUG: { unit: "0 or 1", default: "0", text: "With 1, `mesh` prints the stack of an unexpected error." },
} as const satisfies Record<string, { unit: string; default: string; text: string }>;

export type CommandVariable = keyof typeof COMMAND_VARIABLES;

/** Returns the trimmed value. Undefined if the variable is unset or empty, or if Kubernetes has set it for a service with a similar name. */
export function readCommandVariable(
  env: Readonly<Record<string, string | undefined>>,
  name: CommandVariable,
): string | undefined {
  const value = env[name]?.trim();
  return value === undefined || value === "" || isServiceLink(name, value) ? undefined : value;
}

/** Undefined if the variable is unset. Throws MESH_E_USAGE. */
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
