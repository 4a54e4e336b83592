/**
 * Decides how many jobs a worker asks for beyond its `parallel` running jobs.
 *
 * To stay busy, a worker needs as many jobs on their way as it finishes in one round trip. It asks for twice that
 * number, so that its rate can grow, and so that a late message does not leave it idle. A prefetched job therefore waits
 * about one round trip at the worker. The rate is counted from recent jobs only, so the demand of a worker that turns
 * slow falls to zero by itself.
 *
 * A `GroupWorker` owns one `PrefetchDemand` for each stream. It remembers at most `WORK_LIMITS.parallel` times.
 */
import { type PrefetchRequest, type StampEcho, WORK_LIMITS } from "@meshwork/protocol";
import { Queue } from "./queue.js";

/** Below this round trip, the default of 16 slots already allows over 3,000 jobs a second. */
const NEAR_MS = 5;
/** If a job takes more than this many round trips, waiting for the next job costs less than a fifth of the time. */
const QUICK_ROUND_TRIPS = 4;
/**
 * The round trip is the smallest of its samples, because prefetched jobs delay each other on a slow connection. The
 * worker measures it anew after this time, in case the route has become longer.
 */
const MEASURE_AGAIN_MS = 30_000;

export class PrefetchDemand {
  /** The times at which quick jobs have recently succeeded. */
  readonly #finishedAtMs = new Queue<number>();
  #roundTripMs = 0;
  /** Only echoes of stamps from this time on are samples of the round trip. */
  #measuredSinceMs = 0;
  #hasSample = false;

  /** The round trip to the leader, or 0 before the first sample. */
  get roundTripMs(): number {
    return this.#roundTripMs;
  }

  /** Half of the time that a prefetched job has left when it arrives. The worker plans for no longer wait than this. */
  get #slackMs(): number {
    return (WORK_LIMITS.startWithinMs - this.#roundTripMs) / 2;
  }

  echoed({ stampMs, heldMs }: StampEcho, nowMs: number): void {
    if (stampMs < this.#measuredSinceMs) return;
    const sampleMs = nowMs - stampMs - heldMs;
    this.#roundTripMs = this.#hasSample ? Math.min(this.#roundTripMs, sampleMs) : sampleMs;
    if (!this.#hasSample) this.#measuredSinceMs = stampMs;
    this.#hasSample = true;
  }

  /** Records a job that has succeeded. Failed jobs do not count, so that a broken worker does not attract jobs. */
  finished(startedAtMs: number, nowMs: number): void {
    const quickMs = Math.min(QUICK_ROUND_TRIPS * this.#roundTripMs, this.#slackMs);
    if (this.#roundTripMs < NEAR_MS || nowMs - startedAtMs >= quickMs) return;
    this.#finishedAtMs.push(nowMs);
    if (this.#finishedAtMs.size > WORK_LIMITS.parallel) this.#finishedAtMs.shift();
  }

  /**
   * Asks for no jobs until the leader has answered a later request. The leader does that only when the worker has a
   * free slot, so no prefetched job delays the next sample.
   */
  restart(nowMs: number): void {
    this.#measuredSinceMs = Math.floor(nowMs) + 1;
    this.#hasSample = false;
  }

  /** Returns the request for a message that is sent now. */
  request(nowMs: number, lacksMemory: boolean): PrefetchRequest {
    if (this.#hasSample && nowMs - this.#measuredSinceMs > MEASURE_AGAIN_MS) this.restart(nowMs);
    const sinceMs = nowMs - this.#roundTripMs - Math.min(this.#roundTripMs, this.#slackMs);
    while ((this.#finishedAtMs.first ?? sinceMs) < sinceMs) this.#finishedAtMs.shift();
    return { stampMs: Math.floor(nowMs), jobs: this.#hasSample && !lacksMemory ? this.#finishedAtMs.size : 0 };
  }
}
