/** A process that runs one node, and times the calls that the benchmark asks for. `Host` controls the process. */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { startNode } from "meshwork";

/** The timeout is long, because a read without an index can scan gigabytes before its first answer. */
const TIMEOUT_MS = 600_000;

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc");
let node;

/** Reads a topic to its end, and throws unless the read returns the expected number of events. */
async function read({ topic, options, expected }) {
  let count = 0;
  for await (const _ of node.read(topic, { ...options, live: false, timeoutMs: TIMEOUT_MS })) count++;
  if (count !== expected) throw new Error(`${JSON.stringify(options)} returned ${count} events, not ${expected}`);
}

const CALLS = {
  read,
  /** If `topic` is given, the measured startup lasts until the node has answered a read from its own disk. */
  async start({ options, topic }) {
    node = await startNode({ bind: "127.0.0.1:0", ...options });
    if (topic !== undefined) await read({ topic, options: { from: "disk", last: 1 }, expected: 1 });
    return node.seed;
  },
  join: () => node.joined(),
  append: ({ topic, bytes }) => node.append(topic, Buffer.alloc(bytes, "x"), { copies: 1, timeoutMs: TIMEOUT_MS }),
  collectGarbage: () => collectGarbage(),
  close: () => node.close(),
};

process.on("message", async ({ kind, call, ...input }) => {
  try {
    const beganMs = performance.now();
    const result = await CALLS[kind](input);
    process.send({ kind: "answer", call, value: { ms: performance.now() - beganMs, result } });
  } catch (error) {
    process.send({ kind: "answer", call, error: { message: error.stack, code: error.code } });
  }
});
process.on("disconnect", () => process.exit());
process.send({ kind: "up" });
