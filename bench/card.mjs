/**
 * Measures how much an MQTT hub writes to its SD card while devices send ten messages a second with QoS 0. It also
 * measures how much a leaf writes to its SD card.
 */
import { join } from "node:path";
import mqtt from "mqtt";
import { freePort } from "../tests/kit/free-port.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { mountCard } from "./lib/card.mjs";
import { leafWrites } from "./lib/leaf-card.mjs";

export const title = "What an MQTT hub and a leaf write to their cards";
export const options = { messages: 600, readings: 18 };

const PAYLOAD = Buffer.alloc(200, "x");
const PAUSE_MS = 100;
const DEVICES = 300;
/**
 * The number of initial messages that are not counted, because an idle hub writes its first messages without batching
 * them.
 */
const WARM_UP = 50;
const GOAL_BYTES = 2_500;

export async function run({ options: { messages, readings } }) {
  const card = mountCard();
  if (card === undefined)
    return { figures: {}, checks: [], skipped: [{ id: "card", reason: "needs root and a loop device" }] };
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
    return { figures: { bytesEach, leafBytesEach: await leafWrites(readings) }, checks: [], goals };
  } finally {
    await hosts.stop();
    card.unmount();
  }
}
