/** Runs a node of any version that writes and reads events with keys. A `Host` of node-hosts.mjs controls the process. */
import { pathToFileURL } from "node:url";
import { answerCalls } from "../../bench/lib/answer-calls.mjs";

const timeoutMs = 30_000;
let node;

answerCalls({
  async start({ library, options }) {
    node = await (await import(pathToFileURL(library).href)).startNode(options);
    return node.seed;
  },
  joined: async ({ type }) => void (await node.joined({ type, timeoutMs })),
  /** Each sale begins with its key and a space. */
  write: ({ topic, sales }) =>
    node.appendAll(topic, sales, { labels: (sale) => ({ key: sale.split(" ")[0] }), copies: 1, timeoutMs }),
  async read({ key, from }) {
    const sales = [];
    for await (const event of node.read("sales", { live: false, key, from, timeoutMs })) sales.push(event.text());
    return sales;
  },
  close: () => node.close(),
});
