/**
 * Reads the events of a group's topic into its core, as far as there is room, and records which of them are done.
 *
 * One busy key could fill all the room, and events of other keys behind it would never be read. So when the room is
 * full while a member has nothing to do, the key with the most jobs is parked. The main read then skips the key's
 * events, and a second read fetches them a few at a time. When that read has caught up, the key is no longer parked.
 *
 * Owner: a GroupLeader, which ends it with its signal. Bounds: `MAX_PARKED` keys with `JOBS_OF_PARKED_KEY` jobs each.
 */
import type { Position, ReadOffset } from "@meshwork/log";
import type { GroupPosition } from "../state/group-position.js";
import type { GroupCore } from "./group-core.js";
import type { GroupSource, LeaderJob } from "./source.js";

const MAX_PARKED = 64;
const JOBS_OF_PARKED_KEY = 16;
/** A parked key reads no further job beyond this size, so all parked keys together leave room for the other keys. */
const BYTES_OF_PARKED_KEY = 128 * 1024;

export interface BacklogOptions {
  readonly source: Pick<GroupSource, "read" | "readKey" | "stored">;
  readonly position: GroupPosition;
  readonly core: Pick<GroupCore<LeaderJob>, "size" | "isStarved" | "keyQueues" | "drop">;
  readonly signal: AbortSignal;
  readonly hasRoom: () => boolean;
  /** Passes a job that is not done to the core. The core may already hold it. */
  readonly offer: (job: LeaderJob) => void;
  readonly onError: (error: unknown) => void;
}

/** The second read of a parked key. */
interface KeyRead {
  /** The jobs that the read has offered and that are not done, in their order. */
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

  /** Call this when the core has room again. */
  onRoom(): void {
    this.#wakeMain();
  }

  /** Wakes all waiting reads. Call this regularly, because members come and go, and other groups free memory. */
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
    // The key's position also takes in the events of other keys before the job. Otherwise they would be gaps.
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

  /** Leaves an event of a parked key to the key's own read. */
  #postpone(job: LeaderJob): void {
    const { position } = this.#options;
    job.addTo(position.rest);
    position.parked.get(job.key!)!.behind++;
  }

  /** Returns false if parking a key would not help. */
  #parkBusiestKey(): boolean {
    const { core, position } = this.#options;
    if (!core.isStarved || this.#keyReads.size >= MAX_PARKED) return false;
    let [key, length] = [undefined as string | undefined, Math.max(1, core.size / (2 * MAX_PARKED))];
    for (const [other, queue] of core.keyQueues)
      if (queue.length > length && !this.#keyReads.has(other)) [key, length] = [other, queue.length];
    if (key === undefined) return false;
    // Jobs from the topic of failed events stay, because the key's read would not find them again.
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

  /** `inherited` holds the events that an earlier leader had read. This disk may still lack some of them. */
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
    // The core holds all events of the key that the main read has passed, so they become ordinary jobs.
    for (const job of jobs) if (!job.isIn(done)) job.removeFrom(position.rest);
    position.parked.delete(key);
    this.#keyReads.delete(key);
  }
}

const isFull = (jobs: readonly LeaderJob[]): boolean =>
  jobs.length >= JOBS_OF_PARKED_KEY || jobs.reduce((sum, { bytes }) => sum + bytes, 0) >= BYTES_OF_PARKED_KEY;
