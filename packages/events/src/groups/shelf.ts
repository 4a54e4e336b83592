/**
 * Takes the content of pausing jobs out of a group's memory, so that jobs that wait for the end of an outage leave room
 * for other jobs. A shelved job stays unfinished in the group's position, and keeps its place among the jobs of its key.
 * Its content is read from the topic again for each attempt.
 *
 * A `GroupLeader` owns the shelf. The pool `shelvedJobs` limits the number of shelved jobs. If the pool is full, pausing
 * jobs stay in memory, and the group reads no further events until some of them have ended.
 */
import type { Hold, Share } from "@meshwork/base";
import { type Origin, Position, writerOf } from "@meshwork/log";
import type { GroupSource, LeaderJob } from "./source.js";

/** The memory of a shelved job without its key, in all objects of the leader together. */
const SHELVED_BYTES = 640;
/** A read of the topic also fetches this many other due jobs, because each read has to search the log. */
const READ_AHEAD = { jobs: 500, bytes: 4 * 1024 * 1024 } as const;
const EMPTY = new Uint8Array(0);
const NO_HEADERS: LeaderJob["headers"] = [];

/** A job without its content. It refers to nothing that a read has allocated. */
class ShelvedJob implements LeaderJob {
  readonly id: string;
  readonly key: string | undefined;
  readonly timeMs: number;
  readonly expiresAtMs: number | undefined;
  readonly #origin: Origin | undefined;

  constructor(job: LeaderJob) {
    this.id = job.id;
    this.key = job.key;
    this.timeMs = job.timeMs;
    this.expiresAtMs = job.expiresAtMs;
    const own = new Position();
    const [writer, incarnation] = rangeOfId(job.id);
    job.addTo(own);
    this.#origin = own.incarnations.originOf(writer, incarnation);
  }

  get isShelved(): boolean {
    return true;
  }

  get isAgain(): boolean {
    return false;
  }

  get bytes(): number {
    return 0;
  }

  get body(): Uint8Array {
    return EMPTY;
  }

  get headers(): LeaderJob["headers"] {
    return NO_HEADERS;
  }

  addTo(done: Position): void {
    const range = rangeOfId(this.id);
    if (this.#origin !== undefined) done.incarnations.learnIfUnknown(range[0], range[1], this.#origin);
    done.add(...range);
  }

  removeFrom(done: Position): void {
    done.remove(...rangeOfId(this.id));
  }

  isIn(done: Position): boolean {
    return done.missing(...rangeOfId(this.id)).length === 0;
  }

  /** The position of the read that has found the job is gone. */
  reached(): Position {
    return new Position();
  }
}

/** Returns the arguments with which the methods of `Position` name the event with this id. */
export function rangeOfId(id: string): [writer: string, incarnation: string, first: number, last: number] {
  const [writer = "", incarnation = "", n] = id.split("/");
  return [writerOf(writer), incarnation, Number(n), Number(n)];
}

export class Shelf {
  readonly #source: Pick<GroupSource, "readJobs">;
  readonly #signal: AbortSignal;
  readonly #hold: Hold;
  /** The pauses of these shelved jobs are over, so their content is probably needed next. */
  readonly #due = new Set<string>();
  readonly #readAhead = new Map<string, LeaderJob>();
  #isUsed = false;
  /** The read that has not begun yet, and the jobs that it has to fetch. */
  #next: { readonly ids: Set<string>; readonly jobs: Promise<ReadonlyMap<string, LeaderJob>> } | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(source: Pick<GroupSource, "readJobs">, share: Share, signal: AbortSignal) {
    this.#source = source;
    this.#signal = signal;
    this.#hold = share.count("shelvedJobs");
  }

  /** Returns the job's shelved form, or undefined if the shelf is full. */
  add(job: LeaderJob): LeaderJob | undefined {
    return this.#hold.tryResize(this.#hold.amount + bytesOf(job)) ? new ShelvedJob(job) : undefined;
  }

  /** Call this when a shelved job has ended. */
  delete(job: LeaderJob): void {
    this.#hold.set(this.#hold.amount - bytesOf(job));
    this.#due.delete(job.id);
  }

  markDue(id: string): void {
    this.#due.add(id);
  }

  /** Resolves with the whole job, or with undefined if this keeper no longer has the job's event. */
  async contentOf({ id }: LeaderJob): Promise<LeaderJob | undefined> {
    this.#isUsed = true;
    this.#due.delete(id);
    const known = this.#readAhead.get(id);
    if (this.#readAhead.delete(id)) return known;
    if (this.#next === undefined) {
      const ids = new Set<string>();
      this.#next = { ids, jobs: this.#last.then(() => this.#read(ids)) };
      this.#last = this.#next.jobs.then(
        () => {},
        () => {},
      );
    }
    this.#next.ids.add(id);
    return (await this.#next.jobs).get(id);
  }

  async #read(needed: ReadonlySet<string>): Promise<ReadonlyMap<string, LeaderJob>> {
    this.#next = undefined;
    const ids = new Set(needed);
    for (const id of this.#due) if (ids.add(id).size >= READ_AHEAD.jobs) break;
    const jobs = new Map<string, LeaderJob>();
    let bytes = 0;
    this.#readAhead.clear();
    for await (const job of this.#source.readJobs(ids, this.#signal)) {
      if (needed.has(job.id)) jobs.set(job.id, job);
      else if (bytes < READ_AHEAD.bytes) {
        bytes += job.bytes;
        this.#readAhead.set(job.id, job);
        this.#due.delete(job.id);
      }
      if (bytes >= READ_AHEAD.bytes && jobs.size === needed.size) break;
    }
    return jobs;
  }

  /** Frees the jobs that were read ahead, unless the shelf has been used since the last call. */
  tidy(): void {
    if (!this.#isUsed) this.#readAhead.clear();
    this.#isUsed = false;
  }
}

const bytesOf = ({ key }: LeaderJob): number => SHELVED_BYTES + 2 * (key?.length ?? 0);
