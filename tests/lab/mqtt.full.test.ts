/**
 * Tests three sites, each with a hub and a hundred MQTT devices, while uplinks are cut, hubs are killed and clients
 * sleep. In the end, no confirmed message may be missing at any site.
 *
 * `MQTT_TEST_MINUTES=3` shortens the run. `MQTT_TEST_SEED` repeats the faults of another run.
 */
import { detectAbilities } from "meshwork/chaos";
import { afterAll, expect, test } from "vitest";
import { eventually, sleep } from "../kit/wait.mjs";
import { MqttSites, type Sent } from "./support/mqtt-sites.js";

const MINUTES = Number(process.env.MQTT_TEST_MINUTES ?? 30);
const SEED = Number(process.env.MQTT_TEST_SEED ?? Date.now() % 1e6);
const DEVICES = 100;
/** How long to wait until the hubs have saved their clients' positions, which they do every five seconds. */
const SETTLE_MS = 10_000;
const QUIET_MS = 60_000;
/** The most that a hub may send in a quiet minute. Its heartbeats alone take 20 kB. */
const QUIET_BYTES = 500_000;
/**
 * The test waits for subscribers to receive the messages that they still lack. If the number of these messages does not
 * fall for this long, they count as lost.
 */
const PATIENCE_MS = 90_000;
const TOLD = 5;

const { cuts } = detectAbilities();
let mesh: MqttSites | undefined;
afterAll(() => mesh?.down());

/** Waits until every subscriber with a persistent session has received all of these messages. */
async function untilReceived(mesh: MqttSites, messages: readonly Sent[]): Promise<void> {
  const byId = new Map(messages.map((message) => [message.id, message]));
  let count = Number.POSITIVE_INFINITY;
  for (let sinceMs = performance.now(); ; await sleep(2_000)) {
    const answers = await mesh.ask<Record<string, string[]>>("lacking", [...byId.keys()]);
    const lacking = answers.flatMap((answer) => Object.entries(answer)).filter(([, ids]) => ids.length > 0);
    const left = lacking.reduce((sum, [, ids]) => sum + ids.length, 0);
    if (left === 0) return;
    if (left < count) sinceMs = performance.now();
    count = left;
    if (performance.now() - sinceMs < PATIENCE_MS) continue;
    const stories: string[] = [];
    for (const [subscriber, ids] of lacking) {
      stories.push(`${subscriber} lacks ${ids.length} messages, such as`);
      for (const id of ids.slice(0, TOLD)) stories.push(await mesh.story(byId.get(id)!));
    }
    throw new Error(stories.join("\n"));
  }
}

test(`three sites lose no MQTT message in ${MINUTES} minutes of faults with seed ${SEED}`, {
  timeout: (2 * MINUTES + 15) * 60_000,
}, async ({ skip }) => {
  if (!cuts.ok) skip(cuts.detail);
  const beganAt = new Date().toISOString();
  console.log(`began at ${beganAt}`);
  mesh = await MqttSites.up(["a", "b", "c"], DEVICES, SEED);
  const { sites } = mesh;
  await mesh.ask("publish");
  await mesh.trouble(MINUTES * 60_000);
  await mesh.ask("stop");

  const sent = async () => (await mesh!.ask<Sent[]>("sent")).flat();
  await eventually("all messages are confirmed", async () => {
    await sleep(1_000);
    const open = (await sent()).filter(({ confirmedMs }) => confirmedMs === undefined);
    if (open.length > 0) throw new Error(`${open.length} are not, such as ${open[0]!.id}`);
    return true;
  });
  const all = await sent();
  expect(all.length).toBeGreaterThan(MINUTES * DEVICES * 10);
  await untilReceived(
    mesh,
    all.filter(({ isDeleted }) => !isDeleted),
  );

  const newest = Object.assign({}, ...(await mesh.ask<Record<string, string>>("newest")));
  const kept = Object.fromEntries(Object.entries(newest).filter(([, payload]) => payload !== ""));
  for (const site of sites) expect(await site.ask("retained"), `retained values of ${site.name}`).toEqual(kept);

  const state = async () => ({
    received: await mesh!.ask("received"),
    events: await Promise.all(sites.map((site) => site.events())),
  });
  await sleep(SETTLE_MS);
  const before = await state();
  const bytes = sites.map((site) => site.sentBytes);
  await sleep(QUIET_MS);
  const quietBytes = sites.map((site, index) => site.sentBytes - bytes[index]!);
  expect(await state()).toEqual(before);
  expect(Math.max(...quietBytes)).toBeLessThan(QUIET_BYTES);
  const { cuts: cutLinks, kills } = mesh;
  console.log(JSON.stringify({ beganAt, messages: all.length, cutLinks, kills, quietBytes, ...before }));
});
