/** Simulates programs that call `derive` on one or two nodes, and checks the derived events. */
import type { DerivedTopic, TopicEvent } from "@meshwork/events";
import type { VirtualNode } from "@meshwork/events/testing";
import { DERIVE_ONCE } from "./excuses.js";
import { isUsable, type Workload } from "./stage.js";
import { TOPICS, type World } from "./world.js";
import type { Sale } from "./writers.js";

/** The check for duplicate results assumes that `derive` stores each result within this time after computing it. */
const STORING_MS = 5_000;

export class Derivers implements Workload {
  readonly #world: World;
  readonly #source: string;
  readonly #homes: readonly string[];
  /** Whether each derived event gets a key that is computed from its source event. */
  readonly #hasLabels: boolean;
  /** The derived topic of each node. The value is undefined while the node's call of `derive` or `close` is pending. */
  readonly #running = new Map<VirtualNode, DerivedTopic | undefined>();
  /**
   * When the function passed to `derive` was first and last called for each source event, by the event's serial number.
   */
  readonly #ran = new Map<number, { readonly firstMs: number; readonly lastMs: number }>();

  constructor(world: World) {
    const { random, plan, mesh } = world;
    const hasWholeTable = plan.programs.includes("tables") && Object.keys(plan.tableLimits).length === 0;
    this.#world = world;
    this.#source = hasWholeTable && random.chance(0.7) ? TOPICS.table : TOPICS.events;
    this.#homes = random.sample(mesh.machines, random.intBetween(1, 2)).map(({ name }) => name);
    this.#hasLabels = random.chance(0.4);
  }

  onStart(node: VirtualNode): void {
    const world = this.#world;
    if (!this.#homes.includes(node.name) || this.#running.has(node)) return;
    const labels = this.#hasLabels ? ({ json }: TopicEvent<Sale>) => ({ key: `k${json().serial % 5}` }) : undefined;
    const options = { from: this.#source, to: TOPICS.derived, labels };
    world.log(`${node.name} derives from ${this.#source}`);
    this.#running.set(node, undefined);
    void world.run(node, async () => {
      const deriving = node.derive<Sale>(options, (event) => this.#resultOf(node, event));
      this.#running.set(node, await world.call(node, "derive", deriving));
    });
  }

  #resultOf(node: VirtualNode, { json }: TopicEvent<Sale>): unknown {
    const { random, plan } = this.#world;
    const { serial } = json();
    const { nowMs } = this.#world;
    this.#ran.set(serial, { firstMs: this.#ran.get(serial)?.firstMs ?? nowMs, lastMs: nowMs });
    const result = hasResult(serial) ? { serial } : undefined;
    if (plan.flood > 0) return result;
    if (random.chance(plan.flakyShare / 2)) throw new Error("the database is busy");
    return random.chance(plan.slowShare) ? node.life.sleep(random.int(2_000)).then(() => result) : result;
  }

  step(): void {
    const world = this.#world;
    const node = world.anyNode();
    if (node === undefined || !world.random.chance(0.15)) return;
    const derived = this.#running.get(node);
    if (derived === undefined) return void this.onStart(node);
    world.log(`${node.name} stops deriving`);
    this.#running.set(node, undefined);
    const close = () => world.run(node, () => world.call(node, "the close of derive", derived.close()));
    void Promise.all([close(), world.random.chance(0.3) && close()]).then(() => this.#running.delete(node));
  }

  async finish(): Promise<void> {
    const world = this.#world;
    const serialsOf = async (topic: string) =>
      (await world.readAll<Sale>(topic)).filter(({ isDeletion }) => !isDeletion).map(({ json }) => json().serial);
    const wanted = (await serialsOf(this.#source)).filter(hasResult);
    let results: number[] = [];
    let missing: number[] = [];
    await world.settle(async () => {
      for (const node of world.nodes) if (isUsable(node)) this.onStart(node);
      results = await serialsOf(TOPICS.derived);
      const found = new Set(results);
      missing = wanted.filter((serial) => !found.has(serial));
      return missing.length;
    });
    const seen = new Set<number>();
    const repeated = new Set(results.filter((serial) => seen.size === seen.add(serial).size));
    const twice = [...seen].filter((serial) => this.#violates(serial, repeated.has(serial)));
    if (missing.length > 0) world.find("derive/result-missing", `${missing.length} results, such as ${missing[0]}`);
    if (twice.length > 0)
      world.find("derive/result-twice", `readers get ${twice.length} results twice, such as ${twice[0]}`);
  }

  #violates(serial: number, isRepeated: boolean): boolean {
    const world = this.#world;
    const { firstMs, lastMs } = this.#ran.get(serial)!;
    const faults = world.faultsSince(firstMs).filter(({ fromMs }) => fromMs <= lastMs + STORING_MS);
    return world.cases.violates(DERIVE_ONCE, { keepers: world.keepers.map(({ name }) => name), faults }, isRepeated);
  }
}

const hasResult = (serial: number): boolean => serial % 3 !== 0;
