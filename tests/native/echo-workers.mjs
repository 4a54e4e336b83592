/**
 * Runs echo-peer.mjs in worker threads. The IPC message `start` starts a new worker, and any other message terminates
 * the newest worker.
 */
import { Worker } from "node:worker_threads";

let worker;
process.on("message", (order) => {
  if (order !== "start") return void worker.terminate();
  worker = new Worker(new URL("./echo-peer.mjs", import.meta.url)).on("message", (message) => process.send(message));
});
