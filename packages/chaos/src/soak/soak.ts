/**
 * Runs a soak test. After a warm-up, it reads a baseline of all resource counts, such as handles and collection sizes.
 * It then runs the planned faults, churn and traffic. An idle period follows, in which all counts should return to the
 * baseline.
 *
 * The faults run one after the other. The function `judge` (../judge/judge.ts) checks them, and also sends and counts
 * the test requests. Churn continues during the faults. The soak only records what happened, and the report (report.ts)
 * decides whether it passed.
 */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Random } from "@meshwork/protocol/testing";
import { monotonicMs } from "../clock.js";
import { AgentConnection } from "../cluster/agent-connection.js";
import type { ClusterNode } from "../cluster/cluster-node.js";
import { socketOf } from "../cluster/places.js";
import { entryAt, type FaultRun, goneFrom } from "../faults/fault.js";
import { countNotes, findFalseDeaths, type InvariantReport } from "../judge/invariants.js";
import { judge, type Verdict } from "../judge/judge.js";
import type { SoakCluster } from "./cluster.js";
import { EventCheck, type EventReader } from "./event-check.js";
import type { SoakFault, SoakStage } from "./faults.js";
import { awaitReturn, mergeReturns, readBaseline } from "./quiet.js";
import { SAMPLE_MS, type SampledProcess, type SampledSoak, Sampler } from "./sampler.js";
import { makeSchedule, type Place, type SoakEvent } from "./schedule.js";
import type { SoakState } from "./state.js";

export interface SoakOptions {
  readonly state: SoakState;
  /** Starts the cluster, which ends with the soak. */
  readonly launch: (signal: AbortSignal) => Promise<SoakCluster>;
  readonly faults: readonly SoakFault[];
  /** Called every minute and at the end, to save the soak's progress and results. */
  readonly checkpoint?: (state: SoakState) => void;
  readonly progress: (text: string) => void;
  /** Aborting this signal ends the soak early. The option `state` keeps the results that were recorded until then. */
  readonly signal: AbortSignal;
}

const REQUEST_INTERVAL_MS = 1_000;
const EVENT_INTERVAL_MS = 2_000;
const WARM_UP_MS = 20_000;
const READ_MS = 15_000;
const CHECKPOINT_MS = 60_000;
const MAX_NOTED = 200;
const MAX_LOST = 20;
/**
 * How long to wait until a surviving node notices that another node has ended or joined. This is longer than a node is
 * allowed to take, so that the soak's report can show how late a slow node was.
 */
const LEARN_TIMEOUT_MS = 30_000;
/**
 * A node may be slow just after a fault has hit it. For this long after the fault, the soak does not record how quickly
 * that node notices changes.
 */
const AFTERMATH_MS = 10_000;
const POLL_MS = 250;

export async function runSoak(options: SoakOptions): Promise<void> {
  const { state, signal, launch } = options;
  const launchedAtMs = monotonicMs();
  const cluster = await launch(signal);
  const convergedMs = monotonicMs() - launchedAtMs;
  state.parts.push({ startedAt: new Date().toISOString(), fromMs: state.elapsedMs, convergedMs });
  state.status = "running";
  try {
    await new Soak(options, cluster).run();
  } finally {
    options.checkpoint?.(state);
    await cluster.close();
  }
}

class Soak implements SampledSoak {
  readonly #options: SoakOptions;
  readonly #cluster: SoakCluster;
  readonly #state: SoakState;
  readonly #events: EventCheck;
  readonly #abort = new AbortController();
  readonly signal: AbortSignal;
  /** The current node in each slot of the cluster. The keys are the slots' numbers (`Place.index`). */
  readonly #nodes = new Map<number, ClusterNode>();
  /** The data directory of each node, by id. */
  readonly #disks = new Map<string, string>();
  /**
   * Each node of the cluster has a numbered slot (`Place.index`), which its replacement takes over. This set holds the
   * slots whose node is currently the target of a fault, or is being replaced.
   */
  readonly #busy = new Set<number>();
  /**
   * The nodes that a fault has hit. Each node's id maps to a time. Until that time, the soak does not record how
   * quickly the node notices that other nodes join or end.
   */
  readonly #impaired = new Map<string, number>();
  readonly #respawns = new Set<Promise<void>>();
  #others: SampledProcess[] = [];
  #isTrafficOn = false;
  /** Start of the schedule on the monotonic clock. */
  #zeroMs = monotonicMs();

