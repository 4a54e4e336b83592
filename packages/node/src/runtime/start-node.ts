import { allSettled } from "@meshwork/base";
import { restoreDefaultSignals, stopSignals } from "@meshwork/telemetry/process";
import type { MeshNode, NodeOptions } from "../api/types.js";
import { type BootHooks, bootNode } from "./boot.js";

/**
 * Starts a node. The promise resolves when the node has its identity and its name and accepts connections.
 * It then joins its mesh in the background, so a seed that is down does not delay the start.
 *
 * @example
 * const node = await startNode({ mesh: "mesh1", type: "broker", seeds: ["<id>@127.0.0.1:4711"] });
 * node.handle("ping", () => ({ body: "pong" }));
 *
 * @throws MeshError with a code from docs/reference/errors.md, for example MESH_E_NO_MESH, MESH_E_BAD_SEED, MESH_E_DATA_DIR or MESH_E_BIND.
 */
export async function startNode(options: NodeOptions = {}, hooks: BootHooks = {}): Promise<MeshNode> {
  const ended = restoreDefaultSignals();
  try {
    const node = await bootNode(options, { reportsVariables: true, ...hooks });
    void node.closed.then(ended);
    return node;
  } catch (error) {
    ended();
    throw error;
  }
}

/**
 * The nodes to close when the process receives a stop signal. They share one signal handler, because the process may
 * exit only when the last node has closed.
 */
const stoppable = new Set<Pick<MeshNode, "close">>();
let removeHandler: (() => void) | undefined;
/** The number of `stopOnSignals` calls that have not been undone. */
let uses = 0;

/**
 * Closes the node on SIGTERM or SIGINT, or when the terminal is closed, and then ends the process. A second signal ends
 * the process at once. If a process has several nodes, call this function for each node. The process then ends when all
 * of them have closed. Under `nohup` the node keeps running when the terminal is closed. Returns a function that
 * removes the signal handlers.
 */
export function stopOnSignals(node: Pick<MeshNode, "close" | "closed">): () => void {
  stoppable.add(node);
  void node.closed.then(() => stoppable.delete(node));
  uses += 1;
  removeHandler ??= handleSignals();
  let isRemoved = false;
  return () => {
    if (isRemoved) return;
    isRemoved = true;
    stoppable.delete(node);
    uses -= 1;
    if (uses > 0) return;
    removeHandler?.();
    removeHandler = undefined;
  };
}

function handleSignals(): () => void {
  let signalled = false;
  const onSignal = async (signal: NodeJS.Signals) => {
    if (signalled) process.exit(1);
    signalled = true;
    const closed = await allSettled([...stoppable].map((node) => node.close(signal)));
    process.exit(closed.every(({ status }) => status === "fulfilled") ? 0 : 1);
  };
  const signals = stopSignals();
  for (const signal of signals) process.on(signal, onSignal);
  return () => {
    for (const signal of signals) process.off(signal, onSignal);
  };
}
