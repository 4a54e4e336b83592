/**
 * Wraps a QUIC connection of the npm package `@number0/iroh`. Until `closed()` resolves, retained.ts protects the
 * connection and its streams from garbage collection.
 *
 * The caller of `connect` or `accept` owns the connection. In a transport, the owner is `Registry`. Either end may
 * close the connection.
 */

import { bytesToHex } from "@meshwork/base";
import type { Connection } from "@number0/iroh/index.js";
import { asciiToNative, fromNative, nativeToAscii, toNative } from "../link/bytes.js";
import type { LinkBiStream, LinkCloseReason, LinkConnection, LinkRecvStream, LinkSendStream } from "../link/link.js";
import { checkClose, MAX_CONCURRENT_STREAMS } from "../link/link-rules.js";
import { parseCloseReason, streamError } from "./errors.js";
import type { NativeObjects } from "./native-objects.js";
import { retained } from "./retained.js";
import { HeldStreams, IrohRecvStream, IrohSendStream } from "./streams.js";

type Path = NonNullable<ReturnType<LinkConnection["path"]>>;
type Stats = ReturnType<LinkConnection["stats"]>;

export class IrohConnection implements LinkConnection {
  readonly remoteId: string;
  readonly alpn: string;
  readonly direction: "inbound" | "outbound";
  readonly closed: Promise<LinkCloseReason>;
  readonly #objects: NativeObjects;
  readonly #streams = new HeldStreams();
  /** Receive window of the whole connection. It is so large that only the windows of the streams hold a sender back. */
  #windowBytes = 1n << 40n;
  #local: { code: number; reason: string } | undefined;
  #isClosed = false;
  /** What `path` and `stats` return once the connection has ended. */
  #last: { readonly path: Path | undefined; readonly stats: Stats } | undefined;

  constructor(native: Connection, direction: "inbound" | "outbound", objects: NativeObjects) {
    this.#objects = objects;
    objects.add(this, native);
    this.direction = direction;
    this.remoteId = bytesToHex(fromNative(native.remoteId().toBytes()));
    this.alpn = nativeToAscii(native.alpn());
    retained.connections.add(native);
    native.setMaxConcurrentUniStreams(BigInt(MAX_CONCURRENT_STREAMS));
    native.setMaxConcurrentBiStreams(BigInt(MAX_CONCURRENT_STREAMS));
    native.setReceiveWindow(this.#windowBytes);
    this.closed = native.closed().then(
      (text) => this.#onClosed(native, text),
      (error: unknown) => this.#onClosed(native, String(error)),
    );
  }

  /** The wrapped native connection. The getter throws once the endpoint is closed. */
  get #native(): Connection {
    return this.#objects.of(this);
  }

  #onClosed(native: Connection, text: string): LinkCloseReason {
    this.#isClosed = true;
    this.#last = { path: pathOf(native), stats: statsOf(native) };
    this.#streams.end();
    retained.connections.delete(native);
    return parseCloseReason(text, text.startsWith("closed by peer") ? undefined : this.#local);
  }

  async openUni(): Promise<LinkSendStream> {
    try {
      return this.#send(await this.#native.openUni());
    } catch (error) {
      throw streamError(error);
    }
  }

  async openBi(): Promise<LinkBiStream> {
    try {
      const native = await this.#native.openBi();
      return { send: this.#send(native.send), recv: this.#recv(native.recv) };
    } catch (error) {
      throw streamError(error);
    }
  }

  async acceptUni(): Promise<LinkRecvStream | null> {
    try {
      return this.#recv(await this.#native.acceptUni());
    } catch {
      return null;
    }
  }

  async acceptBi(): Promise<LinkBiStream | null> {
    try {
      const native = await this.#native.acceptBi();
      return { send: this.#send(native.send), recv: this.#recv(native.recv) };
    } catch {
      return null;
    }
  }

  #send(native: ConstructorParameters<typeof IrohSendStream>[0]): IrohSendStream {
    return new IrohSendStream(native, this.#streams, this.#objects);
  }

  #recv(native: ConstructorParameters<typeof IrohRecvStream>[0]): IrohRecvStream {
    return new IrohRecvStream(native, this.#streams, this.#objects);
  }

  sendDatagram(bytes: Uint8Array): boolean {
    if (this.#isClosed || !(bytes instanceof Uint8Array)) return false;
    try {
      const limit = this.#native.maxDatagramSize();
      if (limit === null || bytes.length > limit) return false;
      // If the send buffer is full, iroh would silently drop older datagrams. Refuse the new datagram instead.
      if (this.#native.datagramSendBufferSpace() < bytes.length) return false;
      this.#native.sendDatagram(toNative(bytes));
      return true;
    } catch {
      return false;
    }
  }

  /**
   * Makes the peer send an acknowledgement, by enlarging the receive window by one byte. QUIC announces that in a
   * MAX_DATA frame (RFC 9000 §19.9), which the peer's QUIC stack acknowledges without waking JavaScript.
   */
  requestAck(): void {
    if (this.#isClosed) return;
    this.#windowBytes += 1n;
    this.#native.setReceiveWindow(this.#windowBytes);
  }

  async readDatagram(): Promise<Uint8Array | null> {
    try {
      return fromNative(await this.#native.readDatagram());
    } catch {
      return null;
    }
  }

  rttMs(): number | undefined {
    // iroh's npm package reports whole milliseconds, so the result is 0 on loopback.
    return this.#isClosed ? undefined : (this.#native.rtt() ?? undefined);
  }

  path(): Path | undefined {
    return this.#isClosed ? this.#last?.path : pathOf(this.#native);
  }

  stats(): Stats {
    return this.#last?.stats ?? statsOf(this.#native);
  }

  close(code: number, reason: string): void {
    checkClose(code, reason);
    // Do nothing if the connection or its endpoint (`isCleared`) is already closed. The endpoint needs its own check,
    // because a dial can still produce a connection after the endpoint has closed.
    if (this.#isClosed || this.#local !== undefined || this.#objects.isCleared) return;
    this.#local = { code, reason };
    this.#native.close(BigInt(code), asciiToNative(reason));
  }
}

function pathOf(native: Connection): Path | undefined {
  const paths = native.paths();
  const path = paths.find((candidate) => candidate.isSelected) ?? paths[0];
  if (path === undefined) return undefined;
  return { address: path.remoteAddr, kind: path.isRelay ? "relay" : "direct" };
}

function statsOf(native: Connection): Stats {
  const stats = native.stats();
  return {
    sentBytes: stats.udpTxBytes,
    receivedBytes: stats.udpRxBytes,
    sentPackets: stats.udpTxDatagrams,
    receivedPackets: stats.udpRxDatagrams,
  };
}
