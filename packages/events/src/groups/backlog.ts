/**
 * Reads the events of a group's topic into the scheduler (`GroupCore`) up to a memory limit, and records which events
 * are done.
 *
 * One busy key could use up the limit, so that later events of other keys would never be read. If the limit is reached
 * while a worker is idle, the key with the most jobs is therefore "parked". The main read then skips that key's events,
 * and a separate read fetches them a few at a time. When the separate read has caught up, the key is no longer parked.
 *
 * Delayed events take another way: the main read hands them to `DelayedJobs`, which offers them when they are due.
 *
 * `Lanes` owns the backlog and ends it through the abort signal. At most `MAX_PARKED` keys are parked, each
 * with up to `JOBS_OF_PARKED_KEY` jobs in memory.
 */
import type { Position, ReadOffset } from "@meshwork/log";
import type { GroupPosition } from "../state/group-position.js";
import type { Skim } from "../topics/reading/event-cursor.js";
import { DelayedJobs } from "./delayed-jobs.js";
import { jobBytes } from "./jobs.js";
import type { GroupSource, HoldBack, LeaderJob } from "./source.js";

/**
 * A waiting read keeps its last events in memory, and with them the large chunks of the log in which they arrived. The
 * variables of suspended generators cannot be cleared reliably. So the main read begins anew when it has passed on this
 * many bytes of jobs, and then has found no event during a whole pause between two calls of `check`.
 */
const RENEW_AFTER_BYTES = 128 * 1024;
const MAX_PARKED = 64;
const JOBS_OF_PARKED_KEY = 16;
/**
 * A key with too many waiting jobs is "parked": its events are read separately from the other events. At most this many
 * bytes of jobs are read ahead for one parked key, so that memory remains for the other keys.
 */
const BYTES_OF_PARKED_KEY = 128 * 1024;

export interface BacklogOptions {
  readonly source: Pick<GroupSource, "read" | "readKey" | "stored" | "delays">;
  readonly position: GroupPosition;
  readonly core: {
    readonly size: number;
    /** Whether a worker has a free slot, but no job is ready for it. */
    readonly isStarved: boolean;
    /** Maps each key to the jobs that this backlog has offered, in the order in which they will run. */
    readonly keyQueues: ReadonlyMap<string, readonly { readonly job: LeaderJob }[]>;
    drop(key: string, jobs: ReadonlySet<LeaderJob>): void;
  };
  readonly signal: AbortSignal;
  readonly hasRoom: () => boolean;
  /** Passes an unfinished job to the group's scheduler, which may already have the job. */
  readonly offer: (job: LeaderJob) => void;
  /** Called when the position has changed without the end of a job, and should be stored. */
  readonly onChange: () => void;
  readonly onError: (error: unknown) => void;
}

/** The state of the separate read that fetches the events of one busy ("parked") key. */
interface KeyRead {
  /**
   * This key's unfinished jobs that have been passed to the group's scheduler, in the order in which they were read.
   */
  readonly jobs: LeaderJob[];
  /**
   * True if there may be new events for this key's read to fetch. The read of the whole topic sets this flag when it
   * skips an event of the key.
   */
  isBehind: boolean;
  wake: () => void;
}

export class Backlog {
  readonly #options: BacklogOptions;
  readonly #keyReads = new Map<string, KeyRead>();
  /**
   * Wakes the read of the whole topic while that read waits for room for more jobs. This field is cleared after use,
   * because resolving a promise twice is slow in Node.js.
   */
  #resumeMain: (() => void) | undefined;
  #main: { readonly end: AbortController; bytes: number; checkedBytes: number } | undefined;
  /** This field is set while the group has delayed jobs. */
  #delayed: DelayedJobs | undefined;

  constructor(options: BacklogOptions) {
    const { position, signal, onError } = options;
    this.#options = options;
    signal.addEventListener("abort", () => {
      this.#delayed?.close();
      this.#main?.end.abort(signal.reason);
      this.check();
    });
    if (position.delays !== undefined) this.#holdBack();
    for (const key of position.parked.keys()) this.#startKeyRead(key, position.rest.copy());
    this.#readAll().catch(onError);
  }

  /** Resumes reading the group's topic. Call this when the group's scheduler has room for more jobs. */
  onRoom(): void {
    this.#wakeMain();
  }

