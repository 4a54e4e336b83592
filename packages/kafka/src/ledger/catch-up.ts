/**
 * Numbers the events that a ledger has not seen arrive: those from before the port ran, and those that only the archive
 * has. A writer is **behind** while the node can serve events of it that have no offsets. The new events of such a
 * writer are not numbered on arrival, so that its events keep their order. The other writers do not wait.
 *
 * A `TopicLedger` owns the instance. One read runs at a time, and ends when the signal aborts.
 */
import { type Serial, sleep } from "@meshwork/base";
import { type Batch, Position } from "@meshwork/log";
import { hasAnyOf, type Numbering } from "./numbering.js";
import { knownTo, type LedgerContext } from "./recovery.js";

/** Deletions wait while the log is read, so one turn reads at most this much. */
const TURN_BYTES = 64 * 1024 * 1024;
const RETRY_MS = 2_000;
/** Events that the archive lists but does not deliver, as for lack of a writer's pass, are tried again this late. */
const UNDELIVERED_MS = 600_000;

export interface CatchUpOptions {
  readonly context: LedgerContext;
  readonly numbering: Numbering;
  /** Removals of log files take these turns too. */
  readonly turns: Serial;
  readonly signal: AbortSignal;
  /** The writers that were behind at the last checkpoint. */
  readonly behind: readonly string[];
  /** Returns the deleted and lost events that had no offsets at the last checkpoint. */
  absent(): Position;
  /** Called before each change that a rebuild of the ledger's end would not repeat. */
  hold(): void;
  /** Called when `isDone` or `behind` may have changed. */
  onChange(): void;
}

const writersIn = (events: Position): string[] =>
  [...events.writers].filter((writer) => events.onlyWriter(writer).count > 0);

const hasGaps = (events: Position, writer: string): boolean =>
  events.endsOf(writer).some(({ gaps }) => gaps.length > 0);

export class CatchUp {
  behind: ReadonlySet<string>;
  /** The error of the last read. It is undefined if that read has succeeded. */
  failure: Error | undefined;
  /** Resolves when the running read has ended. */
  running: Promise<void> | undefined;
  readonly #options: CatchUpOptions;
  /** The writers whose oldest events without offsets may be in the archive. */
  #archived: ReadonlySet<string>;
  #undelivered = new Position();
  #cancelTimer = () => {};

