/** Tests that each way of appending many keys at once writes wide batches, which another node can read by key. */
import { serveKafka } from "@meshwork/kafka";
import { serveMqtt } from "@meshwork/mqtt";
import { type MeshNode, startNode } from "@meshwork/node";
import { connectAsync } from "mqtt";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { batchOf } from "../../packages/kafka/dist/testing/records.js";
import { connectKafka, fetchFrom } from "../kit/kafka-requests.js";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { countWideBatches } from "../kit/wide-batches.js";

const KEYS = Array.from({ length: 192 }, (_, n) => `till/${n}`);
let office: MeshNode;
let desk: MeshNode;

beforeAll(async () => {
  const common = { mesh: "shop", sharedProcess: true };
  const keep = { sales: {}, prices: { compact: true }, "*": {} };
  office = await startNode({ ...common, type: "office", dataDir: temporaryDirectory(), keep });
  desk = await startNode({ ...common, type: "desk", dataDir: temporaryDirectory(), seeds: [office.seed] });
  await desk.joined({ type: "office" });
});
afterAll(() => desk.close().then(() => office.close()));

const appendAll = (topic: string) => desk.appendAll(topic, KEYS, { labels: (key) => ({ key: `${key}` }), copies: 1 });

/** Each way appends one event for each key, to the topic with the way's name. */
const WAYS: Record<string, (topic: string) => Promise<unknown>> = {
  sales: appendAll,
  calls: (topic) => Promise.all(KEYS.map((key) => desk.append(topic, key, { key, copies: 1 }))),
  async mqtt(mqttTopic) {
    const client = await connectAsync(
      `mqtt://127.0.0.1:${await serveMqtt(office, { mqtt: "127.0.0.1:0", mqttTopic })}`,
    );
    await Promise.all(KEYS.map((key) => client.publishAsync(key, key, { qos: 1 })));
    await client.endAsync();
  },
  async kafka(name) {
    const client = connectKafka((await serveKafka(office, { kafka: "0" }))!);
    onTestFinished(() => void client.close());
    const records = batchOf(KEYS.map((key) => ({ key, value: key, time: Date.now() })));
    await client.call("Produce", { acks: -1, timeoutMs: 30_000, topicData: [{ name, partitionData: [{ records }] }] });
    expect(await fetchFrom(client, name)).toBe(KEYS.map((key) => `${key} ${key}\n`).join(""));
  },
};

test.each(Object.keys(WAYS))("the topic %s gets wide batches", async (topic) => {
  await WAYS[topic]!(topic);
  expect(countWideBatches(office.dataDir, `shop/${topic}`)).toBeGreaterThan(0);
  const texts: string[] = [];
  for await (const event of desk.read(topic, { live: false, key: KEYS.at(-1)! })) texts.push(event.text());
  expect(texts).toEqual(KEYS.slice(-1));
});

test("a keeper's record tells writers which topics it compacts", async () => {
  await appendAll("prices");
  expect(countWideBatches(office.dataDir, "shop/prices")).toBe(0);
});
