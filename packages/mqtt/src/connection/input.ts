/**
 * Queues the packets that a client has sent, and handles them in order. A packet that has to wait blocks all later
 * packets.
 *
 * The end of the stream is handled only after all packets. A battery sensor publishes and disconnects without waiting
 * for an answer, and its last packets must not be lost.
 *
 * Each `Connection` owns one `Input`. It buffers at most one incomplete packet, and reads at most `MAX_AHEAD_BYTES`
 * ahead while a packet waits.
 */

import type { Duplex } from "node:stream";
import type { Hold } from "@meshwork/base";
import type { HostClock } from "@meshwork/events";
import type { ClientPacket } from "../packets/packet.js";
import type { PacketSplitter } from "../packets/packet-splitter.js";
import { propertiesSize } from "../packets/properties.js";
import { FILTER_BYTES } from "./subscribing.js";

const MAX_AHEAD_BYTES = 256 * 1024;
const LARGE_BYTES = 128 * 1024;
/**
 * The maximum number of bytes that Node.js buffers internally for a paused socket. Node.js reads until it has 16 KiB,
 * and the last read can add 64 KiB.
 */
const READ_BYTES = 80 * 1024;
/** A chunk from the socket takes about this much memory in addition to its data. */
const CHUNK_OBJECT_BYTES = 200;
/** After a paused socket is resumed, its buffered bytes are assumed to arrive within this time. */
const SETTLE_MS = 100;
/**
 * For this long after the hub resumes a paused socket, arriving bytes may be old data from the socket's buffers. Such
 * bytes do not update the time at which the client was last heard. The value is an estimate for a busy hub.
 */
const BACKLOG_MS = 5_000;

export interface InputOptions {
  readonly clock: HostClock;
  readonly stream: Duplex;
  readonly splitter: PacketSplitter;
  /** Returns a promise if the client's user has to wait for CPU time. */
  readonly step: () => Promise<void> | undefined;
  readonly roomFor: (packetBytes: number) => Promise<Hold>;
  /**
   * Whether the client's MQTT user is short of memory. In that case, the hub stops reading from the socket while a
   * packet waits to be handled.
   */
  readonly isTight: () => boolean;
  /** Called when the amount of received but unhandled data may have changed. */
  readonly onChange: () => void;
  /** Returns a promise if the packet cannot be handled yet. `waitFor` is called again when the promise has resolved. */
  readonly waitFor: (packet: ClientPacket) => Promise<unknown> | undefined;
  readonly handle: (packet: ClientPacket) => void;
  readonly onBytes: (bytes: number) => void;
  readonly onError: (error: unknown) => void;
  /** Called when the stream has ended, and all of its packets are handled. */
  readonly onEnd: () => void;
}

export class Input {
  /**
   * When bytes last arrived from the client, by the monotonic clock. Bytes that were buffered while the hub paused
   * reading do not count, because they may be old. This time becomes the timestamp of the client's will.
   */
  heardMs: number;
  /** The start of the keep-alive timeout: when the hub last read any bytes, or resumed reading after a pause. */
  silentSinceMs: number;
  readonly #options: InputOptions;
  readonly #chunks: Buffer[] = [];
  #bytes = 0;
  /** The size of the chunk that is being handled, including the earlier bytes of a packet that ends in this chunk. */
  #currentBytes = 0;
  /**
   * The memory of the most recently decoded packet object. The packet decoder keeps that object alive until it decodes
   * the next packet.
   */
  #objectBytes = 0;
  #packets: Generator<ClientPacket> | undefined;
  /** The next packet to handle, if it could not be handled immediately. */
  #next: ClientPacket | undefined;
  /**
   * The memory reservation for the large packet that is arriving. If the connection ends before the packet is complete,
   * closing the connection's share releases the reservation.
   */
  #room: Hold | undefined;
  #isWaiting = false;
  #socketPauses = 0;
  #resumedMs = Number.NEGATIVE_INFINITY;
  /**
   * The promise that `whileBehind` returns while received packets may still be unhandled. All callers share it, so that
   * they continue in the order of their calls.
   */
  #behind: Promise<void> | undefined;
  #endBehind: (() => void) | undefined;
  #hasEnded = false;
  #isStopped = false;

