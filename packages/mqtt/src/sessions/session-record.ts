/**
 * The stored form of a session: JSON under the client's key in the topic `<topic>.sessions`. A record holds the
 * client's position rather than its missed messages, because those are in the log.
 */
import { createHash } from "node:crypto";
import { type Position, positionFromText } from "@meshwork/log";
import type { Qos, Subscription, Will } from "../packets/packet.js";
import type { Value } from "../topics/stored-values.js";
import { addEvent } from "./delivery.js";

export interface LastWill {
  readonly clientId: string;
  readonly will: Will;
  /** The Unix time of the connection's last sign of life. */
  readonly heardAtMs: number;
}

export interface StoredSubscription extends Subscription {
  readonly identifier?: number | undefined;
  /**
   * A position that lists the events that arrived before the client subscribed. The subscription does not apply to
   * these events. The field is set only if the client subscribed while it still had a backlog of events.
   */
  readonly after?: string | undefined;
  /**
   * Set if the client changed the subscription's QoS while it still had a backlog of events. The events up to the
   * position `until` are delivered with the previous QoS, which is `qos`.
   */
  readonly earlier?: { readonly qos: Subscription["qos"]; readonly until: string } | undefined;
  /** The Unix time at which the client subscribed. Only shared subscriptions have it. */
  readonly sinceMs?: number | undefined;
}

/** An event that was sent but not acknowledged. The records of earlier versions lack the QoS. */
export type SentEvent = readonly [event: string, packetId: number, qos?: Qos];

export interface SessionRecord {
  readonly version: 1;
  /**
   * `<user>/<client id>`, where the user can be empty. The prefix keeps a client from getting another user's messages.
   */
  readonly clientId: string;
  /** How long the session lasts after its connection has ended. */
  readonly expirySeconds: number;
  /** The Unix time at which the connection ended. Undefined while the client is connected. */
  readonly endedAtMs?: number | undefined;
  readonly subscriptions: readonly StoredSubscription[];
  /**
   * The number of separately stored pages of subscriptions (`session-parts.ts`). It is set only if the subscriptions do
   * not all fit into this record.
   */
  readonly pages?: number | undefined;
  /**
   * The total number of subscriptions. It is set only if the subscriptions do not all fit into this record, so that
   * some are stored in separate pages.
   */
  readonly subscriptionCount?: number | undefined;
  /**
   * An unacknowledged QoS 2 message is stored with the session if it cannot be reread from the log
   * (`session-parts.ts`). This field lists the packet ids of those messages.
   */
  readonly shares?: readonly number[] | undefined;
  /**
   * The session's position. It covers the events that have reached the client, and the events that were skipped because
   * the client has not subscribed to them.
   */
  readonly position: string;
  /** The disk on which the session began (`History.disk`). */
  readonly disk?: number | undefined;
  readonly packetIds: readonly SentEvent[];
  /** The QoS 2 packet ids for which the client has sent a PUBREC, but no PUBCOMP. */
  readonly unreleased: readonly number[];
  /** The packet id that was last assigned to an outgoing message. */
  readonly lastPacketId?: number | undefined;
  /**
   * Lists which retained messages the client still has to get. Each entry is either the MQTT topic of an unacknowledged
   * message, or a subscription filter whose retained messages were not all sent.
   */
  readonly retained: readonly string[];
  /**
   * An event number in this node's log. The client has sent a PUBREL for each of its QoS 2 messages that was stored
   * under this number or a lower one. The exceptions are listed in `received`.
   */
  readonly released: number;
  readonly received: readonly (readonly [packetId: number, n: number])[];
  /**
   * Whether the node crashed while the client was connected. The log may then hold QoS 2 messages from the client that
   * this record's field `received` does not list.
   */
  readonly hasCrashed?: boolean | undefined;
  readonly will?: Stored<Will> | undefined;
  /**
   * The Unix time at which the client was last heard before this record was written. It becomes the timestamp of the
   * client's will.
   */
  readonly heardAtMs?: number | undefined;
}

type Content = Pick<Will, "payload" | "properties">;

/** The JSON form of an MQTT message or of a client's last will. The payload is encoded as base64. */
export type Stored<Whole extends Content> = Omit<Whole, "payload"> & { readonly payload: string };

