/**
 * The table of all options of `startNode`, and of the environment variables that a node reads. Each entry defines an
 * option's type, its validation, its variable, its documentation, and whether the nodes of `mesh up` inherit it. `node
 * scripts/generate-docs.mjs` generates api/node-options.ts from this table. To add a numeric option, an entry here is
 * enough: the node then reads the option's value without any further code.
 */
/**
 * `known-options.ts` validates strings, lists and numbers. An option of kind `other` is validated by the code that
 * reads it.
 */
export type OptionKind = "text" | "name" | "path" | "list" | "names" | "paths" | "number" | "other";

export interface OptionEntry {
  readonly kind: OptionKind;
  /** The option's TypeScript type, if it does not follow from `kind`. */
  readonly type?: string;
  /** The environment variable that applies if the option is absent. */
  readonly variable?: string;
  readonly unit?: string;
  /** A number is the default value itself. A string only describes the default, for the manual. */
  readonly default?: number | string;
  readonly min?: number;
  readonly max?: number;
  /** If true, a launcher such as `mesh up` passes its own value of the variable to the nodes that it starts. */
  readonly isInherited?: true;
  /** Explains the setting. The manual adds the range and the default. */
  readonly text?: string;
  /**
   * The manual's explanation of the option. Normally this field is absent, and the field `text` explains both the
   * option and its environment variable. Set this field if the option has no variable, or if the option and the
   * variable have different formats.
   */
  readonly about?: string;
}

