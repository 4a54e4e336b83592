/**
 * Works like `mkdir -p`. It avoids `mkdirSync` with `recursive: true`, which can hang on a mistyped path. In Node.js
 * 20, that call never returns if the file system reports ENOENT although the parent exists, as for `/proc/x`.
 */
import { mkdirSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";

/**
 * The directories that this process has created, but whose parents are not synced yet. A power failure can still undo
 * their creation. `makeDirectory` does not sync the parents, because that would block the process.
 *
 * When a synced file is created below one of these directories, `syncNewParents` syncs the parent and removes the
 * directory from this set.
 */
const unsynced = new Set<string>();

export function makeDirectory(path: string, mode: number): void {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) return;
  const parent = dirname(path);
  if (parent !== path) makeDirectory(parent, mode);
  try {
    mkdirSync(path, { mode });
  } catch (error) {
    // Ignore the error if another process has created the directory in the meantime.
    if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) throw error;
  }
  unsynced.add(resolve(path));
}

/**
 * Makes new directories survive a power failure. If `makeDirectory` has created `directory` or any of its ancestors,
 * this function calls `sync` once for the parent of each such directory.
 */
export async function syncNewParents(directory: string, sync: (parent: string) => Promise<void>): Promise<void> {
  for (const parent of newParentsOf(directory)) await sync(parent);
}

/** Yields the directories that `syncNewParents` syncs. The caller must sync each one before it asks for the next. */
export function* newParentsOf(directory: string): Generator<string> {
  for (let path = resolve(directory); path !== dirname(path); path = dirname(path)) {
    if (!unsynced.has(path)) continue;
    yield dirname(path);
    unsynced.delete(path);
  }
}
