/**
 * Tracks whether this keeper has caught up (`isComplete`), which means that it has pulled from all other keepers since
 * it started or lost events. Until then, writers do not send it events that other keepers have confirmed
 * (`hold-back.ts`).
 *
 * - `adopt-deleted`: While a keeper catches up, it marks as deleted the events that the other keepers have deleted,
 *   unless its own retention limits are higher. Otherwise writers would bring these events back.
 * - `complete-when-stalled`: A keeper also considers itself caught up if its pulls have delivered nothing for
 *   `STALLED_MS`. The other keepers may be unreachable, and writers must then stop holding their events back.
 *
 * A replicator owns this object and ends it with `stop`. The object holds one listener for each push stream. Until this
 * keeper has caught up, it also holds the last answer of each other keeper.
 */
import { LazyMap, LazySet } from "@meshwork/base";
import { type Batch, type Clock, type Log, Position } from "@meshwork/log";
import type { TopicLimits } from "@meshwork/protocol";
import type { Keeper } from "./core-types.js";
import type { Invariant } from "./invariants.js";
import { deletedForAll, type KeeperAnswer } from "./limits.js";
import { ReturningEvents } from "./returning-events.js";

/**
 * If a keeper's pulls have not finished, but have delivered no events for this long, the keeper stops waiting and
 * considers itself caught up. The time is long enough for the mesh to declare an unreachable keeper dead.
 */
const STALLED_MS = 20_000;
/**
 * Before a new keeper answers a writer's push, it waits up to this long for the other keepers to say which events they
 * have deleted. Healthy keepers answer far sooner.
 */
const ADOPTION_MS = 5_000;
/**
 * A keeper cannot tell that it has caught up with all other keepers until its directory of members is complete. While
 * writers wait for the catch-up, the keeper checks the directory at this interval. It has to poll, because the
 * directory does not announce that it is complete.
 */
const CHECK_MS = 250;

export interface CatchUpOptions {
  readonly log: Log;
  /** The prefix of this node's id that identifies it as a writer in positions. */
  readonly self: string;
  readonly keeps: boolean;
  readonly clock: Clock;
  readonly mayFindKeepers: () => boolean;
  readonly limits?: (() => TopicLimits | undefined) | undefined;
  /** Called when the log has marked events as deleted because other keepers have deleted them. */
  readonly onAdopted: () => void;
  readonly omit?: Invariant | undefined;
}

export class CatchUp {
  readonly #options: CatchUpOptions;
  readonly #returning: ReturningEvents;
  /** Maps each current keeper to whether a pull from it has ended without an error. */
  #isPulled = new Map<string, boolean>();
  /**
   * Maps each other keeper to its last answer to a pull. The answer says which events that keeper holds and which it
   * has deleted. An answer stays here after its sender has left, because this keeper may still have to apply the
   * sender's deletions to the local log.
   */
  readonly #answers = new LazyMap<string, KeeperAnswer>();
  /** Whether other keepers have reported deletions that this log has not applied yet. */
  #mustAdopt = false;
  #isAdopting = false;
  /** A keeper is new if it had no events of other writers when it started. */
  #isNew: boolean;
  /**
   * The time at which this keeper's catch-up last made progress. Progress means that a pull brought events or that
   * another keeper appeared. `isComplete` uses this time to detect a stall, and sets it to the current time if it is
   * undefined.
   */
  #progressAtMs: number | undefined;
  /**
   * Counts how often `beginAgain` has restarted the catch-up. A pull that began before the last restart does not prove
   * that this keeper has caught up.
   */
  #round = 0;
  readonly #listeners = new LazySet<() => void>();
  #cancelCheck: (() => void) | undefined;
  #isStopped = false;

  constructor(options: CatchUpOptions) {
    this.#options = options;
    this.#returning = new ReturningEvents(options.log);
    this.#isNew = [...options.log.seen.writers].every((writer) => writer === options.self);
  }

  get isComplete(): boolean {
    const { keeps, clock, omit } = this.#options;
    if (!keeps || this.#isStopped || (this.#hasPulledAll && !this.#mustAdopt && !this.#isAdopting)) return true;
    this.#progressAtMs ??= clock.nowMs();
    return clock.nowMs() - this.#progressAtMs >= STALLED_MS && omit !== "complete-when-stalled";
  }

  get #hasPulledAll(): boolean {
    return !this.#options.mayFindKeepers() && [...this.#isPulled.values()].every(Boolean);
  }

