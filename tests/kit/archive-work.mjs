/** The operations that the archive's long-running test and its benchmark can ask of a node. node-host.mjs runs them. */
import { randomUUID } from "node:crypto";
import { sleep } from "./wait.mjs";

const CONFIRMED = { copies: 1, timeoutMs: 60_000 };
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
   * Appends `atOnce` sales every `everyMs`, even if earlier sales are still unconfirmed. Returns how long each
   * confirmation took.
   */
  async timeSales(node, { count, atOnce, everyMs }) {
    const times = [];
    for (let dueMs = performance.now(); times.length < count; dueMs += everyMs) {
      await sleep(Math.max(0, dueMs - performance.now()));
      const sales = Array.from({ length: atOnce }, sale);
      const startMs = performance.now();
      times.push(...sales.map((text) => node.append("sales", text, CONFIRMED).then(() => performance.now() - startMs)));
    }
    return Promise.all(times);
  },
  /** Returns how long it takes to read the first `count` sales. */
  async timeHistory(node, { count }) {
    const startMs = performance.now();
    let read = 0;
    for await (const { n } of node.read("sales", { live: false })) {
      if (n !== ++read) throw new Error(`event ${n} came in place of event ${read}`);
      if (read === count) return performance.now() - startMs;
    }
    throw new Error(`the history has only ${read} of ${count} events`);
  },
};
