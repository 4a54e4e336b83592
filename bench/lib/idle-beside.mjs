/**
 * Compares the CPU use of idle nodes of this version with that of an earlier version. Each version runs as a mesh of
 * nine processes. Both meshes run at the same time, so other load on the machine affects them alike.
 */
import { hostOfCommit, RELEASED_COMMIT } from "../../tests/kit/earlier-version.mjs";
import { listEachOther } from "../../tests/kit/listing.mjs";
import { Hosts } from "../../tests/kit/node-hosts.mjs";
import { sleep } from "../../tests/kit/wait.mjs";
import { cpuSeconds } from "./proc.mjs";
import { mean, round } from "./stats.mjs";

const NODES = 9;
const SETTLE_MS = 50_000;
const WINDOW_MS = 90_000;

/**
 * Returns an idle node's average CPU use, in cores, for this version and for the released version (`RELEASED_COMMIT`).
 * It also returns the ratio of the two values.
 */
export async function compareIdle(log) {
  const hosts = new Hosts();
  try {
    const programs = { earlier: await hostOfCommit(RELEASED_COMMIT), now: undefined };
    const pids = {};
    for (const [version, program] of Object.entries(programs)) {
      const nodes = [];
      for (let count = 0; count < NODES; count++) {
        const host = await hosts.spawn({}, undefined, program);
        nodes.push(await host.start({ mesh: version, seeds: nodes.slice(0, 1).map(({ seed }) => seed) }));
      }
      await listEachOther(nodes);
      pids[version] = nodes.map(({ host }) => host.pid);
    }
    log(`${NODES} nodes of commit ${RELEASED_COMMIT} beside ${NODES} of this one; settling ${SETTLE_MS / 1_000} s`);
    await sleep(SETTLE_MS);
    const read = () => Object.fromEntries(Object.entries(pids).map(([name, all]) => [name, mean(all.map(cpuSeconds))]));
    const [before, startMs] = [read(), performance.now()];
    await sleep(WINDOW_MS);
    const seconds = (performance.now() - startMs) / 1_000;
    const after = read();
    const cores = (version) => (after[version] - before[version]) / seconds;
    return {
      earlierCores: round(cores("earlier"), 5),
      nowCores: round(cores("now"), 5),
      ratio: round(cores("now") / cores("earlier"), 2),
    };
  } finally {
    await hosts.stop();
  }
}
