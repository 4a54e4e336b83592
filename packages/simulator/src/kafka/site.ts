/** Runs the real port in each process of one machine, and remembers which record each of its offsets has named. */
import type { VirtualMachine, VirtualNode } from "@meshwork/events/testing";
import { type PortSettings, type TestClient, VirtualPort } from "@meshwork/kafka/testing";
import { stackOf } from "../events/run-events.js";
import type { Stage } from "../events/stage.js";

const RANGE_OFFSETS = 1e12;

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
  /** The times at which a mishap has taken something from the machine's log or ledger. */
  readonly harmsMs: Record<"log" | "ledger", number[]> = { log: [], ledger: [] };
  /**
   * Counts the times that the disk has gone back to an earlier state in a way that the node cannot notice. An offset
   * may name another record afterwards, but only in another epoch.
   */
  setbacks = 0;
  /** Whether the port has warned that events have come after later events of their writer. */
  hasWarnedOfOrder = false;
  readonly #stage: Stage;
  readonly #settings: Partial<PortSettings>;
  readonly #serials = new Map<string, number>();
  readonly #offsets = new Map<string, number>();
  readonly #ranges = new Set<number>();
  readonly #waiting: (() => void)[] = [];

  constructor(stage: Stage, machine: VirtualMachine, settings: Partial<PortSettings>) {
    this.#stage = stage;
    this.machine = machine;
    this.name = machine.name;
    this.#settings = settings;
  }

  /** The number of ranges in which clients have seen offsets. */
  get ranges(): number {
    return this.#ranges.size;
  }

  start(node: VirtualNode): void {
    const stage = this.#stage;
    const isLeftOut = this.startsWithoutPort && stage.phase === "faults";
    this.startsWithoutPort = false;
    if (isLeftOut) stage.log(`${this.name} runs without the port`);
    if (isLeftOut) return;
    const onLine = (line: string, stack: string | undefined) => {
      stage.log(`${this.name} says: ${line}`);
      this.hasWarnedOfOrder ||= line.includes("consumers get them out of order");
      if (/^(Type|Range|Reference|Assertion)Error/.test(stack ?? "")) stage.find("ends/uncaught", stack!);
    };
    void Promise.race([node.ended, node.closing]).then(() => (this.port = undefined));
    VirtualPort.start(node, this.#settings, onLine).then(
      (port) => {
        if (!node.life.isAlive || node.isClosing) return;
        this.port = port;
        for (const wake of this.#waiting.splice(0)) wake();
      },
      (error) => stage.find("served/port-stays-down", stackOf(error)),
    );
  }

  /** Resolves with a new connection as soon as the port is open. */
  async connect(clientId: string): Promise<TestClient> {
    while (this.port === undefined) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    return this.port.connect(clientId);
  }

  /** Within one lineage, offsets and records correspond to each other without exception. */
  lineageOf(offset: number): string {
    return `${Math.floor(offset / RANGE_OFFSETS)} ${this.setbacks}`;
  }

  /** Judges a sighting against all earlier ones. `mayMove` is true if the record may have got a second offset. */
  saw({ serial, partition, offset, epoch }: Sighting, mayMove: boolean): void {
    const place = `${partition}/${offset}`;
    this.#ranges.add(Math.floor(offset / RANGE_OFFSETS));
    for (const name of [
      `${place} after ${this.setbacks} setbacks`,
      epoch !== undefined && `${place} in epoch ${epoch}`,
    ]) {
      if (name === false) continue;
      const earlier = this.#serials.get(name) ?? serial;
      this.#serials.set(name, serial);
      if (earlier !== serial)
        this.#stage.find("offsets/names-two", `at ${this.name}, ${name} names the records ${earlier} and ${serial}`);
    }
    const record = `${serial} ${this.lineageOf(offset)}`;
    const earlier = this.#offsets.get(record) ?? offset;
    this.#offsets.set(record, offset);
    if (earlier !== offset && !mayMove)
      this.#stage.find(
        "offsets/moved",
        `at ${this.name}, the record ${serial} has the offsets ${earlier} and ${offset}`,
      );
  }
}
