/** The texts with which the dashboard explains actions on a node, such as stop and restart. */
import type { NodeActionKind } from "./action-controller.js";

/**
 * Tells the user why a console that was started with `mesh console` cannot control processes, inject faults or run
 * tests.
 */
export const NO_LAUNCHER =
  'This console was started with "mesh console". It joined a running mesh and cannot control its nodes: do that on the hosts where they run.';

/** The explanation that the user sees before confirming each action on a node. */
export const WHAT_IT_DOES: Readonly<Record<NodeActionKind, string>> = {
  start: "Starts the node again, with the same identity, name and events.",
  stop: "The node finishes its current work, leaves its mesh, and its process ends. Its identity and events stay on disk, and you can start it again.",
  kill: "Ends the process at once (SIGKILL). The other nodes are not notified and have to detect the failure.",
  restart: "Ends the process and starts a new one with the same identity and name.",
  freeze:
    "Pauses the process (SIGSTOP). The node stops responding, so other nodes will suspect it and declare it dead.",
  remove:
    "The node loses its pass. All members close their connections to it, and it cannot rejoin, not even after a restart. Its process keeps running until you stop it. To bring it back, start it with a new identity and a new ticket.",
  thaw: "Resumes the frozen process (SIGCONT).",
};

export const STOP_OF_ENDED =
  "The process of this node has already ended. If you no longer need the node, stop it to end its alert. Its identity and events stay on disk, and you can start it again.";
