/**
 * Reads the events of a group's topic into the scheduler (`GroupCore`) up to a memory limit, and records which events
 * are done.
 *
 * One busy key could use up the limit, so that later events of other keys would never be read. If the limit is reached
 * while a worker is idle, the key with the most jobs is therefore "parked". The main read then skips that key's events,
 * and a separate read fetches them a few at a time. When the separate read has caught up, the key is no longer parked.
 *
 * A `GroupLeader` owns the backlog and ends it through the abort signal. At most `MAX_PARKED` keys are parked, each
 * with up to `JOBS_OF_PARKED_KEY` jobs in memory.
 */
import type { Position, ReadOffset } from "@meshwork/log";
import type { GroupPosition } from "../state/group-position.js";
import type { GroupCore } from "./group-core.js";
import type { GroupSource, LeaderJob } from "./source.js";

const MAX_PARKED = 64;
const JOBS_OF_PARKED_KEY = 16;
/**
 * The most bytes of jobs that are read ahead for one parked key (a busy key with a separate read). The limit leaves
 * memory for the other keys.
 */
const BYTES_OF_PARKED_KEY = 128 * 1024;

export interface BacklogOptions {
  readonly source: Pick<GroupSource, "read" | "readKey" | "stored">;
  readonly position: GroupPosition;
  readonly core: Pick<GroupCore<LeaderJob>, "size" | "isStarved" | "keyQueues" | "drop">;
  readonly signal: AbortSignal;
  readonly hasRoom: () => boolean;
  /** Passes an unfinished job to `GroupCore`, which may already have the job. */
  readonly offer: (job: LeaderJob) => void;
  readonly onError: (error: unknown) => void;
}

/** The state of the separate read that fetches the events of one busy ("parked") key. */
interface KeyRead {
  /** The unfinished jobs that this read has passed to `GroupCore`, in order. */
  readonly jobs: LeaderJob[];
  /** Whether the main read has skipped an event of the key since this read last began. */
  isBehind: boolean;
  wake: () => void;
}

export class Backlog {
  readonly #options: BacklogOptions;
  readonly #keyReads = new Map<string, KeyRead>();
  /** Wakes the main read. It is cleared after use, because resolving a promise twice is slow in Node. */
  #resumeMain: (() => void) | undefined;

  constructor(options: BacklogOptions) {
    const { position, signal, onError } = options;
    this.#options = options;
    signal.addEventListener("abort", () => this.check());
    for (const key of position.parked.keys()) this.#startKeyRead(key, position.rest.copy());
    this.#readAll().catch(onError);
  }

  /** Resumes the main read. Call this when `GroupCore` has room for more jobs. */
  onRoom(): void {
    this.#wakeMain();
  }

  /** Wakes all waiting reads. Call this regularly, because workers come and go, and other groups free memory. */
  check(): void {
    this.#wakeMain();
    for (const { wake } of this.#keyReads.values()) wake();
  }

  markDone(job: LeaderJob): void {
    const { position } = this.#options;
    const parked = job.key === undefined ? undefined : position.parked.get(job.key);
    job.addTo(position.rest);
    if (parked === undefined) return;
    const { jobs, wake } = this.#keyReads.get(job.key!)!;
    job.addTo(parked.done);
    parked.behind = Math.max(0, parked.behind - 1);
    // Also add the preceding events of other keys to this key's position. Otherwise each of those events would leave a
    // gap in the position.
    while (jobs[0]?.isIn(parked.done)) parked.done.merge(jobs.shift()!.reached());
    wake();
  }

  #wakeMain(): void {
    this.#resumeMain?.();
    this.#resumeMain = undefined;
  }

  async #readAll(): Promise<void> {
    const { source, position, signal, hasRoom, offer } = this.#options;
    for await (const job of source.read(position.rest, signal)) {
      if (signal.aborted) return;
      if (job.isIn(position.rest)) continue;
      const keyRead = job.key === undefined ? undefined : this.#keyReads.get(job.key);
      if (keyRead !== undefined) {
        this.#postpone(job);
        keyRead.isBehind = true;
        continue;
      }
      offer(job);
      while (!signal.aborted && !hasRoom()) {
        if (this.#parkBusiestKey()) continue;
        await new Promise<void>((resolve) => {
          this.#resumeMain = resolve;
        });
      }
    }
  }

  /** Skips an event in the main read, because a separate read fetches the events of its key. */
  #postpone(job: LeaderJob): void {
    const { position } = this.#options;
    job.addTo(position.rest);
    position.parked.get(job.key!)!.behind++;
  }

  /**
   * Moves the key with the most jobs to a separate read, to free memory for other keys. Returns false if that would not
   * help.
   */
  #parkBusiestKey(): boolean {
    const { core, position } = this.#options;
    if (!core.isStarved || this.#keyReads.size >= MAX_PARKED) return false;
    let [key, length] = [undefined as string | undefined, Math.max(1, core.size / (2 * MAX_PARKED))];
    for (const [other, queue] of core.keyQueues)
      if (queue.length > length && !this.#keyReads.has(other)) [key, length] = [other, queue.length];
    if (key === undefined) return false;
    // Jobs that retry an event from the dead-letter topic must stay in memory. The key's separate read could not fetch
    // them again, because it reads only the main topic.
    const [first, ...later] = core.keyQueues.get(key)!.flatMap(({ job }) => (job.isAgain ? [] : job));
    if (first === undefined || later.length === 0) return false;
    const done = first.reached();
    for (const job of [first, ...later]) if (job.isIn(done)) job.removeFrom(done);
    position.parked.set(key, { done, behind: 0 });
    for (const job of [first, ...later]) this.#postpone(job);
    core.drop(key, new Set(later));
    this.#startKeyRead(key, undefined);
    return true;
  }

  /**
   * Starts a separate read for one key. `inherited` holds the events that an earlier leader had read, some of which
   * this keeper may not have received yet.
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
    // The key's separate read has caught up with the main read, so its unfinished jobs become ordinary jobs again.
    for (const job of jobs) if (!job.isIn(done)) job.removeFrom(position.rest);
    position.parked.delete(key);
    this.#keyReads.delete(key);
  }
}

const isFull = (jobs: readonly LeaderJob[]): boolean =>
  jobs.length >= JOBS_OF_PARKED_KEY || jobs.reduce((sum, { bytes }) => sum + bytes, 0) >= BYTES_OF_PARKED_KEY;
