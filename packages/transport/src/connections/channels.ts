/**
 * Opens and accepts framed streams other than gossip. Counts the open streams of each connection. The count keeps a
 * connection in use from being closed as idle, and lets a closing connection wait for its last stream.
 */
import { MeshError, peerUser, type Share, type Shares } from "@meshwork/base";
import { type Clock, withTimeout } from "../clock.js";
import { kindOfTag, type TransportCounters } from "../counters.js";
import type { TransportLimits } from "../limits.js";
import type { LinkBiStream, LinkRecvStream, LinkSendStream } from "../link/link.js";
import { StreamReader } from "../streams/stream-reader.js";
import { StreamWriter } from "../streams/stream-writer.js";
import { type BiChannel, CloseCode, type FramedWriter, StreamTag } from "../types.js";
import type { PeerConnection } from "./peer-connection.js";

/** Options that differ between ordinary streams and probe streams. A probe checks whether the peer still answers. */
export interface StreamOptions {
  /** Which of the connection's stream counters includes this stream. */
  readonly count: "other" | "probe-in" | "probe-out";
  readonly maxFrameBytes: number;
  /** The maximum number of frames in each direction. By default, there is no limit. */
  readonly maxFrames?: number;
  /** Whether frames on the stream keep the connection from being idle. */
  readonly countsAsUse: boolean;
}

/** A stream for use inside this package, opened by either side. */
export interface OpenStream {
  readonly recv: StreamReader;
  readonly send: FramedWriter | undefined;
  /**
   * Calls `listener` once the stream's sending and receiving halves have ended, or immediately if they already have.
   */
  whenEnded(listener: () => void): void;
}

export class Channels {
  readonly #defaults: StreamOptions;
  readonly #clock: Clock;
  readonly #limits: TransportLimits;
  readonly #counters: TransportCounters;
  readonly #shares: Shares;

  constructor(clock: Clock, limits: TransportLimits, counters: TransportCounters, shares: Shares) {
    this.#shares = shares;
    this.#clock = clock;
    this.#limits = limits;
    this.#counters = counters;
    this.#defaults = { count: "other", maxFrameBytes: limits.maxFrameBytes, countsAsUse: true };
  }

