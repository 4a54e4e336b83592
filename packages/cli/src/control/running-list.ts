/**
 * A list of the user's running nodes, so that `mesh` commands can find a node wherever its data directory is. Each node
 * has a file in the user's cache directory. That file contains the path of the node's data directory.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { entriesOf } from "./node-directories.js";
import { socketOf } from "./socket.js";

type Env = Readonly<Record<string, string | undefined>>;

const MAX_LISTED = 256;

function listOf(env: Env): string | undefined {
  const home = env.HOME ?? env.USERPROFILE;
  const cache = env.XDG_CACHE_HOME || (home && join(home, ".cache"));
  return cache ? join(cache, "meshwork", "running") : undefined;
}

const entryOf = (list: string, dataDir: string) =>
  join(list, createHash("sha256").update(resolve(dataDir)).digest("hex").slice(0, 32));

/**
 * Adds the node to the list of this user's running nodes, unless it is already there. Without a home directory there is
 * no list, but commands can still find the node by its data directory.
 */
export function listNode(dataDir: string, env: Env): void {
  const list = listOf(env);
  if (list === undefined || existsSync(entryOf(list, dataDir))) return;
  try {
    mkdirSync(list, { recursive: true, mode: 0o700 });
    // If the list of running nodes is full, call `listedDirectories`, which removes the stale entries of killed nodes.
    // `mesh` commands also remove stale entries, but the user may never run a command.
    if (readdirSync(list).length >= MAX_LISTED) listedDirectories(env);
    writeFileSync(entryOf(list, dataDir), resolve(dataDir), { mode: 0o600 });
  } catch {
    // Leave the node unlisted, for example if the home directory is read-only. Commands can still find the node by its
    // data directory.
  }
}

export function unlistNode(dataDir: string, env: Env): void {
  const list = listOf(env);
  try {
    if (list !== undefined) rmSync(entryOf(list, dataDir), { force: true });
  } catch {
    // Leave the entry if it cannot be removed, for example under the permission model of Node.js. Commands skip entries
    // whose node is not running.
  }
}

/**
 * Returns the data directories from the list of the user's running nodes. A killed node leaves its entry in that list.
 * This function removes an entry once the node's command socket no longer exists, for example because the data
 * directory was deleted.
 */
export function listedDirectories(env: Env): string[] {
  const list = listOf(env);
  if (list === undefined) return [];
  return entriesOf(list)
    .slice(0, MAX_LISTED)
    .flatMap(({ name }) => {
      const file = join(list, name);
      try {
        const dataDir = readFileSync(file, "utf8");
        if (!existsSync(socketOf(dataDir))) rmSync(file, { force: true });
        return dataDir;
      } catch {
        // Skip an unreadable entry. A command that ran with `sudo` can leave a file that belongs to root.
        return [];
      }
    });
}
