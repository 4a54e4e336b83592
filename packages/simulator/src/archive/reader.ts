/**
 * A simulated reader that saves its position after each event. It checks the events that it receives against the
 * guarantees of the manual.
 */
import type { VirtualNode } from "@meshwork/events/testing";
import { writerOf } from "@meshwork/log";
import { IN_ORDER, WHOLE_HISTORY } from "./excuses.js";
import { type Sale, TOPIC, type World } from "./world.js";

/**
 * The possible pauses of a slow reader. A deleted log file stays readable for only 5 s. The pause of 7 s therefore
 * tests a reader whose file disappears in the middle of a read.
 */
const PAUSES_MS = [0, 0, 0, 1_000, 7_000];

export class Reader {
  isSlow: boolean;
  readonly #world: World;
  readonly #name: string;
  readonly #tags = new Set<string>();
  /** The highest event number that the reader has received from each incarnation of a writer. */
  readonly #highest = new Map<string, number>();
  /** For each writer, the total number of events that reads have reported as `missed`. */
  readonly #missed = new Map<string, number>();
  #last: { readonly position: string } | undefined;

  constructor(world: World, name: string, isSlow = false) {
    this.#world = world;
    this.#name = name;
    this.isSlow = isSlow;
  }

  /**
   * Resumes reading after the last event that this reader has received. Resolves with undefined if the read ends
   * normally. If the read fails or the node's process ends, resolves with a description of the failure.
   */
  async read(node: VirtualNode, live: boolean): Promise<string | undefined> {
    this.#world.log(`${this.#name} reads at ${node.name}`);
    const reading = this.#read(node, live).then(() => undefined, String);
    const failure = await Promise.race([reading, node.ended.then(() => "the process has ended")]);
    this.#world.log(`${this.#name} ends: ${failure ?? "normally"}`);
    return failure;
  }

  async #read(node: VirtualNode, live: boolean): Promise<void> {
    const world = this.#world;
    for await (const event of node.read(TOPIC, { live, after: this.#last?.position })) {
      if (!node.life.isAlive) return;
      const { id, n, missed, from } = event;
      const tag = event.text().trimEnd();
      const incarnation = id.slice(0, id.lastIndexOf("/"));
      const highest = this.#highest.get(incarnation) ?? 0;
      world.log(`${this.#name} gets ${tag}${missed > 0 ? `, missed ${missed}` : ""}`);
      if (this.#tags.has(tag)) world.find("duplicated", `${this.#name} gets ${tag} again`);
      const isAnnounced = Boolean(this.#missed.get(from.id));
      if (world.cases.violates(IN_ORDER, { world, isAnnounced }, n < highest))
        world.find("order", `${this.#name} gets ${tag} late${isAnnounced ? "" : ", and missed has not announced it"}`);
      this.#tags.add(tag);
      this.#highest.set(incarnation, Math.max(n, highest));
      this.#missed.set(from.id, (this.#missed.get(from.id) ?? 0) + missed);
      this.#last = event;
      const pauseMs = this.isSlow ? world.mesh.random.pick(PAUSES_MS) : 0;
      if (pauseMs > 0) await node.life.sleep(pauseMs);
    }
  }

  /**
   * Reads the topic to its end at this keeper. A read that ends normally must have returned every event that the keeper
   * had received before the read began. That includes events that are now only in the archive.
   */
  async readAllOf(keeper: VirtualNode): Promise<void> {
    const asking = keeper.events.topic(TOPIC).position();
    const seen = await Promise.race([asking.catch(() => undefined), keeper.ended]);
    if (seen === undefined) return;
    const isSeen = ({ writer, incarnation, n }: Sale) => seen.missing(writerOf(writer), incarnation, n, n).length === 0;
    const expected = this.#world.confirmed.filter(isSeen);
    if ((await this.read(keeper, false)) === undefined) this.expect("skipped", expected);
  }

  lacking(sales: readonly Sale[]): Sale[] {
    const world = this.#world;
    return sales.filter(
      (sale) => !world.destroyed.has(sale.tag) && !world.hasExpired(sale) && !this.#tags.has(sale.tag),
    );
  }

  /** Reports a failure if the reader lacks any of these events without an excuse. */
  expect(verdict: string, sales: readonly Sale[]): void {
    const lacking = this.lacking(sales);
    const isCounted = ({ writer }: Sale) =>
      lacking.filter((sale) => sale.writer === writer).length <= (this.#missed.get(writer) ?? 0);
    const world = this.#world;
    const isSkipped = (sale: Sale) =>
      world.cases.violates(WHOLE_HISTORY, { world, sale, isCounted: isCounted(sale) }, !this.#tags.has(sale.tag));
    const tags = sales.filter(isSkipped).map(({ tag }) => tag);
    if (tags.length > 0) this.#world.find(verdict, `${this.#name} lacks ${tags.join(" ")}`);
  }
}
