/**
 * Writes the oldest files of a log anew, without the batches that `NewestEvents` gives up. The others stay whole and in order, so that signatures stay valid and
 * the last event of a key is still the newest. `file-names.ts` says how the new files take the place of the old ones.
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

/** A compaction that frees a smaller share is not worth its writes. */
const MIN_SHARE = 0.25;

export interface Compaction extends Decided {
  /** The oldest ones, which it replaces. */
  readonly files: readonly LogFile[];
  /** What the log had seen before the next file. */
  readonly before: Position;
  /** The log has more full files. */
  readonly isPart: boolean;
}

/** Reads the whole log. Undefined if a compaction is not worth it. `isYoung`: such a batch stays. */
export async function planCompaction(
  disk: LogDisk,
  files: readonly LogFile[],
  isYoung: (batch: Batch) => boolean,
  onDamage: (damage: Damage) => void,
): Promise<Compaction | undefined> {
  const newest = new NewestEvents();
  let [count, before]: [number, Position | undefined] = [0, undefined];
  for (const [index, file] of files.entries()) {
    // Without the head of the next file, nobody knows what was before it. The newest one has none.
    const mayGo = count === index && newest.count < MAX_BATCHES && index < files.length - 1;
    const next = mayGo ? await withLogFile(disk, files[index + 1]!.name, async ({ head }) => head?.before) : undefined;
    if (next !== undefined) [count, before] = [index + 1, next];
    const { size, name } = file;
    const { damage } = await withLogFile(disk, name, (open) =>
      open.readAll(size, (batch) =>
        newest.add(batch, next === undefined ? "elsewhere" : isYoung(batch) ? "young" : "mayGo"),
      ),
    );
    for (const each of damage) onDamage({ ...each, file: name });
  }
  if (before === undefined) return undefined;
  const decided = newest.decide();
  const { found, staying } = decided.bytes;
  if (found - staying < MIN_SHARE * found) return undefined;
  return { ...decided, files: files.slice(0, count), before, isPart: count < files.length - 1 };
}

/**
 * Writes the new files. `deleted`: what the log will have deleted. `onFile` gets the name of each before it is there. Rejects if the old files have changed.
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
  const places = files.slice(-count);
  const made: LogFile[] = [];
  const before = deleted.copy();
  let batches: Batch[] = [];
  const finish = async () => {
    const name = replacementOf(places[made.length]!.name, names);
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
/** Of derived topics. */
const MAX_SOURCES = 1_000;
/**
 * Deleted events are stretches in the position of every log that copies the rest, and of every reader. A log takes 1,000 missing stretches of a writer, and may
 * copy from several keepers, which have deleted others. The price: a log in which ever more batches have to stay, such as those without keys, grows between them.
 */
const MAX_STRETCHES_OF_WRITER = 250;
const MAX_STRETCHES = 20_000;

/** The number of batches in files that this compaction leaves alone. */
const ELSEWHERE = -1;

interface Change extends ChangeStamp {
  /** The number of its batch. */
  readonly batch: number;
}

/** Batches of one writer that follow each other, and go. */
interface Stretch {
  bytes: number;
  /** Other events are missing there anyway. */
  hasGap: boolean;
  readonly batches: number[];
}

/**
 * Decides which batches a compaction leaves: those with an event without a key, or with the newest one of a key. The event with the latest time is the newest,
 * then the one with the higher id, as in tables. Of events with the same time, the last one in the log stays, too, for programs that simply read. Results of
 * `derive` stay until a later event settles them all, or their sources would get results again.
 *
 * Owner: a compaction. Bounds: `MAX_KEYS`, and `MAX_BATCHES` that may go. Events with further keys stay.
 */
class NewestEvents {
  /** For each key: the event that wins, and the last one in the log with the same time. */
  readonly #newest = new Map<string, readonly [wins: Change, last: Change]>();
  /** For each batch that may go: how many of its events have to stay. */
  readonly #staying: number[] = [];
  readonly #bytes: number[] = [];
  readonly #firsts: number[] = [];
  readonly #lasts: number[] = [];
  /** The writer and the start of each of them, as numbers of `#starts`. */
  readonly #incarnationOf: number[] = [];
  readonly #incarnations: Pick<Batch, "writer" | "incarnation">[] = [];
  readonly #numbers = new Map<string, number>();
  /** By source: batches with results that no later event settles. */
  readonly #unsettled = new Map<string, Set<number>>();

