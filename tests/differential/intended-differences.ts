/**
 * All differences between a hub and Mosquitto that the test accepts, with the sentences of MQTT 5.0 that decide them.
 * The generator and the comparison follow this file. A fault of the hub never belongs here.
 */
import type { QoS } from "mqtt-packet";
import type { Received } from "./inbox.js";
import type { Message, Step } from "./script.js";

// The standard leaves these five choices to the broker.

/**
 * 1. The hub sends a message once if several subscriptions of a client match. Mosquitto sends a copy for each.
 * [MQTT-3.3.4-2]: the server delivers with the highest QoS of all matching subscriptions, and may send further copies.
 * [MQTT-3.3.4-4]: a single copy carries the identifiers of all matching subscriptions.
 *
 * The retain flag of a single copy is open, so all subscriptions of a client agree on Retain As Published.
 */
export function mergeCopies(messages: readonly Received[]): Received[] {
  const merged = new Map<string, Received>();
  for (const copy of messages) {
    const key = `${copy.topic} ${copy.payload}`;
    const { qos = 0, identifiers = [] } = merged.get(key) ?? {};
    merged.set(key, { ...copy, qos: Math.max(qos, copy.qos), identifiers: [...identifiers, ...copy.identifiers] });
  }
  return [...merged.values()];
}

/**
 * Returns whether a subscription may have an identifier. Mosquitto keeps no copy with QoS 0 for an absent client, so
 * the merged message would lack that copy's identifier.
 */
export const mayHaveIdentifier = (levels: readonly QoS[], mayLast: boolean): boolean => !mayLast || !levels.includes(0);

/**
 * 2. The hub keeps one order for each client, across QoS levels and retained messages. Mosquitto lets QoS 0 overtake
 * messages that wait for a slow client. [MQTT-4.6.0-6]: order is required only for the same topic and QoS.
 *
 * Clients are therefore slow only at the hub. They must get there what prompt clients get from Mosquitto.
 */
export function stepForMosquitto(step: Step): Step | undefined {
  if (step.do === "hold acknowledgements" || step.do === "stop reading" || step.do === "resume") return undefined;
  return step.do === "connect" ? { ...step, receiveMaximum: undefined } : step;
}

/**
 * 3. The hub passes a message with QoS 2 on at PUBLISH, and Mosquitto at PUBREL.
 * [MQTT-4.3.3-8]: the receiver owns the message when it sends PUBREC. No sentence says when it passes the message on.
 *
 * A client of Mosquitto therefore completes such a message before it writes the next one.
 */
export const mosquittoMustComplete = ({ qos }: Message): boolean => qos === 2;
export const QOS_BEFORE_CLOSING: readonly QoS[] = [0, 1];

/**
 * 4. The hub prefers the connected members of a shared subscription, and keeps messages of every QoS while all lasting
 * members are away. Section 4.8.2: the server is free to choose the session for each message.
 *
 * The test compares the union over the group, while all members are connected. Mosquitto drops QoS 0 for absent members.
 */
export const QOS_FOR_ABSENT_MEMBERS: readonly QoS[] = [1, 2];

/**
 * 5. The retained messages of a subscription come in any order.
 * [MQTT-3.3.1-9]: the server sends the retained messages that match. The sentence names no order.
 */
export const hasOpenOrder = (step: Step): boolean => step.do === "subscribe" || step.do === "compare group";

// Mosquitto 2.0.11 breaks the standard in these cases, so it cannot be the reference for them.

/** 6. [MQTT-3.1.4-3]: a connection that is taken over gets DISCONNECT with 0x8E. Mosquitto only closes it. */
export const TAKEN_OVER = "disconnect 0x8e";

/**
 * 7. [MQTT-3.1.2-8]: a will is published when its delay has passed or the session ends. Mosquitto drops a will without
 * delay if a takeover resumes the session, and a will with delay if a clean start ends the session.
 */
export function mosquittoLosesWill(will: Message, isLasting: boolean, cleanStart: boolean): boolean {
  const isResumed = isLasting && !cleanStart;
  return will.properties?.willDelayInterval === undefined ? isResumed : !isResumed;
}

/**
 * 8. [MQTT-3.8.4-3]: a subscription replaces an earlier one with the same filter. Mosquitto keeps the earlier No Local.
 * A client therefore sets No Local for a fixed choice of filters.
 */
export const NO_LOCAL_FILTERS: readonly string[] = ["a/#", "+/x", "b"];

/** 9. Section 4.8.2: a new shared subscription gets no retained messages. Mosquitto sends them. */
export function dropRetainedForGroup(messages: Received[], countBeforeJoining: number): void {
  messages.length = countBeforeJoining;
}
