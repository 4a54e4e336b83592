/**
 * GroupCore decides which worker of a group runs which job. A job is an event of the topic that is handed to a
 * worker. The group's leader, the keeper that hands out the work, passes in what has happened and carries out the
 * decisions that come back. The core does no I/O, so the simulator runs the same code.
 *
 * 1. A job runs at one worker at a time, and only at a worker whose filter matches its key. Of the jobs with the same
 *    key, only the first unfinished job is handed out. An unordered group ignores this order.
 * 2. A job leaves the core when it is done, or when its dead letter is stored. A job is dead-lettered if its handler
 *    gives up, or if the job has used up its retries. A job that keeps crashing its workers is dead-lettered too.
 * 3. A worker that loses its connection keeps its jobs until it reconnects or is known to be gone.
 * 4. A new leader hands out nothing until each worker of the previous leader has rejoined or is gone, because those
 *    workers may still be running jobs.
 * 5. A job can crash the leader together with its worker. After such a crash, the next leader stores the attempt counts
 *    of its first jobs before it hands them out, so that rule 2 holds across leaders.
 * 6. If no worker has a free slot, a job is prefetched by a worker that asks for it. A job that may crash its worker is
 *    never prefetched, because the leader must know whether that job has started.
 * 7. A retry waits for a healthy worker that has not failed the job. Such a worker also gets a job that has used up its
 *    retries, unless the job is known to be bad (see worker-health.ts).
 */
import { invariant, setNewest } from "@meshwork/base";
import { type GroupResult, type PausingJob, pauseAfter } from "@meshwork/protocol";
import type { JobAttempts } from "../state/record-format.js";
import type { CoreJob, Entry, Failure, GroupDecision, GroupEvent, Inheritance, Worker } from "./core-types.js";
import { CoreWorkers, runsSuspect } from "./core-workers.js";
import { KeyQueues } from "./key-queues.js";
import { RANK, ReadyJobs } from "./ready-jobs.js";
import { ReportedFailures } from "./reported-failures.js";
import { UnreadJobs } from "./unread-jobs.js";
import { Trials } from "./worker-health.js";

/**
 * A worker can report a job as finished before the leader has read that job from the topic. `GroupCore` remembers at
 * most this many ids of those jobs.
 */
const MAX_FINISHED_IDS = 100_000;
/** The limit for jobs that have given up is lower, because each of them has an error text. */
const MAX_GIVEN_UP = 1_000;
/**
 * A job is suspected of causing crashes after this many workers have died while running it. A worker is handed only one
 * suspect at a time, so that the next crash can be blamed on one job.
 */
const SUSPECT_AFTER_CRASHES = 3;
/**
 * The maximum number of "watched" jobs. The leader stores the attempt count of a watched job before the job runs, in
 * case the job crashes the leader.
 */
const MAX_WATCHED = 1_000;
/** A job that has retries left waits for a busy worker for this many ticks (10 s). Then any worker may get the job. */
const RESERVED_TICKS = 20;
const CRASH_ERROR = "the program ended while it ran this event";

type EventOf<J extends CoreJob, Kind> = Extract<GroupEvent<J>, { readonly kind: Kind }>;

export class GroupCore<J extends CoreJob> {
  readonly #entries = new Map<string, Entry<J>>();
  readonly #keyQueues = new KeyQueues<J>();
  readonly #ready = new ReadyJobs<J>();
  readonly #workers = new CoreWorkers<J>();
  readonly #reported = new ReportedFailures<J>(this.#workers.byId);
  readonly #unread = new UnreadJobs<J>((entry) => this.#enqueue(entry, RANK.returned));
  /**
   * The ids of jobs that workers have reported as finished, but that the leader does not hold in memory. The leader may
   * still read those jobs from the topic later.
   */
  readonly #finished = new Set<string>();
  /** Like `#finished`, for jobs whose handlers have given up. It maps `letterId ?? id` to the error. */
  readonly #givenUp = new Map<string, string>();
  /**
   * The previous leader's workers that have not rejoined yet. A worker is also removed from this set when this leader
   * learns that it has exited or died.
   */
  readonly #awaited: Set<string>;
  /** The attempt counts that earlier leaders have stored, for jobs that this leader has not read yet. */
  readonly #earlierAttempts: Map<string, JobAttempts>;
  readonly #watched = new Set<Entry<J>>();
  readonly #isUnordered: boolean;
  readonly #isSearching: NonNullable<Inheritance["isSearching"]>;
  #probation: number;
  #decisions: GroupDecision<J>[] = [];
  #bytes = 0;
  #shelved = 0;
  #nextSerial = 0;
  #step = 0;
  #tick = 0;

