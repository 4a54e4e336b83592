/**
 * Measures how fast a sink catches up, with the keeper, the sink and PostgreSQL each in its own process. The baseline
 * is the fastest load that PostgreSQL offers on one connection: a binary COPY of the same rows from a file on the
 * server.
 */
import { startNode } from "meshwork";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { startPostgres } from "../tests/kit/postgres.mjs";
import { runningCommand } from "../tests/kit/running-command.mjs";
import { eventually } from "../tests/kit/wait.mjs";
import { sales } from "./lib/sales.mjs";

export const title = "Rows that a sink stores in PostgreSQL";
export const options = { events: 500_000, rounds: 3 };

const BIND = "127.0.0.1:0";

export async function run({ log, options: { events, rounds } }) {
  const db = await startPostgres({ isDurable: true });
  const keeper = await startNode({
    mesh: "bench",
    type: "keeper",
    keep: ["sales"],
    bind: BIND,
    dataDir: temporaryDirectory(),
  });
  try {
    await keeper.appendAll("sales", sales(events));
    const [sinkRates, copyRates] = [[], []];
    for (let round = 0; round < rounds; round++) {
      sinkRates.push(Math.round((1_000 * events) / (await sinkMs(db, keeper.seed))));
      const [{ count }] = await db.sql("SELECT count(*)::int FROM sales WHERE body IS NOT NULL");
      if (count !== events) throw new Error(`the table has ${count} of ${events} events`);
      copyRates.push(Math.round((1_000 * events) / (await copyMs(db))));
      log(`the sink: ${sinkRates.at(-1)} rows/s; COPY: ${copyRates.at(-1)} rows/s`);
    }
    const median = (rates) => rates.toSorted((one, other) => one - other)[Math.floor(rounds / 2)];
    const [perSecond, copyPerSecond] = [median(sinkRates), median(copyRates)];
    const [{ server_version: version }] = await db.sql("SHOW server_version");
    return {
      figures: { perSecond, copyPerSecond },
      peers: { PostgreSQL: version.split(" ")[0] },
      checks: [],
      goals: [{ id: "a sink stores ≥ 50,000 rows/s", ok: perSecond >= 50_000 }],
    };
  } finally {
    await keeper.close({ drainMs: 0 });
    await db.stop();
  }
}

/** Returns the time from the moment at which the sink's node is ready until the sink has caught up. */
async function sinkMs(db, seed) {
  await db.sql("DROP TABLE IF EXISTS sales; CHECKPOINT");
  const sink = await runningCommand(["node", "--mesh", "bench", "--type", "sink", "--seed", seed, "--bind", BIND], {
    cwd: temporaryDirectory(),
    env: { MESH_SINK: "sales", MESH_SINK_URL: db.url, MESH_SINK_PASSWORD_FILE: db.passwordFile },
  });
  try {
    const startedAtMs = performance.now();
    await eventually("the sink catches up", () => sink.output().includes("caught up"), 600_000);
    return performance.now() - startedAtMs;
  } finally {
    await sink.stop();
  }
}

async function copyMs(db) {
  await db.sql(`COPY sales TO '${db.directory}/rows' (FORMAT binary); TRUNCATE sales; CHECKPOINT`);
  const startedAtMs = performance.now();
  await db.sql(`COPY sales FROM '${db.directory}/rows' (FORMAT binary)`);
  return performance.now() - startedAtMs;
}
