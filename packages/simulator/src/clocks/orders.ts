/** Simulates programs that append events with a delay or a lifetime, and measures both against the true time. */
import type { VirtualNode } from "@meshwork/events/testing";
import type { Workload } from "../events/stage.js";
import { DELAY, LIFETIME } from "./excuses.js";
import { type ClockWorld, type Doubts, type Reading, TIMED, TOLERANCE_MS } from "./world.js";

/** The clocks of two nodes take part. */
const MARGIN_MS = 2 * TOLERANCE_MS;

interface Order extends Reading {
  readonly delayMs?: number;
  readonly expiresMs?: number;
  isStored?: boolean;
  /** The first run, as a reading of each keeper that may have led the group. */
  run?: readonly Reading[];
}

export class Orders implements Workload {
  readonly #world: ClockWorld;
  /** The body of each event is its index in this list. */
  readonly #orders: Order[] = [];
  readonly #worker: string;

  constructor(world: ClockWorld) {
    this.#world = world;
    this.#worker = world.random.pick(world.mesh.machines.filter(({ options }) => options.leaf === undefined)).name;
  }

  onStart(node: VirtualNode): void {
    const world = this.#world;
    if (node.name !== this.#worker) return;
    void world.run(node, () =>
      node.work<number>(TIMED.orders, { group: "cancel" }, ({ json }) => {
        world.log(`${node.name} runs order ${json()}`);
        this.#orders[json()]!.run ??= world.keepers.map((keeper) => ({ node: keeper.node!, atMs: world.nowMs }));
      }),
    );
  }

  step(): void {
    const world = this.#world;
    const { random } = world;
    const node = world.anyNode();
    if (node === undefined) return;
    const span = random.chance(0.5)
      ? { delayMs: random.intBetween(30_000, 90_000) }
      : { expiresMs: random.intBetween(30_000, 600_000) };
    const order: Order = { node, atMs: world.nowMs, ...span };
    const index = this.#orders.push(order) - 1;
    world.log(`${node.name} appends order ${index} with ${JSON.stringify(span)}`);
    void world.run(node, async () => {
      await node.append(TIMED.orders, index, span);
      order.isStored = node.life.isAlive;
    });
  }

  async finish(): Promise<void> {
    const world = this.#world;
    const isOwed = (order: Order) => order.isStored && !world.cases.excuseOf(DELAY, this.#doubtsOf(order));
    await world.settle(() => this.#orders.filter((order) => order.delayMs && !order.run && isOwed(order)).length);
    const fromMs = world.nowMs;
    const alive = new Set((await world.readAll<number>(TIMED.orders)).map(({ json }) => json()));
    for (const [index, order] of this.#orders.entries()) {
      const { atMs, delayMs, expiresMs, isStored, run } = order;
      if (!isStored) continue;
      const endMs = atMs + (delayMs ?? expiresMs!);
      const ranMs = run?.[0]?.atMs;
      const doubts = this.#doubtsOf(order);
      if (delayMs !== undefined) {
        if (world.cases.violates(DELAY, doubts, ranMs === undefined || ranMs < endMs - MARGIN_MS))
          world.find("time/wrong-delay", `order ${index} is due at ${endMs}, and has run at ${ranMs}`);
        continue;
      }
      const isWrong = alive.has(index) ? fromMs > endMs + MARGIN_MS : world.nowMs < endMs - MARGIN_MS;
      if (world.cases.violates(LIFETIME, doubts, isWrong))
        world.find("time/wrong-expiry", `order ${index} expires at ${endMs}, and is read: ${alive.has(index)}`);
    }
  }

  #doubtsOf(order: Order): Doubts {
    const world = this.#world;
    const doubts = world.doubtsAt(order);
    const leaders = order.delayMs === undefined ? [] : (order.run ?? []);
    return { ...doubts, wasMisled: doubts.wasMisled || leaders.some((each) => world.doubtsAt(each).wasMisled) };
  }
}
