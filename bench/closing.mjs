/**
 * Measures how long closing takes if the other side does not answer. It closes telemetry whose collector never
 * responds, and a node whose neighbour is frozen.
 */
import { once } from "node:events";
import { createServer } from "node:http";
import { createTelemetry } from "@meshwork/telemetry";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { elapsed, Slowest } from "./lib/slowest.mjs";

const ROUNDS = 5;

/** What each figure measures, and its limit in milliseconds. The limit applies to the slowest round. */
const BARS = {
  flushMs: ["flush(100) of telemetry with a silent collector", 300],
  shutdownMs: ["shutdown(2000) of the same", 2_200],
  shutdownAtOnceMs: ["shutdown(0) of the same", 200],
  nodeClosedMs: ["close() of a node with a frozen neighbour and a silent collector", 5_000],
};

export const title = `Closing beside peers that do not answer, the slowest of ${ROUNDS}`;

export async function run() {
  const collector = await silentCollector();
  const slowest = new Slowest(BARS);
  try {
    for (let i = 0; i < ROUNDS; i++) {
      const first = await telemetryWithSpan(collector.url);
      slowest.note("flushMs", await elapsed(() => first.flush(100)));
      slowest.note("shutdownMs", await elapsed(() => first.shutdown(2_000)));
      const second = await telemetryWithSpan(collector.url);
      slowest.note("shutdownAtOnceMs", await elapsed(() => second.shutdown(0)));
      slowest.note("nodeClosedMs", await nodeClosedMs(collector.url));
    }
  } finally {
    collector.close();
  }
  return slowest.result();
}

async function silentCollector() {
  const server = createServer(() => {});
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const close = () => {
    server.close();
    server.closeAllConnections();
  };
  return { url: `http://127.0.0.1:${server.address().port}`, close };
}

async function telemetryWithSpan(url) {
  const telemetry = createTelemetry({
    serviceName: "closing",
    serviceVersion: "0",
    meshId: "m",
    nodeName: "n",
    nodeId: "i",
    sinks: [{ name: "silent", url }],
  });
  await telemetry.withSpan("work", {}, async () => {});
  return telemetry;
}

async function nodeClosedMs(url) {
  const hosts = new Hosts();
  try {
    const frozen = await hosts.node({ mesh: "m" });
    const node = await hosts.node({ mesh: "m", seeds: [frozen.seed], telemetry: { url } });
    await node.untilListed(frozen);
    frozen.host.freeze();
    return await elapsed(() => node.close());
  } finally {
    await hosts.stop();
  }
}
