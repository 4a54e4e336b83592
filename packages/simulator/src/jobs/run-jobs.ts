/**
 * Runs one schedule of a single group on the real code of `@meshwork/events`. Its jobs are delayed, fail, ask for later
 * attempts and give up. Its workers have key filters, and one of them may be broken. Meanwhile the keepers fail. The
 * group's memory is made so small that pausing jobs and jobs of other keys fill it. In every fourth schedule,
 * most jobs are delayed or overdue, and the limits for delayed jobs are small too.
 */
import { askForStatus, forEachFailed, type GroupWork, settleFailed, type WorkEvent } from "@meshwork/events";
import {
  beforeHandler,
  JOB_FAULTS,
  type JobFault,
  limitDelays,
  limitGroupMemory,
  onDeadLetter,
  VirtualMesh,
  type VirtualNode,
} from "@meshwork/events/testing";
import { type Backoff, type GroupFigures, keyMatcher, newestGroups, pauseAfter } from "@meshwork/protocol";
import type { PromiseCounts } from "../excuses.js";
import { type Job, JobJudge, type Nature, type Worker } from "./job-judge.js";

const TOPIC = "jobs";
const GROUP = "print";
const KEEPERS = ["office", "spare"];
const CHANGE = { topic: TOPIC, group: GROUP, copies: 1 };
const FAULTS = {
  crash: 3,
  "power-cut": 2,
  stop: 3,
  cut: 1,
  disconnect: 1,
  "crash-at-letter": 3,
  "lose-keeper": 1,
  deploy: 4,
};
/** After a fault has ended, the group must have a leader and all its workers again within this time. */
const RECOVERY_MS = 8_000;
/** The jobs that nothing holds up must end within this time after the last fault. */
const FREE_MS = 30_000;
const MAX_RUN_MS = 3_600_000;

export interface JobsOptions {
  readonly seed: number;
  /** Plants a bug by disabling one safeguard of the real code, to prove that a check notices it. */
  readonly omit?: JobFault | undefined;
  /** If this is set to any string, the result includes a trace of all attempts and faults. */
  readonly traced?: string | undefined;
}

export interface JobsResult {
  readonly failure: string | undefined;
  readonly promises: PromiseCounts;
  readonly faults: Readonly<Record<string, number>>;
  readonly trace: readonly string[] | undefined;
}

export async function runJobs({ seed, omit, traced }: JobsOptions): Promise<JobsResult> {
  const mesh = new VirtualMesh(seed);
  const hasManyDelays = seed % 4 === 3;
  const schedule = new Schedule(mesh, traced !== undefined, hasManyDelays);
  const restores = [
    limitGroupMemory(mesh.random.pick([6, 12, 1_000])),
    hasManyDelays ? limitDelays() : undefined,
    beforeHandler((deferrals) => (schedule.deferrals = deferrals)),
    onDeadLetter(() => schedule.atLetter?.()),
    omit && JOB_FAULTS[omit](),
  ];
  const { findings, cases } = schedule.judge;
  await mesh.clock
    .runUntil(schedule.play(), MAX_RUN_MS)
    .catch((error) => findings.push(`ends/unsettled: ${error.stack}`));
  for (const restore of restores) restore?.();
  for (const { error } of mesh.uncaught) findings.unshift(`ends/uncaught: ${(error as Error).stack}`);
  return { failure: findings[0], promises: cases.counts, faults: schedule.faults, trace: schedule.trace };
}

class Schedule {
  readonly judge: JobJudge;
  readonly faults: Record<string, number> = {};
  readonly trace: string[] | undefined;
  /** Called when the leader has just stored a dead letter. */
  atLetter: (() => void) | undefined;
  /** Called when a handler is about to ask for a later attempt. */
  atDeferral: (() => void) | undefined;
  /** The number of deferrals of the job whose handler begins now. */
  deferrals = 0;
  readonly #mesh: VirtualMesh;
  readonly #jobs: Job[] = [];
  readonly #options: { readonly retries: number; readonly backoff: Backoff };
  /** The filter of the worker that runs all the time. Without a filter, that worker takes all jobs. */
  readonly #filter: string | undefined;
  /** The workers at the shop, in the order in which they have joined. */
  readonly #works = new Map<Worker, GroupWork>();
  readonly #hasManyDelays: boolean;
  #isRepaired = false;
  #hasGuestHung = false;

