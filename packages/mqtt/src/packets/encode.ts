import { textSize, variableSize, writeText, writeVariable } from "./fields.js";
import {
  type Ack,
  type Connect,
  type Packet,
  type Properties,
  type Publish,
  Reason,
  type Subscription,
  type Version,
} from "./packet.js";
import { flagsOf, PacketType } from "./packet-types.js";
import { noProperties, propertiesSize, writeProperties } from "./properties.js";

/** The return codes of CONNACK before MQTT 5. */
const returnCodes: ReadonlyMap<number, number> = new Map([
  [Reason.success, 0],
  [Reason.unsupportedVersion, 1],
  [Reason.clientIdNotValid, 2],
  [Reason.serverUnavailable, 3],
  [Reason.serverBusy, 3],
  [Reason.serverShuttingDown, 3],
  [Reason.quotaExceeded, 3],
  [Reason.badUserOrPassword, 4],
  [Reason.badAuthenticationMethod, 4],
  [Reason.notAuthorized, 5],
]);
const nothing: Buffer = Buffer.alloc(0);

/**
 * Encodes a packet. The result is empty if the client's MQTT version cannot express the packet. Versions before MQTT 5
 * cannot express AUTH, a DISCONNECT with a reason, or a CONNACK whose reason has no return code. In these cases the
 * client gets no packet, and sees only that the connection closes.
 *
 * Throws a RangeError if a string has more than 65,535 bytes, or the packet more than 256 MB.
 */
export function encodePacket(packet: Packet, version: Version): Buffer {
  switch (packet.type) {
    case "publish":
      return encodePublish(packet, version);
    case "puback":
    case "pubrec":
    case "pubrel":
    case "pubcomp":
      if (packet.reason === Reason.success && packet.properties === undefined) return encodeSuccess(packet);
      return frame(
        packet.type,
        uint16(packet.packetId),
        reasonAndProperties(packet.reason, packet.properties, version),
      );
    case "connect":
      return encodeConnect(packet);
    case "connack": {
      const reason = version === 5 ? packet.reason : returnCodes.get(packet.reason);
      if (reason === undefined) return nothing;
      const isPresent = packet.sessionPresent && version > 3;
      return frame(packet.type, Buffer.of(isPresent ? 1 : 0, reason), propertyBytes(packet.properties, version));
    }
    case "subscribe": {
      const subscriptions = packet.subscriptions.flatMap((each) => [
        text(each.filter),
        Buffer.of(optionsOf(each, version)),
      ]);
      return frame(packet.type, uint16(packet.packetId), propertyBytes(packet.properties, version), ...subscriptions);
    }
    case "unsubscribe":
      return frame(
        packet.type,
        uint16(packet.packetId),
        propertyBytes(packet.properties, version),
        ...packet.filters.map(text),
      );
    case "suback": {
      const reasons =
        version === 5 ? packet.reasons : packet.reasons.map((reason) => Math.min(reason, Reason.unspecified));
      return frame(
        packet.type,
        uint16(packet.packetId),
        propertyBytes(packet.properties, version),
        Buffer.from(reasons),
      );
    }
    case "unsuback": {
      const reasons = version === 5 ? Buffer.from(packet.reasons) : nothing;
      return frame(packet.type, uint16(packet.packetId), propertyBytes(packet.properties, version), reasons);
    }
    case "pingreq":
    case "pingresp":
      return frame(packet.type);
    case "disconnect":
    case "auth":
      if (version < 5 && (packet.type === "auth" || packet.reason !== Reason.success)) return nothing;
      return frame(packet.type, reasonAndProperties(packet.reason, packet.properties, version));
  }
}

/** The fast path for a successful acknowledgement, which every message with QoS 1 or 2 needs. */
function encodeSuccess({ type, packetId }: Ack): Buffer {
  const buffer = Buffer.allocUnsafe(4);
  buffer[0] = (PacketType[type] << 4) | flagsOf(PacketType[type]);
  buffer[1] = 2;
  buffer[2] = packetId >> 8;
  buffer[3] = packetId & 255;
  return buffer;
}

