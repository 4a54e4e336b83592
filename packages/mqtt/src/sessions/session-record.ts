/**
 * What a node remembers of a client that may come back: the value of the client's key in the topic `<topic>.sessions`, as JSON. The events that the client has
 * missed are in the log, so a record says only how far the client is.
 */
import { createHash } from "node:crypto";
import { type Position, positionFromText } from "@meshwork/log";
import type { Subscription, Will } from "../packets/packet.js";
import type { Value } from "../topics/stored-values.js";
import { addEvent } from "./delivery.js";

export interface StoredSubscription extends Subscription {
  readonly identifier?: number | undefined;
  /** For a client that has not read everything yet: events up to here came before the subscription. */
  readonly after?: string | undefined;
  /** The client has changed the QoS before it had read everything. The events up to `until` keep this QoS. */
  readonly earlier?: { readonly qos: Subscription["qos"]; readonly until: string } | undefined;
  /** For a shared subscription: the Unix time at which the client has subscribed. */
  readonly sinceMs?: number | undefined;
}

export interface SessionRecord {
  readonly version: 1;
  /** `<user>/<client id>`, without a user name `/<client id>`: a client must not get the messages of another user. */
  readonly clientId: string;
  /** After the end of the connection. */
  readonly expirySeconds: number;
  /** Undefined while the client is connected. */
  readonly endedAtMs?: number | undefined;
  readonly subscriptions: readonly StoredSubscription[];
  /** The number of further pages of subscriptions (`session-parts.ts`). */
  readonly pages?: number | undefined;
  /** The number of subscriptions in all pages, if there are further pages. */
  readonly subscriptionCount?: number | undefined;
  /** The packet ids of the messages that are pinned to this client (`session-parts.ts`). */
  readonly shares?: readonly number[] | undefined;
  /** Everything up to here has reached the client, or is not for it. */
  readonly position: string;
  /** Events that the client may have got, and with which packet ids. */
  readonly packetIds: readonly (readonly [event: string, packetId: number])[];
  /** Packet ids of QoS 2 that the client has received and not released. */
  readonly unreleased: readonly number[];
  /** The last one that a message has got. */
  readonly lastPacketId?: number | undefined;
  /** Topics of retained messages that the client has not confirmed, and filters of which it lacks some. */
  readonly retained: readonly string[];
  /** Messages with QoS 2 from the client: up to this event of this node, all are released, but for these packet ids. */
  readonly released: number;
  readonly received: readonly (readonly [packetId: number, n: number])[];
  /** The node has crashed while the client was connected, so it may have received more. */
  readonly hasCrashed?: boolean | undefined;
  readonly will?: Stored<Will> | undefined;
  /** The Unix time of the client's last sign of life, as far as it was stored. It dates the will. */
  readonly heardAtMs?: number | undefined;
}

type Content = Pick<Will, "payload" | "properties">;

/** A will or a message as JSON. Its payload is base64. */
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

/** How far the sessions of connected clients are, but for the busy ones, whose records say it themselves. */
export interface Checkpoint {
  readonly version: 1;
  readonly position: string;
  readonly busy: readonly string[];
}

export const CHECKPOINT = "checkpoint";

type Written = Pick<Value, "body" | "changedAtMs">;

/**
 * How far the client of a stored record is. The checkpoint counts only for clients that were connected when it was written. A client that has come later may
 * still lack what it has missed.
 */
export function reachedIn(record: SessionRecord, changedAtMs: number, checkpoint: Written | undefined): Position {
  const reached = positionFromText(record.position);
  const noted = readRecord<Checkpoint>(checkpoint?.body);
  if (record.endedAtMs !== undefined || noted === undefined || checkpoint!.changedAtMs < changedAtMs) return reached;
  if (!noted.busy.includes(recordName(record.clientId))) reached.merge(positionFromText(noted.position));
  return reached;
}

/** Returns the events that the client was sent before the unconfirmed message with this packet id. */
export function sentBefore({ position, packetIds, lastPacketId = 0 }: SessionRecord, packetId: number): Position {
  const ageOf = (id: number) => (lastPacketId - id) & 0xffff;
  const events = positionFromText(position);
  for (const [eventId, id] of packetIds) if (ageOf(id) > ageOf(packetId)) addEvent(events, eventId);
  return events;
}

/** A client id can be longer than a key, and can contain anything. */
export const recordName = (clientId: string): string => createHash("sha256").update(clientId).digest("hex");

/** Undefined if it is damaged, or from a later version. */
export function readRecord<T extends { readonly version: 1 }>(body: Uint8Array | undefined): T | undefined {
  if (body === undefined) return undefined;
  try {
    const record = JSON.parse(Buffer.from(body).toString("utf8")) as T;
    return record?.version === 1 ? record : undefined;
  } catch {
    return undefined;
  }
}

/** Undefined also if a part is missing: a program with the right to append to the topic can write anything there. */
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
