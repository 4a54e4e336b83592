import { expect, test } from "vitest";
import { encodePacket } from "./encode.js";
import { type ClientPacket, type Packet, PacketError, type Properties, Reason, type Version } from "./packet.js";
import { PacketSplitter } from "./packet-splitter.js";

const none = {};
const message: Properties = {
  payloadFormatIndicator: 1,
  messageExpiryInterval: 4_000_000_000,
  contentType: "text",
  responseTopic: "r",
  correlationData: Buffer.from([0, 1]),
  userProperties: [
    ["a", "1"],
    ["a", "line\nline"],
    ["", ""],
  ],
};
const publish = { type: "publish", topic: "a/ü/\ufeff\ufffd", payload: Buffer.from("hello"), retain: true } as const;
const first = { type: "publish", topic: "t", payload: Buffer.of(), retain: false, qos: 0, dup: false } as const;
const plain = { noLocal: false, retainAsPublished: false, retainHandling: 0 } as const;
const shared = { filter: "$share/g/#", qos: 1, noLocal: false, retainAsPublished: true, retainHandling: 2 } as const;
const will = { topic: "will", payload: Buffer.from("gone"), qos: 1, retain: true } as const;

function connectOf(version: Version, more: object = {}): ClientPacket {
  const rest = { username: undefined, password: undefined, will: undefined, properties: none };
  return { type: "connect", version, clientId: "me", cleanStart: true, keepAliveSeconds: 60, ...rest, ...more };
}

const ofAllVersions: ClientPacket[] = [
  { ...publish, qos: 2, dup: true, packetId: 258, properties: none },
  { ...first, packetId: undefined, properties: none },
  { type: "subscribe", packetId: 7, subscriptions: [{ filter: "a/+", qos: 2, ...plain }], properties: none },
  { type: "unsubscribe", packetId: 65_535, filters: ["a", "b/#"], properties: none },
  { type: "puback", packetId: 1, reason: Reason.success },
  { type: "pubrec", packetId: 1, reason: Reason.success },
  { type: "pubrel", packetId: 1, reason: Reason.success },
  { type: "pubcomp", packetId: 1, reason: Reason.success },
  { type: "pingreq" },
  { type: "disconnect", reason: Reason.success },
];
const ofVersion5: ClientPacket[] = [
  { ...publish, qos: 1, dup: false, packetId: 1, properties: { ...message, topicAlias: 3 } },
  { ...first, topic: "", packetId: undefined, properties: { topicAlias: 3 } },
  { type: "subscribe", packetId: 7, subscriptions: [shared], properties: { subscriptionIdentifiers: [268_435_455] } },
  { type: "puback", packetId: 1, reason: Reason.quotaExceeded, properties: { reasonString: "full" } },
  { type: "pubrel", packetId: 1, reason: Reason.packetIdNotFound, properties: none },
  { type: "auth", reason: 0x18, properties: { authenticationMethod: "m", authenticationData: Buffer.from("d") } },
  { type: "disconnect", reason: Reason.disconnectWithWill, properties: { sessionExpiryInterval: 1 } },
];
const connects: ClientPacket[] = [
  connectOf(3, { will: { ...will, properties: none } }),
  connectOf(4, { clientId: "", username: "", password: Buffer.from([0, 255]) }),
  connectOf(5, { cleanStart: false, clientId: "", password: Buffer.from("token") }),
  connectOf(5, {
    will: { ...will, properties: { ...message, willDelayInterval: 5 } },
    properties: { receiveMaximum: 1, maximumPacketSize: 1_000, requestProblemInformation: 0 },
  }),
];
const streams: (readonly [Version, ClientPacket[]])[] = connects.map((connect) => {
  const version = (connect as { version: Version }).version;
  return [version, [connect, ...ofAllVersions, ...(version === 5 ? ofVersion5 : [])]];
});
const bytesOf = (packets: readonly Packet[], version: Version) =>
  Buffer.concat(packets.map((packet) => encodePacket(packet, version)));

test.each(streams)("MQTT level %i: packets survive the way there, wherever the stream is cut", (version, packets) => {
  const stream = bytesOf(packets, version);
  for (let cut = 0; cut <= stream.length; cut++) {
    const splitter = new PacketSplitter(1_000);
    const received = [...splitter.push(stream.subarray(0, cut)), ...splitter.push(stream.subarray(cut))];
    expect(received).toEqual(packets);
    expect(splitter.bufferedBytes).toBe(0);
  }
  const splitter = new PacketSplitter(1_000);
  expect([...stream].flatMap((byte) => [...splitter.push(Buffer.of(byte))])).toEqual(packets);
});

