/**
 * Tracks a relay's clients, and forwards datagrams between them.
 *
 * 1. Members may send to all members. A stranger (a client that is not a member) may exchange datagrams only with
 *    issuers, and at a low rate. That is enough to redeem a ticket.
 * 2. If an id connects again, the older connection stays open and is notified. It gets the datagrams again if the newer
 *    one ends first. If the relay closed the older connection, its client would dial again at once, and two connections
 *    would replace each other for ever.
 * 3. An id has at most `maxPerId` connections. A further connection replaces the one that has been silent longest.
 * 4. Frames for a client that reads too slowly are dropped.
 * 5. All frames for a client that arrive in one turn of the event loop leave in one system call. A call for each would
 *    take half of the relay's CPU time.
 *
 * The relay server owns this object. A client is removed when its connection ends.
 */
import type { Socket } from "node:net";
import type { WebSocket } from "ws";
import type { RelayLimits } from "./relay-limits.js";
import { FRAME, forward, frame, PING_BYTES, REPLACED } from "./relay-protocol.js";

/** A client's status in the mesh of the node that runs the relay. */
export type RelayStanding = "issuer" | "member" | "stranger" | "refused";

export class RelayClient {
  readonly id: string;
  readonly idBytes: Buffer;
  readonly socket: WebSocket;
  /** The TCP connection that carries the WebSocket. */
  readonly connection: Socket;
  /** The clients that have received datagrams from this client. They are notified when it disconnects. */
  readonly sentTo = new Set<RelayClient>();
  heardAtMs: number;
  /** The client's token bucket: how many bytes it may send now. It applies only to clients that are not members. */
  allowanceBytes: number;

  constructor(id: string, socket: WebSocket, connection: Socket, nowMs: number, allowanceBytes: number) {
    this.id = id;
    this.idBytes = Buffer.from(id, "hex");
    this.socket = socket;
    this.connection = connection;
    this.heardAtMs = nowMs;
    this.allowanceBytes = allowanceBytes;
  }
}

/** The most peers that are notified when a client disconnects. Further peers have to notice it themselves. */
const MAX_SENT_TO = 1_024;

export class RelayClients {
  readonly counters = { bytes: 0, droppedDatagrams: 0, refusedClients: 0 };
  readonly #limits: RelayLimits;
  readonly #standingOf: (id: string) => RelayStanding;
  readonly #now: () => number;
  readonly #byId = new Map<string, RelayClient>();
  readonly #all = new Set<RelayClient>();
  /** The clients to which the relay has sent datagrams in this turn of the event loop. */
  readonly #corked = new Set<RelayClient>();

  constructor(limits: RelayLimits, standingOf: (id: string) => RelayStanding, now: () => number) {
    this.#limits = limits;
    this.#standingOf = standingOf;
    this.#now = now;
  }

  get size(): number {
    return this.#all.size;
  }

