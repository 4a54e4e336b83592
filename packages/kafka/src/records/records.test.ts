import { MAX_EVENT_BYTES, type PackedEvents, UnitPacker, unpack } from "@meshwork/log";
import {
  decodeByTable,
  decodeEvent,
  encodeEvent,
  headersForHub,
  isKey,
  type LabelledEvent,
  requestNameOf,
} from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { describe, expect, test } from "vitest";
import { batchOf, type TestRecord } from "../testing/records.js";
import { AT, readBatch } from "../wire/batch.js";
import { ErrorCode } from "../wire/error-codes.js";
import { partitionOfKey } from "../wire/murmur2.js";
import { RecordReader } from "../wire/record-reader.js";
import { maxRecordBytes, writeRecord } from "./event-to-record.js";
import { MAX_PORT_STATES, MAX_STATES, ProducerStates } from "./producer-states.js";
import { type Placement, RecordEncoder } from "./record-to-event.js";
import { StoredEvent } from "./stored-event.js";

const WRITER = "ab".repeat(32);
const NOW_MS = 1_800_000_000_000;
const PLAIN = { producerId: -1, producerEpoch: -1, baseSequence: -1, storedCount: 0, partition: 0, partitions: 1 };

function pack(records: readonly TestRecord[], more: Partial<Placement> = {}): PackedEvents {
  const placement = { ...PLAIN, count: records.length, isOfProgram: false, ...more };
  const [reader, packer] = [new RecordReader(readBatch(batchOf(records))), new UnitPacker()];
  const encoder = new RecordEncoder(packer, placement);
  for (let index = 0; reader.next(); index++) if (index >= placement.storedCount) encoder.add(reader);
  return packer.take();
}

const eventsOf = (...given: Parameters<typeof pack>) => unpack(pack(...given));
const eventOf = (record: TestRecord, more?: Partial<Placement>) => eventsOf([record], more)[0]!;

const stored = new StoredEvent();
function read(event: Uint8Array, timeMs = NOW_MS): StoredEvent {
  stored.read(
    { bytes: Buffer.concat([Buffer.alloc(3), event, Buffer.alloc(3, 1)]), id: WRITER, timeMs },
    3,
    3 + event.length,
  );
  return stored;
}

/** Returns the event's record as the first record of a batch, and its time. */
function recordOf(event: Uint8Array, value?: Buffer) {
  const out = Buffer.alloc(maxRecordBytes(read(event), value));
  return { bytes: out.toString("latin1", 0, writeRecord(stored, out, 0, 0, 0, value)), time: stored.timeMs };
}

const expected = (record: TestRecord) => ({
  bytes: batchOf([record]).toString("latin1", AT.records),
  time: record.time ?? 0,
});

const ODD_TEXTS = [
  "",
  "a/+/b",
  "#",
  "$meshwork/derived/x",
  "kafka-hex/61",
  "kafka-sha256/a",
  "\0a",
  "\ufeffa",
  "é/€",
  "a",
];
const CONTENTS = [
  ...ODD_TEXTS,
  null,
  Buffer.from([0xff, 0]),
  "k".repeat(1_024),
  "k".repeat(1_025),
  Buffer.alloc(507),
  Buffer.alloc(508),
];

