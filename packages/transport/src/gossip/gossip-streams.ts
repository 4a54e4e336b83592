/**
 * Sends and receives gossip frames over unidirectional streams. Each connection has at most one open send stream per
 * gossip swarm (a "topic" in iroh-gossip). A stream's first frame holds the swarm's id. If the connection uses the
 * protocol `/meshwork/1`, one byte before that frame marks the stream as gossip. Each inbound stream is read
 * independently, so none blocks another.
 *
 * `Transport` owns this object. If there is no connection to a peer, a bounded number of frames wait while the peer is
 * dialled. A send stream is removed when it ends or when its connection ends.
 */
import { bytesToHex, DecodeError, hexToBytes, type Shares } from "@meshwork/base";
import { decodeTopicHeader } from "@meshwork/protocol";
import { withTimeout } from "../clock.js";
import type { PeerConnection } from "../connections/peer-connection.js";
import { LinkError, type LinkRecvStream } from "../link/link.js";
import type { TransportParts } from "../probes/probe-streams.js";
import { StreamReader } from "../streams/stream-reader.js";
import { CloseCode } from "../types.js";
import { GossipSendStream, type GossipSendStreamHooks } from "./gossip-send-stream.js";

export interface GossipStreamsOptions extends TransportParts {
  readonly shares: Shares;
  readonly current: (peerId: string) => PeerConnection | undefined;
  /** Dials the peer, or waits for a dial that is already running. Settles when the dial does. */
  readonly dial: (peerId: string) => Promise<unknown>;
}

interface Waiting {
  readonly topic: string;
  readonly frame: Uint8Array;
  readonly final: boolean;
}

export class GossipStreams {
  readonly #options: GossipStreamsOptions;
  /** The send streams that still accept frames, by connection and gossip swarm. */
  readonly #sendStreams = new Map<PeerConnection, Map<string, GossipSendStream>>();
  /**
   * All send streams, including those that accept no new frames but are still sending their queued frames. A stream is
   * removed when it ends.
   */
  readonly #unended = new Set<GossipSendStream>();
  readonly #waiting = new Map<string, { frames: Waiting[]; bytes: number }>();
  readonly #hooks: GossipSendStreamHooks;
  #inbound = 0;

