/** Tests what consumers get through the whole port, on the virtual mesh. */
import { acceptTopicLoss, appendTo } from "@meshwork/events";
import { damageText, type MachineOptions, VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import { encodeEvent, FAILED_HEADER, LARGE_KEY, PRODUCT_HEADER } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { Ledgers } from "../ledger/ledgers.js";
import type { TestClient } from "../testing/client.js";
import { batchOf, recordsIn } from "../testing/records.js";
import { VirtualPort, virtualHost } from "../testing/virtual-port.js";
import { ErrorCode } from "../wire/error-codes.js";
import type { SentRequestOf } from "../wire/messages.js";
import { BatchCache } from "./batch-cache.js";
import { OutdatedValues } from "./outdated-values.js";
import { TopicBatches } from "./topic-batches.js";

const MIB = 2 ** 20;
const [LATEST, EARLIEST] = [-1, -2];
const COMPACTED = { keep: { sales: { compact: true } } };

interface FetchOptions extends Omit<SentRequestOf<"Fetch">, "topics"> {
  readonly version?: number;
  readonly asked?: { currentLeaderEpoch?: number; lastFetchedEpoch?: number; partitionMaxBytes?: number };
}

/** A consumer of the topic `sales`. Its offsets count from the beginning of the port's range. */
class Consumer {
  readonly port: VirtualPort;
  readonly client: TestClient;
  base = 0;

  constructor(port: VirtualPort, client = port.connect()) {
    this.port = port;
    this.client = client;
  }

  static async at(node: VirtualNode, partitions = 1): Promise<Consumer> {
    const consumer = new Consumer(await VirtualPort.start(node, { partitions: new Map([["sales", partitions]]) }));
    const { offset } = await consumer.list(LATEST);
    consumer.base = offset - (offset % 1e12);
    return consumer;
  }

  other(client?: TestClient): Consumer {
    return Object.assign(new Consumer(this.port, client), { base: this.base });
  }

  async list(timestamp: number, currentLeaderEpoch = -1) {
    const topics = [{ name: "sales", partitions: [{ partitionIndex: 0, timestamp, currentLeaderEpoch }] }];
    const found = (await this.client.call("ListOffsets", { topics })).topics[0]!.partitions[0]!;
    return { ...found, offset: found.offset < 0 ? found.offset : found.offset - this.base };
  }

  /** Fetches the first partitions from these offsets. */
  async fetchAll(offsets: readonly number[], { version, asked, ...options }: FetchOptions = {}) {
    const partitions = offsets.map((offset, partition) => ({
      ...{ partition, fetchOffset: this.base + offset, partitionMaxBytes: MIB },
      ...asked,
    }));
    const request = { maxWaitMs: 500, minBytes: 1, ...options, topics: [{ topic: "sales", partitions }] };
    const { responses } = await this.client.call("Fetch", request, version);
    return responses[0]!.partitions.map((answer, partition) => {
      const { records, next } = recordsIn(answer.records, this.base + offsets[partition]!);
      return {
        ...answer,
        bytes: answer.records!.length,
        records,
        values: records.map(({ value }) => value && String(value)),
        offsets: records.map(({ offset }) => offset - this.base),
        next: next - this.base,
        end: answer.highWatermark - this.base,
      };
    });
  }

  async fetch(offset: number, options?: FetchOptions) {
    return (await this.fetchAll([offset], options))[0]!;
  }

  /** Fetches until the end of the partition, or until an error. */
  async read(from = 0, options?: FetchOptions) {
    const all = { records: [] as Awaited<ReturnType<Consumer["fetch"]>>["records"], values: [] as (string | null)[] };
    for (let next = from; ; ) {
      const answer = await this.fetch(next, options);
      all.records.push(...answer.records);
      all.values.push(...answer.values);
      ({ next } = answer);
      if (answer.errorCode !== 0 || next >= answer.end) return { ...all, next, errorCode: answer.errorCode };
    }
  }

  async produce(records: Parameters<typeof batchOf>[0], index = 0): Promise<void> {
    const topicData = [{ name: "sales", partitionData: [{ index, records: batchOf(records) }] }];
    const { responses } = await this.client.call("Produce", { acks: 1, timeoutMs: 10_000, topicData });
    expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(0);
  }
}

const withOffice = (
  body: (consumer: Consumer, office: VirtualNode, mesh: VirtualMesh) => Promise<void>,
  { partitions = 1, ...options }: MachineOptions & { partitions?: number } = {},
) =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["sales"], ...options });
    await body(await Consumer.at(office, partitions), office, mesh);
    expect(await mesh.machine("office").node!.close()).toEqual({ timers: 0, files: 0, streams: 0 });
  });