  /** Returns undefined if the relay does not serve this id, or is full. */
  add(id: string, socket: WebSocket, connection: Socket): RelayClient | undefined {
    const standing = this.#standingOf(id);
    if (standing !== "refused") this.#limitConnectionsOf(id);
    if (standing === "refused" || !this.#hasRoom(standing)) {
      this.counters.refusedClients += 1;
      return undefined;
    }
    const client = new RelayClient(id, socket, connection, this.#now(), this.#limits.strangerBurstBytes);
    const older = this.#byId.get(id);
    if (older?.socket.protocol === "iroh-relay-v2") older.socket.send(REPLACED);
    this.#all.add(client);
    this.#byId.set(id, client);
    return client;
  }

  #limitConnectionsOf(id: string): void {
    if (!this.#byId.has(id)) return;
    const own = [...this.#all].filter((client) => client.id === id).sort((a, b) => a.heardAtMs - b.heardAtMs);
    const [quietest] = own;
    if (quietest !== undefined && own.length >= this.#limits.maxPerId) this.#evict(quietest);
  }

  /** Frees the client's slot at once, because further clients can arrive before its socket has closed. */
  #evict(client: RelayClient): void {
    this.remove(client);
    client.socket.terminate();
  }

  #hasRoom(standing: RelayStanding): boolean {
    if (standing !== "stranger") return this.#all.size < this.#limits.maxMembers;
    const strangers = [...this.#all].filter(({ id }) => this.#standingOf(id) === "stranger");
    if (strangers.length < this.#limits.maxStrangers) return true;
    // Make room by evicting the oldest client that is not a member. Such clients connect only to redeem a ticket, and
    // the oldest has had the most time to do so.
    if (strangers[0] !== undefined) this.#evict(strangers[0]);
    return true;
  }

  remove(client: RelayClient): void {
    this.#all.delete(client);
    if (this.#byId.get(client.id) !== client) return;
    this.#byId.delete(client.id);
    const older = [...this.#all].filter(({ id }) => id === client.id).at(-1);
    if (older !== undefined) {
      this.#byId.set(client.id, older);
      return;
    }
    const gone = frame(FRAME.peerGone, client.idBytes);
    for (const peer of client.sentTo) if (this.#all.has(peer)) this.#send(peer, gone);
  }

  receive(client: RelayClient, message: Buffer): void {
    client.heardAtMs = this.#now();
    if (message[0] === FRAME.ping) {
      if (message.length === 1 + PING_BYTES) this.#send(client, frame(FRAME.pong, message.subarray(1)));
      return;
    }
    const { length } = message;
    const datagrams = forward(message, client.idBytes);
    if (datagrams === undefined) return;
    const target = this.#byId.get(datagrams.destination);
    if (target === undefined) return;
    if (!this.#mayTalk(client, target, length) || !this.#send(target, datagrams.forwarded)) {
      this.counters.droppedDatagrams += 1;
      return;
    }
    this.counters.bytes += length;
    if (client.sentTo.size < MAX_SENT_TO) client.sentTo.add(target);
  }

  /**
   * Sends a frame to the client. If too many bytes are already queued for the client, drops the frame and returns
   * false.
   */
  #send(client: RelayClient, message: Buffer): boolean {
    if (client.socket.bufferedAmount > this.#limits.maxBufferedBytes) return false;
    this.#cork(client);
    client.socket.send(message);
    return true;
  }

  #cork(client: RelayClient): void {
    if (this.#corked.has(client)) return;
    if (this.#corked.size === 0) setImmediate(() => this.#uncork());
    this.#corked.add(client);
    client.connection.cork();
  }

  #uncork(): void {
    for (const { connection } of this.#corked) connection.uncork();
    this.#corked.clear();
  }

  #mayTalk(from: RelayClient, to: RelayClient, bytes: number): boolean {
    const [sender, receiver] = [this.#standingOf(from.id), this.#standingOf(to.id)];
    if (sender === "refused" || receiver === "refused") return false;
    if (sender !== "stranger") return receiver !== "stranger" || sender === "issuer";
    if (receiver !== "issuer" || from.allowanceBytes < bytes) return false;
    from.allowanceBytes -= bytes;
    return true;
  }

  /**
   * Pings all clients, disconnects silent or revoked clients, and refills the clients' token buckets. `sinceMs` is the
   * time since the last call.
   */
  tend(sinceMs: number): void {
    const nowMs = this.#now();
    const ping = frame(FRAME.ping, Buffer.alloc(PING_BYTES));
    const { strangerBytesPerSecond, strangerBurstBytes, silentMs } = this.#limits;
    for (const client of this.#all) {
      const earned = (strangerBytesPerSecond * sinceMs) / 1_000;
      client.allowanceBytes = Math.min(strangerBurstBytes, client.allowanceBytes + earned);
      for (const peer of client.sentTo) if (!this.#all.has(peer)) client.sentTo.delete(peer);
      if (nowMs - client.heardAtMs > silentMs || this.#standingOf(client.id) === "refused") client.socket.terminate();
      else this.#send(client, ping);
    }
  }

  closeAll(): void {
    for (const client of this.#all) client.socket.terminate();
  }
}
