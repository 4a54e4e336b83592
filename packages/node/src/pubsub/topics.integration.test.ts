/** Tests `publish` and `subscribe` through the public API, between nodes in one process. */
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { MeshNode, TopicMessage } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

const nodes = new MemoryNodes();
const COUNT = 5;
const members: MeshNode[] = [];
beforeAll(async () => {
  for (let number = 0; number < COUNT; number++) members.push(await nodes.start("worker"));
  await Promise.all(members.map((node) => node.joined({ count: COUNT - 1 })));
});
afterAll(() => nodes.close());

let count = 0;
const newTopic = () => `topic-${count++}`;

/** Resolves once every node's directory lists this number of subscribers of the topic. */
const listed = (topic: string, subscribers: number) =>
  expect
    .poll(() =>
      members.map((node) => node.directory.entries().filter(({ record }) => record.topics?.includes(topic)).length),
    )
    .toEqual(members.map(() => subscribers));

describe("A published message", () => {
  test("reaches every subscriber once, the publisher included, and nobody else", async () => {
    const topic = newTopic();
    const got = new Map<string, unknown[]>();
    for (const node of members.slice(0, 4))
      node.subscribe(topic, (message) => got.set(node.name, [...(got.get(node.name) ?? []), message.json()]));
    await listed(topic, 4);
    const before = members[4]?.stats().frames.gossip?.received;
    for (let number = 0; number < 20; number++) await members[0]?.publish(topic, { number });
    const all = Array.from({ length: 20 }, (_, number) => ({ number }));
    await expect.poll(() => [...got.values()].map(({ length }) => length)).toEqual([20, 20, 20, 20]);
    for (const messages of got.values()) expect(messages).toEqual(expect.arrayContaining(all));
    expect((members[4]?.stats().frames.gossip?.received ?? 0) - (before ?? 0)).toBeLessThan(20);
  });

  test("comes from a node that does not subscribe, too, and names it", async () => {
    const topic = newTopic();
    const got: TopicMessage[] = [];
    for (const node of members.slice(1, 3)) node.subscribe(topic, (message) => void got.push(message));
    await listed(topic, 2);
    await members[4]?.publish(topic, "hello");
    await expect.poll(() => got).toHaveLength(2);
    for (const message of got) {
      expect([message.text(), message.from, message.missed]).toEqual([
        "hello",
        { id: members[4]?.id, name: members[4]?.name },
        0,
      ]);
    }
  });

  test("goes nowhere without subscribers", async () => {
    await expect(members[0]?.publish(newTopic(), "hello")).resolves.toBeUndefined();
  });

  test.each([
    ["too long", "x".repeat(3_841), "MESH_E_BROADCAST_TOO_LARGE"],
    ["no JSON", () => {}, "MESH_E_BAD_ARGUMENT"],
  ])("that is %s is refused", async (_, body, code) => {
    await expect(members[0]?.publish(newTopic(), body)).rejects.toMatchObject({ code });
  });
});

describe("A subscriber", () => {
  test("that is slow loses the oldest messages, and is told how many", async () => {
    const topic = newTopic();
    const got: TopicMessage[] = [];
    let goOn = () => {};
    const first = new Promise<void>((resolve) => (goOn = resolve));
    const subscription = members[0]!.subscribe(topic, async (message) => {
      got.push(message);
      await first;
    });
    for (let number = 0; number < 1_100; number++) await members[0]?.publish(topic, String(number));
    expect(subscription.missed).toBe(1_100 - 1 - 1_024);
    expect(members[0]!.stats().overflows).toEqual({ calls: 0, requests: 0, replies: 0, topics: 75 });
    goOn();
    await expect.poll(() => got.length).toBe(1_025);
    expect([got[1]?.missed, got[2]?.missed, got.at(-1)?.text()]).toEqual([75, 0, "1099"]);
  });

  test("that has ended gets nothing more", async () => {
    const topic = newTopic();
    const listener = vi.fn();
    const subscription = members[0]!.subscribe(topic, listener);
    await members[0]?.publish(topic, "one");
    subscription.close();
    await members[0]?.publish(topic, "two");
    expect(listener).toHaveBeenCalledTimes(1);
    await listed(topic, 0);
  });

  test("that came late gets the next message", async () => {
    const topic = newTopic();
    members[1]?.subscribe(topic, () => {});
    await listed(topic, 1);
    const listener = vi.fn();
    members[2]?.subscribe(topic, listener);
    await listed(topic, 2);
    await members[1]?.publish(topic, "news");
    await expect.poll(() => listener.mock.calls).toHaveLength(1);
  });
});

test("A node's record has room for a limited number of topics", () => {
  const subscribe = () => {
    for (let number = 0; number < 100; number++) members[3]?.subscribe(`many-${number}`, () => {});
  };
  expect(subscribe).toThrow(expect.objectContaining({ code: "MESH_E_RECORD_TOO_LARGE" }));
});
