/**
 * Lists all differences between a hub and Mosquitto that the test accepts. Each entry cites the statement of MQTT 5.0
 * that permits the hub's behaviour. The script generator and the comparison use these definitions. If a difference is a
 * bug in the hub, fix the hub instead of adding an entry.
 */
import type { QoS } from "mqtt-packet";
import type { Received } from "./inbox.js";
import type { Message, Step } from "./script.js";

// In the following five cases, the MQTT standard lets the broker choose its behaviour.

/**
 * 1. The hub sends a message once if several subscriptions of a client match. Mosquitto sends a copy for each.
 * [MQTT-3.3.4-2]: the server delivers with the highest QoS of all matching subscriptions, and may send further copies.
 * [MQTT-3.3.4-4]: a single copy carries the identifiers of all matching subscriptions.
 *
 * The standard does not define the retain flag of a single copy if the subscriptions differ in the option Retain As
 * Published. The test scripts therefore give all subscriptions of a client the same value for that option.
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
 * Whether a test script may give a subscription an identifier. It may not if the subscription has QoS 0 and its session
 * can be persistent, because the two brokers would then differ. Mosquitto sends one copy of a message per subscription,
 * and drops QoS 0 copies while a client is offline, so that subscription's identifier would never arrive. The hub sends
 * a single copy with all identifiers, so the identifier would arrive.
 */
export const mayHaveIdentifier = (levels: readonly QoS[], mayLast: boolean): boolean => !mayLast || !levels.includes(0);

/**
 * 2. The hub delivers all messages to a client in one sequence, whatever their QoS and whether they are retained.
 * Mosquitto lets QoS 0 messages overtake messages that wait for a slow client. [MQTT-4.6.0-6]: order is required only
 * for the same topic and QoS.
 *
 * When a test script runs against Mosquitto, its steps that slow a client down are therefore skipped. A slow client of
 * the hub must receive the same sequence as a fast client of Mosquitto.
 */
export function stepForMosquitto(step: Step): Step | undefined {
  if (step.do === "hold acknowledgements" || step.do === "stop reading" || step.do === "resume") return undefined;
  return step.do === "connect" ? { ...step, receiveMaximum: undefined } : step;
}

/**
 * 3. The hub forwards a message with QoS 2 when PUBLISH arrives. Mosquitto forwards it only when PUBREL arrives.
 * [MQTT-4.3.3-8]: the broker takes responsibility for the message when it sends PUBREC. The standard does not say when
 * the broker must forward the message.
 *
 * At Mosquitto, a later message could thus overtake a message with QoS 2. To prevent that, the test's clients of
 * Mosquitto finish the QoS 2 handshake before they publish again.
 */
export const mosquittoMustComplete = ({ qos }: Message): boolean => qos === 2;
export const QOS_BEFORE_CLOSING: readonly QoS[] = [0, 1];

/**
 * 4. In a shared subscription, the hub prefers connected clients. If all clients are offline but have persistent
 * sessions, the hub keeps messages of every QoS, while Mosquitto drops QoS 0. Section 4.8.2: the server is free to
 * choose the session for each message.
 *
 * The test therefore ignores which client got a message. Once all clients of the subscription are connected, it
 * compares what they have received in total from each broker. While the clients are offline, the test publishes only
 * with the QoS levels below.
 */
export const QOS_FOR_ABSENT_MEMBERS: readonly QoS[] = [1, 2];

/**
 * 5. A new subscription may receive its retained messages in any order. [MQTT-3.3.1-9] requires the server to send the
 * matching retained messages, but does not specify an order.
 */
export const hasOpenOrder = (step: Step): boolean => step.do === "subscribe" || step.do === "compare group";

// In the following cases, Mosquitto 2.0.11 violates the MQTT standard, so the hub is not expected to match it.

/**
 * 6. [MQTT-3.1.4-3]: if a new connection uses the same client id, the old connection gets DISCONNECT with the reason
 * code 0x8E. Mosquitto only closes the old connection.
 */
export const TAKEN_OVER = "disconnect 0x8e";

/**
 * 7. [MQTT-3.1.2-8]: a will is published when its delay has passed or the session ends. Mosquitto loses the will in two
 * cases:
 * - The will has no delay, and a new connection takes over and resumes the session.
 * - The will has a delay, and a clean start ends the session.
 */
export function mosquittoLosesWill(will: Message, isLasting: boolean, cleanStart: boolean): boolean {
  const isResumed = isLasting && !cleanStart;
  return will.properties?.willDelayInterval === undefined ? isResumed : !isResumed;
}

/**
 * 8. [MQTT-3.8.4-3]: a subscription replaces an earlier one with the same filter. Mosquitto wrongly keeps the earlier
 * subscription's No Local option. If a test client uses No Local, it therefore always sets the option for the filters
 * below, and never for others. Subscribing again then never changes the option.
 */
export const NO_LOCAL_FILTERS: readonly string[] = ["a/#", "+/x", "b"];

/** 9. Section 4.8.2: a new shared subscription gets no retained messages. Mosquitto sends them. */
export function dropRetainedForGroup(messages: Received[], countBeforeJoining: number): void {
  messages.length = countBeforeJoining;
}
