/**
 * Normalises the packets that a client has received, so that comparisons do not depend on the broker's packet ids or on
 * the clock.
 */
import { createHash } from "node:crypto";
import type { IPublishPacket, Packet } from "mqtt-packet";
import { EXPIRY_UNIT_SECONDS } from "./random-messages.js";
import { reasonCodesOf } from "./reason-codes.js";

export interface Received {
  readonly topic: string;
  /**
   * A summary of the payload, made of the test message's name, its length and its hash. It is an empty string for an
   * empty payload.
   */
  readonly payload: string;
  readonly qos: number;
  readonly retain: boolean;
  readonly identifiers: readonly number[];
  readonly properties: string;
}

/**
 * The packets that one client has received. Answers (such as SUBACK) and messages are stored separately, because the
 * standard defines no order between the two.
 */
export interface Inbox {
  readonly messages: Received[];
  readonly answers: string[];
}

export function receivedOf({ topic, payload, qos, retain, properties = {} }: IPublishPacket): Received {
  const { subscriptionIdentifier = [], messageExpiryInterval, correlationData, ...others } = properties;
  const comparable = Object.entries({
    ...others,
    correlationData: correlationData?.toString("hex"),
    expiry: messageExpiryInterval && Math.ceil(messageExpiryInterval / EXPIRY_UNIT_SECONDS) * EXPIRY_UNIT_SECONDS,
  }).filter(([, value]) => value !== undefined);
  return {
    topic,
    payload: payload.length === 0 ? "" : digestOf(payload as Buffer),
    qos,
    retain,
    identifiers: [subscriptionIdentifier].flat(),
    properties: comparable
      .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
      .sort()
      .join(" "),
  };
}

function digestOf(payload: Buffer): string {
  const [name] = payload.toString("latin1", 0, 8).split(".");
  return `${name}:${payload.length}:${createHash("sha1").update(payload).digest("hex").slice(0, 6)}`;
}

export function printMessage({ topic, payload, qos, retain, identifiers, properties }: Received): string {
  const ids = identifiers.length > 0 && `identifiers=${identifiers.toSorted((a, b) => a - b)}`;
  return [topic, payload || "(empty)", `qos=${qos}`, retain && "retain", ids, properties].filter(Boolean).join(" ");
}

export function printAnswer(packet: Packet): string {
  const id = packet.messageId === undefined ? [] : [`#${packet.messageId}`];
  const codes = reasonCodesOf(packet).map((code) => `0x${code.toString(16)}`);
  const session = packet.cmd === "connack" && packet.sessionPresent ? ["session present"] : [];
  return [packet.cmd, ...id, ...codes, ...session].join(" ");
}
