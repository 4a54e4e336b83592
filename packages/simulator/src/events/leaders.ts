/** Records when each keeper has served the workers of a group. A split with only one leader repeats few jobs. */
import type { VirtualNode } from "@meshwork/events/testing";
import type { World } from "./world.js";

const SAMPLE_MS = 500;

export class Leaders {
  readonly #world: World;
  readonly #leads: (node: VirtualNode) => boolean;
  readonly #terms: { readonly node: VirtualNode; readonly fromMs: number; toMs: number }[] = [];

  constructor(world: World, topic: string, group: string) {
    this.#world = world;
    this.#leads = ({ life, events }) => life.isAlive && events.groups.leaders.isBusy(`shop/${topic}`, group);
    const tick = () => {
      this.sample();
      if (world.phase !== "over") world.mesh.clock.after(SAMPLE_MS, tick);
    };
    tick();
  }

  sample(): void {
    const { keepers, nowMs } = this.#world;
    for (const { node } of keepers) {
      if (node === undefined || !this.#leads(node)) continue;
      const term = this.#terms.findLast((each) => each.node === node && each.toMs >= nowMs);
      if (term === undefined) this.#terms.push({ node, fromMs: nowMs, toMs: nowMs + SAMPLE_MS });
      else term.toMs = nowMs + SAMPLE_MS;
    }
  }

  countBetween(fromMs: number, toMs: number): number {
    return new Set(this.#terms.flatMap((term) => (term.fromMs <= toMs && term.toMs >= fromMs ? term.node : []))).size;
  }
}
