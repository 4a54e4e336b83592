/**
 * Runs `mesh` commands inside the node's process, on behalf of the user who runs the node. The commands thus need no
 * seed, ticket or console, and always match the node's version. Their code is loaded on demand, so until the first
 * command arrives, the only cost is a socket.
 */

import type { Socket } from "node:net";
import { problemListOf } from "@meshwork/base";
import { type MeshNode, VERSION } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import type { RunCommand } from "../terminal/command.js";
import { asksForJson, printFailure } from "../terminal/failure.js";
import { listenForCommands } from "./lasting-socket.js";
import { LocalConsole } from "./local-console.js";
import { type Findings, type FromCommand, type Order, read, write } from "./messages.js";
import { remoteIo } from "./remote-io.js";

/** The maximum number of commands that run at the same time. Further commands are refused. */
const MAX_COMMANDS = 64;
/** The interval of the heartbeats that the node sends to a `mesh` command while the command waits for its result. */
const BEAT_MS = 2_000;

/**
 * Opens the socket through which `mesh` commands reach the node, and serves these commands. `load` imports the
 * commands' code. Throws if no socket can be created in the data directory.
 */
export async function serveCommands(node: MeshNode, load: () => Promise<RunCommand>): Promise<{ close(): void }> {
  const sockets = new Set<Socket>();
  const local = new LocalConsole(node);
  const accept = (socket: Socket) => {
    socket.on("error", () => {});
    if (sockets.size >= MAX_COMMANDS) {
      socket.destroy();
      return;
    }
    sockets.add(socket);
    socket.once("close", () => sockets.delete(socket));
    const { name, mesh, observes, dataDir } = node;
    const links = node.meshes().flatMap((other) => (other.as === "link" ? other.mesh : []));
    const problems = problemListOf(runtimeOf(node).host.problems.list());
    write(socket, { name, mesh, observes, dataDir, version: VERSION, beats: true, repairs: true, links, problems });
    void answer(socket, node, local, load).finally(() => socket.end());
  };
  const server = await listenForCommands(node.dataDir, accept);
  return {
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
      local.close();
    },
  };
}

/** If the repair fails, for example because the node closes, the command gets no answer and stores its findings. */
async function repair(socket: Socket, node: MeshNode, { findings }: Findings): Promise<void> {
  const remains = await runtimeOf(node)
    .events.repair(findings)
    .catch(() => undefined);
  if (remains !== undefined) write(socket, { kind: "repaired", remains });
}

async function answer(
  socket: Socket,
  node: MeshNode,
  local: LocalConsole,
  load: () => Promise<RunCommand>,
): Promise<void> {
  const messages = read<Order | Findings | FromCommand>(socket);
  const first = await messages.next().catch(() => undefined);
  // If no command has arrived, there is nothing to run. Either the caller only wanted the node's description, which is
  // sent on every new connection, or the caller does not speak this protocol.
  if (first === undefined || first.done) return;
  if ("findings" in Object(first.value)) return repair(socket, node, first.value as Findings);
  const order = first.value as Order;
  const io = remoteIo(socket, order, messages as AsyncGenerator<FromCommand>);
  const beat = setInterval(() => write(socket, { kind: "alive" }), BEAT_MS);
  try {
    const run = await load();
    const code = await run(order.args, io, { node, console: (load) => local.open(load) });
    write(socket, { kind: "exit", code });
  } catch (error) {
    write(socket, { kind: "exit", code: printFailure(io, error, asksForJson(order.args)) });
  } finally {
    clearInterval(beat);
  }
}