  get #haveAllAnswered(): boolean {
    const hasAnswered = ([id, isPulled]: [string, boolean]) => isPulled || this.#answers.has(id);
    return !this.#options.mayFindKeepers() && [...this.#isPulled].every(hasAnswered);
  }

  keepersAre(keepers: readonly Keeper[]): void {
    if (!this.#options.keeps) return;
    if (keepers.some(({ id }) => !this.#isPulled.has(id))) this.#progressAtMs = this.#options.clock.nowMs();
    this.#isPulled = new Map(keepers.map(({ id }) => [id, this.#isPulled.get(id) ?? false]));
    this.#check();
  }

  /**
   * Restarts the catch-up. Call this when the log has lost events or has a new retention limit, and then pull from all
   * keepers.
   */
  beginAgain(): void {
    this.#round++;
    for (const id of this.#isPulled.keys()) this.#isPulled.set(id, false);
    this.#progressAtMs = undefined;
  }

  /**
   * Call this when a pull from `keeper` begins. Returns the callbacks through which the pull reports the keeper's
   * answer, the stored batches, and its end.
   */
  beginPull(keeper: string) {
    const round = this.#round;
    const step = (record: () => void) => {
      if (this.#isPulled.get(keeper) !== false) return;
      record();
      this.#check();
    };
    return {
      onAnswer: (answer: KeeperAnswer): void =>
        step(() => {
          this.#answers.set(keeper, answer);
          this.#mustAdopt = true;
          if (this.#options.limits?.()?.compacts === false) this.#returning.add(answer);
        }),
      onStored: (batches: readonly Batch[]): void =>
        step(() => {
          if (batches.length > 0) this.#progressAtMs = this.#options.clock.nowMs();
        }),
      onEnd: (): void => step(() => this.#isPulled.set(keeper, round === this.#round)),
    };
  }

  /**
   * Calls `listener` once, when this keeper has caught up with the other keepers. Returns a function that cancels the
   * call.
   */
  whenComplete(listener: () => void): () => void {
    return this.#when(() => this.isComplete, listener);
  }

  /**
   * Before a new keeper with retention limits answers a push, it must learn which events the other keepers have
   * deleted. Otherwise a writer that runs an earlier version of meshwork would see that this keeper lacks those events,
   * and push them again. Returns a promise that resolves when the keeper may answer, or undefined if it may answer at
   * once.
   */
  beforePush(): Promise<void> | undefined {
    const { limits, clock } = this.#options;
    const knows = () => this.isComplete || (this.#haveAllAnswered && !this.#mustAdopt && !this.#isAdopting);
    if (!this.#isNew || limits?.()?.compacts !== false || knows()) return undefined;
    const untilMs = clock.nowMs() + ADOPTION_MS;
    return new Promise((resolve) => this.#when(() => knows() || clock.nowMs() >= untilMs, resolve));
  }

  /**
   * Returns the batches to store, leaving out those that are too old for this keeper's retention limits. Pushed batches
   * are checked against the limits on age and size. Pulled batches are checked only against the size limit, because the
   * keeper that sent them does not consider them expired.
   */
  wantedOf(
    batches: readonly Batch[],
    way: "pushed" | "pulled" = "pushed",
  ): readonly Batch[] | Promise<readonly Batch[]> {
    const { limits, omit } = this.#options;
    if (limits === undefined || omit === "adopt-deleted") return batches;
    const withoutAge = () => limits() && { ...limits()!, maxAgeMs: undefined };
    return this.#returning.withoutOld(batches, way === "pushed" ? limits : withoutAge);
  }

  #when(isMet: () => boolean, then: () => void): () => void {
    const cancel = () => {
      this.#listeners.delete(listener);
      this.#schedule();
    };
    const listener = () => {
      if (!isMet()) return;
      cancel();
      then();
    };
    this.#listeners.add(listener);
    this.#schedule();
    return cancel;
  }

  #schedule(): void {
    if (this.#listeners.size > 0 && !this.#isStopped)
      this.#cancelCheck ??= this.#options.clock.after(CHECK_MS, () => {
        this.#cancelCheck = undefined;
        this.#check();
      });
    else {
      this.#cancelCheck?.();
      this.#cancelCheck = undefined;
    }
  }

  #check(): void {
    if (this.#mustAdopt && !this.#isAdopting && !this.#isStopped) this.#adopt();
    if (this.#hasPulledAll && !this.#mustAdopt && !this.#isAdopting) {
      this.#answers.clear();
      this.#isNew &&= this.#isPulled.size === 0;
    }
    for (const listener of [...this.#listeners]) listener();
    this.#schedule();
  }

  #adopt(): void {
    const { log, limits, onAdopted, omit } = this.#options;
    const own = omit === "adopt-deleted" ? undefined : limits?.();
    // This keeper marks events as deleted if other keepers have deleted them. It first waits until all keepers have
    // answered, because one of them may still hold the events. If the topic is compacted, this keeper also waits until
    // its pulls have finished, so that it has the newer events that replaced the deleted events.
    if (!(own?.compacts ? this.#hasPulledAll : this.#haveAllAnswered)) return;
    this.#mustAdopt = false;
    const hasNewerValues = ({ held }: KeeperAnswer) => !own?.compacts || log.seen.contains(held);
    const answers = [...this.#answers.values()].map((answer) =>
      hasNewerValues(answer) ? answer : { ...answer, limits: undefined },
    );
    const deleted = deletedForAll(own, answers);
    if (log.seen.contains(deleted)) return;
    this.#isAdopting = true;
    const givenUp = new Position();
    for (const { seen, held } of answers) givenUp.merge(seen.without(held));
    log.retention.forgo(deleted, { reason: "given up", events: deleted, givenUp }).then(
      () => {
        this.#isAdopting = false;
        onAdopted();
        this.#check();
      },
      () => {
        // The log could not mark the events as deleted: the disk may be full, or the topic's folder may not exist yet.
        // The next call of `#check` tries again.
        this.#isAdopting = false;
        this.#mustAdopt = true;
      },
    );
  }

  stop(): void {
    this.#isStopped = true;
    this.#check();
  }
}
