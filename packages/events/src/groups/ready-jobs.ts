/**
 * Queues the jobs that can run now, so that a free worker finds its next job without a search.
 *
 * Each job is in one set of queues. Jobs whose keys match the same filters share a set. A retry that is reserved for one
 * worker is in that worker's own set. A worker gets the most urgent job among the sets that are open to it.
 *
 * `GroupCore` owns this object, which holds only jobs of the core. A set is removed when it is empty.
 */
import { keyMatcher } from "@meshwork/protocol";
import type { CoreJob, CoreWorker, Entry, Slot } from "./core-types.js";
import { Queue } from "./queue.js";

/** Jobs with a lower rank are handed out first. */
export const RANK = {
  /** Several workers have died while running the job. */
  suspect: 0,
  /** The job was given back or is due for a retry. These jobs keep the order in which the leader has read them. */
  returned: 1,
  /** The job waits for its first attempt. */
  fresh: 2,
} as const;

interface Queues<J extends CoreJob> {
  /** The filters that match the keys of these jobs. */
  readonly filters: readonly string[];
  readonly byRank: readonly Queue<Slot<J>>[];
}

export class ReadyJobs<J extends CoreJob> {
  readonly #matchers = new Map<string, (key: string | undefined) => boolean>();
  /** The key of this map lists the filters that match. */
  readonly #shared = new Map<string, Queues<J>>();
  /** The key of this map is the worker's id. */
  readonly #reserved = new Map<string, Queues<J>>();
  #size = 0;
  #nextOrder = 0;

  get size(): number {
    return this.#size;
  }

  /** Call this with the filters of all workers, whenever a worker joins. */
  setFilters(filters: ReadonlySet<string>): void {
    const isNew = [...filters].some((filter) => !this.#matchers.has(filter));
    if (!isNew) return;
    this.#matchers.clear();
    for (const filter of filters) this.#matchers.set(filter, keyMatcher(filter));
    const slots = slotsOf(this.#shared).sort((one, other) => one.order - other.order);
    this.#shared.clear();
    for (const slot of slots) this.#sharedQueuesOf(slot.entry!).byRank[slot.rank]!.push(slot);
  }

  /** Queues a job that is in no queue. With `worker`, only that worker gets the job. */
  add(entry: Entry<J>, rank: number, worker?: string): void {
    const slot = { entry, rank, order: rank === RANK.returned ? entry.serial : this.#nextOrder++ };
    const { byRank } = worker === undefined ? this.#sharedQueuesOf(entry) : queuesIn(this.#reserved, worker, []);
    entry.slot = slot;
    this.#size++;
    if (rank === RANK.returned) byRank[rank]!.insert(slot, ({ order }) => order);
    else byRank[rank]!.push(slot);
  }

  /** Takes the job out of its queue, if it is in one. */
  delete(entry: Entry<J>): void {
    if (entry.slot === undefined) return;
    entry.slot.entry = undefined;
    entry.slot = undefined;
    this.#size--;
  }

  /** Returns the worker's next job among those with at least this rank, and leaves the job in its queue. */
  nextFor({ id, filter }: CoreWorker, leastRank: number): Entry<J> | undefined {
    let best = this.#reserved.size === 0 ? undefined : firstIn(this.#reserved, id, leastRank);
    for (const [name, { filters }] of this.#shared) {
      const slot =
        filter === undefined || filters.includes(filter) ? firstIn(this.#shared, name, leastRank) : undefined;
      if (slot !== undefined && (best === undefined || (slot.rank - best.rank || slot.order - best.order) < 0))
        best = slot;
    }
    return best?.entry;
  }

  countReservedFor(worker: string): number {
    return this.#reserved.get(worker)?.byRank[RANK.returned]?.size ?? 0;
  }

  /** Takes all reserved jobs out of their queues, and returns them in the order in which the leader has read them. */
  takeReserved(): readonly Entry<J>[] {
    const entries = slotsOf(this.#reserved).map(({ entry }) => entry!);
    this.#reserved.clear();
    for (const entry of entries) this.delete(entry);
    return entries.sort((one, other) => one.serial - other.serial);
  }

  #sharedQueuesOf({ job }: Entry<J>): Queues<J> {
    const filters: string[] = [];
    for (const [filter, matches] of this.#matchers) if (matches(job.key)) filters.push(filter);
    return queuesIn(this.#shared, filters.length === 0 ? "" : JSON.stringify(filters), filters);
  }
}

function queuesIn<J extends CoreJob>(sets: Map<string, Queues<J>>, name: string, filters: string[]): Queues<J> {
  if (!sets.has(name)) sets.set(name, { filters, byRank: [new Queue(), new Queue(), new Queue()] });
  return sets.get(name)!;
}

/** Returns the first job of a set with at least this rank. Removes the set if it is empty. */
function firstIn<J extends CoreJob>(sets: Map<string, Queues<J>>, name: string, leastRank: number) {
  let isEmpty = true;
  for (const queue of sets.get(name)?.byRank ?? []) {
    while (queue.size > 0 && queue.first!.entry === undefined) queue.shift();
    if (queue.size > 0 && queue.first!.rank >= leastRank) return queue.first;
    isEmpty &&= queue.size === 0;
  }
  if (isEmpty) sets.delete(name);
  return undefined;
}

const slotsOf = <J extends CoreJob>(sets: ReadonlyMap<string, Queues<J>>): Slot<J>[] =>
  [...sets.values()].flatMap(({ byRank }) => byRank.flatMap((queue) => [...queue].filter(({ entry }) => entry)));
