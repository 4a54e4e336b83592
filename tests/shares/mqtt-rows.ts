/** Defines the flood tests for MQTT clients. They cover each type of packet, and the WebSocket. */
import { encodePacket } from "../../packages/mqtt/src/packets/encode.js";
import type { Connect, Packet, Publish, Qos } from "../../packages/mqtt/src/packets/packet.js";
import type { Row } from "./checks.js";
import type { Input } from "./floods.js";
import { either, GROUPS, TOPICS } from "./peer-rows.js";
import type { GreedyClient, Stand } from "./stand.js";
import { overTcp } from "./wires.js";

const MIB = 2 ** 20;
const SESSIONS =
  /^(mqtt(Sessions|Wills|Mailbox.*|Storing)|pool\.(mqttSessions|mqttSessionBytes|mqttMailboxes|stored))$/;
const RETAINED = /^(mqttRetained.*|pool\.(mqttRetained|mqttRetainedBytes|stored))$/;
const LASTING = { sessionExpiryInterval: 3_600 };
const LARGEST_PAYLOAD = Buffer.alloc(4 * MIB - 1_000, 1);

const bytesOf = (...packets: Packet[]) => Buffer.concat(packets.map((packet) => encodePacket(packet, 5)));
const idOf = (n: number) => (n % 65_535) + 1;
const connectOf = ({ name, token }: GreedyClient, clientId: string, more: Partial<Connect> = {}): Connect => ({
  ...{ type: "connect", version: 5, clientId, cleanStart: false, keepAliveSeconds: 0, username: name },
  ...{ password: Buffer.from(token), will: undefined, properties: {}, ...more },
});
const publishOf = (n: number, topic: string, qos: Qos, more: Partial<Publish> = {}): Publish => ({
  ...{ type: "publish", topic: `greedy/${topic}`, payload: Uint8Array.of(1), qos, retain: false, dup: false },
  ...{ packetId: qos === 0 ? undefined : idOf(n), properties: {}, ...more },
});
const subscribeOf = (filters: readonly string[], qos: Qos = 1): Packet => ({
  ...{ type: "subscribe", packetId: 1, properties: {} },
  subscriptions: filters.map((filter) => ({
    filter,
    qos,
    noLocal: false,
    retainAsPublished: false,
    retainHandling: 0,
  })),
});
const times = <T>(count: number, make: (n: number) => T) => Array.from({ length: count }, (_, n) => make(n));
const pairsOf = (count: number, chars: number) => times(count, (n) => [`p${n}`, "\u0001".repeat(chars)] as const);
/**
 * 1,024 filters that match the MQTT topic `greedy/a/a/…`, in which `a` occurs ten times. Each of these ten levels is
 * either `a` or `+` in a filter.
 */
const MATCHING = times(1_024, (n) => `greedy/${times(10, (level) => ((n >> level) & 1 ? "+" : "a")).join("/")}`);
/**
 * 4,096 filters that almost match the MQTT topic `greedy/a/a/…`, in which `a` occurs 22 times. Only the last level of
 * each filter fails to match.
 */
const ALMOST_MATCHING = MATCHING.flatMap((filter) =>
  ["a/a", "a/+", "+/a", "+/+"].map((more) => `${filter}/${more}${"/a".repeat(9)}/z`),
);

/**
 * A SUBSCRIBE packet with the id 1, no properties, and a million copies of the filter `x`. Its Remaining Length field
 * is 4,000,003.
 */
const MILLION_FILTERS = Buffer.concat([
  Uint8Array.of(0x82, 0x83, 0x92, 0xf4, 0x01, 0, 1, 0),
  Buffer.alloc(4e6, Uint8Array.of(0, 1, 120, 1)),
]);

interface Sending {
  readonly unit: (n: number) => Packet | Uint8Array;
  readonly connect?: Partial<Connect>;
  /** The packets that a client sends once, right after it has logged in. */
  readonly first?: readonly Packet[];
}

function packets(entrance: string, sendings: Record<string, Sending | Sending["unit"]>, more: Partial<Row> = {}): Row {
  const inputs = (client: GreedyClient, { ports }: Stand): Input[] =>
    Object.entries(sendings).map(([name, sending], at) => {
      const { unit, connect, first = [] } = typeof sending === "function" ? { unit: sending } : sending;
      const following = bytesOf(...first);
      const encoded = (packet: Packet | Uint8Array) => (packet instanceof Uint8Array ? packet : bytesOf(packet));
      return {
        name,
        open: overTcp(ports.mqtt, client.address),
        opening: (n) => Buffer.concat([bytesOf(connectOf(client, `${at}-${n}`, connect)), following]),
        unit: (n) => encoded(unit(n)),
      };
    });
  return { entrance: `MQTT ${entrance}`, right: "mqtt", inputs, ...more } as Row;
}