export const OPTIONS = {
  mesh: {
    kind: "name",
    variable: "MESH_ID",
    unit: "name",
    default: "required",
    text: "The name of the node's mesh. It has up to 63 lower-case letters, digits and hyphens.",
  },
  type: {
    kind: "name",
    variable: "MESH_NODE_TYPE",
    unit: "name",
    default: "required",
    text: "The node's role, in a word of your choice such as `till` or `office`. It has up to 63 lower-case letters, digits and hyphens.",
  },
  dataDir: {
    kind: "path",
    variable: "MESH_DATA_DIR",
    unit: "path",
    default: "./.mesh/<mesh>.<type>",
    text: "The directory in which the node stores its identity and its events. Only one running node can use it.",
  },
  secretKeyFile: {
    kind: "path",
    variable: "MESH_SECRET_KEY_FILE",
    unit: "path",
    default: "none",
    text: "A file with the node's secret key, from `mesh key new`. The node uses it instead of the key in its data directory. The node only reads the file, so it can be a mounted secret.",
  },
  bind: {
    kind: "text",
    variable: "MESH_BIND_ADDR",
    unit: "ip:port",
    default: "127.0.0.1:0 and [::1]:0",
    text: "The UDP address (`ip:port`) on which the node listens for other nodes, or an IPv4 and an IPv6 address separated by a comma. Other machines cannot reach the default addresses. With a ticket for a mesh on other machines, the node listens on all addresses instead.",
  },
  advertise: {
    kind: "list",
    variable: "MESH_ADVERTISE",
    unit: "host:port,…",
    default: "the addresses on which it listens",
    text: "Up to 8 addresses (`host:port`) at which other nodes reach this node. You need them behind port forwarding, for example in a container. In this list, the entry `bound` stands for the addresses on which the node listens.",
  },
  seeds: {
    kind: "list",
    variable: "MESH_SEED_NODES",
    unit: "<node id>@<host:port>,…",
    default: "none",
    text: "Up to 64 nodes through which this node joins, each as `<node id>@<host:port>`. `mesh seed` prints such a seed. The node looks up a host name again before each attempt.",
  },
  observe: {
    kind: "names",
    variable: "MESH_OBSERVE",
    unit: "name,…",
    default: "none",
    text: "Up to 32 other meshes that the node watches without becoming a member. The node's seeds must include a node of each of these meshes.",
  },
  contacts: {
    kind: "other",
    type: "Readonly<Record<string, string | readonly string[]>>",
    variable: "MESH_CONTACTS",
    unit: "name=<seed>,…",
    default: "none",
    text: "Open meshes that the node can call without joining them, each with some of its seeds: `shop=<seed>,<seed>,lima=<seed>`.",
    about:
      'Open meshes that the node can call without joining them, such as `{ shop: ["<seed>"] }`. You choose the names, and can give up to 64 seeds. See docs/how-to/connect-meshes.md.',
  },
  backbone: {
    kind: "text",
    variable: "MESH_BACKBONE",
    unit: "ticket",
    default: "none",
    text: "A ticket for a backbone, which is a mesh through which other meshes find each other. A second node then runs beside this node, and announces this mesh in the backbone. See docs/how-to/connect-meshes.md.",
  },
  ticket: {
    kind: "list",
    type: "string | readonly string[]",
    variable: "MESH_TICKET",
    unit: "ticket,…",
    default: "none",
    text: "A ticket from `mesh invite`, with which the node joins a closed mesh. It contains the mesh, the seeds and usually the type. Later starts need no ticket, because the pass is in the data directory. To observe other closed meshes, add a ticket for each of them. See docs/how-to/close-a-mesh.md.",
  },
  authority: {
    kind: "paths",
    type: "string | readonly string[]",
    variable: "MESH_AUTHORITY",
    unit: "path or public key,…",
    default: "none",
    text: "The mesh's authority, as its public key (64 hex digits) or as the path of its file. With the file, the node admits itself and can invite other nodes. With `off`, `mesh node` ignores the file `./<mesh>.authority`.",
    about:
      "The mesh's authority, as its public key (64 hex digits) or as the path of its file. With the file, the node admits itself and can invite other nodes.",
  },
  relay: {
    kind: "text",
    variable: "MESH_RELAY_LISTEN",
    unit: "ip:port",
    default: "none",
    text: "The address (`ip:port`) at which the node serves as a relay for nodes that cannot reach each other directly. The mesh must be closed. See docs/how-to/across-networks.md.",
  },
  relayUrl: {
    kind: "text",
    variable: "MESH_RELAY_PUBLIC_URL",
    unit: "URL",
    default: "http://<first published host>:<port>",
    text: "The URL at which other nodes reach this node's relay.",
  },
  relays: {
    kind: "list",
    type: "readonly string[] | string",
    variable: "MESH_RELAY_URLS",
    unit: "URL,… or off",
    default: "the relays that seeds and members announce",
    text: "The URLs of the relays that the node uses, or `off`. Only closed meshes use relays.",
  },
  relayCertificates: {
    kind: "other",
    type: "readonly string[]",
    variable: "MESH_RELAY_CA_FILE",
    unit: "path",
    default: "none",
    text: "A PEM or DER file with your own CA certificates, which the node trusts for relays and pkarr servers. This needs the native library. The option takes PEM strings instead of a path.",
    about:
      "Your own CA certificates as PEM strings, which the node trusts for relays and pkarr servers. This needs the native library.",
  },
  discovery: {
    kind: "list",
    variable: "MESH_DISCOVERY",
    unit: "mdns, pkarr:<URL>, dns:<domain>, dht",
    default: "none",
    text: "How the node finds other nodes without seeds: `mdns`, `pkarr:<URL>`, `dns:<domain>` or `dht`. Discovery beyond this machine needs a closed mesh. See docs/how-to/discovery.md.",
  },
  onRefused: {
    kind: "other",
    type: "(error: MeshError) => void",
    about:
      "The node calls this function when the mesh refuses it, once for each reason, and keeps trying to join. Default: the node emits a process warning.",
  },
  gossipIntervalMs: {
    kind: "number",
    variable: "MESH_GOSSIP_INTERVAL_MS",
    unit: "ms",
    min: 200,
    max: 60_000,
    default: 2_000,
    isInherited: true,
    text: "The node announces changes of its record (addresses, tags, load) at most once in this time.",
  },
  stalenessMs: {
    kind: "number",
    variable: "MESH_STALENESS_MS",
    unit: "ms",
    min: 1_000,
    default: "none",
    isInherited: true,
    text: "The node drops a member that has not renewed its record for this long. Without a value, the limit is three of that member's refresh intervals.",
  },
  maxMembers: {
    kind: "number",
    variable: "MESH_MAX_MEMBERS",
    unit: "members",
    min: 16,
    max: 1_000_000,
    default: 20_000,
    text: "How many members of each mesh the node's directory holds. A full directory first drops the members that have never connected to this node.",
  },
  cpuBudgetCores: {
    kind: "number",
    variable: "MESH_CPU_BUDGET",
    unit: "cores",
    min: 0.01,
    max: 4_096,
    default: "the cores of the machine or container",
    text: "The number of CPU cores that counts as full load, for example for the alert M001. It does not limit the process.",
  },
  ramBudgetBytes: {
    kind: "number",
    variable: "MESH_RAM_BUDGET",
    unit: "bytes",
    min: 2 ** 20,
    max: 2 ** 50,
    default: "the memory of the machine or container",
    text: "The memory use that counts as full load, for example for the alert M002. With a larger budget, the node also lets peers and clients use more memory.",
  },
  tags: {
    kind: "other",
    type: "Readonly<Record<string, string>>",
    variable: "MESH_TAGS",
    unit: "key=value,…",
    default: "none",
    text: "Up to 16 short key-value pairs by which other nodes can select this node.",
  },
  keep: {
    kind: "other",
    type: "readonly string[] | Readonly<Record<string, KeepLimits>>",
    variable: "MESH_KEEP",
    unit: "name,…",
    default: "none",
    text: "Up to 64 topics whose events this node stores for readers, or `*` for all topics of its mesh. `sales=30d`, `sales=50GB` and `prices=compact` set the retention. `sales=writers:till` and `sales=readers:office` name the node types that may use a topic. See docs/how-to/retention.md.",
    about:
      'Up to 64 topics whose events this node stores for readers, such as `["sales"]`. `"*"` stands for all topics of its mesh. An object also sets the retention: `{ sales: { days: 30 }, prices: { compact: true } }`.',
  },
  archive: {
    kind: "other",
    type: "string | { readonly url: string; readonly keyFile?: string }",
    variable: "MESH_ARCHIVE",
    unit: "URL or path",
    default: "none",
    text: "The S3-compatible bucket, or the existing directory, into which the node copies the topics that it keeps with `TOPIC=archive`. See docs/how-to/archive.md.",
    about:
      "Where the node copies the topics that it keeps with `archive: true`: an S3-compatible bucket as `{ url, keyFile }`, or the path of an existing directory. The variable for `keyFile` is MESH_ARCHIVE_KEY_FILE.",
  },
  keeperTypes: {
    kind: "list",
    variable: "MESH_KEEPER_TYPES",
    unit: "type,…",
    default: "all",
    text: "In a closed mesh, the node sends its events only to keepers of these types, and reads only from them.",
  },
  leaf: {
    kind: "other",
    type: "boolean",
    variable: "MESH_LEAF",
    unit: "boolean",
    default: "false",
    text: "Runs the node as a leaf, for metered uplinks. A leaf takes no part in gossip. It holds one connection to a keeper of its closed mesh, which is called its home. See docs/how-to/leaves.md.",
  },
  homeTags: {
    kind: "other",
    type: "Readonly<Record<string, string>>",
    variable: "MESH_HOME_TAGS",
    unit: "key=value,…",
    default: "none",
    text: "A leaf prefers keepers with these tags as its home.",
  },
  sendEveryMs: {
    kind: "number",
    variable: "MESH_SEND_EVERY_MS",
    unit: "ms",
    min: 0,
    max: 3_600_000,
    default: 0,
    text: "A leaf gathers its events for this long before it sends them.",
  },
  keepAliveMs: {
    kind: "number",
    variable: "MESH_KEEP_ALIVE_MS",
    unit: "ms",
    min: 2_000,
    max: 600_000,
    default: 25_000,
    text: "An idle leaf sends a packet at this interval, so that its NAT keeps the port open.",
  },
  syncEveryMs: {
    kind: "number",
    variable: "MESH_SYNC_EVERY_MS",
    unit: "ms",
    min: 0,
    max: 3_600_000,
    default: 0,
    text: "A leaf syncs its events to the disk at this interval instead of at each append. A power cut can then lose the events of that interval.",
  },
  scrubEveryMs: {
    kind: "number",
    variable: "MESH_SCRUB_EVERY_MS",
    unit: "ms",
    min: 0,
    max: 31_536_000_000,
    default: 604_800_000,
    text: "The node reads its stored events once in this time, to find and repair damage. Its archive takes 13 times as long. 0 turns the scrub off. See docs/how-to/scrub.md.",
  },
  compress: {
    kind: "text",
    type: '"auto" | "on" | "off"',
    variable: "MESH_COMPRESS",
    unit: "auto, on or off",
    default: "auto",
    isInherited: true,
    text: "Whether the node compresses events on the network. With `auto`, it does so for leaves, through relays, and when a round trip takes over 5 ms.",
  },
  http: {
    kind: "text",
    variable: "MESH_HTTP",
    unit: "ip:port",
    default: "none",
    text: "The address (`ip:port`) at which the node serves HTTP clients. Each client needs a token from `mesh client add`. See docs/how-to/clients.md.",
  },
  httpHosts: {
    kind: "list",
    variable: "MESH_HTTP_HOSTS",
    unit: "name or URL,…",
    default: "none",
    text: "The host names under which HTTP clients reach the node, besides the names of loopback. Behind a TLS proxy, give the proxy's origin, such as `https://events.example.org`.",
  },
  httpCertificate: {
    kind: "path",
    variable: "MESH_HTTP_CERTIFICATE",
    unit: "path",
    default: "none",
    text: "A PEM file with the TLS certificate for HTTP clients, including its chain. The node loads a renewed certificate without a restart.",
  },
  httpKey: {
    kind: "path",
    variable: "MESH_HTTP_KEY",
    unit: "path",
    default: "none",
    text: "A PEM file with the private key of the HTTP certificate.",
  },
  mqtt: {
    kind: "text",
    variable: "MESH_MQTT",
    unit: "ip:port",
    default: "none",
    text: "The address (`ip:port`) at which the node serves MQTT clients. A port alone, such as `1883`, listens only on loopback. MQTT over WebSockets uses the node's HTTP address. See docs/how-to/mqtt.md.",
  },
  mqttCertificate: {
    kind: "path",
    variable: "MESH_MQTT_CERTIFICATE",
    unit: "path",
    default: "none",
    text: "A PEM file with the TLS certificate for MQTT clients, including its chain. The node loads a renewed certificate without a restart.",
  },
  mqttKey: {
    kind: "path",
    variable: "MESH_MQTT_KEY",
    unit: "path",
    default: "none",
    text: "A PEM file with the private key of the MQTT certificate.",
  },
  mqttPlain: {
    kind: "other",
    type: "boolean",
    variable: "MESH_MQTT_PLAIN",
    unit: "0 or 1",
    default: "0",
    text: "Allows MQTT without TLS on addresses other than loopback. Everyone in that network can then read passwords and messages.",
  },
  mqttLogin: {
    kind: "other",
    type: "boolean",
    variable: "MESH_MQTT_LOGIN",
    unit: "0 or 1",
    default: "0",
    text: "Requires a user name and a password even from MQTT clients on this machine.",
  },
  mqttLimits: {
    kind: "other",
    type: "Readonly<Record<string, number | string>>",
    variable: "MESH_MQTT_LIMITS",
    unit: "name=value,…",
    default: "none",
    text: "Changes limits of the MQTT hub, such as `packet-bytes=16MiB`. See docs/how-to/mqtt.md#limits.",
    about: 'Changes limits of the MQTT hub, such as `{ packetBytes: "16MiB" }`. See docs/how-to/mqtt.md#limits.',
  },
  mqttTopic: {
    kind: "name",
    variable: "MESH_MQTT_TOPIC",
    unit: "name",
    default: "devices",
    text: "The mesh topic in which the hub stores MQTT messages. They stay for 30 days, unless you keep this topic with another retention.",
  },
  mqttCopies: {
    kind: "number",
    variable: "MESH_MQTT_COPIES",
    unit: "keepers",
    min: 0,
    max: 3,
    default: 0,
    text: "How many keepers besides this node must have an MQTT message on disk before the hub acknowledges it.",
  },
  mqttExpire: {
    kind: "other",
    type: "Readonly<Record<string, number | string>>",
    variable: "MESH_MQTT_EXPIRE",
    unit: "filter=time,…",
    default: "none",
    text: "Lets messages to these MQTT topics expire, so that a device that was offline gets no old commands: `cmnd/#=10s`.",
    about:
      'Lets messages to these MQTT topics expire, so that a device that was offline gets no old commands: `{ "cmnd/#": "10s" }`.',
  },
  serve: {
    kind: "other",
    type: "Readonly<Record<string, string>>",
    variable: "MESH_SERVE",
    unit: "name=<URL>,…",
    default: "none",
    text: "Forwards requests for an operation to an HTTP server of yours: `price=http://127.0.0.1:5000/price`. See docs/how-to/clients.md#answer-calls.",
    about:
      'Forwards requests for an operation to an HTTP server of yours: `{ price: "http://127.0.0.1:5000/price" }`. See docs/how-to/clients.md#answer-calls.',
  },
  drainMs: {
    kind: "number",
    variable: "MESH_DRAIN_MS",
    unit: "ms",
    min: 0,
    max: 3_600_000,
    default: 10_000,
    text: "How long the node waits for running handlers when it shuts down.",
  },
  logger: {
    kind: "other",
    type: "Logger",
    about:
      "The logger that receives the node's messages and the errors of its handlers, such as `console`. Default: none.",
  },
  telemetry: {
    kind: "other",
    type: "TelemetryOptions",
    about:
      "Where the node sends its traces and metrics. A collector in OTEL_EXPORTER_OTLP_ENDPOINT receives them too. Default: MESH_TELEMETRY_URL and MESH_TELEMETRY_TOKEN.",
  },
  profiling: {
    kind: "other",
    type: '"mesh" | "off"',
    variable: "MESH_PROFILING",
    unit: "mesh or off",
    default: "mesh if the node listens only on loopback, otherwise off",
    text: "With `mesh`, members and observers of the node's mesh may take CPU profiles of this process. With `off`, no node may.",
    isInherited: true,
  },
  control: {
    kind: "other",
    type: "boolean",
    variable: "MESH_CONTROL",
    unit: "0 or 1",
    default: "1",
    text: "Lets `mesh` commands of the same system user work through this node, over a socket in its data directory.",
  },
  sharedProcess: {
    kind: "other",
    type: "boolean",
    about:
      "Set this if several nodes run in this process. `stats()` then leaves out the node's CPU and memory use, because only the totals of the process are known. Default: false.",
  },
} as const satisfies Record<string, OptionEntry>;

