/**
 * Finds where a read begins if the reader wants only the last events, or only the events since a time.
 *
 * The search starts with a position that lists all events that the log has seen. It walks back from the end of the log,
 * and removes the wanted events from that position. The reader skips the events that remain in the position. The search
 * reads a part of a log file only if the file's index cannot tell which events in that part are wanted.
 */
import { keyMatcher, keyOf } from "@meshwork/protocol";
import { type Batch, eventsOf } from "../batches/batch.js";
import { hashOfFilter } from "../batches/key-hashes.js";
import { type Block, type Extent, type FileIndex, mayHaveKey } from "../indexes/file-index.js";
import { removeSpans, type Span, spanDecoder } from "../indexes/spans.js";
import type { Position } from "../positions/position.js";
import { type ChunkPace, type Damage, type LogFile, OpenLogFile } from "./log-file.js";
import { type Pacing, ReadPace } from "./read-pace.js";
import type { IndexedLog } from "./seek.js";

export interface Beginning extends Pacing {
  /** The number of most recent events with which the read begins. */
  readonly last?: number | undefined;
  /** The reader wants only events since this time, by their writers' clocks. The value is a Unix time in ms. */
  readonly sinceMs?: number | undefined;
  /** How long ago the program asked to read. Events that have arrived since then are never left out. */
  readonly askedMsAgo?: number | undefined;
  /**
   * A key filter. If the reader asks for the `last` n events, only events whose keys match are counted. By default, all
   * events count.
   */
  readonly key?: string | undefined;
  /** This signal aborts when the reader has gone. The search then ends with an error. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * A search with a key filter remembers up to this many parts of the log in which no key matched. It needs them to
 * include the events between two matches in the read, so that the reader's position has fewer gaps (see `#passed`). If
 * more parts lie between two matches, the position gets an extra gap.
 */
const MAX_PASSED = 512;

interface SearchedLog extends IndexedLog {
  /** Called with the damage that the search finds. */
  readonly report: (damage: Damage) => void;
}

export interface LeftOut {
  /** The events that the reader skips. */
  readonly left: Position;
  /** How many of the requested `last` events were not found on the disk. */
  readonly wanted: number;
  /** The reader wants no event that is older than this Unix time. */
  readonly fromMs: number;
}

/**
 * Finds where a read begins. In the result, the position `left` lists the events that the reader skips. `seen` must
 * list all events that the log has at the moment of the call.
 */
export function leftOut(log: SearchedLog, beginning: Beginning, seen: Position): Promise<LeftOut> {
  return new Search(log, beginning, seen).run();
}

/** Lists the events of these writers in a part of the log. */
type Passed = (writers: ReadonlySet<string>) => readonly Span[] | Promise<readonly Span[]>;

class Search {
  readonly #log: SearchedLog;
  readonly #beginning: Beginning;
  readonly #sinceMs: number;
  readonly #matches: ((key: string | undefined) => boolean) | undefined;
  readonly #hash: number | undefined;
  readonly #left: Position;
  /** How many more events the reader wants. */
  #wanted: number;
  /** The time of the oldest event that the reader gets. */
  #oldestMs = Number.POSITIVE_INFINITY;
  /**
   * The writers for which the search has found an event that matches the reader's key filter. Unused if the reader has
   * no key filter.
   */
  readonly #writers = new Set<string>();
  /**
   * The search walks backwards through the log, and marks the events with a matching key as unread in the reader's
   * position. If it marked nothing else, each match would be a separate gap in that position. It therefore also marks
   * the events between two matches, if their writer has a match (`#writers`). Each writer's unread events then form one
   * range. This array holds the parts of the log that the search has passed since the last match.
   */
  readonly #passed: Passed[] = [];

  constructor(log: SearchedLog, beginning: Beginning, seen: Position) {
    const { last = Number.POSITIVE_INFINITY, sinceMs = 0, key } = beginning;
    this.#log = log;
    this.#beginning = beginning;
    this.#sinceMs = sinceMs;
    this.#matches = key === undefined ? undefined : keyMatcher(key);
    this.#hash = hashOfFilter(key);
    this.#left = seen.copy();
    this.#wanted = last;
  }

