/**
 * Runs random scripts of MQTT client actions against a hub and against Mosquitto. Each client must receive the same
 * packets from both brokers.
 */
import { afterAll, beforeAll, describe, test } from "vitest";
import { freePort } from "../kit/free-port.mjs";
import { startMosquitto } from "../kit/mosquitto.mjs";
import { Hosts } from "../kit/node-hosts.mjs";
import { compareBrokers } from "./comparison.js";
import { generateScript } from "./generator.js";
import type { Broker } from "./player.js";
import { inBatches, seedsOf } from "./seeds.js";

/**
 * The number of generated test scripts after which the test starts fresh brokers. Each script leaves persistent
 * sessions and shared subscriptions behind, and too many of them would exceed a hub's limits.
 */
const SCRIPTS_PER_BROKER = 200;
const isSelfTest = process.env.MESH_DIFFERENTIAL_SELF_TEST === "1";

for (const seeds of inBatches(seedsOf({ quick: 50, full: 2_000 }), SCRIPTS_PER_BROKER)) {
  describe(`${isSelfTest ? "a second Mosquitto" : "a hub"} agrees with Mosquitto`, () => {
    const stops: (() => unknown)[] = [];
    let reference: Broker;
    let candidate: Broker;

    async function mosquitto(): Promise<Broker> {
      // Raise Mosquitto's limits on queued messages. The last setting makes it send MQTT 3.1.1 clients one copy per
      // matching subscription, as it does for MQTT 5.
      const settings = ["max_inflight_messages 1000", "max_queued_messages 10000", "allow_duplicate_messages true"];
      const { port, child } = (await startMosquitto(settings))!;
      stops.push(() => child.kill("SIGKILL"));
      return { isMosquitto: true, addressFor: () => ({ host: "127.0.0.1", port }) };
    }

    async function hub(): Promise<Broker> {
      const [hosts, port] = [new Hosts(), await freePort()];
      stops.push(() => hosts.stop());
      await hosts.node({ mesh: "differential", type: "hub", mqtt: `${port}` });
      return { isMosquitto: false, addressFor: () => ({ host: "127.0.0.1", port }) };
    }

    beforeAll(async () => {
      reference = await mosquitto();
      candidate = await (isSelfTest ? mosquitto() : hub());
    });
    afterAll(() => Promise.all(stops.map((stop) => stop())));

    test.concurrent.each(seeds)("seed %i", (seed) => compareBrokers(generateScript(seed), reference, candidate));
  });
}
