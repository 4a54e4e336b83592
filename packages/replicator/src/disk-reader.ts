/**
 * Reads this node's own log for a program. If the log has lost events, the read waits for their repair
 * (`own-losses.ts`). Each `TopicReader` owns one instance, which holds no state of its own.
 */
import { addSpan, Incarnations, type Log, Position, type Span, writerOf } from "@meshwork/log";
import { clarifyRead } from "./clarify.js";
import { countEvents, FEW_EVENTS, inPortions } from "./portions.js";
import type { LossAnswer } from "./read-losses.js";
import {
  afterAnswer,
  beginningNow,
  eventsOf,
  learnIncarnations,
  type Reading,
  type TopicReaderOptions,
} from "./reading.js";
import type { Replicator } from "./replicator.js";

/**
 * These names stand for this node's own log among the keepers that report losses. The log counts twice, because events
 * can come back after the read has passed the end of the log, and can be lost during the read.
 */
const [OWN_LOG, OWN_LOG_AT_END] = ["own log", "own log at the end"];

export class DiskReader<T> {
  readonly #options: TopicReaderOptions<T>;
  readonly #replicator: Replicator;
  readonly #log: Log;

  constructor(options: TopicReaderOptions<T>) {
    this.#options = options;
    this.#replicator = options.replicator;
    this.#log = options.replicator.options.log;
  }

  /** Calls `onBegin` when the reader's position includes the events that the read skips. */
  async *read(reading: Reading, onBegin?: () => void): AsyncGenerator<readonly T[]> {
    const log = this.#log;
    const { position, signal } = reading;
    position.incarnations.relyOn(log.seen.incarnations);
    if (reading.beginning !== undefined) position.merge(await this.skippedBy(reading));
    onBegin?.();
    const session = position.rebasedOn(new Incarnations(log.seen.incarnations));
    const clarify = (writer: string) => clarifyRead(this.#replicator, session, writer, signal);
    for await (const batches of log.readHistory(session, { ...this.#optionsOf(reading), clarify })) {
      learnIncarnations(position, log.seen, batches);
      if (reading.share === undefined || countEvents(batches) <= FEW_EVENTS)
        yield eventsOf(this.#options, batches, reading);
      else yield* inPortions(batches, reading, (portion) => eventsOf(this.#options, portion, reading));
    }
  }

  /**
   * Reads this node's events that `session` lacks, and asks no other node. The read ends early if the log deletes
   * events, because it could then pass over events that the keepers still have.
   */
  async *readOwn(given: Reading, session: Position): AsyncGenerator<readonly T[]> {
    const reading = { ...given, live: false, onKept: undefined };
    const { id, log } = this.#replicator.options;
    const deleted = log.deleted.count;
    for await (const batches of log.read(session, this.#optionsOf(reading))) {
      if (log.deleted.count !== deleted) return;
      const own = batches.filter((batch) => batch.id === id);
      learnIncarnations(reading.position, log.seen, own);
      yield* inPortions(own, reading, (portion) => eventsOf(this.#options, portion, reading));
    }
  }

  /** Resolves with the events of this log that lie before the read's beginning. */
  async skippedBy(reading: Reading): Promise<Position> {
    const { position, live, signal, seenBefore, share } = reading;
    const beginning = beginningNow(this.#replicator.options.clock, reading);
    const left = await this.#replicator.losses.leftOut(position, { ...beginning, share, signal, isPatient: live });
    if (seenBefore !== undefined) left.removeAll(this.#log.seen.without(seenBefore));
    return left;
  }

  #optionsOf(reading: Reading) {
    const { position, live, signal, offset, share, pool, isFrugal, key } = reading;
    const { log, clock } = this.#replicator.options;
    const beginning = beginningNow(clock, reading);
    const onSkipped = (events: readonly Span[]) => {
      learnIncarnations(position, log.seen, events);
      for (const span of events) addSpan(position, span);
    };
    return { live, signal, offset, share, pool, isFrugal, key, onSkipped, beginning, isPatient: live };
  }

  /**
   * A position that lists the events that this node has written and still has on its disk. It is detached from the
   * log's list of incarnations, so that it can be compared with a program's position.
   */
  get own(): Position {
    return this.#log.heldOf(writerOf(this.#replicator.options.id)).rebasedOn(new Incarnations());
  }

  /** Reads this node's own log live, and reports each change of its losses. */
  async *follow(reading: Reading): AsyncGenerator<readonly T[]> {
    const { losses } = this.#replicator;
    const repair = reading.beginning?.last === 0 ? undefined : this.#whileRepaired(reading);
    if (repair !== undefined) await repair;
    const hear = () => reading.losses?.heard(OWN_LOG, this.#ownLosses);
    const stop = losses.watch(hear);
    try {
      yield* this.read(reading, () => losses.isRepairing || hear());
    } finally {
      stop();
    }
  }

  #whileRepaired({ position, beginning, key, signal }: Reading): Promise<void> | undefined {
    return this.#replicator.losses.whileRepaired(position, { ...beginning, key, signal });
  }

  /**
   * Reads the local disk to its end. A part of the disk can turn out to be damaged during the read. Then the method
   * calls `pull`, waits for the repair, and reads the events that have come back.
   */
  async *readRepaired(reading: Reading, pull?: () => Promise<void>): AsyncGenerator<readonly T[]> {
    const log = this.#log;
    for (let rest = reading; ; rest = { ...afterAnswer(reading), offset: undefined }) {
      await this.#whileRepaired(rest);
      const [wanted, lossCount] = [log.held.copy(), log.lossCount];
      reading.losses?.heard(OWN_LOG, this.#ownLosses);
      yield* this.read(rest);
      if (reading.signal.aborted) return;
      const read = reading.position.rebasedOn(new Incarnations(log.seen.incarnations));
      if (!(await this.#replicator.losses.haveStruck(read, wanted, lossCount))) return;
      await pull?.();
    }
  }

  /**
   * Returns the events that this node has appended since the program called `read`. These events may
   * have reached the keeper before the read request did. The keeper then takes them for history, and may skip them.
   */
  appendedSince({ seenBefore = new Position() }: Reading): Position {
    return this.#log.held.without(seenBefore);
  }

  /** Reports the lost events that a read which is not live still lacks at its end. */
  tellLosses({ losses, beginning }: Reading): void {
    if (beginning?.last === 0) return;
    losses?.heard(OWN_LOG_AT_END, this.#ownLosses);
    losses?.tell();
  }

  get #ownLosses(): LossAnswer {
    const { losses: missing, acceptedLosses: accepted, seen } = this.#log;
    return { missing, accepted, seen };
  }
}
