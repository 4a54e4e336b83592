/** Measures the cost of a keeper's startup and reads, for a given history size. */
import { rmSync } from "node:fs";
import { temporaryDirectory } from "../../../tests/kit/leftovers.mjs";
import { Hosts } from "../../../tests/kit/node-hosts.mjs";
import { ACTIVE_KEY, fillKeeper, NEW_EVENTS, SILENT_KEY } from "./history.mjs";
import { MeasuredNode, mediansOf } from "./measured-node.mjs";

const TOPIC = "readings";
const STARTS = 3;
const CALLS = 5;

export async function measureKeeper(size) {
  const dataDir = temporaryDirectory();
  const hosts = new Hosts();
  try {
    const sinceMs = await fillKeeper({ dataDir, topic: TOPIC, size });
    const starts = [];
    let keeper;
    for (let count = 0; count < STARTS; count++) {
      await keeper?.stop();
      keeper = await MeasuredNode.start(hosts, { type: "office", dataDir, keep: [TOPIC] }, TOPIC);
      starts.push(keeper.startCosts);
    }
    const desk = await MeasuredNode.start(hosts, { type: "desk", dataDir: temporaryDirectory(), seeds: [keeper.seed] });
    await desk.call("join");
    // Read once before measuring, because a node's first read also connects to the keeper.
    await desk.call("read", { topic: TOPIC, options: { last: 1 }, expected: 1 });
    const read = (reader, options, expected) => () =>
      reader.measure("read", { topic: TOPIC, options, expected }, keeper);
    return {
      ...mediansOf(starts),
      last10Ms: (await repeat(read(keeper, { last: 10 }, 10))).ms,
      sinceMs: (await repeat(read(keeper, { since: sinceMs }, NEW_EVENTS))).ms,
      ...(await firstAndRepeated("activeKey", read(desk, { key: ACTIVE_KEY, last: 1 }, 1))),
      ...(await firstAndRepeated("silentKey", read(desk, { key: SILENT_KEY, last: 1 }, 1))),
      memoryAfterReadsMB: await keeper.memoryMB(),
    };
  } finally {
    await hosts.stop();
    rmSync(dataDir, { recursive: true, force: true });
  }
}

async function repeat(measure) {
  const samples = [];
  for (let count = 0; count < CALLS; count++) samples.push(await measure());
  return mediansOf(samples);
}

/**
 * Measures the first call and repeated calls separately, because the first call may load data that later calls find in
 * memory.
 */
async function firstAndRepeated(name, measure) {
  const first = await measure();
  const repeated = await repeat(measure);
  return {
    [`${name}FirstMs`]: first.ms,
    [`${name}FirstReadKB`]: first.readKB,
    [`${name}Ms`]: repeated.ms,
    [`${name}ReadKB`]: repeated.readKB,
  };
}
