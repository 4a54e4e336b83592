/** What a subscriber and the reader of a byte stream get if they are too slow. */
import { afterEach, expect, test } from "vitest";
import { type HostedNode, Hosts } from "../kit/node-hosts.mjs";
import { eventually, sleep } from "../kit/wait.mjs";
import { startAll, subscribeAll, TOPIC } from "./message-nodes.js";

const hosts = new Hosts();
afterEach(() => hosts.stop());

test("a listener that is too slow loses the oldest messages and hears how many, and the others get all", async () => {
  const [publisher, slow, quick] = (await startAll(hosts, ["a", "b", "c"])) as [HostedNode, HostedNode, HostedNode];
  await slow.call("subscribeSlowly", { topic: TOPIC });
  await subscribeAll([quick], [slow, quick]);
  const count = 1_200;
  for (let i = 0; i < count; i++) await publisher.call("publishTo", { topic: TOPIC, body: `message ${i}` });
  const received = async (node: HostedNode) => (await node.stats()).topics?.[`mesh1/${TOPIC}`]?.received;
  for (const node of [slow, quick]) await eventually("all arrived", async () => (await received(node)) === count);
  await slow.call("resume");
  const missed = async (): Promise<number[]> => slow.call("messages", { topic: TOPIC });
  await eventually("the rest is delivered", async () => (await missed()).length > 1_000);
  const [first, second, ...others] = await missed();
  expect([first, new Set(others)]).toEqual([0, new Set([0])]);
  await eventually("nothing is unaccounted for", async () => (await missed()).length + second! === count);
  expect(await quick.call("messages", { topic: TOPIC })).toHaveLength(count);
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
