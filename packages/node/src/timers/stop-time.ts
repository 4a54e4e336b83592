/** How long a node may take to close. Process managers have to give it this time, and its successor waits for it (identity/handover.ts). */
import { DEFAULT_LIMITS } from "@meshwork/transport";

/** Telemetry that travels over the mesh has to be sent before the node leaves it. */
export const MESH_FLUSH_MS = 500;
/** The part of `drainMs` in which keepers may confirm the events of a node that closes. What they do not get stays on its disk. */
export const HAND_OVER_MS = 1_000;
/** A leaf takes this part of `drainMs` instead, because it may first have to dial a dead home and then a live one. */
export const LEAF_HAND_OVER_PART = 0.9;
export const DISCOVERY_CLOSE_MS = 1_000;
export const TELEMETRY_FLUSH_MS = 2_000;

/** `close()` may take this long in addition to `drainMs`. */
export const CLOSE_MS = MESH_FLUSH_MS + DISCOVERY_CLOSE_MS + DEFAULT_LIMITS.closeMs + TELEMETRY_FLUSH_MS;

/** What compose.yaml and the files in `deploy` allow. More than a node needs, because its process and that of a console have more to close. */
export const STOP_GRACE_MS = 20_000;
