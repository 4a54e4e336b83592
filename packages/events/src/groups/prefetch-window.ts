/**
 * The leader's view of a worker that prefetches: which jobs the worker holds, and whether it wants more.
 *
 * The worker starts its jobs in the order in which they were sent. So the first `parallel` unanswered jobs are running,
 * and the later jobs are waiting. A job stays in the window until this worker answers it, even if the job has been done
 * elsewhere meanwhile, because it still occupies the worker.
 *
 * A `WorkerSession` owns the window, which holds at most `WORK_LIMITS.parallel` ids of prefetched and running jobs.
 */
import type { Clock } from "@meshwork/log";
import { type PrefetchRequest, type StampEcho, WORK_LIMITS } from "@meshwork/protocol";

/**
 * A request to prefetch is valid for this long. A busy worker renews it with each result, and a worker that is idle,
 * hung or dead must not get a pile of jobs because it was fast before.
 */
const REQUEST_MS = 100;

export class PrefetchWindow {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #parallel: number;
  readonly #maxBytes: number;
  /** Maps the id of each unanswered job to its size. A job that was sent for a free slot has the size 0. */
  readonly #jobs = new Map<string, number>();
  #bytes = 0;
  #request: PrefetchRequest | undefined;
  #requestedAtMs = 0;

  constructor(clock: Pick<Clock, "nowMs">, parallel: number, maxBytes: number) {
    this.#clock = clock;
    this.#parallel = parallel;
    this.#maxBytes = Math.min(maxBytes, WORK_LIMITS.prefetchBytes);
  }

  get size(): number {
    return this.#jobs.size;
  }

  /** Whether the worker wants another job. The last job can exceed the limit of bytes. */
  get hasRoom(): boolean {
    const most = Math.min(this.#parallel + (this.#request?.jobs ?? 0), WORK_LIMITS.parallel);
    return this.size < most && this.#bytes < this.#maxBytes && this.#clock.nowMs() - this.#requestedAtMs < REQUEST_MS;
  }

  /** The time on this node's clock until which the worker may start prefetched jobs. Undefined if it has none. */
  get startsUntilMs(): number | undefined {
    return this.#bytes > 0 ? this.#requestedAtMs + WORK_LIMITS.startWithinMs : undefined;
  }

  request(request: PrefetchRequest): void {
    this.#request = request;
    this.#requestedAtMs = this.#clock.nowMs();
  }

  /** Returns the echo for a message that is sent now. */
  echo(): StampEcho | undefined {
    if (this.#request === undefined) return undefined;
    return { stampMs: this.#request.stampMs, heldMs: Math.round(this.#clock.nowMs() - this.#requestedAtMs) };
  }

  add(id: string, bytes: number): void {
    if (this.#jobs.has(id)) return;
    this.#jobs.set(id, bytes);
    this.#bytes += bytes;
  }

  /** Returns whether the window held the job. */
  delete(id: string): boolean {
    this.#bytes -= this.#jobs.get(id) ?? 0;
    return this.#jobs.delete(id);
  }

  /** Returns the ids of the jobs that had no free slot when the worker sent its last results. */
  waiting(): readonly string[] {
    return [...this.#jobs.keys()].slice(this.#parallel);
  }
}
