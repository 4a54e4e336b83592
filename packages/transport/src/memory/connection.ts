/**
 * One end of a connection in memory. Everything sent to the other end passes through the function `carry`, which
 * simulates the network and preserves the order. A close therefore arrives after the data sent before it.
 *
 * Each endpoint owns its end. The connection ends when `close` is called, when an endpoint closes, or after a timeout
 * if an endpoint was killed.
 */
import { Deferred } from "../clock.js";
import {
  type LinkBiStream,
  type LinkCloseReason,
  type LinkConnection,
  LinkError,
  type LinkRecvStream,
  type LinkSendStream,
} from "../link/link.js";
import { AsyncQueue, checkClose } from "../link/link-rules.js";
import { Turns } from "../streams/turns.js";
import { type Carry, MemoryPipe } from "./stream.js";

/** The maximum size of a datagram. This size fits any real network path. */
const MAX_DATAGRAM_BYTES = 1200;
const MAX_WAITING_DATAGRAMS = 1024;

export interface MemorySettings {
  readonly windowBytes: number;
  readonly maxStreams: number;
}

export class MemoryConnection implements LinkConnection {
  readonly remoteId: string;
  readonly alpn: string;
  readonly direction: "inbound" | "outbound";
  readonly #ending = new Deferred<LinkCloseReason>();
  readonly closed = this.#ending.promise;
  readonly #remoteAddress: string;
  readonly #settings: MemorySettings;
  readonly #carry: Carry;
  /**
   * As in QUIC, unidirectional and bidirectional streams are limited separately. Once a limit is reached, opening a
   * stream waits until another stream of the same kind has ended.
   */
  readonly #uniTurns: Turns;
  readonly #biTurns: Turns;
  // These queues hold incoming streams until they are accepted. They need no limit of their own, because the number of
  // open streams is already limited.
  readonly #uni = new AsyncQueue<LinkRecvStream>(Number.MAX_SAFE_INTEGER);
  readonly #bi = new AsyncQueue<LinkBiStream>(Number.MAX_SAFE_INTEGER);
  readonly #datagrams = new AsyncQueue<Uint8Array>(MAX_WAITING_DATAGRAMS);
  readonly #abandon = new Set<(error: LinkError) => void>();
  readonly #stats = { sentBytes: 0, receivedBytes: 0, sentPackets: 0, receivedPackets: 0 };
  #end: LinkCloseReason | undefined;
  #other!: MemoryConnection;

  private constructor(
    remoteId: string,
    remoteAddress: string,
    alpn: string,
    direction: "inbound" | "outbound",
    settings: MemorySettings,
    carry: Carry,
  ) {
    this.remoteId = remoteId;
    this.#remoteAddress = remoteAddress;
    this.alpn = alpn;
    this.direction = direction;
    this.#settings = settings;
    this.#carry = carry;
    this.#uniTurns = new Turns(settings.maxStreams);
    this.#biTurns = new Turns(settings.maxStreams);
  }

  /**
   * Creates both ends of a connection. `carryOut` simulates the network from the dialler to the acceptor: it runs a
   * callback after the network's delay. `carryBack` does the same for the opposite direction.
   */
  static pair(
    dialler: { id: string; address: string },
    acceptor: { id: string; address: string },
    alpn: string,
    settings: MemorySettings,
    carryOut: Carry,
    carryBack: Carry,
  ): { outbound: MemoryConnection; inbound: MemoryConnection } {
    const outbound = new MemoryConnection(acceptor.id, acceptor.address, alpn, "outbound", settings, carryOut);
    const inbound = new MemoryConnection(dialler.id, dialler.address, alpn, "inbound", settings, carryBack);
    outbound.#other = inbound;
    inbound.#other = outbound;
    return { outbound, inbound };
  }

  #assertOpen(): void {
    if (this.#end !== undefined) throw new LinkError("closed", "the connection is closed");
  }

