/**
 * Remembers since when this node has had each file of a log, in the file `ages` beside the log. An event is at least as
 * old as its arrival, whatever its writer's clock has stamped on it.
 *
 * A `TopicGuard` owns this class, which holds at most `MAX_MARKS` marks.
 */
import { type Folder, type Log, type LogFile, SmallFile } from "@meshwork/log";
import { numbersIn, readCache, writeCache } from "../../time/cache-file.js";
import type { Moment, RetentionClock } from "../../time/retention-clock.js";

/** With this many marks, a file counts as younger than it is by about a hundredth of the log's whole history. */
const MAX_MARKS = 128;

/** At this moment, the log already had all files before the number `file`, and the first `size` bytes of that file. */
interface Mark extends Moment {
  readonly file: number;
  readonly size: number;
  /**
   * 1 if the log had these bytes before it had any marks, for example because an earlier version has written them.
   * Their timestamps then have to tell how old they are.
   */
  readonly inherited: number | undefined;
}

const numberOf = ({ name }: LogFile): number => Number.parseInt(name, 10);

export class FileAges {
  readonly #clock: RetentionClock;
  readonly #file: SmallFile;
  #log: Pick<Log, "newestFile"> | undefined;
  #marks: Mark[] = [];
  #isStored = true;

  constructor(folder: Folder, clock: RetentionClock) {
    this.#clock = clock;
    this.#file = new SmallFile(folder, "file-ages", "ages");
  }

  open(log: Pick<Log, "newestFile">): void {
    this.#log = log;
    const { newestFile } = log;
    if (newestFile === undefined) return;
    const stored = readCache(this.#file, ({ marks }) => (marks as object[]).map(numbersIn)) ?? [];
    // A crash sets the running time back to its last stored value, but no mark can be later than this start.
    const latestMs = this.#clock.now().ranMs;
    // Ignore the marks of files that are gone, because new files will reuse their numbers.
    this.#marks = stored.flatMap(({ file = 0, size = 0, ranMs, wallMs, inherited }) =>
      ranMs !== undefined && file <= numberOf(newestFile)
        ? { file, size, ranMs: Math.min(ranMs, latestMs), wallMs, inherited }
        : [],
    );
    this.mark(this.#marks.length === 0);
  }

  /** Marks the log's present end. Writes to the disk only if the log has begun a new file. */
  mark(isInherited = false): void {
    const marks = this.#marks;
    const last = marks.at(-1);
    const newest = this.#log?.newestFile;
    if (newest === undefined) return;
    const [file, { size }] = [numberOf(newest), newest];
    const now = { ...this.#clock.now(), inherited: isInherited ? 1 : undefined };
    if (last?.file === file && last.size === size) return;
    // Each file has two marks: its beginning, which dates the earlier files, and its end, which moves while it grows.
    if (last?.file !== file) marks.push({ file, size: 0, ...now });
    else if (last.size > 0) marks.pop();
    marks.push({ file, size, ...now });
    while (marks.length > MAX_MARKS) marks.splice(leastNeededIn(marks), 1);
    this.#isStored = false;
    if (last !== undefined && last.file !== file) this.store();
  }

  /** Returns for how long the node has had the whole file. `newestMs` is the time of the file's newest event. */
  heldMs(file: LogFile, newestMs: number): number {
    const number = numberOf(file);
    const mark = this.#marks.find((each) => each.file > number || (each.file === number && each.size >= file.size));
    if (mark === undefined) return 0;
    return Math.max(this.#clock.since(mark), mark.inherited ? this.#clock.sinceTime(newestMs) : 0);
  }

  store(): void {
    if (!this.#isStored) writeCache(this.#file, { marks: this.#marks });
    this.#isStored = true;
  }

  close(hasAgeLimit: boolean): void {
    this.mark();
    if (hasAgeLimit) this.store();
  }
}

/**
 * Returns the index of the mark whose neighbours are closest in time. Without it, its files belong to the next mark.
 * The inherited marks at the start and the two marks of the newest file always stay.
 */
function leastNeededIn(marks: readonly Mark[]): number {
  const spans = marks.slice(2, -2).map((_, at) => {
    const [before, after] = [marks[at + 1]!, marks[at + 3]!];
    return Math.max(after.ranMs - before.ranMs, (after.wallMs ?? 0) - (before.wallMs ?? after.wallMs ?? 0));
  });
  return 2 + spans.indexOf(Math.min(...spans));
}
