/** Decodes the body of a packet into an object. Only the packets that a client may send are supported. */

import { FieldReader } from "./fields.js";
import { isPlainText, isTopicFilter, isTopicName, parseShared } from "./filters.js";
import type {
  Ack,
  ClientPacket,
  Connect,
  Disconnect,
  Ping,
  Publish,
  Qos,
  Subscribe,
  Subscription,
  Unsubscribe,
  Version,
  Will,
} from "./packet.js";
import { PacketError, Reason } from "./packet.js";
import { flagsOf, PacketType } from "./packet-types.js";
import { noProperties, readProperties } from "./properties.js";

/**
 * With this reason code, the connection is closed without a response. It is for clients that may not speak MQTT at all,
 * or that are guessing credentials.
 */
export const unanswered: number = Reason.unspecified;

/** The default limit of filters in one packet. Without it, a packet of 4 MiB could name a million filters. */
export const MAX_FILTERS = 10_000;

const answersToPublish: readonly number[] = [0x00, 0x10, 0x80, 0x83, 0x87, 0x90, 0x91, 0x97, 0x99];
const answersToAnswers: readonly number[] = [Reason.success, Reason.packetIdNotFound];
/** The reason codes that a client's AUTH may have: "continue authentication" and "re-authenticate". */
const authReasons: readonly number[] = [0x18, 0x19];

/**
 * Returns the MQTT version in which to answer a CONNECT, even if the requested version is unsupported. Mosquitto's
 * bridges set the highest bit of the protocol level. That bit is ignored here, so that a refused bridge can parse the
 * answer and retry without the bit.
 */
export function versionOf(connect: Buffer): Version {
  const reader = new FieldReader(connect, unanswered);
  const protocol = reader.text();
  const level = reader.byte() & 127;
  if (protocol !== "MQTT" && protocol !== "MQIsdp") throw new PacketError(unanswered, "this is not MQTT");
  return level === 3 || level === 4 ? level : 5;
}

/**
 * Decodes one packet. `first` is the packet's first byte, and `body` holds the bytes after the Remaining Length field.
 */
export function decodePacket(first: number, body: Buffer, version: Version, maxFilters = MAX_FILTERS): ClientPacket {
  const type = first >> 4;
  const reader = new FieldReader(body);
  if (type === PacketType.publish) return decodePublish(first, reader, version);
  // Check the flags only from MQTT 3.1.1 on, because MQTT 3.1 does not prescribe their values.
  if (version > 3 && (first & 15) !== flagsOf(type)) throw new PacketError(wrongFlags(type), "the flags are reserved");
  const packet = decodeBody(type, reader, version, maxFilters);
  reader.end();
  return packet;
}

/**
 * Returns the reason code for invalid flags. The standard prescribes "malformed packet". For some packet types, this
 * function returns Mosquitto's code instead, because clients are tested against Mosquitto.
 */
function wrongFlags(type: number): number {
  if (type === PacketType.connect) return unanswered;
  const isProtocolError = type === PacketType.connack || type === PacketType.pubrel || type >= PacketType.disconnect;
  return isProtocolError ? Reason.protocolError : Reason.malformedPacket;
}

function decodeBody(type: number, reader: FieldReader, version: Version, maxFilters: number): ClientPacket {
  switch (type) {
    case PacketType.connect:
      return decodeConnect(reader, version);
    case PacketType.puback:
      return decodeAck("puback", answersToPublish, reader, version);
    case PacketType.pubrec:
      return decodeAck("pubrec", answersToPublish, reader, version);
    case PacketType.pubrel:
      return decodeAck("pubrel", answersToAnswers, reader, version);
    case PacketType.pubcomp:
      return decodeAck("pubcomp", answersToAnswers, reader, version);
    case PacketType.subscribe:
      return decodeSubscribe(reader, version, maxFilters);
    case PacketType.unsubscribe:
      return decodeUnsubscribe(reader, version, maxFilters);
    case PacketType.pingreq:
      return { type: "pingreq" } satisfies Ping;
    case PacketType.disconnect:
      return decodeDisconnect(reader, version);
    case PacketType.auth:
      if (version === 5) return decodeAuth(reader);
  }
  throw new PacketError(Reason.protocolError, `a client does not send packets of type ${type}`);
}

