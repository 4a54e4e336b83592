import { Problems } from "@meshwork/base";
import { afterEach, expect, test } from "vitest";
import { logRefusal } from "./connection/refusal-log.js";
import { hubProblems } from "./hub-problems.js";
import { type HubLimits, LimitError, readLimits, USUAL_LIMITS } from "./limits.js";
import { TestClock } from "./testing/test-clock.js";
import type { TestClient } from "./testing/test-hub.js";
import { type VirtualHub, VirtualHubs } from "./testing/virtual-hubs.js";

const hubs = new VirtualHubs();
afterEach(() => hubs.close());

test("limits come from an object or a list, in the spelling of an option or a flag", () => {
  const wanted = { ...USUAL_LIMITS, packetBytes: 16 * 2 ** 20, subscriptions: 20_000 };
  expect(readLimits({ packetBytes: "16MiB", subscriptions: 20_000 })).toEqual(wanted);
  expect(readLimits("packet-bytes = 16MiB, SUBSCRIPTIONS=20000")).toEqual(wanted);
  expect(() => readLimits("packets=1")).toThrow(/the limits are connections, subscriptions/);
  expect(() => readLimits("packet-bytes=1GiB")).toThrow(/packet-bytes=1GiB.*must be/);
});

type Use = (client: TestClient, hub: VirtualHub) => unknown;
const retain = (client: TestClient, topic: string, text = "on") => client.publishAndWait(topic, text, { retain: true });

test.each<[string, Partial<HubLimits>, Use]>([
  ["subscriptions", { subscriptions: 2 }, (client) => client.subscribe(["a", "b", "c"])],
  ["shared-subscriptions", { sharedSubscriptions: 1 }, (client) => client.subscribe(["$share/a/a", "$share/b/b"])],
  ["packet-bytes", { packetBytes: 1_024 }, (client) => client.publish("a", "x".repeat(1_024))],
  ["topic-aliases", { topicAliases: 1 }, (client) => client.publish("a", "", { properties: { topicAlias: 2 } })],
  ["retained-messages", { retainedMessages: 2 }, (client) => retain(client, "a").then(() => retain(client, "b"))],
  ["retained-bytes", { retainedBytes: 1_024 }, (client) => retain(client, "a", "x".repeat(1_024))],
  ["sessions", { sessions: 1 }, (_, hub) => hub.connect({ clientId: "second" })],
  [
    "queued-messages",
    { queuedMessages: 2 },
    async (client, hub) => {
      const slow = await hub.connect({ clientId: "slow", confirms: false, properties: { receiveMaximum: 1 } });
      await slow.subscribe("a");
      for (const qos of [1, 1, 0, 0] as const) client.publish("a", "", { qos });
    },
  ],
])("a refusal by the limit %s names its option", async (flag, limits, use) => {
  const hub = await hubs.start({ limits });
  const client = await hub.connect({ clientId: "first" });
  await use(client, hub);
  // The hub answers an UNSUBSCRIBE after it has handled all earlier packets, unless it has ended the connection.
  client.send({ type: "unsubscribe", packetId: 1, filters: ["none"], properties: {} });
  await client.answer(11).catch(() => {});
  expect(hub.faults.join()).toContain(`--mqtt-limit ${flag}=`);
});

test("each refusal has a line, a repeated one has none, and each limit causes one warning", () => {
  const [lines, warnings] = [[] as string[], [] as string[]];
  const ofNode = new Problems(new TestClock(), ({ kind, text }) => (kind.channel ? lines : warnings).push(text));
  const problems = hubProblems(ofNode, "hub");
  for (const who of ["lamp", "plug", "lamp"]) logRefusal(problems, who, new LimitError(0x97, "too many", "sessions"));
  logRefusal(problems, "lamp", "the password is wrong");
  expect([lines.length, warnings.length]).toEqual([3, 1]);
  for (let at = 0; at < 11_000; at++) logRefusal(problems, `stranger ${at}`, "the password is wrong");
  expect([lines.length, ofNode.list()]).toEqual([10_000, []]);
});
