/**
 * Reads a topic for a program: from this node's own log if it keeps the topic, otherwise from keepers. If one goes away, the reader goes on with another
 * one, from where it was.
 *
 * What this node appended before the call is always among the events. A program may look there for what it did last.
 *
 * A read that ends gives all events that the mesh had at the call, or it fails and says what it could not ask. No single node knows what the mesh has. So each
 * keeper is asked: a node that keeps the topic fetches what it lacks, any other one reads what the earlier keepers lacked.
 */
import {
  type Batch,
  type Beginning,
  type Clock,
  decodePosition,
  encodePosition,
  Incarnations,
  type Log,
  MAX_WRITERS,
  Position,
  type ReadOffset,
  writerOf,
} from "@meshwork/log";
import { encodeTaken, encodeTopicRead, MeshError, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { type Channel, Chunks, readAnswer } from "./channel.js";
import { readerRefusalIn } from "./refusals.js";
import type { Replicator } from "./replicator.js";
import { type TopicServer, wantedBy } from "./topic-server.js";

const PAUSE_MS = 500;
/** A directory fills within this time. */
const NO_KEEPER_MS = 5_000;
/** A question may travel for so long. What a keeper got meanwhile came after the call. If it travels longer, the keeper is asked once more. */
const TRAVEL_MS = 10;
const MAX_TRAVEL_MS = 5_000;
const PORTION_BYTES = 384 * 1024;

export interface Reading {
  /** What the program has. It grows with each event. */
  readonly position: Position;
  /** `last` counts until a log has answered, `sinceMs` until the end. */
  readonly beginning: Beginning | undefined;
  readonly live: boolean;
  readonly signal: AbortSignal;
  /** For reads that end: how long they go on without any progress. */
  readonly timeoutMs: number;
  /** When the program called `read`, by the replicator's clock. */
  readonly askedAtMs: number;
  /** What this node had then, and its programs. Undefined if the read ends, or does not begin with the last events. */
  readonly seenBefore: Position | undefined;
  /** How many of the events that it was given the program has not taken yet. Keepers hear of it. */
  readonly untaken?: (() => number) | undefined;
  /** The program is no reader of the topic, and keepers do not remember how far it has got. */
  readonly looks?: boolean | undefined;
  /** Only events whose keys match this filter. */
  readonly key?: string | undefined;
  /** The program beside this node that reads. */
  readonly client?: string | undefined;
  /** Where an earlier read of the program has ended on this disk. */
  readonly offset?: ReadOffset | undefined;
  /** Also events that have expired. */
  readonly includeExpired?: boolean | undefined;
}

export interface TopicReaderOptions<T> {
  readonly replicator: Replicator;
  readonly server: TopicServer;
  /** Adds the batches to the program's position, and returns the events that it lacked, if it wants them. */
  readonly eventsOf: (batches: readonly Batch[], reading: Reading) => readonly T[];
  /** When it was appended, in ms. */
  readonly timeOf: (event: T) => number;
  /** Leaves out what a keeper cannot prove. */
  readonly prove: (keeper: string, batches: readonly Batch[]) => Promise<readonly Batch[]>;
  /** Whether this node knows the members of the mesh, and whether there are any others. */
  readonly mesh: () => { readonly isKnown: boolean; readonly isAlone: boolean };
  /** A live reader waits for a first keeper. */
  readonly onNoKeeper: () => void;
  /** Why this node may no longer read the topic in a linked mesh. */
  readonly refusal?: () => MeshError | undefined;
}

export class TopicReader<T> {
  readonly #options: TopicReaderOptions<T>;
  readonly #replicator: Replicator;
  readonly #log: Log;

  constructor(options: TopicReaderOptions<T>) {
    this.#options = options;
    this.#replicator = options.replicator;
    this.#log = options.replicator.options.log;
  }

  read(reading: Reading): AsyncGenerator<readonly T[]> {
    const last = reading.beginning?.last;
    if (this.#replicator.options.keeps && (reading.live || this.#hasEnough(last))) return this.#readKept(reading);
    if (reading.live) return this.#follow(reading);
    if (last === undefined) return this.#readAll(reading);
    return reading.key === undefined ? this.#readLast(reading, last) : this.#readLastOfKey(reading, last);
  }

  /** A keeper with limits has deleted events that others may still have. */
  #hasEnough(last = Number.POSITIVE_INFINITY): boolean {
    return this.#log.deleted.count === 0 || this.#log.held.count >= last;
  }

  async *#readKept(reading: Reading): AsyncGenerator<readonly T[]> {
    if (!reading.live) return yield* this.#readComplete(reading);
    const stop = this.#options.server.readLive();
    try {
      yield* this.readDisk(reading);
    } finally {
      stop();
    }
  }

  /** A part of this disk can turn out to be damaged while it is read. Then others are asked again, who may still have these events. */
  async *#readComplete(reading: Reading): AsyncGenerator<readonly T[]> {
    let isComplete = false;
    while (!isComplete) {
      await this.#pullAll(reading);
      const wanted = this.#log.held.copy();
      yield* atMost(reading, this.readDisk(reading));
      const { incarnations } = this.#log.seen;
      isComplete =
        reading.beginning !== undefined || reading.position.rebasedOn(new Incarnations(incarnations)).contains(wanted);
    }
  }

  /** Resolves when this keeper has what the others had. */
  async #pullAll({ timeoutMs, signal }: Reading): Promise<void> {
    const { clock } = this.#replicator.options;
    const idleTimeout = new IdleTimeout(this.#replicator, timeoutMs, signal);
    for (;;) {
      const untilMs = clock.nowMs() + PAUSE_MS;
      const { isMet } = await this.#replicator.wait({ kind: "everything", untilMs }, signal);
      if (isMet && this.#options.mesh().isKnown) return;
      signal.throwIfAborted();
      const refusal = this.#replicator.refusals.ofAny("pull", this.#replicator.keepers);
      if (refusal !== undefined) throw refusal;
      if (idleTimeout.isOver(this.#log.bytes)) throw this.#unanswered(timeoutMs);
      if (isMet) await this.#pause(signal);
    }
  }

  /** Reads this node's own log. */
  async *readDisk(reading: Reading): AsyncGenerator<readonly T[]> {
    const log = this.#log;
    const { position, live, signal, seenBefore, offset } = reading;
    const beginning = this.#beginningNow(reading);
    if (beginning !== undefined) {
      const left = await log.leftOut(beginning);
      if (seenBefore !== undefined) left.removeAll(log.seen.without(seenBefore));
      position.merge(left);
    }
    const session = position.rebasedOn(new Incarnations(log.seen.incarnations));
    const clarify = (writer: string) => this.#replicator.clarify(session, writer, signal);
    for await (const batches of log.read(session, { live, signal, clarify, offset })) {
      learnIncarnations(position, log.seen, batches);
      yield this.#options.eventsOf(batches, reading);
    }
  }

  /** This node's events on its disk, as a program's position names them. */
  get #own(): Position {
    return this.#log.heldOf(writerOf(this.#replicator.options.id)).rebasedOn(new Incarnations());
  }

  /** Follows one keeper after the other. */
  async *#follow(reading: Reading): AsyncGenerator<readonly T[]> {
    const { signal } = reading;
    const { clock, onFailed } = this.#replicator.options;
    const startedAtMs = clock.nowMs();
    let having = this.#own;
    const not = new Set<string>();
    const refusing = new Set<string>();
    let rest = reading;
    while (!signal.aborted) {
      const ended = this.#options.refusal?.();
      if (ended !== undefined) throw ended;
      const wait = { kind: "keeper", having, not, untilMs: clock.nowMs() + PAUSE_MS } as const;
      const { keeper } = await this.#replicator.wait(wait, signal);
      if (keeper === undefined) {
        not.clear();
        // A keeper whose disk is full takes no events, but has those of others.
        if (!reading.beginning?.last && clock.nowMs() - startedAtMs > NO_KEEPER_MS && having.writerCount > 0) {
          having = new Position();
          yield* this.readDisk({ ...rest, live: false });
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
          yield events;
        }
      } catch (error) {
        if (signal.aborted) return;
        // Once one keeper has refused, another one may refuse the whole connection.
        const isClosed = refusing.size > 0 && (error as MeshError).code === "MESH_E_NOT_ADMITTED";
        const refusal = isClosed ? (error as MeshError) : readerRefusalIn(error);
        if (refusal !== undefined) refusing.add(keeper);
        if (refusal !== undefined && this.#replicator.keepers.every(({ id }) => refusing.has(id))) throw refusal;
        onFailed(keeper, error);
        // Other nodes may keep the topic by now.
        if (this.#replicator.options.isRemote) this.#replicator.options.search();
        await this.#pause(signal);
      }
    }
  }

  /** Takes from each keeper what the earlier ones lacked, and at the end what only this node has. */
  async *#readAll(reading: Reading): AsyncGenerator<readonly T[]> {
    yield* this.#askEach(reading, (keeper, signal) => this.#readFrom(keeper, { ...reading, signal }));
    const { seen, held } = this.#log;
    if (!reading.position.rebasedOn(new Incarnations(seen.incarnations)).contains(held)) yield* this.readDisk(reading);
  }

  /** The last events are at the keeper that has got most, and perhaps still on this disk. */
  async *#readLast(reading: Reading, last: number): AsyncGenerator<readonly T[]> {
    const own = this.#own;
    const answers: { readonly keeper: string; readonly seen: Position }[] = [];
    for await (const answer of this.#askEach(reading, (keeper, signal) => this.#query(keeper, signal)))
      answers.push(answer);
    const [first, ...others] = answers;
    if (first === undefined) return yield* this.readDisk(reading);
    const { keeper, seen } = others.reduce((best, each) => (each.seen.count > best.seen.count ? each : best), first);
    const waiting = Math.min(last, seen.countLacking(own));
    const begin = (count: number): Reading => ({ ...reading, beginning: { ...reading.beginning, last: count } });
    if (last === waiting) reading.position.merge(seen);
    else yield* atMost(begin(last - waiting), this.#readFrom(keeper, begin(last - waiting)));
    if (waiting > 0) yield* atMost(begin(waiting), this.readDisk(begin(waiting)));
  }

  /** A keeper cannot tell which of another one's last events have this key. */
  async *#readLastOfKey(reading: Reading, last: number): AsyncGenerator<readonly T[]> {
    let found: readonly T[] = [];
    const beginning = { ...reading.beginning, last: undefined };
    const { timeOf } = this.#options;
    // A keeper that is asked later can have older events.
    for await (const events of this.#readAll({ ...reading, beginning }))
      if (events.length > 0)
        found = [...found, ...events].sort((one, other) => timeOf(one) - timeOf(other)).slice(-last);
    if (last > 0) yield found;
  }

  async *#query(
    keeper: string,
    signal: AbortSignal,
  ): AsyncGenerator<{ readonly keeper: string; readonly seen: Position }> {
    const seen = new Position();
    const question = {
      position: new Position(),
      beginning: { last: 0 },
      live: false,
      signal,
      timeoutMs: 0,
      askedAtMs: 0,
      looks: true,
    };
    for await (const _ of this.#readFrom(keeper, { ...question, seenBefore: undefined }, (answer) =>
      seen.merge(answer),
    ));
    yield { keeper, seen };
  }

  /** Asks each keeper until it has answered or is gone. `ask` yields what it finds. */
  async *#askEach<Found>(
    { timeoutMs, signal }: Reading,
    ask: (keeper: string, signal: AbortSignal) => AsyncGenerator<Found>,
  ): AsyncGenerator<Found> {
    const idleTimeout = new IdleTimeout(this.#replicator, timeoutMs, signal);
    const asked = new Set<string>();
    const failed = new Map<string, unknown>();
    for (let progress = 0; ; ) {
      const keeper = this.#replicator.keepers.find(({ id }) => !asked.has(id) && !failed.has(id))?.id;
      if (keeper === undefined) {
        const { isKnown, isAlone } = this.#options.mesh();
        const isOnlyKeeper = this.#replicator.options.keeps && asked.size === 0;
        if (failed.size === 0 && (asked.size > 0 || isOnlyKeeper) && isKnown) return;
        const isHopeless = asked.size === 0 && isAlone && idleTimeout.silentMs > NO_KEEPER_MS;
        if (isHopeless || idleTimeout.isOver(progress)) throw this.#unanswered(timeoutMs, failed);
        // The directory still fills, or a keeper that has failed is gone soon.
        failed.clear();
        await this.#pause(signal);
        signal.throwIfAborted();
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
        const refusal = readerRefusalIn(error);
        if (refusal !== undefined) throw refusal;
        failed.set(keeper, error);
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
      const why = `a keeper may have events of ${topic} that others lack, but does not give them: ${(error as Error)?.message ?? error}`;
      return new MeshError("MESH_E_TIMEOUT", `${why}; ${hint}`);
    }
    if (isKnown) return new MeshError("MESH_E_NO_CANDIDATE", `no node keeps the topic ${topic}; ${hint}`);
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
    const { topic, network, clock } = this.#replicator.options;
    const openedAtMs = clock.nowMs();
    const request = { topic, after: encodePosition(position), live, isKeeper: false, looks, key, client };
    const body = encodeTopicRead({ ...request, ...this.#beginningNow(reading, travelMs) });
    const channel = await network.open(keeper, TOPIC_OPERATIONS.read, body);
    let stop = () => channel.destroy();
    const onAbort = () => stop();
    signal.addEventListener("abort", onAbort);
    if (signal.aborted) stop();
    try {
      if (!live) channel.end();
      const { last } = reading.beginning ?? {};
      const { seen, skipped, takenEveryMs, chunks } = await answerOf(channel, reading, clock);
      const tookMs = clock.nowMs() - openedAtMs;
      if (last !== undefined && live && tookMs > travelMs && travelMs < MAX_TRAVEL_MS) {
        channel.destroy();
        return yield* this.#readFrom(keeper, reading, onAnswer, 2 * tookMs);
      }
      // However short the time since, these are not new.
      if (last === 0 && live && reading.seenBefore !== undefined)
        position.merge(reading.seenBefore.rebasedOn(new Incarnations()));
      // Otherwise a false keeper could hide everything.
      if (skipped !== undefined && reading.beginning !== undefined) position.merge(skipped);
      onAnswer(seen);
      let given = 0;
      if (live) {
        const taken = () => Math.max(0, given - (reading.untaken?.() ?? 0));
        if (takenEveryMs === undefined) channel.end();
        else stop = this.#tellTaken(channel, takenEveryMs, taken);
      }
      if (last !== undefined && live) yield* this.#appendedSince(reading);
      for (let batches = await chunks.next(); batches !== undefined; batches = await chunks.next()) {
        for (const proven of portionsOf(await this.#options.prove(keeper, batches))) {
          learnIncarnations(position, seen, proven);
          const events = this.#options.eventsOf(proven, reading);
          // The keeper counts what it sends.
          given +=
            key === undefined ? events.length : proven.reduce((sum, { first, last }) => sum + last - first + 1, 0);
          yield events;
        }
      }
    } finally {
      signal.removeEventListener("abort", onAbort);
      stop();
    }
  }

  /** Tells the keeper how many of its events the program has taken, whenever that has changed. Returns what ends the stream, with a last word. */
  #tellTaken(channel: Channel, everyMs: number, taken: () => number): () => void {
    const { after } = this.#replicator.options.clock;
    let told = -1;
    let cancel = () => {};
    const tell = () => {
      const events = taken();
      if (events !== told) channel.write(encodeTaken(events))?.catch(() => {});
      told = events;
    };
    const tellAgain = () => {
      tell();
      cancel = after(everyMs, tellAgain);
    };
    tellAgain();
    let hasEnded = false;
    return () => {
      if (hasEnded) return;
      hasEnded = true;
      cancel();
      tell();
      channel.end();
      // The keeper ends the stream, too, unless it is gone.
      after(PAUSE_MS, () => channel.destroy());
    };
  }

  /** What this node has appended since the call may have reached the keeper before the question, which then left it out. */
  async *#appendedSince(reading: Reading): AsyncGenerator<readonly T[]> {
    const since = this.#log.held.without(reading.seenBefore ?? new Position());
    if (since.count === 0) return;
    reading.position.removeAll(since);
    yield* this.readDisk({ ...reading, live: false, beginning: undefined });
  }

  /** A live reader also gets what came between the call and now, but one that ends wants the last events that are there. */
  #beginningNow({ beginning, askedAtMs, live, key }: Reading, travelMs = 0): Beginning | undefined {
    const askedMsAgo = Math.ceil(this.#replicator.options.clock.nowMs() - askedAtMs + travelMs);
    if (beginning === undefined) return undefined;
    const isWanted = wantedBy(key);
    return live ? { ...beginning, askedMsAgo, isWanted } : { ...beginning, isWanted };
  }

  #pause(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        cancel();
        signal.removeEventListener("abort", end);
        resolve();
      };
      const cancel = this.#replicator.options.clock.after(PAUSE_MS, end);
      signal.addEventListener("abort", end);
    });
  }
}

