/**
 * `mesh node`: runs one node in this process until it receives a signal. No launcher owns the node, so it keeps running when the
 * cluster that it joined stops. If a console is found, the node sends its telemetry there.
 */
import { resolve } from "node:path";
import type { MeshNode, NodeOptions, StreamHandler } from "@meshwork/node";
import { MeshError } from "@meshwork/protocol";
import type { Command } from "commander";
import { chooseNode, type JoinFlags } from "../../authority/node-choice.js";
import { ticketInFile, ticketOf } from "../../authority/ticket-source.js";
import { DEFAULT_DATA_DIR, findConsoleIfAny } from "../../console-client/console-client.js";
import { DEFAULT_MAX_BYTES, FILE_OPERATION, inbox } from "../../inbox/inbox.js";
import type { LogFlags } from "../../process/log.js";
import {
  type CommandContext,
  collect,
  collectPaths,
  examples,
  jsonOption,
  printJson,
  quantity,
} from "../../terminal/command.js";
import { ReportedError } from "../../terminal/failure.js";
import type { Io } from "../../terminal/io.js";
import { defined } from "../../terminal/optional.js";
import { pairs } from "../../terminal/table.js";
import { withLog } from "../server-options.js";

interface NodeFlags
  extends LogFlags,
    JoinFlags,
    Pick<NodeOptions, "observe" | "bind" | "advertise" | "relay" | "relayUrl" | "discovery"> {
  readonly keep?: string[];
  readonly http?: string;
  readonly httpHost?: string[];
  readonly httpCertificate?: string;
  readonly httpKey?: string;
  readonly mqtt?: string;
  readonly mqttCertificate?: string;
  readonly mqttKey?: string;
  readonly mqttPlain?: boolean;
  readonly mqttLogin?: boolean;
  readonly mqttLimit?: string[];
  readonly mqttTopic?: string;
  readonly mqttCopies?: number;
  readonly mqttExpire?: string[];
  readonly serve?: string[];
  readonly relays?: string[];
  readonly health?: string;
  readonly cpuBudget?: number;
  readonly ramBudget?: number;
  readonly inbox?: string;
  readonly backbone?: string;
  readonly backboneFile?: string;
  readonly inboxLimit: number;
  readonly demo: boolean;
  readonly traffic?: boolean;
  readonly url?: string;
  readonly token?: string;
  readonly json?: boolean;
}

