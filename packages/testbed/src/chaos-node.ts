/**
 * Entry point of a node process of `mesh up --chaos`. The process also serves a socket through which a chaos run
 * observes the node.
 */
import { serveNodeAgent } from "@meshwork/chaos";
import { runNode } from "./launched/run-node.js";

await runNode(serveNodeAgent);
