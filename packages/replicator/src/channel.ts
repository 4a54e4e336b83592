/**
 * Defines the byte stream that replication uses between two nodes. This file also encodes and reads the stream's
 * messages (docs/internals/protocol/topics.proto).
 */

import { type Hold, MeshError, type Share } from "@meshwork/base";
import {
  areDecodable,
  type Batch,
  BatchSplitter,
  type Clock,
  decodePosition,
  encodePosition,
  Gaps,
  Incarnations,
  joined,
  type Log,
  POSITION_LIMITS,
  Position,
  QUESTION,
} from "@meshwork/log";
import { encodeTopicSeen, type TopicSeen, takeTopicSeen } from "@meshwork/protocol";
import type { KeeperHas } from "./core-types.js";
import { Expansion, type ExpansionOptions } from "./expansion.js";
import type { Deflater } from "./frames.js";
import { type Reception, wholeBytesOf } from "./resumption.js";

export interface Channel {
  /** Returns a promise if the caller should wait for a slow receiver. The promise rejects if the stream has failed. */
  write(bytes: Uint8Array): Promise<void> | undefined;
  end(): void;
  /**
   * Like `end`, but resolves when the other end has received everything, or when the stream has failed. It never
   * rejects.
   */
  finish?(): Promise<void>;
  destroy(): void;
  /** Like `destroy`, but the other end fails with this error. */
  reset(error: Error): void;
  /**
   * Passes each chunk to `take`, after the promise for the previous chunk has resolved. Resolves at the end of the
   * stream, and rejects if the stream fails.
   */
  read(take: (chunk: Buffer) => Promise<void> | undefined): Promise<void>;
  /**
   * Allows the transport to delay short incoming chunks, and to deliver them together with chunks of other streams.
   * `mark` is a 32-bit number, and a chunk that contains its four bytes is delivered at once. Passing undefined turns
   * the delay off.
   */
  wakeOnlyFor?(mark: number | undefined): void;
}

/** How a replicator reaches other nodes. */
export interface Network {
  /**
   * Resolves when the node has accepted the stream. This waits longer for a node that has been slow, unless the caller
   * could use another node instead (`hasAlternative`).
   */
  open(to: string, operation: string, body: Uint8Array, hasAlternative?: boolean): Promise<Channel>;
  /** Sends a request, and resolves with the reply's body. `timeoutMs` defaults to five seconds. */
  request(to: string, operation: string, body: Uint8Array, timeoutMs?: number): Promise<Uint8Array>;
  /** With "auto", events are compressed if the other node is far away or asks for compression. Default "off". */
  readonly compression?: "auto" | "on" | "off" | undefined;
  /** Whether a connected node is far enough away to make compression worthwhile. */
  isFar?(peer: string): boolean;
  /** The number of nodes for which `open` waits longer, for metrics. */
  readonly slowPeers?: number;
  /** Whether a node that is still listed has closed its connection because it has stopped. */
  hasStopped?(peer: string): boolean;
  /** Counts the packets that have arrived on the connection to a node. Returns undefined without a connection. */
  packetsFrom?(peer: string): number | undefined;
  /** Without a deflater, all frames are compressed on the calling thread. */
  readonly deflater?: Deflater;
}

/**
 * A request to a keeper lists at most this many incarnations of a writer. That should be enough, because the keeper
 * needs only the incarnations that it has not heard of yet.
 */
const NAMED_INCARNATIONS = 10_000;
/**
 * An encoded position lists at most this many incarnations, which take about 10 MB. That keeps an answer below 16 MB,
 * the size at which other nodes refuse it.
 */
const MAX_LISTED = 1_000_000;

/**
 * Encodes a position together with each writer's earlier incarnations. The receiver needs these incarnations to work
 * out where the position's events lie in the writer's log, relative to the events that the receiver has. In contrast, a
 * position that is returned to a program lists only a writer's most recent incarnations.
 */
export function encodeWithLineages(position: Position, receiverHas?: Position): Uint8Array {
  const ends = [...position.writers].reduce((sum, writer) => sum + position.endsOf(writer).length, 0);
  return encodePosition(position, Math.min(POSITION_LIMITS.incarnations / 2, MAX_LISTED / ends), receiverHas);
}

