/**
 * Makes a new change of a key win over changes that a wrong clock has dated in the future. All versions take the change
 * with the latest time (`isLaterChange`), so the new change gets a still later time in its label `changedAtMs`.
 *
 * 1. The log notes each key whose change is more than `AHEAD_MS` ahead when it is stored, or of which a keeper tells.
 * 2. A time can also turn out to be ahead afterwards. So the log searches its files before its first write, and
 *    after the clock was set back by more than `AHEAD_MS`.
 * 3. If this node's own changes are ahead and their keys are not all known, its changes of all keys get later times.
 * 4. An event that already has the label keeps it, because its author has chosen its place in the order.
 *
 * A `Log` owns the instance. A small file keeps the keys, because the events with the wrong times may be deleted.
 */
import { attempt } from "@meshwork/base";
import { decodeEvent, encodeEvent, keyOf, MAX_TIME_MS, quickLabelsIn } from "@meshwork/protocol";
import {
  type Batch,
  draftsOf,
  endOfEventAt,
  HEAD_BYTES,
  LENGTH_BYTES,
  labelledEventsOf,
  MAX_EVENT_BYTES,
} from "../batches/batch.js";
import { type OwnEvents, unpack } from "../batches/event-packer.js";
import { hashKey } from "../batches/key-hashes.js";
import { type LogFile, withLogFile } from "../files/log-file.js";
import type { LogFiles } from "../files/log-files.js";
import type { LogFilesOptions } from "../files/options.js";
import type { SmallFile } from "../stored/small-file.js";
import { ALL_KEYS, FutureKeys, futureKeysIn, type KeyCount } from "./future-keys.js";

/** Healthy clocks differ by less than this. */
const AHEAD_MS = 60_000;
/** Writes wait for a search, so it begins no further file after this many bytes. */
const SEARCHED_BYTES = 128 * 2 ** 20;
/** Until a key is known to be far ahead, a search reads only this much of the files to which no index points. */
const GUESSED_BYTES = 2 ** 20;
/** After a crash, a search finds the changes since the file was last written. */
const STORE_MS = 3_600_000;
const TELL_MS = 1_000;

export interface ChangeTimesOptions {
  readonly file: () => SmallFile;
  readonly count: KeyCount;
  /** Called when a change of the node `id` has lost against a time in the future. */
  readonly onOverruled: (id: string) => void;
  /** Called when writers have something new to be told. Calls are at least `TELL_MS` apart. */
  readonly onNews: () => void;
}

type OfLog = Pick<LogFilesOptions, "clock" | "now" | "guard"> & { readonly id: string };

export class ChangeTimes {
  readonly #options: ChangeTimesOptions;
  readonly #log: OfLog;
  readonly #files: LogFiles;
  readonly #keys: FutureKeys;
  /** The latest time of the batches whose keys may not be noted. It is infinite until the first search. */
  #unnotedMs = Number.POSITIVE_INFINITY;
  /** The time of this node's last batch. */
  #ownMs = Number.NEGATIVE_INFINITY;
  #searching: Promise<void> | undefined;
  #storedAtMs: number | undefined;
  #told = { version: 0, atMs: Number.NEGATIVE_INFINITY };
  #isClosed = false;

  constructor(options: ChangeTimesOptions, log: OfLog, files: LogFiles) {
    this.#options = options;
    this.#log = log;
    this.#files = files;
    this.#keys = new FutureKeys(log.clock, options.count);
    attempt(() => {
      const stored = options.file().read(({ keys }) => Buffer.from(keys as string, "base64"));
      if (stored === undefined) return;
      this.#storedAtMs = log.clock.nowMs();
      for (const [hash, timeMs] of futureKeysIn(stored)) this.#keys.raise(hash, timeMs);
    });
  }

  /** Whether some key has a time in the future. */
  get isAhead(): boolean {
    return this.#keys.size > 0 && this.#keys.latestMs + 1 >= this.#log.now();
  }

  /** Returns the earliest time with which a new change of the key wins over the noted changes. */
  earliestMsOf(key: string): number {
    return this.#keys.size === 0 ? 0 : Math.max(0, this.#keys.timeOf(hashKey(key)), this.#keys.timeOf(ALL_KEYS)) + 1;
  }

