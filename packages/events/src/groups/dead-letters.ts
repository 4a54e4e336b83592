/**
 * Stores a group's dead letters, so that each failed job is counted once.
 *
 * A dead letter and the group's position are stored in different topics, and a crash can come between the two writes.
 * The group's record therefore lists the letters that its position reflects. Any other letter is "unexpected": it comes
 * from a leader that has crashed, or from the other side of a network split.
 *
 * 1. The job of an unexpected letter counts as ended, so it neither runs nor fails again.
 * 2. If an unexpected letter is one of several open letters of an event, all but the newest count as dealt with.
 *
 * A `GroupLeader` owns this object. It remembers the events of the last `MAX_UNEXPECTED` unexpected letters.
 */
import { setNewest } from "@meshwork/base";
import type { Position } from "@meshwork/log";
import { isLaterChange } from "@meshwork/protocol";
import type { HostClock } from "../host.js";
import type { GroupSource, GroupState, LeaderJob, Letter } from "./source.js";

const MAX_UNEXPECTED = 100_000;
/** An unexpected letter enters the record only after this time, within which the leader reads and ends its job. */
const SETTLE_MS = 30_000;

export interface DeadLettersOptions {
  readonly clock: HostClock;
  readonly source: Pick<GroupSource, "deadLetter" | "letters" | "storedLetters">;
  readonly state: Pick<GroupState, "again" | "letters">;
  readonly signal: AbortSignal;
}

export class DeadLetters {
  readonly #options: DeadLettersOptions;
  /** The letters that this leader has checked. */
  readonly #checked: Position;
  /** The letters that the group's position reflects. */
  #reflected: Position;
  #unexpectedAtMs = Number.NEGATIVE_INFINITY;
  /** The ids of the events that have unexpected letters. */
  readonly #ended = new Map<string, true>();
  /** The ids of the letters that this leader has written, and has not checked yet. */
  readonly #own = new Set<string>();
  /** The ids of the events whose letters are being written or copied now. */
  readonly #storing = new Set<string>();
  #isChecking = false;

  constructor(options: DeadLettersOptions) {
    this.#options = options;
    this.#reflected = options.state.letters.copy();
    this.#checked = options.state.letters.copy();
  }

  /** The position for the group's record. */
  get reflected(): Position {
    if (!this.#isChecking && this.#options.clock.nowMs() - this.#unexpectedAtMs > SETTLE_MS)
      this.#reflected = this.#checked.copy();
    return this.#reflected;
  }

  /** Whether another leader has dead-lettered this job. */
  has({ id, isAgain }: LeaderJob): boolean {
    return this.#ended.size > 0 && !isAgain && this.#ended.has(id);
  }

  /** Resolves with the id of the new letter, or with undefined if another leader has stored one. */
  async store(job: LeaderJob, error: string, attempts: number): Promise<string | undefined> {
    const { source, signal } = this.#options;
    if (this.has(job)) return undefined;
    this.#storing.add(job.id);
    const id = await source.deadLetter(job, error, attempts, signal).finally(() => this.#storing.delete(job.id));
    this.#own.add(id);
    return id;
  }

  /** Looks for unexpected letters, and resolves with whether it has found any. Call this regularly. */
  async check(): Promise<boolean> {
    const { source, state, signal, clock } = this.#options;
    if (this.#isChecking) return false;
    this.#isChecking = true;
    try {
      const stored = await source.storedLetters();
      if (this.#checked.contains(stored)) return false;
      const newest = new Map<string, Letter | undefined>();
      let hasAll = true;
      for await (const letter of source.letters(this.#checked, signal)) {
        // The position does not reflect such a letter yet, so the next check has to read it again.
        if (this.#storing.has(letter.eventId ?? "")) {
          hasAll = false;
          continue;
        }
        letter.addTo(this.#checked);
        if (this.#own.delete(letter.id) || letter.eventId === undefined || letter.isIn(state.again)) continue;
        setNewest(this.#ended, letter.eventId, true, MAX_UNEXPECTED);
        setNewest(newest, letter.eventId, undefined, MAX_UNEXPECTED);
      }
      if (hasAll) this.#checked.merge(stored);
      if (newest.size === 0) return false;
      await this.#settleCopies(newest);
      this.#unexpectedAtMs = clock.nowMs();
      return true;
    } finally {
      this.#isChecking = false;
    }
  }

  /** `newest` has a key for each event that may have several open letters. */
  async #settleCopies(newest: Map<string, Letter | undefined>): Promise<void> {
    const { source, state, signal } = this.#options;
    for await (const letter of source.letters(state.again, signal)) {
      const { eventId = "" } = letter;
      if (!newest.has(eventId)) continue;
      const known = newest.get(eventId);
      const [older, newer] = known !== undefined && isLaterChange(known, letter) ? [letter, known] : [known, letter];
      older?.addTo(state.again);
      newest.set(eventId, newer);
    }
  }
}
