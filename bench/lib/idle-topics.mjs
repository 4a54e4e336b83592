/**
 * Compares idle nodes with and without stored topics. Two meshes of five processes run at the same time, so the
 * machine's load affects both alike. In one mesh, two nodes keep 64 topics, and the other three nodes append to every
 * topic before the measurement.
 */
import { listEachOther } from "../../tests/kit/listing.mjs";
import { Hosts } from "../../tests/kit/node-hosts.mjs";
import { sleep } from "../../tests/kit/wait.mjs";
import { cpuSeconds, memory } from "./proc.mjs";
import { mean, round } from "./stats.mjs";

const KEEPERS = 2;
const WRITERS = 3;
/** The topics that each keeper stores in this benchmark. */
const TOPICS = Array.from({ length: 64 }, (_, index) => `topic-${index}`);
/** The wait before measuring. It exceeds the 30 s after which idle writers close their streams. */
const SETTLE_MS = 50_000;
const WINDOW_MS = 90_000;

/**
 * Compares a mesh that has idle topics with a mesh that has no topics. Returns what a node costs in each mesh: CPU in
 * cores, memory in MB, and bytes a second on its connections.
 */
export async function compareTopics(log, { settleMs = SETTLE_MS, windowMs = WINDOW_MS } = {}) {
  const hosts = new Hosts();
  try {
    const meshes = { without: [], with: [] };
    for (const [mesh, nodes] of Object.entries(meshes)) {
      for (let count = 0; count < KEEPERS + WRITERS; count++) {
        const keep = mesh === "with" && count < KEEPERS ? TOPICS : [];
        nodes.push(await hosts.node({ mesh, keep, seeds: nodes.slice(0, 1).map(({ seed }) => seed) }));
      }
      await listEachOther(nodes);
    }
    await Promise.all(meshes.with.slice(KEEPERS).map((node) => node.call("append", { topics: TOPICS })));
    log(`${TOPICS.length} silent topics beside none; settling ${settleMs / 1_000} s`);
    await sleep(settleMs);
    const read = async () => {
      const costs = {};
      for (const [mesh, nodes] of Object.entries(meshes)) {
        const stats = await Promise.all(nodes.map((node) => node.stats()));
        const bytes = mean(stats.map(bytesOf));
        costs[mesh] = { bytes, cpu: mean(nodes.map(({ host }) => cpuSeconds(host.pid))) };
      }
      return costs;
    };
    const [before, startMs] = [await read(), performance.now()];
    await sleep(windowMs);
    const seconds = (performance.now() - startMs) / 1_000;
    const after = await read();
    return Object.fromEntries(
      Object.entries(meshes).map(([mesh, nodes]) => [
        mesh,
        {
          cores: round((after[mesh].cpu - before[mesh].cpu) / seconds, 5),
          pssMB: round(mean(nodes.map(({ host }) => memory(host.pid).pssMB)), 1),
          bytesPerSecond: round((after[mesh].bytes - before[mesh].bytes) / seconds, 1),
        },
      ]),
    );
  } finally {
    await hosts.stop();
  }
}

const bytesOf = ({ frames }) =>
  Object.values(frames).reduce((sum, { sentBytes, receivedBytes }) => sum + sentBytes + receivedBytes, 0);
