/**
 * Measures how fast a sink copies a topic into NATS JetStream, and how fast a source copies that stream into another
 * topic. The keeper, the copying node and the server each have their own process, and the server has its default
 * settings. The baseline is `nats bench`, with bodies of the same size and without headers.
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";
import { startNode } from "meshwork";
import { buildNatsCli, buildNatsServer, NATS_CLI } from "../scripts/lib/nats-server.mjs";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { mesh } from "../tests/kit/mesh-command.mjs";
import { NatsServers } from "../tests/kit/nats-servers.mjs";
import { runningCommand } from "../tests/kit/running-command.mjs";
import { eventually, sleep } from "../tests/kit/wait.mjs";
import { sales } from "./lib/sales.mjs";

export const title = "Events that go into NATS JetStream, and come back";
export const options = { events: 500_000, rounds: 3 };

const BIND = "127.0.0.1:0";
const MAX_PEAK_MB = 500;

export async function run({ log, options: { events, rounds } }) {
  if (!buildNatsServer() || !buildNatsCli()) throw new Error("NATS's programs cannot be built");
  const servers = await NatsServers.start(["n1"], [], "2m");
  const [server] = servers.addresses;
  const nats = await eventually("NATS answers", () => connect({ servers: server }));
  const { streams } = await jetstreamManager(nats);
  const dataDir = temporaryDirectory();
  const keeper = await startNode({ mesh: "bench", type: "keeper", keep: ["*"], bind: BIND, dataDir });
  const natsBench = (...args) => {
    const output = execFileSync(
      NATS_CLI,
      ["-s", server, "bench", "js", ...args, `--msgs=${events}`, "--size=200", "--no-progress"],
      { stdio: "pipe" },
    );
    return Number(/([\d,]+) msgs\/sec/.exec(output)[1].replaceAll(",", ""));
  };
  const rateOf = ({ tookMs }) => Math.round((1_000 * events) / tookMs);
  try {
    await keeper.appendAll("sales", sales(events));
    const all = [];
    for (let round = 0; round < rounds; round++) {
      const url = `nats://${server}/SALES`;
      const sink = await withNode(keeper, { MESH_SINK: `sales=${url}` }, async (node) => {
        const startedAtMs = performance.now();
        await eventually("the sink catches up", () => node.output().includes("caught up"), 600_000);
        return startedAtMs;
      });
      log(`the sink: ${rateOf(sink)} events/s with at most ${sink.peakMb} MB`);
      const { messages } = (await streams.info("SALES")).state;
      if (messages !== events) throw new Error(`the stream has ${messages} of ${events} events`);
      const source = await withNode(keeper, {}, async (_, cwd) => {
        const ended = new AbortController();
        void mesh(["source", `copy${round}`, url], {}, cwd).then(({ stderr }) => ended.abort(new Error(stderr)));
        // The time counts from the first event, so it does not include the start of the command.
        for await (const _ of keeper.read(`copy${round}`, { signal: ended.signal })) break;
        const startedAtMs = performance.now();
        while ((await lastOf(keeper, `copy${round}`)) < events) {
          ended.signal.throwIfAborted();
          await sleep(250);
        }
        return startedAtMs;
      });
      await streams.delete("SALES");
      log(`the source: ${rateOf(source)} events/s with at most ${source.peakMb} MB`);
      all.push({
        ...{ sinkPerSecond: rateOf(sink), sinkPeakMb: sink.peakMb, sourcePerSecond: rateOf(source) },
        ...{ sourcePeakMb: source.peakMb, publishPerSecond: natsBench("pub", "async", "bench", "--create") },
        consumePerSecond: natsBench("ordered"),
      });
      await streams.delete("benchstream");
      log(`nats bench: ${all.at(-1).publishPerSecond} messages/s published, ${all.at(-1).consumePerSecond} read`);
    }
    const median = (name) => all.map((each) => each[name]).sort((one, other) => one - other)[Math.floor(rounds / 2)];
    const figures = Object.fromEntries(Object.keys(all[0]).map((name) => [name, median(name)]));
    return {
      figures,
      peers: { NATS: nats.info.version },
      checks: [
        {
          id: `each node needs at most ${MAX_PEAK_MB} MB`,
          ok: Math.max(figures.sinkPeakMb, figures.sourcePeakMb) <= MAX_PEAK_MB,
        },
      ],
      goals: [
        { id: "a sink stores ≥ 50,000 events/s in NATS", ok: figures.sinkPerSecond >= 50_000 },
        { id: "a source stores ≥ 20,000 messages/s from NATS", ok: figures.sourcePerSecond >= 20_000 },
      ],
    };
  } finally {
    await keeper.close({ drainMs: 0 });
    await nats.close();
    await servers.stop();
  }
}

/** The topic has one writer, so the number of its last event counts its events. */
async function lastOf(keeper, topic) {
  for await (const { n } of keeper.read(topic, { last: 1, live: false, from: "disk" })) return n;
  return 0;
}

/** Runs `work` beside a new node. `work` resolves when it is done, with the time at which it has begun. */
async function withNode(keeper, env, work) {
  const cwd = temporaryDirectory();
  const node = await runningCommand(
    ["node", "--mesh", "bench", "--type", "copy", "--seed", keeper.seed, "--bind", BIND],
    { cwd, env },
  );
  try {
    const startedAtMs = await work(node, cwd);
    const peakKb = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${node.pid}/status`, "utf8"))[1];
    return { tookMs: performance.now() - startedAtMs, peakMb: Math.round((peakKb * 1_024) / 1e6) };
  } finally {
    await node.stop();
  }
}
