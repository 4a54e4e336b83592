/**
 * Manages the directory in which the processes of a launcher keep their files for chaos runs. It contains a socket for
 * each process and, for each node, a list of the test messages that the node received (notes.ts). The directory's name
 * contains the launcher's pid, so the launcher's children can find it. The file `owner.json` identifies the launcher,
 * to distinguish it from a later process with the same pid.
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isRunning, ownMark, parseMark } from "@meshwork/telemetry/process";

const PREFIX = "meshwork-senses-";
const OWNER_FILE = "owner.json";
/**
 * The environment variable that tells the nodes of a temporary cluster in which directory to keep their files for chaos
 * runs. A node normally derives that directory from its parent's pid, but one parent may run several temporary
 * clusters.
 */
export const DIRECTORY_VARIABLE = "CHAOS_DIRECTORY";
/**
 * The longest safe path of a Unix socket. macOS allows 104 bytes including the final zero, and Linux allows 108.
 * Node.js truncates a longer path without an error.
 */
const MAX_SOCKET_PATH_BYTES = 103;
const LONGEST_NAME = `/${PREFIX}4194304/4194304.sock`;

/** The temporary directory, or `/tmp` if the path of a socket in it would be too long. */
export function socketRoot(temporary = tmpdir()): string {
  return Buffer.byteLength(temporary + LONGEST_NAME) > MAX_SOCKET_PATH_BYTES ? "/tmp" : temporary;
}

export const chaosDirectory = (launcherPid: number) => join(socketRoot(), `${PREFIX}${launcherPid}`);
export const socketOf = (pid: number) => `${pid}.sock`;

/**
 * Creates the directory for this launcher's chaos runs, and removes the directories that dead launchers have left. The
 * launcher calls this before it starts its first node. Returns a function that removes the new directory.
 */
export function makeChaosDirectory(): () => void {
  removeStale();
  const path = chaosDirectory(process.pid);
  mkdirSync(path, { mode: 0o700 });
  writeFileSync(join(path, OWNER_FILE), JSON.stringify(ownMark()));
  return () => rmSync(path, { recursive: true, force: true });
}

function removeStale(): void {
  for (const name of readdirSync(socketRoot())) {
    const pid = name.startsWith(PREFIX) ? Number(name.slice(PREFIX.length)) : Number.NaN;
    if (!Number.isSafeInteger(pid)) continue;
    const path = join(socketRoot(), name);
    const owner = readOwner(path) ?? parseMark(pid);
    if (owner !== undefined && isRunning(owner)) continue;
    try {
      rmSync(path, { recursive: true, force: true });
    } catch {
      // Skip a directory that this process may not remove, because it belongs to another user.
    }
  }
}

/**
 * Reads which launcher owns the directory. Returns undefined for a directory of version 0.1, which has no owner file.
 */
function readOwner(path: string): ReturnType<typeof parseMark> {
  try {
    return parseMark(JSON.parse(readFileSync(join(path, OWNER_FILE), "utf8")));
  } catch {
    return undefined;
  }
}
