/** A program that stores its position with each event. It judges what it gets by the promises of the manual. */
import type { VirtualNode } from "@meshwork/events/testing";
import { writerOf } from "@meshwork/log";
import { type Sale, TOPIC, type World } from "./world.js";

/**
 * The pauses of a slow reader. A reader has 5 s to finish a file that was deleted, so it loses that file during the
 * longest pause.
 */
const PAUSES_MS = [0, 0, 0, 1_000, 7_000];

export class Reader {
  isSlow: boolean;
  readonly #world: World;
  readonly #name: string;
  readonly #tags = new Set<string>();
  /** Holds the highest number that the reader has got of each incarnation. */
  readonly #highest = new Map<string, number>();
  /** Holds the sum of `missed` for each writer. */
  readonly #missed = new Map<string, number>();
  #last: { readonly position: string } | undefined;

  constructor(world: World, name: string, isSlow = false) {
    this.#world = world;
    this.#name = name;
    this.isSlow = isSlow;
  }

  /** Resumes reading after the last event. Resolves with the reason if the read has failed or its process has ended. */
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

  /** A read that ends normally must return all that its keeper has or had when the read began. */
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

  /** Events may be absent only if the bucket is damaged, and `missed` has counted them. */
  expect(verdict: string, sales: readonly Sale[]): void {
    const lacking = this.lacking(sales);
    const isCounted = ({ writer }: Sale) =>
      lacking.filter((sale) => sale.writer === writer).length <= (this.#missed.get(writer) ?? 0);
    const tags = lacking.filter((sale) => !(this.#world.hasDamage && isCounted(sale))).map(({ tag }) => tag);
    if (tags.length > 0) this.#world.find(verdict, `${this.#name} lacks ${tags.join(" ")}`);
  }
}
