/**
 * Converts between MQTT messages and the events of a kept topic. The topic name is the event's key, and the payload is
 * its body. Fields that only MQTT needs are stored as JSON in the header `mqtt`. User properties and the content type
 * become headers that programs can read.
 */
import type { HostClock } from "@meshwork/events";
import { EVENT_LIMITS, isKey, PRODUCT_HEADER } from "@meshwork/protocol";
import { isTopicName } from "../packets/filters.js";
import { PacketError, type Properties, type Publish, type Qos, Reason } from "../packets/packet.js";

const MQTT_HEADER = PRODUCT_HEADER.mqtt;
const CONTENT_TYPE = "content-type";
/**
 * When a large message is split, each part has `PART_HEADER`, and the final event has `HEAD_HEADER`
 * (`large-events.ts`).
 */
export const PART_HEADER = PRODUCT_HEADER.mqttPart;
export const HEAD_HEADER = PRODUCT_HEADER.mqttHead;
/** MQTT clients do not get these headers as user properties. */
const OWN_HEADERS = new Set([MQTT_HEADER, CONTENT_TYPE, PART_HEADER, HEAD_HEADER, "traceparent", "tracestate"]);
/**
 * Matches the user property names that can be stored as event headers. Headers are an object, in which numeric keys
 * would be reordered and `__proto__` would lose its value.
 */
const IS_NAME = /^(?!\d+$|__proto__$)[\x21-\x7e]{1,256}$/;

export interface Message {
  readonly topic: string;
  readonly payload: Uint8Array;
  readonly qos: Qos;
  readonly retain: boolean;
  readonly expiresAtMs: number | undefined;
  /** The client that has sent the message, as `<user>/<client id>`. */
  readonly sender: string | undefined;
  readonly properties: Properties;
  /**
   * The time at which the hub last heard from the client. It is set only for a retained will, which counts as published
   * at that time (`RetainedMessages.begin`). Hubs use this time to decide whether another retained message has replaced
   * the will. The event's `changedAtMs` has the same value, but the jobs of a shared subscription do not carry that
   * field.
   */
  readonly datedMs?: number | undefined;
}

/**
 * The JSON in the header `mqtt`. It has these fields:
 *
 * - `s`: the sender
 * - `e`: the expiry time, for shared subscriptions
 * - `q`: the QoS
 * - `r`: the retain flag
 * - `n`: the packet id of a QoS 2 message
 * - `f`: the payload format
 * - `p`: the user properties
 * - `c`: the correlation data
 * - `t`: the response topic
 * - `d`: the timestamp of a retained will (`Message.datedMs`)
 */
interface Marks {
  readonly s?: string;
  readonly e?: number;
  readonly q?: Qos;
  readonly r?: 1;
  readonly n?: number;
  readonly f?: number;
  readonly p?: Properties["userProperties"];
  readonly c?: string;
  readonly t?: string;
  readonly d?: number;
}

export interface EventParts {
  readonly key: string;
  readonly body: Uint8Array;
  readonly headers: Readonly<Record<string, string>>;
  readonly expiresAtMs: number | undefined;
}

const plainMarks = (
  sender: string,
  { qos, retain, packetId }: Pick<Publish, "qos" | "retain" | "packetId">,
  expiresAtMs: number | undefined,
): Marks => ({
  s: sender,
  ...(expiresAtMs !== undefined && { e: expiresAtMs }),
  q: qos,
  ...(retain && { r: 1 }),
  ...(qos === 2 && packetId !== undefined && { n: packetId }),
});

/**
 * Builds the header `mqtt` for a message that has no properties. It writes the JSON directly, to avoid allocating an
 * object for each message.
 */
function plainText(
  sender: string,
  { qos, retain, packetId }: Pick<Publish, "qos" | "retain" | "packetId">,
  expiresAtMs: number | undefined,
): string {
  const expiry = expiresAtMs === undefined ? "" : `,"e":${expiresAtMs}`;
  const id = qos === 2 && packetId !== undefined ? `,"n":${packetId}` : "";
  return `{"s":${JSON.stringify(sender)}${expiry},"q":${qos}${retain ? ',"r":1' : ""}${id}}`;
}