export const DRAIN_MS = OPTIONS.drainMs.default;

/** The environment variables that have no option of their own in `startNode`. */
export const OTHER_VARIABLES = {
  MESH_LABEL: {
    unit: "text",
    default: "none",
    text: "A name for people, such as `Berlin, till 2`, of up to 64 bytes. The node publishes it as its tag `label`.",
  },
  MESH_ARCHIVE_KEY_FILE: {
    unit: "path",
    default: "none",
    text: "The file with the access key for the bucket in MESH_ARCHIVE.",
  },
  MESH_TELEMETRY_URL: {
    unit: "URL",
    default: "none",
    text: "The URL of the console that receives the node's traces and metrics. `mesh up` sets it for its nodes.",
  },
  MESH_TELEMETRY_MESH: {
    unit: "auto, always or off",
    default: "auto",
    text: "Whether telemetry reaches the console over the mesh instead of HTTP. `always` uses the mesh and needs no URL. `auto` uses the mesh only when MESH_TELEMETRY_URL is set and does not answer, so it sends nothing without a URL. A leaf never sends telemetry over the mesh.",
  },
  MESH_TELEMETRY_TOKEN: {
    unit: "text",
    default: "none",
    text: "The token for MESH_TELEMETRY_URL. It is the `telemetryToken` in the console's file `console.json`.",
  },
  MESH_ALLOW_OPEN: {
    unit: "1",
    default: "none",
    text: "With 1, the node uses relays and discovery even in an open mesh, and does not warn. Anyone who knows a node's id can then reach it.",
  },
  MESH_MDNS_ENABLE: { unit: "boolean", default: "none", text: "Has the same effect as `mdns` in MESH_DISCOVERY." },
  OTEL_SDK_DISABLED: {
    unit: "boolean",
    default: "false",
    text: "With `true`, the node exports no traces and no metrics.",
  },
  OTEL_EXPORTER_OTLP_ENDPOINT: {
    unit: "URL",
    default: "none",
    text: "An OTLP/HTTP collector that receives traces and metrics, in addition to the console.",
  },
  OTEL_EXPORTER_OTLP_HEADERS: {
    unit: "key=value,…",
    default: "none",
    text: "The HTTP headers that the node sends to the collector. Encode special characters as in a URL, such as `%20` for a space.",
  },
  OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: {
    unit: "URL",
    default: "<OTEL_EXPORTER_OTLP_ENDPOINT>/v1/traces",
    text: "The full URL at which a collector receives traces. If you set only this endpoint, the collector gets no metrics.",
  },
  OTEL_EXPORTER_OTLP_TIMEOUT: {
    unit: "ms",
    default: "2000",
    text: "The time limit for one request to the collector, up to 600,000 ms.",
  },
  OTEL_TRACES_SAMPLER: {
    unit: "name",
    default: "parentbased_traceidratio",
    text: "Which traces the node records: `always_on`, `always_off` or `traceidratio`. With the prefix `parentbased_`, the node follows the decision of its caller.",
  },
  OTEL_TRACES_SAMPLER_ARG: {
    unit: "share",
    default: "1",
    text: "The fraction of traces that `traceidratio` records, from 0 to 1.",
  },
  OTEL_SERVICE_NAME: {
    unit: "text",
    default: "the node's type",
    text: "The service name under which a collector shows the node.",
  },
  OTEL_RESOURCE_ATTRIBUTES: {
    unit: "key=value,…",
    default: "none",
    text: "Additional attributes for the node's telemetry. They cannot replace the attributes that identify the node.",
  },
  OTEL_METRIC_EXPORT_INTERVAL: {
    unit: "ms",
    default: "60000",
    text: "The time between two exports of metrics. With 0, the node exports no metrics.",
  },
} as const satisfies Record<string, VariableEntry>;

