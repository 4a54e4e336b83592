/**
 * Leads one group: sends jobs to the workers, receives their results, and stores the group's state. `Backlog`
 * reads the jobs, and `GroupCore` decides which worker runs which job.
 *
 * When a leader dies, the next leader loads a state that may be out of date. It therefore waits for the workers listed
 * in that state. Each worker reports its running and recently finished jobs, so that no job runs twice.
 *
 * An error ends only the leader, never the process. The workers then join again, which starts a new leader.
 *
 * `GroupLeaders` owns each leader, limits the number of its workers, and ends it with `stop`. `GroupMemory` limits the
 * memory of its jobs.
 */
import { MeshError, type Share, setNewest } from "@meshwork/base";
import { decodeResults, encodeJobs, FrameSplitter, type JoinGroup, WORK_LIMITS } from "@meshwork/protocol";
import type { Channel } from "@meshwork/replicator";
import type { HostClock } from "../host.js";
import type { WorkerRef } from "../state/record-format.js";
import { SharedWrite } from "../state/shared-write.js";
import { sleep } from "../timers.js";
import { Backlog } from "./backlog.js";
import type { GroupDecision, GroupEvent } from "./core-types.js";
import { GroupCore } from "./group-core.js";
import { GroupMemory } from "./group-memory.js";
import type { GroupSource, GroupState, LeaderJob } from "./source.js";
import { WorkerSession } from "./worker-session.js";

export interface GroupLeaderOptions {
  readonly clock: HostClock;
  readonly source: GroupSource;
  /**
   * The share of the peer or client that started the group. The memory of the group's jobs is charged to it. The leader
   * closes this share when it ends.
   */
  readonly share: Share;
  /** Whether jobs with the same key may run at the same time. */
  readonly isUnordered?: boolean | undefined;
  /** Called when the leader has ended because of an error. */
  readonly onFailed: (error: unknown) => void;
}

/** The leader remembers the ids of this many failed events that have succeeded in a retry. */
const MAX_RERUN = 10_000;
/** A new leader waits this long for the previous leader's workers to rejoin. */
const AWAITED_MS = 10_000;
/**
 * A worker that has been disconnected for this long is considered gone. Usually the directory reports its node as dead
 * earlier.
 */
const LOST_MS = 30_000;
/**
 * One of the first jobs after a takeover may have crashed or blocked the previous leader, and could do so again. For
 * this many jobs, the new leader therefore stores the job's attempt count before it sends the job.
 */
const PROBATION_JOBS = 200;
/**
 * The previous leader has stored attempt counts for its unfinished jobs. A new leader uses these counts only for this
 * long, which is enough to read those jobs from the topic. If the leader reads one of those jobs later, somebody must
 * have asked to run the job again, so its count starts at zero.
 */
const INHERITED_MS = 30_000;
/** The minimum pause between two writes of the group's state. The pause grows with the size of that state. */
const SAVE_MS = 10;
const SAVE_MS_PER_BYTE = 1 / 256;
const TICK_MS = 500;
/** If the process stalls for this long, the leader stops, because another keeper may have taken over meanwhile. */
const STALLED_MS = 2_500;

type Decision<Kind> = Extract<GroupDecision<LeaderJob>, { kind: Kind }>;

/** The state of a disconnected worker, which may still be running jobs. */
interface Absence {
  readonly sinceMs: number;
  /** The worker is considered gone once it has been disconnected for this long, even if its node is alive. */
  readonly limitMs: number;
  /** Until this time, the worker may still start prefetched jobs, so no other worker may get them. */
  readonly startsUntilMs?: number | undefined;
  /** The last time at which the directory did not list the worker's node. */
  unlistedAtMs?: number;
}