const MAX_REQUEST_BYTES = 256 * 1024;

/**
 * Encodes a position for a request to a keeper. For each branch, it lists up to `named` incarnations, newest first. It
 * leaves out older incarnations that the keeper already knows (`keeperHas`). If the result exceeds `MAX_REQUEST_BYTES`,
 * it lists at most three incarnations of each branch instead.
 */
export function encodeForRequest(position: Position, keeperHas?: Position, named = NAMED_INCARNATIONS): Uint8Array {
  const bytes = encodePosition(position, named, keeperHas);
  return bytes.length <= MAX_REQUEST_BYTES ? bytes : encodePosition(position);
}

/**
 * Encodes which events this log has, of one writer or of all writers. A writer can receive this message after each of
 * its events, so the message for one writer is simplified to keep it short. For example, if only the events 3 and 7 are
 * deleted, the message reports 1 to 7 as deleted. That is safe, because a writer asks exactly which events the keeper
 * has before it deletes any from its own disk.
 *
 * `receiverHas` lists the events that the receiver has. If it is given, the message also includes the writers' earlier
 * incarnations. Omit it if the receiver already knows them.
 */
export function encodeHas(log: Log, writer?: string, receiverHas?: Position): TopicSeen {
  const seen = writer === undefined ? log.seen : log.seen.onlyWriter(writer);
  const position = receiverHas === undefined ? encodePosition(seen) : encodeWithLineages(seen, receiverHas);
  if (log.deleted.writerCount === 0) return { position };
  const deleted = writer === undefined ? log.gone : upToLast(log.goneOf(writer), writer);
  return deleted.count === 0 ? { position } : { position, deleted: encodePosition(deleted) };
}

/**
 * Fills the gaps in a writer's events. For example, if `position` has the writer's events 3 and 7, the result has 1 to
 * 7.
 */
function upToLast(position: Position, writer: string): Position {
  const ends = position.endsOf(writer).flatMap(({ incarnation, n, gaps }) => {
    const last = (gaps.around(n)?.[0] ?? n + 1) - 1;
    return last > 0 ? [{ incarnation, n: last, gaps: Gaps.NONE }] : [];
  });
  return new Position(position.incarnations, new Map(ends.length > 0 ? [[writer, ends]] : []));
}

/**
 * Encodes the position of the events that a reader skips. The result also lists each writer's earlier incarnations, but
 * only back to the incarnation of the first event that the reader wants from that writer.
 */
export function encodeSkipped(skipped: Position, seen: Position): Uint8Array {
  const wanted = seen.without(skipped);
  const endsBefore = (writer: string) =>
    wanted
      .endsOf(writer)
      .map(({ incarnation, gaps }) => ({ incarnation, n: gaps.around(1)?.[1] ?? 0, gaps: Gaps.NONE }));
  const before = [...wanted.writers].map((writer) => [writer, endsBefore(writer)] as const);
  return encodeWithLineages(skipped, new Position(seen.incarnations, before));
}

/** Decodes a keeper's report of the events that it has. `incarnations` holds the incarnations that this node knows. */
export function decodeHas({ position, deleted }: TopicSeen, incarnations: Incarnations): KeeperHas {
  const seen = decodePosition(position, incarnations);
  return { seen, held: deleted === undefined ? seen : seen.without(decodePosition(deleted, incarnations)) };
}

export const sendSeen = (channel: Channel, seen: TopicSeen): Promise<void> | undefined =>
  channel.write(encodeTopicSeen(seen));

/**
 * Calls `onSeen` for each `TopicSeen`, the message in which a keeper reports which events it has. The stream must carry
 * no other messages.
 */
export function readSeen(channel: Channel, onSeen: (seen: TopicSeen) => void): Promise<void> {
  let rest: Uint8Array = new Uint8Array(0);
  return channel.read((chunk) => {
    rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    for (let taken = takeTopicSeen(rest); taken !== undefined; taken = takeTopicSeen(rest)) {
      rest = taken.rest;
      onSeen(taken.seen);
    }
    return undefined;
  });
}

