/**
 * Holds the failures that joining workers have reported, until the leader can count them. A handler that blocks its
 * leader's process makes every leader miss its failure, so without these reports the job would never use up its retries.
 *
 * `GroupCore` owns this object. It holds the reports of at most `WORK_LIMITS.finished` jobs.
 */
import { setNewest } from "@meshwork/base";
import { type PausingJob, WORK_LIMITS } from "@meshwork/protocol";
import type { CoreJob, Entry, Worker } from "./core-types.js";
import { hashOfKey } from "./unread-jobs.js";
import { Trials } from "./worker-health.js";

type FailedJob = PausingJob & { readonly error?: string | undefined };

interface Report {
  readonly latest: FailedJob;
  /** The workers that have failed the job when it had no retry left. */
  readonly workers: readonly string[];
}

export class ReportedFailures<J extends CoreJob> {
  /** A key includes the hash of the dead letter, because each `retry` gives a job all its retries again. */
  readonly #reports = new Map<string, Report>();
  readonly #workers: ReadonlyMap<string, Worker<J>>;

  constructor(workers: ReadonlyMap<string, Worker<J>>) {
    this.#workers = workers;
  }

  get ids(): string[] {
    return Array.from(this.#reports.values(), ({ latest }) => latest.id);
  }

  addAll(worker: string, jobs: readonly PausingJob[], lastErrors: readonly string[]): void {
    let next = 0;
    for (const job of jobs) this.#add(worker, job.isLast ? { ...job, error: lastErrors[next++] } : job);
  }

  #add(worker: string, job: FailedJob): void {
    if (job.failures === undefined) return;
    const key = `${job.id} ${job.letterHash ?? 0}`;
    const known = this.#reports.get(key);
    const workers = known?.workers.filter((id) => id !== worker && this.#workers.has(id)) ?? [];
    if (job.isLast) workers.push(worker);
    const latest = known !== undefined && known.latest.attempt > job.attempt ? known.latest : job;
    setNewest(this.#reports, key, { latest, workers }, WORK_LIMITS.finished);
  }

  /** Adds the reported failures to the job's counts and trials. Returns the latest report, unless nothing was new. */
  countFor(entry: Entry<J>, step: number): PausingJob | undefined {
    if (this.#reports.size === 0) return undefined;
    const key = `${entry.job.id} ${hashOfKey(entry.job.letterId)}`;
    const report = this.#reports.get(key);
    if (report === undefined) return undefined;
    this.#reports.delete(key);
    const { attempt, failures = 0, crashes = 0, error } = report.latest;
    let isNew = failures > entry.failures;
    // This also corrects a crash that the earlier leader has counted in advance.
    if (isNew) Object.assign(entry, { failures, crashes, deferrals: Math.max(0, attempt - failures - crashes) });
    for (const id of report.workers) {
      const health = this.#workers.get(id)?.health;
      if (error === undefined || health === undefined) continue;
      entry.trials ??= new Trials();
      if (!isNew && entry.trials.failed.some((trial) => trial.health === health)) continue;
      entry.trials.add(id, health, step);
      entry.trials.exhausted = { error, step: entry.trials.exhausted?.step ?? step };
      isNew = true;
    }
    return isNew ? report.latest : undefined;
  }
}
