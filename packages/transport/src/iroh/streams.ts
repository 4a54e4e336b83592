/**
 * Wraps the sending and receiving halves of the streams of `@number0/iroh`. That binding has two restrictions:
 *
 * - Each half has a mutex that is held for a whole operation, and operations cannot be cancelled. `stop()` waits for a pending
 *   read and `reset()` for a blocked write. We therefore settle our own promises immediately and let the native call finish
 *   later, at the latest when the connection closes.
 * - Overlapping calls would reorder bytes. A second read or write during the first is a bug in the caller and rejects.
 */
import type { RecvStream, SendStream } from "@number0/iroh/index.js";
import { fromNative, MAX_WRITE_BYTES, toNative } from "../link/bytes.js";
import type { LinkRecvStream, LinkSendStream } from "../link/link.js";
import { LinkError } from "../link/link.js";
import { checkStreamCode } from "../link/link-rules.js";
import { streamError } from "./errors.js";
import type { NativeObjects } from "./native-objects.js";
import { retained } from "./retained.js";

/**
 * Keeps references to the streams of one connection until they end, so that they are not garbage-collected. iroh can
 * still deliver a stream after the connection has ended; no reference to such a stream is kept.
 */
export class HeldStreams {
  readonly #held = new Set<object>();
  #hasEnded = false;

  add(half: object): void {
    if (this.#hasEnded) return;
    this.#held.add(half);
    retained.streams.add(half);
  }

  delete(half: object): void {
    this.#held.delete(half);
    retained.streams.delete(half);
  }

  end(): void {
    this.#hasEnded = true;
    for (const half of this.#held) this.delete(half);
  }
}

/**
 * Wraps the sending or the receiving half of a native stream. It allows one call at a time, and records why the half
 * has ended.
 */
class NativeHalf<Native extends SendStream | RecvStream> {
  readonly #objects: NativeObjects;
  readonly #held: HeldStreams;
  isBusy = false;
  /** The reason why nothing more can be read or written. `null` means that the peer has finished the stream. */
  ended: LinkError | null | undefined;
  #abort: (error: LinkError) => void = () => {};

  constructor(native: Native, held: HeldStreams, objects: NativeObjects) {
    this.#objects = objects;
    this.#held = held;
    objects.add(this, native);
    held.add(this);
  }

  /**
   * Runs `work` on the native stream, and returns its result. Rejects early if this half of the stream is closed while
   * `work` runs.
   */
  async call<T>(work: (native: Native) => Promise<T>): Promise<T> {
    if (this.isBusy) throw new LinkError("invalid-argument", "overlapping calls on one stream");
    const native = this.#objects.of<Native>(this);
    this.isBusy = true;
    try {
      return await new Promise<T>((resolve, reject) => {
        this.#abort = reject;
        work(native).then(resolve, (error: unknown) => reject(streamError(error)));
      });
    } catch (error) {
      this.end(error as LinkError);
      throw error;
    } finally {
      this.isBusy = false;
    }
  }

  /**
   * Closes this half of the stream by calling `last` on the native stream, and normally waits for `last` to finish. If
   * another native call is pending, this method first aborts that call, and does not wait for `last`.
   */
  async close(why: string, last: (native: Native) => Promise<unknown>): Promise<void> {
    if (this.ended !== undefined) return;
    const native = this.#objects.of<Native>(this);
    this.ended = new LinkError("closed", why);
    if (this.isBusy) this.#abort(this.ended);
    const failed = (error: unknown) => Promise.reject(streamError(error));
    const done = last(native)
      .catch(failed)
      .finally(() => this.#held.delete(this));
    if (this.isBusy) done.catch(() => {});
    else await done;
  }

  end(how: LinkError | null): void {
    if (this.ended !== undefined) return;
    this.ended = how;
    this.#held.delete(this);
  }
}

export class IrohSendStream implements LinkSendStream {
  readonly #half: NativeHalf<SendStream>;

  constructor(native: SendStream, held: HeldStreams, objects: NativeObjects) {
    this.#half = new NativeHalf(native, held, objects);
  }

  async write(bytes: Uint8Array): Promise<void> {
    const half = this.#half;
    if (half.ended) throw half.ended;
    if (!(bytes instanceof Uint8Array)) throw new LinkError("invalid-argument", "not a Uint8Array");
    await half.call(async (native) => {
      for (let start = 0; start === 0 || start < bytes.length; start += MAX_WRITE_BYTES) {
        if (half.ended) throw half.ended;
        await native.writeAll(toNative(bytes, start, Math.min(start + MAX_WRITE_BYTES, bytes.length)));
      }
    });
  }

  async finish(): Promise<void> {
    if (this.#half.ended === undefined && this.#half.isBusy)
      throw new LinkError("invalid-argument", "cannot finish during a write");
    await this.#half.close("the stream is finished", (native) => native.finish());
  }

  async reset(code: number): Promise<void> {
    checkStreamCode(code);
    await this.#half.close("the stream is reset", (native) => native.reset(BigInt(code))).catch(() => {});
  }
}

export class IrohRecvStream implements LinkRecvStream {
  readonly #half: NativeHalf<RecvStream>;

  constructor(native: RecvStream, held: HeldStreams, objects: NativeObjects) {
    this.#half = new NativeHalf(native, held, objects);
  }

  async read(maxBytes: number): Promise<Uint8Array | null> {
    if (this.#half.ended === null) return null;
    if (this.#half.ended !== undefined) throw this.#half.ended;
    if (!Number.isInteger(maxBytes) || maxBytes < 1 || maxBytes > 1 << 20)
      throw new LinkError("invalid-argument", `cannot read ${maxBytes} bytes`);
    const array = await this.#half.call((native) => native.read(maxBytes));
    if (array.length > 0) return fromNative(array);
    this.#half.end(null);
    return null;
  }

  stop(code: number): void {
    checkStreamCode(code);
    this.#half.close("reading was stopped", (native) => native.stop(BigInt(code))).catch(() => {});
  }
}