  get count(): number {
    return this.#staying.length;
  }

  /** To be called for all batches of a log, in order. `mayGo` gets numbers from 0 on. A `young` batch has such a number, but stays. */
  add(batch: Batch, role: "mayGo" | "young" | "elsewhere"): void {
    const { id, incarnation, first, timeMs } = batch;
    const number = role === "elsewhere" ? ELSEWHERE : this.#number(batch, role === "young");
    let n = first;
    for (const event of eventsOf(batch)) {
      const { key, changedAtMs = timeMs, source } = isLabelled(event) ? decodeEvent(event) : {};
      if (source !== undefined) this.#derived(source, key, number);
      // Tables ignore impossible times.
      if (key === undefined || changedAtMs > MAX_TIME_MS) this.#keep(number, 1);
      else this.#note(key, { changedAtMs, id: `${id}/${incarnation}/${n}`, batch: number });
      n++;
    }
  }

  #derived({ topic }: EventSource, key: string | undefined, batch: number): void {
    const unsettled = this.#unsettled.get(topic) ?? new Set();
    if (key === settlingKeyOf(topic)) {
      for (const each of unsettled) this.#keep(each, -1);
      this.#unsettled.delete(topic);
    } else if (!unsettled.has(batch) && (unsettled.size > 0 || this.#unsettled.size < MAX_SOURCES)) {
      this.#unsettled.set(topic, unsettled.add(batch));
      this.#keep(batch, 1);
    }
  }

  #number({ writer, incarnation, first, last, bytes }: Batch, stays: boolean): number {
    const name = writer + incarnation;
    if (!this.#numbers.has(name)) this.#numbers.set(name, this.#incarnations.push({ writer, incarnation }) - 1);
    this.#incarnationOf.push(this.#numbers.get(name)!);
    this.#firsts.push(first);
    this.#lasts.push(last);
    this.#bytes.push(bytes.length);
    return this.#staying.push(stays ? 1 : 0) - 1;
  }

  #note(key: string, change: Change): void {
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

  /** To be called after the last batch. */
  decide(): Decided {
    const left = [...this.#stretches().values()].flatMap((each) => this.#limit(each, MAX_STRETCHES_OF_WRITER));
    this.#limit(left, MAX_STRETCHES);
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

  /** By writer. */
  #stretches(): Map<string, Stretch[]> {
    const stretches = new Map<string, Stretch[]>();
    const ofWriter = (writer: string) => {
      const known = stretches.get(writer) ?? [];
      stretches.set(writer, known);
      return known;
    };
    const lasts = new Map<string, number>();
    /** Those that the writer's next batch may continue. */
    const open = new Map<string, Stretch>();
    for (const [batch, count] of this.#staying.entries()) {
      const { writer } = this.#incarnations[this.#incarnationOf[batch]!]!;
      const hasGap = this.#firsts[batch] !== (lasts.get(writer) ?? 0) + 1;
      lasts.set(writer, this.#lasts[batch]!);
      if (count > 0 && !hasGap) {
        open.delete(writer);
        continue;
      }
      const stretch: Stretch = open.get(writer) ?? { bytes: 0, hasGap, batches: [] };
      if (!open.has(writer)) ofWriter(writer).push(stretch);
      stretch.hasGap ||= hasGap;
      if (count > 0) open.delete(writer);
      else {
        open.set(writer, stretch);
        stretch.batches.push(batch);
        stretch.bytes += this.#bytes[batch]!;
      }
    }
    return stretches;
  }

  /** The smallest ones stay. Returns the others. */
  #limit(stretches: readonly Stretch[], most: number): readonly Stretch[] {
    const surplus = stretches.length - most;
    if (surplus <= 0) return stretches;
    const smallest = stretches.filter(({ hasGap }) => !hasGap).sort((one, other) => one.bytes - other.bytes);
    const staying = new Set(smallest.slice(0, surplus));
    for (const { batches } of staying) for (const batch of batches) this.#keep(batch, 1);
    return stretches.filter((stretch) => !staying.has(stretch));
  }
}

/** About the batches that might go. Their numbers begin at 0. */
interface Decided {
  readonly count: number;
  readonly bytes: { readonly found: number; readonly staying: number };
  /** All their events, and those that stay. */
  readonly found: EventRanges;
  readonly staying: EventRanges;
  stays(batch: number): boolean;
  /** Whether this is the batch with this number. */
  isSame(batch: number, found: Batch): boolean;
}
