/**
 * Decides whether a writer holds its events back from a keeper that is still pulling from other keepers. A writer's
 * uplink may be metered, so it is cheaper for that keeper to get the events from the other keepers.
 *
 * The writer needs no memory of earlier confirmations, because it compares the answers of the keepers. It holds back
 * its new events together with the confirmed ones, so that the keeper stores them in order. The other keepers get the
 * new events as usual.
 *
 * - `hold-back-confirmed`: A writer pushes nothing to a keeper that is catching up and lacks events which another
 *   keeper has confirmed. If no other keeper answers, the writer waits only for `ANSWERS_MS`.
 * - `release-when-needed`: The writer pushes nevertheless if a program has waited for `AWAITED_MS`.
 *
 * A leaf normally uses only one keeper, and thus has no answers to compare. It holds its events back from every keeper
 * that is catching up.
 *
 * `TopicCore` owns one instance for each keeper, and drops it when that keeper leaves or restarts.
 */
import type { Position } from "@meshwork/log";

/** The time within which all reachable keepers are expected to answer a writer that has just started or reconnected. */
const ANSWERS_MS = 5_000;
/**
 * A writer normally does not push to a keeper that is still catching up, because that keeper can pull the events from
 * other keepers. When a program has waited this long for a confirmation, the writer pushes anyway. Most keepers catch
 * up sooner, so the writer rarely has to upload its history.
 */
const AWAITED_MS = 3_000;

/**
 * While one keeper is catching up, a writer may hold back its events from that keeper. This type describes one of the
 * other keepers, whose state the writer needs for that decision.
 */
export interface OtherKeeper {
  /** The writer's events that the keeper has last reported as seen. Undefined if it has not answered yet. */
  readonly confirmed: Position | undefined;
  /** Whether the keeper has answered since its last failure. */
  readonly isAnswering: boolean;
  readonly isComplete: boolean;
}

/**
 * Stands for the keepers that a writer has yet to find, because its list of members is incomplete. Such a keeper may
 * have the writer's history, so it counts like a known keeper that has not answered.
 */
export const UNKNOWN_KEEPER: OtherKeeper = { confirmed: undefined, isAnswering: false, isComplete: false };

/** A program's wait for confirmations. */
export interface Need {
  readonly sinceMs: number;
  readonly untilMs: number;
  /** How many keepers have to confirm. */
  readonly keepers: number;
}

export class HoldBack {
  /** Whether the writer is currently holding back its events from this keeper. */
  isHolding = false;
  /**
   * The time of the keeper's first answer on the stream through which this writer now pushes to it. The field is set
   * only while that keeper is still catching up with other keepers.
   */
  #sinceMs: number | undefined;
  /**
   * True once the writer has decided to push to this keeper. The writer then keeps pushing, even if this keeper falls
   * behind another keeper again.
   */
  #isReleased = false;

  get isIncomplete(): boolean {
    return this.#sinceMs !== undefined;
  }

  /**
   * Whether the writer is holding back events from this keeper, or may begin to. If not, there is no need to call
   * `decide`.
   */
  get isActive(): boolean {
    return this.isHolding || (this.isIncomplete && !this.#isReleased);
  }

  /**
   * Records the keeper's answer on the stream through which the writer pushes its events. `hasLost` means that the
   * keeper now lacks events that it reported having earlier.
   */
  answered(isCatchingUp: boolean, hasLost: boolean, nowMs: number): void {
    this.#sinceMs = isCatchingUp ? (this.#sinceMs ?? nowMs) : undefined;
    this.#isReleased = !isCatchingUp || (this.#isReleased && !hasLost);
  }

  /**
   * Call this when the push stream has ended. The keeper's first answer on the next stream decides anew whether events
   * are held back.
   */
  ended(): void {
    this.#sinceMs = undefined;
    this.isHolding = false;
  }

  /**
   * Decides whether to hold events back from this keeper, and stores the result in `isHolding`. `seen` lists the
   * keeper's events. Returns the time at which `decide` has to be called again.
   */
  decide(seen: Position, others: readonly OtherKeeper[], needs: readonly Need[], nowMs: number): number {
    const ahead = others.filter(({ confirmed }) => confirmed === undefined || !seen.contains(confirmed));
    const overdue = needs.filter((need) => nowMs >= dueAtMs(need));
    const complete = others.filter(({ isComplete }) => isComplete).length;
    // The writer stops holding back its events from this keeper for good in two cases:
    // - The keeper has nothing left to pull, because no other keeper has more of this writer's events.
    // - A program has waited too long for confirmations, and needs more copies than there are keepers that have caught
    //   up.
    //
    // A program may also wait too long although enough keepers have caught up. The writer then pushes to this keeper
    // too, but only while that program waits.
    this.#isReleased ||= (others.length > 0 && ahead.length === 0) || overdue.some(({ keepers }) => keepers > complete);
    const untilMs =
      this.#sinceMs === undefined || this.#isReleased || overdue.length > 0
        ? Number.NEGATIVE_INFINITY
        : ahead.some(({ isAnswering }) => isAnswering)
          ? Number.POSITIVE_INFINITY
          : this.#sinceMs + ANSWERS_MS;
    this.isHolding = nowMs < untilMs;
    if (!this.isHolding) return Number.POSITIVE_INFINITY;
    return needs.reduce((earliest, need) => Math.min(earliest, dueAtMs(need)), untilMs);
  }

  /**
   * Decides whether a leaf holds its events back from a keeper that is still catching up. Returns the time at which to
   * decide again.
   *
   * The leaf pushes anyway once a program has waited `AWAITED_MS` for a confirmation. Only the time since the keeper's
   * first answer counts, so that the leaf has a chance to switch to another keeper. If the leaf is closing, the time
   * before that answer counts too.
   */
  decideForLeaf(needs: readonly Need[], isClosing: boolean, nowMs: number): number {
    const dueOf = (need: Need) => (isClosing ? dueAtMs(need) : Math.max(need.sinceMs, this.#sinceMs ?? 0) + AWAITED_MS);
    const untilMs = needs.reduce((earliest, need) => Math.min(earliest, dueOf(need)), Number.POSITIVE_INFINITY);
    this.#isReleased ||= nowMs >= untilMs;
    this.isHolding = this.isIncomplete && !this.#isReleased;
    return this.isHolding ? untilMs : Number.POSITIVE_INFINITY;
  }
}

/**
 * Returns the time at which the writer must stop holding back its events, because a program has waited too long for a
 * confirmation. At least half of the program's timeout is then left for the push.
 */
const dueAtMs = ({ sinceMs, untilMs }: Need): number => sinceMs + Math.min(AWAITED_MS, (untilMs - sinceMs) / 2);
