/**
 * Measures what the ledger of the Kafka port costs as a topic ages. It numbers batches from memory and writes its pages
 * to a real disk, so the figures include neither the log nor the network.
 */
import { statSync } from "node:fs";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { encodeBatch, NO_HASH, NodeFolder, Position } from "@meshwork/log";
import { encodeEvent } from "@meshwork/protocol";
import { Numbering } from "../packages/kafka/dist/ledger/numbering.js";
import { PageCache } from "../packages/kafka/dist/ledger/page-cache.js";
import { Pages } from "../packages/kafka/dist/ledger/pages.js";
import { pageOfOffset } from "../packages/kafka/dist/ledger/searches.js";
import { ProducerStates } from "../packages/kafka/dist/records/producer-states.js";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { round } from "./lib/stats.mjs";

const ID = "ab".repeat(32);
const BODY = Buffer.alloc(200, "x");
const FLUSH_BYTES = 256 * 1024;
const MIB = 1024 * 1024;
/** By default, `single` is one append every three seconds for a year. */
const CASES = {
  single: { partitions: 1, perBatch: 1, eventOf: () => BODY },
  bulk: { partitions: 1, perBatch: 600, eventOf: () => BODY },
  keyed: { partitions: 64, perBatch: 12, eventOf: (at) => encodeEvent({ key: `customer-${at}`, body: BODY }) },
};

export const title = "The Kafka port's ledger of offsets, as its topic ages";
export const options = { events: 10_512_000 };

export async function run({ options: { events } }) {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  const figures = {};
  for (const [name, each] of Object.entries(CASES)) figures[name] = await measure(each, events, collect);
  const all = Object.values(figures);
  return {
    figures,
    checks: [
      {
        id: "memory besides the cache grows ≤ 1 MiB while the topic grows tenfold",
        ok: all.every((each) => each.grownMiB <= 1),
      },
      { id: "numbering takes ≤ 1 µs for an event", ok: all.every((each) => each.cpuUsPerEvent <= 1) },
    ],
  };
}

async function measure({ partitions, perBatch, eventOf }, events, collect) {
  const directory = temporaryDirectory();
  const home = { folder: new NodeFolder(directory), cache: new PageCache(), partitions };
  const pages = new Pages(home, { id: "0", count: 0, open: "" });
  const numbering = new Numbering(
    { base: 0, pages, numbered: new Position(), earlier: new Position(), producers: new ProducerStates() },
    ID,
  );
  const head = { id: ID, incarnation: "cd".repeat(6), origin: { from: 1 }, first: 1, timeMs: 1, before: NO_HASH };
  const content = Array.from({ length: perBatch }, (_, at) => eventOf(at));
  const batch = encodeBatch("shop/sales", { ...head, events: content }, () => new Uint8Array(64));
  let cpuUs = 0;
  const growTo = async (count) => {
    const started = process.cpuUsage();
    while (pages.sequence < count) {
      batch.first = pages.sequence + 1;
      batch.last = pages.sequence + perBatch;
      batch.timeMs += 3_000;
      numbering.add(batch);
      if (pages.unwrittenBytes >= FLUSH_BYTES) await pages.flush();
    }
    await pages.flush();
    const { user, system } = process.cpuUsage(started);
    cpuUs += user + system;
    home.cache.clear();
    // V8 frees the memory of buffers only during the next collection.
    collect();
    collect();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    return { bytes: heapUsed + arrayBuffers, openMs: await timeOfOpening(home, pages.stored) };
  };
  const [young, old] = [await growTo(events / 10), await growTo(events)];
  return {
    cpuUsPerEvent: round(cpuUs / pages.sequence, 3),
    diskBytesPerEvent: round(statSync(join(directory, pages.fileName)).size / pages.sequence, 3),
    grownMiB: round((old.bytes - young.bytes) / MIB, 2),
    youngOpenMs: round(young.openMs, 1),
    oldOpenMs: round(old.openMs, 1),
  };
}

/** Opens the pages as a start of the port does, and finds the topic's oldest event. */
async function timeOfOpening(home, stored) {
  const startedMs = performance.now();
  const pages = new Pages({ ...home, cache: new PageCache() }, stored);
  await pages.check(Math.max(0, pages.count - 1));
  await pages.get(await pageOfOffset(pages, 0, 0));
  return performance.now() - startedMs;
}
