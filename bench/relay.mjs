/**
 * Measures the throughput of a node's relay, and the CPU time and memory that the relay needs for its clients. The
 * clients speak the relay protocol on loopback.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { killOnExit } from "../tests/kit/leftovers.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { cpuSeconds } from "./lib/proc.mjs";
import { round } from "./lib/stats.mjs";

const CLIENTS = [2, 20, 200];
const WARM_UP_CLIENTS = 500;
const SETTLE_MS = 500;

export const title = "Relay: throughput, CPU and memory";
/** `seconds` is the duration of each measurement, and `idle` is the number of idle clients. */
export const options = { seconds: 5, idle: 1_000 };

export async function run({ log, options: { seconds, idle } }) {
  const relay = child("relay-child.mjs");
  const clients = child("relay-clients-child.mjs");
  try {
    const [{ port }] = await once(relay, "message");
    // Warm up first, because the first clients also cause code compilation and heap growth.
    await ask(clients, { kind: "idle", port, clients: WARM_UP_CLIENTS });
    await sleep(SETTLE_MS);
    const empty = await ask(relay, {});
    await ask(clients, { kind: "idle", port, clients: idle });
    await sleep(SETTLE_MS);
    const full = await ask(relay, {});
    const figures = {
      idleClientKB: round((full.usedBytes - empty.usedBytes) / idle / 1_000, 1),
      idleClientRssKB: round((full.rssBytes - empty.rssBytes) / idle / 1_000, 1),
      clients: {},
    };
    for (const count of CLIENTS) {
      const started = once(clients, "message");
      clients.send({ kind: "pairs", port, clients: count, seconds });
      await started;
      const before = cpuSeconds(relay.pid);
      const [{ bytes, seconds: passedS }] = await once(clients, "message");
      const cpuS = cpuSeconds(relay.pid) - before;
      const MB = bytes / 1e6;
      figures.clients[count] = { MBPerSecond: round(MB / passedS, 1), cpuMsPerMB: round((1_000 * cpuS) / MB, 2) };
      log(`${count} clients: ${JSON.stringify(figures.clients[count])}`);
    }
    const { dropped } = await ask(relay, {});
    figures.dropped = dropped;
    return {
      figures,
      checks: [{ id: "the relay drops nothing that its clients can take", ok: figures.dropped === 0 }],
      goals: [{ id: "memory of an idle client ≤ 10 kB", ok: figures.idleClientRssKB <= 10 }],
    };
  } finally {
    relay.disconnect();
    clients.disconnect();
  }
}

function child(program) {
  const forked = fork(fileURLToPath(new URL(`./lib/${program}`, import.meta.url)), { execArgv: [] });
  killOnExit(forked);
  return forked;
}

async function ask(process, order) {
  const answer = once(process, "message");
  process.send(order);
  return (await answer)[0];
}
