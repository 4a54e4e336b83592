/**
 * The other side of each lane: a keeper takes events of writers, and hands them to readers and other keepers. It confirms only what is on its disk.
 *
 * Owner: a node that keeps the topic. Bound: the streams that the node accepts.
 */
import {
  type Batch,
  BatchSplitter,
  decodePosition,
  encodeLeftOut,
  encodePosition,
  eventsOf,
  joined,
  MAX_WRITERS,
  Position,
  QUESTION,
  writerOf,
} from "@meshwork/log";
import {
  decodeTopicCompare,
  decodeTopicGive,
  decodeTopicRead,
  invariant,
  keyMatcher,
  keyOf,
  TakenReader,
  type TopicRead,
} from "@meshwork/protocol";
import {
  ALL_INCARNATIONS,
  adoptIncarnations,
  adoptIncarnationsOf,
  type Channel,
  encodeHas,
  NAMED_INCARNATIONS,
  sendSeen,
} from "./channel.js";
import { digestOf, type Receiver, type Replicator } from "./replicator.js";

/** Writers may gather events for so long while nobody reads live here. */
const MAY_WAIT_MS = 250;
/** The disk writes larger chunks at once, so that long copies are quick. */
const BULK_BYTES = 16 * 1024;
/** A reader of some keys gets so many batches at once. Between them, the keeper does other work. */
const SLICE = 200;
/** It hears what was left out after this many bytes for each writer. Otherwise the names of many writers would be most of what it gets. */
const LEFT_OUT_BYTES_OF_WRITER = 16 * 1024;
/** But also after this many, so that it knows that the keeper still looks. */
const LEFT_OUT_BYTES = 4 * 1024 * 1024;
/** A live reader tells so often what its program has taken, if that has changed. */
const TAKEN_EVERY_MS = 2_000;
/** One node could invent all other writers that a topic takes. These places are for nodes that come themselves. */
export const OWN_PLACES = 1_000;

/** What a reader gets, for those who show its progress. */
export interface ReaderHooks {
  /** It grows with each event that the reader is sent. */
  readonly onStart?: (position: Position) => void;
  readonly onFile?: (name: string) => void;
  readonly onSent?: (batches: readonly Batch[]) => void;
  /** How many of these events the reader's program has taken. Earlier versions do not say. */
  readonly onTaken?: (events: number) => void;
}

export class TopicServer {
  readonly #replicator: Replicator;
  /** Streams of writers, each with what tells it to send at once. */
  readonly #writers = new Set<() => void>();
  #liveReaders = 0;

  constructor(replicator: Replicator) {
    this.#replicator = replicator;
  }

