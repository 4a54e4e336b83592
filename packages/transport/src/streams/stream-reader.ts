/**
 * Reads frames from a receive stream, in chunks of usually up to 64 KiB. It reads the next chunk only when all frames
 * of the previous chunk are consumed. A slow consumer therefore slows down its peer through QUIC's flow control.
 *
 * If the stream ends inside a frame, `next()` rejects. A clean end does not prove that the sender was done, because a
 * crashed or garbage-collected sender can also produce one.
 *
 * The code that opened or accepted the stream owns the reader. The reader ends when the stream ends or fails, or when
 * `stop` is called.
 */
import { DecodeError, type Hold, LINKED_MESH_SHARES, type Share } from "@meshwork/base";
import { FrameDecoder } from "@meshwork/protocol";
import { LinkError, type LinkRecvStream } from "../link/link.js";
import { CloseCode, type FramedReader, type OnFrame } from "../types.js";
import type { FrameRoom } from "./frame-room.js";
import type { Turns } from "./turns.js";

const READ_BYTES = 65_536;
/** The size of a read if the peer's share has no room for a larger chunk. */
const SMALL_READ_BYTES = 16 * 1024;
/** Buffered frames are charged to the share only from this size on, so that a short request needs no accounting. */
const COUNTED_FROM_BYTES = 4 * 1024;
/**
 * A frame above this size has to wait for buffer space before it is read. Requests that share one stream are all below
 * this size. They therefore never have to wait while a large upload occupies the buffer space.
 */
const LONG_FRAME_BYTES = 20 * 1024;

export interface StreamReaderOptions {
  readonly maxFrameBytes: number;
  /** A stream with more frames than this violates the protocol. By default, there is no limit. */
  readonly maxFrames?: number | undefined;
  readonly budget?: BufferBudget;
  /**
   * The CPU time for each frame is charged to this share, which belongs to the sending peer. If the share has used up
   * its CPU time, reading pauses until the peer's next turn.
   */
  readonly share?: Share | undefined;
  /**
   * If this is set, the reader waits for buffer space before it reads a long frame. Otherwise it does not wait, and the
   * peer violates the protocol if its unfinished frames exceed `budget`.
   */
  readonly turns?: Turns | undefined;
  /**
   * A stream begins with a tag that selects its handler. While reading the tag, the caller may have read further bytes.
   * It passes those bytes here.
   */
  readonly initial?: Uint8Array | undefined;
  /** Called when bytes arrive, whether or not they complete a frame. */
  readonly onBytes?: () => void;
  /** Called when frames were decoded. `bytes` includes the length prefixes. */
  readonly onReceived?: (frames: number, bytes: number) => void;
  /** Called once, when nothing more will be read. `error` is undefined after a clean end and after `stop`. */
  readonly onEnd?: (error: Error | undefined) => void;
}

export class StreamReader implements FramedReader {
  readonly #recv: LinkRecvStream;
  readonly #options: StreamReaderOptions;
  readonly #decoder: FrameDecoder;
  #frames: Uint8Array[] = [];
  #at = 0;
  #initial: Uint8Array | undefined;
  /** Accounts for the memory of the last chunk, until its frames are consumed. */
  #chunk: Hold | undefined;
  /**
   * Charges this reader's buffered bytes to the peer's share. These are the bytes of an unfinished frame, and of a
   * small chunk that is not consumed yet. A completed long frame also stays charged until the next frame is requested.
   */
  #unread: Hold | undefined;
  #bufferedBytes = 0;
  #framesLeft: number;
  #busy = false;
  #endTurn: (() => void) | undefined;
  #stopped = false;
  #result: { readonly error: Error | undefined } | undefined;

  constructor(recv: LinkRecvStream, { initial, ...options }: StreamReaderOptions) {
    this.#recv = recv;
    this.#options = options;
    this.#decoder = new FrameDecoder(options.maxFrameBytes);
    this.#initial = initial;
    this.#framesLeft = options.maxFrames ?? Number.POSITIVE_INFINITY;
  }

  takePieces(): void {
    this.#decoder.inPieces = true;
  }

  wakeOnlyFor(mark: number | undefined): void {
    this.#recv.wakeOnlyFor?.(mark);
  }

  next(): Promise<Uint8Array | null> {
    const frame = this.#options.share === undefined ? this.#take() : undefined;
    return frame === undefined ? this.#read() : Promise.resolve(frame);
  }

  async each(onFrame: OnFrame): Promise<void> {
    await this.#read(onFrame);
  }

  /** Puts the frame back, so that the next read returns it. */
  putBack(frame: Uint8Array): void {
    this.#frames = [frame, ...this.#frames.slice(this.#at)];
    this.#at = 0;
  }

