/** Simulates programs that open, change and close a table on any node, and checks the table's values. */
import type { TopicTable } from "@meshwork/events";
import type { VirtualNode } from "@meshwork/events/testing";
import type { Verdict } from "./findings.js";
import { isUsable, type Workload } from "./stage.js";
import { isKeeper, TOPICS, type World } from "./world.js";

const KEYS = ["tea", "tea", "tea", "tea", "coffee", "coffee", "cake", "vat"];

export interface Price {
  serial: number;
  padding: string;
}

interface Change {
  readonly key: string;
  readonly isDeletion: boolean;
  /**
   * The serial number of the value that the program saw when it made this change. The change must supersede that value.
   */
  readonly replaces: number | undefined;
  /** The time at which the simulated program that made this change was told that a keeper has stored it. */
  confirmedAtMs: number;
}

interface Handle {
  readonly node: VirtualNode;
  readonly table: TopicTable<Price>;
}

export class Tables implements Workload {
  readonly #world: World;
  /** Holds all changes by their serial numbers. */
  readonly #changes: Change[] = [];
  #handles: Handle[] = [];
  /** Whether the programs mutate the objects that the table returns. */
  readonly #isCareless: boolean;

  constructor(world: World) {
    this.#world = world;
    this.#isCareless = world.random.chance(0.1);
  }

  step(): void {
    const world = this.#world;
    const { random } = world;
    const node = world.anyNode();
    this.#handles = this.#handles.filter((handle) => handle.node.life.isAlive);
    const usable = this.#handles.filter((handle) => isUsable(handle.node));
    if (node !== undefined && random.chance(usable.length === 0 ? 1 : 0.25))
      void world.run(node, async () => this.#handles.push(await this.#open(node, "tables/stale-when-opened")));
    if (usable.length === 0) return;
    const handle = random.pick(usable);
    for (let left = random.length(5); left > 0; left--) void world.run(handle.node, () => this.#change(handle));
    if (random.chance(0.25)) this.#close(handle);
  }

  async #open(node: VirtualNode, verdict: Verdict): Promise<Handle> {
    const world = this.#world;
    const calledAtMs = world.nowMs;
    // If the table is already open on this node, `node.table` returns that copy without catching up. The check below
    // therefore allows such a copy to lack the changes of the last few seconds.
    const { topicTables, topicTablesFollowed } = node.events.sizes();
    const isShared = this.#handles.some((handle) => handle.node === node) || topicTables! > topicTablesFollowed!;
    world.log(`${node.name} opens the table`);
    const handle = { node, table: await world.call(node, "table", node.table<Price>(TOPICS.table)) };
    if (!world.history.isCalmSince(calledAtMs)) return handle;
    // Allow more time if there are leaves. A leaf pushes its change to only one keeper, and the other keepers pull the
    // change ten seconds later.
    const behindMs = world.plan.leaves > 0 ? 15_000 : 2_000;
    const stale = this.#staleIn(handle, calledAtMs - (isShared ? behindMs : 0));
    if (stale) world.find(verdict, stale);
    return handle;
  }

  async #change({ node, table }: Handle): Promise<void> {
    const world = this.#world;
    const { random } = world;
    const key = random.pick(KEYS);
    const serial = this.#changes.length;
    const known = this.#valueOf({ node, table }, key);
    const isDeletion = key !== "vat" && random.chance(0.1);
    const change = { key, isDeletion, replaces: known?.serial, confirmedAtMs: Number.POSITIVE_INFINITY };
    this.#changes.push(change);
    if (this.#isCareless && known !== undefined && random.chance(0.2)) Reflect.set(known, "serial", -1);
    const copies = isKeeper(node.name) ? 0 : random.pick([0, 1, 1]);
    const value = { serial, padding: "x".repeat(random.int(400)) };
    world.log(`${node.name} ${isDeletion ? "deletes" : "sets"} ${key} as ${serial}`);
    await world.call(node, "set", isDeletion ? table.delete(key, { copies }) : table.set(key, value, { copies }));
    if (node.life.isAlive && (copies > 0 || isKeeper(node.name))) change.confirmedAtMs = world.nowMs;
  }

  #close(handle: Handle): void {
    const world = this.#world;
    const { node, table } = handle;
    world.log(`${node.name} closes a table`);
    this.#handles = this.#handles.filter((other) => other !== handle);
    for (let times = world.random.intBetween(1, 2); times > 0; times--)
      void world.run(node, () => world.call(node, "the close of a table", table.close()));
  }

