/** Defines the inputs and the decisions of a group's state machine, `GroupCore`. */
import type { JobAttempts } from "../state/record-format.js";
import type { PrefetchWindow } from "./prefetch-window.js";

export interface CoreJob {
  /** The id identifies the event, and is the same at every keeper. */
  readonly id: string;
  /**
   * Set if the job retries an event from the dead-letter topic. The value is the event's id in that topic. The job's
   * attempts are counted under this id, so they start again at zero.
   */
  readonly letterId?: string;
  readonly key: string | undefined;
  readonly bytes: number;
}

export interface CoreWorker {
  readonly id: string;
  /** The worker runs at most this many jobs at the same time. */
  readonly parallel: number;
  /** When a job fails at this worker after this many retries, the job is moved to the dead-letter topic. */
  readonly retries: number;
  /** Set if the worker queues the jobs that it cannot start yet. */
  readonly window?: PrefetchWindow | undefined;
}

export type GroupEvent<J extends CoreJob> =
  /** The leader has read an event that the group has not done yet. */
  | { readonly kind: "found"; readonly job: J }
  /**
   * A worker has joined or rejoined. `running` and `finished` hold job ids, including the ids of jobs that earlier
   * leaders handed out.
   */
  | {
      readonly kind: "joined";
      readonly worker: CoreWorker;
      readonly running: readonly string[];
      readonly finished: readonly string[];
    }
  /** The worker is shutting down: it finishes its running jobs and accepts no new jobs. */
  | { readonly kind: "leaving"; readonly worker: string }
  /** The connection to the worker is lost, but the worker may still be running its jobs. */
  | { readonly kind: "lost"; readonly worker: string }
  /** The worker has exited or is dead. */
  | { readonly kind: "gone"; readonly worker: string }
  | { readonly kind: "done"; readonly worker: string; readonly id: string }
  /** The worker returns the job without having tried it. */
  | { readonly kind: "back"; readonly worker: string; readonly id: string }
  | { readonly kind: "failed"; readonly worker: string; readonly id: string; readonly error: string }
  /** Another keeper has reported which jobs are done. */
  | { readonly kind: "done-elsewhere"; readonly isDone: (job: J) => boolean }
  /** The back-off after a failure is over, so the job can be retried. */
  | { readonly kind: "due"; readonly id: string }
  /** The failed job's event has been stored in the dead-letter topic. */
  | { readonly kind: "stored"; readonly id: string };

export type GroupDecision<J extends CoreJob> =
  /**
   * Send the job to the worker. If `isWatched` is true, the leader must first store the job's attempt count, in case
   * the job crashes the leader. If `isPrefetched` is true, the worker has no free slot, and the job may wait there.
   */
  | {
      readonly kind: "run";
      readonly worker: string;
      readonly job: J;
      readonly attempt: number;
      readonly isWatched: boolean;
      readonly isPrefetched: boolean;
    }
  | { readonly kind: "done"; readonly job: J }
  | { readonly kind: "pause"; readonly id: string; readonly ms: number }
  | { readonly kind: "dead-letter"; readonly job: J; readonly error: string; readonly attempts: number };

/** The workers and attempt counts that a new leader inherits from the group's stored state. */
export interface Inheritance {
  /** The names of the previous leader's workers, which are expected to rejoin. */
  readonly awaited?: Iterable<string>;
  readonly attempts?: readonly JobAttempts[];
  /**
   * If a job has crashed the previous leader, it is probably among the first jobs that the new leader hands out. For
   * this many first jobs, the new leader stores the attempt count before it sends the job. The attempt is then counted
   * even if the new leader crashes too.
   */
  readonly probation?: number;
}
