/**
 * Kills the processes and removes the directories that a run has created, even if the run fails. Tests clean up after
 * each file (tests/kit/setup.ts). Other programs clean up when they exit.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const REMOVE_ATTEMPTS = 100;

/** @type {Set<import("node:child_process").ChildProcess>} */
const children = new Set();
/** @type {Set<string>} */
const directories = new Set();

/** @param {import("node:child_process").ChildProcess} child */
export function killOnExit(child) {
  children.add(child);
  child.once("exit", () => children.delete(child));
}

export function temporaryDirectory(parent = tmpdir()) {
  const directory = mkdtempSync(join(parent, "meshwork-test-"));
  directories.add(directory);
  return directory;
}

/**
 * Kills the registered child processes, but not their descendants, and removes the temporary directories. If a child is
 * a launcher, its watchdog process ends the other processes of the cluster.
 */
export function removeLeftovers() {
  for (const child of children) child.kill("SIGKILL");
  for (const directory of directories) remove(directory);
  children.clear();
  directories.clear();
}

/**
 * Removes a directory, and retries if new files appear in it. After a launcher is killed, its nodes can create files
 * until the launcher's watchdog process has ended them.
 * @param {string} directory
 */
function remove(directory) {
  for (let attempt = 1; ; attempt++) {
    try {
      return rmSync(directory, { recursive: true, force: true });
    } catch (error) {
      if (/** @type {NodeJS.ErrnoException} */ (error).code !== "ENOTEMPTY" || attempt === REMOVE_ATTEMPTS) throw error;
    }
  }
}

process.once("exit", removeLeftovers);
