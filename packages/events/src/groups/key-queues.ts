/**
 * Keeps the unfinished jobs of each key in order, so that only the first job of a key is handed out.
 *
 * `GroupCore` owns this object, which holds only jobs of the core. A key is removed with its last job.
 */
import type { CoreJob, Entry } from "./core-types.js";

export class KeyQueues<J extends CoreJob> {
  readonly byKey = new Map<string, Entry<J>[]>();

  /** A job without a key is always first. */
  isFirst(entry: Entry<J>): boolean {
    return entry.key === undefined || this.byKey.get(entry.key)?.[0] === entry;
  }

  append(entry: Entry<J>): void {
    if (entry.key === undefined) return;
    const queue = this.byKey.get(entry.key);
    if (queue === undefined) this.byKey.set(entry.key, [entry]);
    else queue.push(entry);
  }

  /**
   * Moves a job that has already started to the front of its queue, unless the first job runs. Returns the job that now has
   * to wait: the former first job, or the given job if it was not moved.
   */
  promote(entry: Entry<J>): Entry<J> {
    const queue = entry.key === undefined ? undefined : this.byKey.get(entry.key);
    const first = queue?.[0];
    if (first === undefined || first.worker !== undefined) return entry;
    queue!.unshift(...queue!.splice(queue!.indexOf(entry), 1));
    return first;
  }

  /**
   * Like `promote`, for a job that has failed under an earlier leader. A leader reads ordinary jobs in their order, so
   * the job moves only if it or the first job is delayed, or retries a dead letter.
   */
  restorePlace(entry: Entry<J>): Entry<J> {
    const first = entry.key === undefined ? entry : this.byKey.get(entry.key)![0]!;
    const isOrdinary = ({ job }: Entry<J>) => (job.notBeforeMs ?? job.letterId) === undefined;
    return isOrdinary(entry) && isOrdinary(first) ? entry : this.promote(entry);
  }

  /** Removes the job. If the job was first, returns the key's next job. */
  remove(entry: Entry<J>): Entry<J> | undefined {
    if (entry.key === undefined) return undefined;
    const queue = this.byKey.get(entry.key)!;
    const at = queue.indexOf(entry);
    queue.splice(at, 1);
    if (queue.length === 0) this.byKey.delete(entry.key);
    return at === 0 ? queue[0] : undefined;
  }
}