/** Ends a read if nothing happens for so long. */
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

  /** `progress`: any number that changes with it. */
  isOver(progress: number): boolean {
    if (progress !== this.#progress) this.#sinceMs = this.#nowMs;
    this.#progress = progress;
    return this.silentMs >= this.#timeoutMs;
  }

  /** A signal that aborts after the rest of the time, or with the program's own. A program may take its time with an event: then it is stopped. */
  limit() {
    const { after } = this.#replicator.options.clock;
    const end = new AbortController();
    const abort = () => end.abort();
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
}

/** The keeper's first message, and then its batches one chunk at a time. What it leaves out counts as read. */
async function answerOf(channel: Channel, { position, key }: Reading, clock: Clock) {
  const chunks = new Chunks(clock);
  let onSeen: (answer: KeeperAnswer) => void = () => {};
  const answered = new Promise<KeeperAnswer>((resolve) => {
    onSeen = resolve;
  });
  const ended = readAnswer(channel, {
    seen: ({ position, skipped, takenEveryMs }) => {
      onSeen({ seen: decodePosition(position), skipped: skipped && decodePosition(skipped), takenEveryMs });
      return undefined;
    },
    take: (batches) => chunks.put(batches),
    leftOut: (events) => {
      // Without a filter, a false keeper could hide everything with it.
      if (key === undefined) return;
      position.merge(events);
      if (position.writerCount > MAX_WRITERS) throw new Error("the keeper names too many writers");
    },
  });
  ended.then(
    () => chunks.end(),
    (error) => chunks.fail(error),
  );
  // Without an answer, the stream has ended or failed.
  const answer = await Promise.race([answered, ended.then(() => answered)]);
  return { ...answer, chunks };
}

/**
 * What a program gets at once. The objects of its events take more memory than the events, and the garbage collector copies those that are in use. Returns at
 * least one portion: an empty one tells the program's loop that the keeper still looks for events.
 */
function portionsOf(batches: readonly Batch[]): readonly (readonly Batch[])[] {
  const portions: Batch[][] = [[]];
  let bytes = 0;
  for (const batch of batches) {
    if (bytes >= PORTION_BYTES) {
      portions.push([]);
      bytes = 0;
    }
    portions.at(-1)!.push(batch);
    bytes += batch.bytes.length;
  }
  return portions;
}

/** With `last`, a read that ends gives no more than that, whoever writes meanwhile. */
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

/** A position names the last starts of each writer, also those whose events the reader never got. */
function learnIncarnations(position: Position, known: Position, batches: readonly Batch[]): void {
  for (const { writer, incarnation } of batches) {
    if (position.incarnations.originOf(writer, incarnation) === undefined)
      position.incarnations.adopt(known.incarnations, writer, incarnation);
  }
}