  /**
   * Wakes all paused reads of the topic, so that they check whether they can continue. Call this regularly, because a
   * read may be able to continue after workers have joined or left, or after other groups have freed memory.
   */
  check(): void {
    const main = this.#main;
    if (main !== undefined && this.#resumeMain === undefined) {
      if (main.bytes === main.checkedBytes && main.bytes >= RENEW_AFTER_BYTES) main.end.abort();
      main.checkedBytes = main.bytes;
    }
    this.#wakeMain();
    for (const { wake } of this.#keyReads.values()) wake();
  }

  /** Whether the leader is still searching the log for the delayed jobs of earlier leaders. */
  get isLoading(): boolean {
    return this.#delayed?.isLoading === true;
  }

  /** Whether due jobs wait, because too many other delayed jobs have not ended. */
  get isCrowded(): boolean {
    return this.#delayed?.isCrowded === true;
  }

  hasDone(job: LeaderJob): boolean {
    const { id, point } = job;
    return (point && this.#delayed?.hasDone(id, point)) ?? this.#options.position.has(job);
  }

  /** Writes the progress of the delayed jobs into the position. Call this before the position is stored. */
  settle(): void {
    if (this.#delayed?.settle() !== false) return;
    this.#delayed.close();
    this.#delayed = this.#options.position.delays = undefined;
  }

  /** Adds the progress of another leader that holds delayed jobs back. That position must have no parked keys. */
  learn(other: GroupPosition): void {
    this.#holdBack().learn(other);
    this.#options.position.addRead(other);
  }

  #holdBack(): DelayedJobs {
    this.#delayed ??= new DelayedJobs({ ...this.#options, source: this.#options.source.delays });
    return this.#delayed;
  }

  markDone(job: LeaderJob): void {
    if (job.point !== undefined) return void this.#delayed?.markDone(job.id);
    const { position } = this.#options;
    const parked = job.key === undefined ? undefined : position.parked.get(job.key);
    job.addTo(position.rest);
    if (parked === undefined) return;
    const { jobs, wake } = this.#keyReads.get(job.key!)!;
    job.addTo(parked.done);
    parked.behind = Math.max(0, parked.behind - 1);
    // `parked.done` is a position that is consulted only for this key's events. When the key's oldest job is done, also
    // add all events of other keys that came before that job. Otherwise each of those events would leave a gap in the
    // position.
    while (jobs[0]?.isIn(parked.done)) parked.done.merge(jobs.shift()!.reached());
    wake();
  }

  #wakeMain(): void {
    this.#resumeMain?.();
    this.#resumeMain = undefined;
  }

  async #readAll(): Promise<void> {
    const { position, signal } = this.#options;
    // The first read may begin in the middle of a large chunk, so even one job makes it worth renewing.
    let [after, bytes] = [position.rest, RENEW_AFTER_BYTES - 1];
    for (; !signal.aborted; bytes = 0) {
      const main = { end: new AbortController(), bytes, checkedBytes: 0 };
      this.#main = main;
      after = (await this.#readAfter(after, main)) ?? after;
      if (!main.end.signal.aborted) return;
    }
  }

  /** Reads until `main` is ended, and resolves with the position after the last event. */
  async #readAfter(after: Position, main: { readonly end: AbortController; bytes: number }) {
    const { source, position, signal, hasRoom, offer } = this.#options;
    let last: Pick<LeaderJob, "reached"> | undefined;
    const holdBack: HoldBack = (event) => {
      last = { reached: () => event.reached };
      main.bytes += jobBytes(event.key, event.body, []);
      if (!event.isIn(position.rest)) this.#holdBack().add(event);
      return hasRoom();
    };
    const skim: Skim = (cursor) => {
      const bytes = this.#delayed?.addFar(cursor) ?? 0;
      main.bytes += bytes;
      return bytes > 0;
    };
    for await (const job of source.read(after, main.end.signal, holdBack, skim)) {
      if (signal.aborted) break;
      last = job;
      main.bytes += job.bytes;
      const keyRead = job.key === undefined ? undefined : this.#keyReads.get(job.key);
      if (!job.isIn(position.rest)) {
        if (keyRead !== undefined) {
          this.#postpone(job);
          keyRead.isBehind = true;
          continue;
        }
        offer(job);
      }
      while (!signal.aborted && !hasRoom()) {
        if (this.#parkBusiestKey()) continue;
        await new Promise<void>((resolve) => {
          this.#resumeMain = resolve;
        });
      }
    }
    return last?.reached();
  }

  /**
   * Skips an event in the read of the whole topic. The event's key is "parked", which means that a separate read
   * fetches the events of that key.
   */
  #postpone(job: LeaderJob): void {
    const { position } = this.#options;
    job.addTo(position.rest);
    position.parked.get(job.key!)!.behind++;
  }

