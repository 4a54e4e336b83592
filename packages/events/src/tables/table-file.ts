/**
 * Caches a table on the disk, so that it is there before the network is. Each line holds a change, or the position up
 * to which the table has read its topic. If a line is damaged, the position no longer counts, and the table reads the
 * whole topic again.
 *
 * Owner: a TableView, which ends it with `close`. Bounds: the changes of `FLUSH_MS` in memory, and on the disk 1.5
 * times the table plus 1 MiB.
 */
import type { Folder } from "@meshwork/log";
import type { HostClock } from "../host.js";
import { checkedLine, parseCheckedLine } from "../state/checked-line.js";

const FLUSH_MS = 100;
/** The position is written only at this interval, because it is long if the topic has many writers. */
const POSITION_MS = 5_000;
const SPARE_BYTES = 1024 * 1024;

/** A change without `value` deletes its key. */
export interface Change {
  readonly key: string;
  readonly changedAtMs: number;
  /** The id of the event. */
  readonly id: string;
  readonly value?: unknown;
  /** Set if the value's JSON would differ from the text that was stored (`json-text.ts`). */
  readonly text?: string;
}

interface Progress {
  readonly position: string;
  /** Whether the table has once caught up with the mesh. Until then, it may lack the values of other nodes. */
  readonly isComplete: boolean;
  /** The id of a keeper whose limit has deleted events that the table lacks. */
  readonly missedAt?: string | undefined;
}

export interface StoredTable {
  readonly changes: readonly Change[];
  /** Undefined if the table has read nothing yet, or if a line is damaged. */
  readonly position: string | undefined;
  /** Whether the table has once caught up. It stays true if a line is damaged. */
  readonly wasComplete: boolean;
  readonly missedAt: string | undefined;
}

export interface TableFileOptions {
  readonly folder: Folder;
  readonly name: string;
  readonly clock: HostClock;
  /** Returns about how large a file with only the winning changes would be. */
  readonly bytes: () => number;
  /** Returns the winning change of each key. */
  readonly changes: () => readonly Change[];
}

export class TableFile {
  readonly #options: TableFileOptions;
  #bytes = 0;
  /** The file is incomplete or damaged, so it is rewritten with the next position. */
  #isStale = true;
  #isDiscarded = false;
  #waiting: Change[] = [];
  #progress: Progress | undefined;
  #progressAtMs = Number.NEGATIVE_INFINITY;
  #cancelFlush: (() => void) | undefined;
  #writing: Promise<void> = Promise.resolve();

  constructor(options: TableFileOptions) {
    this.#options = options;
  }

  /** Resolves with an empty table if there is no file. */
  async read(): Promise<StoredTable> {
    const { folder, name } = this.#options;
    const text = await folder.readText(name).catch(() => "");
    const changes: Change[] = [];
    let position: string | undefined;
    let wasComplete = false;
    let missedAt: string | undefined;
    let isDamaged = false;
    for (const line of text.split("\n")) {
      if (line === "") continue;
      const found = parseCheckedLine<Change | Progress>(line);
      if (found === undefined) isDamaged = true;
      else if ("position" in found) {
        position = found.position;
        missedAt = found.missedAt;
        wasComplete ||= found.isComplete;
      } else changes.push(found.text === undefined ? found : { ...found, value: JSON.parse(found.text) });
    }
    this.#bytes = text.length;
    this.#isStale = isDamaged || text === "";
    return { changes, position: isDamaged ? undefined : position, wasComplete, missedAt };
  }

  addChange(change: Change): void {
    this.#waiting.push(change);
    this.#scheduleFlush();
  }

  /** Call this after all changes up to the position were added. */
  setProgress(progress: Progress): void {
    this.#progress = progress;
    this.#scheduleFlush();
  }

  #scheduleFlush(): void {
    this.#cancelFlush ??= this.#options.clock.inBackground(FLUSH_MS, () => this.#flush(false));
  }

  /** Removes the file, because the table has failed. */
  discard(): void {
    const { folder, name } = this.#options;
    this.#isDiscarded = true;
    this.#writing = this.#writing.then(() => folder.remove(name)).catch(() => {});
  }

  #flush(isLast: boolean): void {
    this.#cancelFlush?.();
    this.#cancelFlush = undefined;
    const nowMs = this.#options.clock.nowMs();
    const changes = this.#waiting;
    this.#waiting = [];
    const isDue = isLast || nowMs - this.#progressAtMs >= POSITION_MS;
    const progress = isDue ? this.#progress : undefined;
    if (isDue) this.#progress = undefined;
    if (progress !== undefined) this.#progressAtMs = nowMs;
    this.#writing = this.#writing
      .then(() => this.#write(changes, progress))
      .catch(() => {
        // The disk may be full. The file now lacks these changes.
        this.#isStale = true;
      });
  }

  async #write(changes: readonly Change[], progress: Progress | undefined): Promise<void> {
    const { folder, name, ...table } = this.#options;
    if (this.#isDiscarded || (changes.length === 0 && progress === undefined)) return;
    if (this.#isStale || this.#bytes > 1.5 * table.bytes() + SPARE_BYTES) {
      // A new file needs a position, so the rewrite waits for the next one.
      if (progress === undefined) return;
      const text = [...table.changes(), progress].map(checkedLine).join("");
      await folder.replaceText(name, text);
      this.#bytes = text.length;
      this.#isStale = false;
      return;
    }
    const text = [...changes, ...(progress === undefined ? [] : [progress])].map(checkedLine).join("");
    await folder.appendText(name, text);
    this.#bytes += text.length;
  }

  async close(): Promise<void> {
    this.#flush(true);
    await this.#writing;
  }
}
