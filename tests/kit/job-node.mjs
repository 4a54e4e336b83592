/**
 * Runs a node that appends jobs and works on them. `TEST_LIBRARY` is the path of the library that the process loads, so
 * that it can also run an earlier version. A `Host` of node-hosts.mjs controls the process.
 */
import { pathToFileURL } from "node:url";
import { answerCalls } from "../../bench/lib/answer-calls.mjs";

const { startNode } = await import(pathToFileURL(process.env.TEST_LIBRARY).href);

const done = [];
const warnings = [];
let node;

process.removeAllListeners("warning").on("warning", ({ message }) => warnings.push(message));

answerCalls({
  async start({ options }) {
    node = await startNode({ mesh: "shop", bind: "127.0.0.1:0", ...options });
    return node.seed;
  },
  async append({ keys }) {
    for (const key of keys) await node.append("jobs", "", { key });
  },
  /** Each job fails `failures` times before it succeeds. */
  async work({ options, failures = 0 }) {
    await node.work("jobs", { group: "print", ...options }, ({ key, attempt }) => {
      if (attempt <= failures) throw new Error("no paper");
      done.push(key);
    });
  },
  done: () => done.toSorted(),
  warnings: () => warnings.join("\n"),
});