/** Encodes a PUBLISH without its payload. The caller must send the payload right after it. */
export const encodeHead = (packet: Publish, version: Version): Buffer => encodePublish(packet, version, false);

/**
 * Encodes a PUBLISH with a single allocation. Speed matters here, because a message is encoded again for each
 * subscriber.
 */
function encodePublish(packet: Publish, version: Version, hasPayload = true): Buffer {
  const { topic, payload, qos, packetId, properties } = packet;
  const propertyBytes = version === 5 ? propertiesSize(properties) : 0;
  let length = textSize(topic) + payload.length;
  if (qos > 0) length += 2;
  if (version === 5) length += variableSize(propertyBytes) + propertyBytes;
  const buffer = Buffer.allocUnsafe(1 + variableSize(length) + length - (hasPayload ? 0 : payload.length));
  buffer[0] = (PacketType.publish << 4) | (packet.dup ? 8 : 0) | (qos << 1) | (packet.retain ? 1 : 0);
  let at = writeText(buffer, writeVariable(buffer, 1, length), topic);
  if (qos > 0) at = buffer.writeUInt16BE(packetId!, at);
  if (version === 5) at = writeProperties(buffer, at, properties, propertyBytes);
  if (hasPayload) buffer.set(payload, at);
  return buffer;
}

function encodeConnect({ version, will, username, password, ...packet }: Connect): Buffer {
  let flags = packet.cleanStart ? 0x02 : 0;
  if (will) flags |= 0x04 | (will.qos << 3) | (will.retain ? 0x20 : 0);
  if (password) flags |= 0x40;
  if (username !== undefined) flags |= 0x80;
  const parts = [text(version === 3 ? "MQIsdp" : "MQTT"), Buffer.of(version, flags), uint16(packet.keepAliveSeconds)];
  parts.push(propertyBytes(packet.properties, version), text(packet.clientId));
  if (will) parts.push(propertyBytes(will.properties, version), text(will.topic), text(will.payload));
  if (username !== undefined) parts.push(text(username));
  if (password) parts.push(text(password));
  return frame("connect", ...parts);
}

function optionsOf(subscription: Subscription, version: Version): number {
  const { qos, noLocal, retainAsPublished, retainHandling } = subscription;
  return version < 5 ? qos : qos | (noLocal ? 4 : 0) | (retainAsPublished ? 8 : 0) | (retainHandling << 4);
}

/**
 * Encodes a reason code and properties. Empty properties are omitted. If the reason code is also 0, the result is
 * empty.
 */
function reasonAndProperties(reason: number, properties: Properties = noProperties, version: Version): Buffer {
  if (version < 5) return nothing;
  if (propertiesSize(properties) > 0) return Buffer.concat([Buffer.of(reason), propertyBytes(properties, version)]);
  return reason === Reason.success ? nothing : Buffer.of(reason);
}

function propertyBytes(properties: Properties = noProperties, version: Version): Buffer {
  if (version < 5) return nothing;
  const size = propertiesSize(properties);
  const buffer = Buffer.allocUnsafe(variableSize(size) + size);
  writeProperties(buffer, 0, properties, size);
  return buffer;
}

function uint16(value: number): Buffer {
  return Buffer.of(value >> 8, value & 255);
}

function text(value: string | Uint8Array): Buffer {
  const buffer = Buffer.allocUnsafe(textSize(value));
  writeText(buffer, 0, value);
  return buffer;
}

function frame(name: Exclude<Packet["type"], "publish">, ...parts: readonly Buffer[]): Buffer {
  const type = PacketType[name];
  let length = 0;
  for (const part of parts) length += part.length;
  const buffer = Buffer.allocUnsafe(1 + variableSize(length) + length);
  buffer[0] = (type << 4) | flagsOf(type);
  let at = writeVariable(buffer, 1, length);
  for (const part of parts) {
    buffer.set(part, at);
    at += part.length;
  }
  return buffer;
}
