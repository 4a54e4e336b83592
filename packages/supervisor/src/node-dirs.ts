/**
 * Manages the data directories of the nodes, `<dataDir>/nodes/<name>.<number>` with mode 0700. In each directory, a
 * marker file names the supervisor that uses the directory, by pid and start time.
 *
 * Each directory contains a private key, so it is normally removed when the supervisor forgets the directory's node. If
 * the supervisor crashes, the directory is removed at the supervisor's next start. A directory is kept if it is
 * persistent (`lasts`), or if it contains stored events. The next node with the same `<name>` then reuses it. Only the
 * method `delete` removes a directory with events.
 *
 * Symbolic links, directories without a marker and directories of other running supervisors are left alone.
 */
import { randomBytes } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { attempt } from "@meshwork/base";
import { isRunning, ownMark, type ProcessMark, parseMark } from "@meshwork/telemetry/process";
import { SupervisorError } from "./errors.js";
import { hasEvents } from "./stored-events.js";
import { isSlot } from "./validate.js";

const MARKER = ".meshwork-node.json";

export class NodeDirs {
  readonly root: string;
  readonly #owner: ProcessMark;
  #counter = 0;

  constructor(dataDir: string) {
    this.root = join(resolve(dataDir), "nodes");
    this.#owner = ownMark();
    try {
      mkdirSync(resolve(dataDir), { recursive: true, mode: 0o700 });
      mkdirSync(this.root, { recursive: true, mode: 0o700 });
      if (!lstatSync(this.root).isDirectory()) throw new Error("it is a link, not a directory");
    } catch (cause) {
      throw dirError(this.root, cause);
    }
  }

  /**
   * Returns a data directory and a slot id for a new node. The slot id identifies the node even before it has a node
   * name. The directory is called `<name>.<number>`. If an earlier node has left such a directory, it is reused.
   */
  take(name: string, lasts: boolean): { readonly slot: string; readonly dataDir: string } {
    const pathOf = (number: number) => join(this.root, `${name}.${number}`);
    const numbers = this.#numbersOf(name);
    const left = numbers.find((number) => !isHeld(parseMark(markerOf(pathOf(number)))));
    const path = pathOf(left ?? (numbers.at(-1) ?? 0) + 1);
    try {
      // Create the parent directories too, because somebody may have removed them while the cluster runs.
      mkdirSync(path, { recursive: true, mode: 0o700 });
      writeFileSync(join(path, MARKER), JSON.stringify({ ...this.#owner, lasts }), { mode: 0o600 });
    } catch (cause) {
      throw dirError(path, cause);
    }
    this.#counter += 1;
    return { slot: `n${this.#counter}-${randomBytes(4).toString("hex")}`, dataDir: path };
  }

  /**
   * Deletes a node's data directory when the supervisor forgets the node. A directory that is persistent (`lasts`) or
   * contains events is kept instead, and becomes free for another node.
   */
  release(path: string, lasts: boolean): void {
    if (lasts || hasEvents(path)) rmSync(join(path, MARKER), { force: true });
    else this.delete(path);
  }

  /** Deletes the directory, even if it contains events. */
  delete(path: string): void {
    try {
      rmSync(path, { recursive: true, force: true, maxRetries: 3 });
    } catch (cause) {
      throw dirError(path, cause);
    }
  }

  /** Returns the numbers of the existing directories `<name>.<number>`, in ascending order. */
  #numbersOf(name: string): number[] {
    const entries = existsSync(this.root) ? readdirSync(this.root) : [];
    return entries
      .filter((entry) => entry.startsWith(`${name}.`))
      .map((entry) => entry.slice(name.length + 1))
      .filter((number) => /^[1-9]\d{0,8}$/.test(number))
      .map(Number)
      .sort((a, b) => a - b);
  }

  /**
   * Removes the directories that crashed launchers left, unless they are persistent or contain events. Returns the
   * names of the removed directories.
   */
  sweep(): string[] {
    const removed: string[] = [];
    for (const entry of readdirSync(this.root, { withFileTypes: true })) {
      const path = join(this.root, entry.name);
      const marker = entry.isDirectory() ? markerOf(path) : undefined;
      const owner = parseMark(marker);
      // Keep a directory that has no valid marker, belongs to a running launcher, or contains events.
      if (owner === undefined || isHeld(owner) || hasEvents(path)) continue;
      // Keep a directory if its marker file says that it is persistent (`lasts`). Older versions did not write that
      // field. Their temporary directories are recognised by a name of the form `n9-00000000`.
      if (marker?.lasts ?? !isSlot(entry.name)) continue;
      this.delete(path);
      removed.push(entry.name);
    }
    return removed;
  }

  /** Removes the directory `nodes`, if it is empty. */
  close(): void {
    try {
      rmdirSync(this.root);
    } catch {
      // Leave the directory if it is not empty. It may hold another launcher's nodes, or data that has to be kept.
    }
  }
}

/** Reads the directory's marker file. Returns undefined if it is missing or unreadable. */
function markerOf(path: string): { readonly lasts?: boolean } | undefined {
  const marker = join(path, MARKER);
  return attempt(() => (lstatSync(marker).isFile() ? JSON.parse(readFileSync(marker, "utf8")) : undefined));
}

const isHeld = (owner: ProcessMark | undefined): boolean => owner !== undefined && isRunning(owner);

function dirError(path: string, cause: unknown): SupervisorError {
  return new SupervisorError("MESH_E_NODES_DIR", `${path}: ${cause instanceof Error ? cause.message : cause}`, {
    cause,
  });
}
