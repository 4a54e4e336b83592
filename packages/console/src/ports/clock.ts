import { meshTimeOf } from "@meshwork/node/parts";

/**
 * The console uses a monotonic clock for ages and timeouts, and the wall clock for display. Tests replace both with
 * fake clocks.
 */
export interface ConsoleClock {
  /** Monotonic milliseconds, on the same base as the node's `DirectoryEntry.receivedAtMs`. */
  nowMs(): number;
  /** The mesh's time, in milliseconds since the epoch. */
  wallMs(): number;
}

export const clockOf = (node: object | undefined): ConsoleClock => ({
  nowMs: () => performance.now(),
  wallMs: () => meshTimeOf(node),
});
