/**
 * Streams of the native library. Unlike iroh's npm package, the library accepts a Uint8Array without conversion to a
 * plain array, and a write usually completes at once.
 *
 * A stream is released when both halves have ended. The sending half ends when this node finishes or resets it, or when
 * the peer stops it. The receiving half ends when this node has read it to its end, or stops it. When a connection
 * ends, all its streams are released.
 */
import type { Hold } from "@meshwork/base";
import { Deferred } from "../clock.js";
import { retained } from "../iroh/retained.js";
import { type LinkBiStream, LinkError, type LinkRecvStream, type LinkSendStream } from "../link/link.js";
import { ArrivedBytes, checkStreamCode, refuse } from "../link/link-rules.js";
import { CloseCode } from "../types.js";
import { type NativeEvents, numberOf, type Receiver } from "./events.js";
import { Kind, WriteAnswer } from "./interface.js";
import type { UnreadBytes, UnreadStream } from "./unread-bytes.js";

/**
 * The native library reads up to 256 KiB of a stream in advance. It is notified each time the reader has consumed
 * another `CONSUMED_STEP_BYTES`.
 */
const CONSUMED_STEP_BYTES = 64 * 1024;
const READ_AHEAD_BYTES = 256 * 1024;
/**
 * After a write below this size, the stream's caller combines its further writes in the same turn of the event loop
 * into one write. This saves CPU time: each write wakes the native library's thread, which costs the main thread up to
 * 0.1 ms on a busy machine.
 */
const JOINED_BELOW_BYTES = 16 * 1024;
const DONE = Promise.resolve();
const LOST = -1;

export class NativeStream implements Receiver {
  readonly send: NativeSendStream;
  readonly recv: NativeRecvStream;
  /** Resolves once the peer's stream limit allows this stream. Rejects if the connection ends first. */
  readonly opened: Promise<void>;
  readonly #events: NativeEvents;
  readonly #handle: number;
  readonly #streams: Set<NativeStream>;
  readonly #opening: Deferred | undefined;

  /**
   * `halves` says which directions the stream has. `isOpen` is false if the stream cannot open yet, because the peer's
   * limit on open streams is reached. `unread` limits the received bytes that nobody has read yet, and is set only for
   * a stream that the peer has opened.
   */
  constructor(
    events: NativeEvents,
    handle: number,
    streams: Set<NativeStream>,
    halves: "both" | "send" | "recv",
    isOpen = true,
    unread?: UnreadBytes,
  ) {
    this.#events = events;
    this.#handle = handle;
    this.#streams = streams;
    this.send = new NativeSendStream(events, handle, () => this.#release(this.send));
    this.recv = new NativeRecvStream(events, handle, () => this.#release(this.recv), unread);
    if (halves !== "recv") retained.streams.add(this.send);
    if (halves !== "send") retained.streams.add(this.recv);
    this.#opening = isOpen ? undefined : new Deferred();
    this.opened = this.#opening?.promise ?? DONE;
    streams.add(this);
    events.receivers.set(handle, this);
  }

  both(): LinkBiStream {
    return { send: this.send, recv: this.recv };
  }

  onEvent(kind: number, _aux: number, payload: Uint8Array): void {
    if (kind === Kind.data) this.recv.onData(payload.slice());
    else if (kind === Kind.end) this.recv.onEnd(null);
    else if (kind === Kind.readFailed) this.recv.onEnd(readError(numberOf(payload)));
    else if (kind === Kind.writable) this.send.onWritable();
    else if (kind === Kind.finished) this.send.onFinished();
    else if (kind === Kind.writeFailed) this.send.onFailure(writeError(numberOf(payload)));
    else if (kind === Kind.opened) this.#opening?.resolve();
  }

  /** Call this when the connection has ended. The bytes that have already arrived can still be read. */
  onLost(): void {
    this.#forget();
    this.#opening?.reject(writeError(LOST));
    this.send.onFailure(writeError(LOST));
    this.recv.onEnd(readError(LOST));
  }

  #release(half: object): void {
    if (!retained.streams.delete(half) || !this.#streams.has(this)) return;
    if (retained.streams.has(this.send) || retained.streams.has(this.recv)) return;
    this.#forget();
    this.#events.native.release(this.#handle);
  }

  #forget(): void {
    retained.streams.delete(this.send);
    retained.streams.delete(this.recv);
    this.#streams.delete(this);
    this.#events.receivers.delete(this.#handle);
  }
}

function readError(code: number): LinkError {
  if (code === LOST) return new LinkError("closed", "the connection is closed");
  return new LinkError("reset", "the peer reset the stream", { streamCode: code });
}

function writeError(code: number): LinkError {
  if (code === LOST) return new LinkError("closed", "the connection is closed");
  return new LinkError("stopped", "the peer stopped reading", { streamCode: code });
}

class NativeSendStream implements LinkSendStream {
  readonly copiesBytes = true;
  readonly #events: NativeEvents;
  readonly #handle: number;
  readonly #onEnded: () => void;
  #ended: LinkError | undefined;
  #blocked: Deferred | undefined;

  constructor(events: NativeEvents, handle: number, onEnded: () => void) {
    this.#events = events;
    this.#handle = handle;
    this.#onEnded = onEnded;
  }

  get isReady(): boolean {
    return this.#blocked === undefined && this.#ended === undefined;
  }

