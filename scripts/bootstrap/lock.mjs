/**
 * Ensures that only one bootstrap script at a time sets up a checkout of this repository. The lock file lists two
 * processes: the script that holds the lock, and its current child, such as `npm ci`. The lock is stale only if both
 * are dead, because the child can keep running after the script is killed.
 */
import { randomBytes } from "node:crypto";
import { linkSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { readProcess } from "./callers.mjs";

const POLL_MS = 200;

/** Resolves when we hold the lock. If we must wait, calls `onWait` once with the holder's pid. */
export async function acquireLock(path, onWait = () => {}) {
  mkdirSync(dirname(path), { recursive: true });
  let told = false;
  for (;;) {
    if (tryCreate(path)) return heldLock(path);
    const holder = readHolder(path);
    if (holder === undefined) continue;
    if (!holder.owners.some(isAlive)) {
      removeStale(path, holder.text);
      continue;
    }
    if (!told) onWait(holder.owners[0]?.pid);
    told = true;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

function heldLock(path) {
  return {
    /** Records the pid of the child process that runs under the lock. Pass undefined when the child has ended. */
    setCommand(pid) {
      const temporary = `${path}.${process.pid}`;
      writeFileSync(temporary, describe(pid === undefined ? [process.pid] : [process.pid, pid]));
      renameSync(temporary, path);
    },
    release() {
      rmSync(path, { force: true });
    },
  };
}

function tryCreate(path) {
  const temporary = `${path}.${process.pid}.${randomBytes(4).toString("hex")}`;
  try {
    // Write a temporary file first and then hard-link it to `path`, so that no process reads a half-written lock file.
    writeFileSync(temporary, describe([process.pid]), { flag: "wx" });
    linkSync(temporary, path);
    return true;
  } catch (error) {
    if (error.code === "EEXIST") return false;
    throw error;
  } finally {
    rmSync(temporary, { force: true });
  }
}

const describe = (pids) => JSON.stringify(pids.map((pid) => ({ pid, start: readProcess(pid)?.start ?? "" })));

function readHolder(path) {
  try {
    const text = readFileSync(path, "utf8");
    const owners = parseOwners(text);
    return { text, owners };
  } catch (error) {
    if (error.code === "ENOENT") return undefined;
    throw error;
  }
}

/**
 * Returns the processes that the lock file lists. A malformed file yields an empty list, so the lock counts as stale.
 */
function parseOwners(text) {
  try {
    const owners = JSON.parse(text);
    return Array.isArray(owners) ? owners.filter((owner) => Number.isInteger(owner?.pid)) : [];
  } catch {
    return [];
  }
}

function isAlive({ pid, start }) {
  const now = readProcess(pid);
  if (now === undefined) return answersSignals(pid);
  // A process's start time normally ends with `@` and the machine's boot id. Also accept a start time without that
  // ending, because lock files from earlier versions of this script lack the ending.
  return now.alive && (now.start === start || now.start.startsWith(`${start}@`));
}

/** Checks with signal 0 whether a process exists. This is the fallback for systems without `/proc` and `ps`. */
function answersSignals(pid) {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return error.code === "EPERM";
  }
}

/**
 * Removes a stale lock file whose content is `text`. The file is renamed first, because only one of several waiting
 * processes can succeed in renaming it. If the renamed file has other content, another process has taken the lock in
 * the meantime, and the file is put back.
 */
function removeStale(path, text) {
  const taken = `${path}.stale.${process.pid}.${randomBytes(4).toString("hex")}`;
  try {
    renameSync(path, taken);
  } catch (error) {
    if (error.code === "ENOENT") return;
    throw error;
  }
  try {
    if (readFileSync(taken, "utf8") !== text) linkSync(taken, path);
  } catch (error) {
    if (error.code !== "EEXIST") throw error;
  } finally {
    rmSync(taken, { force: true });
  }
}