export class GroupLeader {
  readonly #options: GroupLeaderOptions;
  readonly #end = new AbortController();
  /** All workers by name. Once it has joined, each worker is in either `#sessions` or `#absences`. */
  readonly #workers = new Map<string, WorkerRef>();
  readonly #sessions = new Map<string, WorkerSession>();
  readonly #absences = new Map<string, Absence>();
  readonly #timers = new Set<() => void>();
  readonly #ready: Promise<void>;
  readonly #write = new SharedWrite(() => this.#writeState().catch((error) => this.#fail(error)));
  /**
   * The ids of failed events that have succeeded in a retry. Two leaders can each put the same event into the
   * dead-letter topic. Once one copy has been retried successfully, the other copy must not run.
   */
  readonly #rerun = new Map<string, true>();
  /**
   * The dead-letter topic can hold several copies of an event. If `GroupCore` already has a job for the event, further
   * copies wait here under the job's id. They are marked as done together with that job.
   */
  readonly #duplicates = new Map<string, LeaderJob[]>();
  /** The writes to the dead-letter topic that are still in progress. */
  readonly #deadLetters = new Set<Promise<void>>();
  #core = new GroupCore<LeaderJob>();
  #backlog: Backlog | undefined;
  #state!: GroupState;
  readonly #memory: GroupMemory;
  #hasChanged = false;
  /** The number of jobs that were running when the group's state was last stored. */
  #runningStored = 0;
  #nextWriteAtMs = 0;
  #wakeRetries = () => {};
  #tickAtMs: number;

  constructor(options: GroupLeaderOptions) {
    this.#options = options;
    this.#memory = new GroupMemory(options.share);
    this.#tickAtMs = options.clock.nowMs();
    this.#ready = this.#begin();
    this.#ready.catch((error) => this.#fail(error));
  }

  get isOver(): boolean {
    return this.#end.signal.aborted;
  }

  get size(): number {
    return this.#core.size + this.#sessions.size;
  }

