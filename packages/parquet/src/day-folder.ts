/**
 * Knows the files in the folder of one day, and which events they have. An event always belongs into the same folder,
 * so that folder alone says whether the event is stored already.
 *
 * A `ParquetTarget` owns these objects, and drops one when its day is no longer guarded.
 */
import { createHash } from "node:crypto";
import { MAX_OBJECT_BYTES } from "@meshwork/buckets";
import type { Bucket, ListedObject, ReadEvent } from "@meshwork/events";
import { SetupError } from "@meshwork/events/sink";
import { IdSet, idsOf, parseId, rangesOf } from "./id-set.js";
import { encodeFile, type Footer, ParquetFile } from "./parquet-file.js";

const OWN_NAME = /^part-(\d{6,})-[\da-f]{12}\.parquet$/;
/** Readers skip names that begin with a dot or an underscore. */
const READ_NAME = /^[^._].*\.parquet$/;
/** A listing is reused once for each so many files that it has. A large folder is then no dearer than a small one. */
const FILES_PER_REUSE = 200;
/** At least every 16th file has a summary, so a start reads at most 16 files of a folder. */
const SUMMARY_EVERY = 16;

/** The sink warns with these words when it begins to write events again, and when it finds duplicates. */
export const HOW_TO_RESTORE =
  "To restore a backup, stop the sink, empty the folder, and then copy the backup, or events end up in two files";

export type StoredFile = Pick<ListedObject, "name" | "bytes"> & Partial<ListedObject>;

export interface NewFile {
  readonly day: string;
  readonly name: string;
  readonly content: Uint8Array;
}

/** What the folders of one connection share. */
export interface Place {
  readonly bucket: Bucket;
  readonly topic: string;
  readonly signal: AbortSignal;
  readonly warn: (message: string) => void;
  /** Lets the node do other work. Rejects if the connection has closed. */
  readonly pause: () => Promise<void>;
}

export const folderOf = (day: string): string => `day=${day}`;
/** Returns 0 for a file that another program has written. */
export const numberOf = ({ name }: Pick<StoredFile, "name">): number => Number(OWN_NAME.exec(name)?.[1] ?? 0);

const digestOf = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 12);
const digestOfFiles = (files: readonly StoredFile[]): string =>
  digestOf(files.map(({ name, bytes }) => `${name}/${bytes}`).join("/"));

export class DayFolder {
  readonly day: string;
  /** The files of other programs come first. The sink's own files follow in the order of their numbers. */
  files: readonly StoredFile[] = [];
  #reusesLeft = 0;
  /** The events of the files in `#counted`. */
  #ids = new IdSet();
  /** Maps the name of each file that `#ids` covers to its size. */
  #counted = new Map<string, number>();
  /** The files of other programs that are in `#counted`, although their events are unknown. */
  #unreadable: { readonly why: string; readonly storedAtMs: number }[] = [];

  constructor(day: string) {
    this.day = day;
  }

  /** Makes the next `list` ask the bucket. Call this whenever another sink may have added a file. */
  expire(): void {
    this.#reusesLeft = 0;
  }