  constructor(options: GossipStreamsOptions) {
    this.#options = options;
    this.#hooks = {
      onSent: (connection, frames, bytes) => {
        options.counters.count("sent", "gossip", frames, bytes);
        connection.used();
      },
      onDropped: (frames) => {
        options.counters.droppedFrames += frames;
      },
      onEnd: (stream) => {
        this.#unended.delete(stream);
        this.#retire(stream);
      },
    };
  }

  sizes() {
    return {
      gossipStreamsOut: this.#unended.size,
      watchedQueues: [...this.#unended].filter((stream) => stream.isWriting).length,
      gossipStreamsIn: this.#inbound,
      gossipWaitingFrames: [...this.#waiting.values()].reduce((sum, { frames }) => sum + frames.length, 0),
    };
  }

  send(peerId: string, topicBytes: Uint8Array, frame: Uint8Array, final: boolean): void {
    if (topicBytes.length !== 32) throw new LinkError("invalid-argument", "a topic must have 32 bytes");
    if (frame.length >= this.#options.limits.maxGossipFrameBytes) {
      // Drop an oversized frame, because the peer would reset the whole stream.
      this.#options.counters.droppedFrames += 1;
      return;
    }
    const topic = bytesToHex(topicBytes);
    const connection = this.#options.current(peerId);
    if (connection === undefined || this.#waiting.has(peerId)) this.#wait(peerId, { topic, frame, final });
    else this.#sendOn(connection, topic, frame, final);
  }

  #sendOn(connection: PeerConnection, topic: string, frame: Uint8Array, final: boolean): void {
    const stream = this.#sendStream(connection, topic);
    if (stream === undefined) {
      this.#options.counters.droppedFrames += 1;
      return;
    }
    stream.send(frame);
    if (!final) return;
    this.#retire(stream);
    stream.finish();
  }

  #sendStream(connection: PeerConnection, topic: string): GossipSendStream | undefined {
    if (!connection.mayUse(topic)) return undefined;
    let streams = this.#sendStreams.get(connection);
    if (streams === undefined) {
      streams = new Map();
      this.#sendStreams.set(connection, streams);
      connection.onRetired(() => this.#finishAll(connection));
    }
    const existing = streams.get(topic);
    if (existing !== undefined) return existing;
    if (streams.size >= this.#options.limits.maxGossipTopics) return undefined;
    const { clock, limits } = this.#options;
    const stream = new GossipSendStream(connection, topic, clock, limits, this.#hooks);
    streams.set(topic, stream);
    this.#unended.add(stream);
    return stream;
  }

  /** Stops using a stream. A later frame for the same gossip swarm opens a new stream. */
  #retire(stream: GossipSendStream): void {
    const streams = this.#sendStreams.get(stream.connection);
    if (streams?.get(stream.topic) === stream) streams.delete(stream.topic);
  }

  #finishAll(connection: PeerConnection): void {
    this.#sendStreams.delete(connection);
    for (const stream of this.#unended) if (stream.connection === connection) stream.finish();
  }

  #wait(peerId: string, waiting: Waiting): void {
    const { limits, counters } = this.#options;
    let queue = this.#waiting.get(peerId);
    const isFirst = queue === undefined;
    if (queue === undefined) {
      queue = { frames: [], bytes: 0 };
      this.#waiting.set(peerId, queue);
    }
    if (queue.frames.length >= limits.dialQueueFrames || queue.bytes + waiting.frame.length > limits.dialQueueBytes) {
      counters.droppedFrames += 1;
    } else {
      queue.frames.push(waiting);
      queue.bytes += waiting.frame.length;
    }
    if (!isFirst) return;
    this.#options.dial(peerId).then(
      () => this.flush(peerId),
      () => this.flush(peerId),
    );
  }

  /**
   * Call this when a dial to the peer has succeeded or failed. It sends the frames that were queued during the dial. If
   * there is no connection, it drops the frames and counts them in `droppedFrames`.
   */
  flush(peerId: string): void {
    const queue = this.#waiting.get(peerId);
    if (queue === undefined) return;
    this.#waiting.delete(peerId);
    const connection = this.#options.current(peerId);
    if (connection === undefined) {
      this.#options.counters.droppedFrames += queue.frames.length;
      return;
    }
    for (const { topic, frame, final } of queue.frames) this.#sendOn(connection, topic, frame, final);
  }

  onConnectionEnded(connection: PeerConnection): void {
    this.#sendStreams.delete(connection);
    for (const stream of [...this.#unended]) if (stream.connection === connection) stream.abandon();
  }

  /** True if every queued frame has been written to its QUIC stream. */
  get idle(): boolean {
    return [...this.#unended].every((stream) => stream.idle);
  }

  /**
   * Reads an inbound gossip stream to its end. `initial` holds any bytes that the caller has already read beyond the
   * stream's first byte, which identifies the kind of stream. Never rejects.
   */
  async accept(connection: PeerConnection, recv: LinkRecvStream, initial: Uint8Array | undefined): Promise<void> {
    const { limits, onViolation } = this.#options;
    if (connection.streams["gossip-in"] >= limits.maxGossipTopics) {
      this.#options.counters.refusedStreams += 1;
      recv.stop(CloseCode.overCapacity);
      onViolation(connection, "too many gossip streams", false);
      return;
    }
    connection.countStream("gossip-in", 1);
    this.#inbound += 1;
    const reader = new StreamReader(recv, {
      maxFrameBytes: limits.maxGossipFrameBytes,
      budget: connection.budget,
      onBytes: () => connection.heard(),
      initial,
      // A peer's gossip has its own share of CPU time, separate from the peer's other traffic, so that membership
      // updates do not wait behind a busy peer's events.
      share: this.#options.shares.open({ name: `the gossip of ${connection.peerId}` }),
    });
    try {
      await this.#read(connection, reader);
    } catch (error) {
      reader.stop(CloseCode.protocolViolation);
      if (error instanceof DecodeError) onViolation(connection, `gossip: ${error.message}`, false);
    } finally {
      this.#inbound -= 1;
      connection.countStream("gossip-in", -1);
    }
  }

  async #read(connection: PeerConnection, reader: StreamReader): Promise<void> {
    const { clock, limits, counters, emit } = this.#options;
    const header = await withTimeout(
      clock,
      reader.next(),
      limits.headerTimeoutMs,
      () => new DecodeError("the topic header did not arrive in time"),
    );
    if (header === null) return;
    const topic = this.#topicOf(connection, header);
    if (topic === undefined) {
      counters.refusedStreams += 1;
      reader.stop(CloseCode.notAdmitted);
      return;
    }
    for (;;) {
      const frame = await reader.next();
      if (frame === null) return;
      counters.count("received", "gossip", 1, 4 + frame.length);
      connection.used();
      emit({ kind: "gossip", peerId: connection.peerId, topic, frame });
    }
  }

  /** Returns the id of the gossip swarm in a stream's header, or undefined if the peer may not join that swarm. */
  #topicOf(connection: PeerConnection, header: Uint8Array): Uint8Array | undefined {
    try {
      const topic = decodeTopicHeader(header);
      return connection.mayUse(topic) ? hexToBytes(topic) : undefined;
    } catch (error) {
      this.#options.onViolation(connection, "gossip: invalid topic header", true);
      throw error;
    }
  }
}