const texts = (count: number, length = 0) => Array.from({ length: count }, (_, n) => `sale-${n}.`.padEnd(length));

async function appendEach(node: VirtualNode, values: readonly string[], copies = 0): Promise<void> {
  for (const value of values) await node.append("sales", value, { copies });
}

async function timed<T>(mesh: VirtualMesh, work: Promise<T>): Promise<T & { tookMs: number }> {
  const startMs = mesh.clock.nowMs();
  return { ...(await work), tookMs: mesh.clock.nowMs() - startMs };
}

test("a fetch waits for minBytes, for maxWaitMs, or until its connection or its node ends", () =>
  withOffice(async (consumer, office, mesh) => {
    expect(await timed(mesh, consumer.fetch(0))).toMatchObject({ errorCode: 0, bytes: 0, end: 0, tookMs: 500 });
    const waiting = timed(mesh, consumer.fetch(0, { minBytes: 1_000, maxWaitMs: 60_000, isolationLevel: 1 }));
    for (const value of texts(3, 400)) await mesh.sleep(1_000).then(() => office.append("sales", value));
    expect(await waiting).toMatchObject({ values: texts(3, 400), end: 3, lastStableOffset: consumer.base + 3 });
    expect((await waiting).tookMs).toBeLessThan(4_000);

    const leaving = consumer.other();
    leaving.fetch(3, { maxWaitMs: 60_000 }).catch(() => {});
    await mesh.until(() => consumer.port.broker.sizes().kafkaFetches === 1);
    leaving.client.close();
    await mesh.until(() => consumer.port.broker.sizes().kafkaFetches === 0, 1_000);

    const last = timed(mesh, consumer.fetch(3, { maxWaitMs: 60_000 }));
    await mesh.sleep(100);
    void office.close();
    expect((await last).tookMs).toBeLessThan(200);
  }));

test("writers do not hold their events back while a consumer waits for them", () =>
  withOffice(async (consumer, office, mesh) => {
    const till = mesh.start("till");
    mesh.setLatency(office, till, 1);
    await appendEach(till, ["first"], 1);
    for (const offset of [1, 2, 3]) {
      const waiting = consumer.fetch(offset, { maxWaitMs: 60_000 });
      await mesh.sleep(offset === 3 ? 59_000 : 50);
      await till.append("sales", "next");
      expect((await timed(mesh, waiting)).tookMs).toBeLessThan(50);
    }
  }));

test("only an answer's first record exceeds a limit, and a partition without room comes first next time", () =>
  withOffice(
    async (consumer) => {
      for (const partition of [0, 1, 2])
        await consumer.produce(
          texts(10, 1_000).map((value) => ({ value })),
          partition,
        );
      const counts = async (options: FetchOptions) =>
        (await consumer.fetchAll([0, 0, 0], options)).map(({ values }) => values.length);
      expect(await counts({ asked: { partitionMaxBytes: 3_500 } })).toEqual([3, 3, 3]);
      expect(await counts({ maxBytes: 12_500 })).toEqual([10, 2, 0]);
      expect(await counts({ maxBytes: 1 })).toEqual([0, 0, 1]);
      expect(await counts({ maxBytes: 1 })).toEqual([1, 0, 0]);
      expect(await counts({ asked: { partitionMaxBytes: 0 }, minBytes: MIB })).toEqual([0, 1, 0]);
    },
    { partitions: 3 },
  ));