describe("a record as an event", () => {
  test("comes back byte for byte, and both decoders of events read it alike", () => {
    const random = new Random(1, 0);
    const any = <T>(items: readonly T[]) => items[random.int(items.length)]!;
    const names = [...ODD_TEXTS, "2", "1", "__proto__", "mqtt", "appended-for", Buffer.from([0xc3]), "n".repeat(257)];
    const values = [...CONTENTS, "v".repeat(8_193)];
    const records = Array.from(
      { length: 300 },
      (): TestRecord => ({
        key: any(CONTENTS),
        value: random.chance(0.01) ? Buffer.alloc(200_000, 7) : any(CONTENTS),
        time: any([0, -1, NOW_MS, NOW_MS * 1_000, -62_135_596_800_000]),
        headers: Array.from({ length: any([0, 0, 1, 3, 6]) }, () => [any(names), any(values)] as const),
      }),
    );
    records.push({ headers: Array.from({ length: 200 }, (_, at) => [`${200 - at}`, "v"] as const) });
    const events = eventsOf(records, {
      producerId: 2 ** 53 - 1,
      producerEpoch: 300,
      baseSequence: 5,
      partitions: 200,
      partition: 150,
    });
    for (const [at, event] of events.entries()) {
      expect(recordOf(event)).toEqual(expected(records[at]!));
      const [{ body, kafka, ...quick }, { body: _, kafka: __, ...general }] = [
        decodeEvent(event),
        decodeByTable(event),
      ];
      expect(kafka).toBeDefined();
      expect(quick).toEqual(general);
      expect(body === undefined).toBe(records[at]!.value === null && records[at]!.key !== null);
    }
  });

  test("shows its text to all readers, and takes nine bytes for the rest", () => {
    const headers = [
      ["b", "1"],
      ["binary", Buffer.from([0, 1])],
      ["b", "2"],
      ["none", null],
      ["ü", ""],
    ] as const;
    const { key, body, headers: visible } = decodeEvent(eventOf({ key: "berlin/1", value: "tea", headers }));
    expect([key, Buffer.from(body!).toString(), visible]).toEqual(["berlin/1", "tea", { b: "2", ü: "" }]);
    const sales = Array.from({ length: 20 }, () => ({ key: "berlin", value: "tea", time: NOW_MS }));
    const own = encodeEvent({ key: "berlin", body: Buffer.from("tea") });
    expect(eventsOf(sales, { producerId: 7, producerEpoch: 0, baseSequence: 0 })[1]).toHaveLength(own.length + 9);
  });

  test("has a valid key that no other key gets, so compaction treats keys as Kafka does", () => {
    const keys = CONTENTS.filter((key) => key !== null).map((key) => decodeEvent(eventOf({ key })).key!);
    expect(keys.every(isKey)).toBe(true);
    expect(new Set(keys).size).toBe(keys.length);
    expect(keys.slice(0, 3)).toEqual(["kafka-hex/", "kafka-hex/612f2b2f62", "kafka-hex/23"]);
    expect(keys.filter((key) => /^(\$meshwork|\0)/.test(key))).toEqual([]);
  });

  test("cannot pass for an event of meshwork, a hub or another node", () => {
    const names = ["mqtt", "mqtt-part", "mqtt-parts", "idempotency-key", "appended-for", "\ufeffmqtt"];
    for (const name of names) {
      const record = { key: "+large", headers: [[name, "1 a"]] } as const;
      const labels = decodeEvent(eventOf(record));
      expect([headersForHub(labels).mqtt, headersForHub(labels)["mqtt-parts"], requestNameOf(labels)]).toEqual([
        undefined,
        undefined,
        undefined,
      ]);
      expect(labels.headers?.["appended-for"]).toBeUndefined();
      expect(read(eventOf(record))).toMatchObject({ isPart: false, partCount: 0 });
    }
    const forged = encodeEvent({ key: "other", body: undefined, expiresAtMs: 1 });
    expect(decodeEvent(eventOf({ value: Buffer.from(forged) }))).toMatchObject({
      key: undefined,
      expiresAtMs: undefined,
    });
  });

  test("is refused if it does not fit", () => {
    const refused = (record: TestRecord, code: number) =>
      expect(() => eventOf(record)).toThrow(expect.objectContaining({ code }));
    // This is the largest value that Java's producer sends by default.
    expect(eventOf({ value: Buffer.alloc(MAX_EVENT_BYTES - 88) }).length).toBeLessThanOrEqual(MAX_EVENT_BYTES);
    refused({ value: Buffer.alloc(MAX_EVENT_BYTES) }, ErrorCode.MESSAGE_TOO_LARGE);
    refused({ headers: [["h", Buffer.alloc(MAX_EVENT_BYTES)]] }, ErrorCode.INVALID_RECORD);
    refused({ headers: Array.from({ length: 1_025 }, () => ["h", ""] as const) }, ErrorCode.INVALID_RECORD);
    refused({ time: 2n ** 62n }, ErrorCode.INVALID_TIMESTAMP);
  });

  test("needs a limited number of signatures, however many keys its batch has", () => {
    const { drafts } = pack(Array.from({ length: 10_000 }, (_, at) => ({ key: `${at}` })));
    expect(drafts.length).toBeLessThan(520);
  });

  test("keeps its partition, unless the port has another number of partitions", () => {
    const key = Buffer.from([1, 2, 3]);
    const event = read(eventOf({ key }, { partition: 5, partitions: 6 }));
    expect([1, 6, 97].map((count) => event.partitionOf(count))).toEqual([0, 5, partitionOfKey(97, key)]);
    const [first, second] = [0, 1].map((partition) => read(eventOf({}, { partition, partitions: 2 })).partitionOf(97));
    expect(first).toBe(read(Buffer.from("plain")).partitionOf(97));
    expect(second).toBe((first! + 1) % 97);
  });
});

