/**
 * Checks that no answer claims to be complete while an event is missing, and that the mesh calls events lost only if
 * a fault has destroyed them. When the faults are over, an operator accepts the losses, and the other checks follow.
 */

import type { MeshError } from "@meshwork/base";
import { acceptTopicLoss, type Completeness, type EventLoss } from "@meshwork/events";
import type { VirtualNode } from "@meshwork/events/testing";
import { Incarnations, positionFromText } from "@meshwork/log";
import { batchesOn } from "./damages.js";
import { FULL_READ } from "./excuses.js";
import { withKeptEvents } from "./kept-events.js";
import type { Workload } from "./stage.js";
import { isKeeper, TOPICS, type World } from "./world.js";
import type { Sale, Writers } from "./writers.js";

export class Answers implements Workload {
  readonly #world: World;
  readonly #writers: Writers;

  constructor(world: World, writers: Writers) {
    this.#world = world;
    this.#writers = writers;
  }

  step(): void {
    const world = this.#world;
    const node = world.anyNode();
    if (node === undefined || world.casualtiesOf(TOPICS.events).damaged.size === 0) return;
    if (world.random.chance(0.3)) void world.run(node, () => this.#read(node));
    if (world.random.chance(0.3) && world.plan.roster !== "none") void world.run(node, () => this.#ask(node));
  }

  /** A read that is not live and ends without an error must have each event that a keeper had confirmed before. */
  async #read(node: VirtualNode): Promise<void> {
    const world = this.#world;
    const calledAtMs = world.nowMs;
    const confirmed = this.#writers.offered
      .filter(({ outcome, hasCopy }) => outcome === "stored" && hasCopy)
      .map(({ serial }) => serial);
    const found = new Set<number>();
    const read = async () => {
      for await (const { json } of node.read<Sale>(TOPICS.events, { live: false, looks: true }))
        found.add(json().serial);
    };
    const asked = { node, topic: TOPICS.events, confirmed };
    const [, { running, listed }] = await withKeptEvents(world, asked, () => world.call(node, "a read", read()));
    if (!node.life.isAlive) return;
    const lacking = [...running].filter((serial) => !found.has(serial));
    const lacksOnlyUnlisted = listed.size < running.size && !lacking.some((serial) => listed.has(serial));
    if (world.cases.violates(FULL_READ, { lacksOnlyUnlisted }, lacking.length > 0))
      world.find("answers/short-read", `a read on ${node.name} since ${calledAtMs} has ended without ${lacking}`);
  }

  /**
   * The position of a complete answer must contain each damaged event up to the time asked. It does contain an event
   * whose damage no node has noticed yet, so the check demands only what the mesh could know.
   */
  async #ask(node: VirtualNode): Promise<Completeness> {
    const world = this.#world;
    const { damaged, destroyed } = world.casualtiesOf(TOPICS.events);
    const until = node.host.clock.wallMs() - 1;
    const stored = [...damaged].filter(([serial]) => this.#writers.offered[serial]!.outcome === "stored");
    const answer = await world.call(node, "complete", node.events.sites.completeness(TOPICS.events, { until }));
    const words = `${node.name} hears ${JSON.stringify(answer)}`;
    const isFalse = ({ state, writer }: EventLoss) => state === "lost" && !this.#mayHaveSkipped(writer!.id);
    if (answer.losses.some(isFalse) && destroyed.size === 0) world.find("answers/false-loss", words);
    if (!answer.isComplete) return answer;
    const position = positionFromText(answer.position, this.#incarnations());
    const isCovered = ({ writer, incarnation, first, last, timeMs }: (typeof stored)[number][1]) =>
      timeMs > until ||
      // The check may overlook a writer that is cut off and has never delivered an event.
      (position.endsOf(writer).length === 0 && world.phase === "faults") ||
      position.missing(writer, incarnation, first, last).length === 0;
    const [serial] = stored.find(([, batch]) => !isCovered(batch)) ?? [];
    if (serial !== undefined) world.find("answers/complete-without-event", `${serial} is missing, and ${words}`);
    return answer;
  }

  /** Returns the order of all incarnations, because a position names only the last three of each writer. */
  #incarnations(): Incarnations {
    const { mesh } = this.#world;
    const known = new Incarnations();
    const intact = mesh.machines.flatMap(({ drive }) => batchesOn(drive.diskAt(`topics/shop/${TOPICS.events}`)));
    for (const batch of [
      ...intact.map(({ batch }) => batch),
      ...this.#world.casualtiesOf(TOPICS.events).damaged.values(),
    ])
      known.learn(batch.writer, batch.incarnation, batch.origin);
    return known;
  }

  async finish(): Promise<void> {
    const world = this.#world;
    const topics = [TOPICS.events, TOPICS.table];
    // Reading each disk finds all damage, as the scrub would do within a week. The nodes restart first, because a log
    // serves its last writes from memory. The restart also shows that the earlier losses are stored.
    const isDamaged = topics.some((topic) => world.casualtiesOf(topic).damaged.size > 0);
    if (isDamaged) await Promise.all(world.nodes.map((node) => Promise.race([world.stop(node), node.ended])));
    for (const machine of world.mesh.machines)
      for (const topic of topics) await world.onNode((node) => readDisk(node, topic), machine);
    await world.mesh.sleep(60_000);
    const ignoreLoss = (error: MeshError) => error.code === "MESH_E_EVENTS_LOST" || Promise.reject(error);
    await world.onNode((node) => this.#read(node).catch(ignoreLoss));
    if (world.plan.roster !== "none") await world.onNode((node) => this.#ask(node));
    let open = "";
    await world.settle(async () => {
      const keeper = world.nodes.find(({ name }) => isKeeper(name));
      for (const topic of topics) {
        const { accepted } = keeper ? await acceptTopicLoss(keeper, world.keepers, topic) : { accepted: [] };
        const hasReal = accepted.some(({ writer }) => !this.#mayHaveSkipped(writer));
        if (hasReal && world.casualtiesOf(topic).destroyed.size === 0 && !this.#mayDelete(topic))
          world.find("answers/false-loss", `${JSON.stringify(accepted)} of ${topic} are accepted as lost`);
      }
      const figures = await Promise.all(world.nodes.map(({ events }) => events.figures()));
      open = `${world.nodes.filter((_, at) => figures[at]!.some(({ missing }) => missing)).map(({ name }) => name)}`;
      return open.length;
    }, 400_000);
    if (open !== "") world.find("answers/missing-for-ever", `${open} still misses events`);
  }

  /**
   * A writer that appends while the end of its log is unreadable skips the numbers that the unreadable bytes may hold.
   * Those numbers count as lost, although they may never have been used.
   */
  #mayHaveSkipped(writer: string): boolean {
    const { mesh, history } = this.#world;
    const { name } = mesh.machines.find(({ id }) => id.startsWith(writer))!;
    return history.since(0).some(({ kind, machine }) => kind === "unreadable" && machine === name);
  }

  /** Whether the keepers delete events of the topic, so that a copy which has survived a fault may go later. */
  #mayDelete(topic: string): boolean {
    return topic === TOPICS.table && Object.keys(this.#world.plan.tableLimits).length > 0;
  }
}

async function readDisk(node: VirtualNode, topic: string): Promise<void> {
  try {
    for await (const _ of node.read(topic, { from: "disk", live: false, looks: true }).batches());
  } catch (error) {
    if ((error as MeshError).code !== "MESH_E_EVENTS_LOST") throw error;
  }
}