  constructor(options: SoakOptions, cluster: SoakCluster) {
    this.#options = options;
    this.#cluster = cluster;
    this.#state = options.state;
    this.#events = new EventCheck(options.state.events, options.state.lostEvents);
    this.signal = AbortSignal.any([options.signal, this.#abort.signal]);
  }

  async run(): Promise<void> {
    const { progress } = this.#options;
    const cluster = this.#cluster;
    void cluster.ended.then((reason) => {
      if (this.signal.aborted || this.#state.status !== "running") return;
      this.#noteEnd(reason);
      this.#abort.abort();
    });
    const links: AgentConnection[] = [];
    try {
      this.#occupyPlaces();
      for (const kind of ["console", "launcher"] as const) {
        const pid = kind === "console" ? cluster.consolePid : cluster.launcherPid;
        const link = await AgentConnection.open(join(cluster.directory, socketOf(pid)), () => {});
        links.push(link);
        const figures = (collect: boolean) => link.call("figures", { collect });
        this.#others.push({ key: kind, label: kind, kind, pid, figures, steady: true });
      }
      await this.#switchTraffic(true);
      await sleep(WARM_UP_MS, undefined, { signal: this.signal });
      await this.#switchTraffic(false);
      progress("reading the baseline: no traffic for 75 s");
      const baseline = await readBaseline(this);
      cluster.nodes.forget();
      const planted = this.#state.plantedLeak;
      if (planted !== null) await this.#nodes.get(planted.place)?.call("leak", { bytesPerHour: planted.bytesPerHour });
      await this.#switchTraffic(true);
      await this.#active();
      await this.#switchTraffic(false);
      await this.#events.finish(this.#readers(), this.signal);
      this.#note();
      this.#tellProgress();
      progress("quiet: waiting until all counts have returned to the baseline");
      this.#state.quiet = mergeReturns(this.#state.quiet, await awaitReturn(this, baseline));
      const disagreement = await cluster.nodes.whole(LEARN_TIMEOUT_MS, this.signal);
      if (disagreement !== undefined) this.#state.disagreements.push(disagreement);
      this.#state.status = "finished";
    } catch (error) {
      if (!this.signal.aborted) throw error;
      this.#state.status = "stopped";
    } finally {
      this.#note();
      for (const link of links) link.close();
      cluster.nodes.close();
    }
  }

  #occupyPlaces(): void {
    const free = [...this.#cluster.nodes.nodes];
    for (const { index, mesh, type } of this.#state.places) {
      const at = free.findIndex((node) => node.mesh === mesh && node.type === type);
      const [node] = at < 0 ? [] : free.splice(at, 1);
      if (node === undefined) throw new Error(`the cluster has too few nodes of ${mesh}.${type}`);
      this.#nodes.set(index, node);
    }
  }

  async #switchTraffic(isOn: boolean): Promise<void> {
    this.#isTrafficOn = isOn;
    await Promise.allSettled([...this.#nodes.values()].map((node) => this.#equip(node)));
  }

  /** Turns the node's test requests and event appends on or off, according to `#isTrafficOn`. */
  async #equip(node: ClusterNode): Promise<void> {
    const { mesh, type } = node;
    node.onConfirmed = (event) =>
      this.#events.confirmed({ mesh, type, dataDir: this.#disks.get(node.id) ?? "" }, event);
    const among = this.#cluster.nodes.noteTargets;
    const { seed } = this.#state.plan;
    await node.call("notes", { intervalMs: this.#isTrafficOn ? REQUEST_INTERVAL_MS : 0, among });
    const { dataDir } = await node.call("append", { intervalMs: this.#isTrafficOn ? EVENT_INTERVAL_MS : 0, seed });
    this.#disks.set(node.id, dataDir);
  }

  /**
   * Runs the soak's main phase. It injects faults and replaces nodes according to the schedule. It also periodically
   * samples the processes, reads the stored events and saves the soak's progress.
   */
  async #active(): Promise<void> {
    const state = this.#state;
    const fromMs = state.elapsedMs;
    this.#zeroMs = monotonicMs() - fromMs;
    const elapsed = () => monotonicMs() - this.#zeroMs;
    const sampler = new Sampler(state, this);
    const schedule = makeSchedule(state.plan, state.places, fromMs);
    const churn = schedule.filter((event) => event.kind === "churn");
    const faults = this.#runFaults(schedule.filter((event) => event.kind === "fault"));
    // Avoid an unhandled rejection, because an interrupted soak never awaits `faults`.
    faults.catch(() => {});
    const jobs = [
      { everyMs: SAMPLE_MS, work: () => sampler.sample(elapsed()) },
      { everyMs: READ_MS, work: () => this.#events.read(this.#readers()).then(() => this.#tellProgress()) },
      { everyMs: CHECKPOINT_MS, work: async () => this.#options.checkpoint?.(state) },
    ].map((job) => ({ ...job, dueMs: fromMs + job.everyMs, isBusy: false }));
    while (elapsed() < state.plan.durationMs) {
      state.elapsedMs = elapsed();
      for (const job of jobs) {
        // A periodic job does not start while its previous run is unfinished. For example, sampling the processes can
        // take long if a node is frozen.
        if (elapsed() < job.dueMs || job.isBusy) continue;
        job.dueMs += job.everyMs;
        job.isBusy = true;
        void job
          .work()
          .catch((error: Error) => this.signal.aborted || this.#noteEnd(`the judge: ${error.message}`))
          .finally(() => {
            job.isBusy = false;
          });
      }
      state.consumers = sampler.consumers();
      for (const next of churn.splice(0, churn.filter(({ atMs }) => atMs <= elapsed()).length))
        this.#startRespawn(next);
      await sleep(250, undefined, { signal: this.signal });
    }
    state.elapsedMs = state.plan.durationMs;
    await Promise.allSettled([faults, ...this.#respawns]);
  }

  /** Runs the faults one at a time. A fault that becomes due during another fault waits until that fault is over. */
  async #runFaults(due: readonly (SoakEvent & { readonly kind: "fault" })[]): Promise<void> {
    for (const event of due) {
      await sleep(Math.max(0, event.atMs - (monotonicMs() - this.#zeroMs)), undefined, { signal: this.signal });
      if (monotonicMs() - this.#zeroMs > this.#state.plan.durationMs) return;
      const places = [event.place, ...(event.others ?? [])];
      while (places.some((place) => this.#busy.has(place))) await sleep(100, undefined, { signal: this.signal });
      for (const place of places) this.#busy.add(place);
      await this.#fault(event, places).finally(() => {
        for (const place of places) this.#busy.delete(place);
      });
    }
  }

  async #fault({ atMs, fault: name, place, seed }: SoakEvent & { kind: "fault" }, places: readonly number[]) {
    const { faults, progress } = this.#options;
    const cluster = this.#cluster;
    const fault = faults.find((candidate) => candidate.name === name);
    const targets = places.flatMap((index) => this.#nodes.get(index) ?? []);
    const record = { atMs, fault: name, place, target: targets[0]?.name ?? "", deathWaitsMs: [], returnWaitsMs: [] };
    if (fault === undefined || targets.length < places.length) {
      const detail = fault === undefined ? "there is no such fault" : "a target's place was empty";
      this.#state.faults.push({ ...record, passed: false, skipped: fault === undefined, detail });
      return;
    }
    const stage: SoakStage = {
      cluster: cluster.nodes,
      pick: () => targets,
      random: new Random(seed, name),
      replace: async (node) => {
        await this.#remove(node);
        await this.#fill(place);
      },
      directory: cluster.directory,
      dataDirOf: ({ id }) => this.#disks.get(id) ?? "",
      diskLost: (node, dataDir) => this.#diskLost(node, dataDir),
      confirmed: ({ mesh, type }, dataDir, event) => this.#events.confirmed({ mesh, type, dataDir }, event),
    };
    for (const { id } of targets) this.#impaired.set(id, Number.POSITIVE_INFINITY);
    const verdict = await judge(fault, {
      abilities: cluster.abilities,
      stage,
      signal: this.signal,
      onForget: () => this.#note(),
      onInvariants: (report) => this.#add(report),
    });
    if (this.signal.aborted) return;
    // Discard the directory changes and test messages that `judge` has already evaluated, so that the soak does not
    // count them again.
    cluster.nodes.forget();
    if (fault.settles === true && verdict.outcome !== "skipped") await this.#leaveConditions(targets[0] as ClusterNode);
    for (const { id } of targets) this.#impaired.set(id, monotonicMs() + AFTERMATH_MS);
    if (this.#nodes.get(place)?.isRunning !== true) await this.#fill(place);
    await this.#switchTraffic(true);
    const told = { passed: "passed", failed: "FAILED", skipped: "SKIPPED" }[verdict.outcome];
    const detail = detailOf(verdict);
    progress(`${told} ${name} of ${targets.map((target) => target.name)}: ${detail}`);
    this.#state.faults.push({
      ...record,
      detail,
      passed: verdict.outcome === "passed",
      skipped: verdict.outcome === "skipped",
      ...waitsOf(fault, verdict),
    });
  }

  /**
   * Restarts the node with its normal disk and clock. If a fault had moved the node to a small disk, the soak's check
   * for missing events treats that small disk as lost.
   */
  async #leaveConditions(node: ClusterNode): Promise<void> {
    const before = this.#disks.get(node.id) ?? "";
    await node.start();
    await this.#equip(node);
    if (this.#disks.get(node.id) !== before) await this.#diskLost(node, before);
  }

  #startRespawn(event: SoakEvent & { readonly kind: "churn" }): void {
    // Skip this respawn if a fault or another respawn is already working on the node.
    if (this.#busy.has(event.place)) return;
    this.#busy.add(event.place);
    const done = this.#respawn(event)
      .catch((error: Error) => {
        if (!this.signal.aborted) this.#noteEnd(`churn at place ${event.place}: ${error.message}`);
      })
      .finally(() => {
        this.#busy.delete(event.place);
        this.#respawns.delete(done);
      });
    this.#respawns.add(done);
  }

  /** Ends a node and starts a replacement. Records how long the other nodes took to notice. */
  async #respawn({ atMs, how, place }: SoakEvent & { kind: "churn" }): Promise<void> {
    const { nodes } = this.#cluster;
    const target = this.#nodes.get(place);
    if (target === undefined) {
      await this.#fill(place);
      return;
    }
    nodes.change(target.id);
    const observers = nodes.whoSee(target.mesh);
    const sinceMs = how === "kill" ? await target.crash() : monotonicMs();
    const dropped = this.#waitFor(observers, sinceMs, goneFrom([target]));
    await this.#remove(target);
    const waits = await dropped;
    const successor = await this.#fill(place);
    const listed = await this.#waitFor(observers, monotonicMs(), (observer, _, deadlineMs) =>
      observer.untilTrue(async () => (await entryAt(observer, successor)) && monotonicMs(), deadlineMs, POLL_MS),
    );
    nodes.settled(successor.id);
    const unaware = listed.filter(({ ms }) => ms === null).map(({ observer }) => observer);
    const detail = unaware.length === 0 ? "" : `${successor.name} is not listed by ${unaware.join(", ")}`;
    if (detail !== "") this.#options.progress(`FAILED ${how} of ${target.name}: ${detail}`);
    const record = { atMs, how, target: target.name, successor: successor.name, detail };
    this.#state.respawns.push({ ...record, waitsMs: waits.map(({ ms }) => ms) });
  }

  /**
   * Waits until each node in `observers` has noticed a change in the cluster. `detect` does the waiting for one node.
   * Returns how long each node took, with null for a node whose wait timed out. Nodes that have ended or were hit by a
   * fault are left out.
   */
  async #waitFor(observers: readonly ClusterNode[], sinceMs: number, detect: FaultRun["detect"]) {
    const waits = observers.map(async (observer) => {
      const atMs = await detect(observer, sinceMs, sinceMs + LEARN_TIMEOUT_MS);
      const isExcused = !observer.isRunning || (this.#impaired.get(observer.id) ?? 0) > sinceMs;
      return isExcused ? [] : [{ observer: observer.name, ms: atMs === undefined ? null : Math.round(atMs - sinceMs) }];
    });
    return (await Promise.all(waits)).flat();
  }

  /** Stops the node if it runs, and deletes its data. */
  async #remove(node: ClusterNode): Promise<void> {
    await this.#cluster.nodes.destroy(node);
    await this.#diskLost(node, this.#disks.get(node.id) ?? "");
    this.#disks.delete(node.id);
    this.#impaired.delete(node.id);
  }

  async #fill(index: number): Promise<ClusterNode> {
    const { mesh, type } = this.#state.places[index] as Place;
    this.#nodes.delete(index);
    const node = await this.#cluster.nodes.add(mesh, type);
    this.#nodes.set(index, node);
    await this.#equip(node);
    return node;
  }

  #diskLost({ mesh, type }: ClusterNode, dataDir: string): Promise<void> {
    return this.#events.diskLost({ mesh, type, dataDir }, this.#readers());
  }

  /**
   * Returns one event reader for each mesh, on a node that no fault kills. That node is not a keeper, so it has to
   * fetch the events from the keepers.
   */
  #readers(): EventReader[] {
    const places = this.#state.places.filter(({ mortal, type }) => !mortal && type === "compute");
    return [...new Map(places.map((place) => [place.mesh, place])).values()].flatMap(({ index, mesh }) => {
      const node = this.#nodes.get(index);
      return node === undefined ? [] : [{ mesh, read: () => node.call("events", {}) }];
    });
  }

  processes(): readonly SampledProcess[] {
    const nodes = [...this.#nodes].map(([index, node]) => ({
      key: `node ${index}`,
      label: node.name,
      kind: "node" as const,
      pid: node.pid,
      figures: (collect: boolean) => node.call("figures", { collect }),
      steady: this.#state.places[index]?.mortal === false,
    }));
    return [...nodes, ...this.#others];
  }

  consoleSizes(): Promise<Readonly<Record<string, number>>> {
    return this.#cluster.consoleSizes();
  }

  /**
   * Updates the soak's results with what the cluster has recorded since the last fault, such as lost test messages and
   * nodes wrongly declared dead.
   */
  #note(): void {
    const { nodes } = this.#cluster;
    const falseDeaths = findFalseDeaths(nodes, ({ id }) => this.#impaired.has(id));
    this.#add({ ...countNotes(nodes), falseDeaths });
    for (const disturbance of nodes.disturbances()) this.#noteEnd(disturbance);
    nodes.forget();
    this.#state.events = this.#events.totals();
    this.#state.lostEvents = this.#events.lostOnes();
  }

  #add({
    notes,
    codes,
    lost: names,
    falseDeaths: found,
  }: Omit<InvariantReport, "violations" | "maxConnectionsOpened">): void {
    const { acknowledged, failed, lost, doubled } = notes;
    const { messages, falseDeaths } = this.#state;
    messages.sent += acknowledged + failed;
    messages.acknowledged += acknowledged;
    messages.verified += acknowledged - lost;
    messages.lost += lost;
    messages.doubled += doubled;
    for (const [code, count] of Object.entries(codes)) messages.failed[code] = (messages.failed[code] ?? 0) + count;
    this.#state.lostMessages = [...this.#state.lostMessages, ...names].slice(0, MAX_LOST);
    const fresh = found.map((death) => ({ ...death, atMs: Math.round(death.atMs - this.#zeroMs) }));
    falseDeaths.push(...fresh.slice(0, MAX_NOTED - falseDeaths.length));
  }

  #noteEnd(text: string): void {
    if (this.#state.unexpectedEnds.length < MAX_NOTED) this.#state.unexpectedEnds.push(text);
  }

  #tellProgress(): void {
    const { elapsedMs, plan, faults, respawns, messages, falseDeaths } = this.#state;
    const events = this.#events.totals();
    const failed = faults.filter(({ passed, skipped }) => !passed && !skipped).length;
    this.#options.progress(
      `${(elapsedMs / 60_000).toFixed(1)} of ${(plan.durationMs / 60_000).toFixed(0)} min: ` +
        `${faults.length} faults (${failed} failed), ${respawns.length} respawns, ` +
        `${messages.acknowledged} messages acknowledged, ${messages.lost} lost, ${messages.doubled} doubled, ` +
        `${events.acknowledged} events confirmed, ${events.verified} read, ${events.lost} lost, ${events.doubled} read twice, ` +
        `${falseDeaths.length} false deaths`,
    );
  }
}

/**
 * Sorts a fault's measured times into two kinds. For a fault that kills its target, the times show how quickly the
 * death was detected. For any other fault, they show how quickly the node was back.
 */
function waitsOf({ name, endsProcess }: SoakFault, { witnesses = [], healedMs }: Verdict) {
  const waits = witnesses.map(({ waitedMs }) => waitedMs);
  if (["kill", "disk-full", "memory-pressure"].includes(name)) return { deathWaitsMs: waits, returnWaitsMs: [] };
  const isReturn = endsProcess === true || name === "freeze";
  return { deathWaitsMs: [], returnWaitsMs: isReturn ? waits : healedMs === undefined ? [] : [healedMs] };
}

function detailOf({ reasons, witnesses = [], waitedMs, healedMs }: Verdict): string {
  const seconds = (ms = 0) => `${(ms / 1_000).toFixed(2)} s`;
  const figures = `detected by ${witnesses.length} after ${seconds(waitedMs?.max)}, recovered after ${seconds(healedMs ?? 0)}`;
  return reasons.length > 0 ? reasons.join("; ") : figures;
}
