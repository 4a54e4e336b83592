/** Defines the interface between a sink and its target, the database into which it copies a topic. */
import type { ReadEvent } from "../topics/reading/read-event.js";

export interface Checkpoint {
  /** The position that covers exactly the events in the database. It is an empty string before the first event. */
  readonly position: string;
  /** Counts the events that sinks have stored since the position was empty. */
  readonly events: number;
}

export interface SinkBatch {
  readonly from: Checkpoint;
  readonly to: Checkpoint;
  /** A batch has at least one event. */
  readonly events: readonly ReadEvent[];
}

/**
 * A connection to a sink's database. The sink makes one call at a time, and closes the connection after a failure or a
 * timeout.
 */
export interface SinkConnection {
  /** Prepares the target if necessary. A target that has lost its events answers with the empty position. */
  checkpoint(timeoutMs: number): Promise<Checkpoint>;
  /**
   * Stores the events and `to` in one transaction, if the target's position is still that of `from`. Otherwise it
   * stores nothing, and resolves with false. After a rejection, the transaction may still be committed at any time.
   */
  store(batch: SinkBatch, timeoutMs: number): Promise<boolean>;
}

/**
 * Opens a connection to a sink's database. The connection must close when the signal aborts, even while it is still
 * being opened.
 */
export type ConnectToTarget = (signal: AbortSignal) => Promise<SinkConnection>;
