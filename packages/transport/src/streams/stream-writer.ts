/**
 * Writes frames to a send stream through a queue that is bounded in bytes. If no write is running, a frame is written
 * immediately. Frames that arrive during a write are combined into the next write. On a busy stream, all frames from
 * one turn of the event loop are combined.
 *
 * A write carries at most 64 KiB, because it blocks the main thread for 35–65 ns per byte. Writes never overlap,
 * because the binding to the QUIC library would reorder them.
 *
 * The code that opened or accepted the stream owns the writer. The writer ends when `finish` or `reset` is called, when
 * a write fails, or when the connection ends.
 */
import { type Hold, isThenable, MeshError } from "@meshwork/base";
import { Deferred } from "../clock.js";
import { MAX_WRITE_BYTES } from "../link/bytes.js";
import { LinkError, type LinkSendStream } from "../link/link.js";
import { CloseCode, type FramedWriter } from "../types.js";

const LENGTH_BYTES = 4;
/**
 * Once this many bytes are queued, they are sent without waiting for the end of the event loop's turn, so that the peer
 * can start to work.
 */
const EAGER_BYTES = 8_192;
/**
 * A stream counts as busy if its last write carried at least this many frames. A busy stream combines all frames from
 * one turn of the event loop into one write.
 */
const BUSY_FRAMES = 5;
/** How long the queue may exceed its limit. A permanently long queue would delay every frame. */
const BURST_MS = 1_000;
/**
 * All streams that copy the bytes during `write` (`copiesBytes`) reuse this one buffer, so that writes leave no
 * garbage.
 */
const SHARED_BATCH = new Uint8Array(MAX_WRITE_BYTES);

/** A frame in the queue takes about this much memory besides its bytes. */
const FRAME_OBJECT_BYTES = 250;
/**
 * The queue's memory is rounded down to a multiple of this size before it is charged to the peer's share. A queue that
 * holds only a short reply is rounded down to 0, so the share needs no update.
 */
const COUNTED_STEP_BYTES = 4 * 1024;

export interface StreamWriterOptions {
  readonly maxQueuedBytes: number;
  /** The reservation that charges the queue's memory to the peer that opened the stream. */
  readonly memory?: Hold | undefined;
  /** The queue may exceed its normal limit for one second. During that second, it may hold this many bytes. */
  readonly maxBurstBytes?: number;
  /**
   * The maximum number of bytes in one write. The default is 64 KiB, which is also the highest allowed value. Smaller
   * writes finish sooner on a slow connection, so the stream's owner sees sooner that the stream makes progress.
   */
  readonly maxWriteBytes?: number;
  /**
   * The bytes to send before the first frame, if possible in the same write. They hold a tag that identifies the kind
   * of stream. On a gossip stream, they also hold a header with the swarm's id. They do not count as a frame.
   */
  readonly prefix?: Uint8Array | undefined;
  /** Called when the QUIC stream has accepted frames. `bytes` includes the length prefixes. */
  readonly onSent?: (frames: number, bytes: number) => void;
  /** Called when a write starts, so that the owner can detect a stalled write. */
  readonly onBusy?: (writer: StreamWriter) => void;
  /** Called once, when nothing more will be written. */
  readonly onEnd?: () => void;
}

interface Waiting {
  readonly frame: Uint8Array;
  readonly resolve: (() => void) | undefined;
  readonly reject: ((error: Error) => void) | undefined;
}

export class StreamWriter implements FramedWriter {
  #stream: LinkSendStream | undefined;
  readonly #options: StreamWriterOptions;
  readonly #queue: Waiting[] = [];
  /** Bytes of the queue's first frame, including its length prefix, that are already written. */
  #headSent = 0;
  #queuedBytes = 0;
  #burstAtMs = 0;
  /** The number of queued bytes that are being written now. */
  #writingBytes = 0;
  #unsentFrames = 0;
  #prefix: Uint8Array | undefined;
  /** True during a write, and also while the stream is still opening. */
  #writing = false;
  #isBusy = false;
  #failure: Error | undefined;
  /** These callbacks run when the queue is empty, or when the stream ends. */
  #onDrained: (() => void)[] = [];
  #finishing: Deferred | undefined;
  #ended = false;