/** Returns a function that always returns the same bytes. */
function always(packet: Packet): () => Uint8Array {
  let bytes: Uint8Array | undefined;
  return () => (bytes ??= bytesOf(packet));
}

const answer = (type: "puback" | "pubrec" | "pubrel" | "pubcomp") =>
  packets(
    type,
    { "unknown ids": { connect: { properties: LASTING }, unit: (n) => ({ type, packetId: idOf(n), reason: 0 }) } },
    { lasts: SESSIONS },
  );
/**
 * Builds the test case for a packet type that only servers may send. A client can still send a very large packet of
 * that type.
 */
const ofServer = (entrance: string, type: number) =>
  packets(entrance, {
    "a large packet": () => Buffer.concat([Uint8Array.of(type << 4, 0x80, 0x80, 0x80, 0x01), Buffer.alloc(2 * MIB)]),
  });

/**
 * Builds a WebSocket frame. Clients must mask their frames, so it has an all-zero mask, which leaves the payload
 * unchanged.
 */
function frameOf(opcode: number, payload: Uint8Array): Uint8Array {
  const head = Buffer.alloc(payload.length < 126 ? 6 : 14);
  head[0] = 0x80 | opcode;
  head[1] = 0x80 | (payload.length < 126 ? payload.length : 127);
  if (payload.length >= 126) head.writeUInt32BE(payload.length, 6);
  return Buffer.concat([head, payload]);
}
const UPGRADE =
  "GET /mqtt HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n" +
  "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Protocol: mqtt\r\n\r\n";

