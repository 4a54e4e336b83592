/**
 * GroupCore decides which worker of a group runs which job. A job is an event of the topic that is handed to a
 * worker. The group's leader, the keeper that hands out the work, passes in what has happened and carries out the
 * decisions that come back. The core does no I/O, so the simulator runs the same code.
 *
 * 1. A job runs at one worker at a time. Of the jobs with the same key, only the first unfinished job is handed out. An
 *    unordered group ignores keys.
 * 2. A job leaves the core when it is done, or when it has used up its retries and its dead letter is stored. A job
 *    that keeps crashing its workers is dead-lettered too.
 * 3. A worker that loses its connection keeps its jobs until it reconnects or is known to be gone.
 * 4. A new leader hands out nothing until each worker of the previous leader has rejoined or is gone, because those
 *    workers may still be running jobs.
 * 5. A job can crash the leader together with its worker. After such a crash, the next leader stores the attempt counts
 *    of its first jobs before it hands them out, so that rule 2 holds across leaders.
 * 6. If no worker has a free slot, a job is prefetched by a worker that asks for it. A job that may crash its worker is
 *    never prefetched, because the leader must know whether that job has started.
 */
import { backOffMs, invariant } from "@meshwork/base";
import type { JobAttempts } from "../state/record-format.js";
import type { CoreJob, CoreWorker, GroupDecision, GroupEvent, Inheritance } from "./core-types.js";
import { Queue } from "./queue.js";

interface Entry<J> {
  readonly job: J;
  /** Jobs are numbered in the order in which the leader has read them. */
  readonly serial: number;
  /** The job waits for earlier jobs with this key. */
  readonly key: string | undefined;
  failures: number;
  /**
   * The number of workers that died while running the job. After `SUSPECT_AFTER_CRASHES` such deaths, further deaths
   * are counted in `failures` instead.
   */
  crashes: number;
  /**
   * Whether a worker died while the job was waiting there. That death is not an attempt. But the job may have started
   * and crashed the worker before the worker could send its last results, so the death counts towards suspicion.
   */
  hasWaitedInCrash: boolean;
  /** Whether the job is queued in `#ready`, `#returned` or `#suspects`, where it waits for a free worker. */
  isReady: boolean;
  /** The worker that runs the job or has prefetched it. Undefined if no worker has the job. */
  worker: Worker<J> | undefined;
}

interface Worker<J> extends CoreWorker {
  /** The jobs that are assigned to the worker, including its prefetched jobs. */
  readonly running: Set<Entry<J>>;
  /** Whether the worker is connected and is not leaving. */
  takesMore: boolean;
  /** Whether the worker has announced that it is leaving. It starts no job that reaches it afterwards. */
  isLeaving: boolean;
  /**
   * The last job that this worker received from `GroupCore.#suspects`, the queue of jobs that may crash workers. If the
   * worker dies while running this job, the death counts as a failure of the job.
   */
  suspect: Entry<J> | undefined;
}

const FIRST_PAUSE_MS = 100;
const MAX_PAUSE_MS = 60_000;
/**
 * A worker can report a job as finished before the leader has read that job from the topic. `GroupCore` remembers at
 * most this many ids of those jobs.
 */
const MAX_FINISHED_IDS = 100_000;
/** A job is suspected of causing crashes after this many workers have died while running it. */
const SUSPECT_AFTER_CRASHES = 3;
/**
 * The maximum number of "watched" jobs. The leader stores the attempt count of a watched job before the job runs, in
 * case the job crashes the leader.
 */
const MAX_WATCHED = 1_000;
const CRASH_ERROR = "the program ended while it ran this event";

