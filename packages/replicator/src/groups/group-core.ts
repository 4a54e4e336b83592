/**
 * Which member of a group runs which event. Events, members and their answers go in, decisions come out. The keeper that hands out the work and the
 * simulator run the same code.
 *
 * 1. An event runs at one member at a time, and only the first one that is not done of each key.
 * 2. An event leaves when it is done, or when it has failed for good and that is stored. So has one that ends its programs.
 * 3. If the connection to a member is lost, its events stay with it until it comes back or is known to be gone.
 * 4. A new keeper hands out nothing before the members of the one before it have come, or are gone: they may still run events.
 */
import { invariant } from "@meshwork/protocol";

export interface CoreJob {
  /** Names the event, also at other keepers. */
  readonly id: string;
  readonly key: string | undefined;
  readonly bytes: number;
}

export interface CoreMember {
  readonly id: string;
  /** How many events it runs at the same time. */
  readonly parallel: number;
  /** How often it tries an event again. */
  readonly retries: number;
}

export type GroupEvent<J extends CoreJob> =
  /** The topic has an event that is not done. */
  | { readonly kind: "found"; readonly job: J }
  /** `running` and `finished`: ids of events that it was given, also by other keepers. */
  | {
      readonly kind: "joined";
      readonly member: CoreMember;
      readonly running: readonly string[];
      readonly finished: readonly string[];
    }
  /** It finishes what it runs, and takes nothing more. */
  | { readonly kind: "leaving"; readonly member: string }
  /** Its connection is lost. */
  | { readonly kind: "lost"; readonly member: string }
  /** It has ended, or is dead. */
  | { readonly kind: "gone"; readonly member: string }
  | { readonly kind: "done"; readonly member: string; readonly id: string }
  /** The member has not tried it. */
  | { readonly kind: "back"; readonly member: string; readonly id: string }
  | { readonly kind: "failed"; readonly member: string; readonly id: string; readonly error: string }
  /** Another keeper tells what is done. */
  | { readonly kind: "told"; readonly isDone: (job: J) => boolean }
  /** The pause after a failure is over. */
  | { readonly kind: "due"; readonly id: string }
  /** What has failed for good is stored. */
  | { readonly kind: "stored"; readonly id: string };

export type GroupDecision<J extends CoreJob> =
  | { readonly kind: "run"; readonly member: string; readonly job: J; readonly attempt: number }
  | { readonly kind: "done"; readonly job: J }
  | { readonly kind: "pause"; readonly id: string; readonly key: string | undefined; readonly ms: number }
  | { readonly kind: "set-aside"; readonly job: J; readonly error: string; readonly attempts: number };

interface Entry<J> {
  readonly job: J;
  failures: number;
  /** Programs that ended while they ran it, among others. */
  crashes: number;
  /** It stands in one of the queues. */
  isReady: boolean;
  /** Undefined while it runs nowhere. */
  member: Member<J> | undefined;
}

interface Member<J> extends CoreMember {
  readonly running: Set<Entry<J>>;
  /** It is connected, and does not leave. */
  takesMore: boolean;
  /** The only event here that may be to blame if the program ends. */
  suspect: Entry<J> | undefined;
}

const FIRST_PAUSE_MS = 100;
const MAX_PAUSE_MS = 60_000;
/** Ids of events that were done elsewhere, and that this keeper has not found in the topic yet. */
const MAX_TOLD = 100_000;
/** After so many ended programs, an event runs apart from others like it. */
const SUSPICIOUS = 3;
/** Further events of a key that fails are read again later. */
const MAX_STUCK = 1_000;

export class GroupCore<J extends CoreJob> {
  readonly #entries = new Map<string, Entry<J>>();
  /** Events of the same key, in their order. Only the first one runs. */
  readonly #lines = new Map<string, Entry<J>[]>();
  /** They can run now. Those that were given back go first. */
  readonly #returned = new Queue<Entry<J>>();
  readonly #ready = new Queue<Entry<J>>();
  /** Programs have ended with them several times. A member runs one of them at a time, so that it turns out which one it is. */
  readonly #suspects = new Queue<Entry<J>>();
  readonly #members = new Map<string, Member<J>>();
  /** Connected members that can take an event. The next one is first. */
  readonly #free = new Set<Member<J>>();
  /** Told by members before this keeper has found the event. */
  readonly #runningAt = new Map<string, Member<J>>();
  readonly #finished = new Set<string>();
  /** Members of the keeper before. */
  readonly #awaited: Set<string>;
  #decisions: GroupDecision<J>[] = [];
  #bytes = 0;

