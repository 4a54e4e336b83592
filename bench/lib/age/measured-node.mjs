/**
 * Runs a node in a child process (`child.mjs`), and measures its call durations, its memory and the bytes that it
 * reads.
 */
import { fileURLToPath } from "node:url";
import { bytesRead, memory } from "../proc.mjs";
import { percentile } from "../stats.mjs";
import { MESH } from "./history.mjs";

const PROGRAM = fileURLToPath(new URL("./child.mjs", import.meta.url));

/** Returns the median of each figure over the samples. */
export function mediansOf(samples) {
  const medianOf = (figure) =>
    percentile(
      samples.map((sample) => sample[figure]),
      0.5,
    );
  return Object.fromEntries(Object.keys(samples[0]).map((figure) => [figure, medianOf(figure)]));
}

export class MeasuredNode {
  seed;
  /**
   * The duration of the node's startup, and its memory afterwards. The duration does not include loading the program.
   */
  startCosts;
  #host;

  /**
   * Starts a node. If `topic` is given, the measured startup lasts until the node has answered a read of that topic.
   */
  static async start(hosts, options, topic) {
    const node = new MeasuredNode();
    node.#host = await hosts.spawn({}, undefined, PROGRAM);
    const { ms, result } = await node.call("start", { options: { mesh: MESH, ...options }, topic });
    node.seed = result;
    node.startCosts = { startMs: ms, memoryMB: await node.memoryMB() };
    return node;
  }

  call(kind, input) {
    return this.#host.call(kind, 0, input);
  }

  /** Resolves with the duration of a call, and with the kilobytes that the node `observed` has read during the call. */
  async measure(kind, input, observed = this) {
    const before = bytesRead(observed.#host.pid);
    const { ms } = await this.call(kind, input);
    return { ms, readKB: (bytesRead(observed.#host.pid) - before) / 1_000 };
  }

  /** Resolves with the resident memory after a garbage collection. */
  async memoryMB() {
    await this.call("collectGarbage");
    return memory(this.#host.pid).rssMB;
  }

  async stop() {
    await this.call("close");
    await this.#host.kill();
  }
}
