/**
 * Appends the events of this node's programs to the log. Before an append, it makes sure that the event numbers continue
 * those that the keepers have, that the keepers accept this node's events, and that the log has space. After an append,
 * it waits for the keepers' confirmations (`copies.ts`).
 *
 * A keeper never deletes events because another keeper has them. Two keepers could otherwise both delete them.
 *
 * Each replicator owns one instance. Its waits and timers belong to the replicator, and end when the replicator stops.
 */

import { invariant, MeshError } from "@meshwork/base";
import {
  type Appended,
  type Batch,
  countIn,
  type EventName,
  Incarnations,
  type PackedEvents,
  Position,
  type Series,
  writerOf,
} from "@meshwork/log";
import { askKeeper } from "./ask-keeper.js";
import { addStored, Copies, type CopyGroup, endWait, type WantedCopies } from "./copies.js";
import type { KeeperHas } from "./core-types.js";
import type { Replication, ReplicatorOptions } from "./replication.js";

/** Before its first append, a node waits up to this long to learn whether a keeper has earlier events of this node. */
const RESUME_WAIT_MS = 1_000;
/**
 * Both numbers are fractions of `maxOwnBytes`, the size limit of a writer's own log. When the log grows beyond
 * `TRIMMED_SHARE`, the writer begins to delete events that a keeper holds, so that appends need not wait for space.
 * Beyond `FULL_SHARE`, the writer also deletes events that a keeper has received but no longer holds.
 */
const TRIMMED_SHARE = 0.8;
const FULL_SHARE = 0.9;

export interface AppendHooks {
  /**
   * Called when the event is on the local disk. From then on, the event will reach the keepers sooner or later, even if
   * the append times out while it waits for `copies` confirmations.
   */
  readonly onStored?: ((name: EventName) => void) | undefined;
  /** If true, no keeper gets the event before it is on the local disk. */
  readonly staysUntilStored?: boolean | undefined;
}

export interface Appending extends WantedCopies {
  readonly hooks?: AppendHooks | undefined;
  readonly series?: Series | undefined;
}

export class Appender {
  /** The error that was passed to `Replicator.stop`, if any. Pending appends fail with this error. */
  stoppedBy: MeshError | undefined;
  readonly #replicator: Replication;
  readonly #options: ReplicatorOptions;
  /**
   * Queues the trims, which delete old log files to free space. Trims run one at a time, because two concurrent trims
   * could delete the file that is in use.
   */
  #trimming: Promise<void> = Promise.resolve();
  /**
   * Before its first append, this node asks the keepers which of its events they already have. This promise resolves
   * when that query has ended. Undefined until an append starts the query.
   */
  #resuming: Promise<void> | undefined;
  /** The keeper's answer to that query. */
  keptAtStart: Position | undefined;
  #askingAgain: Promise<void> | undefined;
  /** True until the keepers were asked, if the log has opened with keys in the future. Their times may have moved on. */
  #hasOldTimes: boolean;
  readonly #copies = new Copies();
  /** The number of appends that are waiting in `#prepare` for a keeper's answer or for free space. */
  #preparing = 0;
  /** Resolves when each of these appends has been passed to the log or has failed. A later append waits for that. */
  #prepared: Promise<void> = Promise.resolve();

  constructor(replicator: Replication) {
    this.#replicator = replicator;
    this.#options = replicator.options;
    this.#hasOldTimes = this.#options.log.changeTimes?.isAhead === true;
    this.#options.log.onTake = () => this.#copies.seal();
  }

