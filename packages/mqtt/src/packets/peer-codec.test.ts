/** Tests with random packets that our codec is compatible with `mqtt-packet`, the codec of the `mqtt` client. */
import { Random } from "@meshwork/protocol/testing";
import { generate, type Packet as PeerPacket, parser } from "mqtt-packet";
import { expect, test } from "vitest";
import { encodePacket } from "./encode.js";
import type { Packet, Properties, Qos, Version } from "./packet.js";
import { PacketSplitter } from "./packet-splitter.js";

const CASES = 300;
const VERSIONS: Version[] = [3, 4, 5];
const FLAGS = ["payloadFormatIndicator", "requestProblemInformation", "retainAvailable"];

/** Generates random valid packets, in the same form that our decoder returns. */
class RandomPackets {
  readonly #random: Random;
  readonly #version: Version;

  constructor(seed: number, version: Version) {
    this.#random = new Random(seed, version);
    this.#version = version;
  }

  connect(): Packet {
    const random = this.#random;
    const hasUser = random.chance(0.5);
    const willProperties = this.#properties({ ...this.#messageProperties(), willDelayInterval: this.#uint32() });
    const will = { topic: this.#topic(), payload: this.#bytes(500), qos: this.#qos(), retain: random.chance(0.5) };
    return {
      type: "connect",
      version: this.#version,
      clientId: this.#text(),
      cleanStart: random.chance(0.5),
      keepAliveSeconds: random.int(65_536),
      username: hasUser ? this.#text() : undefined,
      password: hasUser && random.chance(0.5) ? this.#bytes(50) : undefined,
      will: random.chance(0.5) ? { ...will, properties: willProperties } : undefined,
      properties: this.#properties({
        sessionExpiryInterval: this.#uint32(),
        receiveMaximum: this.#id(),
        maximumPacketSize: random.length(2 ** 32 - 1),
        requestProblemInformation: random.int(2),
      }),
    };
  }

  ofClient(): Packet[] {
    const random = this.#random;
    const subscriptions = this.#several(() => ({
      filter: `${this.#topic()}${random.pick(["", "/+", "/#"])}`,
      qos: this.#qos(),
      noLocal: this.#version === 5 && random.chance(0.5),
      retainAsPublished: this.#version === 5 && random.chance(0.5),
      retainHandling: this.#version === 5 ? this.#qos() : 0,
    }));
    const identified = this.#properties({ subscriptionIdentifiers: [this.#identifier()] });
    const filters = subscriptions.map(({ filter }) => filter);
    return [
      this.#publish({}),
      ...this.#acknowledgements(),
      { type: "subscribe", packetId: this.#id(), subscriptions, properties: identified },
      { type: "unsubscribe", packetId: this.#id(), filters, properties: this.#properties({}) },
      { type: "pingreq" },
      { type: "disconnect", ...this.#outcome([0x00, 0x04, 0x80]) },
    ];
  }

  ofServer(): Packet[] {
    const random = this.#random;
    const isVersion5 = this.#version === 5;
    const limits = {
      receiveMaximum: this.#id(),
      assignedClientIdentifier: this.#text(),
      retainAvailable: random.int(2),
    };
    const sessionPresent = this.#version > 3 && random.chance(0.5);
    const granted = this.#several(() => random.pick([0, 1, 2, isVersion5 ? 0x87 : 0x80]));
    const removed = isVersion5 ? this.#several(() => random.pick([0x00, 0x11])) : [];
    return [
      { type: "connack", sessionPresent, reason: 0, properties: this.#properties(limits) },
      this.#publish({ subscriptionIdentifiers: this.#several(() => this.#identifier()) }),
      ...this.#acknowledgements(),
      { type: "suback", packetId: this.#id(), reasons: granted, properties: this.#properties({}) },
      { type: "unsuback", packetId: this.#id(), reasons: removed, properties: this.#properties({}) },
      { type: "pingresp" },
      { type: "disconnect", ...this.#outcome([0x00, 0x8e, 0x97]) },
    ];
  }

  #publish(more: Properties): Packet {
    const qos = this.#qos();
    return {
      type: "publish",
      topic: this.#topic(),
      payload: this.#bytes(20_000),
      qos,
      retain: this.#random.chance(0.5),
      dup: qos > 0 && this.#random.chance(0.5),
      packetId: qos > 0 ? this.#id() : undefined,
      properties: this.#properties({ ...this.#messageProperties(), topicAlias: this.#id(), ...more }),
    };
  }

  #acknowledgements(): Packet[] {
    return (["puback", "pubrec", "pubrel", "pubcomp"] as const).map((type) => {
      const reasons = type === "puback" || type === "pubrec" ? [0x00, 0x10, 0x87, 0x97] : [0x00, 0x92];
      return { type, packetId: this.#id(), ...this.#outcome(reasons) };
    });
  }

  #outcome(reasons: number[]): { reason: number; properties: Properties } {
    const reason = this.#version === 5 ? this.#random.pick(reasons) : 0;
    return { reason, properties: this.#properties({ reasonString: this.#text() }) };
  }

  #messageProperties(): Properties {
    return {
      payloadFormatIndicator: 0,
      messageExpiryInterval: this.#uint32(),
      contentType: this.#text(),
      responseTopic: this.#topic(),
      correlationData: this.#bytes(300),
    };
  }

  /**
   * Returns a random subset of `possible`, sometimes with random user properties. User properties with the same name
   * are adjacent, because `mqtt-packet` groups them.
   */
  #properties(possible: Properties): Properties {
    if (this.#version < 5) return {};
    const names = this.#several(() => this.#random.pick(["a", "b", "ü"])).sort();
    const all = Object.entries({ ...possible, userProperties: names.map((name) => [name, this.#text()]) });
    return Object.fromEntries(all.filter(() => this.#random.chance(0.5)));
  }

  readonly #several = <T>(draw: () => T): T[] => Array.from({ length: this.#random.length(4) }, draw);
  readonly #text = () => this.#several(() => this.#random.pick(["a", "Z 9", "ü", "€", "😀", "x".repeat(70)])).join("");
  readonly #topic = () => this.#several(this.#text).join("/");
  readonly #bytes = (max: number) => Buffer.from(this.#random.bytes(this.#random.length(max) - 1));
  readonly #qos = () => this.#random.int(3) as Qos;
  readonly #id = () => this.#random.length(65_535);
  readonly #identifier = () => this.#random.length(268_435_455);
  readonly #uint32 = () => this.#random.length(2 ** 32) - 1;
}

/** Translates a packet into the form that `mqtt-packet` reads and writes. */
function peerFormOf(packet: Packet, version: Version): PeerPacket {
  const properties = "properties" in packet ? peerPropertiesOf(packet.properties) : undefined;
  const messageId = "packetId" in packet ? packet.packetId : undefined;
  const fields = Object.entries({ cmd: packet.type, messageId, properties, ...peerFieldsOf(packet, version) });
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined)) as unknown as PeerPacket;
}

function peerFieldsOf(packet: Packet, version: Version): object {
  switch (packet.type) {
    case "connect": {
      const { clientId, username, password, cleanStart: clean, keepAliveSeconds: keepalive } = packet;
      const will = packet.will && { ...packet.will, properties: peerPropertiesOf(packet.will.properties) };
      const protocolId = version === 3 ? "MQIsdp" : "MQTT";
      return { protocolId, protocolVersion: version, clientId, username, password, clean, keepalive, will };
    }
    case "connack":
      return { sessionPresent: packet.sessionPresent, [version === 5 ? "reasonCode" : "returnCode"]: packet.reason };
    case "publish":
      return { topic: packet.topic, payload: packet.payload, qos: packet.qos, retain: packet.retain, dup: packet.dup };
    case "subscribe":
      return {
        subscriptions: packet.subscriptions.map(({ filter, qos, noLocal, retainAsPublished, retainHandling }) => ({
          topic: filter,
          qos,
          nl: noLocal,
          rap: retainAsPublished,
          rh: retainHandling,
        })),
      };
    case "unsubscribe":
      return { unsubscriptions: packet.filters };
    case "suback":
    case "unsuback":
      return packet.reasons.length > 0 ? { granted: packet.reasons } : {};
    default:
      return version === 5 && "reason" in packet ? { reasonCode: packet.reason } : {};
  }
}

function peerPropertiesOf({ userProperties, subscriptionIdentifiers, ...others }: Properties = {}): object | undefined {
  const oneOrAll = (values: readonly unknown[]) => (values.length === 1 ? values[0] : values);
  const entries = Object.entries(others).map(([name, value]) => [name, FLAGS.includes(name) ? value === 1 : value]);
  const result = Object.fromEntries(entries);
  if (subscriptionIdentifiers !== undefined) result.subscriptionIdentifier = oneOrAll(subscriptionIdentifiers);
  if (userProperties !== undefined) {
    const valuesOf = (name: string) => userProperties.filter(([other]) => other === name).map(([, value]) => value);
    result.userProperties = Object.fromEntries(userProperties.map(([name]) => [name, oneOrAll(valuesOf(name))]));
  }
  return Object.keys(result).length > 0 ? result : undefined;
}

test("we read the packets that mqtt-packet writes for a client", () => {
  for (let seed = 0; seed < CASES; seed++) {
    const version = VERSIONS[seed % VERSIONS.length]!;
    const random = new RandomPackets(seed, version);
    const packets = [random.connect(), ...random.ofClient()];
    const bytes = packets.map((packet) => generate(peerFormOf(packet, version), { protocolVersion: version }));
    const read = [...new PacketSplitter(100_000).push(Buffer.concat(bytes))];
    // Our decoder may leave out empty properties.
    const filled = (packet: Packet) => ({ properties: {}, ...packet });
    expect(read.map(filled), `seed ${seed}`).toEqual(packets.map(filled));
  }
});

test("mqtt-packet reads the packets that we write for a server", () => {
  for (let seed = 0; seed < CASES; seed++) {
    const version = VERSIONS[seed % VERSIONS.length]!;
    const packets = new RandomPackets(seed, version).ofServer();
    const read: unknown[] = [];
    const peer = parser({ protocolVersion: version });
    peer.on("packet", (packet) => read.push(packet)).on("error", (error) => read.push(error));
    peer.parse(Buffer.concat(packets.map((packet) => encodePacket(packet, version))));
    const expected = packets.map((packet) => peerFormOf(packet, version));
    expect(read, `seed ${seed}`).toMatchObject(expected);
    const propertiesOf = (packet: unknown) => (packet as { properties?: object }).properties;
    expect(read.map(propertiesOf), `seed ${seed}`).toEqual(expected.map(propertiesOf));
  }
});
