/**
 * Knows the files in the folder of one day, and which events they have. An event always belongs into the same folder,
 * so that folder alone says whether the event is stored already.
 *
 * A `ParquetTarget` owns these objects, and drops one when its day is no longer guarded.
 */
import { MAX_OBJECT_BYTES } from "@meshwork/buckets";
import type { ReadEvent } from "@meshwork/events";
import { SetupError } from "@meshwork/events/sink";
import { removeDuplicates } from "./duplicates.js";
import {
  digestOfFiles,
  fileNameOf,
  folderOf,
  type NewFile,
  numberOf,
  type Place,
  type StoredFile,
} from "./file-names.js";
import { IdSet, idsOf, parseId, rangesOf } from "./id-set.js";
import { encodeFile, type Footer, ParquetFile } from "./parquet-file.js";

/** Readers skip names that begin with a dot or an underscore. */
const READ_NAME = /^[^._].*\.parquet$/;
/** A listing is reused once for each so many files that it has. A large folder is then no dearer than a small one. */
const FILES_PER_REUSE = 200;
/** At least every 16th file has a summary, so a start reads at most 16 files of a folder. */
const SUMMARY_EVERY = 16;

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
  /** The path of a file whose events other files have too. */
  #repeating: string | undefined;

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

  /**
   * Returns the events that the listed files have. It reads only the files that it does not know. If two files have the
   * same event, it removes the duplicate.
   */
  async ids(place: Place): Promise<IdSet> {
    await this.#countAll(place);
    if (this.#repeating === undefined) return this.#ids;
    const removed = await removeDuplicates(place, this.day, this.files);
    if (removed > 0) {
      const folder = `${place.bucket.url}/${folderOf(this.day)}`;
      place.warn(
        `${folder} had events twice, probably after a restore; the sink has removed the repeated rows (${removed})`,
      );
      place.onDuplicates();
      this.expire();
      await this.list(place);
      await this.#countAll(place);
    }
    if (this.#repeating !== undefined)
      place.blame(
        this.#repeating,
        `${this.#repeating} has events that other files in its folder have too; if you have merged files, delete their originals`,
        this.day,
        this.files,
      );
    this.#repeating = undefined;
    return this.#ids;
  }

  async #countAll(place: Place): Promise<void> {
    const { files } = this;
    if (files.filter(({ name, bytes }) => this.#counted.get(name) === bytes).length < this.#counted.size)
      [this.#ids, this.#counted, this.#unreadable, this.#repeating] = [new IdSet(), new Map(), [], undefined];
    for (let at = files.length - 1; at >= 0; at--)
      if (!this.#counted.has(files[at]!.name)) await this.#count(place, files[at]!, files.slice(0, at));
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
    const name = fileNameOf(number, ids);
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
    // If `#ids` has both earlier and later files, a summary cannot tell whether this file repeats a later one.
    const known = earlier.filter(({ name }) => this.#counted.has(name)).length;
    const hidesOverlap = known > 0 && known < this.#counted.size;
    try {
      if (bytes === undefined) throw new Error(`it has more than ${MAX_OBJECT_BYTES >> 20} MiB`);
      const parquet = new ParquetFile(bytes);
      footer = parquet.footer;
      // Another program may have copied the footer into a file with other rows.
      if (numberOf(file) > 0 && !hidesOverlap && footer?.summary?.earlier === digestOfFiles(earlier)) {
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
      place.blame(
        path,
        `${why}. The sink cannot tell which events this file has, and would have to wait for you if it lost its position.`,
        this.day,
        [file],
      );
    }
    if (footer !== undefined && footer.topic !== topic) throw otherTopic(path, footer.topic, topic);
    signal.throwIfAborted();
    if (!covered.some(({ name }) => this.#counted.has(name)) && this.#ids.overlaps(found)) this.#repeating = path;
    this.#ids.add(found.toRanges());
    for (const { name, bytes } of covered) this.#counted.set(name, bytes);
  }
}

export const otherTopic = (path: string, held: string, topic: string): SetupError =>
  new SetupError(`${path} holds the topic ${held}, not ${topic}`, "name another folder for each topic");
