/** The properties of MQTT 5 (section 2.2.2). */

import { type FieldReader, textSize, variableSize, writeText, writeVariable } from "./fields.js";
import { isTopicName } from "./filters.js";
import { type Packet, PacketError, type Properties, Reason } from "./packet.js";

/** A `flag` is a byte of 0 or 1. The `positive` kinds exclude 0. */
type Kind =
  | "flag"
  | "uint16"
  | "positive uint16"
  | "uint32"
  | "positive uint32"
  | "positive variable"
  | "text"
  | "topic"
  | "data"
  | "pair";
/** Where a property can occur. A will has its own properties, separate from those of its CONNECT. */
type Place = Packet["type"] | "will";
type Value = number | string | Uint8Array | readonly [string, string];

interface Property {
  readonly id: number;
  readonly name: keyof Properties;
  readonly kind: Kind;
  readonly places: readonly Place[];
}

const message: readonly Place[] = ["publish", "will"];
const authentication: readonly Place[] = ["connect", "connack", "auth"];
const answers: readonly Place[] = [
  "connack",
  "puback",
  "pubrec",
  "pubrel",
  "pubcomp",
  "suback",
  "unsuback",
  "disconnect",
  "auth",
];

// biome-ignore format: a table
const PROPERTIES: readonly Property[] = [
  { id: 0x01, name: "payloadFormatIndicator", kind: "flag", places: message },
  { id: 0x02, name: "messageExpiryInterval", kind: "uint32", places: message },
  { id: 0x03, name: "contentType", kind: "text", places: message },
  { id: 0x08, name: "responseTopic", kind: "topic", places: message },
  { id: 0x09, name: "correlationData", kind: "data", places: message },
  // A client may send this property only with SUBSCRIBE. In a PUBLISH, only a server may send it.
  { id: 0x0b, name: "subscriptionIdentifiers", kind: "positive variable", places: ["subscribe"] },
  { id: 0x11, name: "sessionExpiryInterval", kind: "uint32", places: ["connect", "connack", "disconnect"] },
  { id: 0x12, name: "assignedClientIdentifier", kind: "text", places: ["connack"] },
  { id: 0x13, name: "serverKeepAlive", kind: "uint16", places: ["connack"] },
  { id: 0x15, name: "authenticationMethod", kind: "text", places: authentication },
  { id: 0x16, name: "authenticationData", kind: "data", places: authentication },
  { id: 0x17, name: "requestProblemInformation", kind: "flag", places: ["connect"] },
  { id: 0x18, name: "willDelayInterval", kind: "uint32", places: ["will"] },
  { id: 0x19, name: "requestResponseInformation", kind: "flag", places: ["connect"] },
  { id: 0x1a, name: "responseInformation", kind: "text", places: ["connack"] },
  { id: 0x1c, name: "serverReference", kind: "text", places: ["connack", "disconnect"] },
  { id: 0x1f, name: "reasonString", kind: "text", places: answers },
  { id: 0x21, name: "receiveMaximum", kind: "positive uint16", places: ["connect", "connack"] },
  { id: 0x22, name: "topicAliasMaximum", kind: "uint16", places: ["connect", "connack"] },
  { id: 0x23, name: "topicAlias", kind: "uint16", places: ["publish"] },
  { id: 0x24, name: "maximumQos", kind: "flag", places: ["connack"] },
  { id: 0x25, name: "retainAvailable", kind: "flag", places: ["connack"] },
  { id: 0x26, name: "userProperties", kind: "pair", places: [...message, ...answers, "connect", "subscribe", "unsubscribe"] },
  { id: 0x27, name: "maximumPacketSize", kind: "positive uint32", places: ["connect", "connack"] },
  { id: 0x28, name: "wildcardSubscriptionAvailable", kind: "flag", places: ["connack"] },
  { id: 0x29, name: "subscriptionIdentifierAvailable", kind: "flag", places: ["connack"] },
  { id: 0x2a, name: "sharedSubscriptionAvailable", kind: "flag", places: ["connack"] },
];
/**
 * At most this many user properties are decoded. Without a limit, a packet of 4 MiB could have 800,000 of them. The
 * limit affects no message that the hub could store, because 2,000 user properties are already too large for an event.
 */
const MAX_PAIRS = 2_000;

const byId = new Map(PROPERTIES.map((property) => [property.id, property]));
const byName = new Map<string, Property>(PROPERTIES.map((property) => [property.name, property]));