/**
 * Converts an MQTT message into an event. Throws a PacketError if the message exceeds the limits of an event. `lifeMs`
 * is the longest lifetime that `--mqtt-expire` allows for the message.
 */
export function eventOf(
  sender: string,
  publish: Pick<Publish, "topic" | "payload" | "qos" | "retain" | "packetId" | "properties">,
  lifeMs: number,
  clock: HostClock,
): EventParts {
  const { topic, payload, properties } = publish;
  if (!isKey(topic)) throw new PacketError(Reason.topicNameInvalid, "a topic name has at most 1,024 bytes");
  if (properties === NO_PROPERTIES || Object.keys(properties).length === 0) {
    const expiresAtMs = expiryOf(lifeMs, clock);
    const headers = { [MQTT_HEADER]: plainText(sender, publish, expiresAtMs) };
    return { key: topic, body: payload, headers, expiresAtMs };
  }
  const { messageExpiryInterval = Number.POSITIVE_INFINITY, contentType, userProperties = [] } = properties;
  const { payloadFormatIndicator, correlationData, responseTopic } = properties;
  const hasPlainNames =
    userProperties.every(([name]) => IS_NAME.test(name) && !OWN_HEADERS.has(name.toLowerCase())) &&
    new Set(userProperties.map(([name]) => name)).size === userProperties.length;
  const expiresAtMs = expiryOf(Math.min(lifeMs, messageExpiryInterval * 1_000), clock);
  const marks: Marks = {
    ...plainMarks(sender, publish, expiresAtMs),
    ...(payloadFormatIndicator !== undefined && { f: payloadFormatIndicator }),
    ...(!hasPlainNames && { p: userProperties }),
    ...(correlationData !== undefined && { c: Buffer.from(correlationData).toString("base64") }),
    ...(responseTopic !== undefined && { t: responseTopic }),
  };
  const headers = {
    [MQTT_HEADER]: JSON.stringify(marks),
    ...(contentType !== undefined && { [CONTENT_TYPE]: contentType }),
    ...(hasPlainNames && Object.fromEntries(userProperties)),
  };
  const values = Object.values(headers);
  if (
    values.length >= EVENT_LIMITS.headers ||
    values.some((value) => Buffer.byteLength(value) > EVENT_LIMITS.headerBytes)
  )
    throw new PacketError(
      Reason.implementationSpecific,
      "a message has at most 60 user properties, and 8,000 bytes in each property",
    );
  return { key: topic, body: payload, headers, expiresAtMs };
}

export function withDate(event: EventParts, datedMs: number): EventParts {
  const marks: Marks = { ...marksIn(event.headers[MQTT_HEADER]), d: datedMs };
  return { ...event, headers: { ...event.headers, [MQTT_HEADER]: JSON.stringify(marks) } };
}

const expiryOf = (lifeMs: number, clock: HostClock): number | undefined =>
  lifeMs === Number.POSITIVE_INFINITY ? undefined : clock.wallMs() + lifeMs;

export interface KeyedEvent {
  readonly key: string | undefined;
  readonly body: Uint8Array;
  readonly headers: Readonly<Record<string, string>>;
  readonly expiresAtMs: number | undefined;
}

/**
 * Converts an event into an MQTT message, or returns undefined if the event's key is not a valid MQTT topic name. An
 * event that a program has appended without MQTT gets QoS 1.
 */
export function messageOf({ key, body, headers, expiresAtMs }: KeyedEvent): Message | undefined {
  if (key === undefined || !isTopicName(key)) return undefined;
  const marks = marksIn(headers[MQTT_HEADER]);
  return {
    topic: key,
    payload: body,
    qos: marks.q ?? 1,
    retain: marks.r === 1,
    expiresAtMs: expiresAtMs ?? marks.e,
    sender: marks.s,
    properties: propertiesOf(marks, headers),
    datedMs: marks.d,
  };
}

