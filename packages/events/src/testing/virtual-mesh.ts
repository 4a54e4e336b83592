/**
 * An open mesh named `shop` on virtual time, for tests and for the simulator. Its nodes run the real `Events`. A model
 * stands in for gossip: each node learns of another node's start, end or change after a random delay. The same seed
 * always gives the same run.
 */
import { testId, VirtualClock } from "@meshwork/log/testing";
import type { Rule, Rules } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import type { Link } from "@meshwork/replicator/testing";
import type { KeepLimits } from "../api/types.js";
import { VirtualDrive } from "./virtual-drive.js";
import { VirtualNode } from "./virtual-node.js";

/** The wall clocks begin at the first moment of 2026. */
const EPOCH_MS = 1_767_225_600_000;
/** News of a live node takes this long, and the latency of the link in addition. */
const NEWS_MS = [5, 400] as const;
/** A node that has crashed or is cut off is declared dead after this time. */
const DEATH_MS = [1_000, 5_000] as const;
/** A frozen node is declared dead after this time. */
const FROZEN_MS = 8_000;
const MAX_TEST_MS = 30 * 86_400_000;

export interface MachineOptions {
  readonly keep?: readonly string[] | Readonly<Record<string, KeepLimits>>;
  /** Unlike a real node, a virtual one accepts tiny files and limits. */
  readonly fileBytes?: number;
}

export class VirtualMachine {
  readonly id: string;
  readonly name: string;
  readonly drive: VirtualDrive;
  options: MachineOptions;
  /** The machine's wall clock is ahead by this time. */
  clockErrorMs = 0;
  /** The newest rules that have reached the machine. They outlive its processes. */
  rules: Rules | undefined;
  /** The running process, or the last one. */
  node: VirtualNode | undefined;

  constructor(id: string, name: string, drive: VirtualDrive, options: MachineOptions) {
    this.id = id;
    this.name = name;
    this.drive = drive;
    this.options = options;
  }

  get isRunning(): boolean {
    return this.node?.life.isAlive === true;
  }
}

export class VirtualMesh {
  readonly clock = new VirtualClock();
  readonly random: Random;
  readonly machines: VirtualMachine[] = [];
  /** Each of these errors has ended a process. */
  readonly uncaught: { readonly node: VirtualNode; readonly error: unknown }[] = [];
  onEnded: ((node: VirtualNode) => void) | undefined;
  /** Called when newer rules have reached a machine. */
  onRules: ((machine: VirtualMachine) => void) | undefined;
  #serial = 0;
  readonly #links = new Map<string, Link>();
  /** Holds since when each observer has had no answer from each machine. An answer calls off the verdict of death. */
  readonly #silentSinceMs = new Map<string, number>();

  constructor(seed = 1) {
    this.random = new Random(seed, "mesh");
  }

  /** Runs a test, and lets virtual time pass for as long as the test waits. Rejects if a process has thrown. */
  static async test(body: (mesh: VirtualMesh) => Promise<void>, seed = 1): Promise<void> {
    const mesh = new VirtualMesh(seed);
    await mesh.clock.runUntil(body(mesh), MAX_TEST_MS);
    if (mesh.uncaught.length > 0) throw mesh.uncaught[0]!.error;
  }

  /** Returns the machine of this name. The first call adds it, switched off. */
  machine(name: string, options?: MachineOptions): VirtualMachine {
    const known = this.machines.find((machine) => machine.name === name);
    if (known !== undefined) return Object.assign(known, { options: options ?? known.options });
    const drive = new VirtualDrive(this.clock, this.random.fork());
    const machine = new VirtualMachine(testId(this.machines.length + 1), name, drive, options ?? {});
    this.machines.push(machine);
    return machine;
  }

