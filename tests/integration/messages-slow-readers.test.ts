/** Tests what happens when a subscriber or the reader of a byte stream is too slow. */
import { afterEach, expect, test } from "vitest";
import { type HostedNode, Hosts } from "../kit/node-hosts.mjs";
import { eventually, sleep } from "../kit/wait.mjs";
import { reaches, startAll, subscribeAll, TOPIC } from "./message-nodes.js";

const hosts = new Hosts();
afterEach(() => hosts.stop());

test("a listener that is too slow loses the oldest messages and hears how many, and the others get all", async () => {
  const [publisher, slow, quick] = (await startAll(hosts, ["a", "b", "c"])) as [HostedNode, HostedNode, HostedNode];
  // Messages are lost until the publisher knows a subscriber and the subscribers are connected to each other.
  await subscribeAll([slow, quick]);
  await reaches(publisher, [slow, quick], "probe");
  await publisher.call("publishTo", { topic: TOPIC, body: "ready" });
  for (const node of [slow, quick]) await node.call("arrivalOf", { body: "ready" });
  const received = async (node: HostedNode) => (await node.stats()).topics[`mesh1/${TOPIC}`].received;
  const [slowBefore, quickBefore] = [await received(slow), await received(quick)];
  await slow.call("subscribeSlowly", { topic: TOPIC });
  const count = 1_200;
  for (let i = 0; i < count; i++) await publisher.call("publishTo", { topic: TOPIC, body: `message ${i}` });
  await eventually("all reach the slow node", async () => (await received(slow)) === slowBefore + count);
  await eventually("all reach the quick node", async () => (await received(quick)) === quickBefore + count);
  await slow.call("resume");
  const missed = async (): Promise<number[]> => slow.call("messages", { topic: TOPIC });
  await eventually("the rest is delivered", async () => (await missed()).length > 1_000);
  const [first, second, ...others] = await missed();
  expect([first, new Set(others)]).toEqual([0, new Set([0])]);
  await eventually("nothing is unaccounted for", async () => (await missed()).length + second! === count);
  expect(await quick.call("messages", { topic: TOPIC })).toHaveLength(quickBefore + count);
});

test("a byte stream waits for a reader that is too slow, and then carries all", async () => {
  const [from, to] = (await startAll(hosts, ["a", "b"])) as [HostedNode, HostedNode];
  await to.call("takeStreams", { isHeld: true });
  const bytes = 64 * 2 ** 20;
  const outcome = from.call("pour", { target: to.name, bytes });
  let before = 0;
  await eventually("the writer waits", async () => {
    const [last, now] = [before, await from.call("poured")];
    before = now;
    await sleep(500);
    return now > 0 && now === last;
  });
  expect(before).toBeLessThan(bytes / 2);
  await to.call("resume");
  expect(await outcome).toBe(String(bytes));
});