  constructor(options: InputOptions) {
    const { stream } = options;
    const onEnd = () => {
      if (this.#hasEnded) return;
      this.#hasEnded = true;
      if (!this.#isWaiting) this.#run();
    };
    this.#options = options;
    this.heardMs = options.clock.nowMs();
    this.silentSinceMs = this.heardMs;
    stream.on("data", (chunk: Buffer) => this.#arrived(chunk));
    stream.on("end", onEnd).on("close", onEnd);
    stream.on("error", () => {
      // Read the chunks that the stream still buffers. A failed write can destroy the stream before all received chunks
      // were delivered.
      for (let chunk = stream.read(); chunk !== null; chunk = stream.read()) this.#arrived(chunk);
      onEnd();
    });
  }

  /** The memory of the received data that has not been handled yet. */
  get bytes(): number {
    const { splitter, stream } = this.#options;
    // A packet that waits to be handled is in memory twice: as received bytes, and in decoded form.
    return (
      this.#bytes +
      (this.#next === undefined ? 1 : 2) * this.#currentBytes +
      this.#objectBytes +
      splitter.bufferedBytes +
      Math.max(stream.readableLength, stream.isPaused() ? READ_BYTES : 0)
    );
  }

  /** Whether the hub has stopped reading. The keep-alive is not enforced meanwhile. */
  get isPaused(): boolean {
    return this.#socketPauses > 0 || this.#options.stream.isPaused();
  }

  /** Records that the hub has paused the underlying socket of a WebSocket connection until `turn` resolves. */
  socketWaitsFor(turn: Promise<void>): void {
    this.#socketPauses++;
    void turn.then(() => {
      this.#socketPauses--;
      this.#readsAgain();
    });
  }

  #arrived(chunk: Buffer): void {
    if (this.#isStopped) return;
    const { clock, stream, onBytes, isTight, onChange } = this.#options;
    const nowMs = clock.nowMs();
    this.silentSinceMs = nowMs;
    if (nowMs - this.#resumedMs > BACKLOG_MS && !this.isPaused) this.heardMs = nowMs;
    this.#chunks.push(chunk);
    this.#bytes += chunk.length + CHUNK_OBJECT_BYTES;
    onBytes(chunk.length);
    if (!this.#isWaiting) return void this.#run();
    if (this.#bytes > MAX_AHEAD_BYTES || isTight() || this.#next?.type === "connect") stream.pause();
    onChange();
  }

  #take(): ClientPacket | undefined {
    for (;;) {
      const step = this.#packets?.next();
      const packet = step?.done ? undefined : step?.value;
      this.#objectBytes = packet === undefined ? 0 : objectBytesOf(packet);
      if (packet !== undefined) return packet;
      const chunk = this.#chunks.shift();
      this.#currentBytes = chunk === undefined ? 0 : chunk.length + this.#options.splitter.bufferedBytes;
      this.#packets = chunk && this.#options.splitter.push(chunk);
      if (chunk === undefined) return undefined;
      this.#bytes -= chunk.length + CHUNK_OBJECT_BYTES;
    }
  }

  #run(): void {
    const { stream, step, waitFor, handle, onChange, onError, onEnd } = this.#options;
    try {
      while (!this.#isStopped) {
        const turn = step();
        if (turn !== undefined) {
          if (this.#bytes > stream.readableHighWaterMark) stream.pause();
          return void this.#wait(turn);
        }
        const packet = this.#next ?? this.#take();
        if (packet === undefined) {
          const room = this.#reserve();
          if (room === undefined) break;
          stream.pause();
          return void this.#wait(room);
        }
        const waiting = waitFor(packet);
        this.#next = waiting && packet;
        if (waiting !== undefined) return void this.#wait(waiting);
        this.#room?.release();
        this.#room = undefined;
        handle(packet);
      }
    } catch (error) {
      onError(error);
    } finally {
      onChange();
    }
    if (this.#hasEnded) onEnd();
    else if (stream.isPaused()) this.#resume();
  }

  /**
   * Returns a promise if the rest of a large packet must not be read yet, because the same MQTT user is sending many
   * other large packets.
   */
  #reserve(): Promise<unknown> | undefined {
    const length = this.#options.splitter.unfinishedLength;
    if (length <= LARGE_BYTES || this.#room !== undefined || this.#hasEnded) return undefined;
    return this.#options.roomFor(length).then((hold) => {
      this.#room = hold;
    });
  }

  #readsAgain(): void {
    this.silentSinceMs = this.#options.clock.nowMs();
    this.#resumedMs = this.silentSinceMs;
  }

  #resume(): void {
    this.#readsAgain();
    this.#options.stream.resume();
  }

  #wait(waiting: Promise<unknown>): void {
    this.#isWaiting = true;
    waiting.then(() => {
      this.#isWaiting = false;
      this.#run();
    }, this.#options.onError);
  }

  /**
   * Returns a promise if unhandled packets may still be queued here or in the socket. Call this method again when the
   * promise has resolved.
   */
  whileBehind(): Promise<void> | undefined {
    const { clock } = this.#options;
    if (!this.#isWaiting && !this.isPaused && clock.nowMs() - this.#resumedMs > SETTLE_MS) return this.#behind;
    this.#behind ??= new Promise((resolve) => {
      this.#endBehind = () => {
        cancel();
        this.#behind = undefined;
        resolve();
      };
      const cancel = clock.after(SETTLE_MS, this.#endBehind);
    });
    return this.#behind;
  }

  /**
   * Yields the packets that have arrived but have not been handled yet. Use this when the connection has to end at
   * once.
   */
  *rest(): Generator<ClientPacket> {
    for (let packet = this.#next ?? this.#take(); packet !== undefined && !this.#isStopped; packet = this.#take())
      yield packet;
  }

  /** Ignores all further packets. */
  stop(): void {
    this.#isStopped = true;
    this.#endBehind?.();
    this.#next = undefined;
    this.#packets = undefined;
    this.#chunks.length = 0;
    this.#options.splitter.discard();
  }
}

/** Estimates how much more memory a packet takes as a decoded object than in its encoded form. */
function objectBytesOf(packet: ClientPacket): number {
  if (packet.type === "subscribe") return FILTER_BYTES * packet.subscriptions.length;
  if (packet.type === "unsubscribe") return FILTER_BYTES * packet.filters.length;
  return packet.type === "connect" && packet.will !== undefined ? propertiesSize(packet.will.properties) : 0;
}
