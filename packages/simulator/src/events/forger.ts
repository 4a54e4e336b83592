/**
 * Simulates a careless or hostile program. It copies an event that meshwork has written, sets one header or field to an
 * unexpected value, and appends the copy. The copy excuses no broken promise.
 */
import type { VirtualNode } from "@meshwork/events/testing";
import type { Workload } from "./stage.js";
import type { World } from "./world.js";

const ODD_VALUES = ["", "-1", "0.5", "1e99", "NaN", "a/b/c", "x".repeat(300), -1, 1e99, null, [], [[]], {}];

export class Forger implements Workload {
  readonly #world: World;
  readonly #topics: readonly string[];

  constructor(world: World, topics: readonly string[]) {
    this.#world = world;
    this.#topics = topics;
  }

  step(): void {
    const node = this.#world.anyNode();
    if (node !== undefined) void this.#world.run(node, () => this.#forge(node));
  }

  async #forge(node: VirtualNode): Promise<void> {
    const world = this.#world;
    const { random } = world;
    const topic = random.pick(this.#topics);
    for await (const { key, headers, body, json } of node.read<object>(topic, { last: 1, live: false, looks: true })) {
      const odd = random.pick(ODD_VALUES);
      const hasHeaders = Object.keys(headers).length > 0;
      if (body.length === 0) return;
      const name = random.pick(Object.keys(hasHeaders ? headers : json()));
      world.log(`${node.name} forges an event of ${topic}, with ${name}: ${JSON.stringify(odd).slice(0, 20)}`);
      if (hasHeaders) world.forgedLetters++;
      if (hasHeaders) await node.append(topic, body, { key, headers: { ...headers, [name]: String(odd) } });
      else await node.append(topic, { ...json<object>(), [name]: odd }, { key });
    }
  }

  async finish(): Promise<void> {}
}
