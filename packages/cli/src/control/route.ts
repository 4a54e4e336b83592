/**
 * Decides where a `mesh` command runs. A console is preferred, because it has recorded what happened in the mesh
 * earlier. The command uses the console given in its options or environment variables, or else a console on this
 * machine. Without a console, one of the user's nodes runs the command. Commands that use topics or streams always run
 * in a node.
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { outgoingSocket } from "@meshwork/base/system";
import type { MeshNode } from "@meshwork/node";
import { isLeaf, readVariable } from "@meshwork/node/parts";
import type { Command } from "commander";
import { type ClientOptions, DEFAULT_DATA_DIR, findConsoleIfAny } from "../console-client/console-client.js";
import { isOfOtherUser } from "../console-client/file-owner.js";
import { answererOf, type Beside, type CommandContext, chosenNode, type StartConsole } from "../terminal/command.js";
import { usage } from "../terminal/failure.js";
import type { Io } from "../terminal/io.js";
import { askNode, NodeEnded } from "./ask-node.js";
import { checkLeafCommand } from "./leaf-commands.js";
import { findNode, type NodeChoice } from "./running-nodes.js";
import { socketOf } from "./socket.js";

/** The timeout for checking whether a console listens. It is short, because that console is on this machine. */
const CONNECT_MS = 2_000;

/**
 * The read-only commands. If a node stops while it runs one of them, for example during an upgrade, another node can
 * repeat the command.
 */
const ONLY_READS = ["members", "meshes", "events", "describe", "status", "seed", "trace", "topics", "read"];
const CHANGING = ["append", "publish", "source"];
/** Flags with which `mesh table` and `mesh topics` change data. */
const CHANGING_FLAGS = ["set", "delete", "import", "retry", "discard", "rewind", "forget"];
/** The commands that accept a topic of a linked mesh, in addition to the topics of the node's own mesh. */
const OF_TOPICS = ["read", "append", "table", "sink"];

/**
 * Returns whether a command changes a single node, the whole mesh, or nothing. A command that changes something may run
 * only if it is clear which node or mesh the user means. `mesh cp` and `mesh send` count as changing nothing: they name
 * their receiver, so it does not matter which node runs them.
 */
function changesOf(command: Command): NodeChoice["changes"] {
  if (command.parent?.name() === "client") return command.name() === "list" ? undefined : "node";
  if (command.parent?.name() === "sites") return command.name() === "list" ? undefined : "mesh";
  const flags = command.opts<Record<string, unknown>>();
  // Each node remembers its own idempotency keys, and checks its own copy of a table.
  if (flags.idempotencyKey !== undefined || flags.ifId !== undefined) return "node";
  const changes = CHANGING.includes(command.name()) || CHANGING_FLAGS.some((name) => flags[name] !== undefined);
  return changes ? "mesh" : undefined;
}

/** Thrown to end a command after a node has run it. */
export class AnsweredByNode extends Error {
  readonly exitCode: number;
  constructor(exitCode: number) {
    super("answered by a node");
    this.exitCode = exitCode;
  }
}

interface Flags extends ClientOptions {
  readonly mesh?: string | readonly string[];
  readonly seed?: readonly string[];
  readonly ticket?: string;
  readonly authority?: string;
}

/**
 * Forwards the command to a running node if one should run it, and then throws `AnsweredByNode`. Returns normally if
 * the command has to run in this process.
 */
