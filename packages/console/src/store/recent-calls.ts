/**
 * Stores the newest calls between two services, for the alert rules. The rules examine single calls instead of a
 * failure rate per minute. That rate would be meaningless for a rare operation, and would stay high for a minute after
 * the failures have stopped. Each pair of a calling and a called service has one list of at most 100 calls.
 */
export interface RecentCall {
  /** When the call ended, by the console's clock. */
  readonly atMs: number;
  /** The duration is 0 for a byte stream, so that a long-lived stream does not count as slow. */
  readonly durationMs: number;
  readonly isFailed: boolean;
  /** The node that handled the call, if the spans name it. */
  readonly node: string | null;
  /** The node that made the call, if the spans name it. */
  readonly caller?: string | null;
  /** `<trace id>/<span id>` */
  readonly key: string;
}

const MOST = 100;
const KEPT_MS = 300_000;

export class RecentCalls {
  /** The calls in order of arrival. */
  readonly #calls: RecentCall[] = [];

  add(call: RecentCall): void {
    this.#calls.push(call);
    if (this.#calls.length > MOST) this.#calls.shift();
  }

  since(fromMs: number): readonly RecentCall[] {
    return this.#calls.filter(({ atMs }) => atMs > fromMs);
  }

  /**
   * Merges the lists in `edges`, and returns the newest 100 calls, oldest first. Calls that ended before `fromMs` or
   * more than five minutes ago are left out.
   */
  static newestOf(edges: readonly RecentCalls[], nowMs: number, fromMs: number): readonly RecentCall[] {
    const calls = edges.flatMap((edge) => edge.since(Math.max(fromMs, nowMs - KEPT_MS)));
    return calls.sort((a, b) => a.atMs - b.atMs).slice(-MOST);
  }
}

/** Computes percentiles over the durations of the newest calls from one caller to one callee. */
export class RecentDurations {
  readonly #most: number;
  readonly #newest: number[] = [];
  #next = 0;
  #percentiles: { readonly p50Ms: number; readonly p95Ms: number; readonly p99Ms: number } | undefined;

  constructor(most: number) {
    this.#most = most;
  }

  get isEmpty(): boolean {
    return this.#newest.length === 0;
  }

  add(durationMs: number): void {
    this.#newest[this.#next] = durationMs;
    this.#next = (this.#next + 1) % this.#most;
    this.#percentiles = undefined;
  }

  percentiles() {
    if (this.#percentiles === undefined) {
      const sorted = [...this.#newest].sort((a, b) => a - b);
      const at = (share: number) => sorted[Math.ceil(share * sorted.length) - 1] ?? 0;
      this.#percentiles = { p50Ms: at(0.5), p95Ms: at(0.95), p99Ms: at(0.99) };
    }
    return this.#percentiles;
  }
}

const SLOT_MS = 5_000;
const SLOTS = 12;
const MINUTE_MS = 60_000;
/** The shortest time over which a rate is computed. A rate over less time would be unreliable. */
const MIN_SPAN_MS = 10_000;

export function slotOf(nowMs: number): number {
  return Math.floor(nowMs / SLOT_MS);
}

/**
 * Counts the calls of the last minute in 13 slots of 5 s, including the current slot. Each `RateWindow` counts the
 * calls from one service to another.
 */
export class RateWindow {
  readonly #counts = new Array<number>(SLOTS + 1).fill(0);
  #slot: number;

  constructor(nowMs: number) {
    this.#slot = slotOf(nowMs);
  }

  add(nowMs: number): void {
    this.#moveTo(nowMs);
    const at = this.#slot % this.#counts.length;
    this.#counts[at] = (this.#counts[at] ?? 0) + 1;
  }

  /** Returns null if counting began less than ten seconds ago. */
  perMinute(nowMs: number, countingSinceMs: number): number | null {
    this.#moveTo(nowMs);
    // Calls are counted in time slots of 5 s. The rate covers twelve whole slots and the elapsed part of the current
    // slot.
    const windowMs = Math.min(nowMs - (this.#slot - SLOTS) * SLOT_MS, nowMs - countingSinceMs);
    if (windowMs < MIN_SPAN_MS) return null;
    const calls = this.#counts.reduce((sum, count) => sum + count, 0);
    return (calls * MINUTE_MS) / windowMs;
  }

  /** Advances to the time slot of `nowMs`, and resets the counts of the slots that are now more than a minute old. */
  #moveTo(nowMs: number): void {
    const slot = slotOf(nowMs);
    const steps = Math.min(slot - this.#slot, this.#counts.length);
    for (let step = 1; step <= steps; step += 1) this.#counts[(this.#slot + step) % this.#counts.length] = 0;
    if (steps > 0) this.#slot = slot;
  }
}
