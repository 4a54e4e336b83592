/**
 * Locates the socket on which a node accepts commands. The socket is in the node's data directory, which only the
 * node's user can open. Windows uses named pipes instead.
 *
 * The operating system limits the length of a socket's path. If the path is too long, `control.sock` is a symbolic link
 * to a socket in a private directory with a short path.
 */
import { createHash } from "node:crypto";
import { mkdtempSync, readlinkSync, realpathSync, rmdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { attempt } from "../terminal/optional.js";

/** The longest socket path that works everywhere. macOS allows 103 bytes, and Linux 107. */
const MAX_SOCKET_BYTES = 103;
const SOCKET = "control.sock";

const hashOf = (text: string) => createHash("sha256").update(text).digest("hex");

export function socketOf(dataDir: string): string {
  const directory = resolve(dataDir);
  if (process.platform !== "win32") return join(directory, SOCKET);
  return `\\\\.\\pipe\\meshwork-${hashOf(directory.toLowerCase()).slice(0, 32)}`;
}

export const isTooLong = (path: string) => process.platform !== "win32" && Buffer.byteLength(path) > MAX_SOCKET_BYTES;

/**
 * Returns the name prefix of the temporary directory that holds the socket if `path` is too long. The prefix contains a
 * hash of the data directory's path. A copied data directory has another hash, so commands do not follow its symbolic
 * link to the original node's socket.
 */
const prefixOf = (path: string) => `meshwork-${hashOf(realpathSync(dirname(path))).slice(0, 8)}-`;

/** Creates a private directory for the socket of a path that is too long. */
export function shortPathFor(path: string): string {
  const parent = isTooLong(join(tmpdir(), prefixOf(path), "123456", SOCKET)) ? "/tmp" : tmpdir();
  return join(mkdtempSync(join(parent, prefixOf(path))), SOCKET);
}

/** Returns the address to connect to. Undefined if the path is too long and no node has left a link there. */
export function addressOf(path: string): string | undefined {
  if (!isTooLong(path)) return path;
  const target = attempt(() => readlinkSync(path));
  return target && basename(dirname(target)).startsWith(prefixOf(path)) ? target : undefined;
}

/** Removes the socket at the path, or the link together with its target. */
export function removeSocket(path: string): void {
  const address = addressOf(path);
  rmSync(path, { force: true });
  if (address === undefined || address === path) return;
  try {
    rmSync(address, { force: true });
    rmdirSync(dirname(address));
  } catch {
    // Another program has already removed the directory.
  }
}
