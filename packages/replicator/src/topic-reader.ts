/**
 * Reads a topic for a program. If this node keeps the topic, the events come from its own log; otherwise they come from
 * keepers. If a keeper goes away, the reader continues from the same position with another keeper.
 *
 * A read always includes the events that this node appended before the call. A program can therefore read the topic to
 * find out what it last appended.
 *
 * A read that is not live also returns all events that the running keepers had stored at the time of the call. If that
 * is impossible, the read fails with an error that says which keeper did not answer. Any single keeper may lack some
 * events, so every keeper is asked. A node that keeps the topic first pulls the events that it lacks. Any other node
 * first hands its own events over. It then reads from the keepers one after another, and requests only the events that
 * it has not received yet. A leaf asks one keeper, which pulls from the other keepers before it answers. If a keeper
 * cannot prove that some events are authentic, the read returns all other events and then fails (`unproven.ts`).
 *
 * If a keeper has lost events, the read waits for their repair (`own-losses.ts`). It then reports the events that it
 * still lacks (`read-losses.ts`).
 */

import {
  addSpan,
  type Batch,
  type Beginning,
  decodeLosses,
  decodePosition,
  encodePosition,
  Incarnations,
  type Log,
  MAX_WRITERS,
  type Pacing,
  Position,
  type ReadOffset,
  type Span,
  writerOf,
} from "@meshwork/log";
import { DecodeError, encodeTaken, encodeTopicRead, MeshError, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { type Channel, Chunks, readAnswer } from "./channel.js";
import { clarify } from "./clarify.js";
import { offerOf } from "./compression.js";
import { archiveErrorIn } from "./keeper-archive.js";
import { isLostConnection } from "./leaf-keepers.js";
import { openedUnlessAborted } from "./opening.js";
import { countEvents, FEW_EVENTS, inPortions, portionsOf } from "./portions.js";
import type { LossAnswer, ReadLosses } from "./read-losses.js";
import { readerRefusalIn } from "./refusals.js";
import type { Replicator } from "./replicator.js";
import type { KeeperState } from "./topic-core.js";
import type { TopicServer } from "./topic-server.js";
import { Unproven, unprovenIn } from "./unproven.js";

const PAUSE_MS = 500;
/** A leaf doubles its pause after each failed attempt to read from a keeper, up to this limit. */
const MAX_LEAF_PAUSE_MS = 300_000;
/**
 * A reader waits this long before it assumes that there is no keeper. A new node learns all members within this time.
 */
const NO_KEEPER_MS = 5_000;
/**
 * A read that is not live waits at most this long for a keeper to confirm this node's own events. The limit lets a node
 * read while it uploads a long backlog. It is below the 3 s for which opening a table waits for progress.
 */
const HAND_OVER_MS = 2_000;
/**
 * The assumed travel time of a read request to the keeper.
 *
 * A live read with `last` must also return every event that arrives after the program has called `read`. The request
 * therefore tells the keeper how long ago that call was, including this travel time. If the keeper's answer takes
 * longer than the assumed time, the keeper may have skipped some of those events. The reader then repeats the request,
 * with twice the measured time as the travel time. It stops repeating once the assumed time has reached
 * `MAX_TRAVEL_MS`.
 */
const TRAVEL_MS = 10;
const MAX_TRAVEL_MS = 5_000;

/**
 * These names stand for this node's own log among the keepers that report losses. The log counts twice, because events
 * can come back after the read has passed the end of the log, and can be lost during the read.
 */
const [OWN_LOG, OWN_LOG_AT_END] = ["own log", "own log at the end"];

export interface Reading extends Pacing {
  /** The events that the program already has. The position grows with each event that is read. */
  readonly position: Position;
  /**
   * Where the read begins: at the last few events (`last`), or at a time (`sinceMs`). Once a keeper or the local log
   * has chosen the starting point, retries ignore `last` and continue from `position`. `sinceMs` also applies to
   * retries.
   */
  readonly beginning: Beginning | undefined;
  readonly live: boolean;
  readonly signal: AbortSignal;
  /** A read that is not live fails after this time without progress. */
  readonly timeoutMs: number;
  /** When the program called `read`, by the replicator's clock. */
  readonly askedAtMs: number;
  /**
   * The events that this node and its programs had when `read` was called. This is set only for a live read with
   * `last`.
   */
  readonly seenBefore: Position | undefined;
  /**
   * Returns how many delivered events the program has not consumed yet. The reader uses this number to report progress
   * to keepers.
   */
  readonly untaken?: (() => number) | undefined;
  /** If true, the program does not count as a reader of the topic, and keepers do not record its progress. */
  readonly looks?: boolean | undefined;
  /** The read returns only events whose keys match this filter. */
  readonly key?: string | undefined;
  /** The name of the client, if the node reads on behalf of a client. */
  readonly client?: string | undefined;
  /** The offset on the local disk at which an earlier read of the program ended. */
  readonly offset?: ReadOffset | undefined;
  /** If true, the read returns expired events instead of skipping them. */
  readonly includeExpired?: boolean | undefined;
  /** Collects the events that keepers could not prove authentic. `read` sets this field if the read is not live. */
  readonly unproven?: Unproven;
  /** Is told about the lost events that the read lacks. */
  readonly losses?: ReadLosses | undefined;
  /** If true, a read of only the local disk waits for the repair of lost events, as every other read does. */
  readonly awaitsRepair?: boolean | undefined;
}

export interface TopicReaderOptions<T> {
  readonly replicator: Replicator;
  readonly server: TopicServer;
  /**
   * Adds the batches to the program's position. Returns those of their events that were not in the position before and
   * that the read's options select.
   */
  readonly eventsOf: (batches: readonly Batch[], reading: Reading) => readonly T[];
  /** Returns the time at which the event was appended, in ms. */
  readonly timeOf: (event: T) => number;
  /** Returns the event's number, which orders the events that a writer has appended in the same ms. */
  readonly numberOf?: (event: T) => number;
  /** Returns the batches without those that the keeper cannot prove to be authentic. */
  readonly prove: (keeper: string, batches: readonly Batch[]) => Promise<readonly Batch[]>;
  /** Tells whether this node knows the members of the mesh, and whether it is the only member. */
  readonly mesh: () => { readonly isKnown: boolean; readonly isAlone: boolean };
  /** Called repeatedly while the topic has no keeper, once a live reader has waited for longer than `NO_KEEPER_MS`. */
  readonly onNoKeeper: () => void;
  /** Returns an error if the topic is in a linked mesh and this node is no longer allowed to read it. */
  readonly refusal?: () => MeshError | undefined;
}

export class TopicReader<T> {
  readonly #options: TopicReaderOptions<T>;
  readonly #replicator: Replicator;
  readonly #log: Log;
  /** Holds the open streams, each with the id of its keeper. */
  readonly #streams = new Map<Channel, string>();
  /**
   * True once a keeper has sent a batch with a wrong hash. From then on, the reader asks keepers to check the hashes
   * before they send batches. Normally only the reader checks them, because the check would be 40 % of a keeper's work
   * for a read.
   */
  #hasSeenDamage = false;
  /**
   * Holds one function for each read that is pausing before a retry. Calling the function ends the pause and removes
   * the function from this set.
   */
  readonly #pauses = new Set<() => void>();
  #leafKeepers = "";

  constructor(options: TopicReaderOptions<T>) {
    this.#options = options;
    this.#replicator = options.replicator;
    this.#log = options.replicator.options.log;
    options.replicator.onChosen = () => this.#onChosen();
  }

  /** Called when a leaf has chosen its keepers. If they have changed, all paused reads retry at once. */
  #onChosen(): void {
    this.leaveFormerKeepers();
    const { keepers, leafKeepers } = this.#replicator;
    const current = [...keepers.slice(0, 1), ...leafKeepers!.listed].map(({ id, boot }) => `${id} ${boot}`).join();
    if (current === this.#leafKeepers) return;
    this.#leafKeepers = current;
    for (const end of this.#pauses) end();
  }

  /**
   * Ends the streams from nodes that are no longer keepers, because those nodes get no new events. The reads continue
   * at other keepers.
   */
  leaveFormerKeepers(): void {
    for (const [channel, keeper] of this.#streams)
      if (!this.#replicator.keepers.some(({ id }) => id === keeper)) channel.destroy();
  }

  read(reading: Reading): AsyncGenerator<readonly T[]> {
    return reading.live ? this.#read(reading) : this.#readToEnd(reading);
  }

  /** Reads only this node's own log. */
  async *readDisk(reading: Reading): AsyncGenerator<readonly T[]> {
    if (reading.live) return yield* this.#followDisk(reading);
    const { keeps } = this.#replicator.options;
    const { awaitsRepair, signal } = reading;
    yield* awaitsRepair ? this.#readRepaired(reading) : this.#readDisk(reading);
    if (!signal.aborted && (awaitsRepair || (keeps && !this.#replicator.losses.isRepairing))) this.#tellLosses(reading);
  }

  /** Reports the lost events that a read which is not live still lacks at its end. */
  #tellLosses({ losses, beginning }: Reading): void {
    if (beginning?.last === 0) return;
    losses?.heard(OWN_LOG_AT_END, this.#ownLosses);
    losses?.tell();
  }

  get #ownLosses(): LossAnswer {
    const { losses: missing, acceptedLosses: accepted, seen } = this.#log;
    return { missing, accepted, seen };
  }

  #eventsOf(batches: readonly Batch[], reading: Reading): readonly T[] {
    const events = this.#options.eventsOf(batches, reading);
    if (reading.live) reading.losses?.advanced();
    return events;
  }

  async *#readToEnd(reading: Reading): AsyncGenerator<readonly T[]> {
    const unproven = new Unproven(this.#replicator.options);
    try {
      yield* this.#read({ ...reading, unproven });
    } catch (error) {
      throw unprovenIn(error) ?? archiveErrorIn(error) ?? error;
    }
    if (reading.signal.aborted) return;
    unproven.check(reading.position);
    this.#tellLosses(reading);
  }

  #read(reading: Reading): AsyncGenerator<readonly T[]> {
    const last = reading.beginning?.last;
    if (this.#replicator.options.keeps && (reading.live || this.#hasEnough(last))) return this.#readKept(reading);
    return reading.live ? this.#follow(reading) : this.#readFromKeepers(reading);
  }

  #readFromKeepers(reading: Reading): AsyncGenerator<readonly T[]> {
    const last = reading.beginning?.last;
    if (last === undefined) return this.#readAll(reading);
    return reading.key === undefined
      ? this.#readLast(reading, last)
      : this.#readLastOfKey(reading, last, (each) => this.#readAll(each));
  }

  /**
   * Whether this keeper's own log has enough events for the read. Its retention may have deleted events that other
   * keepers still have.
   */
  #hasEnough(last = Number.POSITIVE_INFINITY): boolean {
    return this.#log.gone.count === 0 || this.#log.readable.count >= last;
  }

  async *#readKept(reading: Reading): AsyncGenerator<readonly T[]> {
    if (!reading.live) {
      yield* this.#readComplete(reading);
      if (!reading.signal.aborted && reading.beginning?.last !== 0)
        this.#replicator.unpulled.checkProven(reading.position);
      return;
    }
    const stop = this.#options.server.readLive();
    try {
      yield* this.#followDisk(reading);
    } finally {
      stop();
    }
  }

  /** Reads this node's own log live, and reports each change of its losses. */
  async *#followDisk(reading: Reading): AsyncGenerator<readonly T[]> {
    const { losses } = this.#replicator;
    const repair = reading.beginning?.last === 0 ? undefined : this.#whileRepaired(reading);
    if (repair !== undefined) await repair;
    const hear = () => reading.losses?.heard(OWN_LOG, this.#ownLosses);
    const stop = losses.watch(hear);
    try {
      yield* this.#readDisk(reading, () => losses.isRepairing || hear());
    } finally {
      stop();
    }
  }

  #whileRepaired({ position, beginning, key, signal }: Reading): Promise<void> | undefined {
    return this.#replicator.losses.whileRepaired(position, { ...beginning, key, signal });
  }

  /** Pulls from the other keepers, then reads the local disk. */
  async *#readComplete(reading: Reading): AsyncGenerator<readonly T[]> {
    // Wait until the log has scanned its damaged files. Until then, the log still counts the destroyed events as
    // received, so a pull would not request them.
    await this.#log.countLosses();
    await this.#pullAll(reading);
    const { last } = reading.beginning ?? {};
    if (this.#replicator.unpulled.lacksArchivedFor({ last, key: reading.key }))
      return yield* this.#readFromKeepers(reading);
    const read = (each: Reading) => this.#readRepaired(each, () => this.#pullAll(reading));
    if (last !== undefined && reading.key !== undefined) yield* this.#readLastOfKey(reading, last, read);
    else yield* atMost(reading, read(reading));
  }

  /**
   * Reads the local disk to its end. A part of the disk can turn out to be damaged during the read. Then the method
   * calls `pull`, waits for the repair, and reads the events that have come back.
   */
  async *#readRepaired(reading: Reading, pull?: () => Promise<void>): AsyncGenerator<readonly T[]> {
    const log = this.#log;
    for (let rest = reading; ; rest = { ...afterAnswer(reading), offset: undefined }) {
      await this.#whileRepaired(rest);
      const [wanted, lossCount] = [log.held.copy(), log.lossCount];
      reading.losses?.heard(OWN_LOG, this.#ownLosses);
      yield* this.#readDisk(rest);
      if (reading.signal.aborted) return;
      const read = reading.position.rebasedOn(new Incarnations(log.seen.incarnations));
      if (!(await this.#replicator.losses.haveStruck(read, wanted, lossCount))) return;
      await pull?.();
    }
  }

  /** Resolves when this keeper has all events that the other keepers had. */
  async #pullAll({ timeoutMs, signal }: Reading): Promise<void> {
    const { clock } = this.#replicator.options;
    const idleTimeout = new IdleTimeout(this.#replicator, timeoutMs, signal);
    // A pull can take longer than one wait, so each wait accepts all pulls that have started since this point.
    const above = this.#replicator.lanesOpened;
    for (;;) {
      const untilMs = clock.nowMs() + PAUSE_MS;
      // A wait covers only the keepers that are known when it begins.
      const { isKnown } = this.#options.mesh();
      const { isMet } = await this.#replicator.wait({ kind: "everything", above, untilMs }, signal);
      if (isMet && isKnown) return;
      signal.throwIfAborted();
      const refusal = this.#replicator.refusals.ofAny("pull", this.#replicator.keepers);
      if (refusal !== undefined) throw refusal;
      if (idleTimeout.isOver(this.#replicator.progressOfPulls(above))) throw this.#unanswered(timeoutMs);
      if (isMet) await this.#pause(signal);
    }
  }

  /** Calls `onBegin` when the reader's position includes the events that the read skips. */
  async *#readDisk(reading: Reading, onBegin?: () => void): AsyncGenerator<readonly T[]> {
    const log = this.#log;
    const { position, live, signal, seenBefore, offset, share, pool, key } = reading;
    position.incarnations.relyOn(log.seen.incarnations);
    const beginning = this.#beginningNow(reading);
    if (beginning !== undefined) {
      const left = await this.#replicator.losses.leftOut(position, { ...beginning, share, signal, isPatient: live });
      if (seenBefore !== undefined) left.removeAll(log.seen.without(seenBefore));
      position.merge(left);
    }
    onBegin?.();
    const session = position.rebasedOn(new Incarnations(log.seen.incarnations));
    const askFor = (writer: string) => clarify(this.#replicator, session, writer, signal);
    const onSkipped = (events: readonly Span[]) => {
      learnIncarnations(position, log.seen, events);
      for (const span of events) addSpan(position, span);
    };
    const options = { live, signal, clarify: askFor, offset, share, pool, key, onSkipped, beginning, isPatient: live };
    for await (const batches of log.readHistory(session, options)) {
      learnIncarnations(position, log.seen, batches);
      if (share === undefined || countEvents(batches) <= FEW_EVENTS) yield this.#eventsOf(batches, reading);
      else yield* inPortions(batches, reading, (portion) => this.#eventsOf(portion, reading));
    }
  }

  /**
   * A position that lists the events that this node has written and still has on its disk. It is detached from the
   * log's list of incarnations, so that it can be compared with a program's position.
   */
  get #own(): Position {
    return this.#log.heldOf(writerOf(this.#replicator.options.id)).rebasedOn(new Incarnations());
  }

  /** Reads live from one keeper at a time, and switches to another keeper when the stream ends or fails. */
  async *#follow(reading: Reading): AsyncGenerator<readonly T[]> {
    const { signal } = reading;
    const { clock, onFailed } = this.#replicator.options;
    const startedAtMs = clock.nowMs();
    let having = this.#own;
    const not = new Set<string>();
    const refusing = new Set<string>();
    let rest = reading;
    let failures = 0;
    while (!signal.aborted) {
      const ended = this.#options.refusal?.();
      if (ended !== undefined) throw ended;
      const wait = { kind: "keeper", having, not, untilMs: clock.nowMs() + PAUSE_MS } as const;
      const { keeper } = await this.#replicator.wait(wait, signal);
      const { stopReason } = this.#replicator;
      if (stopReason !== undefined) {
        // A stopped replicator ends each wait at once. Its owner may be about to abort the read, which is no failure.
        await this.#pause(signal);
        if (signal.aborted) return;
        throw stopReason;
      }
      if (keeper === undefined) {
        not.clear();
        // A live read normally waits for a keeper that has this node's own events. If no keeper has confirmed those
        // events within `NO_KEEPER_MS`, read them from the local log instead. The keepers' disks may be full, for
        // example. Then read the events of other nodes from any keeper.
        if (!reading.beginning?.last && clock.nowMs() - startedAtMs > NO_KEEPER_MS && having.writerCount > 0) {
          having = new Position();
          yield* this.#readDisk({ ...rest, live: false });
        }
        const isLate = clock.nowMs() - startedAtMs > NO_KEEPER_MS;
        if (isLate && this.#replicator.keepers.length === 0) this.#options.onNoKeeper();
        continue;
      }
      not.add(keeper);
      try {
        for await (const events of this.#readFrom(keeper, rest, () => (rest = afterAnswer(reading)))) {
          not.clear();
          refusing.delete(keeper);
          failures = 0;
          yield events;
        }
      } catch (error) {
        if (signal.aborted) return;
        // The read fails for good once every keeper has refused it. A keeper may also reject the whole connection, with
        // MESH_E_NOT_ADMITTED. Count that error as a refusal only if some keeper has already refused the read request.
        const isClosed = refusing.size > 0 && (error as MeshError).code === "MESH_E_NOT_ADMITTED";
        const refusal = isClosed ? (error as MeshError) : readerRefusalIn(error);
        if (refusal !== undefined) refusing.add(keeper);
        failures = this.#avoidOnLeaf(keeper, error) ? failures + 1 : 0;
        if (refusal !== undefined && this.#replicator.keepers.every(({ id }) => refusing.has(id))) throw refusal;
        onFailed(keeper, error);
        // If the topic is in a linked mesh, search that mesh for keepers again, because other nodes may keep the topic
        // by now.
        if (this.#replicator.options.isRemote) this.#replicator.options.search();
        await this.#pause(signal, Math.min(PAUSE_MS * 2 ** failures, MAX_LEAF_PAUSE_MS));
      }
    }
  }

  /**
   * On a leaf, switches to the next keeper after a failed read. Returns false, and does nothing, if this node is not a
   * leaf, or if the read failed because the connection was lost.
   */
  #avoidOnLeaf(keeper: string, error: unknown): boolean {
    const { leafKeepers } = this.#replicator;
    if (leafKeepers === undefined || isLostConnection(error)) return false;
    leafKeepers.avoid(keeper);
    return true;
  }

  /**
   * Reads from the keepers one after another, each time only the events that the reader still lacks. Finally, it reads
   * the events that only this node has.
   */
  async *#readAll(reading: Reading): AsyncGenerator<readonly T[]> {
    yield* this.#askEach(reading, (keeper, signal) => this.#readFrom(keeper, { ...reading, signal }));
    const { seen, readable, archive } = this.#log;
    const hasAll = reading.position.rebasedOn(new Incarnations(seen.incarnations)).contains(readable);
    // Read the local log if it has events that the reader still lacks. If this node's log has an archive, read the log
    // in any case. The archive may have lost events, and only a local read tells the reader about that loss.
    if (!hasAll || archive !== undefined || this.#replicator.losses.isRepairing) yield* this.#readRepaired(reading);
  }

  /**
   * Reads the last events from the keeper that has seen the most events. Events of this node that the keeper still
   * lacks come from the local disk. If the topic has no more events than `last`, all keepers are read.
   */
  async *#readLast(reading: Reading, last: number): AsyncGenerator<readonly T[]> {
    const own = this.#own;
    const answers: { readonly keeper: string; readonly seen: Position }[] = [];
    for await (const answer of this.#askEach(reading, (keeper, signal) => this.#query(keeper, signal)))
      answers.push(answer);
    const [first, ...others] = answers;
    if (first === undefined) return yield* this.#readRepaired(reading);
    const { keeper, seen } = others.reduce((best, each) => (each.seen.count > best.seen.count ? each : best), first);
    const all = new Position();
    for (const answer of answers) all.merge(answer.seen);
    if (all.count > seen.count && all.count + all.countLacking(own) <= last)
      return yield* atMost(reading, this.#readAll(afterAnswer(reading)));
    const waiting = Math.min(last, seen.countLacking(own));
    const begin = (count: number): Reading => ({ ...reading, beginning: { ...reading.beginning, last: count } });
    if (last === waiting) reading.position.merge(seen);
    else yield* atMost(begin(last - waiting), this.#readWithinTimeout(keeper, begin(last - waiting)));
    if (waiting > 0) yield* atMost(begin(waiting), this.#readDisk(begin(waiting)));
  }

  /** Reads from this keeper alone, and fails if it sends nothing for `timeoutMs`. */
  async *#readWithinTimeout(keeper: string, reading: Reading): AsyncGenerator<readonly T[]> {
    const { timeoutMs, signal } = reading;
    const limit = new IdleTimeout(this.#replicator, timeoutMs, signal).limit();
    try {
      for await (const events of this.#readFrom(keeper, { ...reading, signal: limit.signal })) {
        limit.stop();
        yield events;
        limit.renew();
      }
      limit.signal.throwIfAborted();
    } catch (error) {
      throw limit.signal.aborted && !signal.aborted ? this.#unanswered(timeoutMs, new Map([[keeper, error]])) : error;
    } finally {
      limit.stop();
    }
  }

  /**
   * Yields the newest events by timestamp that match the key filter, at most `last` of them. This takes two reads,
   * because a keeper orders events by arrival, and a writer that was offline delivers old events late. The first read
   * gets the same number of matching events, but those that arrived most recently. The newest events cannot be older
   * than the oldest event of that first read, so the second read begins at that event's timestamp.
   */
  async *#readLastOfKey(
    given: Reading,
    last: number,
    read: (reading: Reading) => AsyncGenerator<readonly T[]>,
  ): AsyncGenerator<readonly T[]> {
    // With an offset, the second read would resume where the first has ended.
    const reading = { ...given, offset: undefined };
    const arrivedLast = await this.#newestOf(read({ ...reading, position: reading.position.copy() }), last);
    if (last === 0) return;
    const sinceMs = arrivedLast.length < last ? reading.beginning?.sinceMs : this.#options.timeOf(arrivedLast[0]!);
    yield await this.#newestOf(read({ ...reading, beginning: sinceMs === undefined ? undefined : { sinceMs } }), last);
  }

  /** Returns the `count` events with the newest timestamps, oldest first. */
  async #newestOf(all: AsyncGenerator<readonly T[]>, count: number): Promise<readonly T[]> {
    const { timeOf, numberOf = () => 0 } = this.#options;
    const byAge = (one: T, other: T) => timeOf(one) - timeOf(other) || numberOf(one) - numberOf(other);
    let found: readonly T[] = [];
    for await (const events of all) if (events.length > 0) found = [...found, ...events].sort(byAge).slice(-count);
    return found;
  }

  async *#query(
    keeper: string,
    signal: AbortSignal,
  ): AsyncGenerator<{ readonly keeper: string; readonly seen: Position }> {
    const seen = new Position();
    const query = {
      position: new Position(),
      beginning: { last: 0 },
      live: false,
      signal,
      timeoutMs: 0,
      askedAtMs: 0,
      looks: true,
    };
    for await (const _ of this.#readFrom(keeper, { ...query, seenBefore: undefined }, (answer) => seen.merge(answer)));
    yield { keeper, seen };
  }

  /**
   * Sends this node's buffered events, and waits until a keeper has confirmed them. Once a program has read its own
   * events back, a read on any other node therefore finds them too. The wait ends early if sending has failed at every
   * keeper, because a node must still be able to read while the keepers refuse its events.
   */
  async #handOver(withinMs: number, signal: AbortSignal): Promise<void> {
    const { clock, keeps } = this.#replicator.options;
    const having = this.#own;
    if (keeps || having.writerCount === 0) return;
    const startedAtMs = clock.nowMs();
    const endMs = startedAtMs + withinMs;
    // A keeper's state keeps its error during the next attempt. That attempt counts until it has failed too.
    const isTried = ({ error, nextAtMs = 0 }: KeeperState) => error === undefined || nextAtMs <= startedAtMs;
    while (clock.nowMs() < endMs && this.#replicator.states.some(isTried)) {
      const untilMs = Math.min(endMs, clock.nowMs() + PAUSE_MS);
      const { isMet } = await this.#replicator.wait({ kind: "keeper", having, not: new Set(), untilMs }, signal);
      signal.throwIfAborted();
      // A wait that fails before its deadline means that the replicator has stopped.
      if (isMet || clock.nowMs() < untilMs) return;
    }
  }

  /**
   * Hands this node's own events over, and then calls `ask` for each keeper until that keeper has answered or is gone.
   * Yields whatever `ask` yields.
   */
  async *#askEach<Found>(
    { timeoutMs, signal }: Reading,
    ask: (keeper: string, signal: AbortSignal) => AsyncGenerator<Found>,
  ): AsyncGenerator<Found> {
    const idleTimeout = new IdleTimeout(this.#replicator, timeoutMs, signal);
    const asked = new Set<string>();
    const failed = new Map<string, unknown>();
    let leafPauses = 0;
    let mustHandOver = true;
    // Remember the errors that keepers report about their archive. The read's last attempt usually just times out, and
    // reporting that timeout would hide the real cause.
    const archiveErrors = new Map<string | undefined, MeshError>();
    const unanswered = () => archiveErrors.get([...failed.keys()][0]) ?? this.#unanswered(timeoutMs, failed);
    for (let progress = 0; ; ) {
      const keeper = this.#replicator.keepersToRead.find(({ id }) => !asked.has(id) && !failed.has(id))?.id;
      if (keeper === undefined) {
        const { isKnown, isAlone } = this.#options.mesh();
        const isOnlyKeeper = this.#replicator.options.keeps && asked.size === 0;
        if (failed.size === 0 && (asked.size > 0 || isOnlyKeeper) && isKnown) return;
        const isHopeless = asked.size === 0 && isAlone && idleTimeout.silentMs > NO_KEEPER_MS;
        if (isHopeless || idleTimeout.isOver(progress)) throw unanswered();
        // Try again after a pause. By then, this node may have learned of more keepers, or a keeper that does not
        // answer may have been removed from the directory.
        const backsOff = this.#replicator.leafKeepers !== undefined && failed.size > 0;
        const leftMs = timeoutMs - idleTimeout.silentMs;
        await this.#pause(
          signal,
          backsOff ? Math.min(PAUSE_MS * 2 ** leafPauses++, MAX_LEAF_PAUSE_MS, leftMs) : PAUSE_MS,
        );
        signal.throwIfAborted();
        if (backsOff && idleTimeout.isOver(progress)) throw unanswered();
        failed.clear();
        continue;
      }
      if (mustHandOver) {
        mustHandOver = false;
        // Leave half of the remaining time for the keeper's answer.
        await this.#handOver(Math.min(HAND_OVER_MS, (timeoutMs - idleTimeout.silentMs) / 2), signal);
        continue;
      }
      const limit = idleTimeout.limit();
      try {
        for await (const found of ask(keeper, limit.signal)) {
          limit.stop();
          yield found;
          idleTimeout.isOver(++progress);
          limit.renew();
        }
        limit.signal.throwIfAborted();
        asked.add(keeper);
        idleTimeout.isOver(++progress);
      } catch (error) {
        signal.throwIfAborted();
        const refusal = readerRefusalIn(error) ?? unprovenIn(error);
        if (refusal !== undefined) throw refusal;
        failed.set(keeper, error);
        const ofArchive = archiveErrorIn(error, this.#replicator.nameOf(keeper));
        // Archived events have expired before this read reached them. Do not retry, because a new attempt would skip
        // those events and end without an error.
        if (ofArchive?.code === "MESH_E_OVERTAKEN") throw ofArchive;
        if (ofArchive !== undefined) archiveErrors.set(keeper, ofArchive);
        if (!limit.signal.aborted) this.#avoidOnLeaf(keeper, error);
      } finally {
        limit.stop();
      }
    }
  }

  #unanswered(timeoutMs: number, failed: ReadonlyMap<string, unknown> = new Map()): MeshError {
    const { name: topic } = this.#replicator.options;
    const hint = '{ from: "disk" } reads what this node stores';
    const [state] = this.#replicator.states.filter(({ error }) => error !== undefined);
    const [keeper, error] = [...failed][0] ?? (state === undefined ? [] : [state.keeper, state.error]);
    const { isKnown } = this.#options.mesh();
    if (keeper !== undefined) {
      const why = `a keeper may have events of ${topic} that others lack, but does not send them: ${(error as Error)?.message ?? error}`;
      return new MeshError("MESH_E_TIMEOUT", `${why}; ${hint}`);
    }
    // An empty list of keepers normally means that no node keeps the topic. On a leaf it can mean that the keepers are
    // unreachable, because a leaf omits a keeper for a while after a failed dial.
    const orPaused = this.#replicator.leafKeepers === undefined ? "" : ", or this leaf cannot reach its keepers";
    if (isKnown) return new MeshError("MESH_E_NO_CANDIDATE", `no node keeps the topic ${topic}${orPaused}; ${hint}`);
    const why = `no other node has answered for ${timeoutMs} ms, so nobody knows all events of ${topic}`;
    return new MeshError("MESH_E_UNREACHABLE", `${why}; ${hint}`);
  }

  async *#readFrom(
    keeper: string,
    reading: Reading,
    onAnswer: (seen: Position) => void = () => {},
    travelMs = TRAVEL_MS,
  ): AsyncGenerator<readonly T[]> {
    const { position, live, signal, looks, key, client } = reading;
    const { topic, network, clock, leaf } = this.#replicator.options;
    const openedAtMs = clock.nowMs();
    const request = {
      topic,
      after: encodePosition(position),
      live,
      isKeeper: false,
      looks,
      key,
      client,
      frames: offerOf(network),
    };
    // A keeper may normally send batches without checking their hashes, because the reader checks them and repeats the
    // read if a batch is damaged. If the read asks for the `last` few events, the keeper must check the hashes, because
    // a repeated read could select different events.
    const unchecked = !this.#hasSeenDamage && reading.beginning?.last === undefined;
    const body = encodeTopicRead({
      ...request,
      unchecked,
      isLeaf: leaf && true,
      ...this.#beginningNow(reading, travelMs),
    });
    const channel = await openedUnlessAborted(network.open(keeper, TOPIC_OPERATIONS.read, body), signal);
    let stop = () => channel.destroy();
    const onAbort = () => stop();
    signal.addEventListener("abort", onAbort);
    if (signal.aborted) stop();
    if (live) this.#streams.set(channel, keeper);
    let rest = reading;
    try {
      // Stop reading from this peer if it is no longer a keeper. While the stream was opening, a new rule may have
      // forbidden the peer to keep the topic.
      if (live && !this.#replicator.keepers.some(({ id }) => id === keeper)) return;
      if (!live) channel.end();
      const { last } = reading.beginning ?? {};
      const { seen, skipped, takenEveryMs, losses, chunks } = await answerOf(channel, reading, this.#replicator);
      const tookMs = clock.nowMs() - openedAtMs;
      if (last !== undefined && live && tookMs > travelMs && travelMs < MAX_TRAVEL_MS) {
        channel.destroy();
        return yield* this.#readFrom(keeper, reading, onAnswer, 2 * tookMs);
      }
      // With `last: 0`, the program wants only new events. Skip the events that this node already had when the program
      // started the read, even if they reached the keeper after that moment.
      if (last === 0 && live && reading.seenBefore !== undefined)
        position.merge(reading.seenBefore.rebasedOn(new Incarnations()));
      // The keeper lists in `skipped` the events before the read's starting point. Count them as read only if the
      // reader asked for a starting point. Otherwise a malicious keeper could use this list to hide all events.
      if (skipped !== undefined && reading.beginning !== undefined) position.merge(skipped);
      rest = afterAnswer(reading);
      onAnswer(seen);
      reading.losses?.heard(keeper, { ...losses, seen });
      let delivered = 0;
      const eventsOf = (batches: readonly Batch[]) => {
        const events = this.#eventsOf(batches, reading);
        // Count all events of the batches, even those that the key filter drops. This number is reported to the keeper,
        // which compares it with the number of events that it has sent.
        delivered += key === undefined ? events.length : countEvents(batches);
        return events;
      };
      if (live) {
        const taken = () => Math.max(0, delivered - (reading.untaken?.() ?? 0));
        if (takenEveryMs === undefined) channel.end();
        else stop = this.#reportTaken(channel, takenEveryMs, taken);
      }
      if (last !== undefined && live) yield* this.#appendedSince(reading);
      for (let batches = await chunks.next(); batches !== undefined; batches = await chunks.next()) {
        const admitted = await this.#options.prove(keeper, batches);
        if (admitted.length < batches.length) reading.unproven?.add(this.#replicator.nameOf(keeper), batches, admitted);
        for (const proven of portionsOf(admitted)) {
          learnIncarnations(position, seen, proven);
          if (reading.share === undefined) yield eventsOf(proven);
          else yield* inPortions(proven, reading, eventsOf);
        }
      }
    } catch (error) {
      // A keeper ends the stream with this code if its losses have changed. Its next answer describes them.
      const hasNewLosses = (error as MeshError | undefined)?.handlerCode === "MESH_E_EVENTS_LOST";
      if (!hasNewLosses && !(unchecked && error instanceof DecodeError)) throw error;
      this.#hasSeenDamage ||= !hasNewLosses;
      stop();
      channel.destroy();
      yield* this.#readFrom(keeper, hasNewLosses ? rest : reading, onAnswer, travelMs);
    } finally {
      this.#streams.delete(channel);
      signal.removeEventListener("abort", onAbort);
      stop();
    }
  }

  /**
   * Reports to the keeper how many events of this stream the program has consumed. It checks the count every `everyMs`,
   * and sends a report only if the count has changed. Returns a function that sends a final report and ends the stream.
   */
  #reportTaken(channel: Channel, everyMs: number, taken: () => number): () => void {
    const { after } = this.#replicator.options.clock;
    let lastReported = -1;
    let cancel = () => {};
    const report = () => {
      const events = taken();
      if (events !== lastReported) channel.write(encodeTaken(events))?.catch(() => {});
      lastReported = events;
    };
    const reportPeriodically = () => {
      report();
      cancel = after(everyMs, reportPeriodically);
    };
    reportPeriodically();
    let hasEnded = false;
    return () => {
      if (hasEnded) return;
      hasEnded = true;
      cancel();
      report();
      channel.end();
      // The keeper normally responds by ending its half of the stream. If the keeper is gone, this timer destroys the
      // stream.
      this.#replicator.deadlines.after(PAUSE_MS, () => channel.destroy());
    };
  }

  /**
   * Reads from the local disk the events that this node has appended since the program called `read`. These events may
   * have reached the keeper before the read request did. The keeper then takes them for history, and may skip them.
   */
  async *#appendedSince(reading: Reading): AsyncGenerator<readonly T[]> {
    const since = this.#log.held.without(reading.seenBefore ?? new Position());
    if (since.count === 0) return;
    reading.position.removeAll(since);
    yield* this.#readDisk({ ...reading, live: false, beginning: undefined });
  }

  /**
   * Returns the options that define where a read begins, for a request that is sent now. For a live read, they include
   * how long ago the program started the read, so that it also gets the events that have arrived since. For a read that
   * is not live, the starting point is chosen among the events that exist now.
   */
  #beginningNow({ beginning, askedAtMs, live, key }: Reading, travelMs = 0): Beginning | undefined {
    const askedMsAgo = Math.ceil(this.#replicator.options.clock.nowMs() - askedAtMs + travelMs);
    if (beginning === undefined) return undefined;
    return live ? { ...beginning, askedMsAgo, key } : { ...beginning, key };
  }

  #pause(signal: AbortSignal, ms = PAUSE_MS): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        cancel();
        this.#pauses.delete(end);
        signal.removeEventListener("abort", end);
        resolve();
      };
      const cancel = this.#replicator.options.clock.after(ms, end);
      this.#pauses.add(end);
      signal.addEventListener("abort", end);
    });
  }
}

/** Ends a read that makes no progress for `timeoutMs`. */
class IdleTimeout {
  readonly #replicator: Replicator;
  readonly #timeoutMs: number;
  readonly #signal: AbortSignal;
  #progress: number | undefined;
  #sinceMs: number;

  constructor(replicator: Replicator, timeoutMs: number, signal: AbortSignal) {
    this.#replicator = replicator;
    this.#timeoutMs = timeoutMs;
    this.#signal = signal;
    this.#sinceMs = this.#nowMs;
  }

  get #nowMs(): number {
    return this.#replicator.options.clock.nowMs();
  }

  get silentMs(): number {
    return this.#nowMs - this.#sinceMs;
  }

  /**
   * Whether the read has made no progress for the whole timeout. `progress` is any number that changes whenever the
   * read advances.
   */
  isOver(progress: number): boolean {
    if (progress !== this.#progress) this.#sinceMs = this.#nowMs;
    this.#progress = progress;
    return this.silentMs >= this.#timeoutMs;
  }

  /**
   * Returns a signal that aborts when the read's idle timeout expires, or when the program's signal aborts. The time
   * that the program spends processing events must not count towards the timeout. The caller therefore stops the timer
   * with `stop`, and restarts it with `renew`.
   */
  limit() {
    const { after } = this.#replicator.options.clock;
    const end = new AbortController();
    const abort = () => {
      // Cancel the timer here instead of leaving that to the caller, which may be stuck waiting for a connection.
      cancel();
      end.abort();
    };
    this.#signal.addEventListener("abort", abort);
    let cancel = after(Math.max(0, this.#timeoutMs - this.silentMs), abort);
    const stop = () => {
      cancel();
      this.#signal.removeEventListener("abort", abort);
    };
    const renew = () => {
      stop();
      this.#signal.addEventListener("abort", abort);
      if (this.#signal.aborted) abort();
      cancel = after(this.#timeoutMs, abort);
    };
    return { signal: end.signal, stop, renew };
  }
}

const afterAnswer = ({ beginning, ...rest }: Reading): Reading => ({
  ...rest,
  beginning: beginning?.sinceMs === undefined ? undefined : { sinceMs: beginning.sinceMs },
});

interface KeeperAnswer {
  readonly seen: Position;
  readonly skipped: Position | undefined;
  readonly takenEveryMs: number | undefined;
  readonly losses: Omit<LossAnswer, "seen">;
}

/**
 * Returns the keeper's first message, and a queue that delivers its batches one chunk at a time. Events that the keeper
 * leaves out because of a key filter count as read.
 */
async function answerOf(channel: Channel, { position, key, share }: Reading, { options, frameCounts }: Replicator) {
  const { clock } = options;
  const chunks = new Chunks(clock, share);
  const unfinished = share?.count("memory");
  const framed = share?.count("memory");
  let onSeen: (answer: KeeperAnswer) => void = () => {};
  const answered = new Promise<KeeperAnswer>((resolve) => {
    onSeen = resolve;
  });
  const ended = readAnswer(channel, {
    seen: ({ position, skipped, takenEveryMs, losses: encoded = new Uint8Array(0) }) => {
      const losses = decodeLosses(encoded);
      onSeen({ seen: decodePosition(position), skipped: skipped && decodePosition(skipped), takenEveryMs, losses });
      return undefined;
    },
    take: (batches) => chunks.put(batches),
    frames: { counts: frameCounts, clock, share, onHeld: (bytes) => framed?.set(bytes) },
    // Count the bytes twice, because the parts of a batch stay in memory while they are copied into the whole batch.
    unfinished: (bytes) => unfinished?.set(2 * bytes),
    leftOut: (events) => {
      // Ignore the keeper's list of left-out events unless the read has a key filter. A malicious keeper could
      // otherwise use that list to hide all events.
      if (key === undefined) return;
      position.merge(events);
      if (position.writerCount > MAX_WRITERS) throw new Error("the keeper names too many writers");
    },
  });
  ended.then(
    () => chunks.end(),
    (error) => {
      unfinished?.release();
      framed?.release();
      chunks.fail(error);
    },
  );
  // If the stream fails or ends before the first message, `ended` rejects.
  const answer = await Promise.race([answered, ended.then(() => answered)]);
  return { ...answer, chunks };
}

/** Limits a read that is not live to `last` events, even if more events are written meanwhile. */
async function* atMost<T>(
  { live, beginning }: Reading,
  chunks: AsyncGenerator<readonly T[]>,
): AsyncGenerator<readonly T[]> {
  let left = live ? Number.POSITIVE_INFINITY : (beginning?.last ?? Number.POSITIVE_INFINITY);
  if (left === 0) return;
  for await (const events of chunks) {
    yield events.slice(0, left);
    left -= events.length;
    if (left <= 0) return;
  }
}

/**
 * Copies the incarnations of these batches, and the incarnations before them, from `known` to `position`. The earlier
 * incarnations are needed because a position lists each writer's last few incarnations, even those from which the
 * reader got no event.
 */
function learnIncarnations(position: Position, known: Position, batches: readonly Span[]): void {
  for (const { writer, incarnation } of batches) {
    if (!position.incarnations.knows(writer, incarnation))
      position.incarnations.adopt(known.incarnations, writer, incarnation);
  }
}
