/**
 * Supports nodes in worker threads. When a thread exits by itself, this module releases the locks on the data
 * directories of the thread's nodes. The locks would otherwise stay valid as long as the process lives. No cleanup can
 * run if the thread is terminated from outside. If such a thread uses iroh's npm package (`@number0/iroh`) instead of
 * the native library, the whole process even aborts.
 */
import { isMainThread } from "node:worker_threads";
import { MESH_ERRORS, MeshError } from "@meshwork/base";
import { processProblems } from "@meshwork/base/system";
import type { LinkEndpoint } from "@meshwork/transport";
import type { Identity } from "../identity/identity.js";
import { NODE_PROBLEMS } from "../problem-table.js";

const identities = new Set<Identity>();
let isWatching = false;

/**
 * Warns if a worker thread uses iroh's npm package instead of the native library. With the npm package, terminating the
 * thread aborts the whole process.
 */
export function warnInWorkerThread(binding: LinkEndpoint["binding"]): void {
  if (isMainThread || binding !== "npm") return;
  processProblems.raise(
    NODE_PROBLEMS["unsafe-worker-thread"],
    "",
    new MeshError("MESH_E_WORKER_THREAD", MESH_ERRORS.MESH_E_WORKER_THREAD.hint),
  );
}

/**
 * In a worker thread, arranges that the lock on the node's data directory is released when the thread exits. Call the
 * returned function when the node has closed.
 */
export function enterWorkerThread(identity: Identity): () => void {
  if (isMainThread) return () => {};
  identities.add(identity);
  if (!isWatching) {
    isWatching = true;
    process.on("exit", () => {
      for (const { release } of identities) release();
    });
  }
  return () => identities.delete(identity);
}