  get #isResumed(): boolean {
    return this.#options.log.hasWritten && !this.#hasOldTimes;
  }

  /** The error with which all keepers refuse this node's events, if they do. */
  get #refusal(): MeshError | undefined {
    return this.#replicator.refusals.ofAll("push", this.#replicator.keepers);
  }

  /** Resolves when the event is on the local disk and `copies` keepers have confirmed it. */
  append(
    events: Uint8Array | PackedEvents,
    copies: number,
    timeoutMs: number,
    hooks?: AppendHooks,
  ): Promise<EventName> {
    return new Promise((resolve, reject) => {
      this.add(events, { copies, timeoutMs, hooks }, (error, incarnation, n) => {
        if (error === undefined) resolve({ incarnation, n });
        else reject(error);
      });
    });
  }

  /**
   * Like `append`, but with a callback instead of a promise. A callback is cheaper, and programs append hundreds of
   * thousands of events a second. `done` receives the incarnation and the number of the last event. If the events are
   * on the local disk but too few keepers have confirmed them, `done` receives an error as well. After every other
   * error, the event number is 0.
   */
  add(events: Uint8Array | PackedEvents, how: Appending, done: Appended): void {
    const { log, keeps, maxOwnBytes } = this.#options;
    const hasSpace = keeps || log.bytes <= TRIMMED_SHARE * maxOwnBytes;
    const isRefused = !keeps && this.#refusal !== undefined;
    // Store the events at once only if no earlier append is still waiting in `#prepare`, because events must stay in
    // order.
    if (this.#isResumed && hasSpace && !isRefused && this.#preparing === 0) return void this.#store(events, how, done);
    this.#preparing++;
    const earlier = this.#prepared;
    const endWaiting = this.#options.onWaiting?.(events);
    const ended = this.#prepare(how.timeoutMs)
      .then(() => earlier)
      .then(
        () => {
          this.#preparing--;
          endWaiting?.();
          this.#store(events, how, done);
        },
        (error) => {
          this.#preparing--;
          done(error, "", 0);
        },
      );
    this.#prepared = earlier.then(() => ended);
  }

  /**
   * Passes the events to `send` as signed batches, and stores them only after `send` has resolved (`Log.appendAfter`).
   * Like any append, it first checks that this node may write and has space.
   */
  async appendAfter(
    events: readonly Uint8Array[],
    timeoutMs: number,
    send: (batches: readonly Batch[]) => Promise<void>,
  ): Promise<EventName> {
    await this.#prepare(timeoutMs);
    const { log, stamps } = this.#options;
    await stamps?.settled();
    const endSending = stamps?.beginSending();
    return log.appendAfter(events, send).finally(endSending);
  }

  /** Begins the query that precedes the first append, and resolves when it has ended. */
  resume(): Promise<void> {
    this.#resuming ??= this.#resumeNumbering();
    return this.#resuming;
  }

  /** Rejects if no event can be appended now. */
  async #prepare(timeoutMs: number): Promise<void> {
    const { keeps } = this.#options;
    if (!this.#isResumed) {
      await this.resume();
    } else if (this.#askingAgain !== undefined || (!keeps && this.#refusal)) {
      this.#askingAgain ??= this.#askAgain();
      await this.#askingAgain;
    }
    if (this.stoppedBy !== undefined) throw this.stoppedBy;
    if (keeps) return;
    const refusal = this.#refusal;
    // Before its first write, a node asks the keepers which of its events they already have. `#resuming` caches that
    // query. If all keepers refuse this node's pushes, clear `#resuming`. The next append then repeats the query, and
    // the answers show whether the keepers still refuse.
    if (refusal !== undefined) this.#resuming = undefined;
    if (refusal !== undefined) throw refusal;
    await this.#makeSpace(timeoutMs);
  }

  #store(events: Uint8Array | PackedEvents, how: Appending, done: Appended): void {
    const { copies, hooks, series } = how;
    const { log, clock } = this.#options;
    // Fast path: most events come this way, and each further allocation per event would be measurable.
    if (copies === 0 && hooks === undefined) return void log.add(events, false, done, series);
    // Begin to wait for copies before the write, so that the confirmation request is sent together with the event. The
    // write's callback would be too late for that, because the event is pushed before the callback runs.
    const group = copies === 0 ? undefined : this.#copies.of(how, clock.nowMs(), (begun) => this.#awaitCopies(begun));
    // Count the events now, so that the callbacks below need not refer to `events`. A reference would keep the events
    // in memory until their copies are confirmed.
    const count = countIn(events);
    const onWritten: Appended = (error, incarnation, n) => {
      if (error === undefined) hooks?.onStored?.({ incarnation, n });
      if (group === undefined) return done(error, incarnation, n);
      group.unnamed--;
      if (error !== undefined) done(error, incarnation, n);
      else {
        const name = { incarnation, n };
        const end = (isMet: boolean) =>
          done(isMet ? undefined : this.#missingCopiesError(name, copies), incarnation, n);
        addStored(group, name, n - count + 1, end);
      }
      if (group.unnamed > 0) return;
      if (group.names !== undefined) return this.#replicator.handle({ kind: "named", wait: group.wait });
      // The appends in `group` share one wait for the keepers' confirmations. All these appends have failed, so cancel
      // the wait. Also call `seal`, so that no later append joins the cancelled wait. The start of a disk write
      // normally triggers `seal`, but no write starts if the log refuses an event as too large.
      this.#copies.seal();
      this.#replicator.giveUp(group.wait);
    };
    log.add(events, hooks?.staysUntilStored === true, onWritten, series);
  }

  #awaitCopies(group: CopyGroup): void {
    void this.#replicator.wait(group.wait).then(({ isMet }) => endWait(group, isMet));
  }

  #missingCopiesError(name: EventName, copies: number): MeshError {
    if (this.stoppedBy !== undefined) return this.stoppedBy;
    const refusal = this.#refusal;
    if (refusal !== undefined) {
      const why = `${refusal.detail}; event ${name.n} of ${this.#options.name} stays on this disk, and arrives if that changes`;
      return new MeshError(refusal.code, why);
    }
    const why = `event ${name.n} of ${this.#options.name} is on this disk and at ${this.#copiesOf(name)} of ${copies} keepers; it still arrives, so do not append it again`;
    return new MeshError("MESH_E_TIMEOUT", why);
  }

  /**
   * Asks a keeper for this node's last event, so that the numbers of new events continue from there. This is needed if
   * the node has lost its disk, for example in a container without a volume.
   */
  async #resumeNumbering(): Promise<void> {
    const { log, clock, mayFindKeepers } = this.#options;
    const untilMs = clock.nowMs() + RESUME_WAIT_MS;
    const not = new Set<string>();
    const isOver = () => clock.nowMs() >= untilMs || this.#isResumed;
    const end = new AbortController();
    const cancel = this.#replicator.deadlines.after(RESUME_WAIT_MS, () => end.abort());
    while (!isOver() && (mayFindKeepers() || this.#replicator.keepers.some(({ id }) => !not.has(id)))) {
      const { keeper } = await this.#replicator.wait({ kind: "keeper", having: new Position(), not, untilMs });
      if (keeper === undefined) break;
      not.add(keeper);
      // If this keeper does not answer or refuses, try the next keeper.
      const kept = await this.#ask(keeper, end.signal);
      if (kept === undefined) continue;
      this.keptAtStart = kept;
      if (!log.hasWritten || !this.#hasOldTimes) log.own.goOnAfter(kept);
      break;
    }
    this.#hasOldTimes = false;
    cancel();
  }

  /**
   * Asks the keepers whether they still refuse this node's events. The node has to ask, because a keeper does not
   * announce that its access rules have changed.
   */
  async #askAgain(): Promise<void> {
    await this.#askAll();
    this.#askingAgain = undefined;
  }

  async #askAll(): Promise<(Position | undefined)[]> {
    const end = new AbortController();
    const cancel = this.#replicator.deadlines.after(RESUME_WAIT_MS, () => end.abort());
    const answers = await Promise.all(this.#replicator.keepers.map(({ id }) => this.#ask(id, end.signal)));
    cancel();
    return answers;
  }

  /** Resolves with true if a keeper that answers soon has newer events of this node than the log, as after a restore. */
  async isBehindKeepers(): Promise<boolean> {
    const { log, id, clock, mayFindKeepers } = this.#options;
    const untilMs = clock.nowMs() + RESUME_WAIT_MS;
    if (mayFindKeepers())
      await this.#replicator.wait({ kind: "keeper", having: new Position(), not: new Set(), untilMs });
    const writer = writerOf(id);
    const ends = (await this.#askAll()).flatMap((kept) => kept?.endsOf(writer) ?? []);
    // A keeper can have events that are still on their way to this disk.
    await log.flush();
    return ends.some(({ incarnation, n }) => log.seen.missing(writer, incarnation, n, n).length > 0);
  }

  /**
   * Resolves with true when `copies` keepers have confirmed the events that this node has stored so far. Resolves with
   * false after the timeout, or when the signal aborts. A keeper stores a writer's events in order, so the wait names
   * only the last one.
   */
  async confirmStored({ copies, timeoutMs }: WantedCopies, signal: AbortSignal): Promise<boolean> {
    const { log, id, clock } = this.#options;
    const untilMs = clock.nowMs() + timeoutMs;
    const waits = log
      .heldOf(writerOf(id))
      .endsOf(writerOf(id))
      .map(({ incarnation, n }) => {
        const names = { incarnation, first: n, n };
        return this.#replicator.wait({ kind: "copies", count: copies, of: () => names, untilMs }, signal);
      });
    this.#replicator.sendNow();
    return (await Promise.all(waits)).every(({ isMet }) => isMet);
  }

  /** Asks a keeper which events of this node it has, and records whether it refuses this node's events. */
  async #ask(keeper: string, signal: AbortSignal): Promise<Position | undefined> {
    const asking = { signal, incarnations: new Incarnations() };
    const { has, error } = await askKeeper(this.#replicator, keeper, "own events", asking);
    if (has !== undefined || !signal.aborted) this.#replicator.refusals.record("push", keeper, error);
    return has?.seen;
  }

  #copiesOf({ incarnation, n }: EventName): number {
    const writer = writerOf(this.#options.id);
    return this.#replicator.keepers.filter(
      ({ id }) => this.#replicator.toldBy(id)?.missing(writer, incarnation, n, n).length === 0,
    ).length;
  }

  /**
   * Frees space in this node's log by deleting events that a keeper has already stored. Throws MESH_E_TOPIC_FULL if the
   * log stays too large because the remaining events have not reached a keeper.
   */
  async #makeSpace(timeoutMs: number): Promise<void> {
    const { log, name, maxOwnBytes, lastSeen, clock } = this.#options;
    if (log.bytes <= TRIMMED_SHARE * maxOwnBytes) return;
    this.#replicator.handle({ kind: "full" });
    if (log.bytes <= maxOwnBytes) return;
    await this.#replicator.wait({ kind: "space", untilMs: clock.nowMs() + timeoutMs });
    if (this.stoppedBy !== undefined) throw this.stoppedBy;
    if (log.bytes <= maxOwnBytes) return;
    const names = lastSeen();
    const seen = names.length === 0 ? "none was seen" : `last seen: ${names.slice(0, 5).join(", ")}`;
    throw new MeshError("MESH_E_TOPIC_FULL", `${log.bytes} bytes of ${name} wait for a keeper; ${seen}`);
  }

  /** Deletes old log files whose events the keeper has. */
  trim(kept: KeeperHas): void {
    invariant(!this.#options.keeps, "a keeper does not delete events because another keeper has them");
    this.#trimming = this.#trimming.then(() => this.#trim(kept));
  }

  async #trim({ held, seen }: KeeperHas): Promise<void> {
    const { log, maxOwnBytes } = this.#options;
    try {
      await log.retention.trim(TRIMMED_SHARE * maxOwnBytes, held);
      if (log.bytes > FULL_SHARE * maxOwnBytes) await log.retention.trim(FULL_SHARE * maxOwnBytes, seen);
    } catch {
      // Ignore a failure to delete old events, because a later append tries again.
    }
    this.#replicator.handle({ kind: "trimmed", isEnough: log.bytes <= FULL_SHARE * maxOwnBytes });
  }
}
