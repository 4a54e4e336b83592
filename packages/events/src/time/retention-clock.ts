/**
 * Tells retention how much time has passed, whatever the machine's clock does (docs/internals/topic-logs.md).
 *
 * 1. The node counts its running time with the monotonic clock, and stores the sum in the file `clock`.
 * 2. The node's trusted time advances with its running time. A jump of the machine's clock opens a gap between the two
 *    times, and so does a period in which the node was stopped. The node cannot tell these two causes apart.
 * 3. The trusted time takes over the part of a gap that has lasted through a probation of running time.
 * 4. Without the file, nothing vouches for the machine's clock. During its first probation, the node therefore counts
 *    only its running time. If its newest event is over a week old, the time since that event counts as a gap.
 * 5. If a keeper confirms the machine's clock, the trusted time catches up with the keeper's trusted time at once. A
 *    time that only one other machine shows passes no probation.
 *
 * `Clocks` owns this clock, and `Topics` closes it after the logs.
 */

import { backOffMs, MeshError } from "@meshwork/base";
import { SmallFile } from "@meshwork/log";
import type { EventsHost } from "../host.js";
import { numbersIn, readCache, writeCache } from "./cache-file.js";
import { isPlausible } from "./mesh-clock.js";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** The shortest probation. It gives an operator or a time server a day to correct the clock. */
const PROBATION_MS = DAY_MS;
/** A long gap is less likely to be true, so its probation lasts a thirtieth of it: twelve days for a year. */
const GAP_PER_PROBATION = 30;
/** Smaller gaps are ignored, because the two clocks are not read at the same instant. */
const TOLERANCE_MS = 1_000;
/** Some machines start with an old date until they reach a time server. That must not restart a probation each time. */
const SETTLING_MS = 600_000;
/** The node does not warn of a gap that its nightly stops or a weekend can explain. */
const WARNED_GAP_MS = 7 * DAY_MS;
/** Each write of the file costs an SD card several blocks. */
const FIRST_PAUSE_MS = 180_000;
/** A warning waits this long if a comparison of clocks, or a log with newer events, may still end the doubt. */
const OPENING_MS = 60_000;

/** A moment in the life of this node, from which `since` measures. */
export interface Moment {
  readonly ranMs: number;
  /** The latest time that the moment can have had. Undefined if the node has never seen a plausible time. */
  readonly wallMs: number | undefined;
}

/** What the comparison with other nodes says about this node's time. */
interface Agreement {
  /** Whether the node has compared its clock in an earlier run. */
  readonly isExpected: boolean;
  /** Whether two machines have shown the time. */
  readonly isProven: () => boolean;
  /** Whether the node uses a keeper's time instead of its machine's time. */
  readonly isFollowing: () => boolean;
}

const ALONE: Agreement = { isExpected: false, isProven: () => false, isFollowing: () => false };

export class RetentionClock {
  readonly #agreement: Agreement;
  readonly #host: Pick<EventsHost, "clock" | "report">;
  readonly #file: SmallFile;
  /** The running time, minus the monotonic time of this process. */
  readonly #baseMs: number;
  readonly #settledAtMs: number;
  /** The trusted time, minus the running time. */
  #offsetMs: number | undefined;
  /** The machine's clock has been at least `ms` away from the trusted time since the running time `sinceMs`. */
  #gap: { readonly ms: number; readonly sinceMs: number } | undefined;
  /** The gap at the first reading of this process. A later change of the gap is a jump of the machine's clock. */
  #startGapMs: number | undefined;
  /** Only without the file: the machine's time at the start, and the newest earlier timestamp in the logs. */
  #first: { readonly startMs: number; newestMs: number } | undefined;
  #isUsed = false;
  #wasProven = false;
  /**
   * The first write stores the trusted time at once. The pause between later writes doubles up to an hour, so that even
   * short runs that end in a crash count.
   */
  #store = { atMs: Number.POSITIVE_INFINITY, pauseMs: 0, writes: 0 };