  /** Creates a pipe from this end to the other. */
  #pipe(onShown: () => void, onDone: () => void): MemoryPipe {
    const other = this.#other;
    const toReader: Carry = (action) => {
      this.#count(0);
      this.#carry(action);
    };
    const pipe = new MemoryPipe(this.#settings.windowBytes, toReader, other.#carry, onShown, () => {
      this.#abandon.delete(atWriter);
      other.#abandon.delete(atReader);
      onDone();
    });
    const atWriter = (error: LinkError) => pipe.failWriter(error);
    const atReader = (error: LinkError) => pipe.arrived.end(error);
    this.#abandon.add(atWriter);
    other.#abandon.add(atReader);
    if (other.#end !== undefined) atReader(new LinkError("closed", "the connection is closed"));
    return pipe;
  }

  #count(bytes: number): void {
    this.#stats.sentPackets += 1;
    this.#stats.sentBytes += bytes;
    this.#other.#stats.receivedPackets += 1;
    this.#other.#stats.receivedBytes += bytes;
  }

  async openUni(): Promise<LinkSendStream> {
    this.#assertOpen();
    const end = await this.#uniTurns.begin();
    this.#assertOpen();
    const pipe = this.#pipe(() => this.#other.#uni.push(pipe.recv), end);
    return pipe.send;
  }

  async openBi(): Promise<LinkBiStream> {
    this.#assertOpen();
    const end = await this.#biTurns.begin();
    this.#assertOpen();
    let halves = 2;
    const halfDone = () => {
      halves -= 1;
      if (halves === 0) end();
    };
    const out = this.#pipe(() => this.#other.#bi.push({ send: back.send, recv: out.recv }), halfDone);
    const back = this.#other.#pipe(() => {}, halfDone);
    return { send: out.send, recv: back.recv };
  }

  acceptUni(): Promise<LinkRecvStream | null> {
    return this.#uni.next();
  }

  acceptBi(): Promise<LinkBiStream | null> {
    return this.#bi.next();
  }

  sendDatagram(bytes: Uint8Array): boolean {
    if (this.#end !== undefined || !(bytes instanceof Uint8Array) || bytes.length > MAX_DATAGRAM_BYTES) return false;
    const copy = bytes.slice();
    this.#count(copy.length);
    this.#carry(() => {
      if (this.#other.#end !== undefined) return;
      this.#other.#datagrams.push(copy);
      // QUIC acknowledges a datagram even if nobody reads it.
      this.#other.#count(0);
    });
    return true;
  }

  requestAck(): void {
    if (this.#end !== undefined) return;
    this.#count(0);
    this.#carry(() => {
      if (this.#other.#end === undefined) this.#other.#count(0);
    });
  }

  readDatagram(): Promise<Uint8Array | null> {
    return this.#datagrams.next();
  }

  rttMs(): number | undefined {
    return 0;
  }

  path(): { address: string; kind: "direct" | "relay" } | undefined {
    return { address: this.#remoteAddress, kind: "direct" };
  }

  stats() {
    return { ...this.#stats };
  }

  close(code: number, reason: string): void {
    checkClose(code, reason);
    if (this.#end !== undefined) return;
    this.endWith({ by: "local", code, reason });
    this.#carry(() => this.#other.endWith({ by: "peer", code, reason }));
  }

  /** Closes only this end, because the peer has closed the connection or was silent for the idle timeout. */
  endWith(reason: LinkCloseReason): void {
    if (this.#end !== undefined) return;
    this.#end = reason;
    const error = new LinkError("closed", `the connection is closed (${reason.reason || reason.by})`);
    for (const abandon of [...this.#abandon]) abandon(error);
    this.#abandon.clear();
    this.#uniTurns.close();
    this.#biTurns.close();
    this.#uni.end(true);
    this.#bi.end(true);
    this.#datagrams.end(true);
    this.#ending.resolve(reason);
  }
}
