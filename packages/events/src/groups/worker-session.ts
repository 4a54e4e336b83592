/**
 * Sends jobs to one connected worker. Jobs that become ready together share one message, and all jobs leave in the
 * order in which they were handed out, because `PrefetchWindow` relies on that order.
 *
 * A `GroupLeader` owns the session, which lasts as long as the worker's stream.
 */
import {
  encodeJobs,
  encodeLongJob,
  type GroupJob,
  type JoinGroup,
  type PartialJob,
  WORK_LIMITS,
} from "@meshwork/protocol";
import type { Channel } from "@meshwork/replicator";
import type { HostClock } from "../host.js";
import { takeOffer } from "./long-bodies.js";
import { PrefetchWindow } from "./prefetch-window.js";
import type { LeaderJob } from "./source.js";

/**
 * A broken stream loses its incomplete message. So a message is sent once its jobs have this size, and a body of this
 * size gets a message of its own, which the worker can resume.
 */
const LONG_BYTES = 32 * 1024;

interface Assignment {
  readonly job: LeaderJob;
  readonly attempt: number;
  readonly deferrals: number;
  readonly crashes: number;
  readonly isPrefetched: boolean;
}

export class WorkerSession {
  /** Undefined if the worker starts each job when it arrives, as workers of earlier versions do. */
  readonly window: PrefetchWindow | undefined;
  /** The name of the client to which the worker passes its jobs. */
  readonly client: string | undefined;
  readonly #clock: HostClock;
  readonly #channel: Channel;
  readonly #onError: (error: unknown) => void;
  /** The beginnings of jobs that the worker has. Undefined if the worker runs a version that cannot resume jobs. */
  readonly #offers: PartialJob[] | undefined;
  #jobs: GroupJob[] = [];
  #bytes = 0;
  /** Resolves when the last delayed job has been added to `#jobs`. Undefined if no job is delayed. */
  #delayed: Promise<void> | undefined;
  #isFlushScheduled = false;
  #isOver = false;

  constructor(clock: HostClock, channel: Channel, join: JoinGroup, onError: (error: unknown) => void) {
    const { parallel, prefetchBytes } = join;
    this.window = prefetchBytes === undefined ? undefined : new PrefetchWindow(clock, parallel, prefetchBytes);
    this.client = join.client;
    this.#offers = join.resumes ? [...(join.partial ?? [])] : undefined;
    this.#clock = clock;
    this.#channel = channel;
    this.#onError = onError;
  }

  /**
   * Sends a job. With `ready`, the job and all later jobs wait until that promise has resolved. The promise supplies the
   * job with its content, or undefined if the job is not to be sent.
   */
  send(assignment: Assignment, ready?: Promise<LeaderJob | undefined>): void {
    if (ready === undefined && this.#delayed === undefined) return void this.#add(assignment);
    const delayed = Promise.all([ready ?? assignment.job, this.#delayed]).then(([job]) => {
      if (this.#delayed === delayed) this.#delayed = undefined;
      if (job !== undefined) this.#add({ ...assignment, job });
    });
    this.#delayed = delayed;
  }

  #add({ job, attempt, deferrals, crashes, isPrefetched }: Assignment): void {
    const { id, timeMs, expiresAtMs, notBeforeMs, body, key, headers, isDeletion, isOfProgram, bytes } = job;
    const labels = {
      headers,
      ...(job.letterId !== undefined && { letterId: job.letterId }),
      ...(deferrals > 0 && { deferrals }),
      ...(crashes > 0 && { crashes }),
      ...(expiresAtMs !== undefined && { expiresAtMs }),
      ...(notBeforeMs !== undefined && { notBeforeMs }),
      ...(key !== undefined && { key }),
      ...(isDeletion && { isDeletion }),
    };
    const deadline = isPrefetched && { startWithinMs: this.#startWithinMs(job) };
    const sent = { id, timeMs, attempt, body, ...labels, ...(isOfProgram && { isOfProgram }), ...deadline };
    const offers = this.#offers;
    if (body.length >= LONG_BYTES && offers !== undefined) {
      this.#flush();
      return void this.#write(() => encodeLongJob(sent, takeOffer(offers, sent), this.window?.echo()));
    }
    this.#jobs.push(sent);
    this.#bytes += bytes;
    if (this.#bytes >= LONG_BYTES) this.#flush();
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    this.#clock.soon(() => {
      this.#isFlushScheduled = false;
      this.#flush();
    });
  }

  /** A job that expires soon gets less time, so that it does not expire at the worker and then run. */
  #startWithinMs({ expiresAtMs }: LeaderJob): number {
    if (expiresAtMs === undefined) return WORK_LIMITS.startWithinMs;
    return Math.max(0, Math.min(WORK_LIMITS.startWithinMs, Math.floor(expiresAtMs - this.#clock.wallMs())));
  }

  #flush(): void {
    const jobs = this.#jobs;
    this.#jobs = [];
    this.#bytes = 0;
    if (jobs.length > 0) this.#write(() => [encodeJobs(jobs, this.window?.echo())]);
  }

  #write(encode: () => readonly Uint8Array[]): void {
    if (this.#isOver) return;
    // The write needs no flow control, because a worker receives only the jobs that it can run or has asked for. A write
    // error needs no handling here, because it also ends the stream.
    try {
      for (const message of encode()) this.#channel.write(message)?.catch(() => {});
    } catch (error) {
      this.#onError(error);
    }
  }

  stopSending(): void {
    this.#isOver = true;
  }

  destroy(): void {
    this.stopSending();
    this.#channel.destroy();
  }
}