test("the partitions of a topic get each event of several writers once, also from the middle of a batch", () =>
  withOffice(
    async (consumer, office, mesh) => {
      const nodes = [office, mesh.start("till")];
      for (let round = 0; round < 6; round++) {
        const values = texts(50).map((text) => `${round}-${text}`);
        await Promise.all(values.map((key) => nodes[round % 2]!.append("sales", key, { key, copies: round % 2 })));
      }
      await mesh.sleep(1_000);
      const [values, offsets] = [[] as (string | null)[], [0, 0, 0]];
      while (values.length < 300)
        for (const [partition, answer] of (await consumer.fetchAll(offsets, { maxBytes: 700 })).entries()) {
          expect(answer.offsets).toEqual(answer.offsets.map((_, index) => offsets[partition]! + index));
          expect(answer.values).toEqual(answer.records.map(({ key }) => String(key)));
          values.push(...answer.values);
          offsets[partition] = answer.next;
        }
      expect(new Set(values).size).toBe(300);
    },
    { partitions: 3 },
  ));

test("a consumer that asks for more of the last records than exist gets all of them", () =>
  withOffice(async (consumer, office) => {
    expect(await consumer.fetch(-10)).toMatchObject({ errorCode: 0, values: [], next: 0 });
    await appendEach(office, texts(3));
    expect(await consumer.fetch(3 - 10)).toMatchObject({ errorCode: 0, values: texts(3) });
  }));