  constructor(host: Pick<EventsHost, "clock" | "report" | "diskAt">, agreement: Agreement = ALONE) {
    this.#agreement = agreement;
    this.#host = host;
    this.#file = new SmallFile(host.diskAt(""), "retention-clock", "clock");
    const { ranMs = 0, offsetMs, gapMs, sinceMs = ranMs } = readCache(this.#file, numbersIn) ?? {};
    this.#baseMs = ranMs - host.clock.nowMs();
    this.#settledAtMs = host.clock.nowMs() + SETTLING_MS;
    this.#offsetMs = offsetMs;
    this.#gap = gapMs === undefined ? undefined : { ms: gapMs, sinceMs };
    this.#startGapMs = this.#read().gapMs;
    if (offsetMs === undefined && this.#offsetMs !== undefined)
      this.#first = { startMs: this.#offsetMs + ranMs, newestMs: 0 };
  }

  /** Call this with the time of the newest event of each log that opens. It applies rule 4. */
  witness(timeMs: number): void {
    const first = this.#first;
    if (first === undefined || this.#host.clock.nowMs() >= this.#settledAtMs) return;
    if (!isPlausible(timeMs) || timeMs <= first.newestMs || timeMs > first.startMs) return;
    const gapSince = (ms: number) => (ms > 0 && first.startMs - ms >= WARNED_GAP_MS ? first.startMs - ms : 0);
    const changeMs = gapSince(timeMs) - gapSince(first.newestMs);
    first.newestMs = timeMs;
    if (changeMs === 0) return;
    this.#offsetMs! -= changeMs;
    this.#startGapMs! += changeMs;
    if (this.#store.pauseMs > 0) this.#write();
  }

  /** Reads both clocks, and applies rule 3. `gapMs` is undefined while the machine's clock is not plausible. */
  #read(): { readonly ranMs: number; readonly trustedMs: number | undefined; readonly gapMs: number | undefined } {
    const { clock } = this.#host;
    const [ranMs, wallMs] = [this.#baseMs + clock.nowMs(), clock.wallMs()];
    if (!isPlausible(wallMs)) {
      return { ranMs, trustedMs: this.#offsetMs === undefined ? undefined : ranMs + this.#offsetMs, gapMs: undefined };
    }
    this.#offsetMs ??= wallMs - ranMs;
    const gapMs = wallMs - ranMs - this.#offsetMs;
    if (gapMs < -HOUR_MS && clock.nowMs() < this.#settledAtMs) return { ranMs, trustedMs: wallMs - gapMs, gapMs };
    const old = this.#gap !== undefined && this.#gap.ms * gapMs > 0 ? this.#gap : { ms: gapMs, sinceMs: ranMs };
    const gap = Math.abs(gapMs) < Math.abs(old.ms) ? { ms: gapMs, sinceMs: old.sinceMs } : old;
    const isHearsay = this.#agreement.isFollowing() && !this.#agreement.isProven();
    this.#gap = isHearsay || Math.abs(gapMs) < TOLERANCE_MS ? undefined : gap;
    if (this.#gap === undefined || ranMs - gap.sinceMs < probationOf(gap.ms))
      return { ranMs, trustedMs: ranMs + this.#offsetMs, gapMs };
    this.#believe(gap.ms);
    this.#gap = undefined;
    return this.#read();
  }

  #believe(gapMs: number): void {
    this.#offsetMs! += gapMs;
    if (this.#startGapMs !== undefined) this.#startGapMs -= gapMs;
  }

  /** The trusted time as other nodes may rely on it. It is 0 during this node's first probation. */
  get vouchedMs(): number {
    const { ranMs, trustedMs = 0 } = this.#read();
    return ranMs < PROBATION_MS ? 0 : Math.floor(trustedMs);
  }

  /** Applies rule 5 with the `vouchedMs` of a keeper. */
  catchUp(vouchedMs: number): void {
    const { trustedMs = vouchedMs, gapMs = 0 } = this.#read();
    const ms = Math.min(gapMs, vouchedMs - trustedMs);
    if (ms < TOLERANCE_MS) return;
    this.#believe(ms);
    this.#first = undefined;
  }

  now(): Moment {
    const { ranMs, trustedMs, gapMs = 0 } = this.#read();
    this.#isUsed = true;
    return { ranMs: Math.ceil(ranMs), wallMs: trustedMs && Math.ceil(trustedMs + Math.max(0, gapMs)) };
  }

  /** Returns the time that has certainly passed since the moment. */
  since({ ranMs, wallMs }: Moment): number {
    return Math.max(this.#read().ranMs - ranMs, wallMs === undefined ? 0 : this.sinceTime(wallMs));
  }

  /**
   * Returns the time that has passed since a timestamp. Rule 4 does not apply if `laterMs`, a second timestamp of the
   * same data, shows that the data was written after this node's first start.
   */
  sinceTime(timeMs: number, laterMs: number = timeMs): number {
    const { ranMs, trustedMs, gapMs = 0 } = this.#read();
    if (trustedMs === undefined || !isPlausible(timeMs)) return 0;
    const nowMs = trustedMs + Math.min(0, gapMs);
    const isVouched = ranMs >= PROBATION_MS || trustedMs - laterMs <= ranMs;
    return isVouched ? nowMs - timeMs : Math.min(nowMs - timeMs, ranMs);
  }

  /**
   * Returns the present time, to be compared with a deadline that was set at `setAtMs`. This is the machine's time,
   * unless the clock has since moved so far ahead that the node doubts it. Unlike retention, a deadline thus believes a
   * short stop at once.
   */
  timeFor(setAtMs: number): number {
    const { ranMs, trustedMs, gapMs } = this.#read();
    this.#isUsed = true;
    if (trustedMs === undefined || gapMs === undefined) return this.#host.clock.wallMs();
    // The clock has been set since. The age of the deadline is unknown, so the node's running time stands in for it.
    if (!isPlausible(setAtMs)) return setAtMs + ranMs;
    const isBeforeGap = gapMs >= WARNED_GAP_MS && setAtMs < trustedMs + gapMs / 2;
    return isBeforeGap ? trustedMs : this.#host.clock.wallMs();
  }

  /** Call this regularly while some topic has an age limit. It reports a problem while the machine's clock is in doubt. */
  watch(): void {
    this.#store.atMs = Math.min(this.#store.atMs, this.#host.clock.nowMs() + this.#store.pauseMs);
    if (this.#store.pauseMs === 0) this.tick();
    const isOpening = this.#host.clock.nowMs() < this.#settledAtMs - SETTLING_MS + OPENING_MS;
    if (!this.#isInDoubt() || (isOpening && (this.#first?.newestMs || this.#agreement.isExpected))) return;
    const { gapMs } = this.#read();
    const why =
      gapMs === undefined
        ? "this machine's clock has not been set"
        : `this machine's clock is ${textOfSpan(gapMs)} ${gapMs > 0 ? "ahead of" : "behind"} the time that the node has counted`;
    const next = gapMs !== undefined && gapMs > 0 ? textOfSpan(probationOf(gapMs)) : undefined;
    const summary = "the node doubts its clock, and deletes old events later";
    const detail =
      next === undefined ? why : `${why}; if the clock is right, retention catches up after ${next} of running`;
    this.#host.report({ kind: "clock-doubted", error: new MeshError("MESH_E_CLOCK", detail, { summary }) }, () =>
      this.#isInDoubt(),
    );
  }

  #isInDoubt(): boolean {
    const { gapMs } = this.#read();
    this.#startGapMs ??= gapMs;
    if (gapMs === undefined) return true;
    // A node that follows a keeper has the problem `clock-differs` instead.
    if (this.#agreement.isFollowing()) return false;
    const isProven = this.#agreement.isProven();
    if (!isProven && (gapMs <= -HOUR_MS || gapMs >= WARNED_GAP_MS)) return true;
    // The first agreement explains the gap. A later jump is doubted again, because both nodes may share one machine.
    if (isProven && !this.#wasProven) this.#startGapMs = gapMs;
    this.#wasProven ||= isProven;
    // A jump is over once the clock agrees with the trusted time again.
    if (Math.abs(gapMs) < HOUR_MS) this.#startGapMs = gapMs;
    return Math.abs(gapMs - this.#startGapMs!) >= HOUR_MS;
  }

  /** Call this every few seconds, so that the clock notices when a gap has closed. */
  tick(): void {
    this.#read();
    const { atMs, writes } = this.#store;
    if (this.#host.clock.nowMs() < atMs) return;
    const pauseMs = backOffMs(FIRST_PAUSE_MS, HOUR_MS, writes);
    this.#store = { atMs: Number.POSITIVE_INFINITY, pauseMs, writes: writes + 1 };
    this.#write();
  }

  close(): void {
    if (this.#isUsed) this.#write();
  }

  #write(): void {
    const { ranMs } = this.#read();
    writeCache(this.#file, { ranMs, offsetMs: this.#offsetMs, gapMs: this.#gap?.ms, sinceMs: this.#gap?.sinceMs });
  }
}

const probationOf = (gapMs: number): number => Math.max(PROBATION_MS, gapMs / GAP_PER_PROBATION);

function textOfSpan(signedMs: number): string {
  const ms = Math.abs(signedMs);
  return ms < 2 * DAY_MS ? `${Math.round(ms / HOUR_MS)} h` : `${Math.round(ms / DAY_MS)} days`;
}
