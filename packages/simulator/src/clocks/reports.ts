/** Each machine reports its status under its own key. Checks that no wrong time freezes a key. */
import type { VirtualNode } from "@meshwork/events/testing";
import type { Workload } from "../events/stage.js";
import { LATER_WINS } from "./excuses.js";
import { type ClockWorld, TIMED } from "./world.js";

export class Reports implements Workload {
  readonly #world: ClockWorld;
  /** For each key, the number of its last acknowledged report. */
  readonly #latest = new Map<string, number>();
  #count = 0;

  constructor(world: ClockWorld) {
    this.#world = world;
  }

  step(): void {
    const node = this.#world.anyNode();
    if (node !== undefined) void this.#world.run(node, () => this.#report(node, node.name));
  }

  async #report(node: VirtualNode, key: string): Promise<void> {
    const number = ++this.#count;
    this.#world.log(`${node.name} reports status ${number} for ${key}`);
    await node.append(TIMED.status, number, { key });
    if (node.life.isAlive) this.#latest.set(key, number);
  }

  async finish(): Promise<void> {
    const world = this.#world;
    await this.#judge();
    // A keeper has now stored all reports, so its own change must win against any of their times.
    for (const key of this.#latest.keys()) await world.onNode((node) => this.#report(node, key), world.keepers[0]);
    await world.mesh.sleep(2_000);
    await this.#judge();
  }

  async #judge(): Promise<void> {
    const world = this.#world;
    const table = await world.onNode((node) => node.table<number>(TIMED.status));
    const isFrozen = ([key, number]: [string, number]) => (table.get(key) ?? 0) < number;
    await world.settle(() => [...this.#latest].filter(isFrozen).length);
    for (const [key, number] of this.#latest)
      if (world.cases.violates(LATER_WINS, undefined, isFrozen([key, number])))
        world.find("time/frozen-key", `${key} has the status ${table.get(key)} instead of ${number}`);
    await table.close();
  }
}
