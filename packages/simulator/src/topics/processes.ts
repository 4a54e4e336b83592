/**
 * Manages the processes of the simulated machines: starts them, informs them of the keepers, crashes them and restarts
 * them.
 */

import type { Life } from "@meshwork/log/testing";
import type { Invariant } from "@meshwork/replicator";
import type { EventLedger } from "./event-ledger.js";
import type { Links } from "./links.js";
import type { Programs } from "./programs.js";
import type { Surroundings, TopicMachine } from "./topic-machine.js";
import type { TopicWorld } from "./topic-world.js";
import { nameOf } from "./trace.js";

/** The time after which the other machines learn that a machine has crashed. */
const NOTICED_MS = 4_000;

export class Processes {
  readonly #world: TopicWorld;
  readonly #links: Links;
  readonly #programs: Programs;
  readonly #around: Surroundings;

  /** `omit` selects an invariant of the replication protocol that the nodes violate on purpose. */
  constructor(world: TopicWorld, links: Links, ledger: EventLedger, programs: Programs, omit: Invariant | undefined) {
    this.#world = world;
    this.#links = links;
    this.#programs = programs;
    this.#around = {
      clock: world.clock,
      omit,
      writesZeros: world.writesZeros,
      networkOf: (machine, topic, life) => links.networkOf(machine, topic, life, this.#around),
      search: (machine, _, life) => void this.#search(machine, life),
      onStart: (machine) => ledger.judgeDeletions(machine),
      onDelete: (machine, isKept, work) => ledger.delete(machine, isKept, work),
      machineAt: (address) => world.at(address),
      writerAt: (writer) => world.writers.find(({ options }) => options.id.startsWith(writer))?.options.address,
      crash: (machine) => this.crashAndRestart(machine),
      fail: (machine, text) => void (text !== undefined && world.fail(`${nameOf(machine)}: ${text}`)),
      trace: (machine, event, decisions) => world.trace.addDecisions(machine, event, decisions),
    };
  }

  async start(machine: TopicMachine): Promise<void> {
    const { random, clock, machines } = this.#world;
    if (!(await machine.start(random.fork(), this.#around))) return;
    if (machine.options.role === "keeper") this.announce(machine);
    if (!machine.options.isRemote) {
      const { life } = machine;
      clock.after(random.intBetween(20, 500), () => {
        if (life?.isAlive !== true || machine.running === undefined) return;
        for (const other of machines)
          if (other !== machine && other.keeps && other.running !== undefined)
            machine.view.set(other.options.address, other.asKeeper);
        machine.isIntroduced = true;
        machine.keepersAre();
      });
    }
    if (machine.options.role === "reader")
      for (const [topic, running] of machine.running!) void this.#programs.read(machine, topic, running);
  }

  /** Tells the other members, after a random delay, that a keeper has started or is gone. */
  announce(machine: TopicMachine): void {
    const { random, clock, machines } = this.#world;
    const { boots } = machine;
    for (const other of machines) {
      if (other === machine || other.options.isRemote) continue;
      clock.after(random.intBetween(10, 1_500), () => {
        if (other.running === undefined || machine.boots !== boots) return;
        if (machine.running === undefined || !machine.keeps) other.view.delete(machine.options.address);
        else other.view.set(machine.options.address, machine.asKeeper);
        other.keepersAre();
      });
    }
  }

  /**
   * Simulates how a node of a linked mesh searches for keepers. Such a node has to search, because its directory does
   * not list the keepers.
   */
  async #search(machine: TopicMachine, life: Life): Promise<void> {
    const { random, clock, machines } = this.#world;
    await clock.sleep(random.intBetween(20, 2_000));
    const found = machines.filter(
      (other) => other.keeps && other.running !== undefined && !this.#links.between(machine, other).isCut,
    );
    if (!life.isAlive || found.length === 0) return;
    machine.view = new Map(found.map(({ options: { address } }) => [address, { id: address }]));
    machine.keepersAre();
  }

  crash(machine: TopicMachine): void {
    const { life, boots } = machine;
    if (life === undefined) return;
    life.isAlive = false;
    machine.life = undefined;
    machine.running = undefined;
    for (const [topic, disk] of machine.disks) machine.disks.set(topic, disk.crash());
    this.#world.trace.add(`${nameOf(machine)} crashes`);
    this.#links.hasCrashed(life);
    this.#world.clock.after(NOTICED_MS, () => {
      if (machine.boots === boots && machine.life === undefined) this.announce(machine);
    });
  }

  /** Restarts the machine after `afterMs`, unless something else has started it by then. */
  restart(machine: TopicMachine, afterMs: number): void {
    const { boots } = machine;
    this.#world.clock.after(afterMs, () => {
      if (machine.life !== undefined || machine.boots !== boots) return;
      this.#links.hasRestarted();
      void this.start(machine);
    });
  }

  restartAll(): void {
    for (const machine of this.#world.machines) if (machine.life === undefined) this.restart(machine, 0);
  }

  crashAndRestart(machine: TopicMachine): void {
    const { random } = this.#world;
    this.crash(machine);
    this.restart(machine, random.chance(0.5) ? random.int(1_000) : random.int(40_000));
  }
}