export function addNode(program: Command, context: CommandContext): void {
  withLog(program.command("node"))
    .description("run one node in the foreground; it joins an existing mesh through --ticket or --seed")
    .option(
      "--ticket <ticket>",
      "line from `mesh invite`, which lets it join a closed mesh; - reads standard input (default: MESH_TICKET)",
      collect,
    )
    .option("--ticket-file <path>", "file that contains the ticket", collectPaths(context.io.cwd))
    .option("--mesh <mesh>", "mesh of the node (default: MESH_ID)")
    .option("--type <type>", "type of the node, e.g. broker (default: MESH_NODE_TYPE)")
    .option(
      "--seed <seed>",
      "node to join through: <node id>@<host:port>, as printed by `mesh seed`; repeat it for several",
      collect,
    )
    .option(
      "--authority <file>",
      "authority that it follows: the file, with which it can also invite others, or the public key (default: MESH_AUTHORITY, then ./<mesh>.authority)",
    )
    .option("--no-authority", "do not use ./<mesh>.authority")
    .option("--observe <mesh>", "another mesh whose members it lists; repeat it for several", collect)
    .option(
      "--keep <topic>",
      "topic whose events it keeps for others, or * for all of its mesh; also with a limit: sales=30d, sales=50GB or prices=compact (default: MESH_KEEP); repeat it for several",
      collect,
    )
    .option(
      "--http <ip:port>",
      "serve programs that are no nodes at this address; see `mesh client` (default: MESH_HTTP)",
    )
    .option(
      "--http-host <name>",
      "host name at which they reach it, or https://… of the proxy before it; repeat it for several",
      collect,
    )
    .option("--http-certificate <path>", "certificate for that address, with its chain")
    .option("--http-key <path>", "secret key of that certificate")
    .option(
      "--mqtt <ip:port>",
      "serve devices at this address, over MQTT; 1883 alone is on loopback (default: MESH_MQTT)",
    )
    .option("--mqtt-certificate <path>", "certificate for that address, with its chain")
    .option("--mqtt-key <path>", "secret key of that certificate")
    .option("--mqtt-plain", "allow other addresses than loopback without a certificate")
    .option("--mqtt-login", "demand a user name and password from programs on this machine too")
    .option(
      "--mqtt-limit <name=value>",
      "a limit of the hub, such as packet-bytes=16MiB; repeat it for several",
      collect,
    )
    .option("--mqtt-topic <topic>", "topic that has the messages (default: MESH_MQTT_TOPIC, then devices)")
    .option(
      "--mqtt-copies <number>",
      "keepers besides this node that must have a message before it is confirmed (default: 0)",
      quantity("whole", 0, 3),
    )
    .option(
      "--mqtt-expire <filter=time>",
      "how long messages to these MQTT topics are worth something, e.g. cmnd/#=10s; repeat it for several",
      collect,
    )
    .option(
      "--serve <name=url>",
      "program beside the node that answers this call of other nodes; repeat it for several",
      collect,
    )
    .option(
      "--backbone <ticket>",
      "make its mesh known in a backbone, with a ticket from there; - reads standard input (default: MESH_BACKBONE)",
    )
    .option("--backbone-file <path>", "file that contains that ticket")
    .option("--bind <ip:port>", "address to listen on (default: loopback, free ports)")
    .option(
      "--advertise <host:port>",
      "address to publish instead of those on which it listens, for containers and port forwarding; repeat it for several",
      collect,
    )
    .option("--relay <ip:port>", "serve as a relay here, for nodes without a direct path (default: MESH_RELAY_LISTEN)")
    .option("--relay-url <url>", "URL at which others reach that relay (default: its published address)")
    .option("--relays <url>", "relay to use, or off (default: those that members name); repeat it for several", collect)
    .option(
      "--discovery <way>",
      "find nodes without seeds: mdns, pkarr:<URL>, dns:<domain> or dht; repeat it for several",
      collect,
    )
    .option("--health <ip:port>", "serve GET /livez and /readyz for probes at this address (default: MESH_HEALTH)")
    .option("--secret-key-file <path>", "file with its secret key, from `mesh key new` (default: MESH_SECRET_KEY_FILE)")
    .option(
      "--data-dir <path>",
      `directory for its identity (default: the first free one of ./${DEFAULT_DATA_DIR}/<mesh>.<type>[-2…])`,
    )
    .option("--cpu-budget <cores>", "CPU cores that count as full load (not a limit)", quantity("number", 0.01, 4_096))
    .option(
      "--ram-budget <bytes>",
      "memory that counts as full load (not a limit), e.g. 512MiB",
      quantity("bytes", 2 ** 20, 2 ** 50),
    )
    .option("--inbox <dir>", "store the files that members send with `mesh cp` in this directory")
    .option("--inbox-limit <size>", "largest file that it takes, e.g. 500MB", quantity("bytes"), DEFAULT_MAX_BYTES)
    .option("--no-demo", "do not register the demo's handlers")
    .option("--traffic", "start demo traffic at once; do not wait for the console to start it")
    .option(
      "--url <url>",
      "URL of the console that receives its telemetry (default: MESH_CONSOLE_URL, then ./.mesh/console.json)",
    )
    .option("--token <token>", "token of that console")
    .addOption(jsonOption())
    .addHelpText(
      "after",
      `
Without --mesh, --type and --ticket, it starts the node again that was admitted here before.
${examples([
  'mesh node --mesh mesh1 --type broker --seed "$(mesh seed)"',
  "mesh node --ticket-file ticket.txt",
  "mesh node",
  "mesh node --mesh lab --type sensor --bind 192.0.2.7:4711 --no-demo",
])}`,
    )
    .action(async (flags: NodeFlags) => {
      const { io } = context;
      const choice = await chooseNode(io, flags, (text) => {
        if (!flags.json) io.err(`${text}\n`);
      });
      // A node can run without a console.
      const telemetry =
        io.env.MESH_TELEMETRY_URL === undefined
          ? findConsoleIfAny(io, defined({ url: flags.url, token: flags.token }), "telemetryToken")
          : undefined;
      const backbone = backboneTicket(io, flags);
      // With backtraces, every invalid signature would cost a stack walk. One worker thread is enough for the sockets of one node.
      delete process.env.RUST_BACKTRACE;
      process.env.TOKIO_WORKER_THREADS ??= "1";
      const [{ awaitHandover }, { startNode }, { behave }, { onShutdown }, { watchOver }, { startLog }] =
        await Promise.all([
          import("@meshwork/node"),
          import("../../control/start-node.js"),
          import("../../demo/index.js"),
          import("../../process/shutdown.js"),
          import("../../process/watch-over.js"),
          import("../../process/log.js"),
        ]);
      startLog(flags, io.env, io.err);
      // The previous process also has the port for probes.
      if (choice.dataDir !== undefined) await awaitHandover(choice.dataDir, { untilExit: true });
      const watchers = await watchOver(io, flags.health);
      const { observe, keep, bind, advertise, relay, relayUrl, relays, discovery, secretKeyFile } = flags;
      const { http, httpHost: httpHosts, httpCertificate, httpKey } = flags;
      const { mqtt, mqttCertificate, mqttKey, mqttPlain, mqttLogin, mqttTopic, mqttCopies } = flags;
      const mqttExpire = flags.mqttExpire && Object.fromEntries(flags.mqttExpire.map(pairOf));
      const mqttLimits = flags.mqttLimit && Object.fromEntries(flags.mqttLimit.map(pairOf));
      const serve = flags.serve && Object.fromEntries(flags.serve.map(programOf));
      const node = await startNode({
        ...choice,
        ...defined({ observe, keep, backbone, bind, advertise, relay, relayUrl, relays, discovery, secretKeyFile }),
        ...defined({ http, httpHosts, httpCertificate, httpKey, serve }),
        ...defined({ mqtt, mqttCertificate, mqttKey, mqttPlain, mqttLogin, mqttTopic, mqttCopies }),
        ...defined({ mqttExpire, mqttLimits }),
        ...defined({ cpuBudgetCores: flags.cpuBudget, ramBudgetBytes: flags.ramBudget, telemetry }),
      }).catch((error: unknown) => {
        throw explainTicket(error, choice.ticket);
      });
      const hasSeeds = (choice.seeds ?? io.env.MESH_SEED_NODES ?? "").length > 0 || choice.ticket !== undefined;
      watchers.booted(node, hasSeeds);
      onShutdown(async (reason) => {
        watchers.stopping();
        if (!flags.json) io.err(`leaving ${node.mesh} (${reason})\n`);
        await node.close(reason);
      });
      const files = flags.inbox === undefined ? undefined : inboxOf(node, flags.inbox, flags.inboxLimit, io);
      if (flags.demo) behave(node, { traffic: flags.traffic ?? false, ...defined({ inbox: files }) });
      else if (files !== undefined) node.handleStream(FILE_OPERATION, files);
      const { name, id, seed, addresses, bootMs } = node;
      if (flags.json) printJson(context, { event: "ready", name, id, seed, addresses, pid: process.pid, bootMs });
      else {
        io.out(
          pairs([
            ["name", context.colours.bold(name)],
            ["seed", seed],
            ...(http === undefined ? [] : [["http", http] as const]),
            ...(mqtt === undefined ? [] : [["mqtt", mqtt] as const]),
            ["ready in", `${bootMs.toFixed(0)} ms`],
          ]),
        );
        io.err("press Ctrl+C to leave the mesh\n");
      }
      await node.closed;
      if (node.failure !== undefined) throw node.failure;
    });
}

