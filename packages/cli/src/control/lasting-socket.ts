/**
 * Listens for commands as long as the node runs. Cleanup jobs and `rsync --delete` can remove the socket, and the
 * node's entry in the list of running nodes. The node then recreates them.
 */
import { once } from "node:events";
import { chmodSync, existsSync, symlinkSync } from "node:fs";
import { createServer, type Server, type Socket } from "node:net";
import { isUnwritable } from "@meshwork/log";
import { listNode, unlistNode } from "./running-list.js";
import { isTooLong, removeSocket, shortPathFor, socketOf } from "./socket.js";

/** How often the node checks that the socket on which it receives `mesh` commands still exists. A check takes 10 µs. */
const CHECK_MS = 5_000;

/**
 * Opens the socket through which `mesh` commands reach the node. Throws if the socket cannot be created in `dataDir`. A
 * full or read-only disk is not an error: the socket is then created once the disk allows it.
 */
export async function listenForCommands(
  dataDir: string,
  onConnection: (socket: Socket) => void,
  checkMs = CHECK_MS,
): Promise<{ close(): void }> {
  const path = socketOf(dataDir);
  const isFile = process.platform !== "win32";
  let server = await listen(path, onConnection).catch((error) => {
    if (!isUnwritable(error)) throw error;
    return undefined;
  });
  listNode(dataDir, process.env);
  let isClosed = false;
  let isBusy = false;
  const check = async () => {
    listNode(dataDir, process.env);
    if (isBusy || (server !== undefined && existsSync(path))) return;
    isBusy = true;
    try {
      // Close the old server first, because closing removes the socket file at its path. Its open connections are not
      // affected.
      server?.close();
      server = undefined;
      server = await listen(path, onConnection);
      if (isClosed) close();
    } catch {
      // The socket cannot be created while the directory is missing or the disk is full. The next check tries again.
    } finally {
      isBusy = false;
    }
  };
  const timer = isFile ? setInterval(() => void check(), checkMs).unref() : undefined;
  const close = () => {
    isClosed = true;
    clearInterval(timer);
    unlistNode(dataDir, process.env);
    server?.close();
    if (isTooLong(path)) removeSocket(path);
  };
  return { close };
}

async function listen(path: string, onConnection: (socket: Socket) => void): Promise<Server> {
  // Remove any socket that a killed process has left. This node holds the directory's lock, so no other process uses
  // the socket.
  if (process.platform !== "win32") removeSocket(path);
  const address = isTooLong(path) ? shortPathFor(path) : path;
  const server = createServer(onConnection);
  await once(server.listen(address), "listening");
  server.on("error", () => {});
  // The socket must not keep the process alive.
  server.unref();
  if (process.platform !== "win32") chmodSync(address, 0o600);
  if (address !== path) symlinkSync(address, path);
  return server;
}
