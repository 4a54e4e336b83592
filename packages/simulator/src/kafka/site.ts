/** Runs the real port in each process of one machine, and remembers which record each of its offsets has named. */
import type { VirtualMachine, VirtualNode } from "@meshwork/events/testing";
import { type PortSettings, type TestClient, VirtualPort } from "@meshwork/kafka/testing";
import { stackOf } from "../events/run-events.js";
import { KEEPS_RANGE, NAMES_ONE_RECORD, ONE_OFFSET } from "./excuses.js";
import type { Incident, WorldFacts } from "./facts.js";

const RANGE_OFFSETS = 1e12;

/** The warnings on which exceptions of the manual rely, each with a part of its text. */
const WARNINGS = {
  "new-range": "gets new offsets",
  late: "consumers get them out of order",
  overtaken: "names an event that retention has deleted",
} as const;

/** A client has learnt that an offset names a record. An acknowledgement has no epoch. */
export interface Sighting {
  readonly serial: number;
  readonly partition: number;
  readonly offset: number;
  readonly epoch?: number;
}

export class Site {
  readonly machine: VirtualMachine;
  readonly name: string;
  /** Undefined while the process is off, or runs without the port. */
  port: VirtualPort | undefined;
  startsWithoutPort = false;
  offUntilMs = 0;
  /** The serial numbers of the records that a fault has taken from this machine's disk. */
  readonly lost = new Set<number>();
  readonly incidents: { readonly kind: Incident; readonly atMs: number }[] = [];
  readonly #world: WorldFacts;
  readonly #settings: Partial<PortSettings>;
  /** The last sighting of each offset and of each record. */
  readonly #sightings = new Map<string, Sighting & { readonly atMs: number }>();
  readonly #ranges = new Set<number>();
  readonly #waiting: (() => void)[] = [];

  constructor(world: WorldFacts, machine: VirtualMachine, settings: Partial<PortSettings>) {
    this.#world = world;
    this.machine = machine;
    this.name = machine.name;
    this.#settings = settings;
  }

  /** The number of ranges in which clients have seen offsets. */
  get ranges(): number {
    return this.#ranges.size;
  }

  note(...kinds: Incident[]): void {
    for (const kind of kinds) this.incidents.push({ kind, atMs: this.#world.nowMs });
  }

  has(kind: Incident, fromMs = 0): boolean {
    return this.incidents.some((each) => each.kind === kind && fromMs <= each.atMs);
  }

  start(node: VirtualNode): void {
    const world = this.#world;
    const isLeftOut = this.startsWithoutPort && world.phase === "faults";
    this.startsWithoutPort = false;
    if (isLeftOut) {
      world.log(`${this.name} runs without the port`);
      this.note("no-port");
      return;
    }
    const startMs = world.nowMs;
    void node.ended.then(() => {
      if (world.cases.violates(KEEPS_RANGE, { world, site: this }, this.has("new-range", startMs)))
        world.find("offsets/given-up", `${this.name} has begun a new range without a cause`);
    });
    const onLine = (line: string, stack: string | undefined) => {
      world.log(`${this.name} says: ${line}`);
      for (const kind of Object.keys(WARNINGS) as (keyof typeof WARNINGS)[]) {
        if (!line.includes(WARNINGS[kind])) continue;
        this.note(kind);
        world.cases.raised(this.name, kind);
      }
      if (/^(Type|Range|Reference|Assertion)Error/.test(stack ?? "")) world.find("ends/uncaught", stack!);
    };
    void Promise.race([node.ended, node.closing]).then(() => (this.port = undefined));
    VirtualPort.start(node, this.#settings, onLine).then(
      (port) => {
        if (!node.life.isAlive || node.isClosing) return;
        this.port = port;
        for (const wake of this.#waiting.splice(0)) wake();
      },
      (error) => world.find("served/port-stays-down", stackOf(error)),
    );
  }

  /** Resolves with a new connection as soon as the port is open. */
  async connect(clientId: string): Promise<TestClient> {
    while (this.port === undefined) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    return this.port.connect(clientId);
  }

  /** Within one lineage, offsets and records correspond to each other without exception. */
  lineageOf(offset: number): string {
    return `${Math.floor(offset / RANGE_OFFSETS)} ${this.incidents.filter(({ kind }) => kind === "setback").length}`;
  }

  /** Judges a sighting against the earlier sightings of its offset and of its record. */
  saw(sighting: Sighting): void {
    const world = this.#world;
    const { serial, partition, offset, epoch } = sighting;
    const [place, range] = [`${partition}/${offset}`, Math.floor(offset / RANGE_OFFSETS)];
    this.#ranges.add(range);
    const replace = (key: string) => {
      const earlier = this.#sightings.get(key);
      this.#sightings.set(key, { ...sighting, atMs: world.nowMs });
      return earlier && { ...earlier, world, site: this, record: world.written[serial]!, sinceMs: earlier.atMs };
    };
    const namesTwo = (earlier: Sighting) =>
      world.find("offsets/names-two", `at ${this.name}, ${place} names the records ${earlier.serial} and ${serial}`);
    const ofOffset = replace(place);
    if (ofOffset && world.cases.violates(NAMES_ONE_RECORD, ofOffset, ofOffset.serial !== serial)) namesTwo(ofOffset);
    // Within one epoch, not even a setback excuses a second record.
    const ofEpoch = epoch !== undefined && replace(`${place} in epoch ${epoch}`);
    if (ofEpoch && ofEpoch.serial !== serial) namesTwo(ofEpoch);
    const ofRecord = replace(`${serial} in range ${range}`);
    if (ofRecord && world.cases.violates(ONE_OFFSET, ofRecord, ofRecord.offset !== offset))
      world.find("offsets/moved", `at ${this.name}, the record ${serial} moves from ${ofRecord.offset} to ${offset}`);
  }
}
