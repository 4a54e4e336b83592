/**
 * Defines the interface through which a group's leader reads jobs and stores its state. `TopicSource` and `LeaseSource`
 * implement it.
 */
import type { Position, ReadOffset } from "@meshwork/log";
import type { GroupJob } from "@meshwork/protocol";
import type { RecordContent, WorkerRef } from "../state/record-format.js";
import type { CoreJob } from "./core-types.js";
import type { Fate } from "./election.js";

/** A job is an event of the topic, or a failed event that an operator has asked to retry. */
export interface LeaderJob extends CoreJob, Omit<GroupJob, "attempt" | "key" | "expiresAtMs"> {
  /** Whether the job comes from the topic of failed events. */
  readonly isAgain: boolean;
  /** Adds the job's event to a position. */
  addTo(done: Position): void;
  removeFrom(done: Position): void;
  isIn(done: Position): boolean;
  /** Returns the position of the read that found the job, up to and including the job's event. */
  reached(): Position;
  /** From this Unix time on, no worker should run the job. */
  readonly expiresAtMs?: number | undefined;
}

export type GroupState = Pick<RecordContent, "position" | "skipped" | "again" | "members" | "attempts">;

/**
 * The progress that another leader of the group has stored. `done` lists the finished events of the group's topic.
 * `again` lists the finished events of the group's dead-letter topic.
 */
export interface DoneElsewhere {
  readonly done: Position;
  readonly again: Position;
}

export interface GroupSource {
  /** Resolves with the group's state, including the progress that other keepers have stored. */
  load(signal: AbortSignal): Promise<GroupState>;
  /** Stores the group's state on the local disk, and resolves with the size of the stored state. */
  save(state: GroupState, running: number): Promise<number>;
  /** The leader calls this on a clean stop, after its last `save`. It never rejects. */
  finish?(): Promise<void>;
  /** Returns the events that the position lacks, and then new events as they arrive. */
  read(after: Position, signal: AbortSignal): AsyncIterable<LeaderJob>;
  /**
   * Yields the locally stored events of one key, and ends. Pass the same `offset` object to a later call to resume
   * where this call stopped.
   */
  readKey(key: string, after: Position, offset: ReadOffset, signal: AbortSignal): AsyncIterable<LeaderJob>;
  /** Resolves with a position that covers all events that this keeper has ever stored, including deleted events. */
  stored(): Promise<Position>;
  /**
   * Yields failed events whenever an operator asks to retry them. `again` lists the failed events that are already
   * dealt with, and these are skipped. When the operator discards failed events, this method adds them to `again`, and
   * calls `onDiscarded`.
   */
  readAgain(again: Position, signal: AbortSignal, onDiscarded: () => void): AsyncIterable<LeaderJob>;
  /**
   * Yields the progress that other leaders of the group have stored, for example during a network split. Rejects if
   * this leader has to reload the group's whole state.
   */
  others(skipped: Position, signal: AbortSignal): AsyncIterable<DoneElsewhere>;
  /** Appends the job to the dead-letter topic, and resolves when it is on the local disk. */
  deadLetter(job: LeaderJob, error: string, attempts: number): Promise<void>;
  /** Returns whether the worker's node is alive, has restarted, has departed or is unknown. */
  fateOf(worker: WorkerRef): Fate;
}
