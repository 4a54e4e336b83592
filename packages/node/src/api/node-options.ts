// Written by `node scripts/generate-docs.mjs` from config/option-table.ts.
import type { KeepLimits } from "@meshwork/events/types";
import type { MeshError } from "@meshwork/protocol";
import type { Logger, TelemetryOptions } from "./reporting-types.js";

/**
 * Options of `startNode`. Most can also be set by an environment variable, which applies if the option is absent.
 * docs/how-to/configuration.md lists all variables.
 */
export interface NodeOptions {
  /** Name of the node's mesh: lower-case letters, digits and hyphens, at most 63 characters. Required, here or as MESH_ID. */
  readonly mesh?: string;
  /** What the node is, in a word of your own such as `broker`. Same characters as `mesh`. Required, here or as MESH_NODE_TYPE. */
  readonly type?: string;
  /** Directory of the node's identity. Only one running node can use it. Default MESH_DATA_DIR, then `./.mesh/<mesh>.<type>`. */
  readonly dataDir?: string;
  /**
   * File with the node's secret key, as `mesh key new` writes it. It is only read, so it can be a mounted secret. It replaces the key in `dataDir`.
   * Default MESH_SECRET_KEY_FILE.
   */
  readonly secretKeyFile?: string;
  /**
   * Address to listen on, as `ip:port`. Default MESH_BIND_ADDR, then a free port on 127.0.0.1 and one on [::1]. With the default, only programs on
   * the same machine can reach the node.
   */
  readonly bind?: string;
  /**
   * Addresses to publish instead of those on which the node listens, each as `ip:port` or `host:port`. Needed behind port forwarding, for example in
   * a container. The word `bound` adds the addresses on which it listens. At most 8. Default MESH_ADVERTISE.
   */
  readonly advertise?: readonly string[];
  /**
   * Nodes to join through, each as `<node id>@<ip:port>` or `<node id>@<host:port>` (see `MeshNode.seed`). At most 64. Default MESH_SEED_NODES. A
   * host name is looked up again before each attempt.
   */
  readonly seeds?: readonly string[];
  /** Other meshes to watch without becoming a member. Add seeds of these meshes to `seeds`. At most 32. Default MESH_OBSERVE. */
  readonly observe?: readonly string[];
  /**
   * Other meshes to call without joining them, as `{ shop: ["<seed>"] }`. The name is of your choice. At most 64 seeds. Default MESH_CONTACTS. See
   * docs/how-to/connect-meshes.md.
   */
  readonly contacts?: Readonly<Record<string, string | readonly string[]>>;
  /**
   * Makes the node's mesh known in a backbone: a ticket for that mesh. A second node then runs beside this one. Default MESH_BACKBONE. See
   * docs/how-to/connect-meshes.md.
   */
  readonly backbone?: string;
  /**
   * Lets the node join a closed mesh: a line from `mesh invite`. It replaces `mesh`, `seeds` and usually `type`, and later starts need none of them
   * if `dataDir` is given. Several tickets also open observed meshes. Default MESH_TICKET. See docs/how-to/close-a-mesh.md.
   */
  readonly ticket?: string | readonly string[];
  /**
   * The authority that the node follows: its public key (64 hex digits) or its file. With the file, the node admits itself and can invite others.
   * Default MESH_AUTHORITY.
   */
  readonly authority?: string | readonly string[];
  /**
   * Serve as a relay at this address (`ip:port`), for nodes without a direct path to each other. Needs a closed mesh. Default MESH_RELAY_LISTEN. See
   * docs/how-to/across-networks.md.
   */
  readonly relay?: string;
  /** URL at which others reach this node's relay. Default MESH_RELAY_PUBLIC_URL, then `http://`, the first published host and the relay's port. */
  readonly relayUrl?: string;
  /** URLs of relays to use, or `off`. Default MESH_RELAY_URLS, then those that the seeds and other members name. Only closed meshes use relays. */
  readonly relays?: readonly string[] | string;
  /**
   * Certificates of your own authorities for relays and pkarr servers, as PEM texts. Default: the file in MESH_RELAY_CA_FILE. Needs the native
   * library.
   */
  readonly relayCertificates?: readonly string[];
  /**
   * Ways to find nodes without seeds: `mdns`, `pkarr:<URL>`, `dns:<domain>` or `dht` (docs/how-to/discovery.md). What leaves the machine needs a
   * closed mesh. Default MESH_DISCOVERY, then none.
   */
  readonly discovery?: readonly string[];
  /** Called when the mesh refuses this node, once for each reason. The node keeps trying. By default it is reported as a process warning. */
  readonly onRefused?: (error: MeshError) => void;
  /** Shortest time between two publications of the node's record. From 200 to 60,000. Default MESH_GOSSIP_INTERVAL_MS, then 2,000. */
  readonly gossipIntervalMs?: number;
  /** How long a member stays without a new record. By default, three of its refresh intervals. At least 1,000. Default MESH_STALENESS_MS. */
  readonly stalenessMs?: number;
  /**
   * Members to keep for each mesh. Those that never connected to this node are replaced first. From 16 to 1,000,000. Default MESH_MAX_MEMBERS, then
   * 20,000.
   */
  readonly maxMembers?: number;
  /** CPU that counts as full load. Default MESH_CPU_BUDGET, then the cores of the machine or container. */
  readonly cpuBudgetCores?: number;
  /**
   * Memory that counts as full load. The limits for peers and clients grow with it. Default MESH_RAM_BUDGET, then the memory of the machine or
   * container.
   */
  readonly ramBudgetBytes?: number;
  /** Up to 16 short pairs by which other nodes can select this one, such as `{ gpu: "yes" }`. Default MESH_TAGS. */
  readonly tags?: Readonly<Record<string, string>>;
  /**
   * Topics whose events this node keeps for readers, also when their writers are gone: `["sales"]`, or `{ sales: { days: 30 }, prices: { compact:
   * true } }` with limits. `"*"` stands for all topics of its mesh. At most 64. Default MESH_KEEP, then none.
   */
  readonly keep?: readonly string[] | Readonly<Record<string, KeepLimits>>;
  /**
   * Where the history of topics that are kept with `archive: true` goes: an S3-compatible bucket as `{ url, keyFile }`, or the path of an existing
   * directory. Default MESH_ARCHIVE and MESH_ARCHIVE_KEY_FILE.
   */
  readonly archive?: string | { readonly url: string; readonly keyFile?: string };
  /**
   * In a closed mesh: the types of nodes that may keep topics, such as `["office"]`. This node gives its events to no others, and reads from no
   * others. Default MESH_KEEPER_TYPES, then all.
   */
  readonly keeperTypes?: readonly string[];
  /**
   * Makes the node a leaf: it takes no part in gossip, and holds one quiet connection to a keeper of its closed mesh. Use it on metered lines.
   * Default MESH_LEAF. See docs/how-to/leaves.md.
   */
  readonly leaf?: boolean;
  /** A leaf prefers keepers with these tags as its home. Default MESH_HOME_TAGS. */
  readonly homeTags?: Readonly<Record<string, string>>;
  /** A leaf gathers its events for this long before it sends them. From 0 to 3,600,000. Default MESH_SEND_EVERY_MS, then 0. */
  readonly sendEveryMs?: number;
  /**
   * An idle leaf sends a packet at this interval, so that its NAT keeps the port open. From 2,000 to 600,000. Default MESH_KEEP_ALIVE_MS, then
   * 25,000.
   */
  readonly keepAliveMs?: number;
  /**
   * A leaf syncs its events to the disk at this interval instead of at each append. A power cut can then lose the events of that interval. From 0 to
   * 3,600,000. Default MESH_SYNC_EVERY_MS, then 0.
   */
  readonly syncEveryMs?: number;
  /**
   * Whether events travel compressed. With auto, they do for leaves, through relays, and if a round trip takes over 5 ms. Default MESH_COMPRESS, then
   * auto.
   */
  readonly compress?: "auto" | "on" | "off";
  /**
   * Serve programs that are no nodes at this address (`ip:port`), over HTTP. Each needs a token from `mesh client add`. Default MESH_HTTP. See
   * docs/how-to/clients.md.
   */
  readonly http?: string;
  /**
   * Host names at which clients reach `http`, or the origin of the TLS proxy before it, such as `https://events.example.org`. Default
   * MESH_HTTP_HOSTS, then only the names of loopback.
   */
  readonly httpHosts?: readonly string[];
  /** Certificate for that address, with its chain (PEM). A renewed one is loaded by itself. Default MESH_HTTP_CERTIFICATE. */
  readonly httpCertificate?: string;
  /** Secret key of the certificate (PEM). Default MESH_HTTP_KEY. */
  readonly httpKey?: string;
  /**
   * Serve devices at this address (`ip:port`), over MQTT. A port alone, such as `1883`, is only for this machine. With `http`, they can also use
   * WebSockets there. Default MESH_MQTT. See docs/how-to/mqtt.md.
   */
  readonly mqtt?: string;
  /** Certificate for `mqtt`, with its chain (PEM). A renewed one is loaded by itself. Default MESH_MQTT_CERTIFICATE. */
  readonly mqttCertificate?: string;
  /** Secret key of that certificate (PEM). Default MESH_MQTT_KEY. */
  readonly mqttKey?: string;
  /**
   * Whether `mqtt` can be an address in a network without a certificate. Everyone there can then read passwords and messages. Default
   * MESH_MQTT_PLAIN, then false.
   */
  readonly mqttPlain?: boolean;
  /** Whether MQTT clients on this machine need a user name and a password too. Default MESH_MQTT_LOGIN, then false. */
  readonly mqttLogin?: boolean;
  /** Other limits of the hub: `{ packetBytes: "16MiB" }`. Default MESH_MQTT_LIMITS. See docs/how-to/mqtt.md. */
  readonly mqttLimits?: Readonly<Record<string, number | string>>;
  /** Topic that has the messages, for 30 days unless MESH_KEEP says otherwise. Default MESH_MQTT_TOPIC, then devices. */
  readonly mqttTopic?: string;
  /** Other keepers that must have a message on disk before it is confirmed. From 0 to 3. Default MESH_MQTT_COPIES, then 0. */
  readonly mqttCopies?: number;
  /** Messages that expire, so that a device which was away gets no old commands: `{ "cmnd/#": "10s" }`. Default MESH_MQTT_EXPIRE. */
  readonly mqttExpire?: Readonly<Record<string, number | string>>;
  /**
   * Programs beside the node that answer calls of other nodes, by the name of the operation: `{ price: "http://127.0.0.1:5000/price" }`. Default
   * MESH_SERVE. See docs/how-to/clients.md.
   */
  readonly serve?: Readonly<Record<string, string>>;
  /** How long a node that closes waits for running handlers. From 0 to 3,600,000. Default MESH_DRAIN_MS, then 10,000. */
  readonly drainMs?: number;
  /** Gets what the node reports, and the errors of its handlers: `console`, or any logger with `debug`, `info`, `warn` and `error`. Default: none. */
  readonly logger?: Logger;
  /**
   * The console that receives the node's traces and metrics (`url`, `token`), or your own OpenTelemetry SDK for its spans (`tracerProvider`). Default
   * MESH_TELEMETRY_URL and MESH_TELEMETRY_TOKEN. A collector in OTEL_EXPORTER_OTLP_ENDPOINT receives them too.
   */
  readonly telemetry?: TelemetryOptions;
  /**
   * Which nodes may take CPU profiles of this process over the mesh: members and observers of the node's own mesh (`mesh`), or none (`off`). Default
   * MESH_PROFILING, then `mesh` if the node listens only on loopback, otherwise `off`. See docs/security.md.
   */
  readonly profiling?: "mesh" | "off";
  /**
   * Whether `mesh` commands of the same user can use this node, over a socket in its data directory. Default MESH_CONTROL, then true. See
   * docs/operations.md.
   */
  readonly control?: boolean;
  /** Set this if several nodes run in this process. Their own CPU and memory use is then unknown, and absent from `stats()`. Default false. */
  readonly sharedProcess?: boolean;
}