  /** Whether `dated` would leave new events as they are, so that they may be signed before their write. */
  leavesAlone(): boolean {
    const nowMs = this.#log.now();
    return !this.isAhead && this.#ownMs <= nowMs && this.#unnotedMs <= nowMs + AHEAD_MS;
  }

  /** Returns the events of a write with the labels that they need. Await `search` first. */
  dated(events: readonly OwnEvents[], beginsIncarnation: boolean): readonly OwnEvents[] {
    const nowMs = this.#log.now();
    // Between equal times, the later event wins only within one incarnation.
    if (beginsIncarnation) this.#keys.step();
    if (this.#ownMs + Number(beginsIncarnation) > nowMs) this.#keys.raise(ALL_KEYS, this.#ownMs);
    if (!this.isAhead) return events;
    const date = (event: Uint8Array): Uint8Array => {
      const key = keyOf(event);
      const changedAtMs = key === undefined ? 0 : this.earliestMsOf(key);
      const labels = changedAtMs > nowMs ? decodeEvent(event) : undefined;
      if (labels === undefined || labels.changedAtMs !== undefined) return event;
      const dated = encodeEvent({ ...labels, changedAtMs });
      return dated.length > MAX_EVENT_BYTES ? event : dated;
    };
    return events.map((part) => {
      if (part instanceof Uint8Array) return date(part);
      if (part.sealed !== undefined) return part;
      // Each draft keeps its events, because the Kafka port relies on where a batch begins.
      return { ...part, drafts: draftsOf(part.drafts.map((draft) => unpack({ ...part, drafts: [draft] }).map(date))) };
    });
  }

  /** Call this after each write. `incarnation` is that of this node's next event. */
  stored(batches: readonly Batch[], incarnation: string | undefined): void {
    const farMs = this.#log.now() + AHEAD_MS;
    for (const batch of batches) {
      const { id, timeMs } = batch;
      const isOwn = id === this.#log.id && batch.incarnation === incarnation;
      if (isOwn) this.#ownMs = timeMs;
      if (timeMs <= farMs || isOwn) this.#unnotedMs = Math.max(this.#unnotedMs, timeMs);
      // This node may use its own time again. A busy key would otherwise run away from the true time.
      if (this.#note(batch, farMs, isOwn ? -1 : 0)) this.#options.onOverruled(id);
    }
    this.#announce();
  }

  #announce(): void {
    const { version } = this.#keys;
    if (version === this.#told.version || this.#log.clock.nowMs() - this.#told.atMs < TELL_MS) return;
    this.#told = { version, atMs: this.#log.clock.nowMs() };
    this.#options.onNews();
  }

  /** Notes the changes after `farMs`, and those of known keys. Returns true if a change has lost against the future. */
  #note(batch: Batch, farMs: number, shiftMs = 0): boolean {
    const { bytes, timeMs } = batch;
    // While no key is ahead, the first event stands for its batch, because decoding all events would take too long.
    const first = quickLabelsIn(bytes, HEAD_BYTES + LENGTH_BYTES, endOfEventAt(bytes, HEAD_BYTES));
    if (!this.isAhead && Math.max(timeMs, first?.changedAtMs ?? 0) <= farMs) return false;
    let hasLost = false;
    for (const event of labelledEventsOf(batch)) {
      const { key, changedAtMs = timeMs } = decodeEvent(event);
      if (key === undefined || changedAtMs > MAX_TIME_MS || this.#isClosed) continue;
      const hash = hashKey(key);
      const knownMs = this.#keys.timeOf(hash);
      // A keeper that catches up hears of a future change first, and then stores the changes that came before it.
      hasLost ||= changedAtMs <= farMs && knownMs > farMs + AHEAD_MS && this.#keys.isStored(hash);
      if (changedAtMs <= farMs && knownMs < farMs - AHEAD_MS) continue;
      if (!this.#keys.raise(hash, changedAtMs + shiftMs, batch.id) && batch.id === this.#log.id)
        this.#keys.raise(ALL_KEYS, changedAtMs + shiftMs);
      if (changedAtMs > farMs) this.#keys.markStored(hash);
    }
    return hasLost;
  }

  /** Notes a change that this node has read from a keeper, without storing it in this log. */
  seen(key: string, changedAtMs: number): void {
    if (changedAtMs > this.#log.now() + AHEAD_MS && changedAtMs <= MAX_TIME_MS && !this.#isClosed)
      this.#keys.raise(hashKey(key), changedAtMs);
  }

  /** Returns a function that encodes what the writer `id` has not been told yet, for up to `most` keys. */
  tellerFor(id: string, most?: number): () => Uint8Array | undefined {
    let version: number | undefined;
    return () => {
      const news = this.#keys.newsFor(id, version, this.#log.now(), most);
      version = this.#keys.version;
      return news;
    };
  }

  /** Takes what a keeper has told. */
  learn(news: Uint8Array | undefined): void {
    if (news === undefined || this.#isClosed) return;
    const nowMs = this.#log.now();
    for (const [hash, timeMs] of futureKeysIn(news))
      if (hash < ALL_KEYS && timeMs >= nowMs) this.#keys.raise(hash, timeMs);
  }

  /** Applies rule 2. Returns undefined if no search is needed. The promise never rejects. */
  search(): Promise<void> | undefined {
    const nowMs = this.#log.now();
    if (this.#searching !== undefined || this.#unnotedMs <= nowMs + AHEAD_MS || this.#isClosed) return this.#searching;
    this.#unnotedMs = nowMs;
    this.#ownMs = Number.NEGATIVE_INFINITY;
    if (this.#files.seen.writerCount === 0) return undefined;
    this.#searching = this.#search(nowMs).then(() => {
      this.#searching = undefined;
      // The clock may have been set back again meanwhile.
      return this.search();
    });
    return this.#searching;
  }

  async #search(nowMs: number): Promise<void> {
    const { disk, indexes } = this.#files;
    const searched = new Set<string>();
    let readBytes = 0;
    const mayGuess = ({ size }: LogFile) => this.#keys.latestMs > nowMs + AHEAD_MS || readBytes + size <= GUESSED_BYTES;
    const note = (batch: Batch) => this.#note(batch, batch.id === this.#log.id ? nowMs : nowMs + AHEAD_MS);
    // A compaction can replace files during the search, so each round looks at the list again.
    const readAll = async (startOf: (file: LogFile) => Promise<number | undefined>) => {
      for (const file of this.#files.all.toReversed()) {
        const { name, size } = file;
        const at =
          readBytes >= SEARCHED_BYTES || this.#isClosed || searched.has(name) ? undefined : await startOf(file);
        if (at === undefined) continue;
        if (this.isAhead && at === 0) searched.add(name);
        readBytes += size - at;
        // Damage is left to the reads that need the events.
        await withLogFile(disk, name, (open) => open.readAll(size, note, at || undefined)).catch(() => {});
      }
    };
    await readAll(async (file) => {
      const index = await indexes.known(file).catch(() => undefined);
      if (index === undefined) return mayGuess(file) ? 0 : undefined;
      if (index.newestMs <= nowMs) return undefined;
      const content = await index.blocks().catch(() => undefined);
      return content ? content.blocks.find(({ keys, newestMs }) => newestMs > nowMs && keys?.length !== 0)?.at : 0;
    });
    // The later changes of these keys have their times in labels, which no index shows.
    if (this.isAhead) await readAll(async (file) => (mayGuess(file) ? 0 : undefined));
    this.#announce();
  }

  /** Call this every few seconds. */
  tick(): void {
    const { clock, now, guard } = this.#log;
    if (Number.isFinite(this.#unnotedMs)) void this.search();
    if (this.#keys.size === 0 || this.#isClosed) return;
    this.#announce();
    const isFar = this.#keys.latestMs > now() + AHEAD_MS;
    if (this.#storedAtMs !== undefined && clock.nowMs() - this.#storedAtMs < STORE_MS) return;
    // The time of retention decides, so that a second wrong moment does not make the log forget the first.
    this.#keys.removeBefore(now() + Math.min(0, guard.passedSince(now(), true)) - AHEAD_MS);
    if (isFar || this.#storedAtMs !== undefined) this.#store();
  }

  #store(): void {
    const file = this.#options.file();
    const isEmpty = this.#keys.size === 0;
    this.#storedAtMs = isEmpty ? undefined : this.#log.clock.nowMs();
    attempt(() => (isEmpty ? file.remove() : file.write({ keys: this.#keys.encode().toString("base64") })));
  }

  async close(): Promise<void> {
    if (this.isAhead) this.#store();
    this.#isClosed = true;
    this.#keys.removeBefore(Number.POSITIVE_INFINITY);
    await this.#searching;
  }
}
