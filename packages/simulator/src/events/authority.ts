/**
 * The simulated mesh's authority, which signs the topic rules. Each signed document contains the newest rule of every
 * topic.
 */
import type { VirtualMachine } from "@meshwork/events/testing";
import type { Rule } from "@meshwork/protocol";
import type { World } from "./world.js";

export const serialAt = ({ rules }: VirtualMachine): number => rules?.serial ?? 0;

export class Authority {
  /** The serial number of the newest rules document. */
  serial = 0;
  readonly #world: World;
  readonly #rules = new Map<string, Rule>();

  constructor(world: World) {
    this.#world = world;
    world.mesh.onRules = (machine) => world.log(`${machine.name} has the rules ${serialAt(machine)}`);
  }

  /** Replaces the rule of a topic. Without `rule`, it clears the rule. */
  sign(topic: string, rule?: Omit<Rule, "topic">): void {
    const world = this.#world;
    if (rule === undefined) this.#rules.delete(topic);
    else this.#rules.set(topic, { topic, ...rule });
    const rules = [...this.#rules.values()];
    world.log(`the authority signs the rules ${++this.serial}: ${JSON.stringify(rules)}`);
    world.mesh.signRules(rules, (world.anyNode() ?? world.random.pick(world.mesh.machines)).name);
  }

  /** Returns the number of machines whose rules document is older than `serial`. */
  countLacking(serial = this.serial): number {
    return this.#world.mesh.machines.filter((machine) => serialAt(machine) < serial).length;
  }
}