export interface AnswerSink {
  readonly seen: (seen: TopicSeen) => Promise<void> | undefined;
  readonly take: (batches: readonly Batch[]) => Promise<void> | undefined;
  /**
   * Called with the position of the events that the keeper has left out because they do not match the reader's key
   * filter. A reader without such a filter can omit this callback.
   */
  readonly leftOut?: (events: Position) => void;
  /** Called after each chunk with the size of the batch that has only partly arrived. */
  readonly unfinished?: (bytes: number) => void;
  /**
   * The options for decompressing the answer. Set them if the read request has allowed the keeper to send compressed
   * frames.
   */
  readonly frames?: ExpansionOptions;
  /** Set this if the read request has offered to resume batches. */
  readonly reception?: Reception | undefined;
  /** Called before each chunk that follows the keeper's first message. */
  readonly onChunk?: (() => void) | undefined;
  /** Set this if the read request has asked for excerpts. */
  readonly takesExcerpts?: boolean;
}

/** Reads a keeper's answer to a read request. The keeper first reports what it has, and then sends its batches. */
export async function readAnswer(channel: Channel, sink: AnswerSink): Promise<void> {
  const { seen, take, leftOut, unfinished, frames, reception, onChunk } = sink;
  const splitter = reception ?? new BatchSplitter();
  splitter.takesExcerpts = sink.takesExcerpts === true;
  let head: Uint8Array | undefined = new Uint8Array(0);
  const takeAll = (bytes: Uint8Array) => {
    const batches = splitter.push(bytes);
    unfinished?.(splitter.unfinishedBytes);
    if (splitter.leftOut !== undefined) leftOut?.(splitter.leftOut);
    // Pass on the empty list of batches. It tells the reading program's loop that the keeper is still searching for
    // matching events.
    if (splitter.leftOut !== undefined && batches.length === 0) return take(batches);
    return batches.length > 0 ? take(batches) : undefined;
  };
  let expansion: Expansion | undefined;
  const takeRest = (bytes: Uint8Array) => (expansion === undefined ? takeAll(bytes) : expansion.push(bytes));
  const reading = channel.read((chunk) => {
    if (head === undefined) {
      onChunk?.();
      return takeRest(chunk);
    }
    head = Buffer.concat([head, chunk]);
    const taken = takeTopicSeen(head);
    if (taken === undefined) return undefined;
    head = undefined;
    if (taken.seen.isFramed && frames !== undefined) expansion = new Expansion(frames, takeAll);
    const handled = seen(taken.seen);
    return handled === undefined ? takeRest(taken.rest) : handled.then(() => takeRest(taken.rest));
  });
  try {
    await reading;
  } finally {
    splitter.discard();
    expansion?.decoder.discard();
  }
  if (head !== undefined) throw new Error("the keeper did not answer");
  expansion?.decoder.end();
  splitter.end();
}

/**
 * Resolves with a keeper's report of which events it has from each writer. The channel must belong to a read request
 * that had the flag `isKeeper` set. The batches that follow the report are ignored.
 */
export function readHas(channel: Channel, incarnations: Incarnations, log?: Log): Promise<KeeperHas> {
  channel.end();
  return new Promise((resolve, reject) => {
    const seen = (theirs: TopicSeen) => {
      log?.changeTimes?.learn(theirs.futureKeys);
      resolve(decodeHas(theirs, incarnations));
      return undefined;
    };
    const ended = readAnswer(channel, { seen, take: () => undefined });
    ended.then(() => reject(new Error("the keeper did not answer")), reject);
  });
}

/**
 * Copies the writers' incarnations from another node's position into the log. Writers without events in this log are
 * ignored, so that a peer cannot fill this node's memory by inventing writers.
 */
export function adoptIncarnations(log: Log, theirs: Position, mayLearn?: () => boolean): void {
  for (const writer of theirs.writers) {
    const latest = theirs.endsOf(writer).map(({ incarnation }) => incarnation);
    if (log.seen.endsOf(writer).length > 0) adoptLineages(log, theirs, writer, latest, mayLearn);
  }
}