  write(bytes: Uint8Array): Promise<void> | undefined {
    if (this.#ended !== undefined) return Promise.reject(this.#ended);
    if (this.#blocked !== undefined) return refuse("overlapping writes on one stream");
    if (!(bytes instanceof Uint8Array)) return refuse("not a Uint8Array");
    const answer = this.#events.native.write(this.#handle, bytes);
    this.#events.garbage.add(bytes.length);
    if (answer === WriteAnswer.written) return bytes.length < JOINED_BELOW_BYTES ? undefined : DONE;
    if (answer === WriteAnswer.blocked) {
      this.#blocked = new Deferred();
      return this.#blocked.promise;
    }
    const failure = writeError(answer);
    this.onFailure(failure);
    return Promise.reject(failure);
  }

  /**
   * Ends the stream, and resolves once all written bytes have been handed to the QUIC stack. If the connection were
   * closed earlier, the peer would miss some of the bytes.
   */
  async finish(): Promise<void> {
    if (this.#ended !== undefined) return;
    if (this.#blocked !== undefined) throw new LinkError("invalid-argument", "cannot finish during a write");
    this.#ended = new LinkError("closed", "the stream is finished");
    this.#events.native.finish(this.#handle);
    try {
      this.#blocked = new Deferred();
      await this.#blocked.promise;
    } catch (error) {
      // It is not an error if the peer has stopped the stream, because the peer wants no more data.
      if ((error as LinkError).code !== "stopped") throw error;
    }
  }

  async reset(code: number): Promise<void> {
    checkStreamCode(code);
    if (this.#ended !== undefined) return;
    this.#events.native.reset(this.#handle, code);
    this.onFailure(new LinkError("closed", "the stream is reset"));
  }

  onWritable(): void {
    const blocked = this.#blocked;
    this.#blocked = undefined;
    blocked?.resolve();
  }

  onFinished(): void {
    this.onWritable();
    this.#onEnded();
  }

  /**
   * Ends the sending half of the stream. Later writes fail with `failure`, and so does a pending `write` or `finish`.
   */
  onFailure(failure: LinkError): void {
    if (this.#ended !== undefined && this.#blocked === undefined) return;
    this.#ended ??= failure;
    this.#blocked?.reject(failure);
    this.#blocked = undefined;
    this.#onEnded();
  }
}

class NativeRecvStream implements LinkRecvStream, UnreadStream {
  /** Data arrives in chunks of up to this size. A frame that lies within one chunk needs no copy. */
  readonly readBytes = 256 * 1024;
  readonly #events: NativeEvents;
  readonly #handle: number;
  readonly #arrived: ArrivedBytes;
  /**
   * `#ahead` counts the bytes that the native library has delivered, until this stream reports them to the library as
   * consumed. `#taken` is the part of `#ahead` that the stream's reader has already consumed.
   */
  #ahead = 0;
  #taken = 0;
  unreadBytes = 0;
  readonly #unread: UnreadBytes | undefined;
  /**
   * While nobody reads this stream, the connection's receive window is widened, so that the stream does not block other
   * streams. This field holds the memory that is reserved for the wider window.
   */
  #window: Hold | undefined;

  constructor(events: NativeEvents, handle: number, onEnded: () => void, unread: UnreadBytes | undefined) {
    this.#unread = unread;
    this.#events = events;
    this.#handle = handle;
    this.#arrived = new ArrivedBytes((bytes) => this.#onTaken(bytes), onEnded);
  }

  read(maxBytes: number): Promise<Uint8Array | null> {
    return this.#arrived.read(maxBytes);
  }

  wakeOnlyFor(mark: number | undefined): void {
    this.#events.native.wakeOnlyFor?.(this.#handle, mark);
  }

  stop(code: number): void {
    checkStreamCode(code);
    this.#arrived.drop();
    this.#count(-this.unreadBytes);
    if (this.#arrived.hasEnded) return;
    this.#events.native.stop(this.#handle, code);
    this.onEnd(new LinkError("closed", "reading was stopped"));
  }

  giveUp(): void {
    if (!this.#arrived.hasEnded) this.#events.native.stop(this.#handle, CloseCode.stalled);
    this.#count(-this.unreadBytes);
    this.#arrived.fail(new LinkError("closed", "the peer has sent more than its share of unread bytes"));
  }

  #count(bytes: number): void {
    this.unreadBytes += bytes;
    this.#unread?.changed(this, bytes);
    if (this.unreadBytes > 0) return;
    this.#window?.release();
    this.#window = undefined;
  }

  onData(chunk: Uint8Array): void {
    if (this.#arrived.hasEnded) return;
    this.#ahead += chunk.length;
    // The read-ahead buffer is full. Give the reader a chance to consume the bytes before telling the native library
    // that nobody reads this stream.
    if (this.#ahead >= READ_AHEAD_BYTES) setImmediate(() => this.#reportUnread());
    this.#count(chunk.length);
    this.#arrived.push(chunk);
  }

  onEnd(how: LinkError | null): void {
    this.#arrived.end(how);
  }

  #reportUnread(): void {
    if (this.#ahead < READ_AHEAD_BYTES || this.#arrived.hasEnded) return;
    this.#window ??= this.#unread?.widen();
    if (this.#unread === undefined || this.#window !== undefined) this.#events.native.unread(this.#handle);
  }

  #onTaken(bytes: number): void {
    this.#taken += bytes;
    this.#count(-bytes);
    if (this.#taken < CONSUMED_STEP_BYTES || this.#arrived.hasEnded) return;
    this.#events.native.consumed(this.#handle, this.#taken);
    this.#ahead -= this.#taken;
    this.#taken = 0;
  }
}
