/** A message on its way to a client. */

import type { HostClock } from "@meshwork/events";
import { type Position, writerOf } from "@meshwork/log";
import type { Publish, Qos, Subscription } from "../packets/packet.js";
import { propertiesSize } from "../packets/properties.js";
import type { Message } from "../topics/message.js";

export interface Delivery {
  readonly message: Message;
  readonly qos: Qos;
  readonly retain: boolean;
  /** The identifiers of the subscriptions that match. */
  readonly identifiers: readonly number[] | undefined;
  /**
   * The id of the message's event. It is set only if the message can be resent from the log when the client does not
   * acknowledge it.
   */
  readonly eventId: string | undefined;
  /** The packet id with which an earlier connection has already sent the message, if any. */
  readonly packetId?: number;
  /** Set if the message is delivered through a shared subscription. */
  readonly share?: Share;
}

export interface Share {
  /**
   * Called once, when the delivery ends. If `isDone` is false, the message goes back to the shared subscription's
   * group, and another client may get it.
   */
  readonly onEnd?: (isDone: boolean) => void;
}

/** A delivery takes about this much memory besides its payload and its topic. */
const FIXED_BYTES = 200;

/** The largest expiry interval, which MQTT encodes in 32 bits. */
const MAX_SECONDS = 2 ** 32 - 1;

export const bytesOf = ({ message }: Delivery): number =>
  FIXED_BYTES + message.payload.length + message.topic.length + propertiesSize(message.properties);

/** `isStored` is true for a retained message that a client gets because it has just subscribed. */
export function deliveryOf(
  message: Message,
  subscriptions: readonly (Subscription & { readonly identifier?: number | undefined })[],
  eventId: string | undefined,
  isStored = false,
): Delivery {
  let qos = 0;
  let retain = isStored;
  let identifiers: number[] | undefined;
  for (const subscription of subscriptions) {
    qos = Math.max(qos, Math.min(subscription.qos, message.qos));
    retain ||= subscription.retainAsPublished && message.retain;
    if (subscription.identifier === undefined) continue;
    identifiers ??= [];
    identifiers.push(subscription.identifier);
  }
  return { message, qos: qos as Qos, retain, identifiers, eventId: qos === 0 ? undefined : eventId };
}

export function packetOf(
  { message, qos, retain, identifiers }: Delivery,
  packetId: number | undefined,
  dup: boolean,
  clock: HostClock,
): Publish {
  const { topic, payload, expiresAtMs } = message;
  let { properties } = message;
  if (identifiers !== undefined) properties = { ...properties, subscriptionIdentifiers: identifiers };
  if (expiresAtMs !== undefined) {
    const leftSeconds = Math.ceil(Math.max(0, expiresAtMs - clock.wallMs()) / 1_000);
    properties = { ...properties, messageExpiryInterval: Math.min(MAX_SECONDS, leftSeconds) };
  }
  return { type: "publish", topic, payload, qos, retain, dup, packetId, properties };
}

/** Converts an event id into the arguments for `Position.add` and `Position.remove`. */
function rangeOf(eventId: string): [writer: string, incarnation: string, first: number, last: number] {
  const [node = "", incarnation = "", n] = eventId.split("/");
  return [writerOf(node), incarnation, Number(n), Number(n)];
}

export function addEvent(position: Position, eventId: string): void {
  position.add(...rangeOf(eventId));
}

export function removeEvent(position: Position, eventId: string): void {
  position.remove(...rangeOf(eventId));
}

export function hasEvent(position: Position, eventId: string): boolean {
  return position.missing(...rangeOf(eventId)).length === 0;
}