export class GroupCore<J extends CoreJob> {
  readonly #entries = new Map<string, Entry<J>>();
  /** Each key has a queue of its jobs, in order. Only the first job of a queue is handed out. */
  readonly #keyQueues = new Map<string, Entry<J>[]>();
  /**
   * These jobs were given back or are due for a retry. They are handed out before the jobs in `#ready`. The queue is
   * sorted by `serial`, so that a job that is given back a second time stays ahead of later jobs.
   */
  readonly #returned = new Queue<Entry<J>>();
  /** These jobs can run now and are waiting for their first attempt. */
  readonly #ready = new Queue<Entry<J>>();
  /**
   * These jobs are suspects: several workers have died while running them. A worker is handed only one suspect at a
   * time, so that the next crash can be blamed on one job.
   */
  readonly #suspects = new Queue<Entry<J>>();
  readonly #workers = new Map<string, Worker<J>>();
  /** The workers that are connected and have a free slot. The first worker in the set receives the next job. */
  readonly #free = new Set<Worker<J>>();
  /** The workers that have no free slot, but want to prefetch more jobs. They take turns like the workers in `#free`. */
  readonly #prefetching = new Set<Worker<J>>();
  /** Workers have reported these jobs as running, but the leader has not read them from the topic yet. */
  readonly #runningAt = new Map<string, Worker<J>>();
  /**
   * The ids of jobs that workers have reported as finished, but that the leader does not hold in memory. The leader may
   * still read those jobs from the topic later.
   */
  readonly #finished = new Set<string>();
  /**
   * The previous leader's workers that have not rejoined yet. A worker is also removed from this set when this leader
   * learns that it has exited or died.
   */
  readonly #awaited: Set<string>;
  /** The attempt counts that earlier leaders have stored, for jobs that this leader has not read yet. */
  readonly #earlierAttempts: Map<string, JobAttempts>;
  readonly #watched = new Set<Entry<J>>();
  readonly #isUnordered: boolean;
  #probation: number;
  #decisions: GroupDecision<J>[] = [];
  #bytes = 0;
  #nextSerial = 0;

  constructor({ awaited = [], attempts = [], probation = 0 }: Inheritance = {}, isUnordered = false) {
    this.#isUnordered = isUnordered;
    this.#awaited = new Set(awaited);
    this.#earlierAttempts = new Map(attempts.map((each) => [each.id, each]));
    this.#probation = probation;
  }

  get size(): number {
    return this.#entries.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  has(id: string): boolean {
    return this.#entries.has(id);
  }

  /**
   * Whether a worker has a free slot, but no job is ready to run. Always false while the leader waits for the previous
   * leader's workers to rejoin.
   */
  get isStarved(): boolean {
    return this.#free.size > 0 && this.#awaited.size === 0;
  }

  /** Maps each key to its jobs, in the order in which they will run. */
  get keyQueues(): ReadonlyMap<string, readonly { readonly job: J }[]> {
    return this.#keyQueues;
  }

