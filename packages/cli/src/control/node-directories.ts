/** Finds the data directories of the nodes on this machine. */
import { type Dirent, existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { attempt } from "@meshwork/base";
import { lockOwner } from "@meshwork/node";

/**
 * Returns the data directories below a root such as `./.mesh`. `mesh node` puts them directly in the root, and `mesh
 * up` in its folder `nodes`.
 */
export const directoriesOfNodes = (root: string): string[] => [
  ...subdirectories(root),
  ...subdirectories(join(root, "nodes")),
];

/** Returns the paths of the subdirectories, sorted by name. The list is empty if `root` cannot be read. */
export const subdirectories = (root: string): string[] =>
  entriesOf(root)
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(root, name))
    .sort();

/** Returns the directory's entries, or an empty list if it cannot be read. */
export const entriesOf = (directory: string): Dirent[] =>
  attempt(() => readdirSync(directory, { withFileTypes: true })) ?? [];

/** Whether a node runs in this directory. */
export const isInUse = (dataDir: string): boolean => attempt(() => lockOwner(dataDir)) !== undefined;

/** Whether a node has run in this directory. A node whose key is stored elsewhere has only `generation.json`. */
export const hasIdentity = (dataDir: string): boolean =>
  ["identity.json", "identity.json.copy", "generation.json"].some((name) => existsSync(join(dataDir, name)));
