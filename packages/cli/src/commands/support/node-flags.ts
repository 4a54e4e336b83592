/**
 * Defines the flags that configure `mesh node`. ../settings/flag-table.ts maps each flag to an environment variable.
 */
import type { Command } from "commander";
import { DEFAULT_DATA_DIR } from "../../console-client/console-client.js";
import { DEFAULT_MAX_BYTES } from "../../inbox/inbox.js";
import { VALUE_OF_SWITCH, VARIABLE_OF_FLAG, type Values } from "../../settings/flag-table.js";
import { collect, collectPaths, quantity } from "../../terminal/command.js";
import { withLog } from "./server-options.js";

/**
 * Converts the flags on the command line to their equivalent environment variables. For example, `--mesh shop` becomes
 * `{ MESH_ID: "shop" }`.
 */
export function givenFlags(command: Command): Values {
  const variables: Values = VARIABLE_OF_FLAG;
  const entries = command.options.flatMap((option) => {
    const { long = "", negate } = option;
    const name = option.attributeName();
    const value: unknown = command.getOptionValue(name);
    const variable = variables[long];
    // Commander stores a flag and its negation, such as `--authority` and `--no-authority`, in one value. That value is
    // false if the user gave the negation.
    const isGiven = command.getOptionValueSource(name) === "cli" && negate === (value === false);
    return variable !== undefined && isGiven ? [[variable, VALUE_OF_SWITCH[long] ?? String(value)]] : [];
  });
  return Object.fromEntries(entries);
}

/**
 * Validates a duration, and returns it as it was typed, such as `60s`. The value then stays readable when it is saved
 * in `mesh.env` or for the node's next start.
 */
function time(text: string): string {
  quantity("time", 0)(text);
  return text;
}

/** Adds the flags for leaves and compression, which `mesh node` and `mesh init` share. */
export function withUplinkFlags(command: Command): Command {
  return command
    .option("--leaf", "for metered uplinks: hold one quiet connection to a keeper, and take no part in gossip")
    .option("--send-every <time>", "a leaf gathers its events for this long before it sends them, e.g. 60s", time)
    .option(
      "--sync-every <time>",
      "a leaf syncs its disk only this often; a power cut can lose the events of one interval",
      time,
    )
    .option(
      "--keep-alive <time>",
      "an idle leaf sends a packet this often, to keep its NAT port open (default: 25s)",
      time,
    )
    .option("--home-tag <key=value>", "a leaf prefers keepers with this tag; repeat it for several", collect)
    .option("--compress <when>", "whether events travel compressed: auto, on or off (default: auto)");
}

/** Adds the archive's flags, which `mesh node` and `mesh archive` share. */
export function withArchiveFlags(command: Command): Command {
  return command
    .option("--archive <url>", "S3-compatible bucket or directory for the history of topics (default: MESH_ARCHIVE)")
    .option(
      "--archive-key-file <path>",
      "file with the access key of the bucket in --archive (default: MESH_ARCHIVE_KEY_FILE)",
    );
}