export const toStored = <Whole extends Content>({ payload, ...rest }: Whole): Stored<Whole> => ({
  ...rest,
  payload: Buffer.from(payload).toString("base64"),
});

export function fromStored<Whole extends Content>(stored: Stored<Whole>): Whole {
  const { payload, properties } = stored as Stored<Content>;
  // JSON has turned the Buffer into an object, which `Buffer.from` understands.
  const ofData = properties.correlationData && { correlationData: Buffer.from(properties.correlationData) };
  const content: Content = { properties: { ...properties, ...ofData }, payload: Buffer.from(payload, "base64") };
  return { ...stored, ...content } as Whole;
}

/**
 * The position that all connected sessions have reached. The sessions in `busy` are exempt, and store their own
 * positions.
 */
export interface Checkpoint {
  readonly version: 1;
  readonly position: string;
  readonly busy: readonly string[];
}

export const CHECKPOINT = "checkpoint";

type Written = Pick<Value, "body" | "changedAtMs">;

/**
 * Returns the position that a stored session has reached. Besides each session's own position, the hub stores one
 * common position for its connected clients, the checkpoint. The result includes the checkpoint only if this session's
 * client was connected when the checkpoint was written. A client that connected later may not have received all events
 * in the checkpoint.
 */
export function reachedIn(record: SessionRecord, changedAtMs: number, checkpoint: Written | undefined): Position {
  const reached = positionFromText(record.position);
  const noted = readRecord<Checkpoint>(checkpoint?.body);
  if (record.endedAtMs !== undefined || noted === undefined || checkpoint!.changedAtMs < changedAtMs) return reached;
  if (!noted.busy.includes(recordName(record.clientId))) reached.merge(positionFromText(noted.position));
  return reached;
}

/**
 * Returns a position that lists the events that the hub sent to the client before one unconfirmed message. `packetId`
 * identifies that message.
 */
export function sentBefore({ position, packetIds, lastPacketId = 0 }: SessionRecord, packetId: number): Position {
  const ageOf = (id: number) => (lastPacketId - id) & 0xffff;
  const events = positionFromText(position);
  for (const [eventId, id] of packetIds) if (ageOf(id) > ageOf(packetId)) addEvent(events, eventId);
  return events;
}

/** Hashes a client id for use in a key, because the id can be too long and can contain any character. */
export const recordName = (clientId: string): string => createHash("sha256").update(clientId).digest("hex");

/** Parses a record. Returns undefined if it is damaged, or comes from a later version. */
export function readRecord<T extends { readonly version: 1 }>(body: Uint8Array | undefined): T | undefined {
  if (body === undefined) return undefined;
  try {
    const record = JSON.parse(Buffer.from(body).toString("utf8")) as T;
    return record?.version === 1 ? record : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Like `readRecord`, but also validates the session's fields, because any writer of the topic can store anything there.
 */
export function readSession(body: Uint8Array | undefined): SessionRecord | undefined {
  const record = readRecord<SessionRecord>(body);
  if (record === undefined) return undefined;
  const { clientId, expirySeconds, position, subscriptions, packetIds, unreleased, retained, received, will } = record;
  const lists = [packetIds, unreleased, retained, received, record.shares ?? []];
  const isWhole =
    typeof clientId === "string" &&
    clientId.includes("/") &&
    Number.isFinite(expirySeconds) &&
    lists.every(Array.isArray) &&
    areSubscriptions(subscriptions) &&
    (will === undefined || (typeof will?.topic === "string" && typeof will.payload === "string"));
  return isWhole && isPosition(position) ? record : undefined;
}

export const areSubscriptions = (value: unknown): value is readonly StoredSubscription[] =>
  Array.isArray(value) && value.every(isSubscription);

function isSubscription(subscription: StoredSubscription | null): boolean {
  const { filter, after, earlier } = subscription ?? {};
  return (
    typeof filter === "string" &&
    (after === undefined || isPosition(after)) &&
    (earlier === undefined || isPosition(earlier?.until))
  );
}

export function isPosition(text: string): boolean {
  try {
    positionFromText(text);
    return true;
  } catch {
    return false;
  }
}

export const writeRecord = (record: SessionRecord | Checkpoint): Uint8Array => Buffer.from(JSON.stringify(record));
