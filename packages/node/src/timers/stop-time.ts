/**
 * Defines the time limits for the steps of closing a node. A process manager must wait for the sum of these limits
 * before it kills the node. A new process in the same data directory also waits until the old node has closed
 * (identity/handover.ts).
 */
import { DEFAULT_LIMITS } from "@meshwork/transport";

/** The time limit for sending the last telemetry over the mesh, before the node leaves. */
export const MESH_FLUSH_MS = 500;
/**
 * How long a closing node waits for keepers to confirm its events. This time counts towards `drainMs`. Unconfirmed
 * events stay on the node's disk.
 */
export const HAND_OVER_MS = 1_000;
/**
 * How long a closing leaf waits for keepers to confirm its events, as a fraction of the option `drainMs`. Other nodes
 * wait only for `HAND_OVER_MS`. A leaf needs longer, because it may dial a dead home before it reaches a live one.
 */
export const LEAF_HAND_OVER_PART = 0.9;
export const DISCOVERY_CLOSE_MS = 1_000;
export const TELEMETRY_FLUSH_MS = 2_000;

/** `close()` may take this long in addition to `drainMs`. */
export const CLOSE_MS = MESH_FLUSH_MS + DISCOVERY_CLOSE_MS + DEFAULT_LIMITS.closeMs + TELEMETRY_FLUSH_MS;

/**
 * The time that compose.yaml and the files in `deploy` give a process to stop before it is killed. It is longer than a
 * node needs to close, because the process may also have to close other parts, such as a console.
 */
export const STOP_GRACE_MS = 20_000;
