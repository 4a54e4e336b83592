/**
 * Allows only one process at a time to use a node's data directory. The file `lock` identifies that process by pid and
 * start time. A killed process's lock is therefore recognised as stale even if its pid is reused, e.g. after a reboot
 * or in a restarted container.
 *
 * Taking the lock also works on a full disk. A released or stale lock file is kept as `lock.spare`. If the next process
 * cannot create a file, it reuses `lock.spare` as its lock.
 *
 * On a read-only disk, a process respects an existing lock, but runs without one of its own. `isHeld` is then false.
 *
 * The lock does not work across containers, because they cannot see each other's processes. If two containers share a
 * directory, the mesh notices the duplicate identity, and the node that started later stops.
 */
import { randomBytes } from "node:crypto";
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { MeshError } from "@meshwork/base";
import { isDiskFault, isNoSpace, isReadOnly, overwriteFile } from "@meshwork/log";
import { isRunning, ownMark, type ProcessMark, parseMark } from "@meshwork/telemetry/process";
import { SOCKETS_FILE } from "./last-sockets.js";

const SPARE_FILE = "lock.spare";

const pathOf = (dataDir: string): string => join(dataDir, "lock");

/** Throws MESH_E_DUPLICATE_IDENTITY if a running process has the lock. */
export function takeLock(dataDir: string) {
  const path = pathOf(dataDir);
  // The nonce distinguishes this lock from a later lock of the same process.
  const text = `${JSON.stringify({ ...ownMark(), nonce: randomBytes(8).toString("hex") })}\n`;
  /** Whether this lock's file is still there. Somebody may have removed or replaced the data directory. */
  const isHeld = () => readIfThere(path) === text;
  /** Releases the lock, unless another lock has replaced it. */
  const release = () => (isHeld() ? retire(dataDir) : undefined);
  try {
    acquire(dataDir, text);
  } catch (error) {
    if (!isReadOnly(error)) throw error;
    checkFree(dataDir);
  }
  return { path, isHeld, release };
}

function acquire(dataDir: string, text: string): void {
  try {
    create(dataDir, text);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    checkFree(dataDir);
    retire(dataDir);
    try {
      create(dataDir, text);
    } catch (failure) {
      checkFree(dataDir);
      throw failure;
    }
  }
}

/** Throws MESH_E_DUPLICATE_IDENTITY if the lock file names a running process. */
function checkFree(dataDir: string): void {
  const owner = ownerIn(readIfThere(pathOf(dataDir)) ?? "");
  if (owner !== undefined) throw inUse(dataDir, owner);
}

/** Throws EEXIST if there is a lock. */
function create(dataDir: string, text: string): void {
  const path = pathOf(dataDir);
  try {
    writeFileSync(path, text, { flag: "wx", mode: 0o600 });
  } catch (error) {
    if (!isNoSpace(error)) throw error;
    // The disk is too full for a new file, so turn an existing file into the lock. Normally that file is `lock.spare`,
    // but it is missing if an older version of meshwork used the directory. The last resort is `sockets.json`, which a
    // node can do without.
    const spare = [SPARE_FILE, ...strandedIn(dataDir), SOCKETS_FILE]
      .map((name) => join(dataDir, name))
      .find((file) => existsSync(file));
    // Claim the file that is to become the lock, by renaming it before writing to it. If several processes try this at
    // once, only one rename succeeds.
    const own = `${path}.${process.pid}`;
    if (spare === undefined || !tryRename(spare, own)) throw error;
    try {
      overwriteFile(own, text);
      // Check whether the lock file names a running process. That the file exists proves nothing, because the failed
      // write above may have left an empty lock file.
      checkFree(dataDir);
      renameSync(own, path);
    } catch (failure) {
      tryRename(own, join(dataDir, SPARE_FILE));
      throw failure;
    }
    // Check that the lock is ours. At the same time, another process may have turned a different file into the lock and
    // so replaced ours.
    if (readIfThere(path) !== text) throw error;
  }
}

/** Returns the `lock.<pid>` files left by processes that were killed while they took the lock on a full disk. */
function strandedIn(dataDir: string): string[] {
  return readdirSync(dataDir).filter((name) => {
    const pid = Number(/^lock\.(\d+)$/.exec(name)?.[1] ?? 0);
    return pid > 0 && !isRunning({ pid });
  });
}

function tryRename(from: string, to: string): boolean {
  try {
    renameSync(from, to);
    return true;
  } catch {
    return false;
  }
}

/**
 * Renames the lock to `lock.spare`, so that the next start can reuse its disk block if the disk is full. An empty lock
 * has no block, and is deleted instead.
 */
function retire(dataDir: string): void {
  const path = pathOf(dataDir);
  try {
    if (readIfThere(path)) return void renameSync(path, join(dataDir, SPARE_FILE));
  } catch {
    // Ignore the failed rename. The lock is deleted below instead.
  }
  rmSync(path, { force: true });
}

export function inUse(dataDir: string, owner: ProcessMark): MeshError {
  return new MeshError("MESH_E_DUPLICATE_IDENTITY", `${dataDir} is in use by process ${owner.pid}`);
}

function readIfThere(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    // A lock that the disk cannot read counts as damaged, so it has no owner.
    if (isDiskFault(error)) return "";
    throw error;
  }
}

/** Returns the running process that uses this data directory. A damaged lock has no owner. Throws if the lock cannot be read or is missing. */
export function lockOwner(dataDir: string): ProcessMark | undefined {
  return ownerIn(readFileSync(pathOf(dataDir), "utf8"));
}

function ownerIn(text: string): ProcessMark | undefined {
  const owner = parseMark(parseJson(text));
  return owner !== undefined && isRunning(owner) ? owner : undefined;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
