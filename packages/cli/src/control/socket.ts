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
import { attempt } from "@meshwork/base";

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
 * A node's socket is normally at `path`, in its data directory. If `path` is too long for a socket, the socket is
 * placed in a temporary directory, and `path` becomes a symbolic link to the socket. This function returns the prefix
 * of the temporary directory's name. The prefix contains a hash of the data directory's path, and `mesh` commands
 * follow the link only if its target has this prefix. A copy of the data directory has a different hash, so its link
 * cannot lead commands to the original node.
 */
const prefixOf = (path: string) => `meshwork-${hashOf(realpathSync(dirname(path))).slice(0, 8)}-`;

/** Creates a private temporary directory, and returns a short socket path in it as a substitute for `path`. */
export function shortPathFor(path: string): string {
  const parent = isTooLong(join(tmpdir(), prefixOf(path), "123456", SOCKET)) ? "/tmp" : tmpdir();
  return join(mkdtempSync(join(parent, prefixOf(path))), SOCKET);
}

/**
 * Returns the address to connect to. If `path` is too long for a socket, the address is the target of the symbolic link
 * at `path`. Returns undefined if that link is missing or belongs to another data directory.
 */
export function addressOf(path: string): string | undefined {
  if (!isTooLong(path)) return path;
  const target = attempt(() => readlinkSync(path));
  return target && basename(dirname(target)).startsWith(prefixOf(path)) ? target : undefined;
}

/** Removes the socket at `path`. If `path` is a symbolic link, the link and its target are both removed. */
export function removeSocket(path: string): void {
  const address = addressOf(path);
  rmSync(path, { force: true });
  if (address === undefined || address === path) return;
  try {
    rmSync(address, { force: true });
    rmdirSync(dirname(address));
  } catch {
    // Ignore the error. Another program, such as a cleanup job, may already have removed the temporary directory.
  }
}
