/**
 * Entry point of a node's process in a temporary cluster (own-processes.ts). It starts a plain node, which sends no
 * demo traffic, and reads the node's options from environment variables.
 */
import { type MeshNode, startNode } from "@meshwork/node";
import { connectParent } from "@meshwork/supervisor";
import { stopSignals } from "@meshwork/telemetry/process";
import { serveNodeAgent } from "./agent-server.js";

const parent = connectParent();
let node: MeshNode | undefined;
const end = (reason: string) => void (node?.close(reason) ?? Promise.resolve()).then(() => process.exit(0));
// The listener also keeps the process alive after its node has stopped, so that the chaos run can ask why the node
// stopped.
parent?.onMessage((message) => {
  if (message.kind === "stop") end(message.reason);
});
stopSignals(true);
process.on("SIGTERM", () => end("SIGTERM"));
try {
  node = await startNode();
  await serveNodeAgent(node);
  await parent?.ready(node);
} catch (error) {
  await parent?.failed(error);
  process.exit(1);
}
