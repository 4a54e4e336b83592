/**
 * Works like `mkdir -p`.
 * `mkdirSync` with `recursive: true` never returns in Node.js 20 if the file system answers
 * ENOENT although the parent exists (`/proc/x`). A mistyped path would then hang the command.
 */
import { mkdirSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";

/**
 * The directories that this process has created, and whose names a power failure can still lose. Their parents are
 * synced only when a file needs it, because a sync in `makeDirectory` would block the process.
 *
 * Bound: `syncNewParents` removes a directory from this set as soon as a synced file is created below it.
 */
const unsynced = new Set<string>();

export function makeDirectory(path: string, mode: number): void {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) return;
  const parent = dirname(path);
  if (parent !== path) makeDirectory(parent, mode);
  try {
    mkdirSync(path, { mode });
  } catch (error) {
    // Another process may have created the directory in the meantime.
    if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) throw error;
  }
  unsynced.add(resolve(path));
}

/** Calls `sync` for the parent of each new directory on the way from the root to `directory`. */
export async function syncNewParents(directory: string, sync: (parent: string) => Promise<void>): Promise<void> {
  for (let path = resolve(directory); path !== dirname(path); path = dirname(path)) {
    if (!unsynced.has(path)) continue;
    await sync(dirname(path));
    unsynced.delete(path);
  }
}
