/**
 * Measures how fast a sink copies a topic into Parquet files, and how much memory its node needs. The keeper and the
 * sink each have their own process. The baseline is DuckDB's COPY of the same rows, from JSON Lines into folders by day.
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { startNode } from "meshwork";
import { installDuckDb } from "../scripts/lib/parquet-readers.mjs";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { runningCommand } from "../tests/kit/running-command.mjs";
import { eventually } from "../tests/kit/wait.mjs";
import { sales } from "./lib/sales.mjs";

export const title = "Events that a sink stores in Parquet files";
export const options = { events: 1_000_000, rounds: 3 };

const BIND = "127.0.0.1:0";
const MAX_PEAK_MB = 500;

export async function run({ log, options: { events, rounds } }) {
  const duckdb = (cwd, sql) =>
    execFileSync(installDuckDb(), ["-list", "-noheader", "-c", sql], { cwd, encoding: "utf8" }).trim();
  const dataDir = temporaryDirectory();
  const keeper = await startNode({ mesh: "bench", type: "keeper", keep: ["sales"], bind: BIND, dataDir });
  try {
    await keeper.appendAll("sales", sales(events));
    const [sinkRates, copyRates, peaksMb] = [[], [], []];
    for (let round = 0; round < rounds; round++) {
      const cwd = temporaryDirectory();
      const { tookMs, peakMb } = await sinkInto(cwd, keeper.seed);
      sinkRates.push(Math.round((1_000 * events) / tookMs));
      peaksMb.push(peakMb);
      const counts = duckdb(cwd, "SELECT count(body), count(DISTINCT id) FROM 'sales/*/*.parquet'");
      if (counts !== `${events}|${events}`) throw new Error(`the files have ${counts} of ${events} events`);
      duckdb(cwd, "COPY (FROM 'sales/*/*.parquet') TO 'rows.ndjson'");
      const startedAtMs = performance.now();
      duckdb(cwd, "COPY (FROM 'rows.ndjson') TO 'copy' (FORMAT parquet, PARTITION_BY day)");
      copyRates.push(Math.round((1_000 * events) / (performance.now() - startedAtMs)));
      log(`the sink: ${sinkRates.at(-1)} events/s with at most ${peakMb} MB; COPY: ${copyRates.at(-1)} rows/s`);
    }
    const median = (rates) => rates.toSorted((one, other) => one - other)[Math.floor(rounds / 2)];
    const [perSecond, copyPerSecond, peakMb] = [median(sinkRates), median(copyRates), Math.max(...peaksMb)];
    return {
      figures: { perSecond, copyPerSecond, peakMb },
      peers: { DuckDB: duckdb(dataDir, "SELECT version()").replace(/^v/, "") },
      checks: [{ id: `the sink's node needs at most ${MAX_PEAK_MB} MB`, ok: peakMb <= MAX_PEAK_MB }],
      goals: [{ id: "a sink stores ≥ 50,000 events/s in Parquet files", ok: perSecond >= 50_000 }],
    };
  } finally {
    await keeper.close({ drainMs: 0 });
  }
}

/** Measures from the moment at which the sink's node is ready until the sink has caught up. */
async function sinkInto(cwd, seed) {
  const args = ["node", "--mesh", "bench", "--type", "sink", "--seed", seed, "--bind", BIND];
  const sink = await runningCommand(args, { cwd, env: { MESH_SINK: "sales=parquet:sales" } });
  try {
    const startedAtMs = performance.now();
    await eventually("the sink catches up", () => sink.output().includes("caught up"), 600_000);
    const peakKb = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${sink.pid}/status`, "utf8"))[1];
    return { tookMs: performance.now() - startedAtMs, peakMb: Math.round((peakKb * 1_024) / 1e6) };
  } finally {
    await sink.stop();
  }
}
