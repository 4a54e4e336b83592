/**
 * Simulates programs that ask whether the topic is complete up to a given time. Checks that, after a positive answer,
 * no event from before that time arrives.
 */
import type { Completeness, SiteList } from "@meshwork/events";
import type { VirtualNode } from "@meshwork/events/testing";
import { positionFromText, writerOf } from "@meshwork/log";
import { COMPLETE } from "./excuses.js";
import type { Workload } from "./stage.js";
import { TOPICS, type World } from "./world.js";
import type { Sale, Writers } from "./writers.js";

interface Promised {
  readonly answer: Completeness;
  /**
   * The writers to which `answer` applies. It applies to a node only if the roster lists that node as a writer of the
   * topic, or if the answering keeper already has one of the node's events.
   */
  readonly writers: ReadonlySet<string>;
  /** Whether the question was about a time that had not truly come yet. */
  readonly isAhead: boolean;
}

export class Completers implements Workload {
  readonly #world: World;
  readonly #writers: Writers;
  readonly #promises: Promised[] = [];
  #wasKeeperAhead = false;

  constructor(world: World, writers: Writers) {
    this.#world = world;
    this.#writers = writers;
  }

  step(): void {
    const world = this.#world;
    const { random, mesh } = world;
    const node = world.anyNode();
    this.#watchClocks();
    if (node === undefined) return;
    if (random.chance(0.2)) {
      const declaring = () =>
        node.events.sites.expectType(random.pick(mesh.machines).name, { writes: [TOPICS.events] });
      void world.run(node, () => world.call(node, "expectType", declaring()));
    }
    // Most queries ask whether the topic is complete up to 1 ms ago. They run while the appends of this simulation step
    // are still being written.
    if (random.chance(0.5)) void world.run(node, () => this.#ask(node, random.pick([1, 1, 1, 500, 20_000])));
  }

  async #ask(node: VirtualNode, agoMs: number): Promise<void> {
    const world = this.#world;
    const list = world.random.chance(0.5) ? await world.call(node, "list", node.events.sites.list()) : undefined;
    const options = { until: node.host.clock.wallMs() - agoMs };
    const isAhead = options.until >= world.mesh.trueMs();
    const { sites } = node.events;
    const asking = world.random.chance(0.3)
      ? node.complete(TOPICS.events, options)
      : sites.completeness(TOPICS.events, options);
    const answer = await world.call(node, "complete", asking);
    world.log(`${node.name} hears: ${JSON.stringify(answer)}`);
    if (answer.isComplete) this.#promises.push({ answer, writers: writersOf(answer, list), isAhead });
  }

  #watchClocks(): void {
    for (const { clockErrorMs, options } of this.#world.mesh.machines)
      this.#wasKeeperAhead ||= clockErrorMs > 0 && options.keep !== undefined;
  }

  async finish(): Promise<void> {
    this.#watchClocks();
    for (const promise of this.#promises) await this.#judge(promise);
    await this.#judgeRoster();
  }

  async #judge({ answer, writers, isAhead }: Promised): Promise<void> {
    const world = this.#world;
    const { position: after, untilMs } = answer;
    const late = await world.onNode(async (node) => {
      for await (const { from, time, json } of node.read<Sale>(TOPICS.events, { after, live: false, looks: true })) {
        const { serial, atMs, storedAtMs } = this.#writers.offered[json().serial]!;
        const isResolved = storedAtMs !== undefined;
        const isLate =
          time <= untilMs || (isResolved && !this.#wasKeeperAhead && world.mesh.trueMs(storedAtMs) < untilMs);
        const wasSetBack = isAhead || time < world.mesh.trueMs(atMs);
        const event = { isResolved, isCounted: writers.has(writerOf(from.id)), wasSetBack };
        if (world.cases.violates(COMPLETE, event, isLate)) return serial;
      }
      return undefined;
    });
    if (late !== undefined) world.find("complete/late-event", `${late} came after ${JSON.stringify(answer)}`);
  }

  /**
   * Checks that, once the mesh has healed, the roster lists every machine, and the topic becomes complete up to the
   * time on the slowest clock.
   */
  async #judgeRoster(): Promise<void> {
    const world = this.#world;
    const { machines } = world.mesh;
    const until = Math.min(...machines.map(({ node }) => node!.host.clock.wallMs()));
    let [absent, missing] = ["", ""];
    await world.settle(async () => {
      const { sites } = await world.onNode(({ events }) => events.sites.list());
      const answer = await world.onNode(({ events }) => events.sites.completeness(TOPICS.events, { until }));
      absent = `${machines.filter(({ id }) => !sites.some((site) => site.id === id)).map(({ name }) => name)}`;
      missing = answer.missing.map((writer) => JSON.stringify(writer)).join();
      return absent.length + answer.missing.length;
    });
    if (absent !== "") world.find("complete/site-unlisted", `the roster lacks ${absent}`);
    if (missing !== "") world.find("complete/never", `the topic still waits for ${missing}`);
  }
}

function writersOf({ position, keeper }: Completeness, list: SiteList | undefined): Set<string> {
  const sites = list?.keeper === keeper ? list.sites : [];
  const declared = sites.filter(({ writes }) => writes.length > 0);
  return new Set([...positionFromText(position).writers, ...declared.map(({ id }) => writerOf(id))]);
}
