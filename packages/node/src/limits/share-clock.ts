/** The event loop, as the shares of a node see it. */
import { performance } from "node:perf_hooks";
import { nextTick } from "node:process";
import { setImmediate } from "node:timers";
import type { ShareClock } from "@meshwork/protocol";

const RESOLVED = (async () => {})();

export const EVENT_LOOP: ShareClock = {
  nowMs: () => performance.now(),
  nextTurn: (run) => void setImmediate(run),
  // Node runs the ticks that a promise has queued only when no promise is left to run.
  afterWork: (run) => void RESOLVED.then(() => nextTick(run)),
};
