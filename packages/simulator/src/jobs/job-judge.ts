/** Watches each attempt of the scenario `jobs`, and compares it with the promises of docs/reference/guarantees.md. */
import type { VirtualMesh, VirtualNode } from "@meshwork/events/testing";
import { keyMatcher } from "@meshwork/protocol";
import { Cases } from "../excuses.js";
import { type AttemptCase, JOB_ONCE, JOB_ORDER, LETTER_TRIED, ONE_JOB_OF_KEY } from "./excuses.js";

/**
 * Says what a healthy worker does with a job. It finishes a good job. It asks once for a later attempt at a deferred
 * job, and fails a flaky job once. It always fails a bad job, and gives a hopeless job up.
 */
export type Nature = "good" | "deferred" | "flaky" | "bad" | "hopeless";

export interface Job {
  readonly serial: number;
  readonly key: string | undefined;
  readonly nature: Nature;
  readonly delayMs: number | undefined;
  readonly attempts: Attempt[];
  isDone: boolean;
}

export interface Worker {
  readonly node: VirtualNode;
  readonly key: string | undefined;
  readonly isBroken: boolean;
  readonly joinedAtMs: number;
}

export interface Attempt {
  readonly worker: Worker;
  readonly fromMs: number;
  /** Undefined while the attempt runs. */
  outcome?: "done" | "failed" | "given-up";
  /** The job must not start again before this time. */
  pausesUntilMs?: number;
  /** Whether the job had a retry left. Otherwise it may become a dead letter during its pause. */
  hasRetry?: boolean;
}

/** A keeper is cut off, or its process ends. */
interface Fault {
  readonly kind: "cut" | "ended";
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Within this time, the news of a worker or of a result reaches the disks of all running keepers. */
const SPREAD_MS = 1_500;

const hasLeft = ({ node }: Worker): boolean => node.isClosing || !node.life.isAlive;
const isRunning = ({ outcome, worker }: Attempt): boolean => outcome === undefined && !hasLeft(worker);

/** Whether the fault was going on before all keepers could have the outcome of the attempt. */
const isExposed = ({ fromMs, outcome }: Attempt, fault: Fault): boolean =>
  fault.untilMs >= fromMs && (outcome === undefined || fault.fromMs < fromMs + SPREAD_MS);

export class JobJudge {
  readonly findings: string[] = [];
  readonly cases = new Cases();
  readonly #mesh: VirtualMesh;
  readonly #faults: Fault[] = [];
  readonly #lastOfKey = new Map<string, Job>();
  readonly #attemptOfKey = new Map<string, Attempt>();
  /** After an operator's `retry`, jobs run out of order and without pauses. */
  isRetrying = false;

  constructor(mesh: VirtualMesh) {
    this.#mesh = mesh;
  }

  find(verdict: string, { serial, nature, key }: Job, detail: string): void {
    this.findings.push(`${verdict}: the ${nature} job ${serial} with the key ${key} ${detail}`);
  }

  /** `forMs` includes the time that the mesh needs to recover. */
  addFault(kind: Fault["kind"], forMs: number): void {
    const fromMs = this.#mesh.clock.nowMs();
    this.#faults.push({ kind, fromMs, untilMs: fromMs + forMs });
  }

  begin(job: Job, worker: Worker, lateMs: number | undefined): Attempt {
    const fromMs = this.#mesh.clock.nowMs();
    const before = job.attempts.at(-1);
    const where = `at ${worker.node.name}`;
    if (worker.key !== undefined && !keyMatcher(worker.key)(job.key))
      this.find("filter/foreign-key", job, `runs ${where}`);
    if (job.delayMs !== undefined && !this.isRetrying && !(lateMs! >= 0))
      this.find("early/delay", job, `runs ${-lateMs!} ms early`);
    if (before !== undefined && !this.isRetrying) this.#judgeRepeat(job, before, where);
    this.#judgeOrder(job);
    const attempt: Attempt = { worker, fromMs };
    if (job.key !== undefined) this.#judgeOverlap(job, job.key, attempt);
    job.attempts.push(attempt);
    return attempt;
  }

  #judgeRepeat(job: Job, before: Attempt, where: string): void {
    const earlyMs = (before.pausesUntilMs ?? 0) - this.#mesh.clock.nowMs();
    const isRepeated = before.outcome === "done" || before.outcome === "given-up" || isRunning(before);
    if (!this.cases.violates(JOB_ONCE, this.#caseOf(before), earlyMs > 0 || isRepeated)) return;
    if (earlyMs > 0) this.find("early/retry", job, `runs ${earlyMs} ms early ${where}`);
    else if (before.outcome === "given-up") this.find("repeats/after-giving-up", job, `runs again ${where}`);
    else this.find("repeats/ran-twice", job, `runs again ${where}`);
  }

  /** Counts the attempts after which their jobs have not run again. */
  countLastAttempts(jobs: readonly Job[]): void {
    for (const last of jobs.flatMap(({ attempts }) => attempts.slice(-1)))
      this.cases.violates(JOB_ONCE, this.#caseOf(last), false);
  }

  /** A key has one running job at a time, although a new leader finds its delayed jobs later than its other jobs. */
  #judgeOverlap(job: Job, key: string, attempt: Attempt): void {
    const other = this.#attemptOfKey.get(key);
    this.#attemptOfKey.set(key, attempt);
    if (other !== undefined && this.cases.violates(ONE_JOB_OF_KEY, this.#caseOf(other), isRunning(other)))
      this.find("order/overlap", job, `begins while ${other.worker.node.name} runs another job of its key`);
  }

  /** One writer appends all jobs, so the jobs of a key must begin in the order of their serial numbers. */
  #judgeOrder(job: Job): void {
    if (job.key === undefined || job.delayMs !== undefined || this.isRetrying) return;
    const last = this.#lastOfKey.get(job.key) ?? job;
    if (last.serial <= job.serial) this.#lastOfKey.set(job.key, job);
    const earlier = job.attempts.length === 0 ? undefined : this.#caseOf(...job.attempts);
    if (this.cases.violates(JOB_ORDER, earlier, last.serial > job.serial))
      this.find("order/overtaken", job, `runs after the job ${last.serial}`);
  }

  #caseOf(...attempts: Attempt[]): AttemptCase {
    const meets = (kind: Fault["kind"], matters: (attempt: Attempt, fault: Fault) => boolean = () => true) =>
      this.#faults.some(
        (fault) => fault.kind === kind && attempts.some((each) => isExposed(each, fault) && matters(each, fault)),
      );
    return {
      isSplit: meets("cut"),
      // The next leader does not know a worker that has joined too shortly before the fault, or during it.
      isUnreported: meets(
        "ended",
        ({ worker }, { fromMs }) => hasLeft(worker) || fromMs < worker.joinedAtMs + SPREAD_MS,
      ),
    };
  }

  /** `letters` holds the job of each failed event that the group lists. `counted` is the figure in `mesh topics`. */
  judgeLetters(letters: readonly Job[], counted: number | undefined): void {
    const distinct = new Set(letters);
    if (letters.length !== distinct.size || counted !== distinct.size)
      this.findings.push(`letters/twice: ${distinct.size} jobs have ${letters.length} letters, counted as ${counted}`);
    for (const job of distinct) {
      // A healthy worker for the keys of the broken worker runs all the time.
      const isTried = job.attempts.some(({ worker }) => !worker.isBroken);
      if (this.cases.violates(LETTER_TRIED, this.#caseOf(...job.attempts), !isTried))
        this.find("letters/untried", job, "is a dead letter, although no healthy worker has tried it");
    }
  }
}
