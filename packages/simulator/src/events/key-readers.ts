/**
 * Simulates a program that reads by key while others append many keys at once, so that it gets excerpts of wide batches.
 * The program moves from node to node with its position.
 */
import type { VirtualNode } from "@meshwork/events/testing";
import type { Batch } from "@meshwork/log";
import { keyMatcher } from "@meshwork/protocol";
import type { Workload } from "./stage.js";
import { isKeeper, TOPICS, type World } from "./world.js";
import type { Sale, Writers } from "./writers.js";

const FILTER = "north/+";
const BURSTS = 3;
const BURST_EVENTS = 60;

export class KeyReaders implements Workload {
  /** The number of events that have arrived in excerpts. */
  excerpts = 0;
  readonly #world: World;
  readonly #writers: Writers;
  readonly #read = new Set<number>();
  #position: string | undefined;
  #reading: VirtualNode | undefined;
  #bursts = 0;

  constructor(world: World, writers: Writers) {
    this.#world = world;
    this.#writers = writers;
  }

  step(): void {
    const { random } = this.#world;
    const node = this.#world.anyNode();
    if (node !== undefined && random.chance(0.15) && this.#bursts++ < BURSTS) {
      const wanted = [0, 1, 2].map(() => random.int(BURST_EVENTS));
      const keys = Array.from({ length: BURST_EVENTS }, (_, n) => `${wanted.includes(n) ? "north" : "south"}/${n}`);
      this.#writers.appendKeys(node, keys);
    }
    this.#start();
  }

  #start(): void {
    const world = this.#world;
    const node = world.anyNode();
    if (node === undefined || this.#reading?.life.isAlive || (isKeeper(node.name) && world.phase === "faults")) return;
    this.#reading = node;
    const end = () => {
      if (this.#reading === node) this.#reading = undefined;
    };
    void world.run(node, () => this.#follow(node).finally(end));
  }

  async #follow(node: VirtualNode): Promise<void> {
    const world = this.#world;
    for await (const event of node.read<Sale>(TOPICS.events, { key: FILTER, after: this.#position, looks: true })) {
      if (!node.life.isAlive) return;
      const { serial } = event.json();
      world.log(`${node.name} reads ${serial} by its key`);
      if (this.#read.has(serial)) world.find("counts/duplicated", `a reader by key got ${serial} twice`);
      this.#read.add(serial);
      this.#position = event.position;
      if ((event as unknown as { batch: Batch }).batch.proof !== undefined) this.excerpts++;
      if (world.phase === "faults" && world.random.chance(0.4)) return;
    }
  }

  async finish(): Promise<void> {
    const matches = keyMatcher(FILTER);
    const wanted = (await this.#world.readAll<Sale>(TOPICS.events)).filter(({ key }) => matches(key));
    const unread = () => wanted.map(({ json }) => json().serial).filter((serial) => !this.#read.has(serial));
    await this.#world.settle(() => {
      this.#start();
      return unread().length;
    });
    if (unread().length > 0) this.#world.find("cursors/skipped", `a reader by key never got ${unread()}`);
  }
}