export function withSettingFlags(command: Command, cwd: string): Command {
  withLog(command)
    .option("--config <file>", "file with the node's settings, or off (default: MESH_CONFIG, then ./mesh.env)")
    .option(
      "--ticket <ticket>",
      "ticket from `mesh invite`, with which the node joins a closed mesh; - reads standard input (default: MESH_TICKET)",
      collect,
    )
    .option("--ticket-file <path>", "file that contains the ticket", collectPaths(cwd))
    .option("--mesh <mesh>", "mesh of the node (default: MESH_ID)")
    .option("--type <type>", "type of the node, e.g. broker (default: MESH_NODE_TYPE)")
    .option(
      "--label <text>",
      'what people call the node, e.g. "Berlin, till 2"; sets its tag `label` (default: MESH_LABEL)',
    )
    .option(
      "--seed <seed>",
      "node to join through: <node id>@<host:port>, as printed by `mesh seed`; repeat it for several",
      collect,
    )
    .option(
      "--authority <file>",
      "the mesh's authority, as its public key or its file; with the file, the node can invite other nodes (default: MESH_AUTHORITY, then ./<mesh>.authority)",
    )
    .option("--no-authority", "do not use ./<mesh>.authority")
    .option(
      "--observe <mesh>",
      "another mesh that the node watches without becoming a member; repeat it for several",
      collect,
    )
    .option(
      "--keep <topic>",
      "topic whose events the node stores for readers, or * for all topics of its mesh; you can add a retention: sales=30d, sales=50GB, sales=archive or prices=compact (default: MESH_KEEP); repeat it for several",
      collect,
    )
    .option("--http <ip:port>", "serve HTTP clients at this address; see `mesh client` (default: MESH_HTTP)")
    .option(
      "--http-host <name>",
      "host name under which HTTP clients reach the node, or the https://… origin of its TLS proxy; repeat it for several",
      collect,
    )
    .option("--http-certificate <path>", "PEM file with the TLS certificate for --http, including its chain")
    .option("--http-key <path>", "PEM file with the private key for --http-certificate")
    .option(
      "--mqtt <ip:port>",
      "serve MQTT clients at this address; a port alone, such as 1883, listens only on loopback (default: MESH_MQTT)",
    )
    .option("--mqtt-certificate <path>", "PEM file with the TLS certificate for --mqtt, including its chain")
    .option("--mqtt-key <path>", "PEM file with the private key for --mqtt-certificate")
    .option("--mqtt-plain", "allow MQTT without TLS on addresses other than loopback")
    .option("--mqtt-login", "require a user name and password even from MQTT clients on this machine")
    .option(
      "--mqtt-limit <name=value>",
      "change a limit of the MQTT hub, such as packet-bytes=16MiB; repeat it for several",
      collect,
    )
    .option(
      "--mqtt-topic <topic>",
      "mesh topic in which the hub stores MQTT messages (default: MESH_MQTT_TOPIC, then devices)",
    )
    .option(
      "--mqtt-copies <number>",
      "how many other keepers must have an MQTT message before the hub acknowledges it (default: 0)",
      quantity("whole", 0, 3),
    )
    .option(
      "--mqtt-expire <filter=time>",
      "let messages to these MQTT topics expire after this time, e.g. cmnd/#=10s; repeat it for several",
      collect,
    )
    .option(
      "--serve <name=url>",
      "forward requests for the named operation to this HTTP server; repeat it for several",
      collect,
    )
    .option(
      "--backbone <ticket>",
      "announce the node's mesh in the backbone that issued this ticket; - reads standard input (default: MESH_BACKBONE)",
    )
    .option("--backbone-file <path>", "file that contains the ticket for --backbone")
    .option("--bind <ip:port>", "address to listen on (default: loopback, free ports)")
    .option(
      "--advertise <host:port>",
      "address at which other nodes reach this node, for containers and port forwarding; repeat it for several",
      collect,
    )
    .option("--relay <ip:port>", "serve as a relay here, for nodes without a direct path (default: MESH_RELAY_LISTEN)")
    .option("--relay-url <url>", "URL at which other nodes reach this node's relay (default: its published address)")
    .option(
      "--relays <url>",
      "relay to use, or off (default: the relays that members announce); repeat it for several",
      collect,
    )
    .option(
      "--discovery <way>",
      "find nodes without seeds: mdns, pkarr:<URL>, dns:<domain> or dht; repeat it for several",
      collect,
    )
    .option("--health <ip:port>", "serve GET /livez and /readyz for probes at this address (default: MESH_HEALTH)")
    .option(
      "--secret-key-file <path>",
      "file with the node's secret key, from `mesh key new` (default: MESH_SECRET_KEY_FILE)",
    )
    .option(
      "--data-dir <path>",
      `directory for the node's identity and events (default: the first free one of ./${DEFAULT_DATA_DIR}/<mesh>.<type>[-2…])`,
    )
    .option("--cpu-budget <cores>", "CPU cores that count as full load (not a limit)", quantity("number", 0.01, 4_096))
    .option(
      "--ram-budget <bytes>",
      "memory that counts as full load (not a limit), e.g. 512MiB",
      quantity("bytes", 2 ** 20, 2 ** 50),
    )
    .option("--inbox <dir>", "store the files that members send with `mesh cp` in this directory")
    .option(
      "--inbox-limit <size>",
      "largest file that the node accepts for --inbox, e.g. 500MB",
      quantity("bytes"),
      DEFAULT_MAX_BYTES,
    )
    .option("--no-demo", "do not register the demo's handlers")
    .option("--traffic", "start demo traffic at once; do not wait for the console to start it")
    .option(
      "--url <url>",
      "URL of the console that receives the node's telemetry (default: MESH_CONSOLE_URL, then ./.mesh/console.json)",
    )
    .option("--token <token>", "token of the console in --url");
  return withUplinkFlags(withArchiveFlags(command))
    .option("--no-leaf", "turn a leaf into a full member")
    .option(
      "--scrub-every <time>",
      "check all stored events for damage this often; 0s turns that off (default: 7d)",
      time,
    );
}