  /** If `stream` is a promise, frames are queued until it resolves. */
  constructor(stream: LinkSendStream | Promise<LinkSendStream>, options: StreamWriterOptions) {
    this.#options = options;
    this.#prefix = options.prefix;
    if (isThenable(stream)) {
      this.#writing = true;
      stream.then(
        (opened) => this.#opened(opened),
        (error: unknown) => this.#fail(error),
      );
    } else this.#stream = stream;
  }

  #opened(stream: LinkSendStream): void {
    if (this.#failure !== undefined) {
      stream.reset(CloseCode.shutdown).catch(() => {});
      return;
    }
    this.#stream = stream;
    this.#writing = false;
    this.#goOn();
  }

  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  get isWriting(): boolean {
    return this.#writing;
  }

  get ended(): boolean {
    return this.#ended || this.#finishing !== undefined;
  }

  write(frame: Uint8Array): Promise<void> {
    const refusal = this.#refusal(frame);
    if (refusal !== undefined) return Promise.reject(refusal);
    return new Promise((resolve, reject) => this.#enqueue({ frame, resolve, reject }));
  }

  tryWrite(frame: Uint8Array, onLost?: (error: Error) => void): boolean {
    const refusal = this.#refusal(frame);
    if (refusal === undefined) this.#enqueue({ frame, resolve: undefined, reject: onLost });
    else onLost?.(refusal);
    return refusal === undefined;
  }

  drained(): Promise<void> {
    if (this.#queuedBytes === 0 || this.#ended) return Promise.resolve();
    return new Promise((resolve) => this.#onDrained.push(resolve));
  }

  #wakeDrained(): void {
    for (const resolve of this.#onDrained.splice(0)) resolve();
  }

  #refusal(frame: Uint8Array): Error | undefined {
    if (this.#failure !== undefined) return this.#failure;
    if (this.#finishing !== undefined) return new LinkError("closed", "the stream is finished");
    const after = this.#queuedBytes + LENGTH_BYTES + frame.length;
    // An empty queue accepts even a frame that is larger than `maxQueuedBytes`. Otherwise such a frame could never be
    // sent.
    if (after > this.#options.maxQueuedBytes && !this.#isBurst(after) && this.#queuedBytes > 0) {
      return new MeshError("MESH_E_OVERLOADED", `the stream's queue is full (${this.#queuedBytes} bytes)`);
    }
    return undefined;
  }

  #isBurst(bytes: number): boolean {
    const nowMs = performance.now();
    if (this.#queuedBytes <= this.#options.maxQueuedBytes) this.#burstAtMs = nowMs;
    return nowMs - this.#burstAtMs < BURST_MS && bytes <= (this.#options.maxBurstBytes ?? 0);
  }

  #enqueue(waiting: Waiting): void {
    this.#queue.push(waiting);
    this.#queuedBytes += LENGTH_BYTES + waiting.frame.length;
    this.#unsentFrames += 1;
    this.#count();
    const isMuch = this.#queuedBytes - this.#writingBytes >= EAGER_BYTES && this.#stream?.isReady === true;
    if (isMuch || (!this.#writing && !this.#isBusy)) this.#pump();
    else if (!this.#writing) this.#pumpAfterTurn();
  }

  #pumpAfterTurn(): void {
    this.#writing = true;
    setImmediate(() => {
      if (this.#failure === undefined && this.#writingBytes === 0) this.#pump();
    });
  }

  /**
   * The stream's opening bytes (`prefix`) are normally sent with the first frame. This method sends them alone if no
   * frame is written in this turn of the event loop, because the peer learns of a stream only when its first byte
   * arrives.
   */
  announce(): void {
    setImmediate(() => {
      if (this.#prefix !== undefined && !this.#writing && this.#failure === undefined) this.#pump();
    });
  }

  #pump(): void {
    const stream = this.#stream;
    const prefix = this.#prefix;
    if (stream === undefined || (this.#queue.length === 0 && prefix === undefined)) return;
    const limit = this.#options.maxWriteBytes ?? MAX_WRITE_BYTES;
    const size = Math.min(limit, this.#queuedBytes - this.#writingBytes + (prefix?.length ?? 0));
    const batch = stream.copiesBytes === true ? SHARED_BATCH.subarray(0, size) : new Uint8Array(size);
    let at = 0;
    if (prefix !== undefined) {
      batch.set(prefix, 0);
      at = prefix.length;
      this.#prefix = undefined;
    }
    const framesFrom = at;
    let doneFrames = 0;
    let doneBytes = 0;
    while (at < size) {
      const { frame } = this.#queue[doneFrames] as Waiting;
      at = this.#copyHead(frame, batch, at);
      if (this.#headSent < LENGTH_BYTES + frame.length) break;
      this.#headSent = 0;
      doneBytes += LENGTH_BYTES + frame.length;
      doneFrames += 1;
    }
    // Remove all completed frames with one `splice`. Removing them one by one would shift a long queue for each frame.
    const done = this.#queue.splice(0, doneFrames);
    this.#writing = true;
    this.#writingBytes += at - framesFrom;
    this.#options.onBusy?.(this);
    const accepted = stream.write(at === size ? batch : batch.subarray(0, at));
    const onAccepted = () => this.#written(done, at - framesFrom, doneBytes);
    if (accepted === undefined) setImmediate(onAccepted);
    else accepted.then(onAccepted, (error: unknown) => this.#fail(error, done));
  }

  /**
   * Copies the queue's first frame and its length prefix into `batch`, as far as they fit. Returns the offset in
   * `batch` after the last copied byte.
   */
  #copyHead(frame: Uint8Array, batch: Uint8Array, at: number): number {
    while (this.#headSent < LENGTH_BYTES && at < batch.length) {
      batch[at++] = (frame.length >>> (24 - 8 * this.#headSent)) & 0xff;
      this.#headSent += 1;
    }
    const from = this.#headSent - LENGTH_BYTES;
    const taken = Math.min(frame.length - from, batch.length - at);
    if (from < 0 || taken <= 0) return at;
    batch.set(taken === frame.length ? frame : frame.subarray(from, from + taken), at);
    this.#headSent += taken;
    return at + taken;
  }

  #written(done: readonly Waiting[], bytes: number, doneBytes: number): void {
    this.#writingBytes -= bytes;
    this.#writing = this.#writingBytes > 0;
    this.#isBusy = done.length >= BUSY_FRAMES;
    this.#queuedBytes -= bytes;
    this.#unsentFrames -= done.length;
    this.#count();
    if (done.length > 0) this.#options.onSent?.(done.length, doneBytes);
    if (this.#failure === undefined && !this.#writing) this.#goOn();
    for (const waiting of done) waiting.resolve?.();
    if (this.#queuedBytes === 0) this.#wakeDrained();
  }

  /** Writes the queued frames. If none are left and `finish` was called, finishes the stream. */
  #goOn(): void {
    if (this.#queue.length > 0 || this.#prefix !== undefined) this.#pump();
    else if (this.#finishing !== undefined) this.#finishStream();
  }

  #fail(cause: unknown, done: readonly Waiting[] = []): void {
    const error = cause instanceof Error ? cause : new LinkError("closed", String(cause));
    this.#writing = false;
    this.#failure ??= error;
    this.#prefix = undefined;
    this.#queuedBytes = 0;
    this.#writingBytes = 0;
    this.#headSent = 0;
    for (const waiting of done) waiting.reject?.(error);
    for (const waiting of this.#queue.splice(0)) waiting.reject?.(error);
    this.#finishing?.reject(error);
    this.#end();
    this.#unsentFrames = 0;
    this.#count();
  }

  #count(): void {
    const bytes = this.#queuedBytes + FRAME_OBJECT_BYTES * this.#unsentFrames;
    this.#options.memory?.set(bytes - (bytes % COUNTED_STEP_BYTES));
  }

  #end(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#wakeDrained();
    this.#options.onEnd?.();
  }

  finish(): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    if (this.#finishing !== undefined) return this.#finishing.promise;
    this.#finishing = new Deferred();
    if (!this.#writing) this.#goOn();
    return this.#finishing.promise;
  }

  #finishStream(): void {
    this.#stream?.finish().then(
      () => {
        this.#finishing?.resolve();
        this.#end();
      },
      (error: unknown) => this.#fail(error),
    );
  }

  /** Drops the waiting frames and returns immediately. */
  reset(code: number): void {
    if (this.#ended) return;
    this.#finishing?.promise.catch(() => {});
    this.#stream?.reset(code).catch(() => {});
    this.#fail(new LinkError("closed", "the stream is reset"));
  }

  /**
   * The number of frames that the QUIC stream has not accepted yet, including those of the current write. They are lost
   * if the connection ends.
   */
  get unsentFrames(): number {
    return this.#unsentFrames;
  }
}
