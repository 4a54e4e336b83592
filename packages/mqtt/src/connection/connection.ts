/**
 * Handles the connection of one client. It logs the client in, passes incoming packets to their handlers, and encodes
 * outgoing packets.
 *
 * `Server` owns a connection until it ends. `Input` and `Output` limit the connection's buffers, and its memory counts
 * against the MQTT user's share.
 */

import type { Duplex } from "node:stream";
import { clientUser, POOLS, type Share, type User } from "@meshwork/base";
import type { Broker } from "../broker/broker.js";
import { memoryOfWill } from "../broker/wills.js";
import { type Fault, noRoom } from "../limits.js";
import type { Framing } from "../listeners/incoming.js";
import { unanswered } from "../packets/decode.js";
import { encodeHead, encodePacket } from "../packets/encode.js";
import {
  type ClientPacket,
  type Connect,
  type Disconnect,
  type Packet,
  PacketError,
  Reason,
  reasonFor,
  type Version,
} from "../packets/packet.js";
import { PacketSplitter } from "../packets/packet-splitter.js";
import { isReserved } from "../retained/system-topics.js";
import { type Delivery, packetOf } from "../sessions/delivery.js";
import type { Session, SessionClient } from "../sessions/session.js";
import { eventOf } from "../topics/message.js";
import type { Access } from "./access.js";
import { takeAcknowledgement } from "./acknowledgements.js";
import { ClientMemory } from "./client-memory.js";
import { Input } from "./input.js";
import { Output } from "./output.js";
import { roomForPacket } from "./packet-room.js";
import { type Peer, shown } from "./peer.js";
import { Publications, tooLarge } from "./publications.js";
import { Subscribing } from "./subscribing.js";

const DEFAULT_RECEIVE_MAXIMUM = 65_535;
const MAX_CLIENT_ID_BYTES = 1_024;
/** The objects of a connection take about this much memory. */
const CONNECTION_BYTES = POOLS.mqttConnections.within!.bytes;
/** Payloads from this size on are written without being copied, so that all receivers share one buffer. */
const UNCOPIED_BYTES = 16 * 1024;
/**
 * When a connection closes, the hub must handle its remaining packets without yielding the CPU. This constant limits
 * that work. One unit is the work of delivering one message to one subscriber.
 */
const REST_WORK = 10_000;
const PACKET_WORK = 10;
/**
 * A closing connection may spend `REST_WORK` units of work on its remaining packets. A packet normally costs
 * `PACKET_WORK` units. It costs this many if the client's MQTT user already has too many bytes waiting to be written to
 * disk.
 */
const CROWDED_PACKET_WORK = 2_500;

export interface ConnectionOptions {
  readonly stream: Duplex;
  readonly framing?: Framing | undefined;
  readonly broker: Broker;
  /** Identifies the remote IP address, whose limits apply to the connection until the client has logged in. */
  readonly stranger: User;
  /** Returns a promise if the hub needs time to check the password. */
  readonly prepareLogin?: (connect: Connect, share: Share) => Promise<unknown> | undefined;
  /**
   * Returns a promise to wait for if the hub still has to handle packets from an earlier connection of the same client.
   */
  readonly waitForEarlier?: (connect: Connect) => Promise<unknown> | undefined;
  /**
   * Throws a PacketError if the client may not connect. `clientId` is the id that the client has sent, or an id that
   * the hub has generated if the client sent none.
   */
  readonly login: (connect: Connect, clientId: string) => Access;
  /** Called when the client has logged in. An earlier connection of the same client has to end now. */
  readonly onConnected: (clientId: string) => void;
  /**
   * Called when an error ends the connection, or when the hub refuses a request. `about` describes the refused request.
   */
  readonly onFault: (fault: Fault, about?: string) => void;
  readonly onEnd: () => void;
  readonly newClientId: () => string;
}

/** The objects that a connection has only after its client has logged in. */
interface Parts extends Peer {
  readonly publications: Publications;
  readonly subscribing: Subscribing;
}

export class Connection implements SessionClient {
  readonly sinceMs: number;
  readonly #options: ConnectionOptions;
  readonly #splitter: PacketSplitter;
  readonly #input: Input;
  readonly #output: Output;
  #share: Share;
  #memory: ClientMemory;
  #parts: Parts | undefined;
  #maximumPacketSize = Number.POSITIVE_INFINITY;
  #silenceMs = Number.POSITIVE_INFINITY;
  #excusedUntilMs = 0;
  /**
   * Holds the CONNECT of a client that disconnected before the hub could handle it. The hub handles this CONNECT only
   * if the client has also sent a packet that needs the session.
   */
  #lateConnect: Connect | undefined;
  #isLoginPrepared = false;
  #isClosed = false;
  #hasSaidGoodbye = false;