  /** Returns the next frame that has already arrived, if there is one. */
  #take(): Uint8Array | undefined {
    const frame = this.#frames[this.#at];
    if (frame === undefined) return undefined;
    this.#at += 1;
    if (this.#at === this.#frames.length) {
      this.#frames = [];
      this.#at = 0;
    }
    return frame;
  }

  /**
   * Reads until a frame is complete, and returns it. If `onFrame` is given, the method instead passes each frame to
   * `onFrame` until the stream ends.
   */
  async #read(onFrame?: OnFrame): Promise<Uint8Array | null> {
    if (this.#result?.error !== undefined) throw this.#result.error;
    if (this.#result !== undefined) return null;
    if (this.#busy) throw new LinkError("invalid-argument", "another read on this stream is still pending");
    this.#busy = true;
    try {
      let chunk: Uint8Array | null = null;
      while (!this.#stopped) {
        for (let frame = this.#take(); frame !== undefined; frame = this.#take()) {
          // Before each frame, wait for the peer's turn to use the CPU. Skip the wait for the first frame of a new
          // chunk, because the reader has just waited before decoding that chunk. If it waited again, the frame would
          // meanwhile occupy memory that is not charged to any share.
          const turn = chunk === null ? this.#options.share?.step() : undefined;
          chunk = null;
          if (turn !== undefined) await turn;
          if (this.#stopped) return null;
          if (onFrame === undefined) return frame;
          const pause = onFrame(frame);
          if (pause !== undefined) await pause;
        }
        chunk = null;
        this.#chunk?.release();
        this.#countUnread(0);
        chunk = this.#initial ?? (await this.#recv.read(this.#readBytes));
        this.#initial = undefined;
        if (this.#stopped) return null;
        if (chunk !== null && chunk.length > SMALL_READ_BYTES) {
          this.#chunk ??= this.#options.share?.count("readBuffers");
          this.#chunk?.set(chunk.length);
        } else if (chunk !== null) this.#countUnread(chunk.length);
        if (chunk === null) {
          if (this.#decoder.end() === "truncated") throw new DecodeError("the stream ended inside a frame");
          this.#end(undefined);
          return null;
        }
        this.#options.onBytes?.();
        const turn = this.#options.share?.step();
        if (turn !== undefined) await turn;
        if (this.#stopped) return null;
        const longFrameBytes = this.#options.turns === undefined ? 0 : this.#startOfLongFrame(chunk);
        if (longFrameBytes > 0) {
          this.#endTurn = await this.#options.turns?.begin(longFrameBytes, () => this.stop(CloseCode.stalled));
          if (this.#stopped) {
            this.#leaveTurn();
            return null;
          }
        }
        this.#decode(chunk);
      }
      return null;
    } catch (error) {
      if (this.#stopped) return null;
      const failure = error instanceof Error ? error : new LinkError("closed", String(error));
      this.#end(failure);
      throw failure;
    } finally {
      this.#busy = false;
    }
  }

  #countUnread(moreBytes: number): void {
    const bytes = this.#bufferedBytes + moreBytes;
    if (bytes >= COUNTED_FROM_BYTES) this.#unread ??= this.#options.share?.count("unread");
    this.#unread?.set(bytes >= COUNTED_FROM_BYTES ? bytes : 0);
  }

  get #readBytes(): number {
    const bytes = this.#recv.readBytes ?? READ_BYTES;
    const { share } = this.#options;
    // Keep a stream's first chunk small. It stays in memory while the reader waits for CPU time or buffer space, and a
    // peer can open a thousand streams.
    const isFirst = this.#decoder.completed === 0 && this.#bufferedBytes === 0;
    return share !== undefined && (isFirst || !share.hasRoom("readBuffers", bytes)) ? SMALL_READ_BYTES : bytes;
  }

  /**
   * Returns the length of the stream's first frame if that frame exceeds `LONG_FRAME_BYTES`, and this chunk begins it
   * without completing it. Otherwise returns 0.
   */
  #startOfLongFrame(chunk: Uint8Array): number {
    // Only a stream's first frame waits for buffer space. A stream with several frames carries many small requests, or
    // the replies to them. Pausing that stream for one long reply would delay all the other replies.
    if (this.#decoder.completed > 0 || this.#bufferedBytes > 0 || chunk.length < 4) return 0;
    const frameBytes = new DataView(chunk.buffer, chunk.byteOffset).getUint32(0);
    return frameBytes > LONG_FRAME_BYTES && chunk.length < 4 + frameBytes ? frameBytes : 0;
  }

  #leaveTurn(): void {
    this.#endTurn?.();
    this.#endTurn = undefined;
  }

  #decode(chunk: Uint8Array): void {
    const before = this.#decoder.completed;
    this.#frames = this.#decoder.push(chunk);
    const completed = this.#decoder.completed - before;
    this.#framesLeft -= completed;
    if (this.#framesLeft < 0) throw new DecodeError(`more than ${this.#options.maxFrames} frames on the stream`);
    this.#at = 0;
    if (this.#frames.length > 0) {
      let bytes = 4 * completed;
      for (const frame of this.#frames) bytes += frame.length;
      this.#options.onReceived?.(completed, bytes);
    }
    const held = this.#decoder.bufferedBytes;
    const within = this.#options.budget?.add(held - this.#bufferedBytes) ?? true;
    this.#bufferedBytes = held;
    // Only the first decoded frame is charged to the peer's share. The other frames lie within this chunk, which
    // is charged itself. Only the first frame can have begun in an earlier chunk, and so be larger than this chunk.
    this.#countUnread(Math.max(this.#frames[0]?.length ?? 0, chunk.length > SMALL_READ_BYTES ? 0 : chunk.length));
    if (held === 0) this.#leaveTurn();
    if (!within) throw new DecodeError("the peer's unfinished frames exceed the buffer limit");
  }

  #end(error: Error | undefined): void {
    if (this.#result !== undefined) return;
    this.#result = { error };
    this.#chunk?.release();
    this.#leaveTurn();
    this.#options.budget?.add(-this.#bufferedBytes);
    this.#bufferedBytes = 0;
    this.#countUnread(0);
    this.#options.onEnd?.(error);
  }

  /** Stops reading the stream. A pending `next()` resolves with `null`. */
  stop(code: number): void {
    if (this.#result !== undefined) {
      // After a decoding failure, the reader has ended but the QUIC stream is still open, so stop that stream now.
      if (this.#result.error !== undefined) this.#recv.stop(code);
      return;
    }
    this.#stopped = true;
    this.#frames = [];
    this.#at = 0;
    this.#recv.stop(code);
    this.#end(undefined);
  }
}

/**
 * Limits the bytes of unfinished frames that we buffer for one peer, over all its streams. Without this limit, a peer
 * could announce many large frames and never complete them.
 *
 * `shared` is the common budget of all peers. When it is used up, a peer may still buffer its fair part: the common
 * budget divided by the number of peers that have bytes buffered. A few peers therefore cannot starve the rest.
 *
 * A peer that came early may hold more than its present fair part. If all peers together hold more than twice the common
 * budget, the peer that holds the most is therefore evicted.
 *
 * All nodes of linked meshes use one sub-budget, which counts as a single peer in the common budget. Otherwise a linked
 * mesh with many nodes would get many fair parts.
 *
 * Each `PeerConnection` owns its peer's budget, and `Transport` owns the common budget. When a stream ends, its reader
 * returns the buffered bytes to the budget.
 */
export class BufferBudget {
  readonly limitBytes: number;
  #shared: BufferBudget | undefined;
  #usedBytes = 0;
  /** The budgets of the peers that currently have bytes buffered. The set is empty unless peers share this budget. */
  readonly #users = new Set<BufferBudget>();
  readonly #onEvicted: (() => void) | undefined;

  /** `onEvicted` must end the peer's streams. */
  constructor(limitBytes: number, shared?: BufferBudget, onEvicted?: () => void) {
    this.limitBytes = limitBytes;
    this.#shared = shared;
    this.#onEvicted = onEvicted;
  }

  get usedBytes(): number {
    return this.#usedBytes;
  }

  /** Adds `deltaBytes`, which may be negative. Returns false if a limit is exceeded; the bytes are counted anyway. */
  add(deltaBytes: number): boolean {
    const isGranted = this.#count(deltaBytes);
    if (isGranted && deltaBytes > 0 && this.#shared !== undefined) this.#shared.#trim();
    return isGranted;
  }

  #count(deltaBytes: number): boolean {
    const wasUser = this.#usedBytes > 0;
    this.#usedBytes += deltaBytes;
    const isUser = this.#usedBytes > 0;
    const shared = this.#shared;
    if (shared !== undefined && isUser !== wasUser) {
      if (isUser) shared.#users.add(this);
      else shared.#users.delete(this);
    }
    const isWithin = this.#usedBytes <= this.limitBytes;
    if (shared === undefined || shared.#count(deltaBytes)) return isWithin;
    return isWithin && this.#usedBytes * shared.#users.size <= shared.limitBytes;
  }

  /** Evicts the peers that hold the most, until this budget and the budget above it hold at most twice their limits. */
  #trim(): void {
    while (this.#usedBytes > 2 * this.limitBytes && this.#users.size > 0) this.#evictLargest();
    if (this.#shared !== undefined) this.#shared.#trim();
  }

  #evictLargest(): void {
    if (this.#users.size > 0) {
      [...this.#users].reduce((one, other) => (other.#usedBytes > one.#usedBytes ? other : one)).#evictLargest();
      return;
    }
    this.close();
    this.#onEvicted?.();
  }

  /** Returns the peer's bytes to the shared budget. Call this when the peer's connection has ended. */
  close(): void {
    if (this.#shared !== undefined) this.#shared.#users.delete(this);
    this.#shared?.add(-this.#usedBytes);
    this.#shared = undefined;
  }
}

/** Limits the total size of the partly received frames of all peers. */
export class SharedBuffers extends BufferBudget {
  readonly room: FrameRoom;
  readonly ofGuests: BufferBudget;

  constructor(limitBytes: number, room: FrameRoom) {
    super(limitBytes);
    this.room = room;
    this.ofGuests = new BufferBudget(limitBytes * LINKED_MESH_SHARES.all, this);
  }
}
