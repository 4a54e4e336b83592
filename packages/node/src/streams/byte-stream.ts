/**
 * Implements one end of a byte stream, as an ordinary Node.js Duplex on top of a framed QUIC stream.
 *
 * A normal frame holds the program's data. An empty frame announces that the next frame is a control frame, whose first
 * byte is its kind:
 *
 * | kind | meaning |
 * | --- | --- |
 * | end | The sender has written everything. Without this frame, the data is incomplete even if QUIC ends normally. |
 * | received | The sender has read its peer's `end`. The peer then emits `finish`, and may safely close its node. |
 * | failed | The sender gave up. The rest of the frame says why (`encodeReason`). |
 *
 * The program owns the stream. The stream ends when both directions have ended, when `destroy` is called, or when the
 * connection closes.
 */
import { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { MeshError } from "@meshwork/base";
import { codeOf, textOf } from "@meshwork/events/values";
import type { FramedReader, FramedWriter } from "@meshwork/transport";
import { NOT_TOLD, tellsGuests } from "../values/told-to-guests.js";
import { Sources } from "./sources.js";

const CONTROL = { end: 1, received: 2, failed: 3 } as const;
const EMPTY = new Uint8Array(0);
/** The largest frame. Larger writes are split, so that progress is visible and the peer can start reading. */
const FRAME_BYTES = 64 * 1024 - 4;
/** How many bytes may be buffered in each direction before back-pressure applies. */
export const BUFFER_BYTES = 512 * 1024;
/**
 * Writes up to this size may bypass the buffer of the Node.js Duplex. For such short chunks, the Duplex's overhead
 * would take most of the processing time.
 */
const SHORT_BYTES = 4 * 1024;
/**
 * Chunks below this size are joined if they arrive together. The read buffer's limit counts only data, but a tiny
 * chunk's Buffer object takes more memory than its data. Many separate tiny chunks would therefore use far more memory
 * than the limit.
 */
const TINY_BYTES = 256;
/**
 * How long a failed write waits for the peer's error message. That message can arrive after QUIC has reported that the
 * peer stopped reading.
 */
const REASON_MS = 1_000;
/**
 * After the program that opened a stream has read the whole answer, it may still write. If it then writes nothing for
 * this long, its side of the stream closes automatically.
 */
const QUIET_MS = 1_000;

export interface ByteStreamOptions extends StreamEnd {
  readonly send: FramedWriter;
  readonly recv: FramedReader;
  /** The other node's name, for errors. */
  readonly peer: string;
  /** The buffer size in each direction. Default: `BUFFER_BYTES`. */
  readonly bufferBytes?: number;
  /** Called when a source that is piped into the stream fails. By default, the stream is destroyed. */
  readonly onSourceFailed?: (error: Error) => void;
}

export class ByteStream extends Duplex {
  readonly #options: ByteStreamOptions;
  /**
   * Resolves when the loop that reads the peer's frames ends. If the peer has aborted the stream, this end is destroyed
   * with the peer's error before the promise resolves.
   */
  readonly #reading: Promise<void>;
  readonly #sources: Sources;
  /**
   * Controls the abort signal that the stream's handler gets. The signal aborts when the stream breaks or this node
   * closes.
   */
  readonly interruption = new AbortController();
  sentBytes = 0;
  receivedBytes = 0;
  /**
   * Code that reads the stream can set this callback as a fast path. While the read buffer is empty, each chunk that
   * arrives is passed to the callback. If the callback returns false, the chunk goes into the read buffer, whose chunks
   * `read` copies into one.
   */
  takeAtOnce: (chunk: Buffer) => boolean = () => false;
  #isControlNext = false;
  /** Tiny chunks that arrived in this turn of the event loop. They are joined before they enter the read buffer. */
  readonly #tiny: Buffer[] = [];
  #tinyBytes = 0;
  /** Resumes the read loop, which pauses while the read buffer is full. */
  #wanted: (() => void) | undefined;
  #onWritten = () => {};
  #isEnding = false;
  #hasEnded = false;
  #isLost = false;
  /**
   * This callback is set when the program ends its side of the stream. It is called when the peer confirms that it has
   * received all data.
   */
  #onFinished: (() => void) | undefined;

  constructor(options: ByteStreamOptions) {
    const { bufferBytes = BUFFER_BYTES } = options;
    super({ readableHighWaterMark: bufferBytes, writableHighWaterMark: bufferBytes });
    this.#options = options;
    const { isCaller, onSourceFailed = () => this.destroy() } = options;
    this.#sources = new Sources(this, { onFailed: onSourceFailed, catchesErrors: !isCaller });
    if (isCaller) this.#endWithPeer();
    options.recv.takePieces();
    this.#reading = this.#readAll();
  }

  /**
   * Callers often forget to close their side of a stream. This method closes it for them once they have read the whole
   * answer. An upload that is still in progress continues.
   */
  #endWithPeer(): void {
    let quiet: NodeJS.Timeout | undefined;
    const end = () => {
      if (this.#sources.isFeeding || this.writableLength > 0 || this.writableEnded) return;
      // End the stream normally if the program has written nothing. If the program has written data without calling
      // `end`, destroy the stream, so that the peer does not assume that the data is complete.
      if (this.sentBytes === 0) this.end();
      else this.destroy();
    };
    this.#onWritten = () => {
      if (!this.readableEnded) return;
      clearTimeout(quiet);
      quiet = setTimeout(end, QUIET_MS).unref();
    };
    // When the program has read the peer's whole answer, close this side of the stream. A `drain` listener suggests
    // that the program is still writing, from a loop or a `pipeline`. In that case, wait until the writes stop.
    this.once("end", () => {
      if (this.listenerCount("drain") > 0) this.#onWritten();
      else end();
      this.#ignoreLaterErrors();
    });
    this.once("finish", () => this.#ignoreLaterErrors());
  }

  /**
   * Ignores further errors once the program is done with the stream. The program is done if it has ended its side, and
   * has either read the whole answer or never started reading. At that point, `pipeline` and `for await` have removed
   * their error listeners. If the peer then failed, the unhandled `error` event would crash the process.
   */
  #ignoreLaterErrors(): void {
    const isUnread = this.readableFlowing === null && this.listenerCount("readable") === 0;
    const isDone = this.writableEnded && (this.readableEnded || (this.writableFinished && isUnread));
    if (isDone) this.on("error", () => {});
  }

  /** Ends the stream after its handler has returned, but first waits for sources that the handler has piped into it. */
  async endAfterSources(): Promise<void> {
    await this.#sources.done();
    this.end();
    // Discard what the handler did not read.
    this.resume();
  }

  async #readAll(): Promise<void> {
    // Yield once, so that the constructor's caller can add listeners before the first frame is handled.
    await undefined;
    try {
      await this.#options.recv.each((frame) => this.#onFrame(frame));
      if (!this.#hasEnded) this.lose("the stream ended too early");
    } catch (error) {
      this.lose(textOf(error), error);
    }
  }

  /** Handles one frame. If the read buffer is full, returns a promise that resolves when the program wants more. */
  #onFrame(frame: Uint8Array): Promise<void> | undefined {
    const isControl = this.#isControlNext;
    this.#isControlNext = !isControl && frame.length === 0;
    if (frame.length === 0) this.#pushTiny();
    if (isControl) this.#control(frame);
    if (isControl || frame.length === 0) return undefined;
    this.receivedBytes += frame.length;
    // Wrap the frame in a Buffer, because Node.js streams expect Buffers. This does not copy the bytes.
    const chunk = Buffer.from(frame.buffer, frame.byteOffset, frame.length);
    const waitingBytes = this.readableLength + this.#tinyBytes;
    const isNext = waitingBytes === 0 && !this.#hasEnded && !this.destroyed;
    if (isNext && this.takeAtOnce(chunk)) return undefined;
    if (chunk.length < TINY_BYTES && this.#tinyBytes < SHORT_BYTES && waitingBytes < this.readableHighWaterMark) {
      if (this.#tiny.push(chunk) === 1) queueMicrotask(this.#pushTiny);
      this.#tinyBytes += chunk.length;
      return undefined;
    }
    if (this.push(this.#tinyBytes === 0 ? chunk : this.#joined(chunk))) return undefined;
    // The read buffer is full, so reading pauses. After `end`, this stream normally emits `finish` only when the peer
    // confirms that it has received all data. If the stream is waiting for that confirmation, emit `finish` now,
    // because the confirmation may be stuck behind data that the program never reads.
    this.#finished();
    return new Promise<void>((resolve) => (this.#wanted = resolve));
  }

  #joined(...last: Buffer[]): Buffer {
    const chunks = [...this.#tiny.splice(0), ...last];
    this.#tinyBytes = 0;
    return chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
  }

  readonly #pushTiny = (): void => {
    try {
      if (this.#tinyBytes > 0) this.push(this.#joined());
    } catch (error) {
      // One of the program's listeners has thrown. Destroy the stream, because an error in this microtask would
      // otherwise crash the process.
      this.lose(textOf(error), error);
    }
  };

  /**
   * Lets the transport briefly delay small amounts of incoming data, so that the JavaScript thread wakes less often.
   * Data that contains the 32-bit pattern `mark` is delivered at once. If `mark` is undefined, nothing is delayed. See
   * `LinkRecvStream.wakeOnlyFor`.
   */
  wakeOnlyFor(mark: number | undefined): void {
    this.#options.recv.wakeOnlyFor(mark);
  }

  /**
   * Sends a short chunk directly, bypassing the Duplex's buffer. Returns false if the caller must use `write` instead.
   */
  writeShort(chunk: Uint8Array): boolean {
    const { send } = this.#options;
    const isShort = chunk.length > 0 && send.queuedBytes + chunk.length <= SHORT_BYTES;
    if (!isShort || this.writableLength > 0 || !this.writable || send.ended) return false;
    this.sentBytes += chunk.length;
    send.tryWrite(chunk, this.#onShortLost);
    this.#onWritten();
    return true;
  }

  readonly #onShortLost = (error: Error) => void this.#failureOf(error).then((failure) => this.destroy(failure));

  #control(frame: Uint8Array): void {
    const [kind] = frame;
    if (kind === CONTROL.received) this.#finished();
    else if (kind === CONTROL.end) {
      this.#hasEnded = true;
      this.push(null);
      this.#send(CONTROL.received);
      // Trigger the `end` event even if the program never reads the stream.
      if (this.readableLength === 0) this.read(0);
    } else if (kind === CONTROL.failed) {
      const reason = new TextDecoder().decode(frame.subarray(1));
      this.destroy(decodeReason(reason, this.#where(), this.#options.isCaller));
    }
  }

  /** Destroys the stream without notifying the peer, because the connection is gone. */
  lose(why: string, cause?: unknown): void {
    if (!this.destroyed) this.destroy(this.#lost(why, cause));
  }

  #lost(why: string, cause?: unknown): MeshError {
    this.#isLost = true;
    return new MeshError("MESH_E_PEER_LOST", `${this.#where()}: ${why}`, { cause });
  }

  #where(): string {
    return `${this.#options.operation} with ${this.#options.peer}`;
  }

  #send(kind: number, text = ""): boolean {
    const { send } = this.#options;
    const frame = Buffer.concat([Uint8Array.of(kind), Buffer.from(text)]);
    return send.tryWrite(EMPTY) && send.tryWrite(frame);
  }

  /**
   * Node.js normally destroys a stream when a `for await` loop over it ends. This stream stays open, so that a handler
   * can still answer after reading the last byte. But if the side that opened the stream leaves its loop early, the
   * stream is destroyed.
   */
  override [Symbol.asyncIterator](): NodeJS.AsyncIterator<unknown> {
    const iterator = this.iterator({ destroyOnReturn: false });
    const leave = iterator.return?.bind(iterator);
    if (this.#options.isCaller && leave !== undefined)
      iterator.return = (value) => {
        this.destroy();
        return leave(value);
      };
    return iterator;
  }

  override _read(): void {
    this.#wanted?.();
    this.#wanted = undefined;
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, callback: (error?: Error | null) => void): void {
    this.#writeAll([chunk]).then(() => this.#written(callback), callback);
  }

  override _writev(chunks: readonly { readonly chunk: Buffer }[], callback: (error?: Error | null) => void): void {
    this.#writeAll(chunks.map(({ chunk }) => chunk)).then(() => this.#written(callback), callback);
  }

  #written(callback: () => void): void {
    callback();
    this.#onWritten();
  }

  /**
   * Splits the chunks into frames and writes them. Frames that are written in the same turn of the event loop are sent
   * together.
   */
  async #writeAll(chunks: readonly Buffer[]): Promise<void> {
    const { send } = this.#options;
    let writing: Promise<void>[] = [];
    try {
      for (const chunk of chunks) {
        for (let at = 0; at < chunk.length; at += FRAME_BYTES) {
          const frame = chunk.subarray(at, at + FRAME_BYTES);
          if (send.queuedBytes > this.writableHighWaterMark) {
            await Promise.all(writing);
            writing = [];
          }
          writing.push(send.write(frame));
          this.sentBytes += frame.length;
        }
      }
      await Promise.all(writing);
    } catch (error) {
      throw await this.#failureOf(error);
    }
  }

  async #failureOf(writeError: unknown): Promise<MeshError> {
    await Promise.race([this.#reading, sleep(REASON_MS, undefined, { ref: false })]);
    return this.#lost(textOf(writeError), writeError);
  }

  override _final(callback: (error?: Error | null) => void): void {
    this.#isEnding = true;
    this.#onFinished = callback;
    if (this.#options.isCaller) this.#ignoreLaterErrors();
    this.#send(CONTROL.end);
    this.#sources.changed();
    if (this.#wanted !== undefined) this.#finished();
  }

  #finished(): void {
    const callback = this.#onFinished;
    this.#onFinished = undefined;
    callback?.();
  }

  override _destroy(error: Error | null, callback: (error?: Error | null) => void): void {
    const { send, recv } = this.#options;
    this.#onFinished = undefined;
    // Drop the callback `takeAtOnce` to free memory, because its closure may hold a partly received message.
    this.takeAtOnce = () => false;
    this.#sources.changed();
    if (error !== null) this.interruption.abort(error);
    this._read();
    const isComplete = this.#isEnding && this.#hasEnded && error === null;
    if (!isComplete && !send.ended) this.#giveUp(error);
    send.finish().catch(() => {});
    recv.stop(0);
    callback(error);
  }

  /** Tells the peer why this end aborts the stream. If the send queue is full, resets the QUIC stream instead. */
  #giveUp(error: Error | null): void {
    if (this.#isLost) return;
    const { send } = this.#options;
    if (!this.#send(CONTROL.failed, encodeReason(error, this.#options))) send.reset(0);
  }
}

const MAX_ERROR_CHARS = 512;
/** The placeholder that is sent for an error without a code. */
const NO_CODE = "-";
const CODE = /^[\w.-]{1,64}$/;
/** The codes with which a handler refuses a stream. They reach the caller unchanged, as with requests. */
const REFUSALS = ["MESH_E_REFUSED", "MESH_E_OVERLOADED"] as const;

export const isRefusal = (error: unknown): boolean => REFUSALS.some((code) => code === codeOf(error).code);

interface StreamEnd {
  readonly operation: string;
  /** Whether this end has opened the stream. */
  readonly isCaller: boolean;
  /** Whether the other end belongs to a linked mesh. */
  readonly isLinked?: boolean;
}

/**
 * Encodes why a stream broke. The result consists of an error code, a space and a message. `error` is the error with
 * which the program destroyed its end. The code is given from the sender's point of view. For example, `MESH_E_CLOSED`
 * means that the sender's node is closing.
 */
export function encodeReason(error: Error | null, { operation, isCaller, isLinked = false }: StreamEnd): string {
  if (error === null)
    return isCaller ? "MESH_E_CANCELLED the stream was closed" : `${NO_CODE} the handler closed the stream`;
  const { code } = error as { readonly code?: unknown };
  const text = isLinked && !tellsGuests(operation, code) ? NOT_TOLD : textOf(error);
  return `${typeof code === "string" && CODE.test(code) ? code : NO_CODE} ${text}`.slice(0, MAX_ERROR_CHARS);
}

/**
 * Turns `text`, in which the peer says why the stream broke, into an error for this end. `where` identifies the stream
 * in the error's message.
 */
export function decodeReason(text: string, where: string, isCaller: boolean): MeshError {
  const at = text.indexOf(" ");
  const code = text.slice(0, at);
  const detail = `${where}: ${text.slice(at + 1)}`;
  if (code === "MESH_E_CLOSED") return new MeshError("MESH_E_PEER_LOST", detail);
  if (!isCaller) return new MeshError("MESH_E_CANCELLED", detail);
  const refusal = REFUSALS.find((known) => known === code);
  if (refusal !== undefined) return new MeshError(refusal, detail);
  return new MeshError("MESH_E_HANDLER_FAILED", detail, code === NO_CODE ? {} : { handlerCode: code });
}
