/** The machines of one run of the simulation `clocks`, and what each of them could know of the true time. */
import type { VirtualMachine, VirtualNode } from "@meshwork/events/testing";
import { Random } from "@meshwork/protocol/testing";
import { isOutage, RECOVERY_MS } from "../events/history.js";
import type { Fault, Plan } from "../events/plan.js";
import { TOPICS, World } from "../events/world.js";

export const DAY_MS = 86_400_000;
/** Orders have delays and lifetimes, and each site reports its status under a key. */
export const TIMED = { orders: "orders", status: "status" } as const;
/** A node uses a clock that is off by 5 s and half a round trip. A bad uplink can stretch that round trip. */
export const TOLERANCE_MS = 8_000;

/** Whether a node must measure this difference as more than a minute. */
export const disagrees = (differenceMs: number): boolean => Math.abs(differenceMs) > 60_000 + TOLERANCE_MS;

export const isUnset = (errorMs: number): boolean => errorMs < -20 * 365 * DAY_MS;

/** An idle node notices a jump of its clock within this time. */
const TICK_MS = 10_000;
/** The log stamps an event within this time after the call. */
const STAMP_MS = 100;
const FAULTS: readonly Fault[] = ["crash", "stop", "freeze", "disconnect", "full-disk"];

/** A moment at which a node has used its clock. */
export interface Reading {
  readonly node: VirtualNode;
  readonly atMs: number;
}

/** Says why a node may have lacked the true time at a reading. */
export interface Doubts {
  /** The machine's clock was wrong, and the process had not met its keepers yet. */
  readonly wasAlone: boolean;
  /** Before the node met its keepers, its machine booted again, or its clock was set between two processes. */
  readonly hasRebooted: boolean;
  /** The node was alone, and has then rebooted or had a full disk. */
  readonly isUncorrectable: boolean;
  /** The machine has shown a wrong time ever since, and its clock has moved only at boots. */
  readonly hasStayedWrong: boolean;
  /** A keeper's clock was wrong, or wrong sites agreed against it, before the node had learnt the time. */
  readonly wasMisled: boolean;
}

/** A moment at which a node had been in undisturbed contact with right keepers for a while. */
interface Contact extends Reading {
  /** Whether the machine's own clock was right too. */
  readonly hasAgreed: boolean;
}

interface Sample {
  readonly atMs: number;
  /** The error of each machine's clock, by the machine's name. */
  readonly errorsMs: Readonly<Record<string, number>>;
  /** The machine whose clock has jumped, other than at a boot. */
  readonly jumped: string | undefined;
  /** The machines whose wrong clock agrees with another wrong clock. */
  readonly agreeing: readonly VirtualMachine[];
  readonly isMisleading: boolean;
}

export class ClockWorld extends World {
  /** In the other runs, only the sites have wrong clocks. */
  readonly hasWrongKeeper: boolean;
  /** The site that was restored from a backup. */
  restored: string | undefined;
  readonly #boots = new Map<VirtualNode, VirtualMachine["boot"]>();
  readonly #contacts: Contact[] = [];
  /** The state of the clocks after each change. */
  readonly #samples: Sample[] = [];

  constructor(seed: number, isTraced: boolean) {
    super(seed, isTraced, drawPlan(new Random(seed, "clocks")));
    this.hasWrongKeeper = seed % 4 === 0;
    const limits = this.random.pick([{}, { days: 30 }]);
    const timed = { [TOPICS.events]: limits, [TIMED.orders]: {}, [TIMED.status]: this.plan.tableLimits };
    for (const machine of this.mesh.machines) {
      const { keep, leaf } = machine.options;
      if (keep) machine.options = { ...machine.options, keep: { ...(keep as object), ...timed } };
      // A leaf has to send within the time that counts as a contact.
      if (leaf?.sendEveryMs) machine.options = { ...machine.options, leaf: { ...leaf, sendEveryMs: 5_000 } };
      this.mesh.boot(machine.name);
    }
    this.#sample();
  }

  get sites(): VirtualMachine[] {
    return this.mesh.machines.filter(({ name }) => !this.isKeeper(name));
  }

  override start(machine: VirtualMachine): void {
    if (machine.isRunning || this.phase === "over") return;
    super.start(machine);
    this.#boots.set(machine.node!, machine.boot);
  }

  setClock(machine: VirtualMachine, errorMs: number): void {
    this.log(`the clock of ${machine.name} is ahead by ${errorMs} ms`);
    const hasJumped = machine.clockErrorMs !== errorMs && machine.boot!.uptimeMs() > 0;
    machine.clockErrorMs = errorMs;
    this.#sample(hasJumped ? machine.name : undefined);
  }

