/**
 * Holds the workers of a `GroupCore`, and knows which of them want another job. The workers take turns: a worker that
 * has got a job moves to the end of its queue.
 *
 * `GroupCore` owns this object, and removes a worker when it is gone.
 */
import { keyMatcher } from "@meshwork/protocol";
import type { CoreJob, CoreWorker, Entry, Worker } from "./core-types.js";
import { WorkerHealth } from "./worker-health.js";

export class CoreWorkers<J extends CoreJob> {
  readonly byId = new Map<string, Worker<J>>();
  /** The workers that are connected and have a free slot. The first worker in the set receives the next job. */
  readonly free = new Set<Worker<J>>();
  /** The workers that have no free slot, but want to prefetch more jobs. */
  readonly prefetching = new Set<Worker<J>>();

  get filters(): ReadonlySet<string> {
    return new Set([...this.byId.values()].flatMap(({ filter }) => filter ?? []));
  }

  /** The number of running jobs, without the prefetched jobs that wait at their workers. */
  get running(): number {
    let running = 0;
    for (const { running: own, window, parallel } of this.byId.values())
      running += window === undefined ? own.size : Math.min(own.size, parallel);
    return running;
  }

  /** Adds a worker, or replaces its state if it rejoins. A worker that rejoins keeps its health. */
  add(given: CoreWorker, step: number): Worker<J> {
    const previous = this.byId.get(given.id);
    const worker: Worker<J> = {
      ...given,
      running: new Set(),
      takesKey: given.filter === undefined ? () => true : keyMatcher(given.filter),
      health: previous?.health ?? new WorkerHealth(step),
      takesMore: true,
      isLeaving: false,
      suspect: undefined,
    };
    this.byId.set(given.id, worker);
    if (previous !== undefined) this.update(previous);
    return worker;
  }

  delete(worker: Worker<J>): void {
    this.byId.delete(worker.id);
    this.update(worker);
  }

  /**
   * Moves the worker to the end of the queue that fits it, or removes it from both queues if it cannot accept another
   * job. A broken worker gets one job at a time, and none while it rests.
   */
  update(worker: Worker<J>): void {
    const { health, window, parallel } = worker;
    this.free.delete(worker);
    this.prefetching.delete(worker);
    if (!worker.takesMore || health.isResting || this.byId.get(worker.id) !== worker) return;
    if ((window ?? worker.running).size < (health.isBroken ? Math.min(1, parallel) : parallel)) this.free.add(worker);
    else if (window?.hasRoom && !health.isBroken && !runsSuspect(worker)) this.prefetching.add(worker);
  }

  /**
   * Returns the healthy workers that could run a failed job, and have not failed it yet. A disconnected worker counts,
   * because it normally comes back within a second.
   */
  untriedFor({ job, trials }: Entry<J>): Worker<J>[] {
    if (trials === undefined) return [];
    return [...this.byId.values()].filter(
      ({ health, isLeaving, parallel, takesKey }) =>
        !isLeaving && parallel > 0 && trials.wants(health) && takesKey(job.key),
    );
  }

  /** Whether any worker that is not leaving takes jobs with this key. */
  hasWorkerFor(key: string | undefined): boolean {
    return [...this.byId.values()].some(({ isLeaving, takesKey }) => !isLeaving && takesKey(key));
  }

  /** Returns the id of the least busy of these workers. `reservedFor` counts the retries that wait for a worker. */
  leastBusyFor(entry: Entry<J>, reservedFor: (id: string) => number): string | undefined {
    const loadOf = ({ id, running, parallel, takesMore }: Worker<J>) =>
      takesMore ? (running.size + reservedFor(id)) / parallel : Number.MAX_SAFE_INTEGER;
    return this.untriedFor(entry).sort((one, other) => loadOf(one) - loadOf(other))[0]?.id;
  }
}

export const runsSuspect = <J extends CoreJob>({ suspect, running }: Worker<J>): boolean =>
  suspect !== undefined && running.has(suspect);