  async #begin(): Promise<void> {
    const { source, clock } = this.#options;
    const { signal } = this.#end;
    this.#tick();
    this.#state = await source.load(signal);
    // Yield the CPU if necessary, because hundreds of groups can finish loading at the same time. Each of their leaders
    // then starts three reads: for events, for retries, and for the progress of other leaders.
    const step = this.#options.share.step();
    if (step !== undefined) await step;
    signal.throwIfAborted();
    const { position, members: workers, attempts } = this.#state;
    const probation = workers.length > 0 ? PROBATION_JOBS : 0;
    const awaited = workers.map(({ name }) => name);
    const core = new GroupCore<LeaderJob>({ awaited, attempts, probation }, this.#options.isUnordered);
    this.#core = core;
    for (const worker of workers) {
      this.#workers.set(worker.name, worker);
      this.#absences.set(worker.name, { sinceMs: clock.nowMs(), limitMs: AWAITED_MS });
    }
    this.checkAbsent();
    this.#after(INHERITED_MS, () => core.forgetEarlierAttempts());
    const onError = (error: unknown) => this.#fail(error);
    const offer = (job: LeaderJob) => this.#offer(job);
    const onChange = () => void this.#save();
    this.#backlog = new Backlog({
      source,
      position,
      core,
      signal,
      offer,
      onChange,
      onError,
      hasRoom: () => this.#wantsEvents,
    });
    this.#readRetries().catch(onError);
    this.#listenToOthers().catch(onError);
  }

  // The following methods read jobs and pass them to the group's state machine, `GroupCore`.

  get #hasRoom(): boolean {
    return this.#memory.hasRoomFor(this.#core);
  }

  /** Whether the leader should read more events. A group without workers does not read ahead, which saves memory. */
  get #wantsEvents(): boolean {
    return this.#hasRoom && (this.#workers.size > 0 || this.#core.size === 0);
  }

  #offer(job: LeaderJob): void {
    if (this.#isExpired(job)) this.#done(job);
    else this.#handle({ kind: "found", job });
  }

  #isExpired({ expiresAtMs }: LeaderJob): boolean {
    return expiresAtMs !== undefined && expiresAtMs <= this.#options.clock.wallMs();
  }

  async #readRetries(): Promise<void> {
    const { again } = this.#state;
    const onDiscarded = () => this.#handle({ kind: "done-elsewhere", isDone: (job) => job.isAgain && job.isIn(again) });
    for await (const job of this.#options.source.readAgain(again, this.#end.signal, onDiscarded)) {
      this.#offerRetry(job);
      while (!this.isOver && !this.#hasRoom)
        await new Promise<void>((resolve) => {
          this.#wakeRetries = resolve;
        });
      if (this.isOver) return;
    }
  }

  #offerRetry(job: LeaderJob): void {
    const { id } = job;
    if (job.isIn(this.#state.again)) return;
    if (this.#rerun.has(id)) this.#done(job);
    else if (this.#core.has(id)) this.#duplicates.set(id, [...(this.#duplicates.get(id) ?? []), job]);
    else this.#offer(job);
  }

  /**
   * Merges the progress of other leaders. During a network split, the other side's leader also does some of the work.
   */
  async #listenToOthers(): Promise<void> {
    const { position, skipped, again } = this.#state;
    for await (const other of this.#options.source.others(skipped, this.#end.signal)) {
      position.addAll(other.done);
      if (other.withDelays !== undefined) this.#backlog?.learn(other.withDelays);
      again.merge(other.again);
      this.#handle({ kind: "done-elsewhere", isDone: (job) => this.#isSettled(job) });
    }
  }

  #isSettled(job: LeaderJob): boolean {
    const { position, again } = this.#state;
    return job.isAgain ? job.isIn(again) : position.has(job);
  }

  // The following methods handle workers that join and leave.

  /**
   * Serves a worker until it leaves. Rejects if the stream fails, or if a message exceeds the memory left in `share`.
   */
  async accept(channel: Channel, join: JoinGroup, node: string, share: Share): Promise<void> {
    const { member: worker, parallel, retries, running, finished } = join;
    const graceMs = Math.min(join.graceMs ?? 0, WORK_LIMITS.graceMs);
    const { signal } = this.#end;
    await this.#ready;
    await share.turn();
    // Store the group's state before sending jobs, because the next leader must know every worker that may be running
    // jobs. If the group is new, the next leader must also know the position at which the group started.
    if (this.#workers.get(worker)?.graceMs !== graceMs) {
      this.#workers.set(worker, { name: worker, node, graceMs });
      await this.#save();
    }
    signal.throwIfAborted();
    this.#sessions.get(worker)?.destroy();
    const session = new WorkerSession(this.#options.clock, channel, join, (error) => this.#fail(error));
    const { window } = session;
    const stop = () => session.destroy();
    signal.addEventListener("abort", stop);
    this.#sessions.set(worker, session);
    this.#absences.delete(worker);
    this.#handle({ kind: "joined", worker: { id: worker, parallel, retries, window }, running, finished });
    const splitter = new FrameSplitter();
    const unfinished = share.count("memory");
    try {
      // An empty list of jobs tells the worker that it has joined the group.
      await channel.write(encodeJobs([]));
      await channel.read((chunk) => {
        const frames = splitter.push(chunk);
        unfinished.resize(splitter.bufferedBytes);
        for (const frame of frames) this.#takeResults(worker, session, frame);
        return undefined;
      });
      if (this.#sessions.get(worker) === session) this.#gone(worker);
      channel.end();
    } catch (error) {
      if (this.#sessions.get(worker) === session && !this.isOver) this.#lost(worker, session);
      throw error;
    } finally {
      session.stopSending();
      splitter.discard();
      signal.removeEventListener("abort", stop);
    }
  }

  #takeResults(worker: string, { window }: WorkerSession, frame: Uint8Array): void {
    const { results, isLeaving, prefetch } = decodeResults(frame);
    if (prefetch !== undefined) window?.request(prefetch);
    if (isLeaving) this.#handle({ kind: "leaving", worker });
    for (const { id, error, isBack } of results)
      if (isBack) this.#handle({ kind: "back", worker, id });
      else if (error !== undefined) this.#handle({ kind: "failed", worker, id, error });
      else this.#handle({ kind: "done", worker, id });
  }

  #lost(worker: string, { window }: WorkerSession): void {
    const startsUntilMs = window?.startsUntilMs;
    this.#sessions.delete(worker);
    this.#absences.set(worker, { sinceMs: this.#options.clock.nowMs(), limitMs: LOST_MS, startsUntilMs });
    this.#handle({ kind: "lost", worker });
    this.checkAbsent();
  }

  /**
   * Checks which disconnected workers are gone for good, and reassigns their jobs. Call this when the directory has
   * changed.
   */
  checkAbsent(): void {
    const { source, clock } = this.#options;
    const nowMs = clock.nowMs();
    for (const [name, absence] of this.#absences) {
      const worker = this.#workers.get(name)!;
      const fate = source.fateOf(worker);
      if (fate !== "alive") absence.unlistedAtMs = nowMs;
      const { sinceMs, limitMs, unlistedAtMs = sinceMs, startsUntilMs = sinceMs } = absence;
      // During its grace period (`graceMs`), a disconnected worker keeps its jobs even if its node is declared dead.
      // This protects a worker whose process is blocked but has not crashed. The grace period stops applying once the
      // directory has listed the worker's node as alive for `LOST_MS`, because a healthy worker would have reconnected
      // by then.
      const graceMs = nowMs - unlistedAtMs < LOST_MS ? (worker.graceMs ?? 0) : 0;
      const waitMs = Math.max(fate === "departed" ? 0 : limitMs, graceMs, startsUntilMs - sinceMs);
      if (fate === "restarted" || nowMs - sinceMs >= waitMs) this.#gone(name);
    }
  }

  #gone(worker: string): void {
    for (const workers of [this.#workers, this.#sessions, this.#absences]) workers.delete(worker);
    this.#handle({ kind: "gone", worker });
    void this.#save();
  }

  // The following methods carry out the decisions of the group's state machine, `GroupCore`.

  #handle(event: GroupEvent<LeaderJob>): void {
    if (this.isOver || this.#hasStalled()) return;
    for (const decision of this.#core.handle(event)) {
      if (decision.kind === "run") this.#run(decision);
      else if (decision.kind === "done") this.#succeeded(decision.job);
      else if (decision.kind === "pause")
        this.#after(decision.ms, () => this.#handle({ kind: "due", id: decision.id }));
      else this.#deadLetter(decision);
    }
    if (!this.#hasRoom) return;
    this.#backlog?.onRoom();
    this.#wakeRetries();
  }

  #succeeded(job: LeaderJob): void {
    const duplicates = this.#duplicates.get(job.id);
    // The dead-letter topic can hold several copies of this event. When the job succeeds, the other copies are normally
    // dropped as duplicates. But if another leader has finished the job, it may have failed there, and that leader may
    // have stored a new copy. In that case, run the other copies as jobs, so that the new copy is not lost.
    const isSettled = (job.isAgain || duplicates !== undefined) && this.#isSettled(job);
    if (isSettled) this.#duplicates.delete(job.id);
    else if (job.isAgain) setNewest(this.#rerun, job.id, true, MAX_RERUN);
    this.#done(job);
    if (isSettled) for (const duplicate of duplicates ?? []) this.#after(0, () => this.#offerRetry(duplicate));
  }

  #done(job: LeaderJob): void {
    const { again } = this.#state;
    if (job.isAgain) job.addTo(again);
    else this.#backlog?.markDone(job);
    for (const duplicate of this.#duplicates.get(job.id) ?? []) duplicate.addTo(again);
    this.#duplicates.delete(job.id);
    void this.#save();
  }

  #deadLetter({ job, error, attempts }: Decision<"dead-letter">): void {
    const store = async () => {
      // Defer the rest of this function, because it calls the group's state machine, `GroupCore`. The state machine
      // must not be called while the leader is still carrying out its previous decisions.
      await undefined;
      const isDiscarded = job.isAgain && job.isIn(this.#state.again);
      if (!isDiscarded) await this.#options.source.deadLetter(job, error, attempts);
      this.#done(job);
      this.#handle({ kind: "stored", id: job.id });
    };
    const storing = store().catch((failure) => this.#fail(failure));
    this.#deadLetters.add(storing);
    void storing.then(() => this.#deadLetters.delete(storing));
  }

  #run(decision: Decision<"run">): void {
    const { worker, job, isWatched } = decision;
    const session = this.#sessions.get(worker);
    // Send nothing if the worker has just disconnected. The job is requeued when the worker rejoins and does not list
    // the job as running, or when the leader considers the worker gone.
    if (session === undefined) return;
    if (this.#isExpired(job)) this.#handle({ kind: "done", worker, id: job.id });
    else session.send(decision, isWatched ? this.#save() : undefined);
  }

  // The following methods store the group's state.

  /** Resolves when the group's state is stored, or when the leader has ended. */
  #save(): Promise<void> {
    this.#hasChanged = true;
    return this.#write.request();
  }

  async #writeState(): Promise<void> {
    const { clock, source } = this.#options;
    const pauseMs = this.#nextWriteAtMs - clock.nowMs();
    if (pauseMs > 0) await sleep(clock, pauseMs, this.#end.signal);
    if (this.isOver || !this.#hasChanged) return;
    this.#hasChanged = false;
    this.#runningStored = this.#core.running;
    const bytes = await source.save(this.#stateNow(true), this.#runningStored);
    this.#nextWriteAtMs = clock.nowMs() + SAVE_MS + bytes * SAVE_MS_PER_BYTE;
  }

  /**
   * Returns the group's state to store. With `mayCrash`, the attempt counts treat running jobs as if they had already
   * caused a crash. The crash is counted in advance, because a leader that is killed by a job cannot record it
   * afterwards.
   */
  #stateNow(mayCrash: boolean): GroupState {
    // If the leader stops cleanly, set the grace period of idle workers to 0. The grace period would make the next
    // leader wait for a worker before reassigning its jobs, but an idle worker has no jobs.
    const workers = [...this.#workers.values()].map((ref) =>
      !mayCrash && this.#sessions.has(ref.name) && this.#core.isIdle(ref.name) ? { ...ref, graceMs: 0 } : ref,
    );
    this.#backlog?.settle();
    return { ...this.#state, members: workers, attempts: this.#core.attempts(mayCrash) };
  }

  // The following methods handle timers and shutdown.

  #tick(): void {
    this.#after(TICK_MS, () => {
      if (this.#hasStalled()) return;
      this.#tickAtMs = this.#options.clock.nowMs();
      this.checkAbsent();
      this.#backlog?.check();
      this.#wakeRetries();
      // Store the group's state if the number of running jobs has changed, because other keepers display that number.
      // Otherwise the number would be stored only when the next job ends, and a job can take an hour.
      if (this.#core.running !== this.#runningStored) void this.#save();
      this.#tick();
    });
  }

  #hasStalled(): boolean {
    const hasStalled = this.#options.clock.nowMs() - this.#tickAtMs > STALLED_MS;
    if (hasStalled) this.#fail(new MeshError("MESH_E_CLOSED", "this keeper stood still"));
    return hasStalled;
  }

  #after(ms: number, run: () => void): void {
    if (this.isOver) return;
    const cancel = this.#options.clock.after(ms, () => {
      this.#timers.delete(cancel);
      this.#guard(run);
    });
    this.#timers.add(cancel);
  }

  #guard(run: () => unknown): void {
    try {
      run();
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    if (this.isOver) return;
    this.#stopAll();
    this.#options.onFailed(error);
  }

  #stopAll(): void {
    this.#end.abort(new MeshError("MESH_E_CLOSED", "this keeper no longer leads the group"));
    for (const cancel of this.#timers) cancel();
    this.#timers.clear();
    this.#options.share.close();
    this.#wakeRetries();
  }

  /** Ends the leader, and stores its last state. */
  async stop(): Promise<void> {
    if (this.isOver) return;
    this.#stopAll();
    // Wait until the failed events have been stored in the dead-letter topic. Otherwise the next leader would run their
    // jobs again, and store these events there a second time.
    await Promise.all(this.#deadLetters);
    await this.#write.idle();
    const hasGrace = [...this.#workers.values()].some(({ graceMs }) => graceMs);
    if (this.#backlog !== undefined && (this.#hasChanged || this.#runningStored > 0 || hasGrace))
      await this.#options.source.save(this.#stateNow(false), 0).catch(() => {});
    await this.#options.source.finish?.();
  }
}
