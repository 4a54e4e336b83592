/**
 * All options of `startNode`, and the variables that a node reads. From an entry follow its type (api/node-options.ts, which `node scripts/generate-docs.mjs`
 * writes), its check, its variable, what the documentation says, and whether the nodes of `mesh up` inherit it. A number needs nothing else: the node's options
 * then have its value.
 */
/** Texts, lists and numbers are checked by `known-options.ts`, and all others where they are read. */
export type OptionKind = "text" | "name" | "path" | "list" | "names" | "paths" | "number" | "other";

export interface OptionEntry {
  readonly kind: OptionKind;
  /** In TypeScript, if it does not follow from the kind. */
  readonly type?: string;
  /** It applies if the option is absent. */
  readonly variable?: string;
  readonly unit?: string;
  /** A text describes it. */
  readonly default?: number | string;
  readonly min?: number;
  readonly max?: number;
  /** Nodes get the variable of the process that starts them. */
  readonly isInherited?: true;
  /** About the variable. */
  readonly text?: string;
  /** About the option, for editors. Default: `text`, the range and the default. */
  readonly about?: string;
}

export const OPTIONS = {
  mesh: {
    kind: "name",
    variable: "MESH_ID",
    unit: "name",
    default: "required",
    text: "Name of the node's mesh.",
    about:
      "Name of the node's mesh: lower-case letters, digits and hyphens, at most 63 characters. Required, here or as MESH_ID.",
  },
  type: {
    kind: "name",
    variable: "MESH_NODE_TYPE",
    unit: "name",
    default: "required",
    text: "What the node is, such as broker.",
    about:
      "What the node is, in a word of your own such as `broker`. Same characters as `mesh`. Required, here or as MESH_NODE_TYPE.",
  },
  dataDir: {
    kind: "path",
    variable: "MESH_DATA_DIR",
    unit: "path",
    default: "./.mesh/<mesh>.<type>",
    text: "Directory of the node's identity, for one running node.",
    about:
      "Directory of the node's identity. Only one running node can use it. Default MESH_DATA_DIR, then `./.mesh/<mesh>.<type>`.",
  },
  secretKeyFile: {
    kind: "path",
    variable: "MESH_SECRET_KEY_FILE",
    unit: "path",
    default: "none",
    text: "File from `mesh key new`, such as a mounted secret. Replaces the key in the data directory.",
    about:
      "File with the node's secret key, as `mesh key new` writes it. It is only read, so it can be a mounted secret. It replaces the key in `dataDir`. Default MESH_SECRET_KEY_FILE.",
  },
  bind: {
    kind: "text",
    variable: "MESH_BIND_ADDR",
    unit: "ip:port",
    default: "127.0.0.1:0 and [::1]:0",
    text: "Address to listen on, or `IPv4,IPv6`. The default is reachable only from this machine. With a ticket for a mesh on other machines, it is all addresses.",
    about:
      "Address to listen on, as `ip:port`. Default MESH_BIND_ADDR, then a free port on 127.0.0.1 and one on [::1]. With the default, only programs on the same machine can reach the node.",
  },
  advertise: {
    kind: "list",
    variable: "MESH_ADVERTISE",
    unit: "host:port,…",
    default: "the addresses on which it listens",
    text: "Addresses to publish, for containers and port forwarding. `bound` adds the default.",
    about:
      "Addresses to publish instead of those on which the node listens, each as `ip:port` or `host:port`. Needed behind port forwarding, for example in a container. The word `bound` adds the addresses on which it listens. At most 8. Default MESH_ADVERTISE.",
  },
  seeds: {
    kind: "list",
    variable: "MESH_SEED_NODES",
    unit: "<node id>@<host:port>,…",
    default: "none",
    text: "Nodes to join through, also for observed meshes. Host names are looked up anew for each attempt.",
    about:
      "Nodes to join through, each as `<node id>@<ip:port>` or `<node id>@<host:port>` (see `MeshNode.seed`). At most 64. Default MESH_SEED_NODES. A host name is looked up again before each attempt.",
  },
  observe: {
    kind: "names",
    variable: "MESH_OBSERVE",
    unit: "name,…",
    default: "none",
    text: "Other meshes to watch without becoming a member.",
    about:
      "Other meshes to watch without becoming a member. Add seeds of these meshes to `seeds`. At most 32. Default MESH_OBSERVE.",
  },
  contacts: {
    kind: "other",
    type: "Readonly<Record<string, string | readonly string[]>>",
    variable: "MESH_CONTACTS",
    unit: "name=<seed>,…",
    default: "none",
    text: "Open meshes to call, with some of their nodes: `shop=<seed>,<seed>,lima=<seed>`.",
    about:
      'Other meshes to call without joining them, as `{ shop: ["<seed>"] }`. The name is of your choice. At most 64 seeds. Default MESH_CONTACTS. See docs/how-to/connect-meshes.md.',
  },
  backbone: {
    kind: "text",
    variable: "MESH_BACKBONE",
    unit: "ticket",
    default: "none",
    text: "Makes the node's mesh known in this backbone.",
    about:
      "Makes the node's mesh known in a backbone: a ticket for that mesh. A second node then runs beside this one. Default MESH_BACKBONE. See docs/how-to/connect-meshes.md.",
  },
  ticket: {
    kind: "list",
    type: "string | readonly string[]",
    variable: "MESH_TICKET",
    unit: "ticket,…",
    default: "none",
    text: "Opens a closed mesh. Replaces MESH_ID, MESH_SEED_NODES and usually MESH_NODE_TYPE.",
    about:
      "Lets the node join a closed mesh: a line from `mesh invite`. It replaces `mesh`, `seeds` and usually `type`, and later starts need none of them if `dataDir` is given. Several tickets also open observed meshes. Default MESH_TICKET. See docs/how-to/close-a-mesh.md.",
  },
  authority: {
    kind: "paths",
    type: "string | readonly string[]",
    variable: "MESH_AUTHORITY",
    unit: "path or public key,…",
    default: "none",
    text: "The authority that the node follows. With its file, the node admits itself and can invite others. With `off`, `mesh node` does not use `./<mesh>.authority`.",
    about:
      "The authority that the node follows: its public key (64 hex digits) or its file. With the file, the node admits itself and can invite others. Default MESH_AUTHORITY.",
  },
  relay: {
    kind: "text",
    variable: "MESH_RELAY_LISTEN",
    unit: "ip:port",
    default: "none",
    text: "Serve as a relay at this address. Needs a closed mesh.",
    about:
      "Serve as a relay at this address (`ip:port`), for nodes without a direct path to each other. Needs a closed mesh. Default MESH_RELAY_LISTEN. See docs/how-to/across-networks.md.",
  },
  relayUrl: {
    kind: "text",
    variable: "MESH_RELAY_PUBLIC_URL",
    unit: "URL",
    default: "http://<first published host>:<port>",
    text: "URL at which others reach this node's relay.",
    about:
      "URL at which others reach this node's relay. Default MESH_RELAY_PUBLIC_URL, then `http://`, the first published host and the relay's port.",
  },
  relays: {
    kind: "list",
    type: "readonly string[] | string",
    variable: "MESH_RELAY_URLS",
    unit: "URL,… or off",
    default: "those that seeds and members name",
    text: "Relays to use. Only closed meshes use relays.",
    about:
      "URLs of relays to use, or `off`. Default MESH_RELAY_URLS, then those that the seeds and other members name. Only closed meshes use relays.",
  },
  relayCertificates: {
    kind: "other",
    type: "readonly string[]",
    variable: "MESH_RELAY_CA_FILE",
    unit: "path",
    default: "none",
    text: "Certificates (PEM or DER; the option takes PEM texts) of your own authority for relays and pkarr servers. Needs the native library.",
    about:
      "Certificates of your own authorities for relays and pkarr servers, as PEM texts. Default: the file in MESH_RELAY_CA_FILE. Needs the native library.",
  },
  discovery: {
    kind: "list",
    variable: "MESH_DISCOVERY",
    unit: "mdns, pkarr:<URL>, dns:<domain>, dht",
    default: "none",
    text: "Ways to find nodes without seeds. What leaves the machine needs a closed mesh.",
    about:
      "Ways to find nodes without seeds: `mdns`, `pkarr:<URL>`, `dns:<domain>` or `dht` (docs/how-to/discovery.md). What leaves the machine needs a closed mesh. Default MESH_DISCOVERY, then none.",
  },
  onRefused: {
    kind: "other",
    type: "(error: MeshError) => void",
    about:
      "Called when the mesh refuses this node, once for each reason. The node keeps trying. By default it is reported as a process warning.",
  },
  gossipIntervalMs: {
    kind: "number",
    variable: "MESH_GOSSIP_INTERVAL_MS",
    unit: "ms",
    min: 200,
    max: 60_000,
    default: 2_000,
    isInherited: true,
    text: "Shortest time between two publications of the node's record.",
  },
  stalenessMs: {
    kind: "number",
    variable: "MESH_STALENESS_MS",
    unit: "ms",
    min: 1_000,
    default: "none",
    isInherited: true,
    text: "How long a member stays without a new record. By default, three of its refresh intervals.",
  },
  maxMembers: {
    kind: "number",
    variable: "MESH_MAX_MEMBERS",
    unit: "members",
    min: 16,
    max: 1_000_000,
    default: 20_000,
    text: "Members to keep for each mesh. Those that never connected to this node are replaced first.",
  },
  cpuBudgetCores: {
    kind: "number",
    variable: "MESH_CPU_BUDGET",
    unit: "cores",
    min: 0.01,
    max: 4_096,
    default: "the cores of the machine or container",
    text: "CPU that counts as full load.",
  },
  ramBudgetBytes: {
    kind: "number",
    variable: "MESH_RAM_BUDGET",
    unit: "bytes",
    min: 2 ** 20,
    max: 2 ** 50,
    default: "the memory of the machine or container",
    text: "Memory that counts as full load. The limits for peers and clients grow with it.",
  },
  tags: {
    kind: "other",
    type: "Readonly<Record<string, string>>",
    variable: "MESH_TAGS",
    unit: "key=value,…",
    default: "none",
    text: "Up to 16 tags by which others can select this node.",
    about:
      'Up to 16 short pairs by which other nodes can select this one, such as `{ gpu: "yes" }`. Default MESH_TAGS.',
  },
  keep: {
    kind: "other",
    type: "readonly string[] | Readonly<Record<string, KeepLimits>>",
    variable: "MESH_KEEP",
    unit: "name,…",
    default: "none",
    text: "Up to 64 topics to [keep](keep-events.md#options), or `*` for all of the mesh. `sales=30d`, `sales=50GB` and `prices=compact` limit them. `sales=writers:till` and `sales=readers:office` name types that may use them.",
    about:
      'Topics whose events this node keeps for readers, also when their writers are gone: `["sales"]`, or `{ sales: { days: 30 }, prices: { compact: true } }` with limits. `"*"` stands for all topics of its mesh. At most 64. Default MESH_KEEP, then none.',
  },
  archive: {
    kind: "other",
    type: "string | { readonly url: string; readonly keyFile?: string }",
    variable: "MESH_ARCHIVE",
    unit: "URL or path",
    default: "none",
    text: "The bucket or the existing directory that holds the history of topics that are kept with `archive`.",
    about:
      "Where the history of topics that are kept with `archive: true` goes: an S3-compatible bucket as `{ url, keyFile }`, or the path of an existing directory. Default MESH_ARCHIVE and MESH_ARCHIVE_KEY_FILE.",
  },
  keeperTypes: {
    kind: "list",
    variable: "MESH_KEEPER_TYPES",
    unit: "type,…",
    default: "all",
    text: "In a closed mesh: types whose keepers the node uses.",
    about:
      'In a closed mesh: the types of nodes that may keep topics, such as `["office"]`. This node gives its events to no others, and reads from no others. Default MESH_KEEPER_TYPES, then all.',
  },
  leaf: {
    kind: "other",
    type: "boolean",
    variable: "MESH_LEAF",
    unit: "boolean",
    default: "false",
    text: "Makes the node a [leaf](leaves.md), which holds one quiet connection to a keeper of its closed mesh.",
    about:
      "Makes the node a leaf: it takes no part in gossip, and holds one quiet connection to a keeper of its closed mesh. Use it on metered lines. Default MESH_LEAF. See docs/how-to/leaves.md.",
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
  compress: {
    kind: "text",
    type: '"auto" | "on" | "off"',
    variable: "MESH_COMPRESS",
    unit: "auto, on or off",
    default: "auto",
    isInherited: true,
    text: "Whether events travel compressed. With auto, they do for leaves, through relays, and if a round trip takes over 5 ms.",
  },
  http: {
    kind: "text",
    variable: "MESH_HTTP",
    unit: "ip:port",
    default: "none",
    text: "Serve [other programs](clients.md) here, over HTTP.",
    about:
      "Serve programs that are no nodes at this address (`ip:port`), over HTTP. Each needs a token from `mesh client add`. Default MESH_HTTP. See docs/how-to/clients.md.",
  },
  httpHosts: {
    kind: "list",
    variable: "MESH_HTTP_HOSTS",
    unit: "name or URL,…",
    default: "none",
    text: "Host names of that address, or the origin of its TLS proxy, such as https://events.example.org.",
    about:
      "Host names at which clients reach `http`, or the origin of the TLS proxy before it, such as `https://events.example.org`. Default MESH_HTTP_HOSTS, then only the names of loopback.",
  },
  httpCertificate: {
    kind: "path",
    variable: "MESH_HTTP_CERTIFICATE",
    unit: "path",
    default: "none",
    text: "Certificate for that address, with its chain (PEM). A renewed one is loaded by itself.",
  },
  httpKey: {
    kind: "path",
    variable: "MESH_HTTP_KEY",
    unit: "path",
    default: "none",
    text: "Secret key of the certificate (PEM).",
  },
  mqtt: {
    kind: "text",
    variable: "MESH_MQTT",
    unit: "ip:port",
    default: "none",
    text: "Serve [devices](mqtt.md) here, over MQTT. A port alone, such as 1883, is only for this machine. WebSockets use MESH_HTTP.",
    about:
      "Serve devices at this address (`ip:port`), over MQTT. A port alone, such as `1883`, is only for this machine. With `http`, they can also use WebSockets there. Default MESH_MQTT. See docs/how-to/mqtt.md.",
  },
  mqttCertificate: {
    kind: "path",
    variable: "MESH_MQTT_CERTIFICATE",
    unit: "path",
    default: "none",
    text: "As MESH_HTTP_CERTIFICATE, for MESH_MQTT.",
    about:
      "Certificate for `mqtt`, with its chain (PEM). A renewed one is loaded by itself. Default MESH_MQTT_CERTIFICATE.",
  },
  mqttKey: {
    kind: "path",
    variable: "MESH_MQTT_KEY",
    unit: "path",
    default: "none",
    text: "Secret key of that certificate (PEM).",
  },
  mqttPlain: {
    kind: "other",
    type: "boolean",
    variable: "MESH_MQTT_PLAIN",
    unit: "0 or 1",
    default: "0",
    text: "With 1, MESH_MQTT needs no certificate. Everyone in its network can then read passwords and messages.",
    about:
      "Whether `mqtt` can be an address in a network without a certificate. Everyone there can then read passwords and messages. Default MESH_MQTT_PLAIN, then false.",
  },
  mqttLogin: {
    kind: "other",
    type: "boolean",
    variable: "MESH_MQTT_LOGIN",
    unit: "0 or 1",
    default: "0",
    text: "With 1, MQTT clients on this machine need a user name and a password too.",
    about:
      "Whether MQTT clients on this machine need a user name and a password too. Default MESH_MQTT_LOGIN, then false.",
  },
  mqttLimits: {
    kind: "other",
    type: "Readonly<Record<string, number | string>>",
    variable: "MESH_MQTT_LIMITS",
    unit: "name=value,…",
    default: "none",
    text: "Other [limits of the hub](mqtt.md#limits): `packet-bytes=16MiB`.",
    about: 'Other limits of the hub: `{ packetBytes: "16MiB" }`. Default MESH_MQTT_LIMITS. See docs/how-to/mqtt.md.',
  },
  mqttTopic: {
    kind: "name",
    variable: "MESH_MQTT_TOPIC",
    unit: "name",
    default: "devices",
    text: "Topic that has the messages, for 30 days unless MESH_KEEP says otherwise.",
  },
  mqttCopies: {
    kind: "number",
    variable: "MESH_MQTT_COPIES",
    unit: "keepers",
    min: 0,
    max: 3,
    default: 0,
    text: "Other keepers that must have a message on disk before it is confirmed.",
  },
  mqttExpire: {
    kind: "other",
    type: "Readonly<Record<string, number | string>>",
    variable: "MESH_MQTT_EXPIRE",
    unit: "filter=time,…",
    default: "none",
    text: "Messages that expire, such as commands: `cmnd/#=10s`.",
    about:
      'Messages that expire, so that a device which was away gets no old commands: `{ "cmnd/#": "10s" }`. Default MESH_MQTT_EXPIRE.',
  },
  serve: {
    kind: "other",
    type: "Readonly<Record<string, string>>",
    variable: "MESH_SERVE",
    unit: "name=<URL>,…",
    default: "none",
    text: "Programs that [answer calls](clients.md#answer-calls): `price=http://127.0.0.1:5000/price`.",
    about:
      'Programs beside the node that answer calls of other nodes, by the name of the operation: `{ price: "http://127.0.0.1:5000/price" }`. Default MESH_SERVE. See docs/how-to/clients.md.',
  },
  drainMs: {
    kind: "number",
    variable: "MESH_DRAIN_MS",
    unit: "ms",
    min: 0,
    max: 3_600_000,
    default: 10_000,
    text: "How long a node that closes waits for running handlers.",
  },
  logger: {
    kind: "other",
    type: "Logger",
    about:
      "Gets what the node reports, and the errors of its handlers: `console`, or any logger with `debug`, `info`, `warn` and `error`. Default: none.",
  },
  telemetry: {
    kind: "other",
    type: "TelemetryOptions",
    about:
      "The console that receives the node's traces and metrics (`url`, `token`), or your own OpenTelemetry SDK for its spans (`tracerProvider`). Default MESH_TELEMETRY_URL and MESH_TELEMETRY_TOKEN. A collector in OTEL_EXPORTER_OTLP_ENDPOINT receives them too.",
  },
  profiling: {
    kind: "other",
    type: '"mesh" | "off"',
    variable: "MESH_PROFILING",
    unit: "mesh or off",
    default: "mesh if the node listens only on loopback, otherwise off",
    text: "Whether members and observers may take CPU profiles.",
    isInherited: true,
    about:
      "Which nodes may take CPU profiles of this process over the mesh: members and observers of the node's own mesh (`mesh`), or none (`off`). Default MESH_PROFILING, then `mesh` if the node listens only on loopback, otherwise `off`. See docs/security.md.",
  },
  control: {
    kind: "other",
    type: "boolean",
    variable: "MESH_CONTROL",
    unit: "0 or 1",
    default: "1",
    text: "With 0, `mesh` commands cannot use this node.",
    about:
      "Whether `mesh` commands of the same user can use this node, over a socket in its data directory. Default MESH_CONTROL, then true. See docs/operations.md.",
  },
  sharedProcess: {
    kind: "other",
    type: "boolean",
    about:
      "Set this if several nodes run in this process. Their own CPU and memory use is then unknown, and absent from `stats()`. Default false.",
  },
} as const satisfies Record<string, OptionEntry>;

export const DRAIN_MS = OPTIONS.drainMs.default;

/** Variables without an option of their own. */
export const OTHER_VARIABLES = {
  MESH_LABEL: {
    unit: "text",
    default: "none",
    text: "What people call the node, such as `Berlin, till 2`, in at most 64 bytes. It becomes the tag `label`.",
  },
  MESH_ARCHIVE_KEY_FILE: {
    unit: "path",
    default: "none",
    text: "The file with the access key for the bucket in MESH_ARCHIVE.",
  },
  MESH_TELEMETRY_URL: {
    unit: "URL",
    default: "none",
    text: "Console that receives traces and metrics. `mesh up` sets it.",
  },
  MESH_TELEMETRY_MESH: {
    unit: "auto, always or off",
    default: "auto",
    text: "With auto, telemetry travels over the mesh if MESH_TELEMETRY_URL does not answer.",
  },
  MESH_TELEMETRY_TOKEN: {
    unit: "text",
    default: "none",
    text: "`telemetryToken` from the `console.json` of this console.",
  },
  MESH_ALLOW_OPEN: {
    unit: "1",
    default: "none",
    text: "Use relays and discovery in an open mesh, without a warning. Anyone who knows a node's id can then reach it.",
  },
  MESH_MDNS_ENABLE: { unit: "boolean", default: "none", text: "The same as mdns in MESH_DISCOVERY." },
  OTEL_SDK_DISABLED: { unit: "boolean", default: "false", text: "" },
  OTEL_EXPORTER_OTLP_ENDPOINT: {
    unit: "URL",
    default: "none",
    text: "Another OTLP/HTTP collector for traces and metrics.",
  },
  OTEL_EXPORTER_OTLP_HEADERS: {
    unit: "key=value,…",
    default: "none",
    text: "Its headers, with special characters as in URLs (%20).",
  },
  OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: {
    unit: "URL",
    default: "<OTEL_EXPORTER_OTLP_ENDPOINT>/v1/traces",
    text: "The whole URL for traces. Alone, it gets no metrics.",
  },
  OTEL_EXPORTER_OTLP_TIMEOUT: {
    unit: "ms",
    default: "2000",
    text: "Its time limit for a request, up to 600,000.",
  },
  OTEL_TRACES_SAMPLER: {
    unit: "name",
    default: "parentbased_traceidratio",
    text: "Traces to record: always_on, always_off or traceidratio. After parentbased_, the caller decides.",
  },
  OTEL_TRACES_SAMPLER_ARG: {
    unit: "share",
    default: "1",
    text: "Share of traces for traceidratio, 0 to 1.",
  },
  OTEL_SERVICE_NAME: {
    unit: "text",
    default: "the node's type",
    text: "",
  },
  OTEL_RESOURCE_ATTRIBUTES: {
    unit: "key=value,…",
    default: "none",
    text: "Further attributes, but not those that identify the node.",
  },
  OTEL_METRIC_EXPORT_INTERVAL: {
    unit: "ms",
    default: "60000",
    text: "Time between exports of metrics. 0 disables them.",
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

/** What the documentation says of the variables that replace options. */
export function variablesOf(options: Readonly<Record<string, OptionEntry>>): Record<string, VariableEntry> {
  const entries = Object.values(options).flatMap((option) => {
    const { variable, unit = "", text = "" } = option;
    const preset = String(option.default ?? "none");
    return variable === undefined ? [] : [[variable, { unit, default: preset, text: text + rangeOf(option) }] as const];
  });
  return Object.fromEntries(entries);
}

/** ` From 200 to 60,000.` */
export function rangeOf({ kind, min, max, unit }: OptionEntry): string {
  // `toLocaleString` would load its tables at each start, which takes 20 ms.
  const shown = (value: number) => String(value).replace(/\B(?=(\d{3})+$)/g, ",");
  // Nobody comes near the others.
  if (kind !== "number" || min === undefined || unit === "cores" || unit === "bytes") return "";
  return max === undefined ? ` At least ${shown(min)}.` : ` From ${shown(min)} to ${shown(max)}.`;
}

/** Variables that reach the nodes which a process starts. */
export const inheritedVariables = (options: Readonly<Record<string, OptionEntry>> = OPTIONS): string[] =>
  Object.values(options).flatMap(({ variable, isInherited }) => (isInherited && variable ? [variable] : []));
