/**
 * Creates the node's `Shares` object, which divides the node's resources among peers and clients. This file gives that
 * object functions to schedule work on the event loop. It also shrinks the pools when the process runs short of memory.
 */
import { performance } from "node:perf_hooks";
import { memoryUsage, nextTick } from "node:process";
import { setImmediate } from "node:timers";
import { type ShareClock, Shares } from "@meshwork/base";
import { findCollector, scaleNativeWindows, trimNativeMemory } from "@meshwork/transport";
import { MemoryWatch } from "./memory-watch.js";

const RESOLVED = (async () => {})();

/**
 * Creates the node's pools, sized for a memory budget of `budgetBytes`. The pools shrink when the process's memory use
 * comes close to `limitBytes`.
 */
export function createShares(budgetBytes: number, limitBytes: number): Shares {
  const watch = new MemoryWatch({
    limitBytes,
    usedBytes: residentBytes,
    trim: trimNativeMemory,
    // Call the garbage collector without options. With options, Node.js 20 collects only the young generation.
    collect: () => void findCollector()(),
    nowMs: () => performance.now(),
    onScale: (scale) => {
      shares.scale(scale);
      scaleNativeWindows(scale);
    },
  });
  const clock: ShareClock = {
    nowMs: () => performance.now(),
    nextTurn: (run) => void setImmediate(run),
    // Runs `run` after all pending promise callbacks. `nextTick` has this effect only if it is called from a promise
    // callback.
    afterWork: (run) => void RESOLVED.then(() => nextTick(run)),
    onWorkDone: (nowMs) => watch.check(nowMs),
  };
  const shares = new Shares({ clock, memoryBytes: budgetBytes });
  return shares;
}

/**
 * Returns the resident size, or 0 if it is unavailable. On Linux it is read from a file, which fails if the process has
 * no descriptor left.
 */
function residentBytes(): number {
  try {
    return memoryUsage.rss();
  } catch {
    return 0;
  }
}
