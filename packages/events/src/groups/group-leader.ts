/**
 * Leads one group: reads the topic, sends jobs to the members, and stores the group's state. `GroupCore` decides which
 * member runs which job.
 *
 * When a leader dies, the next one has a stored state that may be older. It waits for the members that this state
 * names. Each member reports the jobs that it still runs and those that it has finished lately, so nothing runs twice.
 *
 * While a key keeps failing, its further events are skipped, so that other keys can go on. When the key works again,
 * the leader reads the topic again from the events that are done.
 *
 * Owner: GroupLeaders, which ends it with `stop` and limits its members. Bound: `GroupMemory`.
 */
import {
  decodeResults,
  encodeJobs,
  FrameSplitter,
  type GroupJob,
  type JoinGroup,
  MeshError,
  setNewest,
  WORK_LIMITS,
} from "@meshwork/protocol";
import type { Channel } from "@meshwork/replicator";
import type { HostClock } from "../host.js";
import type { MemberRef } from "../state/records.js";
import { SharedWrite } from "../state/shared-write.js";
import { GroupCore, type GroupDecision, type GroupEvent } from "./group-core.js";
import type { GroupMemory } from "./group-memory.js";
import type { GroupSource, GroupState, LeaderJob } from "./source.js";

export interface GroupLeaderOptions {
  readonly clock: HostClock;
  readonly source: GroupSource;
  /** All groups of the keeper share this memory. */
  readonly memory: GroupMemory;
  /** The leader has ended by itself. Its members will join again, and a new leader begins. */
  readonly onFailed: (error: unknown) => void;
}

/** The leader remembers the ids of this many failed events that have run again. */
const MAX_RERUN = 10_000;
/** A new leader waits this long for the members of the previous leader. */
const AWAITED_MS = 10_000;
/** A member without a connection for this long is gone. Usually the directory says so earlier. */
const LOST_MS = 30_000;
/** After each write of the state, the leader pauses. The pause grows with the state, which is long with many writers. */
const SAVE_MS = 10;
const SAVE_MS_PER_BYTE = 1 / 256;
const TICK_MS = 500;
/** A leader that stood still for this long may have been replaced meanwhile. */
const STALLED_MS = 2_500;

/** The stream of a member, with the jobs that wait to be sent on it. */
interface Session {
  readonly channel: Channel;
  jobs: GroupJob[];
  bytes: number;
}

export class GroupLeader {
  readonly #options: GroupLeaderOptions;
  readonly #end = new AbortController();
  readonly #sessions = new Map<string, Session>();
  /** Holds the node of each member, also of members that have not joined this leader yet. */
  readonly #nodes = new Map<string, string>();
  readonly #timers = new Set<() => void>();
  readonly #ready: Promise<void>;
  #core: GroupCore<LeaderJob> = new GroupCore();
  /** This group's part of the keeper's memory. */
  #bytes = 0;
  #state!: GroupState;
  #hasChanged = false;
  /** The number of running jobs that the stored state names. */
  #runningStored = 0;
  readonly #write = new SharedWrite(() => this.#writeState().catch((error) => this.#fail(error)));
  #isSending = false;
  #wakeReaders = () => {};
  /** These keys keep failing, so their further events were skipped. */
  readonly #skippedKeys = new Set<string>();
  #rewind = () => {};
  /** Two leaders can dead-letter the same event. It runs again only once. */
  readonly #rerun = new Map<string, true>();
  readonly #duplicates = new Map<string, LeaderJob[]>();
  #tickAtMs: number;

  constructor(options: GroupLeaderOptions) {
    this.#options = options;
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

  get members(): number {
    return this.#sessions.size;
  }

  get #memberRefs(): MemberRef[] {
    return [...this.#nodes].map(([member, node]) => ({ member, node }));
  }

  async #begin(): Promise<void> {
    const { source } = this.#options;
    const { signal } = this.#end;
    this.#tick();
    this.#state = await source.load(signal);
    signal.throwIfAborted();
    for (const { member, node } of this.#state.members) this.#nodes.set(member, node);
    this.#core = new GroupCore(this.#nodes.keys());
    for (const [member, node] of this.#nodes) if (source.isGone({ member, node })) this.#gone(member);
    this.#after(AWAITED_MS, () => {
      // These members have ended while no leader ran. If one of them does come, it joins as a new member.
      for (const member of [...this.#core.awaited]) this.#gone(member);
    });
    const works = [
      this.#readTopic(),
      this.#read(source.readAgain(this.#state, signal)),
      this.#listen(source.others(signal)),
    ];
    for (const work of works) work.catch((error) => this.#fail(error));
  }

  /** During a split, the leader on the other side does a part of the work, too. */
  async #listen(others: AsyncIterable<Pick<GroupState, "done" | "again">>): Promise<void> {
    for await (const { done, again } of others) {
      const { done: own, again: ownAgain } = this.#state;
      if (own.contains(done) && ownAgain.contains(again)) continue;
      own.merge(done);
      ownAgain.merge(again);
      this.#handle({ kind: "done-elsewhere", isDone: (job) => this.#isDone(job) });
    }
  }

  #isDone(job: LeaderJob): boolean {
    return job.isIn(job.isAgain ? this.#state.again : this.#state.done);
  }

  async #readTopic(): Promise<void> {
    while (!this.isOver) {
      const rewound = new AbortController();
      this.#rewind = () => rewound.abort();
      this.#skippedKeys.clear();
      await this.#read(
        this.#options.source.read(this.#state, AbortSignal.any([this.#end.signal, rewound.signal])),
        rewound.signal,
      );
      if (!rewound.signal.aborted) return;
    }
  }