  /** Removes these jobs from the key's queue. The key's first job and running jobs are kept. */
  drop(key: string, jobs: ReadonlySet<J>): void {
    const staying = this.#keyQueues.get(key)!.filter((entry, at) => {
      if (at === 0 || entry.worker !== undefined || !jobs.has(entry.job)) return true;
      this.#entries.delete(entry.job.id);
      this.#watched.delete(entry);
      this.#bytes -= entry.job.bytes;
      return false;
    });
    this.#keyQueues.set(key, staying);
  }

  /**
   * Returns the attempt counts that the leader has to store. If `ifCrashed` is true, each running job is counted as if
   * it had already crashed its worker.
   */
  attempts(ifCrashed: boolean): JobAttempts[] {
    return [...this.#watched].map((entry) => {
      const { job, crashes, failures, worker } = entry;
      const blamed = ifCrashed && worker !== undefined ? 1 : 0;
      const id = job.letterId ?? job.id;
      if (worker?.suspect === entry) return { id, crashes, failures: failures + blamed };
      return { id, crashes: crashes + blamed, failures };
    });
  }

  /**
   * Drops the attempt counts that earlier leaders have stored. Jobs that this leader reads from now on start with zero
   * attempts.
   */
  forgetEarlierAttempts(): void {
    this.#earlierAttempts.clear();
  }

  /** The number of running jobs, without the prefetched jobs that wait at their workers. */
  get running(): number {
    let running = 0;
    for (const { running: own, window, parallel } of this.#workers.values())
      running += window === undefined ? own.size : Math.min(own.size, parallel);
    return running;
  }

  /** Whether the worker is running no job, as far as the leader knows. */
  isIdle(id: string): boolean {
    const worker = this.#workers.get(id);
    return worker?.running.size === 0 && ![...this.#runningAt.values()].includes(worker);
  }

  get awaited(): ReadonlySet<string> {
    return this.#awaited;
  }

  handle(event: GroupEvent<J>): readonly GroupDecision<J>[] {
    if (event.kind === "found") this.#found(event.job);
    else if (event.kind === "joined") this.#joined(event.worker, event.running, event.finished);
    else if (event.kind === "lost" || event.kind === "leaving")
      this.#takesNoMore(event.worker, event.kind === "leaving");
    else if (event.kind === "gone") this.#gone(event.worker);
    else if (event.kind === "due") this.#due(event.id);
    else if (event.kind === "stored") this.#remove(event.id);
    else if (event.kind === "done-elsewhere") this.#doneElsewhere(event.isDone);
    else this.#answered(event);
    if (this.#awaited.size === 0) this.#handOut();
    const decisions = this.#decisions;
    this.#decisions = [];
    return decisions;
  }

  #found(job: J): void {
    if (this.#entries.has(job.id)) return;
    if (this.#finished.delete(job.id)) return void this.#decisions.push({ kind: "done", job });
    const attemptsId = job.letterId ?? job.id;
    const { failures = 0, crashes = 0 } = this.#earlierAttempts.get(attemptsId) ?? {};
    const key = this.#isUnordered ? undefined : job.key;
    const entry: Entry<J> = {
      job,
      serial: this.#nextSerial++,
      key,
      failures,
      crashes,
      hasWaitedInCrash: false,
      isReady: false,
      worker: undefined,
    };
    if (this.#earlierAttempts.delete(attemptsId)) this.#watched.add(entry);
    this.#entries.set(job.id, entry);
    this.#bytes += job.bytes;
    const isFirst = this.#appendToKeyQueue(entry);
    const worker = this.#runningAt.get(job.id);
    this.#runningAt.delete(job.id);
    if (worker !== undefined) this.#assign(entry, worker);
    else if (isFirst) this.#enqueue(this.#ready, entry);
  }

  /** Appends the job to the queue of its key. Returns true if the job is first in that queue, or has no key. */
  #appendToKeyQueue(entry: Entry<J>): boolean {
    const { key } = entry;
    if (key === undefined) return true;
    const queue = this.#keyQueues.get(key);
    if (queue === undefined) this.#keyQueues.set(key, [entry]);
    else queue.push(entry);
    return queue === undefined;
  }

  #joined(given: CoreWorker, running: readonly string[], finished: readonly string[]): void {
    this.#awaited.delete(given.id);
    const previous = this.#workers.get(given.id);
    const worker: Worker<J> = { ...given, running: new Set(), takesMore: true, isLeaving: false, suspect: undefined };
    this.#workers.set(given.id, worker);
    if (previous !== undefined) this.#updateFree(previous);
    for (const id of finished) this.#finish(id);
    for (const id of running) {
      worker.window?.add(id, 0);
      const entry = this.#entries.get(id);
      if (entry === undefined) this.#runningAt.set(id, worker);
      else if (entry.worker === undefined || entry.worker === previous) this.#assign(entry, worker);
    }
    // Requeue the assigned jobs that the rejoining worker did not report. The worker either never received those jobs,
    // or has failed or returned them.
    for (const entry of previous?.running ?? []) if (entry.worker === previous) this.#giveBack(entry);
    this.#updateFree(worker);
  }

  /** Marks the jobs that another keeper reports as done. A job that is running at a worker is left to finish. */
  #doneElsewhere(isDone: (job: J) => boolean): void {
    for (const [id, { job, worker }] of this.#entries) if (worker === undefined && isDone(job)) this.#done(id);
  }

  #finish(id: string): void {
    if (this.#entries.has(id)) return void this.#done(id);
    this.#finished.add(id);
    if (this.#finished.size > MAX_FINISHED_IDS) this.#finished.delete(this.#finished.values().next().value!);
  }

  #assign(entry: Entry<J>, worker: Worker<J>): void {
    entry.isReady = false;
    entry.worker?.running.delete(entry);
    entry.worker = worker;
    worker.running.add(entry);
  }

  /**
   * `#free` and `#prefetching` are the queues of workers that wait for a job. This method moves the worker to the end of
   * the queue that fits it, or removes the worker from both queues if it cannot accept another job.
   */
  #updateFree(worker: Worker<J>): void {
    this.#free.delete(worker);
    this.#prefetching.delete(worker);
    if (!worker.takesMore || this.#workers.get(worker.id) !== worker) return;
    if ((worker.window ?? worker.running).size < worker.parallel) this.#free.add(worker);
    else if (worker.window?.hasRoom && !runsSuspect(worker)) this.#prefetching.add(worker);
  }

  #takesNoMore(id: string, isLeaving: boolean): void {
    const worker = this.#workers.get(id);
    if (worker === undefined) return;
    worker.takesMore = false;
    worker.isLeaving ||= isLeaving;
    this.#updateFree(worker);
  }

  #gone(id: string): void {
    this.#awaited.delete(id);
    const worker = this.#workers.get(id);
    if (worker === undefined) return;
    this.#workers.delete(id);
    this.#updateFree(worker);
    const waiting = new Set(worker.window?.waiting());
    for (const entry of [...worker.running]) {
      // If the job is already suspected of crashing workers, count this worker's death as a failure of the job.
      // Otherwise a job that crashes every worker would be retried forever.
      if (entry === worker.suspect && !worker.isLeaving) {
        this.#failed(entry, worker, CRASH_ERROR);
        continue;
      }
      if (!worker.isLeaving) {
        if (waiting.has(entry.job.id)) entry.hasWaitedInCrash = true;
        else entry.crashes++;
      }
      this.#giveBack(entry);
    }
    for (const [event, at] of this.#runningAt) if (at === worker) this.#runningAt.delete(event);
  }

  /**
   * Unassigns the job from its worker, if it has one. The job is queued to run again unless an earlier job with the
   * same key is unfinished.
   */
  #giveBack(entry: Entry<J>): void {
    const { worker } = entry;
    entry.worker = undefined;
    if (this.#isFirst(entry)) this.#enqueue(this.#returned, entry);
    if (worker === undefined) return;
    worker.running.delete(entry);
    this.#updateFree(worker);
  }

  #answered(event: Extract<GroupEvent<J>, { readonly kind: "done" | "back" | "failed" }>): void {
    const entry = this.#entries.get(event.id);
    const worker = this.#workers.get(event.worker);
    // The answer frees a slot even if the job is no longer assigned to this worker.
    if (worker?.window?.delete(event.id) && entry?.worker !== worker) this.#updateFree(worker);
    // A job has no entry if the leader has not read it yet, or if it has already ended. Remember a success anyway, so
    // that the job does not run again when the leader reads it.
    if (entry === undefined && event.kind === "done") return void this.#finish(event.id);
    if (entry === undefined) return void this.#runningAt.delete(event.id);
    if (event.kind === "done") return void this.#done(event.id);
    if (worker === undefined || entry.worker !== worker) return;
    if (event.kind === "back") return void this.#giveBack(entry);
    this.#failed(entry, worker, event.error);
  }

  /** Decides between a retry and a dead letter. The job stays in the queue of its key, so the key's next job waits. */
  #failed(entry: Entry<J>, worker: Worker<J>, error: string): void {
    const { job } = entry;
    worker.running.delete(entry);
    this.#updateFree(worker);
    entry.worker = undefined;
    const attempts = ++entry.failures;
    if (attempts > worker.retries) this.#decisions.push({ kind: "dead-letter", job, error, attempts });
    else this.#decisions.push({ kind: "pause", id: job.id, ms: pauseAfter(attempts) });
  }

  #due(id: string): void {
    const entry = this.#entries.get(id);
    if (entry !== undefined && entry.worker === undefined) this.#giveBack(entry);
  }

  #isFirst(entry: Entry<J>): boolean {
    const { key } = entry;
    return key === undefined || this.#keyQueues.get(key)?.[0] === entry;
  }

  #done(id: string): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    this.#decisions.push({ kind: "done", job: entry.job });
    this.#remove(id);
  }

  #remove(id: string): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    this.#entries.delete(id);
    this.#bytes -= entry.job.bytes;
    this.#watched.delete(entry);
    entry.isReady = false;
    const { worker } = entry;
    if (worker !== undefined) {
      worker.running.delete(entry);
      this.#updateFree(worker);
    }
    this.#advanceKeyQueue(entry);
  }

  /** Removes the job from the queue of its key. If the job was first, the key's next job becomes ready. */
  #advanceKeyQueue(entry: Entry<J>): void {
    const { key } = entry;
    const queue = key === undefined ? undefined : this.#keyQueues.get(key);
    if (key === undefined || queue === undefined) return;
    const isFirst = queue[0] === entry;
    queue.splice(queue.indexOf(entry), 1);
    const [next] = queue;
    if (next === undefined) this.#keyQueues.delete(key);
    else if (isFirst && next.worker === undefined) this.#enqueue(this.#ready, next);
  }

  #enqueue(queue: Queue<Entry<J>>, entry: Entry<J>): void {
    if (entry.isReady) return;
    entry.isReady = true;
    if (suspicionOf(entry) >= SUSPECT_AFTER_CRASHES) this.#suspects.push(entry);
    else if (queue === this.#returned) queue.insert(entry, ({ serial }) => serial);
    else queue.push(entry);
  }

  #handOut(): void {
    // While a job waits for a free slot, no later job is prefetched. Otherwise no slot would ever become free.
    let mayPrefetch = true;
    for (const queue of [this.#suspects, this.#returned, this.#ready]) {
      for (let entry = queue.first; entry !== undefined; entry = queue.first) {
        const isSuspect = queue === this.#suspects;
        let worker = isSuspect ? this.#freeWorkerWithoutSuspect() : this.#free.values().next().value;
        if (mayPrefetch) worker ??= this.#prefetcherOf(entry);
        if (entry.isReady && worker === undefined) break;
        queue.shift();
        // Skip a queued job if it has ended meanwhile, or if a joining worker has reported it as running.
        if (!entry.isReady || worker === undefined) continue;
        invariant(entry.worker === undefined, "a job runs at one worker at a time");
        if (isSuspect) worker.suspect = entry;
        this.#start(entry, worker);
      }
      mayPrefetch &&= queue.size === 0;
    }
  }

  #start(entry: Entry<J>, worker: Worker<J>): void {
    const { job, failures, crashes } = entry;
    // Dead-letter the job without running it, because it has used up its retries by crashing earlier leaders.
    if (entry === worker.suspect && failures > worker.retries) {
      entry.isReady = false;
      return void this.#decisions.push({ kind: "dead-letter", job, error: CRASH_ERROR, attempts: failures });
    }
    if ((this.#probation-- > 0 || crashes > 0) && this.#watched.size < MAX_WATCHED) this.#watched.add(entry);
    const isPrefetched = !this.#free.has(worker);
    worker.window?.add(job.id, isPrefetched ? job.bytes : 0);
    this.#assign(entry, worker);
    this.#updateFree(worker);
    const [attempt, isWatched] = [failures + crashes + 1, this.#watched.has(entry)];
    this.#decisions.push({ kind: "run", worker: worker.id, job, attempt, isWatched, isPrefetched });
  }

  #freeWorkerWithoutSuspect(): Worker<J> | undefined {
    for (const worker of this.#free) if (!runsSuspect(worker)) return worker;
    return undefined;
  }

  /** Returns the worker that prefetches the job, or undefined if the job has to wait for a free slot. */
  #prefetcherOf(entry: Entry<J>): Worker<J> | undefined {
    if (this.#prefetching.size === 0) return undefined;
    if (suspicionOf(entry) > 0 || this.#probation > 0 || this.#watched.has(entry)) return undefined;
    for (const worker of this.#prefetching) {
      if (worker.window!.hasRoom) return worker;
      this.#prefetching.delete(worker);
    }
    return undefined;
  }
}

const runsSuspect = <J>({ suspect, running }: Worker<J>): boolean => suspect !== undefined && running.has(suspect);
const suspicionOf = <J>({ crashes, hasWaitedInCrash }: Entry<J>): number => crashes + Number(hasWaitedInCrash);
const pauseAfter = (failures: number): number => backOffMs(FIRST_PAUSE_MS, MAX_PAUSE_MS, failures - 1);
