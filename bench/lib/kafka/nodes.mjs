/** Runs a writer and a keeper of one version of meshwork, each in a process of its own (node-child.mjs). */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { temporaryDirectory } from "../../../tests/kit/leftovers.mjs";
import { Host } from "../../../tests/kit/node-hosts.mjs";

const PROGRAM = fileURLToPath(new URL("./node-child.mjs", import.meta.url));
/** The writer stands for a user's program, so it lacks the variables that the supervisor sets for its nodes. */
const PLAIN_ENV = { TOKIO_WORKER_THREADS: undefined, MALLOC_ARENA_MAX: undefined };
const BURST_EVENTS = 20_000;

export const ask = (host, work, input) => host.call(work, 0, { input });

/** Starts a process that runs node-child.mjs with the library of a checkout. */
export async function startHost(checkout, env = {}) {
  const host = new Host(
    { BENCH_LIBRARY: join(checkout, "packages/meshwork/dist/index.js"), ...env },
    undefined,
    PROGRAM,
  );
  await Promise.race([host.up, host.exited]);
  return host;
}

/** The processes exit by themselves, so that `NODE_OPTIONS=--cpu-prof` gets their profiles. */
export async function closeHosts(hosts) {
  for (const host of hosts) if (host.child.connected) host.child.disconnect();
  await Promise.all(hosts.map(({ exited }) => exited));
}

/**
 * @param {string} side The name of this version in the figures.
 * @param {string} checkout The directory of a built checkout.
 * @param {(row: import("./rows.mjs").Row) => boolean} [takesPart] Selects the rows that this version runs.
 * @returns {Promise<import("./rows.mjs").Program>}
 */
export async function startNodes(side, checkout, takesPart = () => true) {
  const [writer, keeper] = await Promise.all([startHost(checkout, PLAIN_ENV), startHost(checkout)]);
  let directory;
  return {
    async beginStage({ kind, rows }) {
      directory = temporaryDirectory();
      const start = (host, type, more) =>
        ask(host, "start", { kind, options: { mesh: "bench", type, dataDir: join(directory, type), ...more } });
      const { result: seed } = await start(keeper, "keeper", { keep: ["sales", "single"] });
      await start(writer, "till", { seeds: [seed] });
      let stored = 0;
      const run = async (work, count) => {
        const { result: events, ms } = await ask(writer, work, { count, kind });
        if (work === "appendAllWithCopy") stored += events;
        return { events, ms };
      };
      return rows.filter(takesPart).map(({ name, work }) => ({
        side,
        name,
        clientPid: writer.pid,
        serverPids: [keeper.pid],
        async prepare(count) {
          if (work.startsWith("read") && stored < count) await run("appendAllWithCopy", count - stored);
          if (work === "appendAllAfterBurst") await run("appendInFlight", BURST_EVENTS);
        },
        run: (count) => run(work, count),
      }));
    },
    /** The processes go on, so their code stays compiled. */
    async endStage() {
      for (const host of [writer, keeper]) await ask(host, "stop");
      rmSync(directory, { recursive: true });
    },
    close: () => closeHosts([writer, keeper]),
  };
}
