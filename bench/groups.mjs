/**
 * Measures how many small events a group processes per second. The keeper and each worker run in separate processes.
 */
import { fork } from "node:child_process";
import { startNode } from "meshwork";
import { killOnExit, temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { sleep } from "../tests/kit/wait.mjs";

export const title = "Events that a group shares among its workers";
export const options = { events: 100_000, workers: 2, rounds: 3 };

const TOPIC = "jobs";
const BODY = Buffer.alloc(200, "x");
const IN_FLIGHT = 5_000;

export async function run({ log, options: { events, workers, rounds } }) {
  const hosts = new Hosts();
  const keeper = await hosts.node({ mesh: "bench", type: "keeper", keep: [TOPIC] });
  const till = await startNode({ mesh: "bench", type: "till", dataDir: temporaryDirectory(), seeds: [keeper.seed] });
  const children = [];
  try {
    await till.joined({ type: "keeper" });
    for (let left = events; left > 0; left -= IN_FLIGHT)
      await Promise.all(Array.from({ length: Math.min(left, IN_FLIGHT) }, () => till.append(TOPIC, BODY)));
    await till.append(TOPIC, BODY, { copies: 1, timeoutMs: 60_000 });
    const rates = [];
    for (let round = 0; round < rounds; round++) {
      const group = `g${round}`;
      const counts = Array.from({ length: workers }, () => 0);
      const started = counts.map((_, index) => {
        const child = fork(new URL("./lib/group-worker.mjs", import.meta.url), [keeper.seed, TOPIC, group]);
        killOnExit(child);
        children.push(child);
        child.on("message", (count) => {
          counts[index] = count;
        });
        return new Promise((resolve) => child.once("message", resolve));
      });
      await Promise.all(started);
      const sum = () => counts.reduce((all, count) => all + count, 0);
      // Start timing now that all workers have joined the group.
      const [before, startMs] = [sum(), performance.now()];
      while (sum() <= events) await sleep(10);
      rates.push(Math.round(((sum() - before) * 1_000) / (performance.now() - startMs)));
      log(`${rates.at(-1).toLocaleString("en")} events/s with ${workers} workers`);
      for (const child of children.splice(0)) child.kill();
    }
    const perSecond = [...rates].sort((one, other) => one - other)[Math.floor(rates.length / 2)];
    const goals = [{ id: "a group shares ≥ 10,000 events/s", ok: perSecond >= 10_000 }];
    return { figures: { perSecond, workers }, checks: [], goals };
  } finally {
    for (const child of children) child.kill();
    await till.close({ drainMs: 0 });
    await hosts.stop();
  }
}
