/**
 * Applies a keeper's limits to its log: it deletes the oldest events, or compacts old values of keys away.
 *
 * Owner: a Replica. Bound: one deletion at a time.
 */
import type { Clock, Log } from "@meshwork/log";
import type { TopicLimits } from "@meshwork/protocol";
import type { KeepLimits } from "../../api/types.js";

export const DAY_MS = 86_400_000;
/** Each check for expired events reads the oldest file of the log. */
const EXPIRE_EVERY_MS = 3_600_000;

/** A rule with less than a day is checked more often, so that its events do not stay much longer than it says. */
export const expireEveryMs = (ruleDays = Number.POSITIVE_INFINITY): number =>
  Math.min(EXPIRE_EVERY_MS, (ruleDays * DAY_MS) / 8);

/** Returns the days that apply. The days of `keep` can only narrow those of a signed rule. */
function daysOf({ days, compact }: KeepLimits, ruleDays: number | undefined): number | undefined {
  // A compacting keeper without `days` of its own keeps no old values at all.
  if (compact && days === undefined) return 0;
  return ruleDays === undefined ? days : Math.min(ruleDays, days ?? ruleDays);
}

/** Returns the limits in the form in which keepers compare them, or undefined if the keeper deletes nothing. */
export function topicLimitsOf(limits: KeepLimits, ruleDays: number | undefined): TopicLimits | undefined {
  const whole = (value: number | undefined) => value && Math.min(Math.ceil(value), Number.MAX_SAFE_INTEGER);
  const days = daysOf(limits, ruleDays);
  const compacts = limits.compact === true;
  const maxBytes = compacts ? undefined : whole(limits.bytes);
  if (days === undefined && maxBytes === undefined) return undefined;
  return { maxAgeMs: whole(days && days * DAY_MS), maxBytes, compacts };
}

export interface RetentionOptions {
  readonly log: Log;
  readonly limits: KeepLimits;
  /** Returns the days of the signed rule that applies now. `limits.days` can only narrow them. */
  readonly ruleDays?: () => number | undefined;
  /** Returns the part of `limits.bytes` that this log may fill, because a topic shares them with its companions. */
  readonly partOf?: (bytes: number) => number;
  readonly fileBytes: number;
  readonly clock: Clock;
  /** Called when new events fill the limit `bytes` within a day, so that no event is kept for longer. */
  readonly onShortHistory: () => void;
}

export class Retention {
  readonly #options: RetentionOptions;
  /** Counts what the limit `bytes` has deleted within a day. */
  #trimmed = { sinceMs: Number.NEGATIVE_INFINITY, bytes: 0 };
  #expiredAtMs = Number.NEGATIVE_INFINITY;
  /** The days that the last check for expired events has applied. */
  #expiredDays: number | undefined;
  #compactedBytes: number;
  #running: Promise<void> | undefined;

  constructor(options: RetentionOptions) {
    this.#options = options;
    this.#compactedBytes = options.log.compactedBytes;
  }

  /** Call this when the log has grown. An idle log needs no deletion, because ages count from its newest event. */
  apply(): void {
    if (this.#running !== undefined) return;
    const { log, limits, clock } = this.#options;
    const { bytes: all, compact } = limits;
    const bytes = all === undefined ? Number.POSITIVE_INFINITY : (this.#options.partOf?.(all) ?? all);
    const ruleDays = this.#options.ruleDays?.();
    const days = daysOf(limits, ruleDays);
    if (compact) return void this.#compact(days);
    const isLate = clock.nowMs() - this.#expiredAtMs >= expireEveryMs(ruleDays);
    const isDue = days !== undefined && (isLate || days !== this.#expiredDays);
    if (log.bytes <= bytes && !isDue) return;
    this.#run(async () => {
      const before = log.bytes;
      if ((await log.trim(bytes)) > 0) this.#countTrimmed(before - log.bytes, bytes);
      if (!isDue) return;
      this.#expiredAtMs = clock.nowMs();
      this.#expiredDays = days;
      await log.expire(days * DAY_MS);
    });
  }

  /** A deletion that fails is tried again after a later event. */
  #run(work: () => Promise<void>): void {
    this.#running = work()
      .catch(() => {})
      .finally(() => {
        this.#running = undefined;
      });
  }

  /**
   * A compaction reads the whole log. It therefore waits until the log has at least two files, and twice the size that
   * the last compaction left. It deletes only events that are older than `days`.
   */
  #compact(days = 0): void {
    const { log, fileBytes } = this.#options;
    const isDue = () => log.bytes >= 2 * Math.max(fileBytes, this.#compactedBytes);
    if (!isDue()) return;
    this.#run(async () => {
      // Many events can arrive during a compaction, and no later event may come to start the next one.
      while (isDue()) {
        // If this compaction fails, the next one waits until the log has doubled.
        this.#compactedBytes = log.bytes;
        this.#compactedBytes = await log.compact(days * DAY_MS);
      }
    });
  }

  /** If a day's deletions add up to the limit, no event in the log is older than a day. */
  #countTrimmed(deletedBytes: number, limitBytes: number): void {
    const nowMs = this.#options.clock.nowMs();
    if (nowMs - this.#trimmed.sinceMs >= DAY_MS) this.#trimmed = { sinceMs: nowMs, bytes: 0 };
    this.#trimmed.bytes += Math.max(0, deletedBytes);
    if (this.#trimmed.bytes >= limitBytes) this.#options.onShortHistory();
  }

  /** Resolves when the running deletion has ended. */
  async idle(): Promise<void> {
    await this.#running;
  }
}