  async run(): Promise<LeftOut> {
    const { files, indexes } = this.#log;
    for (const file of files.toReversed()) {
      if (this.#wanted <= 0) break;
      const index = await indexes.of(file);
      await this.#pause();
      // A search by time cannot stop at an old file. A writer that was offline pushes old events late, and the time of
      // the file itself comes from the machine's clock, which may have been wrong.
      if (index.newestMs >= this.#sinceMs) await this.#searchFile(file, index);
    }
    const fromMs = this.#wanted > 0 ? this.#sinceMs : this.#oldestMs;
    return { left: this.#left.trimmed(), wanted: this.#wanted, fromMs };
  }

  async #pause(): Promise<void> {
    const { share, signal } = this.#beginning;
    await share?.turn();
    signal?.throwIfAborted();
  }

  #pass(part: Passed): void {
    if (this.#writers.size > 0 && this.#passed.length < MAX_PASSED) this.#passed.push(part);
  }

  #isAllWanted({ oldestMs, count }: Extent): boolean {
    return this.#matches === undefined && oldestMs >= this.#sinceMs && count <= this.#wanted;
  }

  #take(spans: readonly Span[], { count, oldestMs }: Pick<Extent, "count" | "oldestMs">): void {
    this.#oldestMs = Math.min(this.#oldestMs, oldestMs);
    removeSpans(this.#left, spans);
    this.#wanted -= count;
  }

  async #searchFile(file: LogFile, index: FileIndex): Promise<void> {
    const [{ summary }, hash] = [index, this.#hash];
    if (summary !== undefined && this.#isAllWanted(index)) return this.#take(await summary.spans(), index);
    if (summary !== undefined && hash !== undefined && !(await summary.mayHaveKey(hash)))
      return this.#pass((writers) => summary.spans(writers));
    const { authors, blocks } = await index.blocks();
    const spansOf = spanDecoder(authors);
    let otherKeys: Buffer[] = [];
    const pass = () => {
      const lists = otherKeys;
      otherKeys = [];
      if (lists.length > 0) this.#pass((writers) => lists.flatMap(spanDecoder(authors, writers)));
    };
    let open: OpenLogFile | undefined;
    try {
      for (const block of blocks.toReversed()) {
        if (this.#wanted <= 0) return;
        if (block.newestMs < this.#sinceMs) continue;
        if (hash !== undefined && !mayHaveKey(block, hash)) {
          otherKeys.push(block.spans);
          continue;
        }
        await this.#pause();
        pass();
        if (this.#isAllWanted(block)) this.#take(spansOf(block.spans), block);
        else {
          open ??= await OpenLogFile.open(this.#log.disk, file.name, index.firstBatchAt);
          await this.#searchBlock(open, file.name, block, (writers) => spanDecoder(authors, writers)(block.spans));
        }
      }
      pass();
    } finally {
      await open?.close();
    }
  }

  async #searchBlock(file: OpenLogFile, name: string, { at, end, oldestMs }: Block, whole: Passed): Promise<void> {
    const matches = this.#matches;
    const batches: { readonly span: Span; readonly timeMs: number; readonly indexes: readonly number[] | undefined }[] =
      [];
    const note = (batch: Batch) => {
      const { writer, incarnation, origin, first, last, timeMs } = batch;
      if (timeMs < this.#sinceMs) return;
      const indexes = matches && eventsOf(batch).flatMap((event, index) => (matches(keyOf(event)) ? index : []));
      batches.push({ span: { writer, incarnation, origin, first, last }, timeMs, indexes });
    };
    const pace = new ReadPace(this.#beginning);
    const read = await file
      .readAll(end, note, at, untilAborted(pace, this.#beginning.signal))
      .finally(() => pace.release());
    const [damage] = read.end < end ? [{ at: read.end, bytes: end - read.end }] : read.damage;
    if (damage !== undefined) this.#log.report({ ...damage, file: name });
    if (batches.every(({ indexes }) => indexes?.length === 0))
      return oldestMs < this.#sinceMs ? undefined : this.#pass(whole);
    let otherKeys: Span[] = [];
    for (const { span, timeMs, indexes } of batches.toReversed()) {
      if (this.#wanted <= 0) break;
      const count = indexes?.length ?? span.last - span.first + 1;
      if (count === 0) {
        otherKeys.push(span);
        continue;
      }
      const surplus = Math.max(0, count - this.#wanted);
      const first = span.first + (indexes?.[surplus] ?? surplus);
      this.#writers.add(span.writer);
      const between = otherKeys.filter(({ writer }) => this.#writers.has(writer));
      otherKeys = [];
      for (const passed of this.#passed.splice(0)) {
        removeSpans(this.#left, await passed(this.#writers));
        await this.#pause();
      }
      // The reader normally gets the whole batch. If this batch completes the requested number of events, the reader
      // gets only the batch's events from `first` on.
      this.#take([...between, { ...span, first: count < this.#wanted ? span.first : first }], {
        count,
        oldestMs: timeMs,
      });
    }
    if (otherKeys.length > 0) this.#pass((writers) => otherKeys.filter(({ writer }) => writers.has(writer)));
  }
}

/** Makes a read throw as soon as the signal has aborted. */
function untilAborted(pace: ReadPace, signal: AbortSignal | undefined): ChunkPace {
  return {
    beforeChunk: (bytes) => pace.beforeChunk(bytes).then(() => signal?.throwIfAborted()),
    beforeLargeBatch: (bytes) => pace.beforeLargeBatch(bytes),
    get chunkBytes() {
      return pace.chunkBytes;
    },
    turn: () => pace.turn(),
    afterChunk: (batches) => pace.afterChunk(batches),
  };
}
