/** Makes docs/how-to/configuration.md from the tables of options, variables and flags. */
import { NODE_VARIABLES } from "@meshwork/node";
import { OPTIONS } from "@meshwork/node/parts";
import { COMMAND_VARIABLES } from "meshwork";
import { code, prose, required, table, underHeadings } from "./markdown.mjs";

const NODE_HEADINGS = {
  "Identity and data directory": /^MESH_(ID|NODE_TYPE|DATA_DIR|SECRET_KEY_FILE|LABEL|TAGS)$/,
  "Joining a mesh": /^MESH_(SEED_NODES|TICKET|AUTHORITY|DISCOVERY|MDNS_ENABLE|ALLOW_OPEN)$/,
  "Stored events": /^MESH_(KEEP$|KEEPER_|ARCHIVE|SCRUB_)/,
  "Network and relays": /^MESH_(BIND_ADDR|ADVERTISE|RELAY_|COMPRESS)/,
  Leaves: /^MESH_(LEAF|HOME_TAGS|SEND_EVERY_MS|SYNC_EVERY_MS|KEEP_ALIVE_MS)$/,
  "HTTP clients": /^MESH_(HTTP|SERVE)/,
  MQTT: /^MESH_MQTT/,
  "Other meshes": /^MESH_(OBSERVE|CONTACTS|BACKBONE)$/,
  Membership: /^MESH_(GOSSIP_INTERVAL_MS|STALENESS_MS|MAX_MEMBERS)$/,
  "The node's process": /^MESH_(CPU_BUDGET|RAM_BUDGET|DRAIN_MS|PROFILING|CONTROL)$/,
  Telemetry: /^(MESH_TELEMETRY|OTEL)_/,
};
const COMMAND_HEADINGS = {
  "Running `mesh node`": /^MESH_(CONFIG|REQUIRE_PASS|TICKET_FILE|BACKBONE_FILE|INBOX|HEALTH|LOG_|DEBUG)/,
  "PostgreSQL sink": /^MESH_SINK/,
  Console: /^MESH_(CONSOLE|JAEGER|ALERT)_/,
  Demo: /^MESH_(DEMO|TRAFFIC|SYNTHETIC)/,
};
/** These flags do not belong to `mesh node`. tests/scripts/manual.test.ts checks that they exist. */
const OTHER_FLAGS = {
  MESH_CONSOLE_PORT: "mesh console --port",
  MESH_CONSOLE_READ_ONLY: "mesh console --read-only",
  MESH_CONSOLE_HOST: "mesh console --host",
  MESH_CONSOLE_REMOTE_NAMES: "mesh console --allow-remote",
  MESH_CONSOLE_MAX_RATE: "mesh console --max-rate",
  MESH_CONSOLE_CHAOS: "mesh up --chaos",
  MESH_SYNTHETIC_NODES: "mesh up --synthetic",
};
const NESTED_OPTIONS = {
  MESH_ARCHIVE_KEY_FILE: "archive.keyFile",
  MESH_TELEMETRY_URL: "telemetry.url",
  MESH_TELEMETRY_TOKEN: "telemetry.token",
};

/** @param {import("../../packages/cli/src/reference.js").CommandReference[]} commands */
export function configurationPage(commands) {
  const flags = commands.flatMap(({ parameters }) => parameters);
  const sections = (headings, variables) =>
    underHeadings(headings, Object.keys(variables)).flatMap(([heading, names]) => [
      `### ${heading}`,
      "",
      ...table(
        ["Variable", "Flag", "Option", "Type", "Default", "Meaning"],
        names.map((name) => rowOf(name, variables[name], flags)),
      ),
    ]);
  return [
    "# Configuration of a node",
    "",
    'This page lists every environment variable, with the flag of `mesh node` and the option of `startNode` that have the same effect. For example, `MESH_KEEP=sales`, `--keep sales` and `keep: ["sales"]` all make a node store the topic `sales`.',
    "",
    "- **`mesh node`** also reads the variables from the file `mesh.env`. A flag overrides the environment, and the environment overrides the file. [Configure a node with one file](node-file.md) explains the file, `mesh node --check`, and the flags that a node remembers.",
    "- **`startNode`** does not read that file. An option overrides the environment. The [API reference](../api.md#options-of-startnode) has the TypeScript type of each option.",
    "",
    "Times and sizes can have a unit, such as `90s`, `10min`, `64MB` or `2GiB`. A type that ends in `,…` is a list separated by commas.",
    "",
    "An invalid value causes an error. The `OTEL_*` variables follow OpenTelemetry's rule instead: an invalid value causes a warning, and the default applies.",
    "",
    "## Settings of every node",
    "",
    ...sections(NODE_HEADINGS, NODE_VARIABLES),
    "## Settings of the `mesh` command",
    "",
    "The `mesh` command also reads the following variables. They have no option in `startNode`.",
    "",
    ...sections(COMMAND_HEADINGS, COMMAND_VARIABLES),
  ];
}

function rowOf(name, { unit, default: preset, text }, flags) {
  const ofNode = flags.filter(({ variable }) => variable === name).map(({ term }) => term.split(" ")[0]);
  const option = Object.keys(OPTIONS).find((key) => OPTIONS[key].variable === name) ?? NESTED_OPTIONS[name];
  return [
    code(name),
    ofNode
      .concat(OTHER_FLAGS[name] ?? [])
      .map(code)
      .join(", "),
    option ? code(option) : "",
    ...[unit, preset, text].map((cell) => prose(required(cell, name), "docs/how-to")),
  ];
}
