/**
 * The lower bound of a log's end lists events that were safely on the disk. It is stored outside the log's folder. If
 * the log opens without some of these events, the disk has lost them. An incomplete batch beyond the bound is a write
 * that a crash has interrupted.
 *
 * 1. The bound may lag behind the log, but is never ahead of it. It names only events that are already synced.
 * 2. The bound itself is not synced. A power failure leaves an older bound, or a damaged one, which counts as none.
 * 3. The bound is exact after `close`. Until then, the log's own writes earn the credit for writing the bound, so that
 *    the bound adds only a few percent to the wear of a flash card.
 *
 *   offset  bytes  field
 *        0     16  hash of the rest
 *       16      4  length of the whole record; the file may continue with the rest of an older record
 *       20      6  sequence number of the log's newest file
 *       26      6  size of that file
 *       32      4  length of the first position
 *       36   rest  the position `events`, then the position `deleted`
 */
import { type Clock, DecodeError } from "@meshwork/base";
import { isDiskFault } from "../disk/bad-sectors.js";
import { type BufferingDisk, type Disk, withFile } from "../disk/disk.js";
import type { Position } from "../positions/position.js";
import { decodePosition, encodePosition } from "../positions/position-text.js";
import { HASH_BYTES, hashOf } from "./log-file.js";

const FIXED_BYTES = 36;

export interface EndBound {
  /** The events that the log has seen, and the events that it has recorded as missing. */
  readonly events: Position;
  /** The events that the log has deleted on purpose. */
  readonly deleted: Position;
  /** The sequence number of the log's newest file. */
  readonly sequence: number;
  /** The size of the log's newest file. */
  readonly size: number;
}

/** Where the bound of a log is stored. */
export interface BoundFile {
  readonly disk: Pick<Disk, "open">;
  readonly name: string;
}

export interface BoundOptions extends BoundFile {
  readonly disk: BufferingDisk;
  /** If true, the bound is written less often. */
  readonly sparesDisk?: boolean;
  /** Syncs what an earlier process has written to the log. That process may have deferred its syncs. */
  readonly syncLog?: () => Promise<void>;
  /** Resolves when the log's appends so far are synced, but causes no sync. Present only if syncs are deferred. */
  readonly whenSynced?: (() => Promise<void>) | undefined;
}

/**
 * The folder of a data directory that holds the bounds. It is outside `topics`, so that the bounds remain if that whole
 * folder is lost. The bound of the log in `topics/shop/sales` is `ends/shop/sales.end`.
 */
export const BOUNDS_FOLDER = "ends";

/** Returns the place of a topic's bound below the data directory. `key` is a path such as `shop/sales`. */
export function boundPlaceOf(key: string): { readonly folder: string; readonly name: string } {
  const slash = key.lastIndexOf("/");
  return { folder: `${BOUNDS_FOLDER}/${key.slice(0, slash)}`, name: `${key.slice(slash + 1)}.end` };
}

/** Returns the names in a folder of bounds as they appear below `topics`, that is, without the bounds' suffix. */
export const boundedNames = (names: readonly string[]): string[] => names.map((name) => name.replace(/\.end$/, ""));

const BOUND_PATH = new RegExp(`^(.*/)?${BOUNDS_FOLDER}/([^/@]+/(?:@[^/]+/)?[^/]+)\\.end$`);

/** Returns the folder of the log whose bound has this path, with a final slash, or undefined for any other file. */
export const logFolderOfBound = (path: string): string | undefined =>
  BOUND_PATH.test(path) ? path.replace(BOUND_PATH, "$1topics/$2/") : undefined;

export function encodeBound({ events, deleted, sequence, size }: EndBound): Buffer {
  const [first, second] = [events, deleted].map((each) => encodePosition(each, Number.POSITIVE_INFINITY));
  const bytes = Buffer.concat([Buffer.alloc(FIXED_BYTES), first!, second!]);
  bytes.writeUInt32BE(bytes.length, 16);
  bytes.writeUIntBE(sequence, 20, 6);
  bytes.writeUIntBE(size, 26, 6);
  bytes.writeUInt32BE(first!.length, 32);
  hashOfRest(bytes).copy(bytes);
  return bytes;
}

