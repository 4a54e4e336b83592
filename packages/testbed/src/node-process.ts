/**
 * Entry point of a node process that the supervisor starts. It runs one node, whose options come from the environment.
 * The node's type decides which role it plays in the demo. The node starts its demo traffic when the console asks it
 * to, with a request over the mesh. The process has no HTTP server.
 */
import { runNode } from "./launched/run-node.js";

await runNode();
