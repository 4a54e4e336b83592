/**
 * Tests the behaviour of topics that depends on a real node: its options, files, warnings and shutdown. All other
 * behaviour of topics is tested in packages/events.
 */
import { Readable } from "node:stream";
import { NodeFolder } from "@meshwork/log";
import { TOPIC_OPERATIONS, type TopicFigures } from "@meshwork/protocol";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { MeshNode, ReadTopicOptions, TopicEvent } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

let nodes: MemoryNodes;
beforeEach(() => {
  nodes = new MemoryNodes();
});
afterEach(() => nodes.close());

const keep = ["sales"];

/** Reads `count` events. Without a count, it reads all events that exist now. */
async function read(node: MeshNode, count?: number, options: ReadTopicOptions = {}): Promise<TopicEvent[]> {
  const events: TopicEvent[] = [];
  for await (const event of node.read("sales", { live: count !== undefined, ...options })) {
    events.push(event);
    if (events.length === count) break;
  }
  return events;
}
const textsOf = (events: readonly TopicEvent[]) => events.map((event) => event.text());

test("a reader gets the earlier events from a keeper, and then new events live", async () => {
  const office = await nodes.start("office", { keep });
  const [till, page] = [await nodes.start("till"), await nodes.start("page")];
  expect(await till.append("sales", { item: "tea" })).toBe(1);
  expect(await till.append("sales", "coffee", { copies: 1 })).toBe(2);
  const reading = read(page, 3);
  await till.append("sales", "milk");
  const events = await reading;
  expect(textsOf(events)).toEqual(['{"item":"tea"}', "coffee", "milk"]);
  expect(events[0]).toMatchObject({ topic: "sales", n: 1, missed: 0, from: { id: till.id, name: till.name } });
  expect(events[0]!.json()).toEqual({ item: "tea" });
  expect(textsOf(await read(office))).toEqual(textsOf(events));
  expect(textsOf(await read(page, undefined, { after: events[0]!.position }))).toEqual(["coffee", "milk"]);
  expect(textsOf(await read(page, undefined, { last: 1 }))).toEqual(["milk"]);
  expect(textsOf(await read(page, undefined, { since: events[2]!.time + 1 }))).toEqual([]);
});

test("appendAll stores a list, a generator and a stream in their order, whatever the events are", async () => {
  const office = await nodes.start("office", { keep: ["visits"] });
  const till = await nodes.start("till");
  const marked = Buffer.from("e3915c0f7ad826b4ff", "hex");
  const large = "x".repeat(200_000);
  const list = ["tea", Buffer.from("milk"), { item: "sugar" }, 7, marked, "", large, "é€😀"];
  expect(await till.appendAll("visits", list, { copies: 1 })).toBe(list.length);
  function* numbers() {
    for (let number = 0; number < 20_000; number++) yield `visit ${number}`;
  }
  const before = till.append("visits", "before");
  expect(await till.appendAll("visits", numbers())).toBe(20_000);
  expect(await before).toBe(list.length + 1);
  expect(await till.appendAll("visits", Readable.from(["a", "b"]))).toBe(2);
  expect(await till.append("visits", "last")).toBe(20_000 + list.length + 4);
  const texts: string[] = [];
  for await (const { text, body } of office.read("visits")) {
    texts.push(body.length === marked.length && body[0] === 0xe3 ? "marked" : text());
    if (texts.at(-1) === "last") break;
  }
  expect(texts.slice(0, 9)).toEqual(["tea", "milk", '{"item":"sugar"}', "7", "marked", "", large, "é€😀", "before"]);
  expect([texts[9], texts[20_008], ...texts.slice(-3)]).toEqual(["visit 0", "visit 19999", "a", "b", "last"]);
});

test("a node that uses many topics at once prints no warning", async () => {
  const warnings: string[] = [];
  const note = (warning: Error) => warnings.push(warning.message);
  process.on("warning", note);
  try {
    const topics = Array.from({ length: 20 }, (_, index) => `topic-${index}`);
    await nodes.start("office", { keep: topics });
    const till = await nodes.start("till");
    await Promise.all(topics.map((topic) => till.append(topic, "event", { copies: 1 })));
    expect(warnings).toEqual([]);
  } finally {
    process.off("warning", note);
  }
});

test("a node that closes ends its live loops at once, however long it may drain", async () => {
  const office = await nodes.start("office", { keep });
  const page = await nodes.start("page");
  await office.append("sales", "a");
  for (const node of [page, office]) {
    const texts: string[] = [];
    const reading = (async () => {
      for await (const event of node.read("sales")) texts.push(event.text());
    })();
    await expect.poll(() => texts).toEqual(["a"]);
    await node.close({ drainMs: Number.POSITIVE_INFINITY });
    await reading;
  }
});

test("a node does not start with a wrong name or limit in the option keep", async () => {
  const badOption = expect.objectContaining({ code: "MESH_E_BAD_OPTION" });
  await expect(nodes.start("office", { keep: ["a b"] })).rejects.toEqual(badOption);
  await expect(nodes.start("office", { keep: { sales: { days: 0 } } })).rejects.toEqual(badOption);
});

test("a node that keeps all topics says so in its record", async () => {
  const office = await nodes.start("office", { keep: ["*"] });
  expect(office.directory.entries().some(({ record }) => record.keeps?.includes("*"))).toBe(true);
});

test("a keeper that reaches no seed cannot know what other keepers have, but can read its own disk", async () => {
  const office = await nodes.start("office", { keep });
  nodes.network.kill(office.id);
  const till = await nodes.start("till", { keep });
  await till.append("sales", "tea");
  await expect(read(till, undefined, { timeoutMs: 300 })).rejects.toMatchObject({ code: "MESH_E_UNREACHABLE" });
  expect(textsOf(await read(till, undefined, { from: "disk" }))).toEqual(["tea"]);
});

test("a node uses a part of its real disk for events that wait for a keeper", async () => {
  const [till, asker] = await nodes.pair();
  await till.append("sales", "tea");
  const reply = await asker.request(till.id, TOPIC_OPERATIONS.figures, "", { timeoutMs: 60_000 });
  const { maxBytes } = reply.json<TopicFigures[]>()[0]!;
  expect(maxBytes).toBeGreaterThan(2 ** 20);
  expect(maxBytes).toBeLessThanOrEqual(2 ** 30);
  // If the disk's size cannot be read, `space` returns undefined instead of throwing. The limit on events that wait for
  // a keeper normally depends on the disk's size, and then takes its highest value.
  expect(await new NodeFolder("/nowhere/at/all").space()).toBeUndefined();
});
