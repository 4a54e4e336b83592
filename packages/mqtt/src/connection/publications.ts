/**
 * Passes a client's published messages to the broker (`MessageIntake`), and acknowledges them in order.
 *
 * Each `Connection` owns one instance. `MAX_UNSTORED_BYTES` and the hub's limits on unacknowledged messages and topic
 * aliases bound its memory. At most 65,535 messages with QoS 2 can await their PUBREL, one for each packet id.
 */

import type { MeshError } from "@meshwork/base";
import { checksumOf } from "../broker/received-messages.js";
import { memoryOfWill } from "../broker/wills.js";
import { LimitError, noRoom } from "../limits.js";
import { type Ack, type ClientPacket, PacketError, type Publish, Reason } from "../packets/packet.js";
import { propertiesSize } from "../packets/properties.js";
import { isReserved } from "../retained/system-topics.js";
import type { ReceivedMessage } from "../sessions/session.js";
import { Confirmations } from "./confirmations.js";
import { CopyWaits } from "./copy-waits.js";
import { type Peer, shown } from "./peer.js";
import { PublishPace } from "./publish-pace.js";

const MAX_UNSTORED_BYTES = 4 * 2 ** 20;
/** A message that waits for the disk takes about this much memory besides its payload. */
const MESSAGE_BYTES = 500;
/**
 * The hub allows every client this many unacknowledged messages, even if the configured limit is lower. The reason is
 * that clients before MQTT 5 cannot learn that limit.
 */
const LEAST_UNCONFIRMED = 2_000;
/** The approximate memory for tracking one message that awaits its acknowledgement or its PUBREL. */
const OPEN_BYTES = 200;
const RETRY_MS = 3_000;

const sizeOf = ({ topic, payload, properties }: Publish): number =>
  MESSAGE_BYTES + topic.length + payload.length + 2 * propertiesSize(properties);

export class Publications {
  readonly #peer: Peer;
  readonly #confirmations = new Confirmations((ack) => this.#confirm(ack));
  readonly #aliases = new Map<number, string>();
  /**
   * The QoS 2 messages that the client has sent or resent on this connection. The session may also hold messages from
   * earlier connections.
   */
  readonly #own = new WeakSet<ReceivedMessage>();
  readonly #pace: PublishPace;
  /**
   * Counts the messages that wait for other hubs to confirm a copy. Undefined if this hub does not wait for such
   * confirmations.
   */
  readonly #copyWaits: CopyWaits | undefined;
  /** The PUBCOMPs that wait for the next attempt to store the session, by packet id. */
  readonly #unsaved = new Map<number, () => void>();
  #cancelRetry: (() => void) | undefined;
  #aliasBytes = 0;
  /**
   * The value that `MessageIntake.count` had right after this client's last message. That counter counts the QoS 1
   * and 2 messages that the hub has received from all clients.
   */
  #lastCount = 0;
  #maxUnconfirmed: number;
  #wake: (() => void) | undefined;

  constructor(peer: Peer) {
    this.#peer = peer;
    this.#maxUnconfirmed = Math.max(LEAST_UNCONFIRMED, 2 * peer.broker.limits.unconfirmedMessages);
    this.#pace = new PublishPace(peer.share, peer.broker);
    this.#copyWaits = peer.broker.intake.needsCopies ? new CopyWaits(peer.share) : undefined;
  }

  /**
   * The memory that the client's topic aliases and unfinished messages take. A message is unfinished while it waits for
   * the disk, for the hub's acknowledgement or for the client's PUBREL.
   */
  get bytes(): number {
    const open = this.#confirmations.size + this.#peer.session.received.size + this.#unsaved.size;
    return this.#pace.memoryBytes + OPEN_BYTES * open + this.#aliasBytes;
  }