/** Shared by all packets without properties. */
export const noProperties: Properties = Object.freeze({});

/** Reads the length prefix and then the properties of a client's packet. */
export function readProperties(reader: FieldReader, place: Place): Properties {
  const length = reader.variable();
  if (length === 0) return noProperties;
  const section = reader.section(length);
  const found: { -readonly [name in keyof Properties]?: unknown } = {};
  const pairs: Value[] = [];
  while (section.left > 0) {
    const id = section.variable();
    const property = byId.get(id);
    if (!property) throw new PacketError(Reason.malformedPacket, `there is no property ${id}`);
    const { name, kind, places } = property;
    const value = readValue(section, kind);
    if (!places.includes(place)) throw new PacketError(misplaced(place), `${name} does not belong to ${place}`);
    if (!isInRange(kind, value)) throw new PacketError(Reason.protocolError, `${name} is out of range`);
    if (pairs.length >= MAX_PAIRS) throw new PacketError(Reason.implementationSpecific, "too many user properties");
    if (kind === "pair") pairs.push(value);
    else if (found[name] !== undefined) throw new PacketError(Reason.protocolError, `${name} occurs twice`);
    else found[name] = name === "subscriptionIdentifiers" ? [value] : value;
  }
  if (pairs.length > 0) found.userProperties = pairs;
  return found as Properties;
}

/**
 * Returns the reason code for a property in the wrong packet. The standard prescribes "malformed packet". This function
 * returns Mosquitto's code instead, because clients are tested against Mosquitto.
 */
function misplaced(place: Place): number {
  return place === "subscribe" || place === "unsubscribe" ? Reason.malformedPacket : Reason.protocolError;
}

function readValue(reader: FieldReader, kind: Kind): Value {
  switch (kind) {
    case "flag":
      return reader.byte();
    case "uint16":
    case "positive uint16":
      return reader.uint16();
    case "uint32":
    case "positive uint32":
      return reader.uint32();
    case "positive variable":
      return reader.variable();
    case "text":
    case "topic":
      return reader.text();
    case "data":
      return reader.data();
    case "pair":
      return [reader.text(), reader.text()];
  }
}

function isInRange(kind: Kind, value: Value): boolean {
  if (kind === "flag") return value === 0 || value === 1;
  if (kind === "topic") return isTopicName(value as string);
  return value !== 0 || !kind.startsWith("positive");
}

/** Returns the encoded size of all properties, excluding their length prefix. */
export function propertiesSize(properties: Properties): number {
  let size = 0;
  for (const name in properties) {
    const value = properties[name as keyof Properties];
    if (value === undefined) continue;
    const { kind } = byName.get(name)!;
    if (kind === "pair")
      for (const [key, text] of value as [string, string][]) size += 1 + textSize(key) + textSize(text);
    else if (kind === "positive variable") for (const id of value as number[]) size += 1 + variableSize(id);
    else size += 1 + valueSize(kind, value as Value);
  }
  return size;
}

function valueSize(kind: Kind, value: Value): number {
  if (typeof value !== "number") return textSize(value as string | Uint8Array);
  return kind === "flag" ? 1 : kind.endsWith("uint16") ? 2 : 4;
}

/**
 * Writes the length prefix `size`, as computed by `propertiesSize`, and then the properties. Returns the offset after
 * them.
 */
export function writeProperties(buffer: Buffer, at: number, properties: Properties, size: number): number {
  at = writeVariable(buffer, at, size);
  for (const name in properties) {
    const value = properties[name as keyof Properties];
    if (value === undefined) continue;
    const { id, kind } = byName.get(name)!;
    if (kind === "pair") {
      for (const [key, text] of value as [string, string][]) {
        buffer[at] = id;
        at = writeText(buffer, writeText(buffer, at + 1, key), text);
      }
    } else if (kind === "positive variable") {
      for (const identifier of value as number[]) {
        buffer[at] = id;
        at = writeVariable(buffer, at + 1, identifier);
      }
    } else {
      buffer[at] = id;
      at = writeValue(buffer, at + 1, kind, value as Value);
    }
  }
  return at;
}

function writeValue(buffer: Buffer, at: number, kind: Kind, value: Value): number {
  if (typeof value !== "number") return writeText(buffer, at, value as string | Uint8Array);
  if (kind === "flag") return buffer.writeUInt8(value, at);
  return kind.endsWith("uint16") ? buffer.writeUInt16BE(value, at) : buffer.writeUInt32BE(value, at);
}