  async #read(events: AsyncIterable<LeaderJob>, rewound?: AbortSignal): Promise<void> {
    for await (const job of events) {
      if (this.isOver || rewound?.aborted) return;
      if (this.#isDone(job) || this.#isDuplicate(job)) continue;
      if (this.#skips(job)) continue;
      this.#handle({ kind: "found", job });
      while (!this.isOver && !this.#canHold()) await this.#room();
    }
  }

  #room(): Promise<void> {
    return new Promise((resolve) => {
      const before = this.#wakeReaders;
      this.#wakeReaders = () => {
        before();
        resolve();
      };
    });
  }

  #canHold(): boolean {
    return this.#options.memory.hasRoomFor(this.#core);
  }

  #skips({ key, isAgain, id }: LeaderJob): boolean {
    if (key === undefined || isAgain || this.#core.has(id)) return false;
    if (this.#skippedKeys.has(key)) return true;
    if (!this.#core.isStuck(key)) return false;
    this.#skippedKeys.add(key);
    return true;
  }

  #isDuplicate(job: LeaderJob): boolean {
    if (!job.isAgain) return false;
    if (this.#rerun.has(job.id)) this.#done(job);
    else if (this.#core.has(job.id)) this.#duplicates.set(job.id, [...(this.#duplicates.get(job.id) ?? []), job]);
    else return false;
    return true;
  }

  /** Serves a member until it leaves. Rejects if its stream fails. */
  async accept(channel: Channel, join: JoinGroup, node: string): Promise<void> {
    const { member, parallel, retries, running, finished } = join;
    await this.#ready;
    this.#end.signal.throwIfAborted();
    this.#sessions.get(member)?.channel.destroy();
    const session: Session = { channel, jobs: [], bytes: 0 };
    const stop = () => channel.destroy();
    this.#end.signal.addEventListener("abort", stop);
    this.#sessions.set(member, session);
    this.#nodes.set(member, node);
    this.#handle({ kind: "joined", member: { id: member, parallel, retries }, running, finished });
    this.#save();
    const splitter = new FrameSplitter();
    try {
      // An empty message tells the member that it belongs to the group.
      await channel.write(encodeJobs([]));
      await channel.read((chunk) => {
        for (const frame of splitter.push(chunk)) this.#take(member, frame);
        return undefined;
      });
      if (this.#sessions.get(member) === session) this.#gone(member);
      channel.end();
    } catch (error) {
      if (this.#sessions.get(member) === session && !this.isOver) this.#lost(member);
      throw error;
    } finally {
      this.#end.signal.removeEventListener("abort", stop);
    }
  }

  #take(member: string, frame: Uint8Array): void {
    const { results, isLeaving } = decodeResults(frame);
    if (isLeaving) this.#handle({ kind: "leaving", member });
    for (const { id, error, isBack } of results)
      if (isBack) this.#handle({ kind: "back", member, id });
      else if (error !== undefined) this.#handle({ kind: "failed", member, id, error });
      else this.#handle({ kind: "done", member, id });
  }

  #lost(member: string): void {
    this.#sessions.delete(member);
    this.#handle({ kind: "lost", member });
    const node = this.#nodes.get(member);
    if (node !== undefined && this.#options.source.isGone({ member, node })) return void this.#gone(member);
    this.#after(LOST_MS, () => {
      if (!this.#sessions.has(member) && this.#nodes.has(member)) this.#gone(member);
    });
  }

  #gone(member: string): void {
    this.#sessions.delete(member);
    this.#nodes.delete(member);
    this.#handle({ kind: "gone", member });
    this.#save();
  }

  /** The node has died, left or restarted, so its members may be gone. */
  nodeChanged(node: string): void {
    const { source } = this.#options;
    for (const [member, at] of this.#nodes)
      if (at === node && !this.#sessions.has(member) && source.isGone({ member, node })) this.#gone(member);
  }

  #handle(event: GroupEvent<LeaderJob>): void {
    if (this.isOver || this.#hasStalled()) return;
    const decisions = this.#core.handle(event);
    this.#setBytes(this.#core.bytes);
    for (const decision of decisions) this.#carryOut(decision);
    if (this.#canHold()) {
      const wake = this.#wakeReaders;
      this.#wakeReaders = () => {};
      wake();
    }
  }

  #setBytes(bytes: number): void {
    this.#options.memory.change(bytes - this.#bytes);
    this.#bytes = bytes;
  }

  #carryOut(decision: GroupDecision<LeaderJob>): void {
    if (decision.kind === "run") this.#send(decision);
    else if (decision.kind === "done") this.#done(decision.job);
    else if (decision.kind === "pause") this.#pause(decision);
    else this.#deadLetter(decision).catch((error) => this.#fail(error));
  }

  #pause({ id, key, ms }: Extract<GroupDecision<LeaderJob>, { kind: "pause" }>): void {
    this.#after(ms, () => this.#handle({ kind: "due", id }));
    if (key !== undefined && !this.#canHold() && this.#core.forgetBehind(key)) this.#skippedKeys.add(key);
  }

  #done(job: LeaderJob): void {
    const { id, key, isAgain } = job;
    job.addTo(isAgain ? this.#state.again : this.#state.done);
    if (isAgain) {
      setNewest(this.#rerun, id, true, MAX_RERUN);
      for (const duplicate of this.#duplicates.get(id) ?? []) duplicate.addTo(this.#state.again);
      this.#duplicates.delete(id);
    } else if (key !== undefined && this.#skippedKeys.has(key) && !this.#core.isStuck(key)) this.#rewind();
    this.#save();
  }

  async #deadLetter({
    job,
    error,
    attempts,
  }: Extract<GroupDecision<LeaderJob>, { kind: "dead-letter" }>): Promise<void> {
    await this.#options.source.deadLetter(job, error, attempts);
    this.#done(job);
    this.#handle({ kind: "stored", id: job.id });
  }

  #send({ member, job, attempt }: Extract<GroupDecision<LeaderJob>, { kind: "run" }>): void {
    const session = this.#sessions.get(member);
    // The member has just lost its stream. When it joins again, it reports which jobs it has got.
    if (session === undefined) return;
    const { id, timeMs, body, key, headers, expiresAtMs = Number.POSITIVE_INFINITY } = job;
    // An expired job counts as done.
    if (expiresAtMs <= this.#options.clock.wallMs()) return void this.#handle({ kind: "done", member, id });
    session.jobs.push({ id, timeMs, attempt, body, headers, ...(key !== undefined && { key }) });
    session.bytes += job.bytes;
    if (session.bytes > WORK_LIMITS.messageBytes / 4) this.#flush(session);
    if (this.#isSending) return;
    this.#isSending = true;
    this.#options.clock.soon(() => {
      this.#isSending = false;
      for (const each of this.#sessions.values()) this.#flush(each);
    });
  }

  #flush(session: Session): void {
    const { jobs, channel } = session;
    if (jobs.length === 0) return;
    session.jobs = [];
    session.bytes = 0;
    // The write needs no flow control, because a member gets no more jobs than it can run. An error ends its stream.
    channel.write(encodeJobs(jobs))?.catch(() => {});
  }

  /** Asks for a write of the state. */
  #save(): void {
    this.#hasChanged = true;
    if (!this.isOver) void this.#write.request();
  }

  async #writeState(): Promise<void> {
    if (this.isOver) return;
    this.#hasChanged = false;
    const members = this.#memberRefs;
    const { done, again } = this.#state;
    const bytes = 64 * (done.writerCount + members.length);
    this.#runningStored = this.#core.running;
    await this.#options.source.save({ done, again, members }, this.#runningStored);
    if (this.isOver) return;
    await new Promise<void>((resolve) => this.#after(SAVE_MS + bytes * SAVE_MS_PER_BYTE, resolve, resolve));
  }

  #tick(): void {
    this.#after(TICK_MS, () => {
      if (this.#hasStalled()) return;
      this.#tickAtMs = this.#options.clock.nowMs();
      // Other keepers show the number of running jobs, too, and a handler can take an hour.
      if (this.#core.running !== this.#runningStored) this.#save();
      this.#tick();
    });
  }

  #hasStalled(): boolean {
    const hasStalled = this.#options.clock.nowMs() - this.#tickAtMs > STALLED_MS;
    if (hasStalled) this.#fail(new MeshError("MESH_E_CLOSED", "this keeper stood still"));
    return hasStalled;
  }

  /** Calls `cancelled` instead of `run` if the leader ends first. */
  #after(ms: number, run: () => void, cancelled: () => void = () => {}): void {
    const end = () => {
      cancel();
      cancelled();
    };
    const cancel = this.#options.clock.after(ms, () => {
      this.#timers.delete(end);
      run();
    });
    this.#timers.add(end);
  }

  #fail(error: unknown): void {
    if (this.isOver) return;
    this.#stopAll();
    this.#options.onFailed(error);
  }

  #stopAll(): void {
    this.#end.abort(new MeshError("MESH_E_CLOSED", "this keeper hands out the group's work no more"));
    for (const cancel of this.#timers) cancel();
    this.#timers.clear();
    this.#setBytes(0);
    this.#wakeReaders();
  }

  /** Ends the leader, and stores its last state. */
  async stop(): Promise<void> {
    if (this.isOver) return;
    this.#stopAll();
    await this.#write.idle();
    if (this.#hasChanged && this.#state !== undefined) {
      await this.#options.source.save({ ...this.#state, members: this.#memberRefs }, 0).catch(() => {});
    }
  }
}
