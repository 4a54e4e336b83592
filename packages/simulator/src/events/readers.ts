/** Simulates a named reader that moves from node to node, as the manual describes, and checks its cursor. */

import type { MeshError } from "@meshwork/base";
import type { TopicEvents } from "@meshwork/events";
import type { VirtualNode } from "@meshwork/events/testing";
import { READER_ONCE } from "./excuses.js";
import { isUsable, type Workload } from "./stage.js";
import { TOPICS, type World } from "./world.js";
import type { Sale } from "./writers.js";

const READER = "billing";

export class Readers implements Workload {
  readonly #world: World;
  /** The events that the reader has confirmed, by calling `done` on the event itself or on a later event. */
  readonly #handled = new Set<number>();
  /** For each event, when and where the reader's confirmation (`event.done()`) resolved. */
  readonly #confirmed = new Map<number, { readonly atMs: number; readonly node: VirtualNode }>();
  /** The program that currently reads under the reader's name. Only one such program runs at a time. */
  #running: { readonly node: VirtualNode; readonly stop: AbortController } | undefined;

  constructor(world: World) {
    this.#world = world;
  }

  step(): void {
    const { random } = this.#world;
    if (random.chance(0.1)) this.#running?.stop.abort();
    this.#start(random.pick([1, 5, 50, Number.POSITIVE_INFINITY]));
  }

  #start(most: number): void {
    const world = this.#world;
    const node = world.anyNode();
    if (this.#running?.node.life.isAlive || node === undefined) return;
    const running = { node, stop: new AbortController() };
    this.#running = running;
    world.log(`${node.name} reads up to ${most} events`);
    const reading = this.#read(node, most, running.stop.signal).catch((error: MeshError) => {
      // Ignore the error if the simulation has aborted the read on purpose. The abort makes a pending confirmation
      // (`event.done()`) reject with the signal's reason.
      if (error === running.stop.signal.reason) return;
      // A named reader's read may fail if a disk is full, if its own node is ending, or if that node's disk reads
      // nothing. Any other failure violates a guarantee.
      const isExcused = world.history
        .since(world.nowMs)
        .some(
          ({ kind, machine }) =>
            kind === "full" || (kind === "unreadable" && machine === node.name && error.code === "MESH_E_DATA_DIR"),
        );
      if (isUsable(node) && !isExcused)
        world.find("cursors/loop-failed", `the loop on ${node.name} has ended with ${error.message}`);
    });
    void reading.then(() => {
      if (this.#running === running) this.#running = undefined;
    });
  }

  async #read(node: VirtualNode, most: number, signal: AbortSignal): Promise<void> {
    const events = node.read<Sale>(TOPICS.events, { reader: READER, signal });
    await this.#loop(node, events, most).finally(() => events.return?.());
  }

  async #loop(node: VirtualNode, events: TopicEvents<Sale>, most: number): Promise<void> {
    const world = this.#world;
    const { random } = world;
    const confirmChance = world.phase === "faults" ? random.pick([1, 0.3]) : 0;
    const unconfirmed: number[] = [];
    for (let left = most; left > 0; left--) {
      const next = await world.call(node, "a named reader", events.next());
      if (next.done === true || !node.life.isAlive) return;
      const { serial } = next.value.json();
      if (this.#violates(serial, { node, isOwn: next.value.from.id === node.id }))
        world.find("cursors/moved-back", `${node.name} gets ${serial} again`);
      unconfirmed.push(serial);
      if (random.chance(0.1) && world.plan.flood === 0)
        await Promise.race([node.life.sleep(random.int(500)), node.closing]);
      if (next.value.more && !random.chance(world.plan.flood > 0 ? 0.001 : confirmChance)) continue;
      const serials = unconfirmed.splice(0);
      for (const each of serials) this.#handled.add(each);
      await world.call(node, "done", next.value.done());
      world.log(`${node.name} has confirmed ${serials}`);
      for (const each of node.life.isAlive ? serials : []) this.#confirmed.set(each, { atMs: world.nowMs, node });
    }
  }

  /** Judges whether an event was delivered again after the reader had confirmed it. */
  #violates(serial: number, repeat?: { readonly node: VirtualNode; readonly isOwn: boolean }): boolean {
    const world = this.#world;
    const confirmed = this.#confirmed.get(serial);
    if (confirmed === undefined) return false;
    const faults = world.faultsUntilSpread(confirmed.atMs, confirmed.atMs, confirmed.node);
    const keepers = world.keepers.map(({ name }) => name);
    const isAway = (node: VirtualNode, { length }: readonly unknown[]) => length > 0 || node.host.leaf !== undefined;
    const hasMovedInOutage =
      repeat !== undefined &&
      repeat.node.name !== confirmed.node.name &&
      ((!keepers.includes(confirmed.node.name) && isAway(confirmed.node, faults)) ||
        (repeat.isOwn && isAway(repeat.node, world.history.since(world.nowMs))));
    return world.cases.violates(READER_ONCE, { keepers, faults, hasMovedInOutage }, repeat !== undefined);
  }

  async finish(): Promise<void> {
    const world = this.#world;
    const serials = (await world.readAll<Sale>(TOPICS.events)).map(({ json }) => json().serial);
    const skipped = () => serials.filter((serial) => !this.#handled.has(serial));
    this.#running?.stop.abort();
    await world.settle(() => {
      this.#start(Number.POSITIVE_INFINITY);
      return skipped().length;
    });
    for (const serial of this.#confirmed.keys()) this.#violates(serial);
    if (skipped().length > 0) world.find("cursors/skipped", `the reader never got ${skipped().slice(0, 5)}`);
  }
}