function decodeConnect(reader: FieldReader, version: Version): Connect {
  reader.failure = unanswered;
  const protocol = reader.text();
  const level = reader.byte();
  // Mosquitto's bridges set the highest bit of the protocol level.
  const isBridge = version < 5 && level > 127;
  if ((isBridge ? level - 128 : level) !== version || protocol !== (version === 3 ? "MQIsdp" : "MQTT")) {
    throw new PacketError(Reason.unsupportedVersion, "the version is not supported");
  }
  const flags = reader.byte();
  const hasWill = (flags & 0x04) !== 0;
  const hasUsername = (flags & 0x80) !== 0;
  const hasPassword = (flags & 0x40) !== 0;
  const willQos = (flags >> 3) & 3;
  const isReserved = version > 3 && (flags & 0x01) !== 0;
  const isContradictory = (!hasWill && (flags & 0x38) !== 0) || (version < 5 && hasPassword && !hasUsername);
  if (isReserved || isContradictory || willQos === 3)
    throw new PacketError(unanswered, "the flags of CONNECT are wrong");
  const cleanStart = (flags & 0x02) !== 0;
  const keepAliveSeconds = reader.uint16();

  reader.failure = Reason.malformedPacket;
  const properties = version === 5 ? readProperties(reader, "connect") : noProperties;
  if (properties.authenticationData && properties.authenticationMethod === undefined) {
    throw new PacketError(Reason.protocolError, "authentication data need a method");
  }
  const invalidId = version === 5 ? Reason.clientIdNotValid : Reason.malformedPacket;
  const clientId = reader.text(invalidId);
  if (!isPlainText(clientId)) throw new PacketError(invalidId, "the client id has control characters");
  if (clientId === "" && (version === 3 || (version === 4 && !cleanStart))) {
    throw new PacketError(Reason.clientIdNotValid, "the client id is empty");
  }
  const will = hasWill ? decodeWill(reader, willQos as Qos, (flags & 0x20) !== 0, version) : undefined;

  reader.failure = unanswered;
  const username = hasUsername ? reader.text() : undefined;
  if (username && !isPlainText(username)) throw new PacketError(unanswered, "the user name has control characters");
  const password = hasPassword ? reader.data() : undefined;
  reader.failure = Reason.malformedPacket;
  const connect = { version, clientId, cleanStart, keepAliveSeconds, username, password, will, properties };
  return { type: "connect", ...connect, ...(isBridge && { isBridge }) };
}

function decodeWill(reader: FieldReader, qos: Qos, retain: boolean, version: Version): Will {
  const properties = version === 5 ? readProperties(reader, "will") : noProperties;
  const topic = reader.text();
  if (!isTopicName(topic)) throw new PacketError(Reason.malformedPacket, "the will's topic is not valid");
  return { topic, payload: reader.data(), qos, retain, properties };
}

function decodePublish(first: number, reader: FieldReader, version: Version): Publish {
  const qos = (first >> 1) & 3;
  const dup = (first & 8) !== 0;
  if (qos === 3 || (dup && qos === 0)) throw new PacketError(Reason.malformedPacket, "the flags of PUBLISH are wrong");
  const topic = reader.text();
  const packetId = qos > 0 ? readPacketId(reader, Reason.protocolError) : undefined;
  const properties = version === 5 ? readProperties(reader, "publish") : noProperties;
  if (properties.topicAlias === 0) throw new PacketError(Reason.topicAliasInvalid, "the topic alias is 0");
  if (!isTopicName(topic) && (topic !== "" || properties.topicAlias === undefined)) {
    throw new PacketError(Reason.malformedPacket, "the topic is not valid");
  }
  const payload = reader.take(reader.left);
  return { type: "publish", topic, payload, qos: qos as Qos, retain: (first & 1) !== 0, dup, packetId, properties };
}

