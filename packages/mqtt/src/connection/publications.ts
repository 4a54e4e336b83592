/**
 * Takes what a client publishes to the broker's intake, and confirms it in its order.
 *
 * Owner: a connection. Bounds: `MAX_UNSTORED_BYTES`, the hub's limits of unconfirmed messages and topic aliases, and
 * the 65,535 packet ids of messages with QoS 2 that the client has not released.
 */

import type { MeshError } from "@meshwork/protocol";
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
/** Before MQTT 5, a client does not know how many unconfirmed messages it may have. */
const LEAST_UNCONFIRMED = 2_000;
/** A message that is not confirmed or released takes about this much memory. */
const OPEN_BYTES = 200;

const sizeOf = ({ topic, payload, properties }: Publish): number =>
  MESSAGE_BYTES + topic.length + payload.length + 2 * propertiesSize(properties);

export class Publications {
  readonly #peer: Peer;
  readonly #confirmations = new Confirmations((ack) => this.#confirm(ack));
  readonly #aliases = new Map<number, string>();
  /** These messages with QoS 2 have arrived on this connection. */
  readonly #own = new WeakSet<ReceivedMessage>();
  readonly #pace: PublishPace;
  /** Undefined if the hub needs no copies. */
  readonly #copyWaits: CopyWaits | undefined;
  #aliasBytes = 0;
  /** The intake's count after the client's last message. */
  #lastCount = 0;
  #maxUnconfirmed: number;
  #wake: (() => void) | undefined;

  constructor(peer: Peer) {
    this.#peer = peer;
    this.#maxUnconfirmed = Math.max(LEAST_UNCONFIRMED, 2 * peer.broker.limits.unconfirmedMessages);
    this.#pace = new PublishPace(peer.share, peer.broker);
    this.#copyWaits = peer.broker.intake.needsCopies ? new CopyWaits(peer.share) : undefined;
  }

  /** The memory of the client's messages that are not stored, confirmed or released yet, and of its topic aliases. */
  get bytes(): number {
    const open = this.#confirmations.size + this.#peer.session.received.size;
    return this.#pace.memoryBytes + OPEN_BYTES * open + this.#aliasBytes;
  }

  /** The client can get no confirmation any more, so its last packets and its will do not wait for earlier copies. */
  socketClosed(): void {
    if (this.#copyWaits === undefined) return;
    this.#maxUnconfirmed = Number.POSITIVE_INFINITY;
    this.#wakeIfFree();
  }

  close(connectionBytes: number): void {
    const { outbox, will } = this.#peer.session;
    this.#pace.close();
    this.#copyWaits?.close(connectionBytes + outbox.memoryBytes + (will === undefined ? 0 : memoryOfWill(will)));
  }

  /** Whether the packet needs copies, and too many messages of its user already wait for theirs. */
  exceedsCopyWaits(packet: ClientPacket): boolean {
    return packet.type === "publish" && packet.qos > 0 && this.#copyWaits?.hasRoom === false;
  }

  /** Returns a promise if the packet has to wait. */
  waitFor(packet: ClientPacket): Promise<unknown> | undefined {
    const { broker, session } = this.#peer;
    if (this.needsRecall(packet)) return broker.received.recall(session);
    // A new subscription gets the retained messages that the client has just published, and no earlier other ones.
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

  /** After a crash, the hub first looks up which messages with QoS 2 it has stored. Some clients do not mark a repeat. */
  needsRecall(packet: ClientPacket): boolean {
    return (
      this.#peer.session.mustRecall && (packet.type === "pubrel" || (packet.type === "publish" && packet.qos === 2))
    );
  }

  /** Whether the client has used this share of what it may have on its way to the disk. */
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
    if (message.qos === 2 && this.#answerRepeat(message.packetId!)) return;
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
      // Before MQTT 5, there is no way to say so. Without an answer, the client would send the message for ever.
      confirm?.(this.#peer.version === 5 ? error.reason : Reason.success);
    }
  }

  /** The ids of messages that the client does not release are stored with its session. */
  #checkUnreleased(): void {
    const { session, share } = this.#peer;
    if (
      session.isLasting &&
      session.received.size > LEAST_UNCONFIRMED / 10 &&
      !share.hasRoom("mqttSessionBytes", OPEN_BYTES)
    )
      throw noRoom(share, "mqttSessionBytes");
  }

  /** Returns false if the hub does not know this message with QoS 2 yet. */
  #answerRepeat(packetId: number): boolean {
    const known = this.#peer.session.received.get(packetId);
    const confirm = known?.n === undefined ? undefined : this.#confirmations.begin("pubrec", packetId);
    if (known?.isRecalled)
      this.#peer.broker.intake.confirmCopies((error) => {
        // A refusal frees the packet id for another message.
        if (error !== undefined) this.#peer.session.received.delete(packetId);
        confirm!(error === undefined ? Reason.success : Reason.quotaExceeded);
      });
    else if (confirm !== undefined) confirm(Reason.success);
    // On this connection, the answer to the first message follows anyway.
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
      // Clients expect their own copy of a message before its PUBACK.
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

  /** Before MQTT 5, only the end of the connection can say that a message is not stored. The client then repeats it. */
  #confirm(ack: Ack): void {
    const { version, write, fail } = this.#peer;
    if (ack.reason >= 0x80 && version < 5) fail(new PacketError(ack.reason, "a message cannot be stored"));
    else write(ack);
    this.#wakeIfFree();
  }

  /** Takes a PUBREL. */
  release({ packetId }: Ack): void {
    const { broker, session, write, fail } = this.#peer;
    const known = session.received.get(packetId);
    session.received.delete(packetId);
    session.releasedN = Math.max(session.releasedN, known?.n ?? 0);
    // An unknown id is answered with success too. The client has missed the first answer, and some clients take another
    // reason for an error of the message.
    const complete = () => write({ type: "pubcomp", packetId, reason: Reason.success });
    // Clients expect their own copy of a message before its PUBCOMP.
    const afterOffer = () => (known?.n ? broker.dispatcher.feed.afterOwn(known.n, complete) : complete());
    if (session.isLasting && known !== undefined) broker.sessions.saved(session).then(afterOffer, fail);
    else afterOffer();
  }
}

export const tooLarge = (bytes: number): LimitError =>
  new LimitError(Reason.packetTooLarge, `the packet has more than ${bytes} bytes`, "packetBytes");

/** A rule can forbid the hub to append, or delete its topic. Every other failure is a lack of room. */
const reasonFor = (error: unknown): number =>
  ["MESH_E_NOT_ADMITTED", "MESH_E_REFUSED"].includes((error as MeshError).code)
    ? Reason.notAuthorized
    : Reason.quotaExceeded;
