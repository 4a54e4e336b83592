/**
 * Wraps a QUIC connection of the native library. Either end may close the connection.
 *
 * The caller of `connect` or `accept` owns the connection. In a transport, the owner is `Registry`.
 */
import { bytesToHex, type Share } from "@meshwork/base";
import { Deferred } from "../clock.js";
import { retained } from "../iroh/retained.js";
import {
  type LinkBiStream,
  type LinkCloseReason,
  type LinkConnection,
  LinkError,
  type LinkRecvStream,
  type LinkSendStream,
} from "../link/link.js";
import { AsyncQueue, checkClose, MAX_CONCURRENT_STREAMS } from "../link/link-rules.js";
import { type NativeEvents, numberOf, type Receiver, textOf } from "./events.js";
import { Kind, type NativeStats } from "./interface.js";
import { NativeStream } from "./streams.js";
import { UnreadBytes } from "./unread-bytes.js";

const ID_BYTES = 32;
/** If this many datagrams are unread, further datagrams are dropped. */
const MAX_WAITING_DATAGRAMS = 1024;
const ENDED_BY = ["local", "peer", "timeout", "lost"] as const;

export class NativeConnection implements LinkConnection, Receiver {
  readonly remoteId: string;
  readonly alpn: string;
  readonly direction: "inbound" | "outbound";
  readonly #ending = new Deferred<LinkCloseReason>();
  readonly closed = this.#ending.promise;
  readonly #events: NativeEvents;
  readonly #handle: number;
  readonly #streams = new Set<NativeStream>();
  readonly #bi = new AsyncQueue<LinkBiStream>(MAX_CONCURRENT_STREAMS);
  readonly #uni = new AsyncQueue<LinkRecvStream>(MAX_CONCURRENT_STREAMS);
  readonly #datagrams = new AsyncQueue<Uint8Array>(MAX_WAITING_DATAGRAMS);
  readonly #unread = new UnreadBytes();
  #local: { code: number; reason: string } | undefined;
  #final: NativeStats | null | undefined;

  /** `peer` holds the 32 bytes of the peer's id, followed by the name of the protocol. */
  constructor(events: NativeEvents, handle: number, peer: Uint8Array, direction: "inbound" | "outbound") {
    this.#events = events;
    this.#handle = handle;
    this.direction = direction;
    this.remoteId = bytesToHex(peer.subarray(0, ID_BYTES));
    this.alpn = textOf(peer.subarray(ID_BYTES));
    retained.connections.add(this);
    events.receivers.set(handle, this);
  }

  onEvent(kind: number, aux: number, payload: Uint8Array): void {
    if (kind === Kind.biStream) this.#bi.push(this.#accepted(aux, "both").both());
    else if (kind === Kind.uniStream) this.#uni.push(this.#accepted(aux, "recv").recv);
    else if (kind === Kind.datagram) this.#datagrams.push(payload.slice());
    else if (kind === Kind.connectionClosed) this.#onClosed(aux, payload);
  }

  #accepted(handle: number, halves: "both" | "recv"): NativeStream {
    return new NativeStream(this.#events, handle, this.#streams, halves, true, this.#unread);
  }

  countAgainst(share: Share): void {
    this.#unread.countAgainst(share);
    void this.closed.then(() => share.close());
  }

  #onClosed(by: number, payload: Uint8Array): void {
    this.#final = this.#events.native.stats(this.#handle);
    this.#events.native.releaseConnection(this.#handle);
    this.#events.receivers.delete(this.#handle);
    retained.connections.delete(this);
    for (const stream of [...this.#streams]) stream.onLost();
    // Keep the streams that wait to be accepted. The peer may have finished them just before it closed the connection.
    for (const queue of [this.#bi, this.#uni]) queue.end();
    this.#datagrams.end(true);
    this.#ending.resolve(this.#closeReason(ENDED_BY[by] ?? "lost", payload));
  }

  #closeReason(by: LinkCloseReason["by"], payload: Uint8Array): LinkCloseReason {
    if (by === "peer") return { by, code: numberOf(payload), reason: textOf(payload.subarray(8)) };
    if (this.#local !== undefined) return { by: "local", ...this.#local };
    return { by, code: -1, reason: textOf(payload) };
  }

  async openUni(): Promise<LinkSendStream> {
    return (await this.#open("send")).send;
  }

  async openBi(): Promise<LinkBiStream> {
    return (await this.#open("both")).both();
  }

  async #open(halves: "both" | "send"): Promise<NativeStream> {
    const handle = this.#isOver() ? 0 : this.#events.native.open(this.#handle, halves === "both");
    if (handle === 0) throw new LinkError("closed", "the connection is closed");
    const stream = new NativeStream(this.#events, Math.abs(handle), this.#streams, halves, handle > 0);
    await stream.opened;
    return stream;
  }

  acceptUni(): Promise<LinkRecvStream | null> {
    return this.#uni.next();
  }

  acceptBi(): Promise<LinkBiStream | null> {
    return this.#bi.next();
  }

  sendDatagram(bytes: Uint8Array): boolean {
    return !this.#isOver() && bytes instanceof Uint8Array && this.#events.native.sendDatagram(this.#handle, bytes);
  }

  requestAck(): void {
    if (!this.#isOver()) this.#events.native.requestAck(this.#handle);
  }

  readDatagram(): Promise<Uint8Array | null> {
    return this.#datagrams.next();
  }

  rttMs(): number | undefined {
    return this.#stats()?.rttMs ?? undefined;
  }

  path(): { address: string; kind: "direct" | "relay" } | undefined {
    const stats = this.#stats();
    return stats?.address == null ? undefined : { address: stats.address, kind: stats.relayed ? "relay" : "direct" };
  }

  stats() {
    const {
      sentBytes = 0,
      receivedBytes = 0,
      sentPackets = 0,
      receivedPackets = 0,
      pathChallenges,
    } = this.#stats() ?? {};
    return { sentBytes, receivedBytes, sentPackets, receivedPackets, pathChallenges };
  }

  /** Returns the current statistics, or the final statistics once the connection has ended. */
  #stats(): NativeStats | null {
    return this.#final === undefined ? this.#events.native.stats(this.#handle) : this.#final;
  }

  #isOver(): boolean {
    return this.#local !== undefined || this.#final !== undefined;
  }

  close(code: number, reason: string): void {
    checkClose(code, reason);
    if (this.#isOver()) return;
    this.#local = { code, reason };
    this.#events.native.closeConnection(this.#handle, code, reason);
  }
}
