/** The limits, argument checks and queues that all implementations of `LinkEndpoint` use. */
import { type Clock, Deferred, withTimeout } from "../clock.js";
import { type DialOptions, type LinkConnection, LinkError } from "./link.js";

/**
 * The maximum number of open streams of each kind on a connection. QUIC's default of 100 is too low for a busy pair of
 * nodes, because opening a further stream blocks until another stream ends.
 */
export const MAX_CONCURRENT_STREAMS = 1024;

const REASON_TOKEN = /^[\x20-\x7e]{0,64}$/;

export function checkStreamCode(code: number): void {
  if (!Number.isSafeInteger(code) || code < 0) throw new LinkError("invalid-argument", `invalid stream code ${code}`);
}

/**
 * Adds a timeout to a dial. If the connection succeeds after the timeout, it is passed to `onLate`. It is closed
 * instead if there is no `onLate`, or if `isClosed` returns true.
 */
export function limitDial(
  clock: Clock,
  dial: Promise<LinkConnection>,
  { timeoutMs, onLate }: DialOptions,
  isClosed: () => boolean,
  onTimeout = () => {},
): Promise<LinkConnection> {
  const expire = () => {
    onTimeout();
    return new LinkError("timeout", `no answer within ${Math.round(timeoutMs)} ms`);
  };
  return withTimeout(clock, dial, timeoutMs, expire, (late) => {
    if (onLate !== undefined && !isClosed()) onLate(late);
    else late.close(0, "shutdown");
  });
}

export function checkClose(code: number, reason: string): void {
  if (!Number.isSafeInteger(code) || code < 0) throw new LinkError("invalid-argument", `invalid close code ${code}`);
  if (!REASON_TOKEN.test(reason))
    throw new LinkError("invalid-argument", "the close reason must be ASCII with at most 64 characters");
}

/**
 * Returns a promise that is rejected with `invalid-argument`. A stream's methods return it when they are called
 * wrongly.
 */
export const refuse = (message: string): Promise<never> => Promise.reject(new LinkError("invalid-argument", message));

/**
 * Buffers the bytes that have arrived on a stream for its single reader. Buffered bytes can still be read after the
 * stream has ended.
 *
 * The receiving half of each stream owns one instance.
 */
export class ArrivedBytes {
  readonly #onTaken: (bytes: number) => void;
  readonly #onRead: () => void;
  #chunks: Uint8Array[] = [];
  /** How the stream ends after the buffered chunks: with an error, or cleanly (`null`). */
  #end: LinkError | null | undefined;
  #reader: { readonly bytes: Deferred<Uint8Array | null>; readonly maxBytes: number } | undefined;

  /** `onRead` is called once, when the stream has ended and no buffered bytes are left. */
  constructor(onTaken: (bytes: number) => void, onRead: () => void) {
    this.#onTaken = onTaken;
    this.#onRead = onRead;
  }

  get hasEnded(): boolean {
    return this.#end !== undefined;
  }

  /** This method is not `async`, because each extra promise makes requests measurably slower. */
  read(maxBytes: number): Promise<Uint8Array | null> {
    if (this.#reader !== undefined) return refuse("overlapping reads on one stream");
    if (!Number.isInteger(maxBytes) || maxBytes < 1 || maxBytes > 1 << 20)
      return refuse(`cannot read ${maxBytes} bytes`);
    const bytes = new Deferred<Uint8Array | null>();
    this.#reader = { bytes, maxBytes };
    this.#serve();
    return bytes.promise;
  }

  push(chunk: Uint8Array): void {
    if (this.#end !== undefined) return;
    this.#chunks.push(chunk);
    this.#serve();
  }

  end(how: LinkError | null): void {
    if (this.#end !== undefined) return;
    this.#end = how;
    if (this.#chunks.length === 0) this.#onRead();
    this.#serve();
  }

  /** Discards the bytes that have not been read. */
  drop(): void {
    const hadChunks = this.#chunks.length > 0;
    this.#chunks = [];
    if (hadChunks && this.#end !== undefined) this.#onRead();
  }

  /** Discards the unread bytes. The reader gets the error, even if the stream had already ended cleanly. */
  fail(error: LinkError): void {
    this.drop();
    this.end(error);
    this.#end = error;
  }

  #serve(): void {
    const first = this.#chunks[0];
    const reader = this.#reader;
    if (reader === undefined || (first === undefined && this.#end === undefined)) return;
    this.#reader = undefined;
    if (first === undefined) {
      if (this.#end) reader.bytes.reject(this.#end);
      else reader.bytes.resolve(null);
      return;
    }
    const isWhole = first.length <= reader.maxBytes;
    if (isWhole) this.#chunks.shift();
    else this.#chunks[0] = first.subarray(reader.maxBytes);
    // If the reader takes only part of a chunk, copy that part. A `subarray` view would keep the whole chunk in memory,
    // even after the rest was discarded.
    const taken = isWhole ? first : new Uint8Array(first.subarray(0, reader.maxBytes));
    this.#onTaken(taken.length);
    if (this.#chunks.length === 0 && this.#end !== undefined) this.#onRead();
    reader.bytes.resolve(taken);
  }
}

/** A bounded queue between one producer and one consumer. After `end()`, `next()` first returns the waiting items and then always `null`. */
export class AsyncQueue<T> {
  readonly #items: T[] = [];
  readonly #waiters: ((item: T | null) => void)[] = [];
  readonly #limit: number;
  #ended = false;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get size(): number {
    return this.#items.length;
  }

  /** Returns false if the queue is full or ended. The caller must then dispose of the item. */
  push(item: T): boolean {
    if (this.#ended) return false;
    const waiter = this.#waiters.shift();
    if (waiter !== undefined) {
      waiter(item);
      return true;
    }
    if (this.#items.length >= this.#limit) return false;
    this.#items.push(item);
    return true;
  }

  next(): Promise<T | null> {
    const item = this.#items.shift();
    if (item !== undefined) return Promise.resolve(item);
    if (this.#ended) return Promise.resolve(null);
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  /** Ends the queue. If `discard` is true, it removes and returns the items that were still waiting. */
  end(discard = false): T[] {
    this.#ended = true;
    for (const waiter of this.#waiters.splice(0)) waiter(null);
    return discard ? this.#items.splice(0) : [];
  }
}
