/** Measures how long a directory change takes to reach all nodes: from `close()` of one node to the `changes()` event of each other node. */
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { percentile, round } from "./lib/stats.mjs";

const NODES = 18;
const ROUNDS = 15;
const NOTICE_TIMEOUT_MS = 10_000;
/** The time within which every node must have reported the change. */
const EVERYWHERE_MS = 150;

export const title = `Directory change: a node leaves a quiet mesh of ${NODES}, until every survivor's event`;

export async function run({ log }) {
  const hosts = new Hosts();
  const delaysMs = [];
  const slowestMs = [];
  const nodes = [];
  const addOne = async () => {
    const node = await hosts.node({ mesh: "bench", seeds: nodes.slice(0, 3).map(({ seed }) => seed) });
    await Promise.all(nodes.map((other) => other.untilListed(node)));
    nodes.push(node);
  };
  try {
    while (nodes.length < NODES) await addOne();
    await sleep(5_000);
    for (let round = 0; round < ROUNDS; round++) {
      const leaver = nodes.pop();
      const left = ({ kind, id }) => kind === "left" && id === leaver.id;
      const { atMs } = await leaver.close();
      const delays = await Promise.all(
        nodes.map((node) =>
          node.until("the change", left, { timeoutMs: NOTICE_TIMEOUT_MS }).then(
            (change) => change.atMs - atMs,
            () => Number.POSITIVE_INFINITY,
          ),
        ),
      );
      delaysMs.push(...delays);
      slowestMs.push(Math.max(...delays));
      log(`round ${round + 1}: everywhere after ${slowestMs.at(-1).toFixed(1)} ms`);
      await leaver.host.kill();
      await addOne();
      await sleep(2_500);
    }
  } finally {
    await hosts.stop();
  }
  const missed = delaysMs.filter((delay) => !Number.isFinite(delay)).length;
  const [everywhereP50Ms, everywhereP99Ms] = [0.5, 0.99].map((share) => round(percentile(slowestMs, share), 1));
  return {
    figures: {
      p50Ms: round(percentile(delaysMs, 0.5), 1),
      p99Ms: round(percentile(delaysMs, 0.99), 1),
      everywhereP50Ms,
      everywhereP99Ms,
      events: delaysMs.length - missed,
      missed,
    },
    checks: [
      { id: "every survivor saw every change", ok: missed === 0 },
      { id: `change seen everywhere ≤ ${EVERYWHERE_MS} ms (p99)`, ok: everywhereP99Ms <= EVERYWHERE_MS },
    ],
    goals: [{ id: "change seen everywhere ≤ 25 ms (p50)", ok: everywhereP50Ms <= 25 }],
  };
}