test("the offset 0 means the beginning, and an offset of another port or of a deleted event is refused", () =>
  withOffice(
    async (consumer, office, mesh) => {
      const zero = -consumer.base;
      expect(await consumer.fetch(zero)).toMatchObject({ errorCode: 0, values: [], next: 0 });
      await appendEach(office, texts(5, 2_000));
      expect((await consumer.fetch(zero)).offsets).toEqual([0, 1, 2, 3, 4]);
      await appendEach(office, texts(50, 2_000));
      await mesh.sleep(10_000);
      const { offset: start } = await consumer.list(EARLIEST);
      expect(start).toBeGreaterThan(5);
      for (const offset of [zero, -10]) expect((await consumer.fetch(offset)).offsets[0]).toBe(start);
      for (const offset of [-1e12 + 7, 1e12 + 7, start - 1, 56])
        expect((await consumer.fetch(offset)).errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
      expect(consumer.port.lines.join()).toMatch(/another port.*retention has deleted.*beyond the end/s);
    },
    { keep: { sales: { bytes: 65_536 } }, fileBytes: 8_192 },
  ));

test("leader epochs are checked and end where the next start began, and sessions are declined", () =>
  withOffice(async (before, office, mesh) => {
    await appendEach(office, ["a", "b"]);
    const { leaderEpoch: old } = await before.list(LATEST);
    await office.close();
    const consumer = await Consumer.at(mesh.start("office"));
    await consumer.produce([{ value: "c" }]);
    const { leaderEpoch: epoch } = await consumer.list(LATEST);
    expect((await consumer.read()).records.map(({ leaderEpoch }) => leaderEpoch)).toEqual([old, old, epoch]);
    expect(await consumer.list(EARLIEST)).toMatchObject({ offset: 0, leaderEpoch: old });
    const codes = { [old]: ErrorCode.FENCED_LEADER_EPOCH, [epoch]: 0, [epoch + 1]: ErrorCode.UNKNOWN_LEADER_EPOCH };
    for (const [given, errorCode] of Object.entries(codes)) {
      expect(await consumer.fetch(0, { asked: { currentLeaderEpoch: Number(given) } })).toMatchObject({ errorCode });
      expect(await consumer.list(LATEST, Number(given))).toMatchObject({ errorCode });
    }
    const partitions = [old, epoch, epoch + 1].map((leaderEpoch) => ({ partition: 0, leaderEpoch }));
    const { topics } = await consumer.client.call("OffsetForLeaderEpoch", { topics: [{ topic: "sales", partitions }] });
    expect(topics[0]!.partitions).toMatchObject([
      { leaderEpoch: old, endOffset: consumer.base + 2 },
      { leaderEpoch: epoch, endOffset: consumer.base + 3 },
      { leaderEpoch: -1, endOffset: -1 },
    ]);
    const diverged = await consumer.fetch(3, { asked: { lastFetchedEpoch: old } });
    expect(diverged.divergingEpoch).toEqual({ epoch: old, endOffset: consumer.base + 2 });
    expect((await consumer.fetchAll([0, 0]))[1]!.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect(await consumer.client.call("Fetch", { sessionEpoch: 0 })).toMatchObject({ errorCode: 0, sessionId: 0 });
    expect(await consumer.client.call("Fetch", { sessionId: 7, sessionEpoch: 1 })).toMatchObject({ errorCode: 70 });
  }));

test("a search by time finds the first record that is not earlier, even if times are out of order", () =>
  withOffice(async (consumer) => {
    const times = [50, 10, 70, 30, 2 ** 51, 20];
    for (const part of [times.slice(0, 3), times.slice(3)]) await consumer.produce(part.map((time) => ({ time })));
    for (const time of [0, 50, 51, 71, 2 ** 51 + 1]) {
      const offset = times.findIndex((each) => each >= time);
      expect(await consumer.list(time)).toMatchObject({ errorCode: 0, offset, timestamp: times[offset] ?? -1 });
    }
    expect((await consumer.read()).records.map(({ time }) => time)).toEqual(times);
  }));

test("expired events are holes, even in the cache, and an empty batch covers those at the end", () =>
  withOffice(async (consumer, office, mesh) => {
    for (const value of "abcde") await office.append("sales", value, value === "b" ? {} : { expiresMs: 2_000 });
    expect((await consumer.read()).values).toEqual([..."abcde"]);
    await mesh.sleep(2_000);
    expect(await consumer.fetch(0)).toMatchObject({ offsets: [1], next: 5 });
    expect(await consumer.list(0)).toMatchObject({ offset: 1 });
    // The answer waits, or a client that ignores empty batches would ask without a pause.
    expect(await timed(mesh, consumer.fetch(2))).toMatchObject({ values: [], next: 5, tookMs: 500 });
    expect(await consumer.fetch(2, { version: 10 })).toMatchObject({ bytes: 0, end: 2 });
    await consumer.produce([{ value: "f" }]);
    expect(await consumer.fetch(2)).toMatchObject({ values: ["f"], offsets: [5] });
  }));

test("a large MQTT message is one record", () =>
  withOffice(async (consumer, office) => {
    const append = (body: string, headers: Record<string, string>) =>
      appendTo(office.events.topic("sales"), encodeEvent({ key: LARGE_KEY, body: Buffer.from(body), headers }));
    await append("one ", { [PRODUCT_HEADER.mqttPart]: "0" });
    await append("two", { [PRODUCT_HEADER.mqttPart]: "1" });
    await append("", { [PRODUCT_HEADER.mqttHead]: "2 films/a" });
    expect((await consumer.fetch(1)).records).toMatchObject([
      { key: Buffer.from("films/a"), value: Buffer.from("one two") },
    ]);
  }));

test("the accepted loss of a topic's oldest event is a hole, and puts no consumer out of range", () =>
  withOffice(async (consumer, office, mesh) => {
    const values = texts(3, 500);
    await appendEach(office, values);
    await consumer.read();
    await mesh.sleep(70_000);
    await damageText(mesh, "office", "sales", "sale-0.");
    expect((await consumer.fetch(0)).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    await acceptTopicLoss(office, [office], "sales");
    await mesh.sleep(1_000);
    expect(await consumer.fetch(0)).toMatchObject({ errorCode: 0, values: values.slice(1) });
  }));

test.each(["repaired", "accepted"])("a fetch that finds damage waits until the loss is %s", (ending) =>
  withOffice(
    async (consumer, office, mesh) => {
      const spare = mesh.start("spare", { keep: ["sales"] });
      const till = mesh.start("till");
      const values = texts(30, 500);
      await appendEach(till, values, 2);
      await till.close();
      await spare.close();
      await damageText(mesh, "office", "sales", "sale-10.");
      expect(await consumer.fetch(0)).toMatchObject({ errorCode: 0, values: values.slice(0, 10), next: 10 });
      expect(await timed(mesh, consumer.fetch(10))).toMatchObject({ errorCode: 56, bytes: 0, tookMs: 500 });
      expect(consumer.port.lines.join()).toContain("mesh accept-loss sales");
      expect((await consumer.read(11)).values).toEqual(values.slice(11));
      const waiting = consumer.fetch(10, { maxWaitMs: 120_000 });
      if (ending === "repaired") mesh.start("spare");
      else await acceptTopicLoss(office, [office], "sales");
      const rest = values.slice(ending === "repaired" ? 10 : 11);
      expect(await waiting).toMatchObject({ values: rest, next: 30 });
      await mesh.sleep(70_000);
      expect(consumer.port.broker.sizes().kafkaFetchCacheBytes).toBe(0);
      expect((await consumer.read()).values).toEqual([...values.slice(0, 10), ...rest]);
    },
    { fileBytes: 4_096 },
  ),
);

test.each([{ readers: ["other"], keepers: ["other"] }, { isDeleted: true }])(
  "the rule %o stops a waiting fetch",
  (rule) =>
    VirtualMesh.test(async (mesh) => {
      mesh.isClosed = true;
      const consumer = await Consumer.at(mesh.start("office", { keep: ["sales"] }));
      await consumer.produce([{ value: "a" }]);
      const waiting = consumer.fetch(0, { minBytes: MIB, maxWaitMs: 5_000 });
      await mesh.sleep(1_000);
      mesh.signRules([{ topic: "sales", ...rule }], "office");
      for (const answer of [await waiting, await consumer.fetch(0)])
        expect(answer).toMatchObject({ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, bytes: 0 });
    }),
);

test("a wildcard does not let a client read the failed events of another topic", () =>
  VirtualMesh.test(async (mesh) => {
    const topic = "sales.checks.failed";
    const office = mesh.start("office", { keep: [topic] });
    const client = await (await VirtualPort.start(office)).logIn("audit", { read: ["sales.*"] });
    await appendTo(
      office.events.topic(topic),
      encodeEvent({ body: Buffer.from("a"), headers: { [FAILED_HEADER.id]: "x" } }),
    );
    const topics = [{ topic, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: MIB }] }];
    const { responses } = await client.call("Fetch", { topics, minBytes: 1, maxWaitMs: 5_000 });
    expect(responses[0]!.partitions[0]!.errorCode).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }));

test("archived events keep their offsets, each object is downloaded once, and a failing bucket skips nothing", () =>
  withOffice(
    async (consumer, office, mesh) => {
      const values = texts(48, 2_000);
      await appendEach(office, values);
      await mesh.sleep(120_000);
      expect((await office.events.topic("sales").deleted()).count).toBeGreaterThan(24);
      mesh.bucket.outage = "refuses";
      expect(await consumer.fetch(0)).toMatchObject({ errorCode: 56, bytes: 0 });
      mesh.bucket.outage = "silent";
      expect(await timed(mesh, consumer.fetch(0))).toMatchObject({ bytes: 0, tookMs: 5_000 });
      mesh.bucket.outage = undefined;
      await mesh.sleep(300_000);
      const objects = mesh.bucket.namesIn("shop/sales");
      const { get } = mesh.bucket.requests;
      expect((await consumer.read(0, { maxBytes: 1 })).values).toEqual(values);
      expect(mesh.bucket.requests.get - get).toBeLessThanOrEqual(objects.length);

      await mesh.sleep(70_000);
      expect((await consumer.fetch(21, { maxBytes: 1 })).values).toEqual([values[21]]);
      await mesh.sleep(70_000);
      mesh.bucket.damage(`shop/sales/${objects[3]}`);
      const damaged = await consumer.read();
      expect(damaged).toMatchObject({ errorCode: 56, values: values.slice(0, damaged.next) });
      // Meanwhile, the keeper asks other nodes for the object's events.
      await mesh.sleep(10_000);
      expect((await consumer.fetch(damaged.next)).errorCode).toBe(56);
    },
    { keep: { sales: { archive: true, bytes: 32_768 } }, fileBytes: 8_192, archiveEveryMs: 10_000 },
  ));

test("two ports of a compacted topic end with the table's value of each key", () =>
  withOffice(async (atOffice, office, mesh) => {
    const shop = mesh.start("shop", COMPACTED);
    const atShop = await Consumer.at(shop);
    await mesh.sleep(1_000);
    mesh.split("shop");
    const changes = [
      [atShop, "tea", '"old"'],
      [atOffice, "tea", '"new"'],
      [atOffice, "milk", '"old"'],
      [atShop, "milk", null],
      [atShop, "rice", null],
      [atOffice, "rice", '"new"'],
    ] as const;
    for (const [consumer, key, value] of changes) await mesh.sleep(10).then(() => consumer.produce([{ key, value }]));
    const followed = await atOffice.read();
    mesh.heal();
    await mesh.sleep(60_000);
    const shown = ({ records }: typeof followed) => records.map(({ key, value }) => `${key}=${value}`);
    expect(shown(await atOffice.read(followed.next))).toEqual(["milk=null"]);
    expect(shown(await atShop.read())).toEqual(['tea="old"', "milk=null", "rice=null", 'tea="new"', 'rice="new"']);
    await office.close();
    const restarted = await Consumer.at(mesh.start("office"));
    expect(shown(await restarted.read(followed.next))).toEqual(["milk=null"]);
  }, COMPACTED));

test("the port warns if a producer and the port put a compacted key into different partitions", () =>
  withOffice(
    async (consumer, office) => {
      await office.append("sales", "1", { key: "tea" });
      const placed = (await consumer.fetchAll([0, 0])).findIndex(({ values }) => values.length > 0);
      const warnsAfter = async (partition: number) => {
        await consumer.produce([{ key: "tea", value: "2" }], partition);
        await consumer.fetchAll([0, 0]);
        return consumer.port.lines.join().includes("murmur2_random");
      };
      expect([await warnsAfter(placed), await warnsAfter(1 - placed)]).toEqual([false, true]);
    },
    { ...COMPACTED, partitions: 2 },
  ));

test("after a compaction, the remaining values keep their offsets, and the cache does not bring others back", () =>
  withOffice(
    async (consumer, office, mesh) => {
      const values = texts(40, 1_000);
      await consumer.produce([{ key: "milk", value: "first" }]);
      for (const value of values) {
        await consumer.produce([{ key: "tea", value }]);
        await consumer.fetch(0, { maxBytes: 1 });
      }
      await mesh.sleep(10_000);
      const { count } = await office.events.topic("sales").deleted();
      expect(count).toBeGreaterThan(20);
      const answer = await consumer.fetch(0);
      expect(answer.values).toEqual(["first", ...values.slice(count)]);
      expect(answer.offsets.slice(0, 2)).toEqual([0, 1 + count]);
      expect((await consumer.fetch(5)).offsets[0]).toBe(1 + count);
    },
    { ...COMPACTED, fileBytes: 4_096 },
  ));

test("if a client ignores an empty batch and asks again, the search goes on behind the holes", () =>
  withOffice(async (consumer, office, mesh) => {
    await office.append("sales", "expired", { expiresMs: 1 });
    await mesh.sleep(10);
    expect(await consumer.fetch(0)).toMatchObject({ values: [], next: 1 });
    // The next fetch must not look at this hole again. If it did, it would now find a record there.
    mesh.machine("office").clockErrorMs = -60_000;
    expect((await consumer.fetch(0)).values).toEqual([]);
    expect((await consumer.other().fetch(0)).values).toEqual(["expired"]);
  }));

test("a value that may have lost against a lost event waits for the repair", () =>
  withOffice(async (consumer, office, mesh) => {
    const change = (key: string, value: string, changedAtMs?: number) =>
      appendTo(office.events.topic("sales"), encodeEvent({ key, body: Buffer.from(value), changedAtMs }));
    await change("tea", "newer");
    await change("tea", "older", 1);
    await mesh.sleep(60_000);
    await change("milk", "later");
    await damageText(mesh, "office", "sales", "newer");
    expect((await consumer.fetch(1)).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect((await consumer.fetch(2)).values).toEqual(["later"]);
    await acceptTopicLoss(office, [office], "sales");
    expect((await consumer.read()).values).toEqual(["older", "later"]);
  }, COMPACTED));

test("a scan with too little memory for its keys and results still finds exactly the outdated values", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", COMPACTED);
    const host = virtualHost(office);
    const ledgers = new Ledgers(host);
    const topic = office.events.topic("sales");
    const ledger = await ledgers.open(topic, 1);
    const newestMs = new Map<string, number>();
    const expected: number[] = [];
    const appends = Array.from({ length: 1_500 }, (_, index) => {
      const key = `key-${mesh.random.int(700)}`;
      const changedAtMs = 1 + (index % 3 === 0 ? mesh.random.int(index + 1) : index);
      if (changedAtMs < (newestMs.get(key) ?? 0)) expected.push(index);
      else newestMs.set(key, changedAtMs);
      return appendTo(topic, encodeEvent({ key, changedAtMs, body: index % 5 === 0 ? undefined : Buffer.from("1") }));
    });
    await Promise.all(appends);
    await ledger.caughtUp();
    const { buffers } = virtualHost(office);
    const caches = { disk: new BatchCache(MIB, buffers), archive: new BatchCache(MIB, buffers) };
    const source = { ledger, partition: 0, batches: new TopicBatches(topic, { caches, loads: new Map() }) };
    const memory = { maxBytes: 0, bytes: 0 };
    const scan = new OutdatedValues(source, { memory, share: office.events.shares.own, seed: 1 });
    const found: number[] = [];
    for (let index = 0; index < appends.length; index++) {
      while (scan.end <= ledger.base + index) await scan.extend(ledger.base + index);
      if (scan.has(ledger.base + index)) found.push(index);
    }
    expect(expected.length).toBeGreaterThan(100);
    expect(found).toEqual(expected);
    expect(memory.bytes).toBeLessThan(32_768);
    await ledgers.close();
  }));

test("reused buffers change no record, while one consumer stalls and others push its batches out of the cache", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["sales"] });
    office.events.shares.configure("readAhead", { total: 8 * MIB, perUser: 8 * MIB });
    const values = Array.from({ length: 3_000 }, (_, n) => "".padEnd(4_000, `sale-${n}.`));
    await office.appendAll("sales", values);
    const stalled = await Consumer.at(office);
    stalled.client.stream.pause();
    const late = stalled.read();
    const starts = [0, 1_000, 2_000];
    const reads = await Promise.all(starts.map((from) => stalled.other().read(from)));
    stalled.client.stream.resume();
    for (const [index, read] of [...reads, await late].entries())
      expect(read.values.join() === values.slice(starts[index]).join()).toBe(true);

    const free = () => stalled.port.broker.sizes().kafkaFreeBufferBytes;
    expect(free()).toBeGreaterThan(0);
    expect(office.events.shares.own.takenOf("memory")).toBeGreaterThanOrEqual(free());
    await mesh.sleep(3_000);
    expect(free()).toBe(0);
  }));