/**
 * Tells the log which incarnations came before a writer's `latest` incarnations. This ancestry is copied from the
 * position `theirs`. Copies nothing if the change would make this log's positions impossible for other nodes to decode.
 */
function adoptLineages(
  { seen }: Log,
  theirs: Position,
  writer: string,
  latest: readonly string[],
  mayLearn?: () => boolean,
): void {
  const ends = seen.endsOf(writer);
  if (ends.length > 1) {
    const trial = new Incarnations(seen.incarnations);
    for (const incarnation of latest) trial.adopt(theirs.incarnations, writer, incarnation);
    if (trial.ownCount === 0 || !areDecodable(trial, writer, ends)) return;
  }
  for (const incarnation of latest) seen.incarnations.adopt(theirs.incarnations, writer, incarnation, mayLearn);
}

/**
 * Tells the log which incarnations came before those of `batches`, which the log is about to store. This ancestry is
 * copied from the position `theirs`.
 */
export function adoptIncarnationsOf(
  log: Log,
  theirs: Position,
  batches: readonly Batch[],
  mayLearn?: () => boolean,
): void {
  const { incarnations } = log.seen;
  for (const { writer, incarnation } of batches)
    if (!incarnations.knows(writer, incarnation)) adoptLineages(log, theirs, writer, [incarnation], mayLearn);
}

const MAX_BYTES = 64 * 1024;

interface OutboxOptions {
  readonly write: Channel["write"];
  readonly clock: Clock;
  /** Returns how long the keeper allows this writer to buffer events, or 0 if a program waits for them. */
  readonly mayWaitMs: () => number;
  /**
   * Called just before events are sent. The callback may call `Outbox.ask` to request the keeper's confirmation. That
   * request is then sent together with the events.
   */
  readonly onSend: () => void;
}

/**
 * Buffers the events on their way to one keeper. While no program waits for the events, they are collected and sent
 * together. That saves CPU time on both nodes, because handling a packet costs more than handling the events in it.
 *
 * Each push stream owns one outbox. The outbox is flushed to the stream when it reaches `MAX_BYTES`.
 */
export class Outbox {
  /** Returns the bytes to send for a batch. They are fewer if the keeper already has the batch's beginning. */
  bytesOf = wholeBytesOf;
  readonly #options: OutboxOptions;
  #parts: Uint8Array[] = [];
  #bytes = 0;
  #isSending = false;
  #isAsking = false;
  #cancel: (() => void) | undefined;

  constructor(options: OutboxOptions) {
    this.#options = options;
  }