export const MQTT_ROWS: readonly Row[] = [
  {
    entrance: "MQTT connect",
    right: "stranger",
    inputs: (client, { ports }) => {
      const will = {
        topic: "a",
        payload: Buffer.alloc(65_000),
        qos: 0 as const,
        retain: false,
        properties: { userProperties: pairsOf(1, 60_000) },
      };
      const guess = (n: number) =>
        bytesOf(connectOf({ ...client, name: "device", token: `guess ${n}` }, "x", { will }));
      return [{ name: "guessed passwords", open: overTcp(ports.mqtt, client.address), unit: guess, isSingle: true }];
    },
  },
  {
    entrance: "MQTT connect",
    right: "mqtt",
    lasts: either(SESSIONS, RETAINED),
    inputs: (client, { ports }) => {
      const properties = { willDelayInterval: 3_600, userProperties: pairsOf(7, 8_000) };
      const will = { topic: "greedy/will", payload: Buffer.alloc(65_000), qos: 1 as const, retain: true, properties };
      const oneSession = (clientId: string, filterOf: (n: number) => string) => {
        const login = bytesOf(connectOf(client, clientId, { properties: LASTING }));
        const subscribe = bytesOf(subscribeOf(times(10_000, filterOf)));
        return (n: number) => Buffer.concat([login, n === 0 ? subscribe : bytesOf({ type: "pingreq" })]);
      };
      const matching = bytesOf(subscribeOf(MATCHING, 0));
      const message = publishOf(0, "a/a/a/a/a/a/a/a/a/a", 0);
      const takeover = bytesOf(connectOf(client, "taken"), ...times(2_000, () => message));
      const shortWill = { ...will, topic: message.topic, payload: message.payload, qos: 0 as const, properties: {} };
      const logins: Record<string, (n: number) => Uint8Array> = {
        "one session with 10,000 subscriptions": oneSession("same", (n) => `greedy/sensor/${n}/state`),
        "one session with 10,000 subscriptions with wildcards": oneSession("wild", (n) => `greedy/${n}/+/state`),
        "sessions with the largest will": (n) => bytesOf(connectOf(client, `w${n}`, { will, properties: LASTING })),
        // Each login takes over the session of the previous connection, which has just sent many messages. The takeover
        // forces the hub to process these messages at once instead of gradually.
        "takeovers behind many messages": (n) =>
          n % 8 === 0 ? Buffer.concat([bytesOf(connectOf(client, `s${n}`)), matching]) : takeover,
        "wills that all its connections get": (n) =>
          Buffer.concat([bytesOf(connectOf(client, `d${n}`, { will: shortWill })), ...(n < 24 ? [matching] : [])]),
        "the most sessions": (n) => bytesOf(connectOf(client, `${n}`.padStart(1_000, "i"), { properties: LASTING })),
      };
      return Object.entries(logins).map(([name, unit]) => ({
        name,
        open: overTcp(ports.mqtt, client.address),
        unit,
        isSingle: true,
      }));
    },
  },
  packets(
    "publish",
    {
      "the smallest messages": (n) => publishOf(n, "x", 0),
      "the largest messages, to itself": {
        first: [subscribeOf(["greedy/large"])],
        unit: (n) => publishOf(n, "large", 1, { payload: LARGEST_PAYLOAD }),
      },
      "messages that all its connections get": {
        first: [subscribeOf(["greedy/all"], 0)],
        unit: (n) => publishOf(n, "all", 0, { payload: Buffer.alloc(8_000) }),
      },
      "filters times subscriptions": {
        first: [subscribeOf(MATCHING)],
        unit: (n) => publishOf(n, "a/a/a/a/a/a/a/a/a/a", 1),
      },
      "filters that almost match": {
        first: [subscribeOf(ALMOST_MATCHING)],
        // Only the first 300 messages have a topic that is expensive to compare with the filters. The hub processes
        // everything that has arrived, so more such messages would keep it busy for minutes.
        unit: (n) =>
          n < 300 ? publishOf(n, `a${"/a".repeat(21)}`, 1) : publishOf(n, "x", 0, { payload: Buffer.alloc(8_000) }),
      },
      "messages that are never released": (n) => publishOf(n, "x", 2),
      "the largest properties": (n) => publishOf(n, "x", 1, { properties: { userProperties: pairsOf(60, 8_000) } }),
      "the most properties": always(
        publishOf(0, "x", 1, { properties: { userProperties: times(60_000, () => ["", ""] as const) } }),
      ),
      "the longest aliases": (n) => publishOf(n, "/".repeat(65_000), 0, { properties: { topicAlias: (n % 10) + 1 } }),
    },
    { lasts: SESSIONS },
  ),
  packets(
    "publish",
    {
      "retained messages with deep topics": (n) =>
        publishOf(n, `${n}/a/b/c/d/e/f/${"g".repeat(900)}`, 1, { retain: true }),
      "the largest retained messages": (n) => publishOf(n, `large/${n}`, 1, { retain: true, payload: LARGEST_PAYLOAD }),
      deletions: (n) => publishOf(n, `gone/${n}`, 0, { retain: true, payload: new Uint8Array(0) }),
    },
    { lasts: RETAINED },
  ),
  packets(
    "subscribe",
    {
      "far too many filters": () => MILLION_FILTERS,
      "refused filters": always(subscribeOf(times(10_000, (n) => `other/${n}`))),
      "the deepest filters": (n) => subscribeOf(times(100, (at) => `greedy/${n}/${at}${"/".repeat(1_000)}`)),
      "searches that find nothing": {
        connect: { properties: LASTING },
        unit: always(
          subscribeOf(
            times(10_000, (n) => `greedy/state/+/${n}`),
            2,
          ),
        ),
      },
      "all retained messages": always(subscribeOf(["greedy/state/#"])),
      "the hub's own topics": always(subscribeOf(["$SYS/#"])),
    },
    { needs: ["retained"], lasts: SESSIONS },
  ),
  packets(
    "unsubscribe",
    {
      "unknown filters": always({
        type: "unsubscribe",
        packetId: 1,
        filters: times(10_000, (n) => `${n}`.padStart(400, "f")),
        properties: {},
      }),
      "shared subscriptions that are left at once": (n) => {
        const filters = times(20, (at) => `$share/g${n}-${at}/greedy/x`);
        return bytesOf(subscribeOf(filters), { type: "unsubscribe", packetId: 2, filters, properties: {} });
      },
    },
    { lasts: either(SESSIONS, GROUPS, TOPICS) },
  ),
  ...(["puback", "pubrec", "pubrel", "pubcomp"] as const).map(answer),
  packets("pingreq", { pings: always({ type: "pingreq" }) }),
  packets(
    "disconnect",
    {
      "with a will": {
        connect: {
          will: { topic: "greedy/will", payload: Buffer.alloc(65_000), qos: 1, retain: false, properties: {} },
        },
        unit: always({ type: "disconnect", reason: 4 }),
      },
    },
    { lasts: SESSIONS },
  ),
  packets("auth", {
    "the largest data": always({
      type: "auth",
      reason: 0x19,
      properties: { authenticationMethod: "x", userProperties: pairsOf(60, 65_000) },
    }),
  }),
  ...Object.entries({ connack: 2, suback: 9, unsuback: 11, pingresp: 13 }).map(([name, type]) => ofServer(name, type)),
  {
    entrance: "GET /mqtt",
    right: "mqtt",
    inputs: (client, { ports }) =>
      Object.entries({
        "the largest frames": frameOf(
          2,
          bytesOf(...times(2, (n) => publishOf(n, "x", 0, { payload: LARGEST_PAYLOAD }))),
        ),
        "empty frames": frameOf(2, new Uint8Array(0)),
        pings: frameOf(9, Buffer.alloc(125)),
      }).map(([name, frame], at) => ({
        name,
        open: overTcp(ports.http, client.address),
        opening: (n: number) =>
          Buffer.concat([Buffer.from(UPGRADE), frameOf(2, bytesOf(connectOf(client, `${at}-${n}`)))]),
        unit: () => frame,
      })),
  },
];