  /** Starts a node. A machine that has run before keeps its disk, and keeps its options unless new ones are given. */
  start(name: string, options?: MachineOptions): VirtualNode {
    const machine = this.machine(name, options);
    if (machine.isRunning) throw new Error(`${name} already runs`);
    const { keep = [], fileBytes } = machine.options;
    const node = new VirtualNode({
      ...{ id: machine.id, name, drive: machine.drive, clock: this.clock, fileBytes, keeperTypes: [] },
      generation: (machine.node?.entry.record.generation ?? 0) + 1,
      random: this.random.fork(),
      keep: new Map(Array.isArray(keep) ? keep.map((topic) => [topic, {}]) : Object.entries(keep)),
      wallMs: () => Math.floor(EPOCH_MS + this.clock.nowMs() + machine.clockErrorMs),
      rules: () => machine.rules,
      routeTo: (id) => {
        const other = this.machines.find((each) => each.id === id)!;
        return { link: this.#linkBetween(machine, other), target: other.isRunning ? other.node!.network : undefined };
      },
      onChange: (changed) => {
        this.#spreadNews(machine);
        if (!changed.life.isAlive) this.onEnded?.(changed);
      },
      onUncaught: (failed, error) => {
        this.uncaught.push({ node: failed, error });
        failed.crash();
      },
    });
    machine.node = node;
    // A new node gets the whole directory at once.
    node.life.after(this.random.intBetween(...NEWS_MS), () => {
      for (const other of this.machines) if (other !== machine) this.#update(machine, other);
      node.members.isKnown = true;
    });
    this.#spreadNews(machine);
    return node;
  }

  /**
   * The authority signs these rules in place of all earlier ones, and gives them to one machine. Each node passes them
   * on to the nodes that it can reach, also to those that start or come back later.
   */
  signRules(rules: readonly Rule[], at: string): void {
    this.#storeRules(this.machine(at), { mesh: "shop", serial: ++this.#serial, rules, root: testId(0) });
  }

  #storeRules(machine: VirtualMachine, rules: Rules | undefined): void {
    if ((rules?.serial ?? 0) <= (machine.rules?.serial ?? 0)) return;
    machine.rules = rules;
    this.onRules?.(machine);
    if (!machine.isRunning) return;
    machine.node!.rulesChanged();
    this.#spreadNews(machine);
  }

  /** Lets virtual time pass. Only the body of `test` can use it. */
  sleep(ms: number): Promise<void> {
    return this.clock.sleep(ms);
  }

  /** Resolves as soon as the condition holds. Rejects if it does not hold within the time. */
  async until(condition: () => unknown, timeoutMs = 120_000): Promise<void> {
    for (const endMs = this.clock.nowMs() + timeoutMs; !(await condition()); await this.sleep(20))
      if (this.clock.nowMs() > endMs) throw new Error(`this did not come true: ${condition}`);
  }

  /** Cuts these machines off from all others. Without names, it heals the network. */
  split(...names: string[]): void {
    for (const one of this.machines)
      for (const other of this.machines)
        this.#linkBetween(one, other).isCut = names.includes(one.name) !== names.includes(other.name);
    for (const machine of this.machines) this.#spreadNews(machine);
  }

  heal(): void {
    this.split();
  }

  /** Breaks the connection between two nodes, which can connect again at once. */
  breakConnection(one: VirtualNode, other: VirtualNode): void {
    one.network.peerLost(other.id);
  }

  #linkBetween(one: VirtualMachine, other: VirtualMachine): Link {
    const name = [one.id, other.id].sort().join();
    const link = this.#links.get(name) ?? { latencyMs: this.random.intBetween(1, 60), isCut: false, ends: [] };
    this.#links.set(name, link);
    return link;
  }

  /** Each other node will find out what has become of this machine. */
  #spreadNews(subject: VirtualMachine): void {
    for (const observer of this.machines) {
      if (observer === subject || !observer.isRunning) continue;
      const { life, members } = observer.node!;
      const delayMs = this.#linkBetween(observer, subject).latencyMs + this.random.intBetween(...NEWS_MS);
      const pair = `${observer.id} ${subject.id}`;
      if (this.#answers(subject, observer)) this.#silentSinceMs.delete(pair);
      life.after(delayMs, () => members.isKnown && this.#update(observer, subject));
    }
  }

  #answers(subject: VirtualMachine, observer: VirtualMachine): boolean {
    return subject.isRunning && !subject.node!.life.isFrozen && !this.#linkBetween(observer, subject).isCut;
  }

  #update(observer: VirtualMachine, subject: VirtualMachine): void {
    const { life, members, network } = observer.node!;
    const { id, node } = subject;
    const nowMs = this.clock.nowMs();
    const pair = `${observer.id} ${id}`;
    if (node?.hasLeft && !this.#linkBetween(observer, subject).isCut) return void members.remove(id, "left", nowMs);
    if (this.#answers(subject, observer)) {
      network.peerLost(id, node!.network);
      this.#storeRules(observer, subject.rules);
      return void members.learn(node!.entry, nowMs);
    }
    const sinceMs = this.#silentSinceMs.get(pair) ?? nowMs;
    this.#silentSinceMs.set(pair, sinceMs);
    const isOnlyFrozen = subject.isRunning && !this.#linkBetween(observer, subject).isCut;
    life.after(isOnlyFrozen ? FROZEN_MS : this.random.intBetween(...DEATH_MS), () => {
      if (this.#silentSinceMs.get(pair) !== sinceMs) return;
      network.peerLost(id);
      members.remove(id, "dead", this.clock.nowMs());
    });
  }
}
