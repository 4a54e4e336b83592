/**
 * Reads what a peer sends on a connection. It routes streams and datagrams by their tag, a byte that says what they
 * carry. Unidirectional streams, bidirectional streams and datagrams each have their own loop, and each stream is
 * handled independently. A loop must stop when it receives `null`, which means that the connection is closed. Otherwise
 * it would keep receiving `null` in a busy loop.
 *
 * Connections with the protocol `/iroh-gossip/1` use no tags. There, every unidirectional stream is gossip, and a
 * bidirectional stream violates the protocol.
 */
import { MeshError } from "@meshwork/base";
import { withTimeout } from "./clock.js";
import type { PeerConnection } from "./connections/peer-connection.js";
import type { GossipStreams } from "./gossip/gossip-streams.js";
import { LinkError, type LinkRecvStream, type LinkSendStream } from "./link/link.js";
import { isNeighborPing } from "./probes/probe.js";
import type { ProbeStreams, ProbeStreamsOptions } from "./probes/probe-streams.js";
import { runHandler } from "./streams/stream-handler.js";
import { ALPN_MESHWORK, CloseCode, StreamTag } from "./types.js";

const FIRST_READ_BYTES = 16 * 1024;
/** The JavaScript objects that represent one stream take about this much memory. */
const STREAM_BYTES = 8 * 1024;

export interface InboundOptions extends ProbeStreamsOptions {
  readonly gossip: GossipStreams;
  readonly probes: ProbeStreams;
}

export class Inbound {
  readonly #options: InboundOptions;

  constructor(options: InboundOptions) {
    this.#options = options;
  }

  /** Starts the loops that receive the peer's streams and datagrams. The loops end when the connection closes. */
  serve(connection: PeerConnection): void {
    void this.#uniLoop(connection);
    void this.#biLoop(connection);
    if (connection.alpn === ALPN_MESHWORK) void this.#datagramLoop(connection);
  }

  async #uniLoop(connection: PeerConnection): Promise<void> {
    for (;;) {
      const recv = await connection.link.acceptUni();
      if (recv === null) return;
      connection.heard();
      if (connection.alpn === ALPN_MESHWORK) void this.#stream(connection, recv, undefined);
      else void this.#options.gossip.accept(connection, recv, undefined);
    }
  }

  async #biLoop(connection: PeerConnection): Promise<void> {
    for (;;) {
      const stream = await connection.link.acceptBi();
      if (stream === null) return;
      connection.heard();
      if (connection.alpn === ALPN_MESHWORK) {
        void this.#stream(connection, stream.recv, stream.send);
      } else {
        this.#refuse(stream.recv, stream.send, CloseCode.protocolViolation);
        this.#options.onViolation(connection, "bidirectional stream on the gossip ALPN", false);
      }
    }
  }

  #refuse(recv: LinkRecvStream, send: LinkSendStream | undefined, code: number): void {
    recv.stop(code);
    send?.reset(code).catch(() => {});
  }

  async #stream(connection: PeerConnection, recv: LinkRecvStream, send: LinkSendStream | undefined): Promise<void> {
    const { clock, limits, probes } = this.#options;
    let first: Uint8Array | null;
    try {
      first = await withTimeout(
        clock,
        recv.read(FIRST_READ_BYTES),
        limits.headerTimeoutMs,
        () => new LinkError("timeout", "no tag"),
      );
    } catch {
      this.#refuse(recv, send, CloseCode.protocolViolation);
      return;
    }
    if (first === null) {
      this.#refuse(recv, send, CloseCode.unknownTag);
      return;
    }
    connection.heard();
    const tag = first[0] as number;
    const rest = first.length > 1 ? first.subarray(1) : undefined;
    if (tag === StreamTag.gossip && send === undefined) void this.#options.gossip.accept(connection, recv, rest);
    else if (tag === StreamTag.probe && send !== undefined) void probes.accept(connection, recv, send, rest);
    else this.#dispatch(connection, recv, send, tag, rest);
  }

  #dispatch(
    connection: PeerConnection,
    recv: LinkRecvStream,
    send: LinkSendStream | undefined,
    tag: number,
    rest: Uint8Array | undefined,
  ): void {
    // Only unidirectional probe streams get here. They cannot carry an answer to the probe, so refuse them like streams
    // with an unknown tag.
    const handler = tag === StreamTag.probe ? undefined : this.#options.handlerOf(tag);
    if (handler === undefined) {
      this.#options.counters.unknownTags += 1;
      this.#refuse(recv, send, CloseCode.unknownTag);
      this.#options.onViolation(connection, `unknown stream tag 0x${tag.toString(16).padStart(2, "0")}`, false);
      return;
    }
    const stream = this.#options.channels.accepted(connection, recv, send, tag, rest);
    // Charge each stream's memory to the peer. QUIC's stream limit does not bound that memory. Once the peer resets a
    // stream, QUIC stops counting it, although it can still be waiting here for CPU time.
    if (stream.share.tryHold("overhead", STREAM_BYTES) === undefined) {
      stream.recv.stop(CloseCode.overCapacity);
      stream.send?.reset(CloseCode.overCapacity);
      return;
    }
    const { peerId, linked } = connection;
    void runHandler(handler, {
      peerId,
      linkedMesh: linked?.mesh,
      share: stream.share,
      recv: stream.recv,
      send: stream.send,
    });
  }

  async #datagramLoop(connection: PeerConnection): Promise<void> {
    for (;;) {
      const datagram = await connection.link.readDatagram();
      if (datagram === null) return;
      connection.heard();
      if (datagram[0] === StreamTag.probe) {
        this.#onProbe(connection, datagram);
      } else {
        this.#options.counters.unknownTags += 1;
        this.#options.onViolation(connection, "datagram with an unknown tag", false);
      }
    }
  }

  #onProbe(connection: PeerConnection, bytes: Uint8Array): void {
    const pong = this.#options.prober.receive(connection.peerId, bytes);
    if (pong === false) {
      this.#options.onViolation(connection, "malformed probe", false);
      return;
    }
    this.#options.counters.count("received", "probe", 1, bytes.length);
    if (pong === undefined) return;
    this.#sendDatagram(connection, pong);
    if (isNeighborPing(bytes)) this.#options.emit({ kind: "probed", peerId: connection.peerId });
  }

  #sendDatagram(connection: PeerConnection, bytes: Uint8Array): boolean {
    if (!connection.link.sendDatagram(bytes)) return false;
    this.#options.counters.count("sent", "probe", 1, bytes.length);
    return true;
  }

  /**
   * Sends a ping as a datagram, or on a probe stream if the datagram cannot be sent. Throws if the connection has
   * ended.
   */
  sendProbe(connection: PeerConnection, ping: Uint8Array): void {
    if (connection.closing) throw new MeshError("MESH_E_UNREACHABLE", `${connection.peerId}: the connection ended`);
    if (this.#sendDatagram(connection, ping)) return;
    this.#options.probes.ping(connection, ping);
  }
}
