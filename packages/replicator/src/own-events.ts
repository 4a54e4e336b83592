/**
 * Adds this node's own events to a live read from keepers. They come from the local log, so they need no uplink.
 *
 * 1. Both sources share the reader's position, so the source that is second with an event drops it.
 * 2. Events are delivered in the order in which they entered that position. Otherwise an event's position could cover
 *    an event that the program has not got yet.
 * 3. The history comes from a keeper, which has all of it, and which chooses the beginning for `last` and `since`. The
 *    local log takes over when the reader has got this node's part of the history, or when the keepers are silent.
 *
 * Each read owns one instance, which holds at most one list of events from each source.
 */
import { Incarnations, type Log, Position, type ReadOffset, writerOf } from "@meshwork/log";
import type { DiskReader } from "./disk-reader.js";
import { NO_KEEPER_MS, PAUSE_MS, type Reading, type TopicReaderOptions } from "./reading.js";

type Events<T> = AsyncGenerator<readonly T[]>;

/** Reads live from the keepers, and calls `onAnswer` with the events that each keeper has when its stream begins. */
type FollowKeepers<T> = (reading: Reading, onAnswer: (seen: Position) => void) => Events<T>;

export class OwnEvents<T> {
  readonly #options: TopicReaderOptions<T>;
  readonly #disk: DiskReader<T>;
  readonly #log: Log;
  readonly #writer: string;
  readonly #reading: Reading;
  readonly #decoded: (readonly T[])[] = [];
  readonly #offset: ReadOffset = {};
  /** This node's events at the first keeper that has answered. Until then, its events at the beginning of the read. */
  #history: Position;
  /** The events that the read skips if no keeper chooses its beginning. */
  #skipped: Position | undefined;
  #hasAnswer = false;
  #hasTakenOver = false;
  #mayHaveUnread = true;
  /** Since when own events have waited while no keeper has sent anything. */
  #silentSinceMs: number | undefined;
  #wake = (): void => {};

  constructor(options: TopicReaderOptions<T>, disk: DiskReader<T>, reading: Reading) {
    this.#options = options;
    this.#disk = disk;
    this.#log = options.replicator.options.log;
    this.#writer = writerOf(options.replicator.options.id);
    this.#history = reading.seenBefore ?? disk.own;
    this.#reading = {
      ...reading,
      onDecoded: (events) => this.#decoded.push(events as readonly T[]),
      isEarly: () => reading.beginning !== undefined && !this.#hasAnswer,
      onChunk: () => {
        this.#silentSinceMs = undefined;
        reading.onChunk?.();
      },
    };
    reading.position.incarnations.relyOn(this.#log.seen.incarnations);
  }

