/**
 * Runs one node for the benchmark `memory`, and answers the calls of a `Host` (tests/kit/node-hosts.mjs). The variable
 * `LIBRARY` names the library to load, so that the same program can run a released version. The program loads nothing
 * else, because the benchmark measures the size of this process.
 */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { answerCalls } from "./answer-calls.mjs";

const { startNode } = await import(process.env.LIBRARY);
/** A writer creates this many topics at once. */
const PARALLEL = 8;

let node;

const WORK = {
  async start({ options }) {
    node = await startNode(options);
    return { id: node.id, seed: node.seed };
  },
  stats: () => node.stats(),
  /** Gives each key a value, `rounds` times. With `isBulk`, many events share a batch. Otherwise each has its own. */
  async writeKeys({ topic, keys, rounds, isBulk }) {
    for (let round = 0; round < rounds; round++) {
      for (let first = 0, step = isBulk ? 1_000 : 1; first < keys; first += step) {
        const some = Array.from({ length: Math.min(step, keys - first) }, (_, index) => `article-${first + index}`);
        await Promise.all(some.map((key) => node.append(topic, { cents: round }, { key })));
      }
    }
  },
  /** Appends an event to each topic, and waits until a keeper has it. Gives up at the first failure, and returns its message. */
  async appendToEach({ topics, timeoutMs }) {
    let failure;
    const append = async () => {
      for (let topic = topics.pop(); topic !== undefined && failure === undefined; topic = topics.pop())
        await node.append(topic, "event", { copies: 1, timeoutMs }).catch(({ message }) => (failure = message));
    };
    await Promise.all(Array.from({ length: PARALLEL }, append));
    return failure;
  },
  /** Returns the size of the objects and buffers that survive a garbage collection. */
  heapBytes() {
    setFlagsFromString("--expose-gc");
    for (let count = 0; count < 2; count++) runInNewContext("gc")();
    const { heapUsed, external } = process.memoryUsage();
    return heapUsed + external;
  },
};

answerCalls(WORK);
