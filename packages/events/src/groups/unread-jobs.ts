/**
 * Holds the jobs that workers have reported as running, but that the leader has not read from the topic yet. A new leader
 * may get such an event only later from another keeper, and the other jobs of its key must wait meanwhile.
 *
 * `GroupCore` owns this object, and removes a job when the leader reads it, when it ends, or when its worker is gone.
 */
import { crc32 } from "node:zlib";
import type { CoreJob, Entry, Worker } from "./core-types.js";

/** The keys of a worker's jobs may not fit into its join message, but their hashes do. A collision only delays a job. */
export const hashOfKey = (key: string | undefined): number => (key === undefined ? 0 : crc32(key) + 1);

export class UnreadJobs<J extends CoreJob> {
  readonly #byId = new Map<string, { readonly worker: Worker<J>; readonly keyHash: number }>();
  /** For each hash of a key, the number of its unread jobs, and the jobs that wait for them. */
  readonly #byKeyHash = new Map<number, { count: number; readonly waiting: Set<Entry<J>> }>();
  readonly #onFree: (entry: Entry<J>) => void;

  constructor(onFree: (entry: Entry<J>) => void) {
    this.#onFree = onFree;
  }

  get size(): number {
    return this.#byId.size;
  }

  add(id: string, worker: Worker<J>, keyHash = 0): void {
    this.delete(id);
    this.#byId.set(id, { worker, keyHash });
    if (!this.#byKeyHash.has(keyHash)) this.#byKeyHash.set(keyHash, { count: 0, waiting: new Set() });
    this.#byKeyHash.get(keyHash)!.count++;
  }

  /** Returns the worker that has reported the job. */
  delete(id: string): Worker<J> | undefined {
    const job = this.#byId.get(id);
    if (job === undefined) return undefined;
    this.#byId.delete(id);
    const ofKey = this.#byKeyHash.get(job.keyHash)!;
    if (--ofKey.count > 0) return job.worker;
    this.#byKeyHash.delete(job.keyHash);
    for (const entry of ofKey.waiting) this.#onFree(entry);
    return job.worker;
  }

  idsAt(worker: Worker<J> | undefined): string[] {
    return [...this.#byId].flatMap(([id, job]) => (job.worker === worker ? id : []));
  }

  /** Returns true if an unread job has the same key. `onFree` is then called when the key has no unread job left. */
  holdBack(entry: Entry<J>): boolean {
    if (this.size === 0 || entry.key === undefined) return false;
    return this.#byKeyHash.get(hashOfKey(entry.key))?.waiting.add(entry) !== undefined;
  }
}
