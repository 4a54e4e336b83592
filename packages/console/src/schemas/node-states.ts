/** Predicates that classify the states of nodes and processes. */
import type { NodeState } from "./api-types.js";

/** Whether the console's directory lists a node in this state. A suspected member still counts as live. */
export function isLive(state: NodeState): boolean {
  return state === "alive" || state === "suspected";
}

/** Whether a supervised process has ended, so that it can be restarted. */
export function isEnded(processState: string | null | undefined): boolean {
  return processState === "exited" || processState === "stopped";
}

/**
 * Whether a node in this state has ceased to be a member. Returns false for unknown states, which newer versions may
 * report.
 */
export function isDeparted(state: string): boolean {
  return state === "left" || state === "dead" || state === "expired";
}
