/**
 * Combines the directories of all meshes that a node takes part in. The node uses this class to resolve names, select
 * targets and watch for changes. The membership protocol updates the directories, and reports each change by calling
 * `changed`. This class owns the listeners and the index of names.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { MeshError, type Problems } from "@meshwork/base";
import { describe, textOf } from "@meshwork/events/values";
import {
  type Departure,
  type Directory,
  type DirectoryChange,
  type DirectoryEntry,
  type Named,
  NameIndex,
  toName,
} from "@meshwork/protocol";
import type { DirectoryFilter, NodeDirectory, Target } from "../api/types.js";
import { BoundedChannel } from "../limits/bounded-channel.js";
import { NODE_PROBLEMS } from "../problem-table.js";
import { checkFunction, checkTarget } from "../values/arguments.js";
import { inOwnScope } from "../values/own-scope.js";
import { hasTags } from "./remote-directory.js";

type Selection = Exclude<Target, string>;

/** The maximum number of directory changes that are queued for each `for await` loop over `changes()`. */
const MAX_QUEUED_CHANGES = 1_024;
const MAX_LISTENERS = 256;

export class Directories implements NodeDirectory {
  readonly #node: string;
  readonly #self: string;
  readonly #problems: Problems;
  /** The node's own mesh. */
  readonly #mesh: string;
  readonly #byMesh: ReadonlyMap<string, Directory>;
  #names = new NameIndex<Named>();
  readonly #listeners = new Set<(change: DirectoryChange) => void>();
  readonly #channels = new Set<BoundedChannel<DirectoryChange>>();
  readonly #inOwnContext = AsyncLocalStorage.snapshot();
  #stopped = false;