  /**
   * Lifts the limit of unacknowledged messages after the socket has closed. Otherwise the client's last packets and its
   * will would have to wait until other hubs confirm its earlier messages.
   */
  socketClosed(): void {
    if (this.#copyWaits === undefined) return;
    this.#maxUnconfirmed = Number.POSITIVE_INFINITY;
    this.#wakeIfFree();
  }

  close(connectionBytes: number): void {
    const { outbox, will } = this.#peer.session;
    this.#cancelRetry?.();
    this.#pace.close();
    this.#copyWaits?.close(connectionBytes + outbox.memoryBytes + (will === undefined ? 0 : memoryOfWill(will)));
  }

  /**
   * Whether this packet would exceed a limit of its MQTT user: the number of messages that may wait for other hubs to
   * confirm a copy.
   */
  exceedsCopyWaits(packet: ClientPacket): boolean {
    return packet.type === "publish" && packet.qos > 0 && this.#copyWaits?.hasRoom === false;
  }

  /**
   * Returns undefined if the hub can handle the packet now. Otherwise returns a promise that the caller must await
   * first.
   */
  waitFor(packet: ClientPacket): Promise<unknown> | undefined {
    const { broker, session } = this.#peer;
    if (this.needsRecall(packet)) return broker.received.recall(session);
    // Wait until the messages that the client published earlier have been passed to the existing subscriptions. A new
    // subscription then receives those messages only if they were retained.
    if ((packet.type === "subscribe" || packet.type === "unsubscribe") && !broker.intake.isOffered(this.#lastCount))
      return new Promise<void>((resolve) => broker.intake.afterAll(resolve));
    if (packet.type !== "publish") return undefined;
    if (!this.#isBusy(1)) {
      const room = packet.qos > 0 ? this.#copyWaits?.waitForRoom() : undefined;
      return room ?? this.#pace.waitFor(this.#nameOf(packet), sizeOf(packet));
    }
    return new Promise<void>((resolve) => {
      this.#wake = resolve;
    });
  }

  /** Counts the subscriptions that the message would be offered to. */
  deliveriesFor(packet: Publish): number {
    return this.#peer.broker.dispatcher.deliveriesFor(this.#nameOf(packet), 0);
  }

  #nameOf({ topic, properties }: Publish): string {
    return topic || (this.#aliases.get(properties.topicAlias!) ?? "");
  }

  /**
   * Whether the packet has to wait until the hub has looked up the QoS 2 messages that it stored before a crash. The
   * hub needs them to recognise resent messages. A PUBLISH waits even without the DUP flag, because some clients do not
   * set that flag when they resend.
   */
  needsRecall(packet: ClientPacket): boolean {
    const { mustRecall, received } = this.#peer.session;
    if (packet.type !== "publish" || packet.qos !== 2) return mustRecall && packet.type === "pubrel";
    return mustRecall || received.get(packet.packetId!)?.needsChecksum === true;
  }

  /**
   * Whether the client has used more than the fraction `share` of one of two limits: the limit on bytes that are not
   * stored yet, or the limit on unacknowledged messages.
   */
  #isBusy(share: number): boolean {
    return (
      this.#pace.unstoredBytes > share * MAX_UNSTORED_BYTES || this.#confirmations.size > share * this.#maxUnconfirmed
    );
  }

  #wakeIfFree(): void {
    if (this.#wake === undefined || this.#isBusy(0.5)) return;
    this.#wake();
    this.#wake = undefined;
  }

  publish(publish: Publish): void {
    this.#publish(publish);
    this.#pace.afterMessage();
  }

  #publish(publish: Publish): void {
    const { broker, access } = this.#peer;
    const topic = this.#topicOf(publish);
    const message = topic === publish.topic ? publish : { ...publish, topic };
    broker.traffic.messagesIn++;
    if (message.qos === 2 && this.#answerRepeat(message.packetId!, message)) return;
    const { qos, packetId } = message;
    const confirm = qos === 0 ? undefined : this.#confirmations.begin(qos === 1 ? "puback" : "pubrec", packetId!);
    try {
      if (isReserved(topic) || !access.mayPublish(topic))
        throw new PacketError(Reason.notAuthorized, "the client may not publish there");
      if (message.isTooLarge) throw tooLarge(broker.limits.packetBytes);
      if (qos === 2) this.#checkUnreleased();
      this.#store(message, confirm);
    } catch (error) {
      if (!(error instanceof PacketError)) throw error;
      this.#peer.onFault(error, `a message to ${shown(topic)} is left out`);
      // Before MQTT 5, an acknowledgement cannot carry an error. Report success, or the client would resend the message
      // for ever.
      confirm?.(this.#peer.version === 5 ? error.reason : Reason.success);
    }
  }

  /**
   * Throws if the MQTT user has no room for another QoS 2 packet id that awaits its PUBREL. Such ids are stored with
   * the session.
   */
  #checkUnreleased(): void {
    const { session, share } = this.#peer;
    if (
      session.isLasting &&
      session.received.size > LEAST_UNCONFIRMED / 10 &&
      !share.hasRoom("mqttSessionBytes", OPEN_BYTES)
    )
      throw noRoom(share, "mqttSessionBytes");
  }

  /** Answers a QoS 2 message that the client has resent. Returns false if the message is new. */
  #answerRepeat(packetId: number, { topic, payload }: Publish): boolean {
    const known = this.#peer.session.received.get(packetId);
    // The client may have released a recalled message while its event was damaged, and now reuses the packet id.
    if (known?.checksum !== undefined && known.checksum !== checksumOf(topic, payload)) return false;
    const confirm = known?.n === undefined ? undefined : this.#confirmations.begin("pubrec", packetId);
    if (known?.isRecalled)
      this.#peer.broker.intake.confirmCopies((error) => {
        // If the hub refuses the message, forget its packet id, because the client may reuse that id for another
        // message.
        if (error !== undefined) this.#peer.session.received.delete(packetId);
        confirm!(error === undefined ? Reason.success : Reason.quotaExceeded);
      });
    else if (confirm !== undefined) confirm(Reason.success);
    // The client has resent a message, and the original is still being stored. Queue a PUBREC only if the original
    // arrived on an earlier connection. If it arrived on this connection, a PUBREC is already queued.
    else if (known !== undefined && !this.#own.has(known)) {
      this.#own.add(known);
      known.onEnd = this.#confirmations.begin("pubrec", packetId);
    }
    return known !== undefined;
  }

  #store(message: Publish, confirm: ((reason: number) => void) | undefined): void {
    const { broker, session } = this.#peer;
    const { qos, packetId = 0, topic } = message;
    const bytes = sizeOf(message);
    const entry: ReceivedMessage | undefined = qos === 2 ? { n: undefined } : undefined;
    const onStored = () => {
      this.#pace.count(-bytes);
      session.client.onQueued();
      this.#wakeIfFree();
    };
    const onDone = (error: unknown, n: number) => {
      const reason = error === undefined ? Reason.success : reasonFor(error);
      if (qos > 0) this.#copyWaits?.end();
      if (entry !== undefined) broker.received.ended(session, packetId, entry, error === undefined ? n : undefined);
      entry?.onEnd?.(reason);
      // Delay the PUBACK until the message has been dispatched. A client that publishes and subscribes to the same
      // topic expects to receive the message before the PUBACK.
      if (qos === 1 && error === undefined) broker.dispatcher.feed.afterOwn(n, () => confirm!(reason));
      else confirm?.(reason);
    };
    if (entry !== undefined) this.#own.add(entry);
    if (entry !== undefined) session.received.set(packetId, entry);
    try {
      broker.intake.publish(session.clientId, message, { onStored, onDone });
    } catch (error) {
      if (entry !== undefined) session.received.delete(packetId);
      throw error;
    }
    this.#pace.count(bytes);
    if (qos > 0) this.#copyWaits?.begin();
    this.#lastCount = broker.intake.count;
    session.notePublished(topic);
  }

  #topicOf({ topic, properties: { topicAlias } }: Publish): string {
    if (topicAlias === undefined) return topic;
    if (topicAlias > this.#peer.broker.limits.topicAliases)
      throw new LimitError(Reason.topicAliasInvalid, "the topic alias is too high", "topicAliases");
    if (topic !== "") {
      this.#aliasBytes += 2 * (topic.length - (this.#aliases.get(topicAlias)?.length ?? 0));
      this.#aliases.set(topicAlias, topic);
    }
    const known = this.#aliases.get(topicAlias);
    if (known === undefined) throw new PacketError(Reason.protocolError, "the topic alias is not known");
    return known;
  }

  /**
   * Sends an acknowledgement. Before MQTT 5 it cannot carry an error, so a failure closes the connection, and the
   * client resends.
   */
  #confirm(ack: Ack): void {
    const { version, write, fail } = this.#peer;
    if (ack.reason >= 0x80 && version < 5) fail(new PacketError(ack.reason, "a message cannot be stored"));
    else write(ack);
    this.#wakeIfFree();
  }

  /** Handles a PUBREL. */
  release({ packetId }: Ack): void {
    const { broker, session, write } = this.#peer;
    const known = session.received.get(packetId);
    session.release(packetId);
    // Answer with success even if the session does not have this packet id. In that case the client is repeating its
    // PUBREL because it has missed the first PUBCOMP. Some clients would treat any other reason code as a failed
    // message.
    const complete = () => write({ type: "pubcomp", packetId, reason: Reason.success });
    // Send the PUBCOMP only after the message has been dispatched. A client that subscribes to the topic to which it
    // publishes expects the message before the PUBCOMP.
    const afterOffer = () => (known?.n ? broker.dispatcher.feed.afterOwn(known.n, complete) : complete());
    if (session.isLasting) this.#afterSaving(packetId, afterOffer);
    else afterOffer();
  }

  /**
   * Calls `complete` when the session is stored, which waits while the disk is full. After the PUBCOMP, the client may
   * reuse the packet id. A hub that had not stored the release would take that message for a repeat after a crash.
   */
  #afterSaving(packetId: number, complete: () => void): void {
    const { broker, session } = this.#peer;
    broker.sessions.saved(session).then(complete, (error) => {
      broker.store.warn(error);
      if (session.isClosed) return;
      this.#unsaved.set(packetId, complete);
      this.#cancelRetry ??= broker.clock.inBackground(RETRY_MS, () => {
        this.#cancelRetry = undefined;
        for (const [id, each] of this.#unsaved) this.#afterSaving(id, each);
        this.#unsaved.clear();
      });
    });
  }
}

export const tooLarge = (bytes: number): LimitError =>
  new LimitError(Reason.packetTooLarge, `the packet has more than ${bytes} bytes`, "packetBytes");

/**
 * Returns the reason code for a failed append. The code is "not authorized" if a rule forbids the append or has deleted
 * the topic. For any other failure, it is "quota exceeded".
 */
const reasonFor = (error: unknown): number =>
  ["MESH_E_NOT_ADMITTED", "MESH_E_REFUSED"].includes((error as MeshError).code)
    ? Reason.notAuthorized
    : Reason.quotaExceeded;