test("an announced length takes no memory before its bytes arrive", () => {
  const payload = Buffer.alloc(3_000_000, "x");
  const large: Packet = { ...publish, payload, qos: 0, dup: false, packetId: undefined, properties: none };
  const stream = bytesOf([connectOf(4), large], 4);
  const splitter = new PacketSplitter(stream.length);
  const received: ClientPacket[] = [];
  for (let at = 0; at < stream.length; at += 1_000) {
    received.push(...splitter.push(stream.subarray(at, at + 1_000)));
    expect(splitter.bufferedBytes).toBeLessThanOrEqual(2 * (at + 1_000));
  }
  expect((received[1] as typeof large).payload.equals(payload)).toBe(true);
});

test("a small payload does not keep a large chunk in memory", () => {
  const chunk = new Uint8Array(100_000);
  const stream = bytesOf([connectOf(4), ...ofAllVersions], 4);
  chunk.set(stream);
  const [, packet] = new PacketSplitter(1_000).push(chunk.subarray(0, stream.length));
  expect((packet as typeof publish).payload.buffer.byteLength).toBeLessThan(chunk.length);
});

test("packets before a bad one are handled, and nothing after it", () => {
  const splitter = new PacketSplitter(1_000);
  const good = bytesOf([connectOf(5), { type: "pingreq" }], 5);
  const handled: string[] = [];
  const handle = (bytes: Uint8Array) => {
    for (const packet of splitter.push(bytes)) handled.push(packet.type);
  };
  expect(() => handle(Buffer.concat([good, Buffer.from("c100c000", "hex")]))).toThrow(PacketError);
  handle(Buffer.from("c000", "hex"));
  expect(handled).toEqual(["connect", "pingreq"]);
});

test("a chunk must not arrive before the packets of the last one are taken", () => {
  const splitter = new PacketSplitter(1_000);
  for (const _ of splitter.push(bytesOf([connectOf(4)], 4))) {
    expect(() => [...splitter.push(Buffer.from("c000", "hex"))]).toThrow("not all been taken");
  }
  expect([...splitter.push(Buffer.from("c000", "hex"))]).toEqual([{ type: "pingreq" }]);
});

const unanswered = Reason.unspecified;
// Each case sends its bytes after a CONNECT of the given version, or as the first packet if it has no version.
test.each([
  ["a packet before CONNECT", undefined, "c000", Reason.protocolError],
  ["another protocol", undefined, "100d 0004 4d515455 04 02 000a 0001 70", unanswered],
  ["version 6", undefined, "100d 0004 4d515454 06 02 000a 0001 70", Reason.unsupportedVersion],
  ["a password without a user name", undefined, "1010 0004 4d515454 04 42 000a 0001 70 0001 70", unanswered],
  ["no client id for a kept session", undefined, "100c 0004 4d515454 04 00 000a 0000", Reason.clientIdNotValid],
  ["a second CONNECT", 4, "10", Reason.protocolError],
  ["a type that does not exist", 5, "00", Reason.protocolError],
  ["a packet of a server", 5, "d000", Reason.protocolError],
  ["five bytes of remaining length", 5, "30 80808080 01", unanswered],
  ["a longer length than needed", 5, "c0 8000", Reason.malformedPacket],
  ["a packet above the limit", 5, "30 e607", Reason.packetTooLarge],
  ["reserved flags", 4, "80 06 0001 0001 70 00", Reason.malformedPacket],
  ["QoS 3", 4, "36 05 0001 70 0001", Reason.malformedPacket],
  ["packet id 0", 4, "32 05 0001 70 0000", Reason.protocolError],
  ["a surrogate", 4, "30 05 0003 eda080", Reason.malformedPacket],
  ["a wildcard in a topic", 4, "30 03 0001 23", Reason.malformedPacket],
  ["no topic and no alias", 5, "30 03 0000 00", Reason.malformedPacket],
  ["topic alias 0", 5, "30 07 0001 70 03 230000", Reason.topicAliasInvalid],
  ["a subscription identifier from a client", 5, "30 06 0001 70 02 0b01", Reason.protocolError],
  ["a property twice", 5, "30 08 0001 70 04 0101 0101", Reason.protocolError],
  ["a property that does not exist", 5, "30 06 0001 70 02 0401", Reason.malformedPacket],
  ["a property without its value", 5, "30 05 0001 70 01 01", Reason.malformedPacket],
  ["a response topic with a wildcard", 5, "30 08 0001 70 04 08000123", Reason.protocolError],
  ["no filter", 4, "82 02 0001", Reason.malformedPacket],
  ["reserved options", 4, "82 06 0001 0001 70 04", Reason.malformedPacket],
  ["bytes after the last field", 4, "40 03 0001 00", Reason.malformedPacket],
  ["AUTH before MQTT 5", 4, "f000", Reason.protocolError],
] as const)("refuses %s", (_, version, hex, reason) => {
  const splitter = new PacketSplitter(1_000);
  if (version) expect([...splitter.push(encodePacket(connectOf(version), version))]).toHaveLength(1);
  const bytes = Buffer.from(hex.replaceAll(" ", ""), "hex");
  expect(() => [...splitter.push(bytes)]).toThrow(expect.objectContaining({ name: "PacketError", reason }));
});