  constructor(awaited: Iterable<string> = []) {
    this.#awaited = new Set(awaited);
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

  /** Whether events of this key wait for one that fails. They must not take the places of all others. */
  isStuck(key: string | undefined): boolean {
    const line = key === undefined ? undefined : this.#lines.get(key);
    return line !== undefined && line.length >= MAX_STUCK && line[0]!.failures > 0;
  }

  /** Forgets what waits for an event that fails, except for the next ones. Returns whether there was anything. */
  forgetBehind(key: string): boolean {
    if (!this.isStuck(key)) return false;
    const forgotten = this.#lines.get(key)!.splice(MAX_STUCK);
    for (const { job } of forgotten) {
      this.#entries.delete(job.id);
      this.#bytes -= job.bytes;
    }
    return forgotten.length > 0;
  }

  get running(): number {
    let running = 0;
    for (const { running: own } of this.#members.values()) running += own.size;
    return running;
  }

  get awaited(): ReadonlySet<string> {
    return this.#awaited;
  }

  handle(event: GroupEvent<J>): readonly GroupDecision<J>[] {
    if (event.kind === "found") this.#found(event.job);
    else if (event.kind === "joined") this.#joined(event.member, event.running, event.finished);
    else if (event.kind === "lost" || event.kind === "leaving") this.#takesNoMore(event.member);
    else if (event.kind === "gone") this.#gone(event.member);
    else if (event.kind === "due") this.#due(event.id);
    else if (event.kind === "stored") this.#ended(event.id);
    else if (event.kind === "told") this.#told(event.isDone);
    else this.#answered(event);
    if (this.#awaited.size === 0) this.#handOut();
    const decisions = this.#decisions;
    this.#decisions = [];
    return decisions;
  }

  #found(job: J): void {
    if (this.#entries.has(job.id)) return;
    if (this.#finished.delete(job.id)) return void this.#decisions.push({ kind: "done", job });
    const entry: Entry<J> = { job, failures: 0, crashes: 0, isReady: false, member: undefined };
    this.#entries.set(job.id, entry);
    this.#bytes += job.bytes;
    const isFirst = this.#lineUp(entry);
    const member = this.#runningAt.get(job.id);
    this.#runningAt.delete(job.id);
    if (member !== undefined) this.#assign(entry, member);
    else if (isFirst) this.#line(this.#ready, entry);
  }

  /** Returns whether it is the first one of its key. */
  #lineUp(entry: Entry<J>): boolean {
    const { key } = entry.job;
    if (key === undefined) return true;
    const line = this.#lines.get(key);
    if (line === undefined) this.#lines.set(key, [entry]);
    else line.push(entry);
    return line === undefined;
  }

  #joined(given: CoreMember, running: readonly string[], finished: readonly string[]): void {
    this.#awaited.delete(given.id);
    const before = this.#members.get(given.id);
    const member: Member<J> = { ...given, running: new Set(), takesMore: true, suspect: undefined };
    this.#members.set(given.id, member);
    if (before !== undefined) this.#free.delete(before);
    for (const id of finished) this.#finish(id);
    for (const id of running) {
      const entry = this.#entries.get(id);
      if (entry === undefined) this.#runningAt.set(id, member);
      else if (entry.member === undefined || entry.member === before) this.#assign(entry, member);
    }
    // It never got the others.
    for (const entry of before?.running ?? []) if (entry.member === before) this.#giveBack(entry);
    this.#look(member);
  }

  /** What runs here goes on. */
  #told(isDone: (job: J) => boolean): void {
    for (const [id, { job, member }] of this.#entries) if (member === undefined && isDone(job)) this.#done(id);
  }

  #finish(id: string): void {
    if (this.#entries.has(id)) return void this.#done(id);
    this.#finished.add(id);
    if (this.#finished.size > MAX_TOLD) this.#finished.delete(this.#finished.values().next().value!);
  }

  #assign(entry: Entry<J>, member: Member<J>): void {
    entry.isReady = false;
    entry.member?.running.delete(entry);
    entry.member = member;
    member.running.add(entry);
  }

  /** Whether the member can take a further event. */
  #look(member: Member<J>): void {
    const isFree = member.takesMore && member.running.size < member.parallel;
    this.#free.delete(member);
    if (isFree && this.#members.get(member.id) === member) this.#free.add(member);
  }

  #takesNoMore(id: string): void {
    const member = this.#members.get(id);
    if (member === undefined) return;
    member.takesMore = false;
    this.#look(member);
  }

  #gone(id: string): void {
    this.#awaited.delete(id);
    const member = this.#members.get(id);
    if (member === undefined) return;
    this.#members.delete(id);
    this.#free.delete(member);
    for (const entry of [...member.running]) {
      // An event that ends each program that runs it must not go on for ever.
      if (entry === member.suspect) {
        this.#failed(entry, member, "the program ended while it ran this event");
        continue;
      }
      entry.crashes++;
      this.#giveBack(entry);
    }
    for (const [event, at] of this.#runningAt) if (at === member) this.#runningAt.delete(event);
  }

  /** It runs nowhere any more. */
  #giveBack(entry: Entry<J>): void {
    const { member } = entry;
    entry.member = undefined;
    if (this.#isFirst(entry)) this.#line(this.#returned, entry);
    if (member === undefined) return;
    member.running.delete(entry);
    this.#look(member);
  }

  #answered(event: Extract<GroupEvent<J>, { readonly kind: "done" | "back" | "failed" }>): void {
    const entry = this.#entries.get(event.id);
    const member = this.#members.get(event.member);
    // The keeper has not found it yet, or another member has it by now.
    if (entry === undefined && event.kind === "done") return void this.#finish(event.id);
    if (entry === undefined) return void this.#runningAt.delete(event.id);
    if (event.kind === "done") return void this.#done(event.id);
    if (member === undefined || entry.member !== member) return;
    if (event.kind === "back") return void this.#giveBack(entry);
    this.#failed(entry, member, event.error);
  }