export interface VariableEntry {
  readonly unit: string;
  readonly default: string;
  readonly text: string;
}

type Entries = typeof OPTIONS;
type VariableOf<Entry> = Entry extends { readonly variable: infer Name extends string } ? Name : never;
export type NodeVariable = VariableOf<Entries[keyof Entries]> | keyof typeof OTHER_VARIABLES;

/** Returns the manual's entry for each option's environment variable. */
export function variablesOf(options: Readonly<Record<string, OptionEntry>>): Record<string, VariableEntry> {
  const entries = Object.values(options).flatMap((option) => {
    const { variable, unit = "", text = "" } = option;
    const preset = String(option.default ?? "none");
    return variable === undefined ? [] : [[variable, { unit, default: preset, text: text + rangeOf(option) }] as const];
  });
  return Object.fromEntries(entries);
}

/** Returns the manual's sentence about an option's range, such as ` The range is 200 to 60,000.` */
export function rangeOf({ kind, min, max, unit }: OptionEntry): string {
  // Insert the thousands separators by hand, because `toLocaleString` would load locale data at each start, which takes
  // 20 ms.
  const shown = (value: number) => String(value).replace(/\B(?=(\d{3})+$)/g, ",");
  // Omit the range for cores and bytes, because no realistic value comes near their limits.
  if (kind !== "number" || min === undefined || unit === "cores" || unit === "bytes") return "";
  return max === undefined ? ` The minimum is ${shown(min)}.` : ` The range is ${shown(min)} to ${shown(max)}.`;
}

/** Returns the names of the variables that a process passes on to the nodes that it starts. */
export const inheritedVariables = (options: Readonly<Record<string, OptionEntry>> = OPTIONS): string[] =>
  Object.values(options).flatMap(({ variable, isInherited }) => (isInherited && variable ? [variable] : []));
