/**
 * The outgoing stream for one gossip swarm on one connection. The stream is finished after a Disconnect message, or
 * when the connection is replaced.
 *
 * `GossipStreams` owns this object, and removes it when the stream finishes or fails, or when the connection ends.
 */
import { encodeFrame, encodeTopicHeader } from "@meshwork/protocol";
import type { Clock, TimerHandle } from "../clock.js";
import type { PeerConnection } from "../connections/peer-connection.js";
import type { TransportLimits } from "../limits.js";
import { StreamWriter } from "../streams/stream-writer.js";
import { ALPN_MESHWORK, CloseCode, StreamTag } from "../types.js";

/**
 * The maximum size of one write on a gossip stream. A peer counts as stalled if one write takes longer than `stallMs`
 * (5 s). With this size, a peer must read about 3 kB/s to stay connected.
 */
const GOSSIP_WRITE_BYTES = 16_384;

export interface GossipSendStreamHooks {
  readonly onSent: (connection: PeerConnection, frames: number, bytes: number) => void;
  readonly onDropped: (frames: number) => void;
  readonly onEnd: (stream: GossipSendStream) => void;
}

export class GossipSendStream {
  readonly connection: PeerConnection;
  readonly topic: string;
  readonly #clock: Clock;
  readonly #stallMs: number;
  readonly #hooks: GossipSendStreamHooks;
  readonly #writer: StreamWriter;
  /** The stall timer. It runs only during a write, so that it does not wake an idle node. */
  #deadline: TimerHandle | undefined;

  constructor(
    connection: PeerConnection,
    topic: string,
    clock: Clock,
    limits: TransportLimits,
    hooks: GossipSendStreamHooks,
  ) {
    this.connection = connection;
    this.topic = topic;
    this.#clock = clock;
    this.#stallMs = limits.stallMs;
    this.#hooks = hooks;
    connection.countStream("gossip-out", 1);
    const header = encodeFrame(encodeTopicHeader(topic));
    this.#writer = new StreamWriter(connection.link.openUni(), {
      maxQueuedBytes: limits.streamQueueBytes,
      maxWriteBytes: GOSSIP_WRITE_BYTES,
      prefix: connection.alpn === ALPN_MESHWORK ? Uint8Array.of(StreamTag.gossip, ...header) : header,
      onBusy: () => this.#watch(),
      onSent: (frames, bytes) => {
        if (!this.#writer.isWriting) clock.clearTimer(this.#deadline);
        hooks.onSent(connection, frames, bytes);
      },
      onEnd: () => {
        clock.clearTimer(this.#deadline);
        if (this.#writer.unsentFrames > 0) hooks.onDropped(this.#writer.unsentFrames);
        hooks.onEnd(this);
        connection.countStream("gossip-out", -1);
      },
    });
    this.#watch();
  }

  /**
   * Starts the stall timer for a write, or for the opening of the stream. If the timer expires, the connection is
   * closed.
   */
  #watch(): void {
    this.#clock.clearTimer(this.#deadline);
    const dueMs = this.#clock.now() + this.#stallMs;
    this.#deadline = this.#clock.setTimer(() => {
      // If the timer fires late, this node's own event loop was blocked, and the peer may not be at fault. The write
      // may have finished, with its callback still waiting to run. So restart the timer instead of closing the
      // connection.
      if (this.#clock.now() - dueMs >= this.#stallMs / 5) this.#watch();
      else this.connection.close(CloseCode.stalled);
    }, this.#stallMs);
  }

  get isWriting(): boolean {
    return this.#writer.isWriting;
  }

  /** Whether the stream has nothing to send. A stream that is being finished does not count as idle. */
  get idle(): boolean {
    return !this.#writer.isWriting && this.#writer.queuedBytes === 0 && !this.#writer.ended;
  }

  /** Queues the frame. If the queue is full, drops and counts it. Never waits. */
  send(frame: Uint8Array): void {
    if (!this.#writer.tryWrite(frame)) this.#hooks.onDropped(1);
  }

  /** Ends the stream cleanly after the queued frames. */
  finish(): void {
    this.#writer.finish().catch(() => {});
  }

  /** Call this when the connection has ended. */
  abandon(): void {
    this.#writer.reset(CloseCode.shutdown);
  }
}
