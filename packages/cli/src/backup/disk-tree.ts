/**
 * Gives a snapshot read-only access to a real directory. Files are opened and read synchronously, because a trip through
 * the thread pool for each call would give the node more time to change a log during its capture.
 */
import { closeSync, fstatSync, openSync, readSync, type Stats } from "node:fs";
import { lstat, readdir, realpath, stat } from "node:fs/promises";
import { join, sep } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type DiskFile, isLeftOut, type OnUnreadable, type Tree } from "@meshwork/log";
import { isInUse } from "../control/node-directories.js";

/** Symbolic links are followed, because an operator may have moved a folder such as `topics` to another disk. */
export function diskTree(root: string, isWanted: (path: string) => boolean, report: OnUnreadable): Tree {
  return {
    open: (path) => openToRead(join(root, path)),
    list: async (folder) => {
      const directory = join(root, folder);
      const listed = { files: [] as string[], folders: [] as string[] };
      const entries = await readdir(directory, { withFileTypes: true }).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== "ENOENT" || folder === "") throw error;
        return [];
      });
      for (const entry of entries.filter(({ name }) => name !== "lost+found")) {
        const path = folder + entry.name;
        const found = entry.isSymbolicLink() && !isLeftOut(path) ? await targetOf(root, path) : entry;
        if (typeof found === "string") report(path, found);
        else if (found.isDirectory()) listed.folders.push(entry.name);
        else if (found.isFile() && isWanted(path)) listed.files.push(entry.name);
      }
      return listed;
    },
  };
}

/** Returns the function with which a backup or a check waits for the directory's node to finish a write. */
export function pauseFor(directory: string): (ms: number) => Promise<void> {
  // The lock does not show a node in another container, so wait for unfinished writes in any case, but briefly.
  const maxPauseMs = isInUse(directory) ? Number.POSITIVE_INFINITY : 60;
  return (ms) => sleep(Math.min(ms, maxPauseMs));
}

/** Returns what a link points to, or the reason not to follow the link. */
async function targetOf(root: string, path: string): Promise<Stats | string> {
  const link = join(root, path);
  try {
    const [own, target, real] = await Promise.all([lstat(link), stat(link), realpath(link)]);
    // A service must not be able to make root's backup read files that the service itself may not read.
    if (process.geteuid?.() === 0 && own.uid !== 0 && own.uid !== target.uid)
      return "it is a link to another user's file";
    const names = path.split("/");
    const parents = await Promise.all(names.map((_, count) => realpath(join(root, ...names.slice(0, count)))));
    const isLoop = parents.some((parent) => join(parent, sep).startsWith(join(real, sep)));
    return isLoop ? "it is a link to a directory that contains it" : target;
  } catch (error) {
    return `it is a link that cannot be followed (${(error as NodeJS.ErrnoException).code})`;
  }
}

export async function openToRead(path: string): Promise<DiskFile> {
  const descriptor = openSync(path, "r");
  const refuse = () => Promise.reject(new Error(`${path} is open only for reading`));
  return {
    size: async () => fstatSync(descriptor).size,
    modifiedMs: async () => fstatSync(descriptor).mtimeMs,
    read: async (from, length) => {
      const bytes = Buffer.allocUnsafeSlow(length);
      let filled = 0;
      for (let count = -1; count !== 0 && filled < length; filled += count)
        count = readSync(descriptor, bytes, filled, length - filled, from + filled);
      return bytes.subarray(0, filled);
    },
    write: refuse,
    truncate: refuse,
    close: async () => closeSync(descriptor),
  };
}
