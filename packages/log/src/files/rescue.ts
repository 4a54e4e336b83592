/**
 * Gets events back from files that had read errors. The log counts such events as missing, but their bytes may be
 * intact. When the disk reads them again, the log appends them anew, as if another node had sent them.
 *
 * 1. Each such file has a marker, such as `0000000001.log.unread`, so that the attempts continue after a restart. The
 *    marker is stored before the header of a new file leaves the events out.
 * 2. If the end of the log is unreadable, it may hide events of this node that the log knows nothing about. The marker
 *    holds the highest possible count. If the end stays unreadable, the log skips that many numbers.
 *
 * `LogFiles` owns this object and calls `close`. It holds one timer, and one entry for each file with read errors.
 */
import { backOffMs, type Clock, LazyMap } from "@meshwork/base";
import type { BadSectors } from "../disk/bad-sectors.js";
import { type Disk, withFile } from "../disk/disk.js";

const MARKER = ".unread";
const FIRST_RETRY_MS = 1_000;
const LAST_RETRY_MS = 60_000;
/** A read error counts as permanent after this time. The attempts go on all the same. */
const PERMANENT_MS = 60_000;

/** The parts of `LogFiles` that a rescue needs. */
export interface RescuedLog {
  /** Runs `work` after the queued scans of damaged files, and before any later scan. */
  betweenScans(work: () => Promise<void>): Promise<void>;
  /** Appends the batches of this file that the log lacks. */
  restoreFrom(name: string): Promise<unknown>;
  /** Counts this many further events of this node as lost. `isWriting` means that the node is about to append. */
  skipNumbers(count: number, name: string, isWriting: boolean): Promise<void>;
}

interface Entry {
  readonly sinceMs: number;
  hidden: number;
  /** Whether the marker on the disk matches this entry. */
  isMarked: boolean;
  /** Whether the file may have readable batches that the log lacks. */
  mayHaveEvents: boolean;
}

export class Rescue {
  readonly #disk: Disk;
  readonly #sectors: BadSectors;
  readonly #clock: Clock;
  readonly #log: RescuedLog;
  readonly #entries = new LazyMap<string, Entry>();
  #retries = 0;
  #cancel: (() => void) | undefined;
  #isClosed = false;

  constructor(options: { disk: Disk; sectors: BadSectors; clock: Clock }, log: RescuedLog) {
    this.#disk = options.disk;
    this.#sectors = options.sectors;
    this.#clock = options.clock;
    this.#log = log;
  }

  /** Reads the markers that earlier processes have left. */
  async load(): Promise<void> {
    for (const marker of await this.#disk.list()) {
      if (!marker.endsWith(MARKER)) continue;
      const text = await withFile(this.#disk, marker, (file) => file.read(0, 16));
      const entry = this.#entryOf(marker.slice(0, -MARKER.length));
      Object.assign(entry, { hidden: Number(/^\d{1,10}$/.exec(`${text}`) ?? 0), isMarked: true, mayHaveEvents: true });
    }
  }

  #entryOf(name: string): Entry {
    const entry = this.#entries.get(name) ?? {
      sinceMs: this.#clock.nowMs(),
      hidden: 0,
      isMarked: false,
      mayHaveEvents: false,
    };
    this.#entries.set(name, entry);
    return entry;
  }

  /**
   * Call this when a file has had a read error. `hidden` is the number of unknown events that the error may hide. With
   * `hasEvents`, the file has readable events that the log lacks.
   */
  add(name: string, hidden = 0, hasEvents = false): void {
    const entry = this.#entryOf(name);
    entry.mayHaveEvents ||= hasEvents;
    if (hidden > entry.hidden) Object.assign(entry, { hidden, isMarked: false });
  }

  /** Whether this node may have written events that the log knows nothing about. */
  get hidesEvents(): boolean {
    return this.#entries.size > 0 && [...this.#entries.values()].some(({ hidden }) => hidden > 0);
  }

  /** Says whether a file has read errors, and whether they count as permanent. */
  errorsOf(name: string): "recent" | "permanent" | undefined {
    const entry = this.#entries.get(name);
    return entry && (this.#clock.nowMs() - entry.sinceMs < PERMANENT_MS ? "recent" : "permanent");
  }

  get hasRecentErrors(): boolean {
    return [...this.#entries.keys()].some((name) => this.errorsOf(name) === "recent");
  }

  /** Stores the markers that are not on the disk yet. */
  async mark(): Promise<void> {
    for (const [name, entry] of this.#entries) {
      if (entry.isMarked) continue;
      await (await this.#disk.create(name + MARKER, Buffer.from(`${entry.hidden}`))).close();
      entry.isMarked = true;
    }
  }

  /** Call this when the log has opened. Gets the events back that are readable now. */
  async resume(): Promise<void> {
    if ([...this.#entries.values()].some(({ mayHaveEvents }) => mayHaveEvents)) await this.attempt();
    this.schedule();
  }

  /** Makes sure that an attempt follows soon. */
  schedule(): void {
    if (this.#entries.size === 0) this.#retries = 0;
    if (this.#entries.size === 0 || this.#cancel !== undefined || this.#isClosed) return;
    this.#cancel = this.#clock.after(backOffMs(FIRST_RETRY_MS, LAST_RETRY_MS, this.#retries), () => {
      this.#cancel = undefined;
      this.#retries++;
      void this.attempt();
    });
  }

  /**
   * Tries to read the files again. With `needsNumbers`, the caller is about to number new events, so the log skips the
   * numbers that are still hidden afterwards. Never rejects.
   */
  async attempt(needsNumbers = false): Promise<void> {
    if (this.#entries.size === 0) return;
    await this.#log.betweenScans(async () => {
      for (const [name, entry] of this.#isClosed ? [] : [...this.#entries]) {
        // After a failure, the entry stays for the next attempt.
        await this.#rescue(name, entry).catch(() => {});
        if (this.#isClosed || entry.hidden === 0 || !(needsNumbers || this.errorsOf(name) === "permanent")) continue;
        const { hidden } = entry;
        await this.#log.skipNumbers(hidden, name, needsNumbers);
        Object.assign(entry, { hidden: 0, isMarked: false });
      }
      if (!this.#isClosed) await this.mark().catch(() => {});
    });
    this.schedule();
  }

  async #rescue(name: string, entry: Entry): Promise<void> {
    try {
      if (await this.#sectors.retry(name)) entry.mayHaveEvents = true;
      if (entry.mayHaveEvents) await this.#log.restoreFrom(name);
      entry.mayHaveEvents = false;
      if (this.#sectors.has(name)) return;
      entry.hidden = 0;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      this.#sectors.forget(name);
      if (entry.hidden > 0) return;
    }
    this.#entries.delete(name);
    await this.#disk.remove(name + MARKER);
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel?.();
  }
}