  async *mergedWith(follow: FollowKeepers<T>): Events<T> {
    const { signal } = this.#reading;
    const end = new AbortController();
    const stop = (): void => end.abort(signal.reason);
    signal.addEventListener("abort", stop);
    if (signal.aborted) stop();
    const stopWatching = this.#log.watch(() => {
      this.#mayHaveUnread = true;
      this.#wake();
    });
    const keepers = follow({ ...this.#reading, signal: end.signal }, (seen) => this.#onAnswer(seen));
    let local: Events<T> | undefined;
    let step: Promise<boolean | undefined> | undefined;
    let hasStepped = false;
    const onStep = (): void => {
      hasStepped = true;
      this.#silentSinceMs = undefined;
      this.#wake();
    };
    try {
      for (;;) {
        if (hasStepped && this.#decoded.length === 0) yield [];
        while (this.#decoded.length > 0) yield this.#decoded.shift()!;
        if (hasStepped || step === undefined) {
          if (await step) return;
          hasStepped = false;
          step = keepers.next().then(({ done }) => done);
          step.then(onStep, onStep);
        }
        if (local === undefined && this.#mayHaveUnread && !signal.aborted && this.#isDue()) local = this.#readLog();
        if (local === undefined) await this.#nextChange();
        else if ((await local.next()).done) local = undefined;
      }
    } finally {
      signal.removeEventListener("abort", stop);
      stopWatching();
      stop();
      await Promise.all([local?.return(undefined), keepers.return(undefined)]);
    }
  }

  #onAnswer(seen: Position): void {
    if (!this.#hasAnswer) this.#history = seen.onlyWriter(this.#writer);
    this.#hasAnswer = true;
    this.#skipped = undefined;
    this.#wake();
  }

  #nextChange(): Promise<void> {
    const { clock } = this.#options.replicator.options;
    return new Promise((resolve) => {
      const cancel = this.#mayHaveUnread ? clock.after(PAUSE_MS / 2, resolve) : undefined;
      this.#wake = () => {
        cancel?.();
        resolve();
      };
    });
  }

  /**
   * Returns the own events that the local log must not deliver. They include the gaps in the reader's position, because
   * a keeper has usually deleted those events on purpose.
   */
  get #passed(): Position {
    const passed = this.#reading.position.onlyWriter(this.#writer).trimmed();
    for (const { incarnation, n } of passed.endsOf(this.#writer)) passed.add(this.#writer, incarnation, 1, n);
    if (this.#skipped !== undefined) passed.merge(this.#skipped);
    return passed;
  }

  get #lacksBeginning(): boolean {
    return this.#reading.isEarly!() && this.#skipped === undefined;
  }

  /** Whether the local log should deliver its unread events now. */
  #isDue(): boolean {
    const { replicator, mesh } = this.#options;
    const [own, passed] = [this.#disk.own, this.#passed];
    const unread = own.without(passed);
    const hasNew = !this.#history.contains(unread);
    if (unread.count === 0 || (this.#hasAnswer && !hasNew && !this.#hasTakenOver)) {
      this.#mayHaveUnread = false;
      this.#silentSinceMs = undefined;
      return false;
    }
    const nowMs = replicator.options.clock.nowMs();
    this.#silentSinceMs ??= nowMs;
    const silentMs = nowMs - this.#silentSinceMs;
    if (silentMs >= NO_KEEPER_MS) return true;
    // The unread events would overtake older events that only the keepers still have.
    if (!this.#lacksBeginning && !passed.contains(this.#log.seen.onlyWriter(this.#writer).without(own))) return false;
    if (this.#hasTakenOver || (this.#hasAnswer && unread.sharedWith(this.#history).count === 0)) return true;
    // A slow keeper would answer a read of the last events, or of the whole topic, with other events or in another order.
    const { beginning, position } = this.#reading;
    const isUrgent = hasNew || (beginning === undefined ? position.writerCount > 0 : beginning.last === undefined);
    return silentMs >= PAUSE_MS && (isUrgent || (mesh().isKnown && replicator.keepers.length === 0));
  }

  /** Reads the local log to its end. If the read has no beginning yet, this only finds the beginning. */
  async *#readLog(): Events<T> {
    const log = this.#log;
    try {
      if (this.#lacksBeginning) return await this.#findBeginning();
      if (this.#skipped !== undefined) this.#reading.position.merge(this.#skipped);
      this.#hasTakenOver = true;
      this.#mayHaveUnread = false;
      this.#silentSinceMs = undefined;
      const session = log.seen
        .rebasedOn(new Incarnations(log.seen.incarnations))
        .withWriter(this.#writer, this.#passed);
      yield* this.#disk.readOwn({ ...this.#reading, offset: this.#offset }, session);
    } catch {
      // A failing disk must not end a read that the keepers can serve. The log's next change causes another attempt.
      this.#mayHaveUnread = false;
    }
  }

  async #findBeginning(): Promise<void> {
    const left = (await this.#disk.skippedBy(this.#reading)).onlyWriter(this.#writer).trimmed();
    // If the reader wants even the oldest event on this disk, it may also want older events that the keepers have.
    const isCertain = this.#reading.beginning?.last === 0 || left.sharedWith(this.#disk.own).count > 0;
    if (!this.#hasAnswer) this.#skipped = isCertain ? left : new Position();
  }
}