  async list({ bucket, signal }: Place): Promise<void> {
    if (this.#reusesLeft-- > 0) return;
    const { objects } = await bucket.list(folderOf(this.day), "", signal);
    this.files = objects.filter(({ name }) => READ_NAME.test(name)).sort((a, b) => numberOf(a) - numberOf(b));
    this.#reusesLeft = Math.floor(this.files.length / FILES_PER_REUSE);
  }

  /** Returns the events that the listed files have. It reads only the files that it does not know. */
  async ids(place: Place): Promise<IdSet> {
    const { files } = this;
    if (files.filter(({ name, bytes }) => this.#counted.get(name) === bytes).length < this.#counted.size)
      [this.#ids, this.#counted, this.#unreadable] = [new IdSet(), new Map(), []];
    for (let at = files.length - 1; at >= 0; at--)
      if (!this.#counted.has(files[at]!.name)) await this.#count(place, files[at]!, files.slice(0, at));
    return this.#ids;
  }

  /**
   * Makes a file of those events that the folder lacks. Returns undefined if the folder has them all. Throws if they
   * may be in a file that cannot be read, because that file is older than the position (`State.beganAtMs`).
   */
  async fileFor(place: Place, events: readonly ReadEvent[], beganAtMs: number) {
    const held = await this.ids(place);
    const given = idsOf(events);
    const lacking = events.filter((_, at) => !held.has(given[at]!));
    if (lacking.length === 0) return undefined;
    const older = this.#unreadable.find(({ storedAtMs }) => storedAtMs <= beganAtMs);
    if (older !== undefined)
      throw new SetupError(
        `the sink has lost its position, and might duplicate events, because ${older.why}`,
        `rewrite that file with Snappy and the column id, in parts of at most ${MAX_OBJECT_BYTES >> 20} MiB; or move it away, and the sink writes the events again that the topic still has`,
      );
    const ids = rangesOf(given.filter((id) => !held.has(id)));
    const all = new IdSet();
    for (const ranges of [held.toRanges(), ids]) all.add(ranges);
    const number = numberOf(this.files.at(-1) ?? { name: "" }) + 1;
    // With many writers, a summary can be larger than the events of a small file.
    const isSummaryDue = number % SUMMARY_EVERY === 0 || lacking.length >= all.incarnationCount;
    // A summary would hide from the next sink that the events of some files are unknown.
    const hasSummary = isSummaryDue && this.#unreadable.length === 0;
    const summary = hasSummary && { summary: { earlier: digestOfFiles(this.files), ids: all.toRanges() } };
    const content = await encodeFile(lacking, { topic: place.topic, ...summary }, place.pause);
    const name = `part-${String(number).padStart(6, "0")}-${digestOf(JSON.stringify(ids))}.parquet`;
    const onStored = (): void => {
      this.files = [...this.files, { name, bytes: content.length }];
      this.#counted.set(name, content.length);
      this.#ids = all;
    };
    return { file: { day: this.day, name, content } satisfies NewFile, onStored };
  }

  /** Adds the events of a file to `#ids`. If the file has a valid summary, this also covers the `earlier` files. */
  async #count(place: Place, file: StoredFile, earlier: readonly StoredFile[]): Promise<void> {
    const { bucket, signal, topic } = place;
    const path = `${bucket.url}/${folderOf(this.day)}/${file.name}`;
    const isTooLarge = file.bytes > MAX_OBJECT_BYTES;
    const bytes = isTooLarge ? undefined : await bucket.get(folderOf(this.day), file.name, signal);
    if (bytes === undefined && !isTooLarge) throw new Error(`${path} was deleted while the sink read its folder`);
    const found = new IdSet();
    let footer: Footer | undefined;
    let covered = [file];
    try {
      if (bytes === undefined) throw new Error(`it has more than ${MAX_OBJECT_BYTES >> 20} MiB`);
      const parquet = new ParquetFile(bytes);
      footer = parquet.footer;
      // Another program may have copied the footer into a file with other rows.
      if (numberOf(file) > 0 && footer?.summary?.earlier === digestOfFiles(earlier)) {
        found.add(footer.summary.ids);
        covered = [...earlier, file];
      } else
        for await (const ids of parquet.ids()) {
          found.add(rangesOf(ids.map(parseId)));
          await place.pause();
        }
    } catch (error) {
      signal.throwIfAborted();
      const why = `${path} cannot be read: ${(error as Error).message}`;
      if (numberOf(file) > 0) throw new SetupError(why, "restore the file, or delete it");
      this.#unreadable.push({ why, storedAtMs: file.storedAtMs ?? 0 });
      place.warn(
        `${why}. The sink cannot tell which events this file has, and would write them again if its position were replaced by an older copy.`,
      );
    }
    if (footer !== undefined && footer.topic !== topic) throw otherTopic(path, footer.topic, topic);
    signal.throwIfAborted();
    // This happens if a backup is copied into the folder after the sink has written the same events again.
    if (!covered.some(({ name }) => this.#counted.has(name)) && this.#ids.overlaps(found))
      place.warn(
        `${path} has events that other files in its folder have too; look for repeated ids in all days, and delete the files that are duplicates. ${HOW_TO_RESTORE}`,
      );
    this.#ids.add(found.toRanges());
    for (const { name, bytes } of covered) this.#counted.set(name, bytes);
  }
}

export const otherTopic = (path: string, held: string, topic: string): SetupError =>
  new SetupError(`${path} holds the topic ${held}, not ${topic}`, "name another folder for each topic");