  /**
   * Frees memory for other keys by "parking" the key with the most jobs. Most of that key's jobs are dropped from
   * memory, and a separate read fetches them again a few at a time. Returns false if parking a key would not help.
   */
  #parkBusiestKey(): boolean {
    const { core, position } = this.#options;
    if (!core.isStarved || this.#keyReads.size >= MAX_PARKED) return false;
    let [key, length] = [undefined as string | undefined, Math.max(1, core.size / (2 * MAX_PARKED))];
    for (const [other, queue] of core.keyQueues)
      if (queue.length > length && !this.#keyReads.has(other)) [key, length] = [other, queue.length];
    if (key === undefined) return false;
    // Most jobs of this key are dropped from memory here, and are later reread from the group's topic. Jobs that retry
    // a failed event (`isAgain`) must stay in memory, because they come from the dead-letter topic and would not be
    // reread. The same holds for delayed jobs, which the read of a key skips.
    const [first, ...later] = core.keyQueues.get(key)!.flatMap(({ job }) => (job.isAgain || job.point ? [] : job));
    if (first === undefined || later.length === 0) return false;
    const done = first.isShelved ? position.rest.copy() : first.reached();
    for (const job of [first, ...later]) if (job.isIn(done)) job.removeFrom(done);
    position.parked.set(key, { done, behind: 0 });
    for (const job of [first, ...later]) this.#postpone(job);
    core.drop(key, new Set(later));
    this.#startKeyRead(key, undefined);
    return true;
  }

  /**
   * Starts a read that fetches only the events of one key. `inherited` holds the events that an earlier leader of the
   * group had read. This keeper may not have received all of those events yet, so the read does not end until the
   * unfinished ones have arrived.
   */
  #startKeyRead(key: string, inherited: Position | undefined): void {
    const keyRead: KeyRead = { jobs: [], isBehind: true, wake: () => {} };
    this.#keyReads.set(key, keyRead);
    this.#readKey(key, keyRead, inherited).catch(this.#options.onError);
  }

  async #readKey(key: string, keyRead: KeyRead, inherited: Position | undefined): Promise<void> {
    const { source, position, signal, hasRoom, offer } = this.#options;
    const { jobs } = keyRead;
    const done = position.of(key);
    const offset: ReadOffset = {};
    const change = () =>
      new Promise<void>((resolve) => {
        keyRead.wake = resolve;
      });
    for (let after = done.copy(), hasAll = false; keyRead.isBehind || !hasAll; ) {
      if (!keyRead.isBehind) await change();
      keyRead.isBehind = false;
      hasAll ||= inherited === undefined || (await source.stored()).contains(inherited.without(done));
      let last: LeaderJob | undefined;
      for await (const job of source.readKey(key, after, offset, signal)) {
        last = job;
        if (job.isIn(done)) continue;
        if (!job.isIn(position.rest)) this.#postpone(job);
        jobs.push(job);
        offer(job);
        while (!signal.aborted && jobs.length > 0 && (isFull(jobs) || !hasRoom())) await change();
        signal.throwIfAborted();
      }
      after = last?.reached() ?? after;
    }
    // The read of this one key has caught up with the read of the whole topic. From now on, the key's unfinished jobs
    // are tracked together with the jobs of all other keys.
    for (const job of jobs) if (!job.isIn(done)) job.removeFrom(position.rest);
    position.parked.delete(key);
    this.#keyReads.delete(key);
  }
}

const isFull = (jobs: readonly LeaderJob[]): boolean =>
  jobs.length >= JOBS_OF_PARKED_KEY || jobs.reduce((sum, { bytes }) => sum + bytes, 0) >= BYTES_OF_PARKED_KEY;
