/** Byte streams between nodes, and the messages of docs/protocol/topics.proto that travel on them. */
import {
  type Batch,
  BatchSplitter,
  type Clock,
  decodePosition,
  encodePosition,
  type Incarnations,
  joined,
  type Log,
  Position,
  QUESTION,
} from "@meshwork/log";
import { encodeTopicSeen, type TopicSeen, takeTopicSeen } from "@meshwork/protocol";
import type { KeeperHas } from "./topic-core.js";

export interface Channel {
  /** A promise if the other side is slow. Rejects if the stream has failed. */
  write(bytes: Uint8Array): Promise<void> | undefined;
  end(): void;
  destroy(): void;
  /** Like `destroy`, but the other end fails with this error. */
  reset(error: Error): void;
  /** Hands over each chunk after the promise for the one before. Resolves at the end, and rejects if the stream fails. */
  read(take: (chunk: Buffer) => Promise<void> | undefined): Promise<void>;
  /** Short chunks without these four bytes may arrive a little later, together with those of other streams. Undefined ends that. */
  wakeOnlyFor?(mark: number | undefined): void;
}

/** How a replicator reaches other nodes. */
export interface Network {
  open(to: string, operation: string, body: Uint8Array): Promise<Channel>;
  request(to: string, operation: string, body: Uint8Array): Promise<Uint8Array>;
}

/** More of a writer's starts than a keeper should ever be behind. */
export const NAMED_INCARNATIONS = 10_000;
/** All starts of a writer. Positions for programs name only the last ones. */
export const ALL_INCARNATIONS: number = Number.POSITIVE_INFINITY;

/**
 * What this log has, of one writer or of all. A writer hears it after each of its events, so it gets one range of deleted events instead of hundreds. It asks for
 * all writers before it deletes anything.
 */
export function encodeHas(log: Log, writer?: string, incarnations?: number): TopicSeen {
  const position = encodePosition(
    writer === undefined ? log.seen : log.seen.onlyWriter(writer),
    writer ? incarnations : ALL_INCARNATIONS,
  );
  if (log.deleted.writerCount === 0) return { position };
  const deleted = writer === undefined ? log.deleted : upToLast(log.deleted, writer);
  return deleted.count === 0 ? { position } : { position, deleted: encodePosition(deleted) };
}

/** All events of a writer up to the last one in this position. */
function upToLast(position: Position, writer: string): Position {
  const ends = position.endsOf(writer).flatMap(({ incarnation, n, gaps }) => {
    const [from = n + 1, to = 0] = gaps.at(-1) ?? [];
    const last = to === n ? from - 1 : n;
    return last > 0 ? [{ incarnation, n: last, gaps: [] }] : [];
  });
  return new Position(position.incarnations, new Map(ends.length > 0 ? [[writer, ends]] : []));
}

/** `starts`: those that this node knows. */
export function decodeHas({ position, deleted }: TopicSeen, incarnations: Incarnations): KeeperHas {
  const seen = decodePosition(position, incarnations);
  return { seen, held: deleted === undefined ? seen : seen.without(decodePosition(deleted, incarnations)) };
}

export const sendSeen = (channel: Channel, seen: TopicSeen): Promise<void> | undefined =>
  channel.write(encodeTopicSeen(seen));

/** Hands over each message of a keeper that sends nothing else. */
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
  /** Only for readers that want some keys. */
  readonly leftOut?: (events: Position) => void;
}

/** A keeper first says what it has. Then its batches follow as they arrive. */
export async function readAnswer(channel: Channel, { seen, take, leftOut }: AnswerSink): Promise<void> {
  const splitter = new BatchSplitter();
  let head: Uint8Array | undefined = new Uint8Array(0);
  const takeAll = (bytes: Uint8Array) => {
    const batches = splitter.push(bytes);
    if (splitter.leftOut !== undefined) leftOut?.(splitter.leftOut);
    // An empty chunk tells the program's loop that the keeper still looks for events.
    if (splitter.leftOut !== undefined && batches.length === 0) return take(batches);
    return batches.length > 0 ? take(batches) : undefined;
  };
  await channel.read((chunk) => {
    if (head === undefined) return takeAll(chunk);
    head = Buffer.concat([head, chunk]);
    const taken = takeTopicSeen(head);
    if (taken === undefined) return undefined;
    head = undefined;
    const noted = seen(taken.seen);
    return noted === undefined ? takeAll(taken.rest) : noted.then(() => takeAll(taken.rest));
  });
  if (head !== undefined) throw new Error("the keeper did not answer");
  splitter.end();
}

