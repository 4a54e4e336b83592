/** Simulates the workers of groups. Their handlers may be slow, fail, block their process or crash it. */
import type { GroupWork, TopicEvent, WorkEvent, WorkOptions } from "@meshwork/events";
import type { VirtualNode } from "@meshwork/events/testing";
import { FAILED_HEADER, failedTopicOf } from "@meshwork/protocol";
import { hashedUnit } from "@meshwork/protocol/testing";
import { GroupJudge, short, type Worker } from "./group-judge.js";
import { Leaders } from "./leaders.js";
import { forget, retry, statusOf } from "./operator.js";
import { isUsable, type Workload } from "./stage.js";
import { TOPICS, type World } from "./world.js";
import type { Offered, Sale, Writers } from "./writers.js";

const MAX_WORKERS = 4;

/** The workers of one group. */
export class Workers implements Workload {
  readonly #world: World;
  readonly #writers: Writers;
  readonly #topic: string;
  readonly #options: WorkOptions;
  /**
   * This salt is hashed with an event's serial number to decide whether the handler is slow or faulty for that event.
   */
  readonly #salt: number;
  /** The machines that start a worker whenever their process starts. */
  readonly #homes: readonly string[];
  readonly #works = new Map<Worker, GroupWork>();
  readonly #leaders: Leaders;
  #judge: GroupJudge;
  #isRepaired = false;
  #isForgetting = false;
  /**
   * The ids of the events that the group had completed before an operator tried to delete its progress. The set is
   * filled only if it is uncertain whether that deletion succeeded.
   */
  #doneBefore = new Set<string>();
  runs = 0;

  constructor(world: World, writers: Writers, topic: string, group: string) {
    const { random, mesh } = world;
    const mayBeginNow = topic === TOPICS.events && !world.plan.faults.includes("clock");
    const from = mayBeginNow && (world.plan.beginsApart || random.chance(0.25)) ? "now" : undefined;
    // If the handlers of this run may block their process, set a long `graceMs`, as the manual advises. The group then
    // waits that long before it reassigns the jobs of a worker that does not answer.
    const graceMs = world.plan.computingShare > 0 ? 120_000 : undefined;
    this.#world = world;
    this.#writers = writers;
    this.#topic = topic;
    this.#options = { group, retries: random.pick([0, 1, 3]), from, graceMs };
    this.#salt = random.int(2 ** 30);
    const homes = world.plan.beginsApart
      ? world.keepers.slice(0, 1)
      : random.sample(mesh.machines, random.intBetween(1, 2));
    this.#homes = homes.map(({ name }) => name);
    this.#leaders = new Leaders(world, topic, group);
    this.#judge = new GroupJudge(world, group, this.#leaders, graceMs);
    this.#judge.firstSerial = from === "now" ? Number.POSITIVE_INFINITY : 0;
  }