/**
 * Whether a string may be sent to a client, which requires that it contains no U+0000. A client disconnects when it
 * receives that character, and would be sent the same message again after each reconnect.
 */
const isText = (text: string | undefined): boolean => text?.includes("\0") === false;

const NO_PROPERTIES: Properties = Object.freeze({});

/** Whether there is a header besides `mqtt`. This runs for every message, so it builds no list of keys. */
function hasOthers(headers: Readonly<Record<string, string>>): boolean {
  for (const name in headers) if (name !== MQTT_HEADER) return true;
  return false;
}

function propertiesOf({ f, p, c, t }: Marks, headers: Readonly<Record<string, string>>): Properties {
  if (f === undefined && c === undefined && t === undefined && p === undefined && !hasOthers(headers))
    return NO_PROPERTIES;
  const contentType = isText(headers[CONTENT_TYPE]) ? headers[CONTENT_TYPE] : undefined;
  const others = (p ?? Object.entries(headers)).filter(
    ([name, value]) => (p !== undefined || !OWN_HEADERS.has(name)) && isText(name) && isText(value),
  );
  return {
    ...(f !== undefined && { payloadFormatIndicator: f }),
    ...(contentType !== undefined && { contentType }),
    ...(t !== undefined && { responseTopic: t }),
    ...(c !== undefined && { correlationData: Buffer.from(c, "base64") }),
    ...(others.length > 0 && { userProperties: others }),
  };
}

export const isRetained = (headers: Readonly<Record<string, string>>): boolean => marksIn(headers[MQTT_HEADER]).r === 1;

/** Returns the sender of a message. For a message with QoS 2, it also returns the packet id. */
export function senderOf(headers: Readonly<Record<string, string>> | undefined): {
  sender?: string;
  packetId?: number;
} {
  const { s, n } = marksIn(headers?.[MQTT_HEADER]);
  return { ...(s !== undefined && { sender: s }), ...(n !== undefined && { packetId: n }) };
}

/**
 * Caches the most recently parsed `mqtt` header, because consecutive messages from one client usually have the same
 * header.
 */
let last: { readonly text: string | undefined; readonly marks: Marks } = { text: undefined, marks: {} };

function marksIn(text: string | undefined): Marks {
  if (text !== last.text) last = { text, marks: parseMarks(text) };
  return last.marks;
}

/**
 * Parses the header `mqtt`, and drops invalid fields. Earlier versions of meshwork let programs write anything into
 * this header.
 */
function parseMarks(text: string | undefined): Marks {
  if (text === undefined) return {};
  try {
    const { s, e, q, r, n, f, p, c, t, d } = JSON.parse(text) as Record<string, unknown>;
    // Assign the fields one by one. This runs for every message, and spreads would take longer than parsing the JSON.
    const marks: { -readonly [Name in keyof Marks]: Marks[Name] } = {};
    if (typeof s === "string") marks.s = s;
    if (typeof e === "number") marks.e = e;
    if (q === 0 || q === 1 || q === 2) marks.q = q;
    if (r === 1) marks.r = r;
    if (typeof n === "number") marks.n = n;
    if (typeof d === "number") marks.d = d;
    if (f === 0 || f === 1) marks.f = f;
    if (isPairs(p)) marks.p = p;
    if (typeof c === "string") marks.c = c;
    if (typeof t === "string" && isTopicName(t)) marks.t = t;
    return marks;
  } catch {
    return {};
  }
}

const isPairs = (value: unknown): value is (readonly [string, string])[] =>
  Array.isArray(value) &&
  value.every((pair) => Array.isArray(pair) && pair.length === 2 && pair.every((text) => typeof text === "string"));

/** Returns the QoS with which the message in an event with these headers was published. */
export const qosIn = (headers: KeyedEvent["headers"]): Message["qos"] => marksIn(headers[MQTT_HEADER]).q ?? 1;
