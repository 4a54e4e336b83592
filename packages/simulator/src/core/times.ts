/**
 * Timeouts and polling intervals that the scenarios share. A time that only one scenario uses is defined in that
 * scenario.
 */

/** The time from the last node's start until all nodes have joined. */
export const JOIN_MS = 10_000;
/**
 * The time from the last node's start until the mesh is quiet. By then, the nodes have replaced the first records that
 * they published at their start.
 */
export const SETTLE_MS = 60_000;
/** The time within which the mesh must recover after all faults have ended. */
export const HEAL_MS = 60_000;

const LOOK_MS = 250;
/**
 * The minimum number of polls within a time limit. Polling notices a change up to one interval late. With 20 polls,
 * that error is at most 5 % of the time limit.
 */
const LEAST_LOOKS = 20;

/** Returns the polling interval for something that must happen within `limitMs`. */
export const lookEveryMs = (limitMs: number) => limitMs / LEAST_LOOKS;

/**
 * Advances the simulation in steps until `isTrue` returns true. Use it for conditions that are too slow to check after
 * every event. Returns the simulated time that has passed, or undefined if the condition did not become true within
 * `limitMs`.
 */
export function stepUntil(
  world: { runFor(ms: number): unknown },
  isTrue: () => boolean,
  { stepMs = LOOK_MS, limitMs }: { readonly stepMs?: number; readonly limitMs: number },
): number | undefined {
  if (stepMs > lookEveryMs(limitMs)) throw new RangeError(`looking every ${stepMs} ms is too seldom for ${limitMs} ms`);
  let waitedMs = 0;
  while (!isTrue()) {
    if (waitedMs >= limitMs) return undefined;
    world.runFor(stepMs);
    waitedMs += stepMs;
  }
  return waitedMs;
}
