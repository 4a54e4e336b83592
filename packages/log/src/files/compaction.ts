/**
 * A compaction rewrites the oldest files of a log without the superseded batches. The class `NewestEvents` decides
 * which batches these are. The remaining batches stay whole, so their signatures remain valid. They also stay in order,
 * so the last event of a key is still its newest. `file-names.ts` explains how the new files replace the old files.
 */
import {
  type ChangeStamp,
  decodeEvent,
  type EventSource,
  isLabelled,
  isLaterChange,
  MAX_TIME_MS,
  settlingKeyOf,
} from "@meshwork/protocol";
import { type Batch, eventsOf, joined } from "../batches/batch.js";
import type { Disk } from "../disk/disk.js";
import { EventRanges } from "../positions/event-ranges.js";
import type { Position } from "../positions/position.js";
import { replacementOf } from "./file-names.js";
import { type Damage, encodeFileHead, type LogDisk, type LogFile, withLogFile } from "./log-file.js";
import { SumsWriter, sumsOf } from "./signature-sums.js";

/** A compaction runs only if it frees at least this fraction of the bytes. A smaller gain is not worth the writes. */
const MIN_SHARE = 0.25;

export interface Compaction extends Decided {
  /** The files that the compaction replaces. They are the oldest files of the log. */
  readonly files: readonly LogFile[];
  /** The events that the log had seen by the end of the last file that the compaction replaces. */
  readonly before: Position;
  /** True if the log has further full files that this compaction does not cover. */
  readonly isPart: boolean;
}

/**
 * Reads the whole log and plans a compaction. Returns undefined if a compaction is not worthwhile. A batch for which
 * `isYoung` returns true always stays.
 *
 * The old files are removed only after the new files are written, so a compaction needs free space. If the new files
 * would need more than `roomBytes`, the plan covers fewer files, but at least the oldest file.
 */
export async function planCompaction(
  disk: LogDisk,
  files: readonly LogFile[],
  isYoung: (batch: Batch, file: LogFile) => boolean,
  onDamage: (damage: Damage) => void,
  roomBytes = Number.POSITIVE_INFINITY,
  maxFiles = files.length - 1,
): Promise<Compaction | undefined> {
  const newest = new NewestEvents();
  /** For each file that the compaction may replace, the total number of batches in that file and all older files. */
  const ends: number[] = [];
  let [count, before]: [number, Position | undefined] = [0, undefined];
  for (const [index, file] of files.entries()) {
    // A file can be compacted only if the next file has an intact header. That header records which events the log had
    // seen before the next file began. The newest file has no next file, so it is never compacted.
    const mayGo = count === index && newest.count < MAX_BATCHES && index < maxFiles;
    const next = mayGo ? await withLogFile(disk, files[index + 1]!.name, async ({ head }) => head?.before) : undefined;
    if (next !== undefined) [count, before] = [index + 1, next];
    const { size, name } = file;
    const { damage } = await withLogFile(disk, name, (open) =>
      open.readAll(size, (batch) =>
        newest.add(batch, next === undefined ? "elsewhere" : isYoung(batch, file) ? "young" : "mayGo"),
      ),
    );
    for (const each of damage) onDamage({ ...each, file: name });
    if (next !== undefined) ends.push(newest.count);
  }
  if (before === undefined) return undefined;
  const decided = newest.decide();
  const { found, staying } = decided.bytes;
  if (found - staying < MIN_SHARE * found) return undefined;
  if (staying > roomBytes && count > 1) {
    const fitting = newest.countWithin(roomBytes);
    const fewer = Math.max(1, ends.filter((end) => end <= fitting).length);
    return planCompaction(disk, files, isYoung, onDamage, Number.POSITIVE_INFINITY, fewer);
  }
  return { ...decided, files: files.slice(0, count), before, isPart: count < files.length - 1 };
}

/**
 * Writes the new files. `deleted` holds all events that count as deleted after the compaction. `onFile` is called with
 * the name of each new file before that file is created. Rejects if the old files have changed since the plan.
 */