  /** To be called when a program of this node reads live, too. Returns what ends that. */
  readLive(): () => void {
    this.#liveReaders++;
    // Events that wait at their writers are wanted now.
    if (this.#liveReaders === 1) for (const hurry of this.#writers) hurry();
    this.#replicator.options.log.hurry();
    return () => {
      this.#liveReaders--;
    };
  }

  async acceptPush(channel: Channel, body: Uint8Array, from: string, receive: Receiver): Promise<void> {
    const { log, omit } = this.#replicator.options;
    const writer = writerOf(from);
    const theirs = decodePosition(decodeTopicGive(body).starts);
    adoptIncarnations(log, theirs);
    let mayWaitMs = 0;
    const confirm = (incarnations?: number) => {
      const before = mayWaitMs;
      mayWaitMs = this.#liveReaders > 0 ? 0 : MAY_WAIT_MS;
      // What may wait at its writer need not wake this node either.
      if (mayWaitMs !== before) channel.wakeOnlyFor?.(mayWaitMs === 0 ? undefined : QUESTION.readUInt32BE());
      const { position, deleted } = encodeHas(log, writer, incarnations);
      return sendSeen(channel, deleted === undefined ? { position, mayWaitMs } : { position, deleted, mayWaitMs });
    };
    const hurry = () => void confirm()?.catch(() => {});
    this.#writers.add(hurry);
    try {
      await confirm(NAMED_INCARNATIONS);
      const splitter = new BatchSplitter();
      let refusal: unknown;
      /** Chunks of events. Somebody waits for those up to `wanted`, although they may not have reached the log yet. */
      let received = 0;
      let wanted = 0;
      /** They are stored one after the other. */
      let accepted = 0;
      let stored = 0;
      const answer = (chunks: number) => {
        invariant(stored >= chunks, "a keeper answers a question only when the events before it are on its disk");
        return confirm();
      };
      let storing: Promise<void> = Promise.resolve();
      let fail: (error: unknown) => void = () => {};
      const failed = new Promise<never>((_, reject) => {
        fail = reject;
      });
      const reading = channel.read((chunk) => {
        const batches = splitter.push(chunk);
        const { isAsked } = splitter;
        const isUrgent = isAsked || this.#liveReaders > 0 || chunk.length >= BULK_BYTES;
        const number = ++received;
        if (isUrgent) wanted = number;
        if (batches.length > 0) {
          const store = async (admitted: readonly Batch[]) => {
            const welcome = admitted.filter((batch) => batch.writer === writer || this.#hasPlace(batch));
            adoptIncarnationsOf(log, theirs, welcome);
            const why = await this.#replicator.store(welcome, number <= wanted || this.#liveReaders > 0);
            refusal ??= why;
          };
          storing = accepted++ === stored ? receive(batches, store) : storing.then(() => receive(batches, store));
          storing.then(() => stored++, fail);
        }
        if (!isUrgent) return undefined;
        log.hurry();
        const chunks = accepted;
        return omit === "confirm-only-stored"
          ? void confirm()
          : storing.then(() => (isAsked ? answer(chunks) : undefined));
      });
      await Promise.race([reading, failed]);
      await storing;
      await answer(accepted);
      if (refusal !== undefined) throw refusal;
      channel.end();
    } finally {
      this.#writers.delete(hurry);
    }
  }

  /** Places for events that their writers do not bring themselves. */
  #hasPlace({ writer }: Batch): boolean {
    const { seen } = this.#replicator.options.log;
    return seen.writerCount < MAX_WRITERS - OWN_PLACES || seen.endsOf(writer).length > 0;
  }

  async read(channel: Channel, body: Uint8Array, signal: AbortSignal, hooks: ReaderHooks = {}): Promise<void> {
    const request = decodeTopicRead(body);
    const stopReading = request.live && !request.isKeeper ? this.readLive() : () => {};
    const end = new AbortController();
    const stop = () => end.abort();
    signal.addEventListener("abort", stop);
    const words = new TakenReader();
    let hasTold = false;
    // Earlier versions end their half at once, and their stream fails when they leave.
    const told = channel.read((chunk) => {
      const events = words.push(chunk);
      if (events !== undefined) hooks.onTaken?.(events);
      hasTold ||= events !== undefined;
      return undefined;
    });
    told.then(() => hasTold && stop(), stop);
    try {
      await this.#read(channel, request, end.signal, hooks);
      // The reader must not take this for the end of the topic.
      signal.throwIfAborted();
      channel.end();
    } finally {
      signal.removeEventListener("abort", stop);
      stopReading();
    }
  }

  async #read(channel: Channel, request: TopicRead, signal: AbortSignal, hooks: ReaderHooks): Promise<void> {
    const { topic: _, after, live, isKeeper, looks, key, client: __, ...since } = request;
    const isWanted = wantedBy(key);
    const beginning = { ...since, isWanted, signal };
    const { log } = this.#replicator.options;
    const position = decodePosition(after, log.seen.incarnations);
    const isPart = beginning.last !== undefined || beginning.sinceMs !== undefined;
    const skipped = isPart ? await log.leftOut(beginning) : undefined;
    if (skipped !== undefined) position.merge(skipped);
    const has = isKeeper ? encodeHas(log) : { position: encodePosition(log.seen) };
    await sendSeen(channel, {
      ...has,
      ...(skipped !== undefined && { skipped: encodePosition(skipped) }),
      ...(live && !isKeeper && { takenEveryMs: TAKEN_EVERY_MS }),
    });
    const { onStart, onFile = () => {}, onSent } = isKeeper || looks ? {} : hooks;
    onStart?.(position);
    const clarify = (writer: string) => this.#replicator.clarify(position, writer, signal);
    const leftOut = new LeftOut();
    const send = async (parts: readonly Uint8Array[]) => {
      const isFull = channel.write(joined(parts));
      if (isFull !== undefined) await isFull;
    };
    for await (const found of log.read(position, { live, signal, clarify, onFile })) {
      if (isWanted === undefined) {
        await send(found.map(({ bytes }) => bytes));
        onSent?.(found);
        continue;
      }
      for (let at = 0; at < found.length; at += SLICE) {
        const batches = leftOut.without(found.slice(at, at + SLICE), isWanted);
        const parts = batches.map(({ bytes }) => bytes);
        if (leftOut.isDue) parts.unshift(leftOut.take());
        if (parts.length > 0) await send(parts);
        if (batches.length > 0) onSent?.(batches);
      }
    }
    if (leftOut.bytes > 0) await send([leftOut.take()]);
  }

  /** Another keeper tells what it has seen, and hears what this one has. */
  compare(body: Uint8Array, from: string): Uint8Array {
    const own = digestOf(this.#replicator.options.log.seen);
    if (!own.equals(decodeTopicCompare(body).digest)) this.#replicator.handle({ kind: "differs", keeper: from });
    return own;
  }

  /** Tells another keeper what it knows about the starts of a writer. */
  incarnations(body: Uint8Array): Uint8Array {
    const [writer = ""] = decodePosition(decodeTopicGive(body).starts).writers;
    return encodePosition(this.#replicator.options.log.seen.onlyWriter(writer), ALL_INCARNATIONS);
  }
}

/** Undefined without a filter: all events. */
export function wantedBy(key: string | undefined): ((event: Uint8Array) => boolean) | undefined {
  if (key === undefined) return undefined;
  const matches = keyMatcher(key);
  return (event) => matches(keyOf(event));
}

/** What a reader of some keys has not been sent. Batches stay whole, because their signatures cover all of their events. */
class LeftOut {
  #events = new Position();
  bytes = 0;

  without(batches: readonly Batch[], isWanted: (event: Uint8Array) => boolean): Batch[] {
    return batches.filter((batch) => {
      if (eventsOf(batch).some(isWanted)) return true;
      const { writer, incarnation, origin, first, last } = batch;
      this.#events.incarnations.learn(writer, incarnation, origin);
      this.#events.add(writer, incarnation, first, last);
      this.bytes += batch.bytes.length;
      return false;
    });
  }

  get isDue(): boolean {
    return this.bytes >= Math.min(LEFT_OUT_BYTES, LEFT_OUT_BYTES_OF_WRITER * Math.max(1, this.#events.writerCount));
  }

  take(): Buffer {
    const message = encodeLeftOut(this.#events);
    this.#events = new Position();
    this.bytes = 0;
    return message;
  }
}