  #valueOf({ node, table }: Handle, key: string): Price | undefined {
    const value = table.get(key);
    if (value === undefined || this.#changes[value.serial]?.key === key) return value;
    this.#world.find("tables/foreign-value", `nobody has set ${key} to ${value.serial}, which ${node.name} has`);
    return undefined;
  }

  /**
   * Describes a stale value in the table, if there is one. A value is stale if a newer change of its key was confirmed
   * before `beforeMs`. A table whose `isCurrent` is false also counts as stale. During a fault, `isCurrent` may rightly
   * be false, so call this method only while no fault disturbs the mesh.
   */
  #staleIn(handle: Handle, beforeMs: number): string | undefined {
    if (!handle.table.isCurrent) return `${handle.node.name} says that its table is not current`;
    if (this.#mayLackValues(handle)) return undefined;
    for (const key of new Set(KEYS)) {
      const changes = this.#changes.filter((change) => change.key === key);
      const confirmed = changes.filter(({ confirmedAtMs }) => confirmedAtMs < beforeMs);
      const serial = this.#valueOf(handle, key)?.serial;
      const isStale =
        serial === undefined
          ? !handle.table.has(key) && confirmed.length > 0 && !changes.some(({ isDeletion }) => isDeletion)
          : confirmed.some((change) => this.#hasReplaced(change, serial));
      if (isStale) return `${handle.node.name} has ${serial ?? "no value"} for ${key}`;
    }
    return undefined;
  }

  /**
   * Returns the table's flag `hasMissedEvents`. If the flag is set, the simulation does not count missing values as a
   * violation. Only a size limit at the keepers, or damage, can make a table miss events. If the flag is set without either,
   * this method reports a violation.
   */
  #mayLackValues({ node, table }: Handle): boolean {
    const world = this.#world;
    const { damaged, destroyed } = world.casualtiesOf(TOPICS.table);
    const mayMiss = (world.phase === "faults" || world.plan.tableLimits.compact ? damaged : destroyed).size > 0;
    if (table.hasMissedEvents && world.plan.tableLimits.bytes === undefined && !mayMiss)
      world.find("tables/false-alarm", `${node.name} says that it has missed events, but no keeper has a limit`);
    return table.hasMissedEvents;
  }

  #hasReplaced({ replaces }: Change, serial: number): boolean {
    return replaces !== undefined && (replaces === serial || this.#hasReplaced(this.#changes[replaces]!, serial));
  }

  async finish(): Promise<void> {
    const world = this.#world;
    const { machines } = world.mesh;
    const open = async (node: VirtualNode) => {
      const known = this.#handles.find((handle) => handle.node === node);
      const handle = known ?? (await this.#open(node, "tables/stale-when-opened"));
      if (known === undefined) this.#handles.push(handle);
      const values = [...new Set(KEYS)].map((key) => this.#valueOf(handle, key)?.serial);
      const content = this.#mayLackValues(handle) ? [] : [JSON.stringify(values)];
      return { stale: this.#staleIn(handle, Number.MAX_VALUE), content };
    };
    let stale: string[] = [];
    let contents = new Set<string>();
    await world.settle(async () => {
      const tables = await Promise.all(machines.map((machine) => world.onNode(open, machine)));
      stale = tables.flatMap((table) => table.stale ?? []);
      contents = new Set(tables.flatMap(({ content }) => content));
      return stale.length + Math.max(0, contents.size - 1);
    });
    if (stale.length > 0) world.find("tables/stale-for-ever", stale[0]!);
    else if (contents.size > 1) world.find("tables/differ", [...contents].join(" and "));
  }
}