export async function writeCompaction(
  disk: Disk & LogDisk,
  compaction: Compaction,
  deleted: Position,
  maxFileBytes: number,
  onFile: (name: string) => void,
): Promise<LogFile[]> {
  const { files, bytes, stays, isSame } = compaction;
  const names = await disk.list();
  const count = Math.min(files.length, Math.max(1, Math.ceil(bytes.staying / maxFileBytes)));
  const lastFiles = files.slice(-count);
  const made: LogFile[] = [];
  const before = deleted.copy();
  let batches: Batch[] = [];
  const finish = async () => {
    const name = replacementOf(lastFiles[made.length]!.name, names);
    onFile(name);
    made.push({ name, size: await writeFile(disk, name, before, batches) });
    const events = new EventRanges();
    for (const { writer, incarnation, first, last } of batches) events.add(writer, incarnation, first, last);
    before.merge(events.position(before.incarnations));
    batches = [];
  };
  let [number, taken] = [0, 0];
  for (const { name, size } of files) {
    const found: Batch[] = [];
    await withLogFile(disk, name, (file) => file.readAll(size, (batch) => void found.push(batch)));
    for (const batch of found) {
      if (!isSame(number, batch)) throw new Error(`${name} has changed`);
      if (!stays(number++)) continue;
      batches.push(batch);
      taken += batch.bytes.length;
      if (made.length < count - 1 && taken >= ((made.length + 1) * bytes.staying) / count) await finish();
    }
  }
  if (number < compaction.count) throw new Error("a file of the log has changed");
  while (made.length < count) await finish();
  return made;
}

async function writeFile(disk: Disk, name: string, before: Position, batches: readonly Batch[]): Promise<number> {
  const head = encodeFileHead(before);
  await disk.remove(sumsOf(name)).catch(() => {});
  const sums = new SumsWriter(disk, name);
  let size = head.length;
  for (const batch of batches) {
    sums.add(size, batch);
    size += batch.bytes.length;
  }
  await sums.flush();
  await (await disk.create(name, joined([head, ...batches.map(({ bytes }) => bytes)]))).close();
  return size;
}

const MAX_KEYS = 1_000_000;
const MAX_BATCHES = 1_000_000;
/** The maximum number of source topics for which a compaction tracks the results that `derive` has written. */
const MAX_SOURCES = 1_000;
/**
 * A compaction drops at most this many separate ranges of each writer's batches. Each dropped range becomes a gap in
 * the position of every reader, and of every log that copies the remaining events. A log accepts 1,000 gaps for each
 * writer, and may copy from several keepers that have dropped different ranges. The gaps from these keepers add up, so
 * this limit is far below 1,000.
 *
 * Beyond the limit, superseded batches stay on disk. A log therefore keeps growing if superseded batches alternate with
 * batches that must stay, such as batches without keys.
 */
const MAX_RANGES_PER_WRITER = 250;
const MAX_RANGES = 20_000;

/** This value stands in for the batch number if a batch is in a file that this compaction does not replace. */
const ELSEWHERE = -1;

interface Change extends ChangeStamp {
  /**
   * The index of this event's batch among the batches in the files to be replaced, or `ELSEWHERE` if the batch is in
   * another file.
   */
  readonly batch: number;
}

/** Consecutive batches of one writer that the compaction plans to drop. */
interface DroppedRange {
  bytes: number;
  /**
   * True if the log already lacks events in or next to this range. Readers' positions then have a gap here even if the
   * range is kept.
   */
  hasGap: boolean;
  readonly batches: number[];
}

/**
 * Decides which batches survive a compaction. A batch stays if it contains one of these events:
 *
 * 1. An event without a key.
 * 2. The newest event of a key. As in tables, the latest time wins, and then the higher id.
 * 3. The last event in the log that has the same key and time as the newest event. Programs that simply read the log
 *    take this event for the current value.
 * 4. A result of `derive`, until a later checkpoint marks its source events as processed. Without the results, the
 *    source events would be processed again.
 *
 * Each compaction has its own instance. It tracks at most `MAX_BATCHES` candidates, which are the batches in the files
 * to be replaced. It also tracks at most `MAX_KEYS` keys, and never drops events with further keys.
 */
