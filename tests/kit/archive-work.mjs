/** The operations that the archive's long-running test and its benchmark can ask of a node. node-host.mjs runs them. */
import { randomUUID } from "node:crypto";
import { sleep } from "./wait.mjs";

const CONFIRMED = { copies: 1, timeoutMs: 60_000 };
/** These sales take 9 MB. An archive object is smaller, so repeating them does not help its compression. */
const DISTINCT_SALES = 40_000;
/** The nodes on which `timeSales` runs. */
const selling = new Set();
const below = (limit) => Math.floor(Math.random() * limit);
const item = () => `{"sku":"A-${below(9_000)}","count":${1 + below(5)},"cents":${below(5_000)}}`;
/** An invented sale of about 230 bytes. */
const sale = () =>
  `{"receipt":"${randomUUID()}","till":"berlin-${below(40)}","at":${Date.now()},"items":[${item()},${item()},${item()}],"paid":"card"}`;

/** @type {Record<string, (node: import("meshwork").MeshNode, input: any) => unknown>} */
export const ARCHIVE_WORK = {
  /** Returns the figures of the node's one archived topic. */
  async archiveFigures(node) {
    const topics = /** @type {any[]} */ ((await node.request(node.id, "mesh.topic.figures")).json());
    return topics.find(({ archive }) => archive !== undefined)?.archive;
  },
  /** Appends `count` sales in batches of up to `atOnce`. */
  async appendSales(node, { count, atOnce }) {
    for (let left = count; left > 0; left -= atOnce)
      await Promise.all(Array.from({ length: Math.min(left, atOnce) }, () => node.append("sales", sale())));
  },
  /**
   * Appends `atOnce` sales every `everyMs` until `stopSales` is called, even if earlier sales are still unconfirmed.
   * Returns how long each confirmation took.
   */
  async timeSales(node, { topic = "sales", atOnce, everyMs }) {
    const times = [];
    const unconfirmed = new Set();
    selling.add(node);
    for (let dueMs = performance.now(); selling.has(node); dueMs += everyMs) {
      await sleep(Math.max(0, dueMs - performance.now()));
      const sales = Array.from({ length: atOnce }, sale);
      const startMs = performance.now();
      const record = () => times.push(performance.now() - startMs);
      const confirmed = Promise.all(sales.map((text) => node.append(topic, text, CONFIRMED).then(record)));
      unconfirmed.add(confirmed);
      void confirmed.then(() => unconfirmed.delete(confirmed));
    }
    await Promise.all(unconfirmed);
    return times;
  },
  stopSales: (node) => void selling.delete(node),
  /** Appends `count` sales as fast as a keeper confirms them, and returns how long that took. */
  async pourSales(node, { count }) {
    const sales = Array.from({ length: Math.min(count, DISTINCT_SALES) }, () => Buffer.from(sale()));
    const startMs = performance.now();
    await node.appendAll(
      "sales",
      Array.from({ length: count }, (_, at) => sales[at % sales.length]),
      CONFIRMED,
    );
    return performance.now() - startMs;
  },
  /** Returns how long it takes to read the first `count` sales, at a rate of at most `perSecond`. */
  async timeHistory(node, { count, perSecond }) {
    const startMs = performance.now();
    let read = 0;
    for await (const { n } of node.read("sales", { live: false })) {
      if (n !== ++read) throw new Error(`event ${n} came in place of event ${read}`);
      if (read === count) return performance.now() - startMs;
      if (perSecond && read % 500 === 0)
        await sleep(Math.max(0, startMs + (1_000 * read) / perSecond - performance.now()));
    }
    throw new Error(`the history has only ${read} of ${count} events`);
  },
};
