/**
 * The shared state of one run of the topic simulation: virtual time, randomness, the machines, and the first failure.
 */
import { SimulatedDisk, VirtualClock } from "@meshwork/log/testing";
import { Random } from "@meshwork/protocol/testing";
import { Cases } from "../excuses.js";
import { type Disks, type MachineOptions, type Role, TopicMachine } from "./topic-machine.js";
import { Trace } from "./trace.js";

/** Thrown when a simulation run violates an invariant. */
export class Failure extends Error {}

export class TopicWorld {
  readonly random: Random;
  readonly clock = new VirtualClock();
  readonly cases = new Cases();
  readonly trace: Trace;
  readonly topics: readonly string[];
  readonly machines: TopicMachine[] = [];
  /**
   * The most recent time at which a cut connection was restored or a full disk got space again. Keepers cannot catch up
   * with each other before this time.
   */
  healedAtMs = Number.NEGATIVE_INFINITY;
  #values = 0;
  /** In two of five schedules, the logs write zeros behind their batches. */
  readonly writesZeros: boolean;
  /** Whether events have keys. Writers then also append many keys at once, and the last reader reads by key. */
  hasKeys = false;
  /** The number of events that the reader by key has got in excerpts of wide batches. */
  excerpts = 0;
  #failure: Failure | undefined;

  constructor(seed: number, traced: string | undefined) {
    this.random = new Random(seed, "topics");
    this.writesZeros = seed % 5 < 2;
    this.trace = new Trace(this.clock, traced);
    this.topics = this.random.chance(0.3) ? ["m/sales", "m/prices"] : ["m/sales"];
  }

  add(number: number, role: Role, more: Partial<MachineOptions> = {}, disks = this.newDisks()): TopicMachine {
    const id = number.toString(16).padStart(2, "0").repeat(32);
    const machine = new TopicMachine({ address: id, id, role, isRemote: false, ...more }, disks);
    this.machines.push(machine);
    return machine;
  }

  newDisks(): Disks {
    return new Map(this.topics.map((topic) => [topic, new SimulatedDisk(this.random.fork())]));
  }

  /** Returns a unique string to put at the start of a new event's body. */
  newValue(): string {
    return `v${++this.#values}`;
  }

  at(address: string): TopicMachine {
    return this.machines.find(({ options }) => options.address === address)!;
  }

  get keepers(): TopicMachine[] {
    return this.#having("keeper");
  }

  get writers(): TopicMachine[] {
    return this.#having("writer");
  }

  get readers(): TopicMachine[] {
    return this.#having("reader");
  }

  readsByKey(machine: TopicMachine): boolean {
    return this.hasKeys && machine === this.readers.at(-1);
  }

  #having(role: Role): TopicMachine[] {
    return this.machines.filter(({ options }) => options.role === role);
  }

  /**
   * Records a failure. The next time that `pass` advances the virtual clock, it throws the failure and so ends the
   * simulation run.
   */
  fail(text: string): void {
    this.trace.add(`FAILURE ${text}`);
    this.#failure ??= new Failure(text);
  }

  async pass(ms: number): Promise<void> {
    await this.clock.run(ms);
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Lets virtual time pass until the work is done. */
  async during(work: Promise<unknown>, ms = 60_000, what = "work"): Promise<void> {
    let isDone = false;
    work.then(
      () => {
        isDone = true;
      },
      (error) => this.fail(`${what}: ${(error as Error).message}`),
    );
    for (let passedMs = 0; !isDone && passedMs < ms; passedMs += 50) await this.pass(50);
    if (!isDone) this.fail(`${what} within ${ms} ms: not yet`);
    await this.pass(0);
  }
}
