/**
 * Turns the dead letters that an operator has asked to retry into jobs. The dead-letter topic can hold several copies of
 * one event, which together run once.
 *
 * A `GroupLeader` owns this object and ends it through the abort signal.
 */
import { setNewest } from "@meshwork/base";
import type { Position } from "@meshwork/log";
import type { GroupSource, LeaderJob } from "./source.js";

/** The leader remembers the ids of this many failed events that have succeeded in a retry. */
const MAX_RERUN = 10_000;
/** This many retried letters may be in memory even if other jobs fill it, for example jobs that no worker takes. */
const LEAST_JOBS = 16;

export interface RetriedLettersOptions {
  readonly source: Pick<GroupSource, "readAgain">;
  /** The letters that have been retried or discarded. */
  readonly again: Position;
  readonly signal: AbortSignal;
  readonly hasRoom: () => boolean;
  /** Whether the group's scheduler has a job with this id. */
  readonly has: (id: string) => boolean;
  readonly offer: (job: LeaderJob) => void;
  /** Called for a letter that need not run. */
  readonly onDone: (job: LeaderJob) => void;
  /** Called when an operator may have discarded letters. */
  readonly onDiscarded: () => void;
  /** Called when `isLoading` has become false. */
  readonly onLoaded: () => void;
  /** Calls `run` after the scheduler's current decisions have been carried out. */
  readonly later: (run: () => void) => void;
}

export class RetriedLetters {
  /** True until the letters of the stored requests are offered, as far as they fit into memory. */
  isLoading = true;
  readonly #options: RetriedLettersOptions;
  /** The ids of failed events that have succeeded in a retry. Their other copies must not run. */
  readonly #rerun = new Map<string, true>();
  /**
   * If the scheduler already has a job for an event, further copies wait here under the job's id. They are marked as
   * done together with that job.
   */
  readonly #duplicates = new Map<string, LeaderJob[]>();
  readonly #offered = new Set<LeaderJob>();
  #wake: (() => void) | undefined;

  constructor(options: RetriedLettersOptions) {
    this.#options = options;
    options.signal.addEventListener("abort", () => this.wake());
  }

  /** Offers the letters of all requests, and ends only with the leader. */
  async run(): Promise<void> {
    const { source, again, signal, hasRoom, onDiscarded } = this.#options;
    for await (const job of source.readAgain(again, signal, { onDiscarded, onLoaded: () => this.#loaded() })) {
      this.#offer(job);
      while (!signal.aborted && this.#offered.size >= LEAST_JOBS && !hasRoom())
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
          this.#loaded();
        });
      if (signal.aborted) return;
    }
  }

  #loaded(): void {
    if (!this.isLoading) return;
    this.isLoading = false;
    this.#options.onLoaded();
  }

  /** Call this when there may be room for more jobs. */
  wake(): void {
    this.#wake?.();
    this.#wake = undefined;
  }

  #offer(job: LeaderJob): void {
    const { again, has, offer, onDone } = this.#options;
    const { id } = job;
    if (job.isIn(again)) return;
    if (this.#rerun.has(id)) onDone(job);
    else if (has(id)) this.#duplicates.set(id, [...(this.#duplicates.get(id) ?? []), job]);
    else {
      this.#offered.add(job);
      offer(job);
    }
  }

  /**
   * Call this before `markDone` if the scheduler reports a job as done. `isSettled` says whether another leader has
   * ended the job.
   */
  succeeded(job: LeaderJob, isSettled: () => boolean): void {
    const duplicates = this.#duplicates.get(job.id);
    if (!job.isAgain && duplicates === undefined) return;
    // When a job succeeds, the other copies are normally dropped as duplicates. But if another leader has ended the job,
    // it may have failed there, and that leader may have stored a new copy. In that case, run the other copies as jobs,
    // so that the new copy is not lost.
    if (isSettled()) {
      this.#duplicates.delete(job.id);
      for (const duplicate of duplicates ?? []) this.#options.later(() => this.#offer(duplicate));
    } else if (job.isAgain) setNewest(this.#rerun, job.id, true, MAX_RERUN);
  }

  /**
   * Call this before `markDone` if the job has become a dead letter. An operator can retry that letter while the leader
   * still waits for its copy. It is then not a duplicate of the job, and has to run.
   */
  failed({ id }: LeaderJob, letterId: string | undefined): void {
    const duplicates = this.#duplicates.get(id) ?? [];
    const retried = duplicates.find((each) => each.letterId === letterId);
    if (retried === undefined) return;
    this.#duplicates.set(
      id,
      duplicates.filter((each) => each.letterId !== letterId),
    );
    this.#options.later(() => this.#offer(retried));
  }

  /** Records the end of any job of the group. */
  markDone(job: LeaderJob): void {
    const { again } = this.#options;
    if (job.isAgain) job.addTo(again);
    if (this.#offered.delete(job)) this.wake();
    for (const duplicate of this.#duplicates.get(job.id) ?? []) duplicate.addTo(again);
    this.#duplicates.delete(job.id);
  }
}