class NewestEvents {
  /**
   * Maps each key to two events. `wins` is the event with the latest time, or with the higher id if the times are
   * equal. `last` is the last event in the log that has the same key and time as `wins`.
   */
  readonly #newest = new Map<string, readonly [wins: Change, last: Change]>();
  /** The number of reasons to keep each candidate batch. A batch with a count of 0 is dropped. */
  readonly #staying: number[] = [];
  readonly #bytes: number[] = [];
  readonly #firsts: number[] = [];
  readonly #lasts: number[] = [];
  /** For each batch in the files to be replaced, the index of its writer and incarnation in `#incarnations`. */
  readonly #incarnationOf: number[] = [];
  readonly #incarnations: Pick<Batch, "writer" | "incarnation">[] = [];
  readonly #numbers = new Map<string, number>();
  /**
   * A derived topic contains progress snapshots, which list the source events that have been processed. For each source
   * topic, this map holds the batches of results that were written after the last snapshot. The compaction keeps these
   * batches, because nothing else in this log shows that their source events were processed.
   */
  readonly #unsettled = new Map<string, Set<number>>();

  get count(): number {
    return this.#staying.length;
  }

  /**
   * Call this for every batch of the log, in order. The batches in the files to be replaced are the candidates, and are
   * numbered from 0. Their role is `mayGo`, or `young` if they are too recent to be dropped. All other batches have the
   * role `elsewhere`.
   */
  add(batch: Batch, role: "mayGo" | "young" | "elsewhere"): void {
    const { id, incarnation, first, timeMs } = batch;
    const number = role === "elsewhere" ? ELSEWHERE : this.#addCandidate(batch, role === "young");
    let n = first;
    for (const event of eventsOf(batch)) {
      const { key, changedAtMs = timeMs, source, isOfProgram } = isLabelled(event) ? decodeEvent(event) : {};
      if (source !== undefined) this.#recordDerived(source, key, number);
      // Always keep an event that has no key, or whose time is impossibly far in the future. Tables ignore an event
      // with such a time, so it must not supersede other events of its key.
      if (key === undefined || changedAtMs > MAX_TIME_MS) this.#keep(number, 1);
      else {
        // A program's event must not supersede one of meshwork's internal events that has the same key. Programs'
        // events are therefore tracked separately, with `\0` in front of their keys. A program's event can itself be
        // superseded by either kind of event.
        const [change, ofProgram] = [{ changedAtMs, id: `${id}/${incarnation}/${n}`, batch: number }, `\0${key}`];
        if (isOfProgram || this.#newest.has(ofProgram)) this.#recordChange(ofProgram, change);
        if (!isOfProgram) this.#recordChange(key, change);
      }
      n++;
    }
  }

  #recordDerived({ topic }: EventSource, key: string | undefined, batch: number): void {
    const unsettled = this.#unsettled.get(topic) ?? new Set();
    if (key === settlingKeyOf(topic)) {
      for (const each of unsettled) this.#keep(each, -1);
      this.#unsettled.delete(topic);
    } else if (!unsettled.has(batch) && (unsettled.size > 0 || this.#unsettled.size < MAX_SOURCES)) {
      this.#unsettled.set(topic, unsettled.add(batch));
      this.#keep(batch, 1);
    }
  }

  #addCandidate({ writer, incarnation, first, last, bytes }: Batch, stays: boolean): number {
    const name = writer + incarnation;
    if (!this.#numbers.has(name)) this.#numbers.set(name, this.#incarnations.push({ writer, incarnation }) - 1);
    this.#incarnationOf.push(this.#numbers.get(name)!);
    this.#firsts.push(first);
    this.#lasts.push(last);
    this.#bytes.push(bytes.length);
    return this.#staying.push(stays ? 1 : 0) - 1;
  }

  #recordChange(key: string, change: Change): void {
    const known = this.#newest.get(key);
    if (known !== undefined && change.changedAtMs < known[0].changedAtMs) return;
    const wins = known !== undefined && isLaterChange(known[0], change) ? known[0] : change;
    for (const { batch } of new Set([wins, change])) this.#keep(batch, 1);
    for (const { batch } of new Set(known)) this.#keep(batch, -1);
    if (known !== undefined || this.#newest.size < MAX_KEYS) this.#newest.set(key, [wins, change]);
  }

  #keep(batch: number, by: number): void {
    if (batch !== ELSEWHERE) this.#staying[batch]! += by;
  }

