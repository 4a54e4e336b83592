/**
 * A leaf has no directory, so this class provides the member list that the package `@meshwork/events` needs. The list
 * holds the leaf itself and the keepers that the leaf may currently use.
 *
 * `Leaf` owns this object, which lists at most `LEAF_LIMITS.keepers` keepers. Code that adds a listener for changes of
 * the list must also remove that listener.
 */

import { MeshError } from "@meshwork/base";
import type { EventsHost } from "@meshwork/events";
import { type DirectoryChange, type DirectoryEntry, type NodeRecord, toName } from "@meshwork/protocol";
import type { NodeDirectory } from "../api/types.js";
import { matchesFilter } from "../directory/remote-directory.js";
import { deadlineOf, promiseWithin, type TimeLimit } from "../timers/shared-timer.js";
import type { LeafParts } from "./leaf-parts.js";
import { entryOfRecord } from "./proofs.js";

type Members = EventsHost["members"];

export class LeafMembers implements Members {
  /** The keepers that the leaf may use, starting with its home. */
  keepers: readonly DirectoryEntry[] = [];
  readonly #parts: LeafParts;
  readonly #listeners = new Set<(change: DirectoryChange) => void>();
  #isKnown = false;
  #isStopped = false;

  constructor(parts: LeafParts) {
    this.#parts = parts;
  }

  set(records: readonly NodeRecord[], isKnown: boolean): void {
    const isSame =
      records.length === this.keepers.length && records.every((each, at) => each === this.keepers[at]!.record);
    if (isSame && isKnown === this.#isKnown) return;
    this.keepers = records.map(entryOfRecord);
    this.#isKnown = isKnown;
    this.#notify();
  }

  #notify(): void {
    for (const listener of [...this.#listeners]) listener({ kind: "lagged", missed: 0, atMs: performance.now() });
  }

  /** Resolves with the home as soon as the leaf has one. */
  home(limit: TimeLimit): Promise<DirectoryEntry> {
    let stopListening = () => {};
    return promiseWithin<DirectoryEntry>(
      deadlineOf(limit),
      "this leaf has found no home",
      (resolve, reject) => {
        const check = () => {
          if (this.#isStopped) reject(new MeshError("MESH_E_CLOSED", this.#parts.name));
          else if (this.keepers.length > 0) resolve(this.keepers[0]!);
        };
        stopListening = this.onChange(check);
        check();
      },
      () => stopListening(),
    );
  }

  /**
   * Returns the directory in which `node.joined()` looks for members on a leaf. It lists only keepers, because a leaf
   * is not told about other members.
   */
  asDirectory(): Pick<NodeDirectory, "entries" | "onChange"> {
    return {
      entries: ({ type, tags } = {}) =>
        this.keepers.filter(({ record }) => matchesFilter(record, { type: type && toName(type), tags })),
      onChange: (listener) => this.onChange(listener),
    };
  }

  byId(id: string): DirectoryEntry | undefined {
    return this.keepers.find((keeper) => keeper.id === id) ?? this.#parts.directories.byId(id);
  }

  entries(): readonly DirectoryEntry[] {
    return [...this.keepers, ...this.#parts.directories.entries()];
  }

  onChange(listener: (change: DirectoryChange) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  readonly knows = (): boolean => this.#isKnown;
  readonly hasDeparted = (): boolean => false;
  readonly isAloneIn = (): boolean => false;
  readonly setServesGroups = (): void => {};

  async findKeepers(mesh: string): Promise<never> {
    throw new MeshError("MESH_E_LEAF", `it reaches only its own mesh, and not ${mesh}`);
  }

  stop(): void {
    this.#isStopped = true;
    this.#notify();
  }
}