  /** It stays where it is, so that the next event of its key waits. */
  #failed(entry: Entry<J>, member: Member<J>, error: string): void {
    const { job } = entry;
    member.running.delete(entry);
    this.#look(member);
    entry.member = undefined;
    const attempts = ++entry.failures;
    if (attempts > member.retries) this.#decisions.push({ kind: "set-aside", job, error, attempts });
    else this.#decisions.push({ kind: "pause", id: job.id, key: job.key, ms: pauseAfter(attempts) });
  }

  #due(id: string): void {
    const entry = this.#entries.get(id);
    if (entry !== undefined && entry.member === undefined) this.#giveBack(entry);
  }

  #isFirst(entry: Entry<J>): boolean {
    const { key } = entry.job;
    return key === undefined || this.#lines.get(key)?.[0] === entry;
  }

  #done(id: string): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    this.#decisions.push({ kind: "done", job: entry.job });
    this.#ended(id);
  }

  #ended(id: string): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    this.#entries.delete(id);
    this.#bytes -= entry.job.bytes;
    entry.isReady = false;
    const { member } = entry;
    if (member !== undefined) {
      member.running.delete(entry);
      this.#look(member);
    }
    this.#next(entry);
  }

  /** The next event of the same key may run. */
  #next(entry: Entry<J>): void {
    const { key } = entry.job;
    const line = key === undefined ? undefined : this.#lines.get(key);
    if (key === undefined || line === undefined) return;
    const isFirst = line[0] === entry;
    line.splice(line.indexOf(entry), 1);
    const [next] = line;
    if (next === undefined) this.#lines.delete(key);
    else if (isFirst && next.member === undefined) this.#line(this.#ready, next);
  }

  #line(queue: Queue<Entry<J>>, entry: Entry<J>): void {
    if (entry.isReady) return;
    entry.isReady = true;
    (entry.crashes >= SUSPICIOUS ? this.#suspects : queue).push(entry);
  }

  #handOut(): void {
    for (const queue of [this.#suspects, this.#returned, this.#ready]) {
      for (let entry = queue.first; entry !== undefined; entry = queue.first) {
        const isSuspect = queue === this.#suspects;
        const member = isSuspect ? this.#withoutSuspect() : this.#free.values().next().value;
        if (entry.isReady && member === undefined) break;
        queue.shift();
        // Others have ended meanwhile, or run where somebody had them already.
        if (!entry.isReady || member === undefined) continue;
        invariant(entry.member === undefined, "a job runs at one member at a time");
        if (isSuspect) member.suspect = entry;
        this.#assign(entry, member);
        this.#look(member);
        this.#decisions.push({
          kind: "run",
          member: member.id,
          job: entry.job,
          attempt: entry.failures + entry.crashes + 1,
        });
      }
    }
  }

  #withoutSuspect(): Member<J> | undefined {
    for (const member of this.#free)
      if (member.suspect === undefined || !member.running.has(member.suspect)) return member;
    return undefined;
  }
}

/** Arrays take long to shift, and sets keep the places of what was deleted. */
class Queue<T> {
  #items: T[] = [];
  #next = 0;

  get first(): T | undefined {
    return this.#items[this.#next];
  }

  push(item: T): void {
    this.#items.push(item);
  }

  shift(): void {
    this.#next++;
    if (this.#next < 1_000 || this.#next < this.#items.length / 2) return;
    this.#items = this.#items.slice(this.#next);
    this.#next = 0;
  }
}

const pauseAfter = (failures: number): number => Math.min(MAX_PAUSE_MS, FIRST_PAUSE_MS * 2 ** (failures - 1));
