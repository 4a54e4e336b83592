/**
 * The console uses a monotonic clock for ages and timeouts, and the wall clock for display. Tests replace both with
 * fake clocks.
 */
export interface ConsoleClock {
  /** Monotonic milliseconds, on the same base as the node's `DirectoryEntry.receivedAtMs`. */
  nowMs(): number;
  /** Milliseconds since the epoch. */
  wallMs(): number;
}

export const systemClock: ConsoleClock = { nowMs: () => performance.now(), wallMs: () => Date.now() };