describe("an event from another source", () => {
  const tea = Buffer.from("tea");
  const hub = { key: "+large", body: undefined, headers: { mqtt: "{}", "mqtt-parts": "2 camera/1" } };

  test.for<[string, LabelledEvent, TestRecord]>([
    ["a plain body", { body: tea }, { value: tea }],
    ["a key and headers", { key: "a", body: tea, headers: { h: "" } }, { key: "a", value: tea, headers: [["h", ""]] }],
    ["a deletion", { key: "a", body: undefined, changedAtMs: 5 }, { key: "a" }],
    ["the deletion of a stand-in", { key: "kafka-hex/00ff", body: undefined }, { key: Buffer.from([0, 255]) }],
    ["a key that only looks like a stand-in", { key: "kafka-hex/61", body: tea }, { key: "kafka-hex/61", value: tea }],
    ["another node's event", { body: tea, appendedFor: WRITER }, { value: tea, headers: [["appended-for", WRITER]] }],
    ["a label of a later version", { body: tea, kafka: Buffer.alloc(7, 0x80) }, { value: tea }],
  ])("becomes a record: %s", ([, event, record]) => {
    expect(recordOf(encodeEvent(event))).toEqual(expected({ ...record, time: NOW_MS }));
  });

  test("says when it expires, and whether it belongs to a large MQTT message", () => {
    expect(read(encodeEvent({ body: tea, expiresAtMs: 9 })).expiresAtMs).toBe(9);
    expect(read(encodeEvent({ key: "+large", body: tea, headers: { "mqtt-part": "0" } })).isPart).toBe(true);
    expect(recordOf(encodeEvent(hub), tea)).toEqual(
      expected({ key: "camera/1", value: tea, headers: [["mqtt", "{}"]], time: NOW_MS }),
    );
    expect(stored.partCount).toBe(2);
    expect(read(encodeEvent({ ...hub, isOfProgram: true })).partCount).toBe(0);
  });

  test("becomes a valid record whatever its bytes are", () => {
    const random = new Random(2, 0);
    const headers = [
      ["a", "b"],
      ["c", null],
    ] as const;
    const samples = [
      encodeEvent(hub),
      eventOf({ key: "#", value: "v", headers }, { producerId: 1, producerEpoch: 0, baseSequence: 0, partitions: 3 }),
    ];
    const states = new ProducerStates();
    for (let round = 0; round < 5_000; round++) {
      const event = Buffer.from(samples[round % 2]!);
      for (let left = random.intBetween(1, 3); left > 0; left--)
        event[random.intBetween(8, event.length - 1)] = random.int(256);
      const reader = new RecordReader({ baseTime: 0, count: 1, records: Buffer.from(recordOf(event).bytes, "latin1") });
      const partition = stored.partitionOf(3);
      if (!reader.next() || reader.next() || ![0, 1, 2].includes(partition)) expect.fail(event.toString("hex"));
      states.add(stored, round);
    }
    expect(ProducerStates.decode(states.encode()).size).toBe(states.size);
  });
});

describe("the states of producers", () => {
  const keyed = (count: number) => Array.from({ length: count }, (_, at) => ({ key: `${at}` }));
  const from = (baseSequence: number, producerEpoch = 0, producerId = 7) => ({
    producerId,
    producerEpoch,
    baseSequence,
  });
  const feed = (states: ProducerStates, events: readonly Uint8Array[], offset: number, timeMs?: number) => {
    for (const [at, event] of events.entries()) states.add(read(event, timeMs), offset + at);
    return states;
  };

  test("follow sequence numbers around their end, and survive a checkpoint in the middle of a batch", () => {
    const events = eventsOf(keyed(30), from(2 ** 31 - 20));
    const states = feed(
      ProducerStates.decode(feed(new ProducerStates(), events.slice(0, 12), 100).encode()),
      events.slice(12),
      112,
    );
    expect(states.progressOf(7, 0)).toMatchObject({ next: 10, batches: [{ count: 30, foundCount: 30, offset: 100 }] });
    expect(() => ProducerStates.decode(states.encode().subarray(0, -1))).toThrow("cut off");
  });

  test("need only one batch of the log, and claim no offset then", () => {
    const packed = pack(keyed(30), from(0));
    const middle = unpack({ ...packed, drafts: packed.drafts.slice(1, 2) });
    expect(feed(new ProducerStates(), middle, 5).progressOf(7, 0)).toMatchObject({
      next: 24,
      batches: [{ foundCount: 12, offset: -1 }],
    });
  });

  test("do not move back when older events return", () => {
    const states = feed(new ProducerStates(), eventsOf(keyed(2), from(4, 1)), 0);
    feed(states, [...eventsOf(keyed(2), from(2, 1)), ...eventsOf(keyed(20), from(90, 0))], 2);
    expect(states.progressOf(7, 0)).toMatchObject({ epoch: 1, next: 6, batches: [{ baseSequence: 4, offset: 0 }] });
  });

  test("expire after a day of other records, but not through one jump of the clock", () => {
    const states = feed(new ProducerStates(), eventsOf([{}], from(0)), 0);
    const laterMs = NOW_MS + 1_000 * 3_600_000;
    for (let hour = 0; hour < 24; hour++) feed(states, [eventOf({})], 1, laterMs + hour * 3_600_000);
    expect(states.size).toBe(1);
    expect(feed(states, [eventOf({})], 1, laterMs + 24 * 3_600_000).size).toBe(0);
  });

  test("are bounded in each topic, and in all topics at the expense of the largest", () => {
    const event = read(eventOf({}, from(0)));
    const withProducers = (count: number) => {
      const states = new ProducerStates();
      for (event.producerId = 0; event.producerId < count; event.producerId++) states.add(event, 0);
      return states;
    };
    const [small, large] = [withProducers(5), withProducers(MAX_STATES + 1)];
    expect([large.size, large.progressOf(0, 0)]).toEqual([MAX_STATES, undefined]);
    ProducerStates.limitTogether([small, ...Array.from({ length: MAX_PORT_STATES / MAX_STATES }, () => large)]);
    expect([small.size, large.size]).toEqual([5, 0.9 * MAX_STATES]);
  });
});
