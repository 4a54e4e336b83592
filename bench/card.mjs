/**
 * Measures how much a node writes to its SD card: a keeper that appends one event after another, an MQTT hub whose
 * devices send ten messages a second with QoS 0, and a leaf. `--parts append` measures only the first, in seconds.
 */
import { join } from "node:path";
import { startNode } from "meshwork";
import mqtt from "mqtt";
import { freePort } from "../tests/kit/free-port.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { mountCard } from "./lib/card.mjs";
import { leafWrites } from "./lib/leaf-card.mjs";
import { round } from "./lib/stats.mjs";

const PARTS = { append: measureAppends, hub: measureHub, leaf: measureLeaves };

export const title = "What a keeper, an MQTT hub and a leaf write to their cards";
export const options = { appends: 1_000, messages: 600, readings: 18, parts: Object.keys(PARTS) };
export const optionTypes = {
  parts: {
    expected: `a list with commas; there are ${Object.keys(PARTS).join(", ")}`,
    parse: (list) => (list.split(",").every((part) => part in PARTS) ? list.split(",") : undefined),
  },
};

const PAYLOAD = Buffer.alloc(200, "x");
const PAUSE_MS = 100;
const DEVICES = 300;
/**
 * The number of initial messages that are not counted, because an idle hub writes its first messages without batching
 * them, and an idle log writes its first events without zeros behind them.
 */
const WARM_UP = 50;
const GOAL_BYTES = 2_500;

export async function run({ options }) {
  const card = mountCard();
  if (card === undefined)
    return { figures: {}, checks: [], skipped: [{ id: "card", reason: "needs root and a loop device" }] };
  try {
    const [figures, goals] = [{}, []];
    for (const part of options.parts) {
      const result = await PARTS[part](card, options);
      Object.assign(figures, result.figures);
      goals.push(...result.goals);
    }
    return { figures, checks: [], goals };
  } finally {
    card.unmount();
  }
}

async function measureAppends(card, { appends }) {
  const node = await startNode({ mesh: "bench", type: "till", keep: ["sales"], dataDir: join(card.directory, "till") });
  try {
    for (let n = 0; n < WARM_UP; n++) await node.append("sales", PAYLOAD);
    const [bytesBefore, flushesBefore] = [card.writtenBytes(), card.flushes()];
    for (let n = 0; n < appends; n++) await node.append("sales", PAYLOAD);
    const bytes = Math.round((card.writtenBytes() - bytesBefore) / appends);
    const flushes = round((card.flushes() - flushesBefore) / appends, 2);
    // The average is slightly above one flush, because the log sometimes writes new zeros and its checksums.
    const goal = { id: "one append costs ≤ 6,000 B of writes and one flush", ok: bytes <= 6_000 && flushes < 1.05 };
    return { figures: { eachAppend: { bytes, flushes } }, goals: [goal] };
  } finally {
    await node.close({ drainMs: 0 });
  }
}

async function measureHub(card, { messages }) {
  const hosts = new Hosts();
  try {
    const port = await freePort();
    await hosts.node({ mesh: "bench", type: "hub", mqtt: `${port}`, dataDir: join(card.directory, "hub") });
    const connect = (more) => mqtt.connectAsync(`mqtt://127.0.0.1:${port}`, more);
    const [devices, server] = [await connect({}), await connect({ clientId: "server", clean: false })];
    await server.subscribeAsync("home/#", { qos: 1 });
    const send = async (count, retain) => {
      for (let n = 0; n < count; n++) {
        devices.publish(`home/sensor-${n % DEVICES}/state`, PAYLOAD, { retain });
        await sleep(PAUSE_MS);
      }
    };
    const bytesEach = {};
    for (const retain of [false, true]) {
      await send(WARM_UP, retain);
      const before = card.writtenBytes();
      await send(messages, retain);
      bytesEach[retain ? "retained" : "plain"] = Math.round((card.writtenBytes() - before) / messages);
    }
    await Promise.all([devices.endAsync(), server.endAsync()]);
    const goals = Object.entries(bytesEach).map(([kind, bytes]) => ({
      id: `a ${kind} message with QoS 0 costs ≤ 2.5 kB of writes`,
      ok: bytes <= GOAL_BYTES,
    }));
    return { figures: { bytesEach }, goals };
  } finally {
    await hosts.stop();
  }
}

/** Each leaf mounts a card of its own. */
async function measureLeaves(_card, { readings }) {
  return { figures: { leafBytesEach: await leafWrites(readings) }, goals: [] };
}
