/**
 * A group while its keepers and members crash, start, join and are cut off from each other. Then all heals, and must hold:
 *
 * - Every event has run to its end.
 * - Without splits, none ran twice, unless it failed or its program crashed, and the events of a key kept their order.
 */

import { VirtualClock } from "@meshwork/log/testing";
import { Random } from "@meshwork/protocol/testing";
import type { Link } from "@meshwork/replicator/testing";
import { GroupJudge } from "./group-judge.js";
import { GroupMachine, type GroupRule, type GroupWorld, numberOf } from "./group-machines.js";

const STEPS = 60;
const HEAL_MS = 120_000;
const KEYS = 6;

export interface GroupsOptions {
  readonly seed: number;
  readonly omit?: GroupRule | undefined;
}

export interface GroupsResult {
  readonly failure: string | undefined;
  readonly events: number;
  readonly runs: number;
  readonly faults: Readonly<Record<string, number>>;
}

export async function runGroups({ seed, omit }: GroupsOptions): Promise<GroupsResult> {
  const schedule = new Schedule(seed, omit);
  let failure: string | undefined;
  try {
    failure = await schedule.run();
  } catch (error) {
    failure = (error as Error).stack ?? String(error);
  }
  const { events, judge } = schedule.world;
  return { failure, events: events.length, runs: judge.runs.length, faults: schedule.faults };
}

class Schedule {
  readonly world: GroupWorld;
  readonly faults: Record<string, number> = {};
  readonly #links = new Map<string, Link>();
  readonly #hasSplits: boolean;

  constructor(seed: number, omit: GroupRule | undefined) {
    const random = new Random(seed, "groups");
    const clock = new VirtualClock();
    this.#hasSplits = random.chance(0.3);
    this.world = {
      clock,
      random,
      events: [],
      judge: new GroupJudge(clock),
      machines: [],
      omit,
      linkBetween: (one, other) => this.#linkBetween(one, other),
    };
    const { machines } = this.world;
    for (let index = random.intBetween(1, 3); index > 0; index--)
      machines.push(new GroupMachine(`k${index}`, true, this.world));
    for (let index = random.intBetween(2, 6); index > 0; index--)
      machines.push(new GroupMachine(`m${index}`, false, this.world));
  }

  #linkBetween(one: GroupMachine, other: GroupMachine): Link {
    const name = [one.id, other.id].sort().join(" ");
    const link = this.#links.get(name) ?? { latencyMs: this.world.random.intBetween(1, 60), isCut: false, ends: [] };
    this.#links.set(name, link);
    return link;
  }

  async run(): Promise<string | undefined> {
    const { random, machines, clock } = this.world;
    this.world.judge.isStored = (id) => machines.some((machine) => machine.isKeeper && machine.hasStored(id));
    for (const machine of machines) machine.start();
    this.#look();
    for (let step = 0; step < STEPS; step++) {
      this.#append(random.int(20));
      this.#harm();
      await clock.run(random.chance(0.5) ? random.int(300) : random.int(5_000));
    }
    for (const link of this.#links.values()) link.isCut = false;
    for (const machine of machines) if (machine.life === undefined) machine.start();
    this.#look();
    await clock.run(HEAL_MS);
    return this.#judge();
  }

  #append(count: number): void {
    const { events, random, clock } = this.world;
    for (let left = count; left > 0; left--) {
      const key = random.chance(0.7) ? `k${random.int(KEYS)}` : undefined;
      events.push({ n: events.length + 1, key, atMs: clock.nowMs() });
    }
  }

  #harm(): void {
    const { random, machines } = this.world;
    const machine = random.pick(machines);
    const kind = this.#hasSplits && random.chance(0.4) ? "split" : machine.life === undefined ? "start" : "crash";
    this.faults[kind] = (this.faults[kind] ?? 0) + 1;
    if (kind === "split") this.#split();
    else if (kind === "start") machine.start();
    else machine.crash();
    this.#look();
  }

  /** Cuts the machines into two parts, or joins them again. */
  #split(): void {
    const { random, machines } = this.world;
    const isHealed = [...this.#links.values()].some(({ isCut }) => isCut);
    const side = new Set(machines.filter(() => random.chance(0.5)));
    for (const one of machines)
      for (const other of machines)
        if (one !== other) this.#linkBetween(one, other).isCut = !isHealed && side.has(one) !== side.has(other);
  }

  /** Each node hears of what has changed, after another while. */
  #look(): void {
    const { machines, random, clock } = this.world;
    for (const one of machines) {
      for (const other of machines) {
        if (one === other) continue;
        const isReachable = () => other.life !== undefined && !this.#linkBetween(one, other).isCut;
        const afterMs = isReachable() ? random.intBetween(50, 1_000) : random.intBetween(1_500, 5_000);
        clock.after(afterMs, () => {
          if (one.life !== undefined) one.sees(other, isReachable());
        });
      }
    }
  }

  #judge(): string | undefined {
    const { events, judge } = this.world;
    const idOf = new Map(judge.runs.map(({ id }) => [numberOf(id), id]));
    const open = events.filter(({ n }) => !judge.isDone(idOf.get(n) ?? ""));
    if (open.length > 0) return `${open.length} events never ended, such as ${open[0]!.n} of ${open[0]!.key}`;
    if (this.#hasSplits) return undefined;
    const order = new Map<string, string[]>();
    for (const { n, key } of events) if (key !== undefined) order.set(key, [...(order.get(key) ?? []), idOf.get(n)!]);
    return judge.doubled[0] ?? judge.disordered(order);
  }
}
