/**
 * Decides whether a writer holds its events back from a keeper that is still pulling from other keepers. A writer's
 * uplink may be metered, and the links between keepers rarely are.
 *
 * The writer needs no memory of earlier confirmations, because it compares the answers of the keepers. It holds back
 * its new events together with the confirmed ones, so that the keeper stores them in order. The other keepers get the
 * new events as usual.
 *
 * - `hold-back-confirmed`: A writer pushes nothing to an incomplete keeper that lacks events which another keeper has
 *   confirmed. If no other keeper answers, the writer waits only for `ANSWERS_MS`.
 * - `release-when-needed`: The writer pushes nevertheless if a program has waited for `AWAITED_MS`.
 *
 * A leaf has no answers to compare, so it holds its events back from every incomplete keeper.
 *
 * Owner: a TopicCore, which has one for each keeper and drops it when that keeper leaves or restarts.
 */
import type { Position } from "@meshwork/log";

/** A writer that has just started or reconnected has the answers of all reachable keepers after this time. */
const ANSWERS_MS = 5_000;
/** Most keepers are complete within this time, and then a waiting program costs no upload. */
const AWAITED_MS = 3_000;

/** What a writer knows of one of the other keepers. */
export interface OtherKeeper {
  /** The writer's events that the keeper has last reported as seen. Undefined if it has not answered yet. */
  readonly confirmed: Position | undefined;
  /** Whether the keeper has answered since its last failure. */
  readonly isAnswering: boolean;
  readonly isComplete: boolean;
}

/** A program's wait for confirmations. */
export interface Need {
  readonly sinceMs: number;
  readonly untilMs: number;
  /** How many keepers have to confirm. */
  readonly keepers: number;
}

export class HoldBack {
  /** Whether the writer pushes nothing to the keeper now. */
  isHolding = false;
  /** The time of the keeper's first answer on the open push lane. Undefined unless the keeper is incomplete. */
  #sinceMs: number | undefined;
  /** Once the writer pushes for good, it goes on even if another keeper confirms an event sooner. */
  #isReleased = false;

  get isIncomplete(): boolean {
    return this.#sinceMs !== undefined;
  }

  /** Whether `decide` can change anything. */
  get isActive(): boolean {
    return this.isHolding || (this.isIncomplete && !this.#isReleased);
  }

  /** Records an answer on the push lane. `hasLost` means that the keeper lacks events which it has reported before. */
  answered(isCatchingUp: boolean, hasLost: boolean, nowMs: number): void {
    this.#sinceMs = isCatchingUp ? (this.#sinceMs ?? nowMs) : undefined;
    this.#isReleased = !isCatchingUp || (this.#isReleased && !hasLost);
  }

  /** Call this when the push lane has ended. The first answer on the next lane decides anew. */
  ended(): void {
    this.#sinceMs = undefined;
    this.isHolding = false;
  }

  /** Sets `isHolding`. `seen` is what the keeper has. Returns the time at which the result may change by itself. */
  decide(seen: Position, others: readonly OtherKeeper[], needs: readonly Need[], nowMs: number): number {
    const ahead = others.filter(({ confirmed }) => confirmed === undefined || !seen.contains(confirmed));
    const overdue = needs.filter((need) => nowMs >= dueAtMs(need));
    const complete = others.filter(({ isComplete }) => isComplete).length;
    // A wait that the other keepers can meet releases the events only while it lasts.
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

  /** Like `decide`, for a leaf. Waits count from the keeper's answer, so the leaf has time to turn to another keeper. */
  decideForLeaf(needs: readonly Need[], isClosing: boolean, nowMs: number): number {
    const dueOf = (need: Need) => (isClosing ? dueAtMs(need) : Math.max(need.sinceMs, this.#sinceMs ?? 0) + AWAITED_MS);
    const untilMs = needs.reduce((earliest, need) => Math.min(earliest, dueOf(need)), Number.POSITIVE_INFINITY);
    this.#isReleased ||= nowMs >= untilMs;
    this.isHolding = this.isIncomplete && !this.#isReleased;
    return this.isHolding ? untilMs : Number.POSITIVE_INFINITY;
  }
}

/** The push gets at least half of the time that the program waits. */
const dueAtMs = ({ sinceMs, untilMs }: Need): number => sinceMs + Math.min(AWAITED_MS, (untilMs - sinceMs) / 2);
