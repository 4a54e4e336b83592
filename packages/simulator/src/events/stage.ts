/**
 * The machines of one simulated run, and the helpers that all checks share. The simulations of events and of hubs both
 * extend this class, so they have the same faults.
 */

import { MeshError } from "@meshwork/base";
import type { Notice, TopicEvent } from "@meshwork/events";
import { type MachineOptions, type VirtualMachine, VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import type { Batch } from "@meshwork/log";
import type { Random } from "@meshwork/protocol/testing";
import { Cases } from "../excuses.js";
import type { Finding, Verdict } from "./findings.js";
import { History } from "./history.js";
import type { Damage, Fault } from "./plan.js";

/** The timeout for a call that a check makes after the mesh has healed. */
const CALL_MS = 120_000;

/**
 * How many times a check attempts a call on a node. The number is high because a simulated job handler can block its
 * node's process, which makes the node unavailable for minutes.
 */
const JUDGE_ATTEMPTS = 100;

/** Simulates one kind of program, such as writers or workers, and checks the guarantees that apply to it. */
export interface Workload {
  /** Called when a process has started, so that the workload can start its programs there. */
  onStart?(node: VirtualNode): void;
  /** Performs one random action of the workload. */
  step(): void;
  /**
   * Called when the faults are over. Resolves when the programs have had time to catch up and the final checks have
   * run.
   */
  finish(): Promise<void>;
}

/** The events that faults have damaged in one topic. Each event is named by the serial number in its body. */
class Casualties {
  /** Maps each event that a fault has damaged on some disk to its batch. */
  readonly damaged = new Map<number, Batch>();
  /** The events of which a fault has damaged the last copy. */
  readonly destroyed = new Set<number>();
}

/** The part of a run's plan that says which faults the run has. */
export interface FaultPlan {
  readonly faults: readonly Fault[];
  readonly damages: readonly Damage[];
}

export abstract class Stage<Settings extends FaultPlan = FaultPlan> {
  /** The topic whose files the faults remove, cut and make unreadable. */
  abstract readonly mainTopic: string;
  readonly mesh: VirtualMesh;
  readonly random: Random;
  readonly plan: Settings;
  readonly history: History;
  readonly cases = new Cases();
  readonly workloads: Workload[] = [];
  /** The violations that the checks have found. Only the first violation of each kind is kept. */
  readonly findings: Finding[] = [];
  /** The machines on which the mesh's time has made a step. */
  readonly stepped = new Set<string>();
  readonly trace: string[] | undefined;
  /**
   * The phase of the run. In the phase `healed`, every process that ends is restarted, as a service manager would do.
   */
  phase: "faults" | "healed" | "over" = "faults";
  readonly #casualties = new Map<string, Casualties>();
  /** Holds the calls that have not settled, by process. */
  readonly #calls = new Map<VirtualNode, Set<{ readonly what: string }>>();
  /** For each machine that is down, the function that records the end of its downtime. */
  readonly #downtimes = new Map<string, () => void>();

  constructor(seed: number, random: Random, plan: Settings, isTraced: boolean) {
    this.mesh = new VirtualMesh(seed);
    this.random = random;
    this.plan = plan;
    this.history = new History(this.mesh.clock);
    this.trace = isTraced ? [JSON.stringify(plan)] : undefined;
    this.mesh.onEnded = (node) => this.#ended(node);
  }

  /** Whether the machine keeps `mainTopic`. */
  abstract isKeeper(machine: string): boolean;

  /** Chooses the topic in which a bit flips. */
  abstract topicToDamage(random: Random): string;

  /** Called when a fault has damaged these events on the disk of a machine. */
  onDamage?(machine: string, serials: readonly number[]): void;

  /** Adds a machine that is switched off. */
  addMachine(name: string, options: MachineOptions): VirtualMachine {
    this.#downtimes.set(name, this.history.begin("off", name));
    return this.mesh.machine(name, options);
  }

  casualtiesOf(topic: string): Casualties {
    return this.#casualties.get(topic) ?? this.#casualties.set(topic, new Casualties()).get(topic)!;
  }

  get nowMs(): number {
    return this.mesh.clock.nowMs();
  }

  get keepers(): readonly VirtualMachine[] {
    return this.mesh.machines.filter(({ name }) => this.isKeeper(name));
  }

  /** The nodes that can accept calls now. */
  get nodes(): VirtualNode[] {
    return this.mesh.machines.flatMap(({ node }) => (node !== undefined && isUsable(node) ? [node] : []));
  }

  anyNode(): VirtualNode | undefined {
    const { nodes } = this;
    return nodes.length === 0 ? undefined : this.random.pick(nodes);
  }

  log(line: string): void {
    this.trace?.push(`${this.nowMs} ${line}`);
  }

  find(verdict: Verdict, detail: string): void {
    if (this.findings.some((finding) => finding.verdict === verdict)) return;
    this.log(`FOUND ${verdict}: ${detail}`);
    this.findings.push({ verdict, detail: `${detail} (at ${this.nowMs} ms)` });
  }

  start({ name, isRunning }: VirtualMachine): void {
    if (isRunning || this.phase === "over") return;
    this.log(`${name} starts`);
    const node = this.mesh.start(name);
    node.onNotice = (notice) => this.noticed(node, notice);
    node.host.time.onChange((stepMs) => {
      if (stepMs !== 0) this.stepped.add(name);
      this.log(`the time of ${name} moves by ${stepMs} ms, confirmed: ${node.host.time.isConfirmed}`);
    });
    this.#calls.set(node, new Set());
    this.#downtimes.get(name)?.();
    this.#downtimes.delete(name);
    for (const workload of this.workloads) workload.onStart?.(node);
  }

  protected noticed({ name }: VirtualNode, notice: Notice): void {
    this.cases.raised(name, notice.kind);
    if (this.trace !== undefined) this.log(`${name} reports ${Object.values(notice).join(", ").slice(0, 200)}`);
  }

  /**
   * Closes a node gracefully, and reports anything that it leaves open. The promise never resolves if the node crashes
   * meanwhile.
   */
  async stop(node: VirtualNode, drainMs?: number): Promise<void> {
    this.log(`${node.name} stops within ${drainMs ?? "the default"} ms`);
    if (!this.#downtimes.has(node.name)) this.#downtimes.set(node.name, this.history.begin("stopped", node.name));
    const open = Object.entries(await node.close(drainMs)).filter(([, count]) => count > 0);
    const [call] = this.#calls.get(node)!;
    if (open.length > 0) this.find("ends/left-open", `${node.name} has closed with ${open.join(", ")}`);
    if (call !== undefined) this.find("ends/unsettled", `${node.name} has closed, and ${call.what} still waits`);
  }

  #ended(node: VirtualNode): void {
    const { name } = node;
    this.log(`${name} has ended`);
    if (!node.hasLeft) {
      this.#downtimes.get(name)?.();
      this.#downtimes.set(name, this.history.begin("crashed", name));
    }
    const isSoon = this.phase !== "faults" || this.random.chance(0.7);
    const machine = this.mesh.machine(name);
    this.mesh.clock.after(this.random.intBetween(200, isSoon ? 3_000 : 40_000), () => this.start(machine));
  }

  /** Tracks a program's call, so that `stop` can report it if it is still pending after its node has closed. */
  call<T>(node: VirtualNode, what: string, promise: Promise<T>): Promise<T> {
    const call = { what };
    const calls = this.#calls.get(node)!;
    calls.add(call);
    return promise.finally(() => calls.delete(call));
  }

  /**
   * Runs a simulated program. A `MeshError` or an abort just ends the program, because a fault may have caused it. Any
   * other error is reported as a violation.
   */
  run(node: VirtualNode, program: () => Promise<unknown>): Promise<void> {
    return program().then(
      () => {},
      (error: Error) => {
        this.log(`${node.name}: ${error.message}`);
        if (!(error instanceof MeshError) && error.name !== "AbortError")
          this.find("ends/uncaught", `a call on ${node.name} has failed with ${error.stack}`);
      },
    );
  }

  /**
   * Runs `work` on the node of `machine`, or on any node if no machine is given. Retries if that node ends or `work`
   * fails. The simulation's checks use this method.
   */
  async onNode<T>(work: (node: VirtualNode) => Promise<T>, machine?: VirtualMachine): Promise<T> {
    let failure: unknown;
    for (let attempt = 0; attempt < JUDGE_ATTEMPTS; attempt++) {
      const node = machine === undefined ? this.anyNode() : machine.node;
      const working = node !== undefined && isUsable(node) ? work(node).then((value) => ({ value })) : undefined;
      const failing = working?.catch((error) => {
        failure = error;
        return undefined;
      });
      const result = await this.#inTime(Promise.race([failing, node?.ended]));
      if (result !== undefined) return result.value;
      await this.mesh.sleep(3_000);
    }
    throw new Error(`no node can do the work of a judge: ${failure}`);
  }

  #inTime<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const cancel = this.mesh.clock.after(CALL_MS, () => reject(new Error(`a call still waits after ${CALL_MS} ms`)));
      void work.then(resolve).finally(cancel);
    });
  }

  /**
   * Resolves with all events of a topic in the mesh. If `machine` is given, only the events on that machine's disk are
   * read.
   */
  readAll<T>(topic: string, machine?: VirtualMachine): Promise<TopicEvent<T>[]> {
    return this.onNode(async (node) => {
      const events: TopicEvent<T>[] = [];
      const options = { live: false, looks: true, from: machine && ("disk" as const) };
      for await (const batch of node.read<T>(topic, options).batches()) events.push(...batch);
      return events;
    }, machine);
  }

  /**
   * Polls `countMissing`, and resolves when it returns 0. It also gives up and resolves if the count has not fallen for
   * `patienceMs`.
   */
  async settle(countMissing: () => number | Promise<number>, patienceMs = 90_000): Promise<void> {
    let least = await countMissing();
    for (let pauseMs = 500, sinceMs = this.nowMs; least > 0 && this.nowMs - sinceMs < patienceMs; ) {
      await this.mesh.sleep(pauseMs);
      pauseMs = Math.min(2 * pauseMs, 16_000);
      const missing = await countMissing();
      if (missing < least) [least, sinceMs] = [missing, this.nowMs];
    }
  }
}

export const isUsable = ({ life, isClosing }: VirtualNode): boolean => life.isAlive && !life.isFrozen && !isClosing;
