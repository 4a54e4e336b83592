/** Defines the inputs and the decisions of a group's state machine, `GroupCore`. */
import type { GroupResult, PausingJob } from "@meshwork/protocol";
import type { JobAttempts } from "../state/record-format.js";
import type { PrefetchWindow } from "./prefetch-window.js";
import type { Trials, WorkerHealth } from "./worker-health.js";

export interface CoreJob {
  /** The id identifies the event, and is the same at every keeper. */
  readonly id: string;
  /**
   * Set if the job retries an event from the dead-letter topic. The value is the event's id in that topic. The job's
   * attempts are counted under this id, so they start again at zero.
   */
  readonly letterId?: string;
  /** Set if the job was delayed. A new leader finds such a job only after the later jobs of its key. */
  readonly notBeforeMs?: number;
  readonly key: string | undefined;
  readonly bytes: number;
  /** Set if the job's content is only on disk (see shelf.ts). Such a job does not count towards the group's memory. */
  readonly isShelved?: boolean;
  /** Set for the job of a lease. Its holder runs it until the holder ends, so a crash says nothing about the job. */
  readonly isEndless?: boolean;
}

/** Counts the attempts of a job that have ended with an error. */
export interface FailureCounts {
  /** These attempts have used up a retry. */
  readonly failures: number;
  /** These attempts have used up no retry, because the handler has asked for a later attempt. */
  readonly deferrals: number;
}

/** A worker's report on an attempt that has ended with an error. */
export interface Failure extends Pick<GroupResult, "pauseMs" | "isDeferred" | "isFinal" | "letterId"> {
  readonly error: string;
}

export interface CoreWorker {
  readonly id: string;
  /** The worker runs at most this many jobs at the same time. */
  readonly parallel: number;
  /** When a job fails at this worker after this many retries, the job is moved to the dead-letter topic. */
  readonly retries: number;
  /** Set if the worker takes only the jobs whose keys match this filter. */
  readonly filter?: string | undefined;
  /** Set if the worker queues the jobs that it cannot start yet. */
  readonly window?: PrefetchWindow | undefined;
}

export type GroupEvent<J extends CoreJob> =
  /**
   * The leader has read an event that the group has not done yet. `earlier` is set if the job has failed under an
   * earlier leader, and holds the rest of the job's pause.
   */
  | { readonly kind: "found"; readonly job: J; readonly earlier?: (FailureCounts & { pauseMs: number }) | undefined }
  /**
   * A worker has joined or rejoined. `running` and `finished` hold job ids, including the ids of jobs that earlier
   * leaders handed out.
   */
  | {
      readonly kind: "joined";
      readonly worker: CoreWorker;
      readonly running: readonly string[];
      readonly keyHashes?: readonly number[] | undefined;
      readonly finished: readonly string[];
      readonly pausing?: readonly PausingJob[] | undefined;
      readonly lastErrors?: readonly string[] | undefined;
      readonly givenUp?: readonly GroupResult[] | undefined;
    }
  /** The worker is shutting down: it finishes its running jobs and accepts no new jobs. */
  | { readonly kind: "leaving"; readonly worker: string }
  /** The connection to the worker is lost, but the worker may still be running its jobs. */
  | { readonly kind: "lost"; readonly worker: string }
  /** The worker has exited or is dead. */
  | { readonly kind: "gone"; readonly worker: string }
  | { readonly kind: "done"; readonly worker: string; readonly id: string }
  /** The worker returns the job without having tried it. With `isExpired`, the job ends instead, without running. */
  | { readonly kind: "back"; readonly worker: string; readonly id: string; readonly isExpired?: boolean }
  | ({ readonly kind: "failed"; readonly worker: string; readonly id: string } & Failure)
  /** Another keeper has reported which jobs are done. */
  | { readonly kind: "done-elsewhere"; readonly isDone: (job: J) => boolean }
  /** The back-off after a failure is over, so the job can be retried. */
  | { readonly kind: "due"; readonly id: string }
  /** A broken worker has waited long enough, so it can try another job. */
  | { readonly kind: "rested"; readonly worker: string }
  /** The leader passes this in twice a second, and when its search for retried letters has ended. */
  | { readonly kind: "tick" }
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
      readonly deferrals: number;
      readonly crashes: number;
      readonly isWatched: boolean;
      readonly isPrefetched: boolean;
    }
  | { readonly kind: "done"; readonly job: J }
  /** Pass in `due` after this time. If `mayShelve` is true, the job's content may leave the memory meanwhile. */
  | ({ readonly kind: "pause"; readonly job: J; readonly ms: number; readonly mayShelve: boolean } & FailureCounts)
  /** Pass in `rested` after this time. */
  | { readonly kind: "rest"; readonly worker: string; readonly ms: number }
  /** The worker has turned out to be broken, or works again. */
  | { readonly kind: "health"; readonly worker: string; readonly isBroken: boolean }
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
  /**
   * Whether the leader is still searching for a job that runs or has failed, and that may be older than the jobs found
   * so far. The argument says whether a worker runs a job that the core lacks.
   */
  readonly isSearching?: (lacksRunningJob: boolean) => boolean;
}

/** The core's state of one job. */
export interface Entry<J extends CoreJob> {
  job: J;
  /** Jobs are numbered in the order in which the leader has read them. */
  readonly serial: number;
  /** The job waits for earlier jobs with this key. */
  readonly key: string | undefined;
  failures: number;
  deferrals: number;
  /**
   * The number of workers that died while running the job. After `SUSPECT_AFTER_CRASHES` such deaths, further deaths
   * are counted in `failures` instead.
   */
  crashes: number;
  /**
   * Whether a worker died while the job was waiting there. That death is not an attempt. But the job may have started
   * and crashed the worker before the worker could send its last results, so the death counts towards suspicion.
   */
  hasWaitedInCrash: boolean;
  /** Set while the job must not be handed out: it pauses after a failure, or its dead letter is being stored. */
  heldFor: "pause" | "dead-letter" | undefined;
  /** Set while the job is queued in `ReadyJobs`, where it waits for a free worker. */
  slot: Slot<J> | undefined;
  /** The worker that runs the job or has prefetched it. Undefined if no worker has the job. */
  worker: Worker<J> | undefined;
  /** The step at which the job was last handed out. The core numbers its hand-outs in steps. */
  startStep: number;
  /** Undefined until the job has failed under this leader. */
  trials: Trials | undefined;
}

/** A job's place in a queue of `ReadyJobs`. `entry` is cleared when the job leaves the queue ahead of its turn. */
export interface Slot<J extends CoreJob> {
  entry: Entry<J> | undefined;
  readonly rank: number;
  readonly order: number;
}

/** The core's state of one worker. */
export interface Worker<J extends CoreJob> extends CoreWorker {
  /** The jobs that are assigned to the worker, including its prefetched jobs. */
  readonly running: Set<Entry<J>>;
  readonly takesKey: (key: string | undefined) => boolean;
  readonly health: WorkerHealth;
  /** Whether the worker is connected and is not leaving. */
  takesMore: boolean;
  /** Whether the worker has announced that it is leaving. It starts no job that reaches it afterwards. */
  isLeaving: boolean;
  /**
   * The last suspect that this worker has received. A suspect is a job that may crash workers. If the worker dies while
   * running this job, the death counts as a failure of the job.
   */
  suspect: Entry<J> | undefined;
}
