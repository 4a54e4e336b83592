/** Runs echo-peer.mjs in a new worker for each message `start`, and ends the newest one for any other. */
import { Worker } from "node:worker_threads";

let worker;
process.on("message", (order) => {
  if (order !== "start") return void worker.terminate();
  worker = new Worker(new URL("./echo-peer.mjs", import.meta.url)).on("message", (message) => process.send(message));
});