export async function leaveToNode({ io }: CommandContext, command: Command, args: readonly string[]): Promise<void> {
  const answerer = answererOf(command);
  if (answerer === undefined) return;
  const flags = command.opts<Flags>();
  const node = chosenNode(command) ?? directoryOfNode(io, flags.dataDir);
  if (node === undefined) {
    const console = answerer === "console" ? findConsoleIfAny(io, flags) : undefined;
    // Always use a console that the user has specified. An automatically found console may be restarting, so use it
    // only if it accepts connections. Otherwise try a node. If no node answers either, the command reports the
    // console's error.
    const isNamed = [flags.url, flags.dataDir, readVariable(io.env, "MESH_CONSOLE_URL")].some(
      (name) => name !== undefined,
    );
    if (console !== undefined && (isNamed || (await isListening(console.url)))) return;
    // The user has named a console's directory, but no console runs there. Do not fall back to a node, so that the
    // command reports that the console is down.
    if (answerer === "console" && (flags.dataDir ?? DEFAULT_DATA_DIR) !== DEFAULT_DATA_DIR) return;
    // With one of these flags, the command joins the mesh by itself, and needs no running node to execute it. The same
    // is true of `mesh console` if it is given a mesh's name.
    if (flags.seed !== undefined || flags.ticket !== undefined || flags.authority !== undefined) return;
    if (command.name() === "console" && (flags.mesh !== undefined || io.env.MESH_ID?.trim())) return;
  }
  const mesh = typeof flags.mesh === "string" ? flags.mesh : undefined;
  // Extract the target's mesh from the last argument, as in `mesh cp notes.txt home.drop.239dc9:`.
  const [, targetMesh] = /^([^.:]+)\..*:/.exec(command.args.at(-1) ?? "") ?? [];
  const choice = {
    node,
    mesh: mesh ?? (io.env.MESH_ID?.trim() || undefined),
    targetMesh,
    changes: changesOf(command),
  };
  const mayRepeat = node === undefined && ONLY_READS.includes(command.name()) && choice.changes === undefined;
  const ended = new Set<string>();
  let failure: NodeEnded | undefined;
  for (;;) {
    const member = await findNode(io, { ...choice, except: ended });
    const mayBeLinked = member === undefined && mesh !== undefined && OF_TOPICS.includes(command.name());
    const found = mayBeLinked ? await findNode(io, { ...choice, except: ended, isLinked: true }) : member;
    if (found === undefined && failure !== undefined) throw failure;
    if (found === undefined) return;
    // `mesh client add` prints a secret token. If the output is redirected to a file, make that file private here,
    // because the node's process cannot do so.
    if (command.parent?.name() === "client" && command.name() === "add") io.keepPrivate?.();
    const exitCode = await askNode(found, args, io, mayRepeat).catch((error: unknown) => {
      if (!(error instanceof NodeEnded)) throw error;
      failure = error;
    });
    if (exitCode !== undefined) throw new AnsweredByNode(exitCode);
    ended.add(found.greeting.name);
  }
}

async function isListening(url: string): Promise<boolean> {
  const { hostname, port, protocol } = new URL(url);
  const host = hostname.replace(/^\[|\]$/g, "");
  const socket = outgoingSocket().connect(Number(port) || (protocol === "https:" ? 443 : 80), host);
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(CONNECT_MS) });
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

/**
 * Returns `dataDir` if it is a node's data directory. Such a directory contains the socket through which `mesh`
 * commands reach the node. The directory of `mesh up` has no such socket. The default directory `.mesh` is ignored if
 * another system account controls it, because the user has not chosen that directory explicitly.
 */
function directoryOfNode({ cwd }: Io, dataDir: string | undefined): string | undefined {
  if (dataDir === undefined) return undefined;
  const directory = resolve(cwd, dataDir);
  if (!existsSync(socketOf(directory))) return undefined;
  return dataDir === DEFAULT_DATA_DIR && isOfOtherUser(socketOf(directory), directory) ? undefined : dataDir;
}

/** Prepares a command to run inside a node. Returns a cleanup function to call when the command has ended. */
export async function prepareBeside(context: CommandContext, command: Command, beside: Beside): Promise<() => void> {
  const answerer = answererOf(command);
  if (answerer === undefined) throw usage("this command does not run in a node");
  if (isLeaf(beside.node)) {
    checkLeafCommand(beside.node, command);
    return () => {};
  }
  if (answerer === "node") return () => {};
  const load = async () => (await import("@meshwork/console")).startConsole;
  const { address, release } = await beside.console(load).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ERR_MODULE_NOT_FOUND") throw error;
    return consoleOfOldNode(beside.node, load);
  });
  context.console = address;
  return release;
}

/**
 * Starts a console for a running node of an older version of meshwork. Such a node tries to load the console from the
 * package files of its own version, which fails if an upgrade has replaced those files.
 */
async function consoleOfOldNode(node: MeshNode, load: () => Promise<StartConsole>) {
  const token = randomBytes(32).toString("hex");
  const start = await load();
  const console = await start({ node, port: 0, token, limits: { keep: 0.1, requestsPerSecond: 0 } });
  return { address: { url: console.url, token }, release: () => void console.close() };
}
