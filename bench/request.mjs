/**
 * Measures requests and replies of 200 B between two processes on loopback: the latency of single requests, the rate with 64 in flight, and how long a
 * node's first request to another mesh takes.
 */
import { startSink } from "../tests/kit/http-server.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { rawEcho } from "./lib/raw-echo.mjs";
import { mean, percentile, round } from "./lib/stats.mjs";

const PIPELINED = 40_000;
const FIRST_CALLS = 100;

export const title = "Request/response: 200 B, two processes, loopback";

export async function run({ log }) {
  const sink = await startSink();
  const figures = {};
  try {
    figures.traced = await measure("traced", { OTEL_EXPORTER_OTLP_ENDPOINT: sink.url }, log);
    figures.unsampled = await measure("unsampled", { OTEL_TRACES_SAMPLER_ARG: "0" }, log);
  } finally {
    await sink.close();
  }
  log("first calls to another mesh");
  figures.firstCallToMesh = await firstCalls();
  log("the binding alone, one at a time");
  const raw = await rawEcho(5_000, 280);
  figures.bindingAlone = { p50Ms: round(percentile(raw, 0.5)), p99Ms: round(percentile(raw, 0.99)) };
  figures.tracedToBindingAlone = {
    p50: round(figures.traced.p50Ms / figures.bindingAlone.p50Ms, 2),
    p99: round(figures.traced.p99Ms / figures.bindingAlone.p99Ms, 2),
  };
  const { p50Ms, p99Ms } = figures.firstCallToMesh;
  return {
    figures,
    checks: [{ id: "request p99 ≤ 2 ms, traced", ok: figures.traced.p99Ms <= 2 }],
    goals: [{ id: "first call to a mesh ≤ 25 ms (p50), ≤ 100 ms (p99)", ok: p50Ms <= 25 && p99Ms <= 100 }],
  };
}

/**
 * Measures first calls to another mesh, each from a new node. The node asks that mesh's contact for a node of the type
 * `broker`, dials the broker and sends its request.
 */
async function firstCalls() {
  const hosts = new Hosts();
  try {
    const contact = await hosts.node({ mesh: "shop", type: "registry" });
    const broker = await hosts.node({ mesh: "shop", type: "broker", seeds: [contact.seed] });
    await contact.untilListed(broker);
    const callers = await hosts.spawn();
    const options = { mesh: "office", contacts: { shop: [contact.seed] }, sharedProcess: true };
    const latenciesMs = [];
    while (latenciesMs.length < FIRST_CALLS) {
      const caller = await callers.start(options);
      const order = { target: { mesh: "shop", type: "broker" }, count: 1, bytes: 200, inFlight: 1 };
      latenciesMs.push(...(await caller.call("measureRequests", order)).latenciesMs);
      await caller.close();
    }
    return { p50Ms: round(percentile(latenciesMs, 0.5)), p99Ms: round(percentile(latenciesMs, 0.99)) };
  } finally {
    await hosts.stop();
  }
}

async function measure(label, env, log) {
  const hosts = new Hosts();
  try {
    const server = await hosts.node({ mesh: "bench" }, env);
    const client = await hosts.node({ mesh: "bench", seeds: [server.seed] }, env);
    await client.untilListed(server);
    const ask = (count, inFlight) => client.call("measureRequests", { target: server.id, count, bytes: 200, inFlight });
    await ask(3_000, 16);
    log(`${label}: one at a time`);
    const single = await ask(5_000, 1);
    log(`${label}: 64 in flight`);
    const pipelined = await ask(PIPELINED, 64);
    return {
      p50Ms: round(percentile(single.latenciesMs, 0.5)),
      p99Ms: round(percentile(single.latenciesMs, 0.99)),
      meanMs: round(mean(single.latenciesMs)),
      pipelinedPerSecond: Math.round(PIPELINED / pipelined.seconds),
      pipelinedP99Ms: round(percentile(pipelined.latenciesMs, 0.99)),
      clientCpuMicrosPerRequest: round(pipelined.cpuMicrosPerRequest, 1),
    };
  } finally {
    await hosts.stop();
  }
}
