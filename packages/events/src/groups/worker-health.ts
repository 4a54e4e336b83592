/**
 * Tells a bad job from a broken worker. A failure alone does not show which of the two is to blame, so the group
 * compares workers:
 *
 * 1. A worker is broken if other workers have finished `BROKEN_AFTER` jobs that it has failed, and it has finished no
 *    job since. In an outage all workers fail, so no worker counts as broken. One success ends the state.
 * 2. A job is bad if `WITNESSES` workers have failed it, and have each finished a later job.
 *
 * Times are given in steps, with which `GroupCore` numbers its hand-outs. `GroupCore` owns one `WorkerHealth` for each
 * worker, and one `Trials` for each job that has failed.
 */
import { backOffMs } from "@meshwork/base";

const BROKEN_AFTER = 3;
/** One witness is not enough, because a worker may lack something that only some jobs need, such as a font. */
const WITNESSES = 2;
/** After each failure, a broken worker gets no job for a time that doubles from the first value to the second. */
const FIRST_REST_MS = 1_000;
const MAX_REST_MS = 10_000;

export class WorkerHealth {
  /** The step at which the worker first joined this leader. */
  readonly joinStep: number;
  /** The latest step at which the worker got a job that it has then finished. */
  successStep = -1;
  isResting = false;
  #blames = 0;
  #rests = 0;

  constructor(joinStep: number) {
    this.joinStep = joinStep;
  }

  get isBroken(): boolean {
    return this.#blames >= BROKEN_AFTER;
  }

  succeeded(startStep: number): void {
    this.successStep = Math.max(this.successStep, startStep);
    this.isResting = false;
    this.#blames = 0;
    this.#rests = 0;
  }

  /** Records that another worker has finished a job that this worker failed at `step`. */
  blame(step: number): void {
    if (this.successStep <= step) this.#blames++;
  }

  /** Begins a rest, and returns its length. */
  rest(): number {
    this.isResting = true;
    return backOffMs(FIRST_REST_MS, MAX_REST_MS, this.#rests++);
  }
}

interface Trial {
  readonly worker: string;
  readonly health: WorkerHealth;
  /** The step of the worker's last failure of the job. */
  readonly step: number;
}

/** Remembers which workers have failed one job. */
export class Trials {
  #failed: readonly Trial[] = [];
  /** Set once the job has used up its retries. It holds the job's last error, and the step of the first such error. */
  exhausted: { readonly error: string; readonly step: number } | undefined;
  /** The tick at which the job's last pause has ended. */
  dueTick = 0;

  get failed(): readonly Trial[] {
    return this.#failed;
  }

  get isBadJob(): boolean {
    return this.#failed.filter(({ health, step }) => health.successStep > step).length >= WITNESSES;
  }

  add(worker: string, health: WorkerHealth, step: number): void {
    this.#failed = this.#failed.filter((each) => each.health !== health).concat({ worker, health, step });
  }

  /**
   * Whether this worker should be asked for a second opinion. Workers that join after the job has used up its retries
   * do not count. Otherwise a bad job would never end among HTTP programs that connect anew for each job.
   */
  wants(health: WorkerHealth): boolean {
    if (health.isBroken || health.joinStep > (this.exhausted?.step ?? Number.POSITIVE_INFINITY)) return false;
    return !this.#failed.some((each) => each.health === health);
  }
}