  constructor({ awaited = [], attempts = [], probation = 0, isSearching }: Inheritance = {}, isUnordered = false) {
    this.#isUnordered = isUnordered;
    this.#isSearching = isSearching ?? (() => false);
    this.#awaited = new Set(awaited);
    this.#earlierAttempts = new Map(attempts.map((each) => [each.id, each]));
    this.#probation = probation;
  }

  /** The number of jobs whose content is in memory. */
  get size(): number {
    return this.#entries.size - this.#shelved;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get running(): number {
    return this.#workers.running;
  }

  /** The key filters of the workers. */
  get filters(): ReadonlySet<string> {
    return this.#workers.filters;
  }

  /** Maps each key to its jobs, in the order in which they will run. */
  get keyQueues(): ReadonlyMap<string, readonly { readonly job: J }[]> {
    return this.#keyQueues.byKey;
  }

  get(id: string): J | undefined {
    return this.#entries.get(id)?.job;
  }

  /**
   * Whether a worker with exactly this filter has a free slot, but no job is ready for it. Always false while the leader
   * waits for the previous leader's workers to rejoin.
   */
  isStarved(filter: string | undefined): boolean {
    if (this.#awaited.size > 0) return false;
    for (const worker of this.#workers.free) if (worker.filter === filter) return true;
    return false;
  }

  isBroken(id: string): boolean {
    return this.#workers.byId.get(id)?.health.isBroken === true;
  }

  /** Whether the worker is running no job, as far as the leader knows. */
  isIdle(id: string): boolean {
    const worker = this.#workers.byId.get(id);
    return worker?.running.size === 0 && this.#unread.idsAt(worker).length === 0;
  }

  /** Removes these jobs from the key's queue. The key's first job and the jobs that have been tried are kept. */
  drop(key: string, ids: ReadonlySet<string>): void {
    const { byKey } = this.#keyQueues;
    const staying = byKey.get(key)!.filter((entry, at) => {
      if (at === 0 || entry.worker !== undefined || attemptsOf(entry) > 0 || !ids.has(entry.job.id)) return true;
      this.#forget(entry);
      return false;
    });
    byKey.set(key, staying);
  }

  /** Replaces a job by its shelved form, which has no content. */
  shelve(job: J): void {
    const entry = this.#entries.get(job.id)!;
    invariant(job.isShelved === true && !entry.job.isShelved, "a job is shelved once");
    this.#bytes += job.bytes - entry.job.bytes;
    this.#shelved++;
    entry.job = job;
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

  /** Drops the attempt counts that earlier leaders have stored for jobs that may crash their workers. */
  forgetEarlierAttempts(): void {
    this.#earlierAttempts.clear();
  }

  handle(event: GroupEvent<J>): readonly GroupDecision<J>[] {
    if (event.kind === "found") this.#found(event);
    else if (event.kind === "joined") this.#joined(event);
    else if (event.kind === "lost" || event.kind === "leaving")
      this.#takesNoMore(event.worker, event.kind === "leaving");
    else if (event.kind === "gone") this.#gone(event.worker);
    else if (event.kind === "due") this.#due(event.id);
    else if (event.kind === "rested") this.#rested(event.worker);
    else if (event.kind === "tick") this.#ticked();
    else if (event.kind === "stored") this.#remove(event.id);
    else if (event.kind === "done-elsewhere") this.#doneElsewhere(event.isDone);
    else this.#answered(event);
    if (event.kind === "joined" || event.kind === "gone") for (const id of this.#reported.ids) this.#countReported(id);
    // A started job that the leader has not found yet must keep the other jobs of its key waiting.
    if (this.#awaited.size === 0 && !this.#isSearching(this.#unread.size > 0)) this.#handOut();
    const decisions = this.#decisions;
    this.#decisions = [];
    return decisions;
  }

  #found({ job, earlier }: EventOf<J, "found">): void {
    if (this.#entries.has(job.id)) return;
    if (this.#finished.delete(job.id)) return void this.#decisions.push({ kind: "done", job });
    const attemptsId = job.letterId ?? job.id;
    const { failures = 0, crashes = 0 } = this.#earlierAttempts.get(attemptsId) ?? {};
    const entry: Entry<J> = {
      job,
      serial: this.#nextSerial++,
      key: this.#isUnordered ? undefined : job.key,
      failures: Math.max(failures, earlier?.failures ?? 0),
      deferrals: earlier?.deferrals ?? 0,
      crashes,
      hasWaitedInCrash: false,
      heldFor: undefined,
      slot: undefined,
      worker: undefined,
      startStep: 0,
      trials: undefined,
    };
    if (this.#earlierAttempts.delete(attemptsId)) this.#watched.add(entry);
    this.#entries.set(job.id, entry);
    this.#bytes += job.bytes;
    this.#keyQueues.append(entry);
    if (earlier !== undefined) this.#ready.delete(this.#keyQueues.restorePlace(entry));
    const worker = this.#unread.delete(job.id);
    const error = this.#givenUp.get(attemptsId);
    this.#givenUp.delete(attemptsId);
    if (worker !== undefined) this.#adopt(entry, worker);
    else if (error !== undefined) this.#deadLetter(Object.assign(entry, { failures: entry.failures + 1 }), error);
    else if (earlier !== undefined && earlier.pauseMs > 0) this.#pause(entry, earlier.pauseMs, true);
    else this.#enqueue(entry, RANK.fresh);
    this.#countReported(job.id);
  }

  #joined(event: EventOf<J, "joined">): void {
    const { worker: given, running, keyHashes, finished, pausing = [], lastErrors = [], givenUp = [] } = event;
    this.#awaited.delete(given.id);
    const previous = this.#workers.byId.get(given.id);
    const worker = this.#workers.add(given, ++this.#step);
    if (given.filter !== undefined) this.#ready.setFilters(this.#workers.filters);
    for (const id of finished) this.#finish(id);
    for (const [at, id] of running.entries()) {
      worker.window?.add(id, 0);
      const entry = this.#entries.get(id);
      if (entry === undefined) this.#unread.add(id, worker, keyHashes?.[at]);
      else if (entry.worker === undefined || entry.worker === previous) this.#adopt(entry, worker);
    }
    for (const job of pausing) this.#resumePause(job, previous);
    this.#reported.addAll(given.id, pausing, lastErrors);
    for (const result of givenUp) this.#gaveUp(result, worker, previous);
    // Requeue the assigned jobs that the rejoining worker did not report. The worker either never received those jobs,
    // or has returned them, or has failed them so long ago that their pauses are over.
    for (const entry of previous?.running ?? []) if (entry.worker === previous) this.#giveBack(entry);
    for (const id of this.#unread.idsAt(previous)) this.#unread.delete(id);
    this.#workers.update(worker);
  }

  /** Assigns a job to a worker that has reported it as running. */
  #adopt(entry: Entry<J>, worker: Worker<J>): void {
    this.#assign(entry, worker);
    this.#ready.delete(this.#keyQueues.promote(entry));
  }

  /** Applies a pause that a joining worker reports. Only `#countReported` lets the failure use up a retry. */
  #resumePause({ id, attempt, leftMs, isLast }: PausingJob, previous: Worker<J> | undefined): void {
    const entry = this.#entries.get(id);
    if (entry === undefined || entry.heldFor === "dead-letter" || (entry.worker ?? previous) !== previous) return;
    if (isLast && entry.worker === undefined) return;
    this.#unassign(entry);
    if (leftMs > 0) this.#ready.delete(this.#keyQueues.restorePlace(entry));
    entry.deferrals += Math.max(0, attempt - attemptsOf(entry));
    this.#pause(entry, leftMs, false);
  }

  /** Counts the failures that this leader has missed, once it knows all workers that could give a second opinion. */
  #countReported(id: string): void {
    const entry = this.#entries.get(id);
    if (entry === undefined || this.#awaited.size > 0) return;
    const report = this.#reported.countFor(entry, this.#step);
    if (report === undefined || entry.worker !== undefined || entry.heldFor === "dead-letter") return;
    if (this.#isHopeless(entry)) return void this.#deadLetter(entry, entry.trials!.exhausted!.error);
    if (report.leftMs > 0) this.#ready.delete(this.#keyQueues.restorePlace(entry));
    // The pause after any other failure has begun when the worker joined.
    this.#pause(entry, report.isLast ? report.leftMs : 0, false);
  }

  /** Ends a job that a joining worker has given up, unless the job has ended or another worker runs it. */
  #gaveUp({ id, letterId, error = "" }: GroupResult, worker: Worker<J>, previous: Worker<J> | undefined): void {
    const entry = this.#entries.get(id);
    if (entry === undefined || entry.job.letterId !== letterId)
      return void setNewest(this.#givenUp, letterId ?? id, error, MAX_GIVEN_UP);
    if (entry.heldFor === "dead-letter" || (entry.worker ?? previous) !== previous) return;
    this.#assign(entry, worker);
    this.#failed(entry, worker, { error, isFinal: true });
  }

  /** Marks the jobs that another keeper reports as done. A job that is running at a worker is left to finish. */
  #doneElsewhere(isDone: (job: J) => boolean): void {
    for (const [id, { job, worker }] of this.#entries) if (worker === undefined && isDone(job)) this.#done(id);
  }

  #finish(id: string): void {
    if (this.#entries.has(id)) return void this.#done(id);
    this.#unread.delete(id);
    this.#finished.add(id);
    if (this.#finished.size > MAX_FINISHED_IDS) this.#finished.delete(this.#finished.values().next().value!);
  }

  #assign(entry: Entry<J>, worker: Worker<J>): void {
    this.#ready.delete(entry);
    if (entry.heldFor === "pause") entry.heldFor = undefined;
    entry.worker?.running.delete(entry);
    entry.worker = worker;
    entry.startStep = ++this.#step;
    worker.running.add(entry);
  }

  #unassign(entry: Entry<J>): void {
    const { worker } = entry;
    if (worker === undefined) return;
    entry.worker = undefined;
    worker.running.delete(entry);
    this.#workers.update(worker);
  }

  #takesNoMore(id: string, isLeaving: boolean): void {
    const worker = this.#workers.byId.get(id);
    if (worker === undefined) return;
    worker.takesMore = false;
    worker.isLeaving ||= isLeaving;
    this.#workers.update(worker);
    if (this.#ready.countReservedFor(id) > 0) this.#reserveAnew();
  }

  #gone(id: string): void {
    this.#awaited.delete(id);
    const worker = this.#workers.byId.get(id);
    if (worker === undefined) return;
    this.#workers.delete(worker);
    const waiting = new Set(worker.window?.waiting());
    for (const entry of [...worker.running]) {
      // If the job is already suspected of crashing workers, count this worker's death as a failure of the job.
      // Otherwise a job that crashes every worker would be retried forever.
      if (entry === worker.suspect && !worker.isLeaving) {
        this.#failed(entry, worker, { error: CRASH_ERROR, isFinal: entry.failures >= worker.retries });
        continue;
      }
      if (!worker.isLeaving && !entry.job.isEndless) {
        if (waiting.has(entry.job.id)) entry.hasWaitedInCrash = true;
        else entry.crashes++;
      }
      this.#giveBack(entry);
    }
    for (const unread of this.#unread.idsAt(worker)) this.#unread.delete(unread);
    if (this.#ready.countReservedFor(id) > 0) this.#reserveAnew();
  }

  #giveBack(entry: Entry<J>): void {
    this.#unassign(entry);
    this.#enqueue(entry, RANK.returned);
  }

  #answered(event: EventOf<J, "done" | "back" | "failed">): void {
    const entry = this.#entries.get(event.id);
    const worker = this.#workers.byId.get(event.worker);
    // The answer frees a slot even if the job is no longer assigned to this worker.
    if (worker?.window?.delete(event.id) && entry?.worker !== worker) this.#workers.update(worker);
    // A job has no entry if the leader has not read it yet, or if it has already ended. Remember a success anyway, so
    // that the job does not run again when the leader reads it.
    if (entry === undefined && event.kind === "done") return void this.#finish(event.id);
    if (entry === undefined && this.#unread.delete(event.id) && event.kind === "failed" && event.isFinal)
      setNewest(this.#givenUp, event.letterId ?? event.id, event.error, MAX_GIVEN_UP);
    if (entry === undefined) return;
    const isOwn = worker !== undefined && entry.worker === worker;
    if (event.kind === "done" || (event.kind === "back" && event.isExpired)) {
      if (isOwn && event.kind === "done") this.#judgeWorkers(entry, worker);
      this.#done(event.id);
    } else if (isOwn && event.kind === "back") this.#giveBack(entry);
    else if (isOwn && event.kind === "failed") this.#failed(entry, worker, event);
  }

  /** Credits the worker that has finished the job, and blames the workers that have failed it. */
  #judgeWorkers({ trials, startStep }: Entry<J>, { id, health: own }: Worker<J>): void {
    if (own.isBroken) this.#decisions.push({ kind: "health", worker: id, isBroken: false });
    own.succeeded(startStep);
    for (const { worker: other, health, step } of trials?.failed ?? []) {
      const worker = this.#workers.byId.get(other);
      if (worker?.health !== health || health.isBroken) continue;
      health.blame(step);
      if (!health.isBroken) continue;
      this.#decisions.push({ kind: "health", worker: other, isBroken: true });
      this.#workers.update(worker);
      this.#reserveAnew();
    }
  }

  /** Decides between a retry and a dead letter. The job stays in the queue of its key, so the key's next job waits. */
  #failed(entry: Entry<J>, worker: Worker<J>, { error, pauseMs, isDeferred, isFinal }: Failure): void {
    const { id, health, retries } = worker;
    if (health.isBroken && !health.isResting) this.#decisions.push({ kind: "rest", worker: id, ms: health.rest() });
    this.#unassign(entry);
    if (entry.heldFor === "dead-letter") return;
    if (isDeferred) entry.deferrals++;
    else {
      entry.trials ??= new Trials();
      const { trials } = entry;
      trials.add(id, health, this.#step);
      if (++entry.failures > retries) trials.exhausted = { error, step: trials.exhausted?.step ?? this.#step };
      if (isFinal || this.#isHopeless(entry)) return void this.#deadLetter(entry, error);
    }
    // A worker that sets no pause gives up on a job within minutes. Its failing jobs stay in memory, so that they slow
    // the group down during an outage. Otherwise the group would turn its whole backlog into dead letters.
    this.#pause(entry, pauseMs ?? pauseAfter(entry.failures + entry.crashes), pauseMs !== undefined);
  }

  #isHopeless(entry: Entry<J>): boolean {
    const { trials } = entry;
    return trials?.exhausted !== undefined && (trials.isBadJob || this.#workers.untriedFor(entry).length === 0);
  }

  #deadLetter(entry: Entry<J>, error: string): void {
    const { job, failures, deferrals } = entry;
    this.#ready.delete(entry);
    entry.heldFor = "dead-letter";
    this.#decisions.push({ kind: "dead-letter", job, error, attempts: failures + deferrals });
  }

  #pause(entry: Entry<J>, ms: number, mayShelve: boolean): void {
    const { job, failures, deferrals } = entry;
    this.#ready.delete(entry);
    entry.heldFor = "pause";
    this.#decisions.push({ kind: "pause", job, ms, mayShelve, failures, deferrals });
  }

  #due(id: string): void {
    const entry = this.#entries.get(id);
    if (entry?.heldFor !== "pause") return;
    entry.heldFor = undefined;
    if (entry.trials !== undefined) entry.trials.dueTick = this.#tick;
    this.#enqueue(entry, RANK.returned);
  }

  #rested(id: string): void {
    const worker = this.#workers.byId.get(id);
    if (worker === undefined) return;
    worker.health.isResting = false;
    this.#workers.update(worker);
  }

  #ticked(): void {
    this.#tick++;
    // Retries may be waiting for a busy worker while another worker is idle.
    if (this.#workers.free.size > 0) this.#reserveAnew();
  }

  #reserveAnew(): void {
    for (const entry of this.#ready.takeReserved()) this.#enqueue(entry, RANK.returned);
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
    this.#forget(entry);
    this.#unassign(entry);
    const next = this.#keyQueues.remove(entry);
    if (next !== undefined) this.#enqueue(next, RANK.fresh);
  }

  #forget(entry: Entry<J>): void {
    this.#entries.delete(entry.job.id);
    this.#bytes -= entry.job.bytes;
    if (entry.job.isShelved) this.#shelved--;
    this.#watched.delete(entry);
    this.#ready.delete(entry);
  }

  /** Lets the job wait for a worker, unless the job is busy or an earlier job with the same key is unfinished. */
  #enqueue(entry: Entry<J>, rank: number): void {
    const { slot, worker, heldFor, trials } = entry;
    if ((slot ?? worker ?? heldFor) !== undefined || !this.#keyQueues.isFirst(entry)) return;
    if (suspicionOf(entry) >= SUSPECT_AFTER_CRASHES) this.#ready.add(entry, RANK.suspect);
    else if (trials === undefined) this.#ready.add(entry, rank);
    // While a deployment replaces all workers, a job goes on waiting for its second opinion.
    else if (this.#isHopeless(entry) && (trials.isBadJob || this.#workers.hasWorkerFor(entry.job.key)))
      this.#deadLetter(entry, trials.exhausted!.error);
    else this.#ready.add(entry, RANK.returned, this.#preferredFor(entry, trials));
  }

  /** Returns the worker for which a retry waits, or undefined if any worker may get the retry. */
  #preferredFor(entry: Entry<J>, { exhausted, dueTick }: Trials): string | undefined {
    if (exhausted === undefined && this.#tick - dueTick > RESERVED_TICKS) return undefined;
    return this.#workers.leastBusyFor(entry, (id) => this.#ready.countReservedFor(id));
  }

  #handOut(): void {
    const { free, prefetching } = this.#workers;
    // A worker that gets a job moves to the end of its set, so these loops visit it again.
    for (const worker of free) {
      if (this.#ready.size === 0) return;
      const entry = this.#ready.nextFor(worker, runsSuspect(worker) ? RANK.returned : RANK.suspect);
      if (entry !== undefined) this.#start(entry, worker);
    }
    for (const worker of prefetching) {
      if (this.#ready.size === 0 || this.#probation > 0) return;
      if (!worker.window!.hasRoom) prefetching.delete(worker);
      else {
        // While a job waits for a free slot, no later job is prefetched. Otherwise no slot would ever become free.
        const entry = this.#ready.nextFor(worker, RANK.suspect);
        if (entry !== undefined && suspicionOf(entry) === 0 && !this.#watched.has(entry) && !entry.job.isShelved)
          this.#start(entry, worker);
      }
    }
  }

  #start(entry: Entry<J>, worker: Worker<J>): void {
    const { job, failures, deferrals, crashes, slot } = entry;
    invariant(entry.worker === undefined && entry.heldFor === undefined, "a job runs at one worker, and never early");
    this.#ready.delete(entry);
    if (this.#unread.holdBack(entry)) return void this.#workers.update(worker);
    if (slot!.rank === RANK.suspect) worker.suspect = entry;
    // Dead-letter the job without running it, because it has used up its retries by crashing earlier leaders.
    if (entry === worker.suspect && failures > worker.retries) {
      this.#workers.update(worker);
      return void this.#deadLetter(entry, CRASH_ERROR);
    }
    if ((this.#probation-- > 0 || crashes > 0) && this.#watched.size < MAX_WATCHED) this.#watched.add(entry);
    const isPrefetched = !this.#workers.free.has(worker);
    worker.window?.add(job.id, isPrefetched ? job.bytes : 0);
    this.#assign(entry, worker);
    this.#workers.update(worker);
    const [attempt, isWatched] = [attemptsOf(entry) + 1, this.#watched.has(entry)];
    this.#decisions.push({ kind: "run", worker: worker.id, job, attempt, deferrals, crashes, isWatched, isPrefetched });
  }
}

const attemptsOf = ({ failures, deferrals, crashes }: Entry<CoreJob>): number => failures + deferrals + crashes;
const suspicionOf = ({ crashes, hasWaitedInCrash }: Entry<CoreJob>): number => crashes + Number(hasWaitedInCrash);