  /** Adds batches to the outbox. Returns a promise if the caller has to wait because the keeper is slow. */
  add(batches: readonly Batch[]): Promise<void> | undefined {
    for (const batch of batches) {
      const bytes = this.bytesOf(batch);
      this.#parts.push(bytes);
      this.#bytes += bytes.length;
    }
    const waitMs = this.#options.mayWaitMs();
    if (waitMs === 0 || this.#bytes >= MAX_BYTES) return this.flush();
    // An error can be ignored here, because it is reported when the push stream ends.
    this.#cancel ??= this.#options.clock.after(waitMs, () => void this.flush()?.catch(() => {}));
    return undefined;
  }

  /**
   * Asks the keeper to confirm the events that it has stored. The request is sent after all events that were added
   * before this call.
   */
  ask(): void {
    this.#isAsking = true;
    if (!this.#isSending) void this.flush()?.catch(() => {});
  }

  flush(): Promise<void> | undefined {
    this.#cancel?.();
    this.#cancel = undefined;
    const [parts, isLarge] = [this.#parts, this.#bytes >= MAX_BYTES];
    this.#parts = [];
    this.#bytes = 0;
    if (parts.length > 0) {
      this.#isSending = true;
      this.#options.onSend();
      this.#isSending = false;
    }
    // Joining the question to the batches would copy them all. If their write fails, so does the question's write.
    if (this.#isAsking && isLarge) void this.#options.write(joined(parts.splice(0)))?.catch(() => {});
    if (this.#isAsking) parts.push(QUESTION);
    this.#isAsking = false;
    return parts.length > 0 ? this.#options.write(joined(parts)) : undefined;
  }

  /** Cancels the pending flush. Unsent events are not lost, because they stay on the disk. */
  stop(): void {
    this.#cancel?.();
  }
}

/** The most bytes of batches that are buffered while the reading program processes earlier events. */
const WINDOW_BYTES = 2 * 2 ** 20;
/**
 * If this many bytes are queued for the reading program, the stream is probably delivering a long history. The program
 * then waits until `GATHERED_BYTES` have arrived, but for at most `GATHER_MS`. That saves CPU time, because all batches
 * that the program takes together need only one signature check per writer. One check takes as long as processing 300
 * events.
 */
const HISTORY_BYTES = 64 * 1024;
const GATHERED_BYTES = 2 ** 20;
const GATHER_MS = 5;

/**
 * Queues batches between a stream and the program that reads them. The stream pauses while `WINDOW_BYTES` are queued,
 * so the queue exceeds that size by at most one chunk. Each reader owns one queue.
 */
export class Chunks {
  readonly #clock: Clock;
  #batches: Batch[] | undefined;
  #bytes = 0;
  #end: { readonly error?: unknown } | undefined;
  #changed = () => {};
  #taken = () => {};
  readonly #share: Share | undefined;
  /**
   * Charges the reader's share for the memory of the queued batches, and of the batches that the program has most
   * recently taken from the queue.
   */
  readonly #memory: Hold | undefined;
  #takenBytes = 0;

  /**
   * If `share` is set, the batches count towards the memory share of the peer or client that is reading. If that peer
   * or client exceeds its share, its largest read may be ended to free memory.
   */
  constructor(clock: Clock, share?: Share) {
    this.#clock = clock;
    this.#share = share;
    this.#memory = share?.count("memory");
  }

  /**
   * Adds batches to the queue. Returns a promise if the queue then holds `WINDOW_BYTES` or more. The promise resolves
   * when the reading program has taken the batches.
   */
  put(batches: readonly Batch[]): Promise<void> | undefined {
    this.#batches ??= [];
    for (const batch of batches) {
      this.#batches.push(batch);
      this.#bytes += batch.bytes.length;
    }
    this.#memory?.set(this.#takenBytes + this.#bytes);
    // `makeRoom` frees memory by ending reads of the same peer or client. Call it only after this read has delivered
    // something. Otherwise many new reads could keep ending each other, and none would make progress.
    if (this.#takenBytes > 0) this.#share?.makeRoom();
    // Drop batches that arrive after the reader has gone, because nobody would consume them or account for them.
    if (this.#share?.isClosed) {
      this.#batches = undefined;
      return void this.fail(new MeshError("MESH_E_CANCELLED", "the reader has gone"));
    }
    this.#changed();
    if (this.#bytes < WINDOW_BYTES) return undefined;
    return new Promise((resolve) => {
      this.#taken = resolve;
    });
  }

  end(): void {
    this.#end ??= {};
    this.#changed();
  }

  fail(error: unknown): void {
    this.#end = { error };
    this.#changed();
  }

  /** Returns all batches that have arrived, or undefined at the end of the stream. */
  async next(): Promise<readonly Batch[] | undefined> {
    while (this.#batches === undefined) {
      if (this.#end !== undefined && "error" in this.#end) throw this.#end.error;
      if (this.#end !== undefined) return undefined;
      await new Promise<void>((resolve) => {
        this.#changed = resolve;
      });
    }
    if (this.#bytes >= HISTORY_BYTES && this.#bytes < GATHERED_BYTES && this.#end === undefined) await this.#gather();
    const batches = this.#batches;
    this.#batches = undefined;
    this.#takenBytes = this.#bytes;
    this.#bytes = 0;
    this.#memory?.set(this.#takenBytes);
    this.#taken();
    return batches;
  }

  #gather(): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        cancel();
        this.#changed = () => {};
        resolve();
      };
      const cancel = this.#clock.after(GATHER_MS, end);
      this.#changed = () => {
        if (this.#bytes >= GATHERED_BYTES || this.#end !== undefined) end();
      };
    });
  }
}