/** `price=http://127.0.0.1:5000/price` */
function programOf(text: string): [name: string, url: string] {
  const at = text.indexOf("=");
  return [text.slice(0, Math.max(0, at)).trim(), text.slice(at + 1).trim()];
}

/** `cmnd/#=10s`. A filter may contain `=`. */
function pairOf(text: string): [name: string, value: string] {
  const at = text.lastIndexOf("=");
  return [text.slice(0, Math.max(0, at)).trim(), text.slice(at + 1).trim()];
}

function backboneTicket(io: Io, { backbone, backboneFile }: NodeFlags): string | undefined {
  if (backboneFile !== undefined) return ticketInFile(io, backboneFile, "--backbone-file").trim();
  return backbone === undefined ? undefined : ticketOf(io, backbone, "--backbone").trim();
}

function inboxOf(node: MeshNode, directory: string, maxBytes: number, io: Io): StreamHandler {
  const onFile = (path: string, from: string) => io.err(`${path} from ${from}\n`);
  return inbox(node, { directory: resolve(io.cwd, directory), maxBytes, onFile });
}

/** The ticket is unused, so a later start can do without a new one. */
function explainTicket(error: unknown, tickets: readonly string[] = []): unknown {
  if (!(error instanceof MeshError) || error.code !== "MESH_E_UNREACHABLE" || tickets.length === 0) return error;
  const hint = "start the node again when the issuer runs and this machine can reach its UDP port";
  return new ReportedError(error.code, error.message, hint);
}
