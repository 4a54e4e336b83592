/**
 * Simulates programs that append events. Checks that the results of their calls agree with the events that the mesh
 * holds in the end.
 */

import type { MeshError } from "@meshwork/base";
import type { VirtualNode } from "@meshwork/events/testing";
import { DURABLE } from "./excuses.js";
import { isBlocked, isOutage } from "./history.js";
import type { Workload } from "./stage.js";
import { isKeeper, TOPICS, type World } from "./world.js";

const KEYS = 6;
const KEYS_OF_LONG_LISTS = 40;
const TOO_LARGE_BYTES = 2 ** 20 + 1;
/**
 * An event that is streamed to `appendAll` must be on the writer's disk within this time, even if no further event
 * follows.
 */
const STREAM_MS = 5_000;

/** The body of every event. */
export interface Sale {
  readonly serial: number;
  readonly padding?: string;
}

export interface Offered {
  readonly serial: number;
  readonly key: string | undefined;
  readonly writer: VirtualNode;
  readonly atMs: number;
  storedAtMs?: number;
  /** What the writer was told about the event. After a crash or a timeout, the outcome stays "unknown". */
  outcome: "unknown" | "stored" | "refused";
  /** True if a keeper has the event when the append succeeds. */
  hasCopy: boolean;
  /** True if the event was streamed to `appendAll` and was not on the writer's disk after `STREAM_MS`. */
  wasLate?: boolean;
}

export class Writers implements Workload {
  /** Holds all events that programs have tried to append, by their serial numbers. */
  readonly offered: Offered[] = [];
  onStored = (_: Offered) => {};
  readonly #world: World;
  #flood: number;

  constructor(world: World) {
    this.#world = world;
    this.#flood = world.plan.flood;
  }

  step(): void {
    const world = this.#world;
    const { random, plan } = world;
    const node = world.anyNode();
    if (node === undefined) return;
    if (this.#flood > 0 && random.chance(0.2)) {
      this.#appendAll(node, this.#list(node, this.#flood));
      this.#flood = 0;
    } else if (plan.programs.includes("streams") && random.chance(0.3)) {
      const count = random.intBetween(1, 12);
      if (!random.chance(0.5)) this.#appendAll(node, this.#stream(node, count));
      else if (!plan.hasLongLists) this.#appendAll(node, this.#list(node, count));
      // The log seals the second list before it has written the first one.
      else for (let left = 2; left > 0; left--) this.#appendAll(node, this.#list(node, 12 + 2 * count));
    } else for (let left = random.length(8); left > 0; left--) this.#append(node);
  }

  /** Appends one event with each key, as a list or with concurrent calls. */
  appendKeys(node: VirtualNode, keys: readonly string[]): void {
    const sales = keys.map((key) => this.#offer(node, true, key));
    if (this.#world.random.chance(0.5)) this.#appendAll(node, sales);
    else for (const sale of sales) this.#append(node, sale);
  }

  #offer(writer: VirtualNode, isSmall = false, givenKey?: string): Sale {
    const { random, plan, nowMs } = this.#world;
    const serial = this.offered.length;
    const key = random.chance(plan.hotShare) ? "hot" : `k${random.int(plan.hasLongLists ? KEYS_OF_LONG_LISTS : KEYS)}`;
    const hasKey = random.chance(plan.keyShare);
    this.offered.push({
      serial,
      key: givenKey ?? (hasKey ? key : undefined),
      writer,
      atMs: nowMs,
      outcome: "unknown",
      hasCopy: isKeeper(writer.name),
    });
    if (isSmall || !random.chance(plan.largeShare)) return { serial };
    return { serial, padding: "x".repeat(random.chance(0.2) ? TOO_LARGE_BYTES : random.int(60_000)) };
  }

  #told(serial: number, outcome: Offered["outcome"]): void {
    const offered = this.offered[serial]!;
    offered.outcome = outcome;
    if (outcome !== "stored") return;
    if (offered.wasLate)
      this.#world.find("counts/held-back", `${offered.writer.name} had not stored ${serial} of its stream after 5 s`);
    offered.storedAtMs = this.#world.nowMs;
    this.onStored(offered);
  }