  constructor(options: ConnectionOptions) {
    const { stream, broker } = options;
    const { clock } = broker;
    this.sinceMs = clock.nowMs();
    this.#options = options;
    this.#splitter = new PacketSplitter(broker.limits.packetBytes, broker.limits.subscriptions);
    this.#share = broker.shares.accept(options.stranger);
    this.#memory = this.#countAgainst(this.#share);
    this.#output = new Output(stream, {
      clock,
      isTight: () => this.isTight,
      onChange: () => this.#memory.changed(),
      onRoom: () => this.#pumpInTurn(),
    });
    options.framing?.onRead(
      () => {
        this.#memory.changed();
        const turn = this.step();
        if (turn !== undefined) this.#input.socketWaitsFor(turn);
        return turn;
      },
      (ms) => this.#share.spend(ms),
    );
    this.#input = new Input({
      clock,
      stream,
      splitter: this.#splitter,
      step: () => this.step(),
      roomFor: (bytes) => roomForPacket(this.#share, bytes, broker),
      isTight: () => this.isTight,
      onChange: () => this.#memory.changed(),
      waitFor: (packet) => this.#waitFor(packet),
      handle: (packet) => this.#handle(packet),
      onBytes: (bytes) => {
        broker.traffic.bytesIn += bytes;
      },
      onError: (error) => this.fail(isTooLarge(error) ? tooLarge(broker.limits.packetBytes) : error),
      onEnd: () => this.#close(),
    });
    stream.once("close", () => this.#lingers());
    // Until the client has logged in, charge the connection's memory to the pool `overhead`. After the login, the
    // connection has a slot in the pool `mqttConnections`, and that slot includes this memory.
    if (this.#share.tryHold("overhead", CONNECTION_BYTES) === undefined)
      queueMicrotask(() => this.fail(noRoom(this.#share, "overhead", CONNECTION_BYTES)));
  }

  /** The client's session. Undefined until the client has logged in. */
  get session(): Session | undefined {
    return this.#parts?.session;
  }

  get access(): Access | undefined {
    return this.#parts?.access;
  }

  get hasRoom(): boolean {
    return this.#output.hasRoom;
  }

  get heardAtMs(): number {
    const { clock } = this.#options.broker;
    return Math.floor(clock.wallMs() - (clock.nowMs() - this.#input.heardMs));
  }

  get #version(): Version {
    return this.#splitter.version ?? 4;
  }

  // The following methods account for the connection's CPU time and memory.

  step(): Promise<void> | undefined {
    return this.#share.step();
  }

  turn(): Promise<void> {
    return this.#share.turn();
  }

  get isTight(): boolean {
    return this.#memory.isTight;
  }

  onQueued(): void {
    this.#memory.changed();
  }

  checkMemory(): void {
    this.#memory.check();
  }

  #pumpInTurn(): void {
    const turn = this.step();
    if (turn === undefined) this.session?.pump();
    else void turn.then(() => this.session?.pump());
  }

  #countAgainst(share: Share): ClientMemory {
    const { stream, framing, broker } = this.#options;
    const source = {
      ownBytes: () =>
        this.#input.bytes +
        this.#output.copiedBytes +
        (framing?.bufferedBytes() ?? 0) +
        (this.#parts?.publications.bytes ?? 0) +
        (this.#parts?.subscribing.bytes ?? 0),
      messageBytes: () => (this.session?.outbox.memoryBytes ?? 0) + this.#output.uncopiedBytes,
      messages: () => (this.session?.outbox.size ?? 0) + this.#output.uncopied.size,
      payloads: () => [...(this.session?.outbox.payloads() ?? []), ...this.#output.uncopied],
    };
    return new ClientMemory(broker.clock, share, source, ({ message }) => {
      this.fail(
        new PacketError(Reason.quotaExceeded, `it holds the most memory of its user's connections; ${message}`),
      );
      // Destroy the stream at once if its buffers are large. A graceful close would keep the unsent packets and any
      // partly received frame in memory for another second.
      if (stream.writableLength + (framing?.bufferedBytes() ?? 0) > stream.writableHighWaterMark) stream.destroy();
    });
  }

  // The following methods handle the packets from the client.

  #waitFor(packet: ClientPacket): Promise<unknown> | undefined {
    const late = packet.type === "pingreq" ? undefined : this.#lateConnect;
    if (late !== undefined) {
      this.#lateConnect = undefined;
      this.#connect(late);
    }
    const parts = this.#parts;
    if (parts !== undefined)
      return parts.subscribing.waitFor(packet) ?? parts.publications.waitFor(packet) ?? this.#output.untilTaken();
    if (packet.type !== "connect") return undefined;
    const check = this.#isLoginPrepared ? undefined : this.#options.prepareLogin?.(packet, this.#share);
    this.#isLoginPrepared = true;
    return check ?? this.#options.waitForEarlier?.(packet);
  }

  /**
   * Returns a promise if packets from the client may still be waiting to be handled. Call this method again when the
   * promise has resolved.
   */
  whileBehind(): Promise<void> | undefined {
    return this.#input.whileBehind();
  }

  #handle(packet: ClientPacket): void {
    const parts = this.#parts;
    this.#options.broker.traffic.packetsIn++;
    if (packet.type === "connect") {
      // If the client has already disconnected, defer its CONNECT until a later packet needs the session. Resuming the
      // session only to end it would be costly and change nothing.
      if (this.#options.stream.destroyed && !packet.cleanStart && packet.will === undefined) this.#lateConnect = packet;
      else this.#connect(packet);
      return;
    }
    if (this.#lateConnect !== undefined) return;
    if (parts === undefined) throw new PacketError(Reason.protocolError, "the first packet is not a CONNECT");
    switch (packet.type) {
      case "publish":
        return void parts.publications.publish(packet);
      case "pubrel":
        return void parts.publications.release(packet);
      case "puback":
      case "pubrec":
      case "pubcomp":
        return void takeAcknowledgement(parts, packet);
      case "subscribe":
      case "unsubscribe":
        // Skip these costly packets if the client has left and its session is not persistent, because they would change
        // nothing.
        if (this.#options.stream.destroyed && !parts.session.isLasting) return;
        return void (packet.type === "subscribe"
          ? parts.subscribing.subscribe(packet)
          : parts.subscribing.unsubscribe(packet));
      case "pingreq":
        return void this.#write({ type: "pingresp" });
      case "disconnect":
        return void this.#disconnect(parts.session, packet);
      case "auth":
        throw new PacketError(Reason.protocolError, "the client has named no authentication method");
      default:
        throw new PacketError(Reason.protocolError, "a client must not send this type of packet");
    }
  }

  #connect(connect: Connect): void {
    const { broker, login, newClientId, onConnected } = this.#options;
    const { version, cleanStart, properties, keepAliveSeconds, will, isBridge = false } = connect;
    const given = connect.clientId || newClientId();
    if (properties.authenticationMethod !== undefined)
      throw new PacketError(Reason.badAuthenticationMethod, "the hub supports only login by user name and password");
    const access = login(connect, given);
    if (will !== undefined && (isReserved(will.topic) || !access.mayPublish(will.topic)))
      throw new PacketError(Reason.notAuthorized, `the client may not publish its will to ${shown(will.topic)}`);
    // Check now that the will fits into an event. By the time the will is published, the client can no longer be told
    // of an error.
    if (will !== undefined) eventOf(given, { ...will, packetId: undefined }, Number.POSITIVE_INFINITY, broker.clock);
    if (Buffer.byteLength(given) > MAX_CLIENT_ID_BYTES)
      throw new PacketError(Reason.clientIdNotValid, "a client id has at most 1,024 bytes");
    // Put the user name before the client id, so that different users can have the same client id.
    const clientId = `${access.user}/${given}`;
    const wantedSeconds =
      version === 5 ? (properties.sessionExpiryInterval ?? 0) : cleanStart ? 0 : this.#longestSeconds;
    const expirySeconds = Math.min(wantedSeconds, this.#longestSeconds);
    const share = broker.shares.open(clientUser(access.user));
    broker.store.checkRoom(share, clientId, expirySeconds > 0, will);
    // Only an unusually large will is refused for lack of memory. A device with an ordinary will can therefore
    // reconnect, even if its old connection is still open and fills the MQTT user's share.
    const willBytes = will === undefined ? 0 : memoryOfWill(will);
    if (willBytes > CONNECTION_BYTES && !share.hasRoom("overhead", willBytes))
      throw noRoom(share, "overhead", willBytes);
    share.count("overhead", willBytes);
    onConnected(clientId);
    this.#memory.close();
    this.#share = share;
    this.#memory = this.#countAgainst(share);
    const { receiveMaximum = DEFAULT_RECEIVE_MAXIMUM, maximumPacketSize = Number.POSITIVE_INFINITY } = properties;
    const opening = { clientId, cleanStart, expirySeconds, will, receiveMaximum, maySubscribe: access.maySubscribe };
    const { session, isPresent } = broker.sessions.open({ ...opening, share, client: this });
    broker.received.open(session, isPresent);
    this.#parts = this.#partsOf({ broker, session, access, share, version, isBridge });
    this.#maximumPacketSize = maximumPacketSize;
    if (keepAliveSeconds > 0) this.#silenceMs = keepAliveSeconds * 1_500;
    this.#write({
      type: "connack",
      sessionPresent: isPresent,
      reason: Reason.success,
      properties: {
        receiveMaximum: broker.limits.unconfirmedMessages,
        topicAliasMaximum: broker.limits.topicAliases,
        maximumPacketSize: broker.limits.packetBytes,
        ...(connect.clientId === "" && { assignedClientIdentifier: given }),
        ...(expirySeconds < wantedSeconds && { sessionExpiryInterval: expirySeconds }),
      },
    });
    for (const packetId of session.outbox.unreleased) this.#write({ type: "pubrel", packetId, reason: Reason.success });
    broker.sessions.begin(session);
  }

  #partsOf(client: Omit<Peer, "write" | "fail" | "onFault">): Parts {
    const write = (packet: Packet) => this.#write(packet);
    const peer = { ...client, write, fail: (error: unknown) => this.#giveUp(error), onFault: this.#options.onFault };
    return { ...peer, publications: new Publications(peer), subscribing: new Subscribing(peer) };
  }

  get #longestSeconds(): number {
    return Math.round(this.#options.broker.limits.sessionDays * 86_400);
  }

  // The following methods send packets to the client.

  publish(delivery: Delivery, packetId: number | undefined, dup: boolean): boolean {
    try {
      const packet = packetOf(delivery, packetId, dup, this.#options.broker.clock);
      const payload = packet.payload.length >= UNCOPIED_BYTES ? packet.payload : undefined;
      const bytes = (payload === undefined ? encodePacket : encodeHead)(packet, this.#version);
      if (bytes.length + (payload?.length ?? 0) > this.#maximumPacketSize)
        throw new Error("it is larger than the client accepts");
      this.#send(bytes, payload);
      this.#options.broker.traffic.messagesOut++;
      return true;
    } catch (error) {
      // Skip the message. Programs can append events that cannot be sent as an MQTT packet to this client, for example
      // because they are too large. Such an event must not block later messages.
      this.#options.onFault(error as Error, `a message to ${shown(delivery.message.topic)} is not sent`);
      return false;
    }
  }

  #write(packet: Packet): void {
    const bytes = encodePacket(packet, this.#version);
    if (bytes.length > this.#maximumPacketSize) this.#close();
    else if (bytes.length > 0) this.#send(bytes);
  }

  #send(bytes: Buffer, payload?: Uint8Array): void {
    const { traffic } = this.#options.broker;
    traffic.packetsOut++;
    traffic.bytesOut += bytes.length + (payload?.length ?? 0);
    this.#output.send(bytes, payload);
  }

  // The following methods end the connection.

  /**
   * Called when the socket has closed. Until then, the connection's memory was charged as part of its slot in the pool
   * `mqttConnections`, and that slot is now released. The connection lives on until its queued packets are handled, so
   * this method charges the memory separately.
   */
  #lingers(): void {
    const { session } = this;
    if (this.#isClosed || session === undefined) return;
    this.#share.count("overhead", CONNECTION_BYTES);
    this.#parts!.publications.socketClosed();
    // Drop a non-persistent session's subscriptions now. The client can receive nothing any more, and its subscriptions
    // would only slow down the handling of the messages that it sent before it left.
    for (const { filter } of session.isLasting ? [] : [...session.subscriptions.values()])
      this.#options.broker.sessions.unsubscribe(session, filter);
  }

  #disconnect(session: Session, { reason, properties }: Disconnect): void {
    const expirySeconds = properties?.sessionExpiryInterval;
    if (expirySeconds !== undefined) {
      if (!session.isLasting && expirySeconds > 0)
        throw new PacketError(Reason.protocolError, "DISCONNECT cannot set a session expiry if CONNECT set none");
      session.expirySeconds = Math.min(expirySeconds, this.#longestSeconds);
    }
    this.#hasSaidGoodbye = reason !== Reason.disconnectWithWill;
    this.#close();
  }

  /** Extends the keep-alive deadline by a time during which the hub itself was stalled. */
  excuse(ms: number): void {
    this.#excusedUntilMs = Math.min(this.#options.broker.clock.nowMs(), this.#silentSinceMs + ms);
  }

  get #silentSinceMs(): number {
    return Math.max(this.#input.silentSinceMs, this.#excusedUntilMs);
  }

  /** Whether the client has been silent for longer than its keep-alive allows. */
  isOverdue(nowMs: number): boolean {
    return !this.#input.isPaused && nowMs - this.#silentSinceMs > this.#silenceMs;
  }

  onFault(fault: Fault): void {
    this.#options.onFault(fault);
  }

  fail(error: unknown): void {
    if (this.#isClosed) return;
    this.#options.onFault(error as Error);
    this.#closeWith(error instanceof PacketError ? error.reason : Reason.unspecified);
  }

  /**
   * Ends the connection because the work for an earlier packet has failed, for example on a full disk. The packets that
   * still wait are dropped, but a DISCONNECT among them cancels the will.
   */
  #giveUp(error: unknown): void {
    try {
      for (const packet of this.#input.rest())
        if (packet.type === "disconnect") {
          this.#hasSaidGoodbye = packet.reason !== Reason.disconnectWithWill;
          break;
        }
    } catch {
      // A malformed packet comes before any DISCONNECT, so the will stays.
    }
    this.fail(error);
  }

  /**
   * Ends the connection, although the client has done nothing wrong. Packets that have already arrived are still
   * handled, until the work limit `REST_WORK` is reached. Packets beyond the limit get no acknowledgement, so the
   * client resends those with QoS 1 and 2. The limit does not apply when the hub shuts down.
   */
  end(reason: number, why?: string): void {
    const publications = this.#parts?.publications;
    let workLeft = reason === Reason.serverShuttingDown ? Number.POSITIVE_INFINITY : REST_WORK;
    let hasSkipped = false;
    try {
      for (const packet of publications ? this.#input.rest() : []) {
        if (workLeft < 0) break;
        workLeft -= this.#share.hasRoom("diskQueue") ? PACKET_WORK : CROWDED_PACKET_WORK;
        if (reason !== Reason.serverShuttingDown && publications!.exceedsCopyWaits(packet)) continue;
        if (packet.type === "publish") workLeft -= publications!.deliveriesFor(packet);
        // After a crash, the hub must look up which QoS 2 messages it has already stored, before it can handle a QoS 2
        // packet. A closing connection cannot wait for that lookup, so skip such a packet. The client gets no answer,
        // and therefore resends the packet. Skip the messages behind a skipped message too, or they would overtake it.
        const needsRecall = publications!.needsRecall(packet);
        hasSkipped ||= needsRecall && packet.type === "publish";
        if (!(packet.type === "publish" ? hasSkipped : needsRecall)) this.#handle(packet);
      }
    } catch (error) {
      this.fail(error);
    }
    if (this.#isClosed) return;
    if (why !== undefined) this.#options.onFault(why);
    this.#closeWith(reason);
  }

  /** Closes the connection, and first sends the reason if the client's MQTT version allows that. */
  #closeWith(reason: number): void {
    const type = this.#parts === undefined ? "connack" : "disconnect";
    if (reason !== unanswered) this.#write({ type, sessionPresent: false, reason: reasonFor(type, reason) });
    this.#close();
  }

  #close(): void {
    if (this.#isClosed) return;
    const { broker, onEnd } = this.#options;
    const { session } = this;
    this.#isClosed = true;
    this.#input.stop();
    this.#output.end();
    this.#parts?.publications.close(CONNECTION_BYTES);
    this.#memory.close();
    onEnd();
    if (session === undefined) return;
    try {
      broker.received.close(session);
      broker.traffic.dropped += session.dropped;
      broker.sessions.close(session, !this.#hasSaidGoodbye);
    } catch (error) {
      // An error in one session must not end the hub.
      this.#options.onFault(error as Error, "its session is not stored");
    }
    // Release the session and the packet handlers now, because their memory no longer counts against any limit.
    // Otherwise they would stay in memory for as long as the socket refers to this connection.
    this.#parts = undefined;
  }
}

const isTooLarge = (error: unknown): boolean => error instanceof PacketError && error.reason === Reason.packetTooLarge;
