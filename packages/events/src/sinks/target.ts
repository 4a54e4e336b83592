/** Defines the interface between a sink and its target, the database into which it copies a topic. */
import type { ReadEvent } from "../topics/reading/read-event.js";

export interface Checkpoint {
  /** The position that covers exactly the events in the database. It is an empty string before the first event. */
  readonly position: string;
  /**
   * The number of events that sinks have stored in the database. If no position is stored in the database, the count
   * restarts at 0.
   */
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
  /**
   * Prepares the database if necessary, and resolves with the checkpoint that is stored there. If the database has lost
   * its events, the checkpoint's position is empty.
   */
  checkpoint(timeoutMs: number): Promise<Checkpoint>;
  /**
   * Stores the batch's events and its new checkpoint (`batch.to`) in one transaction. If the database is no longer at
   * the batch's starting position (`batch.from`), this method stores nothing, and resolves with false. If the promise
   * rejects, the database may still commit the transaction at any later time.
   */
  store(batch: SinkBatch, timeoutMs: number): Promise<boolean>;
}

/**
 * Opens a connection to a sink's database. The connection must close when the signal aborts, even while it is still
 * being opened.
 */
export type ConnectToTarget = (signal: AbortSignal) => Promise<SinkConnection>;