  onStored(offered: Offered): void {
    if (this.#topic === TOPICS.events) this.#judge.expect(offered);
  }

  onStart(node: VirtualNode): void {
    if (this.#homes.includes(node.name)) this.#join(node);
  }

  step(): void {
    const world = this.#world;
    const node = world.anyNode();
    const workers = [...this.#works.keys()].filter((worker) => isUsable(worker.node));
    const action = world.random.weighted({ nothing: 30, join: 6, leave: 6, retry: 6, forget: 1 });
    this.#judge.judgeWaiting();
    if (node === undefined) return;
    if (action === "join" && workers.length < MAX_WORKERS) this.#join(node);
    else if (action === "leave" && workers.length > 0) void this.#leave(world.random.pick(workers));
    else if (action === "retry") void world.run(node, () => retry(world, node, this.#topic, this.#options.group));
    else if (action === "forget" && this.#canForget(node)) void this.#forget(node);
  }

  /** Whether an operator at this node can be sure that all keepers and workers learn of a `forget` at once. */
  #canForget(node: VirtualNode): boolean {
    const world = this.#world;
    return [{ node }, ...this.#judge.workers].every((each) => world.faultsSince(world.nowMs, each.node).length === 0);
  }

  #join(node: VirtualNode): void {
    const world = this.#world;
    const judge = this.#judge;
    if (this.#isForgetting) return;
    const parallel = world.random.pick([1, 4, 16]);
    const worker: Worker = { node, parallel, sinceMs: world.nowMs, running: 0, runs: 0, fullAtMs: 0, isClosing: false };
    world.log(`${node.name} joins ${this.#options.group} with ${JSON.stringify({ ...this.#options, parallel })}`);
    judge.workers.add(worker);
    void node.ended.then(() => Object.assign(worker, { endedAtMs: world.nowMs }));
    if (this.#options.from === "now") judge.begunAtMs ??= world.nowMs;
    void world.run(node, async () => {
      const handler = (event: WorkEvent<Sale>) => this.#handle(judge, worker, event);
      this.#works.set(
        worker,
        await world.call(node, "work", node.work(this.#topic, { ...this.#options, parallel }, handler)),
      );
      // With `from: "now"`, the group begins when its first worker reaches a keeper. This worker has now reached one,
      // so the group must process every event that is appended from now on.
      if (this.#options.from === "now" && !node.isClosing && !(judge.hasRun && judge.firstSerial < Number.MAX_VALUE))
        judge.firstSerial = this.#writers.offered.length;
    });
  }

  #leave(worker: Worker): Promise<void> {
    const world = this.#world;
    const { node } = worker;
    const work = this.#works.get(worker)!;
    world.log(`${node.name} leaves ${work.group}`);
    worker.isClosing = true;
    worker.closedAtMs = world.nowMs;
    this.#works.delete(worker);
    const close = () => world.run(node, () => world.call(node, "the close of a worker", work.close()));
    if (world.random.chance(0.3)) node.life.after(world.random.int(100), () => void close());
    return Promise.race([close(), node.ended]);
  }

  async #handle(judge: GroupJudge, worker: Worker, { id, key, json, attempt }: WorkEvent<Sale>): Promise<void> {
    const { plan, random } = this.#world;
    const { node } = worker;
    const { serial } = json();
    const is = (trait: number, share: number) => !this.#isRepaired && hashedUnit(this.#salt, serial, trait) < share;
    // If this simulation includes a burst of events, make a much smaller fraction of the jobs slow or faulty.
    const scale = plan.flood > 0 ? 0.02 : 1;
    if (!node.life.isAlive) return;
    this.runs++;
    const offered = this.#topic === TOPICS.events ? this.#writers.offered[serial] : undefined;
    const run = judge.begin(worker, id, offered?.key ?? key, offered);
    this.#world.log(`${node.name} runs ${serial} (${short(id)}) in ${this.#options.group}, attempt ${attempt}`);
    if (is(1, scale * plan.computingShare)) this.#compute(node, random.pick([2_000, 20_000]));
    await node.life.sleep(is(2, scale * plan.slowShare) ? random.int(8_000) : random.int(40));
    if (is(3, scale * plan.poisonShare)) return node.crash();
    const fails = is(4, scale * plan.brokenShare) || (!this.#isRepaired && random.chance(scale * plan.flakyShare));
    judge.end(run, fails ? "failed" : "done");
    this.#world.log(`${node.name} has ${run.outcome} ${serial} in ${this.#options.group}`);
    if (fails) throw new Error("the card is unknown");
  }

  #compute(node: VirtualNode, ms: number): void {
    node.freeze(ms);
    this.#world.mesh.clock.after(ms, this.#world.history.begin("computing", node.name));
  }

  /** Simulates an operator who stops all workers and deletes the group's progress, so that the group starts over. */
  async #forget(node: VirtualNode): Promise<void> {
    const world = this.#world;
    const isJoining = (worker: Worker) => !worker.isClosing && worker.node.life.isAlive && !this.#works.has(worker);
    if (this.#isForgetting || [...this.#judge.workers].some(isJoining)) return;
    this.#isForgetting = true;
    await Promise.all([...this.#works.keys()].map((worker) => this.#leave(worker)));
    await world.mesh.sleep(1_000);
    let outcome = "unknown";
    const forgetting = async () => {
      outcome = (await forget(world, node, this.#topic, this.#options.group)) ? "forgotten" : "refused";
    };
    if (isUsable(node)) await Promise.race([world.run(node, forgetting), node.ended]);
    await world.mesh.sleep(1_000);
    world.log(`${this.#options.group}: ${outcome}`);
    if (outcome !== "refused") this.#beginAnew(outcome === "forgotten" && this.#canForget(node));
    this.#isForgetting = false;
    for (const each of world.nodes) this.onStart(each);
  }

  /**
   * Resets the simulation's checks of the group after an attempt to delete the group's progress. If it is uncertain
   * whether the attempt succeeded, the group is allowed, but not required, to run earlier events again.
   */
  #beginAnew(isCertain: boolean): void {
    const { offered } = this.#writers;
    const { group, from } = this.#options;
    this.#doneBefore = new Set(isCertain ? [] : [...this.#doneBefore, ...this.#judge.done.keys()]);
    this.#judge.countFinished();
    this.#judge = new GroupJudge(this.#world, group, this.#leaders, this.#options.graceMs);
    this.#judge.firstSerial = from === "now" ? Number.POSITIVE_INFINITY : isCertain ? 0 : offered.length;
    this.#judge.mayBeForgotten = !isCertain;
    for (const each of offered) if (each.outcome === "stored") this.onStored(each);
  }

  async finish(): Promise<void> {
    const world = this.#world;
    const { group } = this.#options;
    // Wait until no handler blocks its process, because a blocked node cannot start its worker.
    const isBlocked = () => world.mesh.machines.some(({ node }) => node?.life.isAlive && node.life.isFrozen);
    await world.mesh.until(() => !this.#isForgetting && !isBlocked(), 600_000);
    for (const node of world.nodes) this.onStart(node);
    const all = await world.readAll<Sale>(this.#topic);
    const isWanted = ({ id, json }: TopicEvent<Sale>) =>
      this.#topic === TOPICS.events ? json().serial >= this.#judge.firstSerial : !this.#doneBefore.has(id);
    const undone = () => all.filter((event) => !this.#judge.done.has(event.id) && isWanted(event));
    let open: readonly TopicEvent<Sale>[] = [];
    await world.settle(async () => {
      this.#judge.judgeWaiting();
      const failed = new Set((await world.readAll(failedTopicOf(this.#topic, group))).map(failedIdOf));
      open = undone().filter(({ id }) => !failed.has(id));
      // Return the amount of remaining work, because `world.settle` stops waiting if that number stops falling. `open`
      // holds the events that the group is still required to process. If the group's progress was deleted, the group
      // may first spend a long time on old events that are not in `open`. To make the number fall during that time, add
      // the count of all events that are not done yet.
      return open.length === 0 ? 0 : open.length + all.filter(({ id }) => !this.#judge.done.has(id)).length;
    }, 150_000);
    // Simulate that the handler's bug is fixed, and that an operator then retries the failed events.
    this.#isRepaired = true;
    if (open.length > 0) return this.#find("handled/never-ended", open);
    await world.mesh.sleep(10_000);
    await world.onNode((node) => retry(world, node, this.#topic, group));
    await world.settle(() => undone().length);
    if (undone().length > 0) return this.#find("handled/not-run-again", undone());
    await this.#judgeStatus();
    this.#judge.countFinished();
  }

  #find(verdict: "handled/never-ended" | "handled/not-run-again", events: readonly TopicEvent<Sale>[]): void {
    const where = `${events.length} events of ${this.#topic} in ${this.#options.group}`;
    this.#world.find(verdict, `${where}, such as ${events[0]!.json().serial}`);
  }

  /** Checks that the group's status reports all events as done. */
  async #judgeStatus(): Promise<void> {
    const world = this.#world;
    const { group } = this.#options;
    let shown = "";
    await world.settle(async () => {
      const { length } = await world.readAll(this.#topic);
      const figures = await world.onNode((node) => statusOf(node, this.#topic, group));
      const { done = 0, running = 0, waiting = 0, failed = 0 } = figures ?? {};
      // An event whose loss was accepted counts as done, although no read returns it.
      // So do the numbers that a writer has skipped after read errors.
      const destroyed = world.history.has("unreadable") ? done : world.casualtiesOf(TOPICS.events).destroyed.size;
      const wrong =
        Math.max(length - done, done - length - destroyed, 0) +
        running +
        waiting +
        Math.max(0, failed - world.forgedLetters);
      shown = wrong === 0 ? "" : `${JSON.stringify(figures)}, although all ${length} events are done`;
      return wrong;
    }, 30_000);
    if (shown !== "" && !this.#judge.mayBeForgotten) world.find("counts/wrong-status", shown);
  }
}

const failedIdOf = ({ headers }: TopicEvent) => headers[FAILED_HEADER.id];