  #sample(jumped?: string): void {
    const wrong = this.mesh.machines.filter(({ clockErrorMs }) => clockErrorMs !== 0);
    const voters = wrong.filter(({ clockErrorMs }) => !isUnset(clockErrorMs));
    const agree = (one: VirtualMachine, other: VirtualMachine) =>
      one !== other && !disagrees(one.clockErrorMs - other.clockErrorMs);
    const agreeing = voters.filter((one) => voters.some((other) => agree(one, other)));
    const isMisleading = agreeing.length > 0 || wrong.some(({ name }) => this.isKeeper(name));
    const errorsMs = Object.fromEntries(this.mesh.machines.map((each) => [each.name, each.clockErrorMs]));
    this.#samples.push({ atMs: this.nowMs, errorsMs, jumped, agreeing, isMisleading });
  }

  #samplesBetween(fromMs: number, toMs: number): Sample[] {
    return this.#samples.filter(({ atMs }, at, all) => atMs <= toMs && (all[at + 1]?.atMs ?? fromMs) >= fromMs);
  }

  /** Records which nodes must know the time by now. */
  recordContacts(): void {
    const atMs = this.nowMs;
    if (this.#samplesBetween(atMs - RECOVERY_MS, atMs).some(({ isMisleading }) => isMisleading)) return;
    for (const node of this.nodes) {
      const machine = this.mesh.machine(node.name);
      if (this.faultsSince(atMs, node).length === 0 && atMs > RECOVERY_MS && !this.hasFalseWitness(machine))
        this.#contacts.push({ node, atMs, hasAgreed: machine.clockErrorMs === 0 });
    }
  }

  /** Whether the machine's clock is wrong, and has agreed with another wrong clock since the boot. */
  hasFalseWitness(machine: VirtualMachine): boolean {
    const samples = this.#samplesBetween(this.nowMs - machine.boot!.uptimeMs(), this.nowMs);
    return machine.clockErrorMs !== 0 && samples.some(({ agreeing }) => agreeing.includes(machine));
  }

  /** Waits until the mesh has recovered from all faults. */
  async calmDown(): Promise<void> {
    await this.mesh.sleep(RECOVERY_MS + 1);
    while (this.history.since(this.nowMs).length > 0) await this.mesh.sleep(2_000);
    this.recordContacts();
  }

  /** This method asks no node, so the judges do not depend on what the nodes believe. */
  doubtsAt({ node, atMs }: Reading): Doubts {
    const { name } = node;
    const wasAlone = this.#samplesBetween(atMs, atMs + STAMP_MS).some(({ errorsMs }) => errorsMs[name] !== 0);
    // A site whose own clock has agreed with its keeper does not follow that keeper into a wrong time.
    const holds = (contact: Contact) =>
      (contact.hasAgreed && !this.isKeeper(name)) ||
      !this.#samplesBetween(contact.atMs, atMs + STAMP_MS).some(({ isMisleading }) => isMisleading);
    if (this.#contacts.some((contact) => contact.node === node && contact.atMs <= atMs && holds(contact)))
      return { wasAlone: false, hasRebooted: false, isUncorrectable: false, hasStayedWrong: false, wasMisled: false };
    const boot = this.#boots.get(node)!;
    const next = this.#contacts.find((contact) => contact.node.name === name && contact.atMs > atMs);
    const metMs = next?.atMs ?? this.nowMs;
    const untilMet = this.#samplesBetween(this.nowMs - boot.uptimeMs(), metMs);
    const faults = this.history
      .since(atMs)
      .filter((each) => each.machine === name && each.fromMs < metMs && each.toMs > atMs);
    const jumps = untilMet.filter(({ jumped }) => jumped === name);
    const isMissed = (jump: Sample) =>
      jump.atMs >= atMs &&
      faults.some((fault) => isOutage(fault) && fault.fromMs - TICK_MS <= jump.atMs && jump.atMs <= fault.toMs);
    const hasRebooted = this.#boots.get(next?.node ?? this.mesh.machine(name).node!) !== boot || jumps.some(isMissed);
    return {
      wasAlone,
      hasRebooted,
      isUncorrectable: wasAlone && (hasRebooted || faults.some(({ kind }) => kind === "full")),
      hasStayedWrong:
        jumps.length === 0 && this.#samplesBetween(atMs, metMs).every(({ errorsMs }) => disagrees(errorsMs[name]!)),
      wasMisled: untilMet.some(({ isMisleading }) => isMisleading),
    };
  }
}

function drawPlan(random: Random): Partial<Plan> {
  const leaves = random.pick([0, 0, 1, 1, 2]);
  return {
    keepers: random.pick([1, 1, 2]),
    others: random.intBetween(leaves === 0 ? 1 : 0, random.pick([2, 2, 3]) - leaves),
    leaves,
    programs: ["tables"],
    faults: FAULTS.filter(() => random.chance(0.3)),
    roster: "keepers",
    tableLimits: { compact: random.chance(0.5) },
    fileBytes: random.pick([1, 8]) * 1024,
    hasRules: false,
    flood: 0,
    largeShare: 0,
  };
}