  constructor(options: CatchUpOptions) {
    this.#options = options;
    this.behind = this.#archived = new Set(options.behind);
    options.signal.addEventListener("abort", () => this.#cancelTimer());
  }

  /** A failing archive does not count, because a site that is cut off must go on serving what it has. */
  get isDone(): boolean {
    if (this.behind.size > this.#archived.size) return false;
    return !this.#needsArchive || this.failure !== undefined;
  }

  get #needsArchive(): boolean {
    return this.#archived.size > 0 || this.#options.context.topic.isBehindArchive();
  }

  /** Finds the writers that are behind, and begins to number their events. */
  review(): void {
    const { context, numbering, signal, hold, onChange } = this.#options;
    if (signal.aborted) return;
    this.#archived = new Set(this.#findArchived());
    const behind = new Set([...this.#archived, ...writersIn(context.topic.log.held.without(numbering.state.numbered))]);
    if (behind.size !== this.behind.size || [...behind].some((writer) => !this.behind.has(writer))) hold();
    this.behind = behind;
    if (behind.size > 0 || this.#needsArchive) this.#start();
    onChange();
  }

  /** Call this before numbering arrivals. An arrival that follows a gap may have to wait for the archive. */
  beforeArrival(batches: readonly Batch[]): void {
    const { topic } = this.#options.context;
    if (!topic.isBehindArchive()) return;
    const known = knownTo(topic.log);
    const waiting = batches
      .map(({ writer }) => writer)
      .filter((each) => !this.#archived.has(each) && hasGaps(known, each));
    if (waiting.length === 0) return;
    this.#options.hold();
    this.#archived = new Set([...this.#archived, ...waiting]);
    this.behind = new Set([...this.behind, ...waiting]);
    this.#start();
  }

  #start(): void {
    this.running ??= Promise.resolve().then(() => this.#run());
  }

  #findArchived(): string[] {
    const { context, numbering, absent } = this.#options;
    const { log } = context.topic;
    if (log.archive === undefined) return [];
    const lacking = log.deleted.without(numbering.state.numbered).without(this.#undelivered);
    const { events } = log.archive;
    // Until the bucket has answered, the last checkpoint tells which deleted events the archive did not have.
    const writers = events
      ? writersIn(lacking.sharedWith(events))
      : [...writersIn(lacking.without(absent())), ...writersIn(lacking).filter((each) => this.#archived.has(each))];
    if (!context.topic.isBehindArchive()) return writers;
    // The bucket may fill the gaps in a writer's events, of which the log does not know yet.
    const known = knownTo(log);
    return [...writers, ...[...known.writers].filter((writer) => hasGaps(known, writer))];
  }

  async #run(): Promise<void> {
    const { context, numbering, turns, signal } = this.#options;
    const isOver = () => signal.aborted || context.topic.log.isClosed;
    while (!isOver() && (this.behind.size > 0 || this.#needsArchive)) {
      const [{ sequence }, { size }] = [numbering.state.pages, this.behind];
      try {
        if (this.behind.size > this.#archived.size) await turns.run(() => this.#readLog());
        else await this.#readArchive();
        this.failure = undefined;
      } catch (error) {
        this.failure = error as Error;
        const lasts = () => this.failure !== undefined && this.running !== undefined;
        const why = `some events of ${context.name} cannot get their offsets yet: ${this.failure.message}`;
        if (!isOver()) context.host.problems.raise("kafka-offsets-missing", context.name, why, { lasts });
      }
      this.review();
      const isStuck =
        this.failure !== undefined || (numbering.state.pages.sequence === sequence && this.behind.size >= size);
      if (isStuck && !isOver() && (this.behind.size > 0 || this.#needsArchive))
        await sleep(context.host.clock, RETRY_MS, signal);
    }
    this.running = undefined;
  }

  async #readLog(): Promise<void> {
    const { context, numbering, signal } = this.#options;
    const { log } = context.topic;
    this.review();
    let writers = [...this.behind];
    const narrow = () => {
      writers = writers.filter((writer) => this.behind.has(writer) && !this.#archived.has(writer));
      return new Set(writers);
    };
    let wanted = narrow();
    const position = numbering.state.numbered.copy();
    position.merge(log.deleted);
    for (const writer of log.seen.writers) if (!wanted.has(writer)) position.merge(log.seen.onlyWriter(writer));
    let bytes = 0;
    for await (const batches of log.read(position, { signal })) {
      wanted = narrow();
      this.#number(batches.filter(({ writer }) => wanted.has(writer)));
      // Review at once, because a busy writer has new events again by the time that the read has ended.
      this.review();
      for (const batch of batches) bytes += batch.bytes.length;
      if (bytes >= TURN_BYTES || narrow().size === 0) return;
    }
    await log.integrity.countLosses();
    const unread = log.held.without(position);
    if (!signal.aborted && !log.isClosed && bytes === 0 && unread.count > 0) await log.integrity.reportUnread(unread);
  }

  async #readArchive(): Promise<void> {
    const { context, numbering, signal } = this.#options;
    const { log } = context.topic;
    const { numbered } = numbering.state;
    await log.archive!.ready({ signal });
    this.review();
    const position = numbered.copy();
    position.merge(this.#undelivered);
    const wanted = log.deleted.without(position);
    for await (const batches of log.archive!.read(position, { signal }).owed()) this.#number(batches);
    const undelivered = wanted.sharedWith(log.archive!.events ?? new Position()).without(numbered);
    if (signal.aborted || undelivered.count === 0) return;
    this.#undelivered.merge(undelivered);
    this.#cancelTimer();
    this.#cancelTimer = context.host.clock.inBackground(UNDELIVERED_MS, () => {
      this.#undelivered = new Position();
      this.review();
    });
  }

  #number(batches: readonly Batch[]): void {
    const { context, numbering, signal, hold } = this.#options;
    // Files and objects can hold batches that the log does not count. These are numbered when they arrive.
    const lacking = batches.filter((batch) => numbering.lacks(batch) && hasAnyOf(context.topic.log.seen, batch));
    if (signal.aborted || lacking.length === 0) return;
    hold();
    for (const batch of lacking) numbering.add(batch);
  }
}
