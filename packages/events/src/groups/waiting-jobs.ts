/**
 * Holds the jobs that have reached a worker and wait for a free slot, in the order of their arrival.
 *
 * Each job has a deadline. The deadline of a prefetched job counts from the worker's own stamp that the leader has
 * echoed, and not from the job's arrival. A job that was stuck in the network or in the socket of a frozen process is
 * therefore overdue when it arrives. The leader gives the job to no other worker before that deadline.
 *
 * A `GroupWorker` owns one `WaitingJobs` for each stream, and ends it with `clear`. The pool `prefetchedJobs` limits its
 * memory.
 */
import type { Hold, Share } from "@meshwork/base";
import { type GroupJob, WORK_LIMITS } from "@meshwork/protocol";
import type { HostClock } from "../host.js";
import { jobBytes } from "./jobs.js";
import { Queue } from "./queue.js";

/** If the wall clock jumps ahead by this much, the machine may have been suspended, which stops the monotonic clock. */
const JUMP_MS = 500;

interface Waiting {
  readonly job: GroupJob;
  /** The stamp that the job's message has echoed. It is infinite if the job is not prefetched. */
  readonly stampMs: number;
  readonly deadlineMs: number;
  /** The job's memory if the job is prefetched, and otherwise 0. */
  readonly bytes: number;
}

export class WaitingJobs {
  readonly #clock: HostClock;
  readonly #hold: Hold;
  readonly #onDeadline: () => void;
  #queue = new Queue<Waiting>();
  #bytes = 0;
  /** Jobs with stamps up to this time are overdue, whatever their deadlines are. */
  #staleUntilMs = Number.NEGATIVE_INFINITY;
  /** The difference between the wall clock and the monotonic clock at the last check. */
  #wallOffsetMs: number;
  #cancelTimer: (() => void) | undefined;

  /** `onDeadline` is called when the first job may have become overdue. */
  constructor(clock: HostClock, share: Share, onDeadline: () => void) {
    this.#clock = clock;
    this.#hold = share.count("prefetchedJobs");
    this.#onDeadline = onDeadline;
    this.#wallOffsetMs = clock.machineMs() - clock.nowMs();
  }

  get size(): number {
    return this.#queue.size;
  }

  /** Adds the jobs of a message that echoes `stampMs`. */
  add(jobs: readonly GroupJob[], stampMs = Number.NEGATIVE_INFINITY): void {
    // A job that is not prefetched normally finds a free slot. It has to wait only if a leader of an earlier version
    // does not count a job that this worker still runs for another leader.
    const deadlineMs = this.#clock.nowMs() + WORK_LIMITS.startWithinMs;
    for (const job of jobs) {
      const { startWithinMs, key, body, headers } = job;
      const bytes = startWithinMs === undefined ? 0 : jobBytes(key, body, headers);
      if (startWithinMs === undefined) this.#queue.push({ job, bytes, stampMs: Number.POSITIVE_INFINITY, deadlineMs });
      else this.#queue.push({ job, bytes, stampMs, deadlineMs: stampMs + startWithinMs });
      this.#bytes += bytes;
    }
  }

  /** Whether the first job has missed its deadline. The queue must not be empty. */
  isOverdue(): boolean {
    const { stampMs, deadlineMs } = this.#queue.first!;
    const nowMs = this.#clock.nowMs();
    const wallOffsetMs = this.#clock.machineMs() - nowMs;
    if (wallOffsetMs - this.#wallOffsetMs > JUMP_MS) this.#staleUntilMs = nowMs;
    this.#wallOffsetMs = wallOffsetMs;
    return nowMs >= deadlineMs || stampMs <= this.#staleUntilMs;
  }

  /** Removes and returns the first job. The queue must not be empty. */
  shift(): GroupJob {
    const { job, bytes } = this.#queue.first!;
    this.#queue.shift();
    this.#bytes -= bytes;
    return job;
  }

  /**
   * Lets the remaining jobs wait: reserves their memory, and watches the first deadline. Returns false if the pool has
   * no room for them.
   */
  keep(): boolean {
    const { first } = this.#queue;
    if (first !== undefined)
      this.#cancelTimer ??= this.#clock.after(Math.ceil(first.deadlineMs - this.#clock.nowMs()), () => {
        this.#cancelTimer = undefined;
        this.#onDeadline();
      });
    return this.#hold.tryResize(this.#bytes);
  }

  /**
   * Removes and returns all jobs. Prefetched jobs that are already on their way become overdue, so that they do not
   * overtake the jobs that are given back.
   */
  clear(): readonly GroupJob[] {
    const jobs = [...this.#queue].map(({ job }) => job);
    this.#queue = new Queue();
    this.#bytes = 0;
    this.#hold.release();
    this.#staleUntilMs = this.#clock.nowMs();
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    return jobs;
  }
}