/** On a stream that reads as a keeper does: what does the other one have of all writers? The events that would follow are not needed. */
export function readHas(channel: Channel, incarnations: Incarnations): Promise<KeeperHas> {
  channel.end();
  return new Promise((resolve, reject) => {
    const seen = (theirs: TopicSeen) => {
      resolve(decodeHas(theirs, incarnations));
      return undefined;
    };
    const ended = readAnswer(channel, { seen, take: () => undefined });
    ended.then(() => reject(new Error("the keeper did not answer")), reject);
  });
}

/** What another node says about the starts of writers. Only of those that this log has: names alone must not fill its memory. */
export function adoptIncarnations(log: Log, theirs: Position): void {
  for (const writer of theirs.writers)
    if (log.seen.endsOf(writer).length > 0)
      for (const { incarnation } of theirs.endsOf(writer))
        log.seen.incarnations.adopt(theirs.incarnations, writer, incarnation);
}

/** The same for the writers of batches that this log is about to store. */
export function adoptIncarnationsOf(log: Log, theirs: Position, batches: readonly Batch[]): void {
  const { incarnations } = log.seen;
  for (const { writer, incarnation } of batches)
    if (incarnations.originOf(writer, incarnation) === undefined)
      incarnations.adopt(theirs.incarnations, writer, incarnation);
}

const MAX_BYTES = 64 * 1024;

interface OutboxOptions {
  readonly channel: Channel;
  readonly clock: Clock;
  /** How long the keeper allows to gather events. 0 if somebody waits for them. */
  readonly mayWaitMs: () => number;
  /** Events are about to travel. It may call `ask` at once. */
  readonly onSend: () => void;
}

/**
 * The events on their way to one keeper. While nobody waits for them, they are gathered: a packet costs both nodes more than the events in it.
 *
 * Owner: a lane `push`. Bound: `MAX_BYTES`, and what the stream holds back.
 */
export class Outbox {
  readonly #options: OutboxOptions;
  #parts: Uint8Array[] = [];
  #bytes = 0;
  #isSending = false;
  #isAsking = false;
  #cancel: (() => void) | undefined;

  constructor(options: OutboxOptions) {
    this.#options = options;
  }

  /** Returns a promise if the keeper is slow. */
  add(batches: readonly Batch[]): Promise<void> | undefined {
    for (const { bytes } of batches) {
      this.#parts.push(bytes);
      this.#bytes += bytes.length;
    }
    const waitMs = this.#options.mayWaitMs();
    if (waitMs === 0 || this.#bytes >= MAX_BYTES) return this.flush();
    // An error shows when the lane ends.
    this.#cancel ??= this.#options.clock.after(waitMs, () => void this.flush()?.catch(() => {}));
    return undefined;
  }

  /** Asks the keeper what it has, after all that came before. */
  ask(): void {
    this.#isAsking = true;
    if (!this.#isSending) void this.flush()?.catch(() => {});
  }

  flush(): Promise<void> | undefined {
    this.#cancel?.();
    this.#cancel = undefined;
    const parts = this.#parts;
    this.#parts = [];
    this.#bytes = 0;
    if (parts.length > 0) {
      this.#isSending = true;
      this.#options.onSend();
      this.#isSending = false;
    }
    if (this.#isAsking) parts.push(QUESTION);
    this.#isAsking = false;
    return parts.length > 0 ? this.#options.channel.write(joined(parts)) : undefined;
  }

  /** What was not sent stays on the disk. */
  stop(): void {
    this.#cancel?.();
  }
}

/** More of it travels while the program works. */
const WINDOW_BYTES = 2 * 2 ** 20;
/**
 * If so much has arrived, a long history is on its way. One signature proves all batches that a writer has in it, and takes as long as 300 events. So the
 * program waits until more is here, but not for long.
 */
const HISTORY_BYTES = 64 * 1024;
const GATHERED_BYTES = 2 ** 20;
const GATHER_MS = 5;

/**
 * Batches between a stream and a program. The stream waits while the program has not taken a full window. Owner: a reader. Bound: `WINDOW_BYTES`, and what
 * one chunk of the stream exceeds it by.
 */
export class Chunks {
  readonly #clock: Clock;
  #batches: Batch[] | undefined;
  #bytes = 0;
  #end: { readonly error?: unknown } | undefined;
  #changed = () => {};
  #taken = () => {};

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns a promise if the program should take something first. */
  put(batches: readonly Batch[]): Promise<void> | undefined {
    this.#batches ??= [];
    for (const batch of batches) {
      this.#batches.push(batch);
      this.#bytes += batch.bytes.length;
    }
    this.#changed();
    if (this.#bytes < WINDOW_BYTES) return undefined;
    return new Promise((resolve) => {
      this.#taken = resolve;
    });
  }

  end(): void {
    this.#end = {};
    this.#changed();
  }

  fail(error: unknown): void {
    this.#end = { error };
    this.#changed();
  }

  /** All that has arrived. Undefined at the end. */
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
    this.#bytes = 0;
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