  /** Decides which batches survive the compaction. Call this after the last batch was added. */
  decide(): Decided {
    const left = [...this.#droppedRanges().values()].flatMap((each) => this.#limit(each, MAX_RANGES_PER_WRITER));
    this.#limit(left, MAX_RANGES);
    const stays = (batch: number) => this.#staying[batch]! > 0;
    const [found, staying] = [new EventRanges(), new EventRanges()];
    const bytes = { found: 0, staying: 0 };
    for (const [batch, length] of this.#bytes.entries()) {
      const { writer, incarnation } = this.#incarnations[this.#incarnationOf[batch]!]!;
      const events = [writer, incarnation, this.#firsts[batch]!, this.#lasts[batch]!] as const;
      found.add(...events);
      bytes.found += length;
      if (!stays(batch)) continue;
      staying.add(...events);
      bytes.staying += length;
    }
    const isSame = (batch: number, { first, last, bytes: { length } }: Batch) =>
      this.#firsts[batch] === first && this.#lasts[batch] === last && this.#bytes[batch] === length;
    return { count: this.count, bytes, found, staying, stays, isSame };
  }

  /**
   * Returns how many of the log's oldest batches can be compacted if the new files may take only `bytes`. Batches that
   * the compaction drops take no space. Call this after `decide`.
   */
  countWithin(bytes: number): number {
    let sum = 0;
    for (const [batch, length] of this.#bytes.entries()) {
      if (this.#staying[batch]! > 0) sum += length;
      if (sum > bytes) return batch;
    }
    return this.count;
  }

  /** Returns the ranges of batches that could be dropped, by writer. */
  #droppedRanges(): Map<string, DroppedRange[]> {
    const ranges = new Map<string, DroppedRange[]>();
    const ofWriter = (writer: string) => {
      const known = ranges.get(writer) ?? [];
      ranges.set(writer, known);
      return known;
    };
    const lasts = new Map<string, number>();
    /**
     * Maps each writer to its current range of dropped batches. If the writer's next batch is dropped too, it joins
     * this range.
     */
    const open = new Map<string, DroppedRange>();
    for (const [batch, count] of this.#staying.entries()) {
      const { writer } = this.#incarnations[this.#incarnationOf[batch]!]!;
      const hasGap = this.#firsts[batch] !== (lasts.get(writer) ?? 0) + 1;
      lasts.set(writer, this.#lasts[batch]!);
      if (count > 0 && !hasGap) {
        open.delete(writer);
        continue;
      }
      const range: DroppedRange = open.get(writer) ?? { bytes: 0, hasGap, batches: [] };
      if (!open.has(writer)) ofWriter(writer).push(range);
      range.hasGap ||= hasGap;
      if (count > 0) open.delete(writer);
      else {
        open.set(writer, range);
        range.batches.push(batch);
        range.bytes += this.#bytes[batch]!;
      }
    }
    return ranges;
  }

  /**
   * Each dropped range of batches becomes a gap in the readers' positions. This method tries to reduce the number of
   * dropped ranges to `most`, by keeping the smallest ranges after all. It never keeps a range if the log already lacks
   * events in or next to it (`hasGap`), because there would be a gap anyway. Returns the ranges that are still dropped.
   */
  #limit(ranges: readonly DroppedRange[], most: number): readonly DroppedRange[] {
    const surplus = ranges.length - most;
    if (surplus <= 0) return ranges;
    const smallest = ranges.filter(({ hasGap }) => !hasGap).sort((one, other) => one.bytes - other.bytes);
    const staying = new Set(smallest.slice(0, surplus));
    for (const { batches } of staying) for (const batch of batches) this.#keep(batch, 1);
    return ranges.filter((range) => !staying.has(range));
  }
}

/**
 * Describes which candidates survive a compaction. The candidates are the batches in the files to be replaced, numbered
 * from 0.
 */
interface Decided {
  readonly count: number;
  readonly bytes: { readonly found: number; readonly staying: number };
  /** `found` holds all events in the files to be replaced. `staying` holds the events that survive the compaction. */
  readonly found: EventRanges;
  readonly staying: EventRanges;
  stays(batch: number): boolean;
  /** Whether `found` is the batch that had the number `batch` when the compaction was planned. */
  isSame(batch: number, found: Batch): boolean;
}
