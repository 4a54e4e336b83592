/** What a log must know about its node before it deletes events: how much time has passed, and what is archived. */
import type { Position } from "../positions/position.js";
import type { LogFile } from "./log-file.js";

export interface DeletionGuard {
  /** Whether the log may delete only the events that its archive has. */
  needsArchive(): boolean;
  /** Reads the events back from the archive. Resolves with true if they are intact there. */
  readBack(events: Position): Promise<boolean>;
  /** Returns for how long the node has had all events of the file. `newestMs` is the time of its newest event. */
  heldMs(file: LogFile, newestMs: number): number;
  /** Returns how much time the node has seen pass since the timestamp of an event in `file`. */
  passedMs(timeMs: number, file: LogFile): number;
  /**
   * Like `passedMs`, for an event that the log does not have. If `isWitnessed`, the caller also measures the event's age
   * by another node's clock.
   */
  passedSince(timeMs: number, isWitnessed: boolean): number;
  /** Lets the node read events for the last time before they are deleted. The promise must not reject. */
  beforeDeleting?(events: () => Promise<Position> | Position): Promise<void> | undefined;
}

/** The guard of a log without a node. Such a log has no archive, and believes the timestamps of its events. */
export const NO_GUARD: DeletionGuard = {
  needsArchive: () => false,
  readBack: async () => false,
  heldMs: () => Number.POSITIVE_INFINITY,
  passedMs: () => Number.POSITIVE_INFINITY,
  passedSince: () => Number.POSITIVE_INFINITY,
};
