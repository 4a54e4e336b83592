/**
 * Injects the faults that affect only leaves, and checks that each leaf finds a home. Other modules of the simulation
 * run the programs on the leaves.
 */
import type { VirtualNode } from "@meshwork/events/testing";
import { RECOVERY_MS } from "./history.js";
import { isUsable, type Workload } from "./stage.js";
import type { World } from "./world.js";

/** The time within which a leaf must find a home. The pauses between its attempts grow to five minutes. */
export const FIND_HOME_MS = 360_000;

export class Leaves implements Workload {
  readonly #world: World;
  readonly #faultChance: number;

  constructor(world: World) {
    this.#world = world;
    this.#faultChance = world.random.pick([0, 0.05, 0.15]);
  }

  /**
   * Records a leaf as `disconnected` for as long as it has no home, so that the simulation's checks excuse anomalies in
   * that time.
   */
  onStart({ name, ended }: VirtualNode): void {
    const world = this.#world;
    const { leaf } = world.mesh.machine(name);
    if (leaf === undefined) return;
    let recover = world.history.begin("disconnected", name);
    leaf.onHome = () => {
      world.log(`the home of ${name} is ${leaf.home?.name ?? "lost"}`);
      recover();
      if (leaf.home === undefined) recover = world.history.begin("disconnected", name);
    };
    void ended.then(() => recover());
  }

  get #machines() {
    return this.#world.mesh.machines.filter(({ options }) => options.leaf !== undefined);
  }

  step(): void {
    const world = this.#world;
    const { random, mesh, history } = world;
    const { name, leaf } = random.pick(this.#machines);
    if (!random.chance(this.#faultChance) || leaf?.home === undefined) return;
    if (random.chance(0.5)) {
      world.log(`fault: the NAT of ${name} forgets its port`);
      mesh.forgetPort(name);
      history.begin("disconnected", name)();
    } else if (isUsable(leaf.home)) {
      world.log(`fault: the home of ${name} dies`);
      leaf.home.crash({ losesPower: random.chance(0.5) });
    }
  }

  async finish(): Promise<void> {
    const world = this.#world;
    const homeless = () => this.#machines.filter(({ leaf }) => !leaf?.home?.life.isAlive);
    await world.settle(() => homeless().length, FIND_HOME_MS);
    for (const { name } of homeless()) world.find("leaves/homeless", `${name} has no home`);
    await world.mesh.sleep(RECOVERY_MS);
  }
}