  #append(node: VirtualNode, sale = this.#offer(node)): void {
    const world = this.#world;
    const options = { key: this.offered[sale.serial]!.key, copies: world.random.pick([0, 0, 1]) };
    this.offered[sale.serial]!.hasCopy ||= options.copies > 0;
    world.log(`${node.name} appends ${sale.serial} with the key ${options.key}`);
    world.call(node, "append", node.append(TOPICS.events, sale, options)).then(
      () => node.life.isAlive && this.#told(sale.serial, "stored"),
      (error: MeshError) => error.code === "MESH_E_BODY_TOO_LARGE" && this.#told(sale.serial, "refused"),
    );
  }

  *#list(node: VirtualNode, count: number): Generator<Sale> {
    for (let left = count; left > 0; left--) yield this.#offer(node, count > 100);
  }

  async *#stream(node: VirtualNode, count: number): AsyncGenerator<Sale> {
    const { random, history } = this.#world;
    for (const sale of this.#list(node, count)) {
      yield sale;
      const pauseMs = random.pick([0, 20, 200, STREAM_MS]);
      await Promise.race([node.life.sleep(pauseMs), node.closing]);
      // When the node closes, the simulated program chooses at random: it ends its stream of events, or leaves the
      // stream open without yielding again.
      if (node.isClosing) return void (random.chance(0.5) && (await new Promise(() => {})));
      const own = history.since(this.#world.nowMs - STREAM_MS).filter(({ machine }) => machine === node.name);
      if (pauseMs < STREAM_MS || own.some((fault) => isOutage(fault) || isBlocked(fault))) continue;
      // The event should be on disk by now. If it is not, mark it as late, but do not fail the simulation yet.
      // `appendAll` may have failed at an earlier event, and then does not have to store this event. The simulator
      // learns that only when `appendAll` ends.
      const isStored = await isOnDisk(node, sale).catch(
        (error: MeshError) => error.code === "MESH_E_EVENTS_LOST" || Promise.reject(error),
      );
      if (!isStored && !this.#world.casualtiesOf(TOPICS.events).damaged.has(sale.serial))
        this.offered[sale.serial]!.wasLate = true;
    }
  }

  #appendAll(node: VirtualNode, sales: Iterable<Sale> | AsyncIterable<Sale>): void {
    const world = this.#world;
    const serials: number[] = [];
    const labels = (sale: unknown) => {
      const { serial } = sale as Sale;
      serials.push(serial);
      const { key } = this.offered[serial]!;
      return key === undefined ? undefined! : { key };
    };
    const told = (count: number, rest: Offered["outcome"]) => {
      world.log(`${node.name} has appended ${count} events from ${serials[0]} on`);
      for (const [at, serial] of node.life.isAlive ? serials.entries() : [])
        this.#told(serial, at < count ? "stored" : rest);
    };
    const copies = world.plan.programs.includes("streams") ? world.random.pick([0, 0, 1]) : 0;
    world.call(node, "appendAll", node.appendAll(TOPICS.events, sales, { labels, copies })).then(
      (count) => told(count, "refused"),
      ({ code, message }: MeshError) => {
        const count = Number(/the first (\d+) events are stored/.exec(message)?.[1] ?? 0);
        // The first `count` events are stored. After a disk error, the later events may exist too, because a keeper can
        // receive an event before the writer's own write fails. After any other error, the later events must not exist.
        told(count, code === "MESH_E_DATA_DIR" ? "unknown" : "refused");
      },
    );
  }

  async finish(): Promise<void> {
    const world = this.#world;
    const serialsOf = async (...where: [] | [(typeof world.keepers)[number]]) =>
      (await world.readAll<Sale>(TOPICS.events, ...where)).map(({ json }) => json().serial);
    const lacking = (serials: readonly number[]) => {
      const found = new Set(serials);
      const { destroyed } = world.casualtiesOf(TOPICS.events);
      return this.offered.filter(
        ({ serial, outcome }) => outcome === "stored" && !found.has(serial) && !destroyed.has(serial),
      );
    };
    for (const keeper of world.keepers) {
      let missing: readonly Offered[] = [];
      await world.settle(async () => {
        missing = lacking(await serialsOf(keeper));
        return missing.length;
      });
      if (missing.length > 0)
        world.find(
          "counts/keeper-lacks",
          `${keeper.name} lacks ${missing.length} events, such as ${missing[0]!.serial}`,
        );
    }
    const serials = await serialsOf();
    const found = new Set(serials);
    const [lost] = this.offered.filter(({ serial, outcome }) => {
      const isDestroyed = world.casualtiesOf(TOPICS.events).destroyed.has(serial);
      return outcome === "stored" && world.cases.violates(DURABLE, { isDestroyed }, !found.has(serial));
    });
    const refused = serials.find((serial) => this.offered[serial]!.outcome === "refused");
    if (lost !== undefined) world.find("counts/lost", `${lost.writer.name} was told that ${lost.serial} is stored`);
    if (refused !== undefined) world.find("counts/refused-but-stored", `the mesh has ${refused}`);
    if (found.size < serials.length) world.find("counts/duplicated", "a reader got an event twice");
  }
}

async function isOnDisk(node: VirtualNode, { serial }: Sale): Promise<boolean> {
  for await (const { json } of node.read<Sale>(TOPICS.events, { from: "disk", live: false, looks: true }))
    if (json().serial === serial) return true;
  return false;
}