  /** `node` is the node's name, for warnings. `byMesh` must start with the node's own mesh. */
  constructor(node: string, self: string, byMesh: ReadonlyMap<string, Directory>, problems: Problems) {
    this.#problems = problems;
    this.#node = node;
    this.#self = self;
    this.#byMesh = byMesh;
    [this.#mesh = ""] = byMesh.keys();
  }

  /** Ends all loops over changes. Loops that start later end at once. */
  stop(): void {
    this.#stopped = true;
    for (const channel of [...this.#channels]) channel.end();
    this.#listeners.clear();
  }

  of(mesh: string): Directory | undefined {
    return this.#byMesh.get(mesh);
  }

  /** Updates the index of names and notifies the listeners. To be called after each change of a directory. */
  changed(change: DirectoryChange): void {
    this.#index(change);
    // A program's call such as `setTags` changes the directory synchronously. Switch to the node's own async context,
    // so that the listeners do not inherit the context of that call.
    if (this.#listeners.size > 0)
      this.#inOwnContext(() => {
        for (const listener of this.#listeners)
          void inOwnScope(() => notify(this.#problems, this.#node, listener, change));
      });
    for (const channel of this.#channels) channel.push(change);
  }

  /**
   * Updates the index of names. Without the index, sending a message to a name would require a search through all
   * members.
   */
  #index(change: DirectoryChange): void {
    if (change.kind === "joined" || change.kind === "updated") this.#names.add(change.entry);
    else if (change.kind === "left" || change.kind === "dead" || change.kind === "expired")
      this.#names.remove(change.entry.mesh, change.entry.id);
    else if (change.kind === "lagged") {
      // Some changes of the directory were not reported, so rebuild the index of names from all entries.
      this.#names = new NameIndex<Named>();
      for (const entry of this.entries()) this.#names.add(entry);
    }
  }

  entries(given?: DirectoryFilter): readonly DirectoryEntry[] {
    const filter = withNames(given);
    const found: DirectoryEntry[] = [];
    for (const directory of this.#chosen(filter))
      for (const entry of directory.entries()) if (matches(entry, filter)) found.push(entry);
    return found;
  }

  departed(given?: DirectoryFilter): readonly Departure[] {
    const filter = withNames(given);
    const found: Departure[] = [];
    for (const directory of this.#chosen(filter))
      for (const departure of directory.departed())
        if (filter?.type === undefined || departure.entry.type === filter.type) found.push(departure);
    return found.sort((a, b) => b.sinceMs - a.sinceMs);
  }

  *#chosen(filter: DirectoryFilter | undefined): IterableIterator<Directory> {
    for (const [mesh, directory] of this.#byMesh)
      if (filter?.mesh === undefined || filter.mesh === mesh) yield directory;
  }

  get size(): number {
    let size = 0;
    for (const directory of this.#byMesh.values()) size += directory.size;
    return size;
  }

  byId(id: string): DirectoryEntry | undefined {
    for (const directory of this.#byMesh.values()) {
      const entry = directory.get(id);
      if (entry !== undefined) return entry;
    }
    return undefined;
  }

  /** Whether the id belonged to a member that died, left or expired. */
  hasDeparted(id: string): boolean {
    return [...this.#byMesh.values()].some((directory) => directory.tombstoneOf(id) !== undefined);
  }

  /** Returns the generation in which the member has left, or undefined if it has not said goodbye. */
  goodbyeOf(id: string): number | undefined {
    const tombstones = [...this.#byMesh.values()].map((directory) => directory.tombstoneOf(id));
    return tombstones.find((tombstone) => tombstone?.state === "left")?.generation;
  }

  resolve(name: string): DirectoryEntry {
    const { mesh, id } = this.#names.resolve(name);
    const entry = this.#byMesh.get(mesh)?.get(id);
    if (entry === undefined) throw new MeshError("MESH_E_UNKNOWN_NAME", JSON.stringify(name));
    return entry;
  }

  /** Returns one live node for a target. */
  select(target: Target): DirectoryEntry {
    checkTarget(target);
    if (typeof target === "string") return this.resolve(target);
    if (target.id !== undefined) return this.resolve(target.id);
    const { mesh = this.#mesh, type, tags } = target;
    const found = this.pick(target);
    if (found !== undefined) return found;
    throw new MeshError("MESH_E_NO_CANDIDATE", describe({ mesh, type, ...(tags && { tags }) }));
  }

  /**
   * Picks a node that matches the selection and is not in `except`. This node itself is a candidate only with
   * `includeSelf`.
   */
  pick(selection: Selection, except?: ReadonlySet<string>): DirectoryEntry | undefined {
    const { mesh = this.#mesh, includeSelf, pick } = selection;
    const includesSelf = includeSelf === true && pick !== "others";
    const candidates = this.entries({ ...selection, mesh }).filter(
      ({ id }) => (includesSelf || id !== this.#self) && except?.has(id) !== true,
    );
    return pick === "least-loaded" ? leastLoaded(candidates) : oneOf(candidates);
  }

  changes(): AsyncIterableIterator<DirectoryChange> {
    const channel = new BoundedChannel<DirectoryChange>({
      max: MAX_QUEUED_CHANGES,
      lagged: (missed) => ({ kind: "lagged", missed, atMs: performance.now() }),
      onEnd: () => this.#channels.delete(channel),
    });
    this.#guardListeners();
    if (this.#stopped) channel.end();
    else this.#channels.add(channel);
    return channel;
  }

  onChange(listener: (change: DirectoryChange) => void): () => void {
    checkFunction("the listener", listener);
    this.#guardListeners();
    if (!this.#stopped) this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  sizes(): Record<string, number> {
    return { directoryListeners: this.#listeners.size + this.#channels.size };
  }

  #guardListeners(): void {
    if (this.#listeners.size + this.#channels.size >= MAX_LISTENERS) {
      throw new MeshError(
        "MESH_E_OVERLOADED",
        `the directory already has ${MAX_LISTENERS} listeners; remove some, or leave loops over changes()`,
      );
    }
  }
}

function withNames(filter: DirectoryFilter | undefined): DirectoryFilter | undefined {
  if (filter?.mesh === undefined && filter?.type === undefined) return filter;
  const { mesh, type } = filter;
  return {
    ...filter,
    ...(mesh !== undefined && { mesh: toName(mesh) }),
    ...(type !== undefined && { type: toName(type) }),
  };
}

function matches({ type, record }: DirectoryEntry, filter: DirectoryFilter | undefined): boolean {
  if (filter?.type !== undefined && filter.type !== type) return false;
  return hasTags(record.tags, filter?.tags);
}

/**
 * Calls a listener, and turns an exception or a rejection into a warning, so that the node and other listeners are
 * unaffected.
 */
async function notify(
  problems: Problems,
  node: string,
  listener: (change: DirectoryChange) => void,
  change: DirectoryChange,
): Promise<void> {
  try {
    await listener(change);
  } catch (error) {
    const failure = new MeshError("MESH_E_LISTENER_FAILED", `${node}: directory.onChange: ${textOf(error)}`);
    problems.raise(NODE_PROBLEMS["listener-failed"], `directory.onChange: ${textOf(error)}`, failure, {
      thrown: error,
    });
  }
}

const LOAD_ORDER = { idle: 0, normal: 1, high: 2, full: 3 } as const;

/**
 * Picks at random among the nodes with the lowest load class (`idle`, `normal`, `high` or `full`). Load figures can be
 * a minute old. If every caller picked the single least loaded node, that node would get all calls until its figures
 * were updated.
 */
function leastLoaded(candidates: readonly DirectoryEntry[]): DirectoryEntry | undefined {
  const least = Math.min(...candidates.map((entry) => LOAD_ORDER[entry.record.loadClass]));
  return oneOf(candidates.filter((entry) => LOAD_ORDER[entry.record.loadClass] === least));
}

const oneOf = (entries: readonly DirectoryEntry[]) => entries[Math.floor(Math.random() * entries.length)];

/** Whether this node has found no other member of the mesh. */
export const isAloneIn = (directories: Directories, mesh: string): boolean => (directories.of(mesh)?.size ?? 2) <= 1;
