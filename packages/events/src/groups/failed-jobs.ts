/**
 * Remembers the recent failures of one worker, which reports them whenever it joins a leader. A result can be lost with
 * its connection or with its leader. Without the report, the job would then run too early, or although it has given up.
 *
 * A `GroupWorker` owns this object. It removes a job that runs again, and limits the number of jobs with `trim`.
 */
import { dropOldest } from "@meshwork/base";
import type { Clock } from "@meshwork/log";
import { type GroupResult, type JoinGroup, type PausingJob, WORK_LIMITS } from "@meshwork/protocol";

/**
 * A leader may have missed the failures of this long before its stream ended, or may not have passed them on to the
 * other keepers. The time includes the wait until a silent connection counts as lost.
 */
const UNSURE_MS = 60_000;
/** A failure without a retry left matters until all other workers have tried the job too, maybe under further leaders. */
const LAST_FAILURE_MS = 3_600_000;
/** The errors in one report share this many characters, so that the join message stays below 1 MiB. */
const ERROR_CHARS = 64 * 1024;

export class FailedJobs {
  readonly #clock: Clock;
  /** `atMs` is the end of the job's pause. */
  readonly #pausing = new Map<
    string,
    { readonly job: PausingJob; readonly error: string | undefined; readonly atMs: number }
  >();
  readonly #givenUp = new Map<string, { readonly result: GroupResult; readonly atMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  addPausing(job: PausingJob, error: string): void {
    this.#pausing.set(job.id, { job, error: job.isLast ? error : undefined, atMs: this.#clock.nowMs() + job.leftMs });
  }

  addGivenUp(result: GroupResult): void {
    this.#givenUp.set(result.id, { result, atMs: this.#clock.nowMs() });
  }

  delete(id: string): void {
    this.#pausing.delete(id);
    this.#givenUp.delete(id);
  }

  trim(): void {
    dropOldest(this.#pausing, WORK_LIMITS.finished);
    dropOldest(this.#givenUp, WORK_LIMITS.parallel);
  }

  /** Call this when a stream to a leader has ended. */
  forgetOld(): void {
    const nowMs = this.#clock.nowMs();
    for (const [id, { atMs }] of this.#givenUp) if (nowMs - atMs > UNSURE_MS) this.#givenUp.delete(id);
    for (const [id, { job, atMs }] of this.#pausing)
      if (nowMs - atMs > (job.isLast ? LAST_FAILURE_MS : UNSURE_MS)) this.#pausing.delete(id);
  }

  /** Also lists the jobs whose pauses are over, because the next leader may not know their counts of attempts. */
  report(): Pick<JoinGroup, "pausing" | "lastErrors" | "givenUp"> {
    this.trim();
    const pausing = [...this.#pausing.values()];
    const errors = pausing.flatMap(({ error }) => error ?? []);
    const [nowMs, chars] = [this.#clock.nowMs(), Math.floor(ERROR_CHARS / (this.#givenUp.size + errors.length))];
    const restOf = (atMs: number) => Math.max(0, Math.ceil(atMs - nowMs));
    return {
      pausing: pausing.map(({ job, atMs }) => ({ ...job, leftMs: restOf(atMs) })),
      lastErrors: errors.map((error) => error.slice(0, chars)),
      givenUp: [...this.#givenUp.values()].map(({ result }) => ({ ...result, error: result.error!.slice(0, chars) })),
    };
  }
}
