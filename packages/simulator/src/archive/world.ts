/**
 * The state of one run of the archive simulation: the virtual mesh, its randomly drawn configuration (`Plan`), and all
 * events that the writers have appended.
 */
import { type MachineOptions, type VirtualMachine, VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import { Random } from "@meshwork/protocol/testing";
import { Cases } from "../excuses.js";

export const TOPIC = "sales";
export const BUCKET_FOLDER = `shop/${TOPIC}`;
/**
 * With these sizes, a log file or an archive object holds about two events, and a keeper's disk holds one or two log
 * files.
 */
export const EVENT_BYTES = 400;
export const FILE_BYTES = 1_024;
/** The interval between a keeper's uploads. A real keeper uses one hour. */
export const ARCHIVE_EVERY_MS = 5_000;
/** The topic's retention time in those simulation runs in which events expire. It corresponds to the option `days`. */
export const MAX_AGE_MS = 60_000;
const YEAR_MS = 365 * 86_400_000;

const FAULTS = [
  "kill",
  "stop",
  "lost-disk",
  "backup",
  "replacement",
  "split",
  "outage",
  "bad-uploads",
  "writer-leaves",
  "writer-backup",
] as const;
export type Fault = (typeof FAULTS)[number];

interface Plan {
  readonly keepers: number;
  readonly diskBytes: number;
  /**
   * If true, the keepers cannot reach each other from the start, and faults are injected into their uploads. The
   * keepers then race to upload archive objects with the same number but different events.
   */
  readonly isRace: boolean;
  readonly isClosed: boolean;
  /** How objects can disappear from the bucket in this run. */
  readonly loss: "none" | "damage" | "expiry";
  /** In some runs in which events expire, clocks jump back and forth between the true time and this error. */
  readonly clockErrorMs: number;
  readonly faults: readonly Fault[];
}

export interface Sale {
  /** A unique string in the event's body, by which the event can be found in the bytes of a log file. */
  readonly tag: string;
  readonly writer: string;
  readonly incarnation: string;
  readonly n: number;
  readonly atMs: number;
}

export class World {
  readonly mesh: VirtualMesh;
  readonly plan: Plan;
  readonly keepers: VirtualMachine[];
  readonly writers: VirtualMachine[];
  /** A keeper has confirmed these events. */
  readonly confirmed: Sale[] = [];
  /**
   * The events that are allowed to be lost, because a fault has destroyed the last copy that any keeper had. Each event
   * is identified by the text in its body, such as `<sale 7>`.
   */
  readonly destroyed = new Set<string>();
  /** Counts the faults that have happened so far, by their kind. */
  readonly faults: Record<string, number> = {};
  readonly cases = new Cases();
  readonly findings: string[] = [];
  readonly trace: string[] | undefined;
  hasDamage = false;
  #appends = 0;

  constructor(seed: number, isTraced: boolean) {
    this.mesh = new VirtualMesh(seed);
    const { random } = this.mesh;
    const isRace = random.chance(0.25);
    const errorMs = new Random(seed, "clocks").pick([0, YEAR_MS, YEAR_MS, -YEAR_MS, -56 * YEAR_MS]);
    const plan: Omit<Plan, "clockErrorMs"> = {
      isRace,
      diskBytes: FILE_BYTES * (isRace ? 1 : random.intBetween(1, 2)),
      keepers: isRace ? 2 : random.pick([1, 1, 2, 2, 3]),
      isClosed: random.chance(0.4),
      loss: random.weighted({ none: 7, damage: 1.5, expiry: 1.5 }),
      faults: [
        ...random.sample(FAULTS, isRace ? 1 : random.intBetween(2, 5)),
        ...(isRace || random.chance(0.4) ? ["bad-uploads" as const] : []),
      ],
    };
    this.plan = { ...plan, clockErrorMs: plan.loss === "expiry" ? errorMs : 0 };
    this.trace = isTraced ? [JSON.stringify(this.plan)] : undefined;
    this.mesh.isClosed = this.plan.isClosed;
    this.keepers = Array.from({ length: this.plan.keepers }, () => this.addKeeper());
    this.writers = [this.add("till"), this.add("till")];
  }

  get nowMs(): number {
    return this.mesh.clock.nowMs();
  }

  /** The names of the numbered objects that the bucket holds now. Marker files, such as `expired-…`, are left out. */
  get objects(): string[] {
    return this.mesh.bucket.namesIn(BUCKET_FOLDER).filter((name) => /^\d/.test(name));
  }

  /** Starts a new machine. */
  add(type: string, options: MachineOptions = {}): VirtualMachine {
    const machine = this.mesh.machine(`${type}${this.mesh.machines.length + 1}`, options);
    this.start(machine);
    return machine;
  }

  addKeeper(): VirtualMachine {
    const days = this.plan.loss === "expiry" ? MAX_AGE_MS / 86_400_000 : undefined;
    return this.add("keeper", {
      keep: { [TOPIC]: { archive: true, bytes: this.plan.diskBytes, days } },
      fileBytes: FILE_BYTES,
      archiveEveryMs: ARCHIVE_EVERY_MS,
    });
  }

  start({ name }: VirtualMachine): void {
    const node = this.mesh.start(name);
    this.log(`${name} starts`);
    if (this.trace !== undefined)
      node.onNotice = (notice) => this.log(`${name}: ${notice.kind} ${"error" in notice ? notice.error : ""}`);
  }

  /** Stops a node gracefully, and checks that no timer, file or stream outlives it. */
  async stop({ node, name }: VirtualMachine): Promise<void> {
    const left = await node!.close();
    this.log(`${name} has stopped`);
    if (left.timers + left.files + left.streams > 0) this.find("leftovers", `${name}: ${JSON.stringify(left)}`);
  }

  append(node: VirtualNode, copies = 1): void {
    const tag = `<sale ${++this.#appends}>`;
    const atMs = this.nowMs;
    node.events.append(TOPIC, tag.padEnd(EVENT_BYTES), { copies }, (error, incarnation, n) => {
      this.log(`${tag} of ${node.name}: ${error ?? `confirmed as ${incarnation}/${n}`}`);
      if (error === undefined) this.confirmed.push({ tag, writer: node.id, incarnation, n, atMs });
    });
  }

  hasExpired({ atMs }: Pick<Sale, "atMs">): boolean {
    return this.plan.loss === "expiry" && this.nowMs - atMs >= MAX_AGE_MS;
  }

  log(line: string): void {
    this.trace?.push(`${(this.nowMs / 1_000).toFixed(3)} ${line}`);
  }

  find(verdict: string, detail: string): void {
    this.findings.push(`${verdict}: ${detail}`);
    this.log(`FINDING ${verdict}: ${detail}`);
  }
}
