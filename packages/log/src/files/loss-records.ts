/**
 * Stores the losses of a log in its file `missing`, so that readers are still told about them after a restart. The file
 * begins with a hash of its content (16 bytes), and `loss-format.ts` describes the rest.
 *
 * The missing events are also in the log's file `lost`, which older versions read. If one of the two files is damaged,
 * the other file still names the events. Only their period is unknown without the file `missing`.
 *
 * `Absences` owns one instance. Each list has at most `MAX_LOSSES` entries.
 */
import { DecodeError, LazySet } from "@meshwork/base";
import { type Disk, withFile } from "../disk/disk.js";
import type { Position } from "../positions/position.js";
import { decodePosition } from "../positions/position-text.js";
import { HASH_BYTES, hashOf, type LogDisk } from "./log-file.js";
import {
  capped,
  decodeLosses,
  encodeLosses,
  hasEvents,
  joinLosses,
  type Loss,
  type LossLists,
  lossesWithout,
} from "./loss-format.js";

const MISSING = "missing";

export class LossRecords {
  readonly #disk: Disk & LogDisk;
  readonly #seen: Position;
  #lists: LossLists = { missing: [], accepted: [], reclaimed: [] };
  /** False while the file lacks a change. */
  isStored = true;
  /** Each listener is called after a list of losses has changed. The code that adds a listener must also remove it. */
  readonly listeners = new LazySet<() => void>();

  /** `seen` is the log's own position, which changes with the log. */
  constructor(disk: Disk & LogDisk, seen: Position) {
    this.#disk = disk;
    this.#seen = seen;
  }

  /** Loads the file. `names` lists the files of the log. Resolves with false if the file is absent or damaged. */
  async load(names: readonly string[]): Promise<boolean> {
    if (!names.includes(MISSING)) return false;
    const bytes = await withFile(this.#disk, MISSING, async (file) => file.read(0, await file.size()));
    const content = bytes.subarray(HASH_BYTES);
    this.isStored = false;
    if (!hashOf(content).equals(bytes.subarray(0, HASH_BYTES))) return false;
    try {
      this.#lists = decodeLosses(content, (position) => decodePosition(position, this.#disk.known, true));
    } catch (error) {
      if (error instanceof DecodeError) return false;
      throw error;
    }
    this.isStored = true;
    return true;
  }

  /** The losses, without the events that the log has received again or counts as deleted. */
  get missing(): readonly Loss[] {
    const { missing } = this.#lists;
    return missing.length === 0 ? missing : lossesWithout(missing, this.#seen);
  }

  get accepted(): readonly Loss[] {
    return this.#lists.accepted;
  }

  /** Returns those of the events that no list names yet. */
  unlisted(events: Position): Position {
    const { accepted, reclaimed } = this.#lists;
    return events.without(joinLosses([...this.missing, ...accepted, ...reclaimed]).events);
  }

  /**
   * Removes events that are on the disk from the lists. Call this before the log loses events, so that an event that
   * has come back and is lost again counts as a new loss.
   */
  forgetReturned(): void {
    const { accepted, reclaimed } = this.#lists;
    this.#lists = { missing: this.missing, accepted, reclaimed: lossesWithout(reclaimed, this.#seen) };
  }

  /** Adds the losses to a list. An event that is listed already keeps its entry. */
  add(kind: "missing" | "reclaimed", losses: readonly Loss[]): void {
    const added = losses.map((loss) => ({ ...loss, events: this.unlisted(loss.events) })).filter(hasEvents);
    if (added.length > 0) this.#change({ [kind]: capped([...this.#lists[kind], ...added]) });
  }

  accept(losses: readonly Loss[]): void {
    const added = lossesWithout(losses, joinLosses(this.accepted).events);
    if (added.length > 0) this.#change({ missing: this.missing, accepted: capped([...this.accepted, ...added]) });
  }

  #change(lists: Partial<LossLists>): void {
    this.#lists = { ...this.#lists, ...lists };
    this.isStored = false;
    this.announce();
  }

  /** Calls the listeners, after the log has finished its current change. */
  announce(): void {
    for (const listener of this.listeners) void Promise.resolve().then(listener);
  }

  /** Writes the file if it lacks a change. */
  async store(): Promise<void> {
    if (this.isStored) return;
    const lists = this.#lists;
    const content = encodeLosses(lists, Number.POSITIVE_INFINITY);
    await (await this.#disk.create(MISSING, Buffer.concat([hashOf(content), content]))).close();
    this.isStored = lists === this.#lists;
  }
}