const connack = { type: "connack", sessionPresent: true } as const;
test.each<[Version, Packet, string]>([
  [5, { ...connack, reason: 0, properties: { maximumQos: 1, serverKeepAlive: 9 } }, "2008 01 00 05 2401 130009"],
  [4, { ...connack, reason: 0 }, "2002 01 00"],
  [3, { ...connack, reason: 0 }, "2002 00 00"],
  [4, { ...connack, sessionPresent: false, reason: Reason.notAuthorized }, "2002 00 05"],
  [4, { ...connack, sessionPresent: false, reason: Reason.malformedPacket }, ""],
  [5, { type: "suback", packetId: 1, reasons: [2, Reason.notAuthorized] }, "9005 0001 00 0287"],
  [4, { type: "suback", packetId: 1, reasons: [2, Reason.notAuthorized] }, "9004 0001 0280"],
  [5, { type: "unsuback", packetId: 1, reasons: [0x11] }, "b004 0001 00 11"],
  [4, { type: "unsuback", packetId: 1, reasons: [0x11] }, "b002 0001"],
  [5, { type: "pubrel", packetId: 1, reason: 0, properties: none }, "6202 0001"],
  [
    5,
    { ...first, packetId: undefined, properties: { subscriptionIdentifiers: [1, 128] } },
    "3009 0001 74 05 0b01 0b8001",
  ],
  [5, { type: "disconnect", reason: Reason.serverShuttingDown }, "e001 8b"],
  [4, { type: "disconnect", reason: Reason.serverShuttingDown }, ""],
  [4, { type: "pingresp" }, "d000"],
])("MQTT level %i: a server's %o becomes %s", (version, packet, hex) => {
  expect(encodePacket(packet, version).toString("hex")).toBe(hex.replaceAll(" ", ""));
});

test("a text that is too long is not sent", () => {
  const packet: Packet = { ...first, topic: "ü".repeat(33_000), packetId: undefined, properties: none };
  expect(() => encodePacket(packet, 4)).toThrow(RangeError);
});

test("random and mutated bytes give packets or a PacketError", () => {
  let state = 1;
  const below = (limit: number) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
  const outcomes = { packets: 0, errors: 0 };
  for (let round = 0; round < 10_000; round++) {
    const [version, packets] = streams[below(streams.length)]!;
    const splitter = new PacketSplitter(300);
    // Half of the rounds begin with a valid CONNECT, because the splitter decodes other packet types only after a
    // CONNECT.
    if (round % 2 === 0) outcomes.packets += [...splitter.push(encodePacket(packets[0]!, version))].length;
    const bytes = bytesOf([packets[below(packets.length)]!, packets[below(packets.length)]!], version);
    for (let changes = below(4); changes > 0; changes--) bytes[below(bytes.length)] = below(256);
    if (round % 10 === 0) for (let at = 0; at < bytes.length; at++) bytes[at] = below(256);
    try {
      for (let at = 0; at < bytes.length; at += 20) {
        outcomes.packets += [...splitter.push(bytes.subarray(at, at + 20))].length;
        expect(splitter.bufferedBytes).toBeLessThanOrEqual(300);
      }
    } catch (error) {
      if (!(error instanceof PacketError)) throw error;
      outcomes.errors++;
    }
  }
  expect(Math.min(outcomes.packets, outcomes.errors)).toBeGreaterThan(1_000);
});