  /**
   * Opens a bidirectional stream. Rejects with MESH_E_OVERLOADED if the peer's stream limit stays used up for
   * `openTimeoutMs`.
   */
  async openBi(
    connection: PeerConnection,
    tag: number,
    options: StreamOptions = this.#defaults,
  ): Promise<BiChannel & OpenStream> {
    const stream = await this.#open(connection, connection.link.openBi(), (late: LinkBiStream) => {
      void late.send.reset(CloseCode.shutdown);
      late.recv.stop(CloseCode.shutdown);
    });
    const ended = this.#track(connection, 2, options);
    const send = this.#writer(connection, stream.send, tag, Uint8Array.of(tag), options, ended);
    const recv = this.#reader(connection, stream.recv, tag, undefined, options, ended);
    send.announce();
    return {
      send,
      recv,
      get retired() {
        return connection.retired;
      },
      onRetired: (listener) => {
        const remove = connection.onRetired(listener);
        ended.whenEnded(remove);
      },
      whenEnded: (listener) => ended.whenEnded(listener),
    };
  }

  async openUni(connection: PeerConnection, tag: number): Promise<StreamWriter> {
    const stream = await this.#open(connection, connection.link.openUni(), (late: LinkSendStream) => {
      void late.reset(CloseCode.shutdown);
    });
    const ended = this.#track(connection, 1, this.#defaults);
    const send = this.#writer(connection, stream, tag, Uint8Array.of(tag), this.#defaults, ended);
    // Finish the stream when its connection is replaced, so that the stream's owner opens a stream on the new
    // connection. If the connection is already replaced, let the owner write its first frame before the stream
    // finishes.
    const finish = () => void send.finish().catch(() => {});
    if (connection.retired) setImmediate(finish);
    else ended.whenEnded(connection.onRetired(finish));
    send.announce();
    return send;
  }

  #open<T>(connection: PeerConnection, opening: Promise<T>, discard: (late: T) => void): Promise<T> {
    return withTimeout(
      this.#clock,
      opening,
      this.#limits.openTimeoutMs,
      () => new MeshError("MESH_E_OVERLOADED", `${connection.peerId} allows no further streams at the moment`),
      discard,
    );
  }

  /** Wraps both halves of a stream that the peer opened. */
  accepted(
    connection: PeerConnection,
    recv: LinkRecvStream,
    send: LinkSendStream | undefined,
    tag: number,
    initial: Uint8Array | undefined,
    options: StreamOptions = this.#defaults,
  ): OpenStream & { readonly share: Share } {
    const ended = this.#track(connection, send === undefined ? 1 : 2, options);
    const share = this.#shares.open(peerUser(connection.peerId, connection.linked?.mesh));
    ended.whenEnded(() => share.close());
    return {
      share,
      recv: this.#reader(connection, recv, tag, initial, options, ended, share),
      send: send === undefined ? undefined : this.#writer(connection, send, tag, undefined, options, ended, share),
      whenEnded: (listener) => ended.whenEnded(listener),
    };
  }

  #writer(
    connection: PeerConnection,
    stream: LinkSendStream,
    tag: number,
    prefix: Uint8Array | undefined,
    options: StreamOptions,
    ended: StreamEnd,
    share?: Share,
  ): StreamWriter {
    const kind = kindOfTag(tag);
    return new StreamWriter(stream, {
      // If this node has opened the stream, its send queue may briefly grow to 16 times the normal limit, which is
      // enough for 1,024 requests of 16 KiB. Only such a stream has a `prefix`, the bytes that are sent before the
      // first frame.
      maxQueuedBytes: this.#limits.streamQueueBytes,
      maxBurstBytes: (prefix === undefined ? 1 : 16) * this.#limits.streamQueueBytes,
      prefix,
      memory: share?.count("memory"),
      onSent: (frames, bytes) => {
        this.#counters.count("sent", kind, frames, bytes);
        if (options.countsAsUse) connection.used();
      },
      onEnd: () => ended.half(),
    });
  }

  #reader(
    connection: PeerConnection,
    stream: LinkRecvStream,
    tag: number,
    initial: Uint8Array | undefined,
    options: StreamOptions,
    ended: StreamEnd,
    share?: Share,
  ): StreamReader {
    const kind = kindOfTag(tag);
    return new StreamReader(stream, {
      maxFrameBytes: options.maxFrameBytes,
      maxFrames: options.maxFrames,
      budget: connection.budget,
      turns: tag === StreamTag.request ? connection.turns : undefined,
      initial,
      // Probe streams are charged to no share, so they never wait for CPU time behind the peer's other work. A late
      // answer could make the peer consider this node dead.
      share: tag === StreamTag.probe ? undefined : share,
      onBytes: () => connection.heard(),
      onReceived: (frames, bytes) => {
        this.#counters.count("received", kind, frames, bytes);
        if (options.countsAsUse) connection.used();
      },
      onEnd: () => ended.half(),
    });
  }

  #track(connection: PeerConnection, halves: number, { count }: StreamOptions): StreamEnd {
    connection.countStream(count, 1);
    return new StreamEnd(halves, () => connection.countStream(count, -1));
  }
}

/**
 * Calls its listeners once every half of a stream has ended. A stream has a sending half, a receiving half, or both.
 */
class StreamEnd {
  #left: number;
  readonly #listeners: (() => void)[];

  constructor(halves: number, listener: () => void) {
    this.#left = halves;
    this.#listeners = [listener];
  }

  half(): void {
    this.#left -= 1;
    if (this.#left === 0) for (const listener of this.#listeners.splice(0)) listener();
  }

  whenEnded(listener: () => void): void {
    if (this.#left <= 0) listener();
    else this.#listeners.push(listener);
  }
}