function decodeAck(type: Ack["type"], reasons: readonly number[], reader: FieldReader, version: Version): Ack {
  const packetId = readPacketId(reader, Reason.protocolError);
  if (version < 5 || reader.left === 0) return { type, packetId, reason: Reason.success };
  const reason = reader.byte();
  if (!reasons.includes(reason)) throw new PacketError(Reason.protocolError, `${type} has no reason ${reason}`);
  return { type, packetId, reason, properties: reader.left > 0 ? readProperties(reader, type) : noProperties };
}

function decodeSubscribe(reader: FieldReader, version: Version, maxFilters: number): Subscribe {
  const packetId = readPacketId(reader, Reason.malformedPacket);
  const properties = version === 5 ? readProperties(reader, "subscribe") : noProperties;
  const subscriptions: Subscription[] = [];
  do {
    const filter = readFilter(reader, maxFilters - subscriptions.length);
    const options = reader.byte();
    const qos = options & 3;
    const retainHandling = (options >> 4) & 3;
    if (qos === 3 || retainHandling === 3 || options > (version === 5 ? 63 : 3)) {
      throw new PacketError(Reason.malformedPacket, "the options of a subscription are wrong");
    }
    const noLocal = (options & 4) !== 0;
    if (noLocal && parseShared(filter)) {
      throw new PacketError(Reason.protocolError, "a shared subscription cannot exclude the client's own messages");
    }
    subscriptions.push({
      filter,
      qos: qos as Qos,
      noLocal,
      retainAsPublished: (options & 8) !== 0,
      retainHandling: retainHandling as Subscription["retainHandling"],
    });
  } while (reader.left > 0);
  return { type: "subscribe", packetId, subscriptions, properties };
}

function decodeUnsubscribe(reader: FieldReader, version: Version, maxFilters: number): Unsubscribe {
  const packetId = readPacketId(reader, Reason.malformedPacket);
  const properties = version === 5 ? readProperties(reader, "unsubscribe") : noProperties;
  const filters: string[] = [];
  do filters.push(readFilter(reader, maxFilters - filters.length));
  while (reader.left > 0);
  return { type: "unsubscribe", packetId, filters, properties };
}

/** Decodes a DISCONNECT. Its reason code is not validated, because the client is leaving anyway. */
function decodeDisconnect(reader: FieldReader, version: Version): Disconnect {
  if (version < 5 || reader.left === 0) return { type: "disconnect", reason: Reason.success };
  const reason = reader.byte();
  return {
    type: "disconnect",
    reason,
    properties: reader.left > 0 ? readProperties(reader, "disconnect") : noProperties,
  };
}

function decodeAuth(reader: FieldReader): Disconnect {
  const reason = reader.left > 0 ? reader.byte() : Reason.success;
  if (!authReasons.includes(reason)) throw new PacketError(Reason.protocolError, `AUTH has no reason ${reason}`);
  const properties = readProperties(reader, "auth");
  if (properties.authenticationMethod === undefined) throw new PacketError(Reason.protocolError, "AUTH needs a method");
  return { type: "auth", reason, properties };
}

function readPacketId(reader: FieldReader, failure: number): number {
  const packetId = reader.uint16();
  if (packetId === 0) throw new PacketError(failure, "the packet id is 0");
  return packetId;
}

/** `room` says how many further filters the packet may have. */
function readFilter(reader: FieldReader, room: number): string {
  if (room <= 0) throw new PacketError(Reason.quotaExceeded, "the packet has more filters than a client may have");
  const filter = reader.text();
  if (!isTopicFilter(filter)) throw new PacketError(Reason.malformedPacket, "a topic filter is not valid");
  return filter;
}
