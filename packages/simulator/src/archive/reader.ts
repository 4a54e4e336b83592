/**
 * A simulated reader that saves its position after each event. It checks the events that it receives against the
 * guarantees of the manual.
 */
import type { VirtualNode } from "@meshwork/events/testing";
import { writerOf } from "@meshwork/log";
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
      if (n < highest && this.#expectsOrder) world.find("order", `${this.#name} gets ${tag} late`);
      if (n < highest && !this.#missed.get(from.id))
        world.find("order", `${this.#name} gets ${tag} late, and missed has not announced it`);
      this.#tags.add(tag);
      this.#highest.set(incarnation, Math.max(n, highest));
      this.#missed.set(from.id, (this.#missed.get(from.id) ?? 0) + missed);
      this.#last = event;
      const pauseMs = this.isSlow ? world.mesh.random.pick(PAUSES_MS) : 0;
      if (pauseMs > 0) await node.life.sleep(pauseMs);
    }
  }

  /**
   * Whether each writer's events must arrive in order. They may arrive out of order after a keeper has lost events, or
   * while it catches up with other keepers.
   */
  get #expectsOrder(): boolean {
    const { keepers, loss, faults, isRace } = this.#world.plan;
    const disturbing = ["lost-disk", "backup", "replacement", ...(keepers > 1 ? ["kill", "stop", "split"] : [])];
    return loss === "none" && !isRace && !faults.some((fault) => disturbing.includes(fault));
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
    return sales.filter((sale) => this.#world.mustExist(sale) && !this.#tags.has(sale.tag));
  }

  /**
   * Reports a failure if the reader lacks any of these events. A missing event is excused only if the archive's bucket
   * is damaged and the read has reported the loss in `missed`.
   */
  expect(verdict: string, sales: readonly Sale[]): void {
    const lacking = this.lacking(sales);
    const isCounted = ({ writer }: Sale) =>
      lacking.filter((sale) => sale.writer === writer).length <= (this.#missed.get(writer) ?? 0);
    const tags = lacking.filter((sale) => !(this.#world.hasDamage && isCounted(sale))).map(({ tag }) => tag);
    if (tags.length > 0) this.#world.find(verdict, `${this.#name} lacks ${tags.join(" ")}`);
  }
}
