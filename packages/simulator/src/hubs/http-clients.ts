/**
 * Runs HTTP programs at keepers, at another member and at a leaf. Checks that a reader never skips an event, and that a
 * repeated Idempotency-Key stores nothing twice (docs/how-to/clients.md).
 */

import type { MeshError } from "@meshwork/base";
import type { TopicEvent } from "@meshwork/events";
import type { VirtualNode } from "@meshwork/events/testing";
import { FIND_HOME_MS } from "../events/leaves.js";
import type { Workload } from "../events/stage.js";
import type { Sale } from "../events/writers.js";
import { HttpPorts } from "./http-port.js";
import { HttpReader, READER_KINDS } from "./http-readers.js";
import { HttpTill } from "./http-till.js";
import { HttpWriters } from "./http-writers.js";
import { type HubWorld, TOPICS } from "./world.js";

const LEAF = "leaf1";

export class HttpClients implements Workload {
  readonly #ports: HttpPorts;
  readonly #writers: HttpWriters;
  readonly #readers: readonly HttpReader[];
  readonly #till: HttpTill;

  constructor(world: HubWorld) {
    const random = world.random.fork();
    const leaf = { sendEveryMs: random.pick([0, 5_000]), hasBadUplink: random.chance(0.5) };
    if (random.chance(0.5)) world.addMachine(LEAF, { leaf, fileBytes: world.plan.fileBytes });
    this.#ports = new HttpPorts(world, random);
    this.#writers = new HttpWriters(this.#ports);
    this.#till = new HttpTill(this.#ports, this.#writers);
    this.#readers = random.sample(READER_KINDS, 2).map((kind) => new HttpReader(this.#ports, this.#writers, kind));
  }

  onStart(node: VirtualNode): void {
    this.#ports.open(node);
  }

  step(): void {
    const { world, random } = this.#ports;
    if (world.plan.faults.includes("disconnect") && random.chance(0.03)) world.mesh.forgetPort(LEAF);
    this.#writers.step();
    for (const reader of this.#readers) reader.step();
    this.#till.step();
  }

  async finish(): Promise<void> {
    const { world } = this.#ports;
    const [writers, readers] = [this.#writers, this.#readers];
    let events: TopicEvent<Sale>[] = [];
    // A reader may have received events that it has not handled. It gets them again only in a new stream.
    for (const reader of readers) reader.leave();
    writers.repeatAll();
    await world.settle(() => writers.pending);
    await world.settle(async () => {
      events = await world.onNode(readAll, world.keepers[0]);
      return writers.lacking(events).length;
    }, FIND_HOME_MS);
    writers.judge(events);
    await world.settle(() => {
      const behind = readers.filter((reader) => reader.skipped(events).length > 0);
      for (const reader of behind) reader.connect();
      return behind.flatMap((reader) => reader.skipped(events)).length;
    }, FIND_HOME_MS);
    for (const reader of readers) reader.judge(events);
    await this.#till.judge(events);
  }
}

/** Resolves with the events that the mesh still has, also if a fault has destroyed others. */
async function readAll(node: VirtualNode): Promise<TopicEvent<Sale>[]> {
  const events: TopicEvent<Sale>[] = [];
  try {
    for await (const batch of node.read<Sale>(TOPICS.http, { live: false, looks: true }).batches())
      events.push(...batch);
  } catch (error) {
    if ((error as MeshError).code !== "MESH_E_EVENTS_LOST") throw error;
  }
  return events;
}