/** Returns undefined if the bytes are damaged. */
export function decodeBound(file: Buffer): EndBound | undefined {
  if (file.length < FIXED_BYTES) return undefined;
  const bytes = file.subarray(0, Math.max(FIXED_BYTES, file.readUInt32BE(16)));
  if (!hashOfRest(bytes).equals(bytes.subarray(0, HASH_BYTES))) return undefined;
  const second = FIXED_BYTES + bytes.readUInt32BE(32);
  try {
    const events = decodePosition(bytes.subarray(FIXED_BYTES, second), undefined, true);
    const deleted = decodePosition(bytes.subarray(second), undefined, true);
    return { events, deleted, sequence: bytes.readUIntBE(20, 6), size: bytes.readUIntBE(26, 6) };
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

const hashOfRest = (bytes: Buffer): Buffer => hashOf(bytes.subarray(HASH_BYTES));
/** Returns the hash of an encoded bound as a string, because a small buffer would keep its pool of 8 KiB in memory. */
const hashIn = (bytes: Buffer): string => bytes.toString("hex", 0, HASH_BYTES);

const readWhole = ({ disk, name }: BoundFile): Promise<Buffer> =>
  withFile(disk, name, async (file) => file.read(0, await file.size()));

/** Resolves with undefined if the bound is absent or damaged. Rejects if the disk cannot read it. */
export async function readBound(file: BoundFile): Promise<EndBound | undefined> {
  try {
    return decodeBound(await readWhole(file));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

/**
 * Whether the bound describes another log. A version of meshwork that knows no bounds may have deleted the topic, and
 * begun a new log in its place. That log has events, but none of the bound's events.
 */
export const isForeign = ({ events }: EndBound, seen: Position): boolean =>
  seen.count > 0 && events.count > 0 && events.without(seen).count === events.count;

/**
 * `credit` is the number of writes of the bound that a log can save up, and has when it opens. Each write of the log
 * earns `earned`. Without credit, the bound is written `lagMs` after its last write.
 *
 * On ext4, writing the bound adds one block to the next commit of the journal, and one block to the next writeback.
 * An append that is synced costs at least four blocks.
 */
const USUAL = { credit: 8, earned: 1 / 64, lagMs: 60_000 };
const SPARING = { credit: 1, earned: 1 / 32, lagMs: 15 * 60_000 };
const MAX_CREDIT = 8;
/** A write of the log with this many events earns one write of the bound. */
const MANY_EVENTS = 512;
/** A burst of appends counts as ended after this time. */
const PAUSE_MS = 20;
/** The shortest time between two writes of the bound during a burst. */
const BURST_LAG_MS = 250;
/** A bound with many writers is large. It costs one credit for each block. */
const BLOCK_BYTES = 4096;

/** Keeps the bound of one log up to date. `LogFiles` owns this object, which holds one timer, and calls `close`. */
export class BoundWriter {
  readonly #options: BoundOptions;
  readonly #clock: Clock;
  readonly #current: () => EndBound | undefined;
  readonly #pace: typeof USUAL;
  #credit: number;
  #price = 1;
  #isBehind = false;
  #changedAtMs = 0;
  #writtenAtMs = Number.NEGATIVE_INFINITY;
  #timer: { readonly atMs: number; readonly cancel: () => void } | undefined;
  #writing: Promise<void> | undefined;
  /** The hash of the bound that is in the file. */
  #stored: string | undefined;
  #isClosed = false;

  /** `current` returns the log's present end, or undefined if the log has no file. */
  constructor(options: BoundOptions, clock: Clock, current: () => EndBound | undefined) {
    this.#options = options;
    this.#clock = clock;
    this.#current = current;
    this.#pace = options.sparesDisk ? SPARING : USUAL;
    this.#credit = options.whenSynced === undefined ? this.#pace.credit : 0;
  }

  /** Call this when the log has opened. `stored` is the bound that the log has found, which a log without files removes. */
  async begin(stored: EndBound | undefined): Promise<void> {
    const { disk, name, syncLog } = this.#options;
    const bound = this.#current();
    this.#stored = stored && hashIn(encodeBound(stored));
    try {
      if (bound === undefined) return void (stored && (await disk.remove(name)));
      if (this.#stored === hashIn(encodeBound(bound))) return;
      await syncLog?.();
      this.hurry();
    } catch {
      // The log must open on a read-only disk too.
    }
  }

  /** Call this after each write of the log, with the number of its events. */
  wrote(events: number): void {
    // A write whose sync is deferred costs the disk too little to earn anything.
    if (this.#options.whenSynced === undefined)
      this.#credit = Math.min(
        MAX_CREDIT,
        this.#credit + Math.max(this.#pace.earned, events / MANY_EVENTS) / this.#price,
      );
    this.#isBehind = true;
    this.#changedAtMs = this.#clock.nowMs();
    this.#decide();
  }

  /** Writes the bound without waiting for credit. Call this after rare changes, such as a new file. */
  hurry(): void {
    this.#isBehind = true;
    this.#writtenAtMs = Number.NEGATIVE_INFINITY;
    this.#decide();
  }

  /** The last credit is saved for the end of a burst, where it makes the bound exact. */
  get #dueMs(): number {
    const latestMs = this.#writtenAtMs + (this.#credit >= 2 ? BURST_LAG_MS : this.#pace.lagMs * this.#price);
    return this.#credit >= 1 ? Math.min(latestMs, this.#changedAtMs + PAUSE_MS) : latestMs;
  }

  #decide(): void {
    if (!this.#isBehind || this.#writing !== undefined || this.#isClosed) return;
    const [atMs, nowMs] = [this.#dueMs, this.#clock.nowMs()];
    if (atMs > nowMs && this.#timer !== undefined && this.#timer.atMs <= atMs) return;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (atMs > nowMs) {
      const cancel = this.#clock.after(Math.ceil(atMs - nowMs), () => {
        this.#timer = undefined;
        this.#decide();
      });
      this.#timer = { atMs, cancel };
      return;
    }
    if (atMs > Number.NEGATIVE_INFINITY) this.#credit = Math.max(0, this.#credit - 1);
    this.#writing = this.#write().then(() => {
      this.#writing = undefined;
      this.#decide();
    });
  }

  /** Ignores a failure, because the older bound is still a lower bound. The next change of the log tries again. */
  async #write(): Promise<void> {
    this.#isBehind = false;
    this.#writtenAtMs = this.#clock.nowMs();
    const bound = this.#current();
    if (bound === undefined) return;
    const { disk, name, whenSynced } = this.#options;
    const bytes = encodeBound(bound);
    this.#price = Math.ceil(bytes.length / BLOCK_BYTES);
    const hash = hashIn(bytes);
    if (this.#stored === hash) return;
    try {
      await whenSynced?.();
      await withFile({ open: () => disk.openBuffered(name) }, name, (file) => file.write(bytes, 0)).catch(
        async (error) => {
          if ((error as NodeJS.ErrnoException).code !== "ENOENT" && !isDiskFault(error)) throw error;
          await (await disk.create(name, bytes)).close();
        },
      );
      this.#stored = hash;
    } catch {
      this.#stored = undefined;
    }
  }

  /** Writes the exact bound. Call this after the log's last file is closed. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    await this.#writing;
    // The file may have been damaged since its last write.
    const bytes = await readWhole(this.#options).catch(() => undefined);
    if (bytes !== undefined && decodeBound(bytes) === undefined) this.#stored = undefined;
    await this.#write();
  }
}