  constructor(mesh: VirtualMesh, isTraced: boolean, hasManyDelays: boolean) {
    const { random } = mesh;
    const firstMs = random.pick([200, 1_500]);
    this.#mesh = mesh;
    this.#hasManyDelays = hasManyDelays;
    this.judge = new JobJudge(mesh);
    this.trace = isTraced ? [] : undefined;
    this.#options = { retries: random.pick([0, 1, 2]), backoff: { firstMs, maxMs: 2 * firstMs } };
    this.#filter = random.pick([undefined, "berlin/#", "berlin/#"]);
  }

  #log(line: string): void {
    this.trace?.push(`${this.#mesh.clock.nowMs()} ${line}`);
  }

  async play(): Promise<void> {
    const mesh = this.#mesh;
    const { random } = mesh;
    for (const name of KEEPERS) mesh.start(name, { keep: [TOPIC] });
    const shop = mesh.start("shop");
    await this.#join(shop, this.#filter);
    if (random.chance(0.5)) await this.#join(shop, this.#filter, true);
    const guest = random.chance(0.4) ? mesh.start("guest") : undefined;
    if (guest !== undefined) await this.#join(guest, random.pick([undefined, "+/0", "paris/#"]));
    await mesh.sleep(1_500);
    const faulting = this.#injectFaults();
    if (guest !== undefined) mesh.clock.after(random.int(6_000), () => void this.#leave(guest));
    for (let round = 0; round < 3; round++) {
      await Promise.all(Array.from({ length: random.intBetween(4, 14) }, () => this.#append(shop)));
      await mesh.sleep(random.int(1_500));
    }
    await faulting;
    await this.#judgeFreeJobs(shop);
    if (this.#filter !== undefined) await this.#join(shop, undefined);
    await this.#finish(shop);
  }

  async #append(writer: VirtualNode): Promise<void> {
    const { random } = this.#mesh;
    const serial = this.#jobs.length;
    const town = random.pick(["berlin", "berlin", "paris"]);
    const key = random.pick([undefined, `${town}/0`, `${town}/1`, `${town}/n${serial}`, `${town}/n${serial}`]);
    const nature = random.weighted<Nature>({ good: 12, deferred: 4, flaky: 2, bad: 1, hopeless: 1 });
    const [chance, leastMs] = this.#hasManyDelays ? [0.8, -3_000] : [0.12, 1];
    const delayMs = random.chance(chance) ? random.intBetween(leastMs, 12_000) : undefined;
    this.#jobs.push({ serial, key, nature, delayMs, attempts: [], isDone: false });
    await writer.append(TOPIC, serial, {
      key,
      notBefore: delayMs === undefined ? undefined : writer.host.clock.wallMs() + delayMs,
    });
  }

  async #join(node: VirtualNode, key: string | undefined, isBroken = false): Promise<void> {
    const { random, clock } = this.#mesh;
    const worker: Worker = { node, key, isBroken, joinedAtMs: clock.nowMs() };
    const graceMs = node.name === "guest" ? 600_000 : undefined;
    const options = { ...this.#options, group: GROUP, key, graceMs, parallel: random.pick([1, 4]) };
    this.#log(`${node.name} joins${isBroken ? " broken" : ""} with ${JSON.stringify(options)}`);
    const work = await node.work<number>(TOPIC, options, (event) => this.#handle(worker, event));
    if (node.name === "shop") this.#works.set(worker, work);
  }

  async #leave(guest: VirtualNode): Promise<void> {
    this.#log("guest leaves");
    await guest.close(200);
  }

  async #handle(worker: Worker, { json, attempt, notBefore, retryAfter, giveUp }: WorkEvent<number>): Promise<void> {
    const { random, clock } = this.#mesh;
    const { node, isBroken } = worker;
    const counted = attempt - this.deferrals;
    const job = this.#jobs[json()]!;
    const isFirstAtHealthy = job.attempts.every((each) => each.worker.isBroken);
    const run = this.judge.begin(job, worker, notBefore && node.host.clock.wallMs() - notBefore);
    this.#log(
      `${node.name}${isBroken ? " (broken)" : ""} runs ${job.nature} ${job.serial} ${job.key}, attempt ${attempt}`,
    );
    // One job of the guest lasts until the guest has left.
    if (node.name === "guest" && !this.#hasGuestHung && random.chance(0.3)) {
      this.#hasGuestHung = true;
      return new Promise(() => {});
    }
    await node.life.sleep(random.int(isBroken ? 3 : 60));
    const isOnce = job.nature === "deferred" || job.nature === "flaky";
    const nature = this.#isRepaired || (isOnce && !isFirstAtHealthy) ? "good" : job.nature;
    if (nature === "good" && (!isBroken || this.#isRepaired)) {
      run.outcome = "done";
      job.isDone = true;
      return;
    }
    run.outcome = nature === "hopeless" && !isBroken ? "given-up" : "failed";
    if (run.outcome === "given-up") throw giveUp("bad IBAN");
    const deferMs = nature === "deferred" && !isBroken ? random.pick([300, 3_000, 15_000]) : undefined;
    run.hasRetry = deferMs !== undefined || counted <= this.#options.retries;
    run.pausesUntilMs = clock.nowMs() + (deferMs ?? pauseAfter(counted, this.#options.backoff));
    if (deferMs !== undefined) this.atDeferral?.();
    throw deferMs === undefined ? new Error("no paper") : retryAfter(deferMs);
  }

  async #injectFaults(): Promise<void> {
    const mesh = this.#mesh;
    const { random } = mesh;
    for (let left = random.pick([0, 1, 1, 2]); left > 0; left--) {
      await mesh.sleep(random.int(3_000));
      const fault = random.weighted(FAULTS);
      this.faults[fault] = (this.faults[fault] ?? 0) + 1;
      await this.#inject(fault);
      if (fault === "lose-keeper") return;
    }
  }

  async #inject(fault: keyof typeof FAULTS): Promise<void> {
    const mesh = this.#mesh;
    const keepers = KEEPERS.map((name) => mesh.machine(name).node!);
    const leader = keepers.find(({ events }) => events.groups.leaders.sizes().groupsLed) ?? keepers[0]!;
    if (fault === "disconnect") return void mesh.breakConnection(leader, mesh.machine("shop").node!);
    if (fault === "crash-at-letter") await this.#next("atLetter");
    if (fault === "crash") await this.#next("atDeferral");
    // A deployment replaces the workers too, so only the group's record can tell the next leader what has happened.
    const replaced = fault === "deploy" ? [...this.#works] : [];
    for (const [worker, work] of replaced.toReversed()) await work.close().then(() => this.#works.delete(worker));
    if (fault === "deploy") await mesh.sleep(2_000);
    const awayMs = mesh.random.pick([100, 2_000, 7_000]);
    this.#log(`${fault} of ${leader.name} for ${awayMs} ms`);
    this.judge.addFault(fault === "cut" ? "cut" : "ended", awayMs + RECOVERY_MS);
    if (fault === "cut") mesh.split(leader.name);
    else if (fault === "stop" || fault === "deploy") await leader.close();
    else leader.crash({ losesPower: fault === "power-cut" });
    await mesh.sleep(awayMs);
    if (fault === "cut") mesh.heal();
    else if (fault !== "lose-keeper") mesh.start(leader.name);
    for (const [{ node, key, isBroken }] of replaced) await this.#join(node, key, isBroken);
    await mesh.sleep(RECOVERY_MS);
  }

  /** Resolves at the next such moment, or after a few seconds without one. */
  #next(moment: "atLetter" | "atDeferral"): Promise<void> {
    return new Promise((resolve) => {
      this[moment] = resolve;
      this.#mesh.clock.after(3_000, resolve);
    });
  }

  async #comesTrue(condition: () => unknown, timeoutMs: number): Promise<boolean> {
    const { clock } = this.#mesh;
    for (const endMs = clock.nowMs() + timeoutMs; !(await condition()); await clock.sleep(1_000))
      if (clock.nowMs() > endMs) return false;
    return true;
  }

  /** Checks that jobs of other keys, for which no worker is present yet, hold up no job with a key of its own. */
  async #judgeFreeJobs(shop: VirtualNode): Promise<void> {
    const takes = this.#filter === undefined ? () => true : keyMatcher(this.#filter);
    const waiting = () =>
      this.#jobs.find(({ key, attempts }) => key?.includes("/n") && takes(key) && attempts.length === 0);
    if (!(await this.#comesTrue(() => !waiting(), FREE_MS)))
      this.judge.find("blocking/free-key-waits", waiting()!, `has not begun at ${shop.name}`);
  }

  async #letters(node: VirtualNode): Promise<Job[]> {
    const letters: Job[] = [];
    await forEachFailed(node, CHANGE, ({ json }) => letters.push(this.#jobs[json() as number]!));
    return letters;
  }

  async #figures(node: VirtualNode): Promise<GroupFigures | undefined> {
    const { answers } = await askForStatus(node, node.members.entries(), TOPIC);
    return newestGroups(answers.map(({ status }) => status.groups ?? []))[0];
  }

  /** Waits for the end of all jobs, judges the dead letters, and then lets an operator retry them. */
  async #finish(shop: VirtualNode): Promise<void> {
    const { judge } = this;
    const jobs = this.#jobs;
    const { clock } = this.#mesh;
    const mayBeOver = ({ isDone, attempts }: Job) => {
      const { worker, outcome, hasRetry, pausesUntilMs = 0 } = attempts.at(-1) ?? {};
      // A job without retries left becomes a dead letter if the worker of its extra attempt leaves.
      if (outcome === undefined && worker?.node.hasLeft && attempts.length > this.#options.retries + 1) return true;
      return isDone || (outcome !== undefined && (!hasRetry || pausesUntilMs < clock.nowMs()));
    };
    const isAllDone = async () => {
      const { done = 0, running, waiting, failed = 0 } = (await this.#figures(shop)) ?? {};
      const undone = jobs.filter(({ isDone }) => !isDone).length;
      return done === jobs.length && running === 0 && waiting === 0 && failed >= undone;
    };
    const hasEnded = await this.#comesTrue(() => jobs.every(mayBeOver) && isAllDone(), 90_000);
    // The leader looks for the letters of other leaders every three seconds.
    if (Object.keys(this.faults).length > 0) await this.#mesh.sleep(4_000);
    const letters = await this.#letters(shop);
    const figures = await this.#figures(shop);
    const lost = jobs.find((job) => !job.isDone && !letters.includes(job));
    if (lost !== undefined) return judge.find("lost/never-ended", lost, "is neither done nor a dead letter");
    if (!hasEnded) return void judge.findings.push(`counts/wrong-status: ${JSON.stringify(figures)} of ${jobs.length}`);
    judge.countLastAttempts(jobs);
    judge.judgeLetters(letters, figures?.failed);
    if (letters.length === 0) return;
    judge.isRetrying = this.#isRepaired = true;
    const before = letters.map(({ attempts, isDone }) => ({ count: attempts.length, isDone }));
    await settleFailed(shop, "retry", CHANGE);
    await this.#comesTrue(async () => (await this.#figures(shop))?.failed === 0, 20_000);
    for (const [at, job] of letters.entries()) {
      const runs = job.attempts.length - before[at]!.count;
      // A crashed leader can bring back the letter of a job that has succeeded under the next leader.
      if (runs > 1 || (runs === 0 && !before[at]!.isDone)) judge.find("letters/retried", job, `has run ${runs} times`);
    }
  }
}
