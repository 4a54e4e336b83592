/** Simulates programs that open, change and close a table on any node, and checks the table's values. */
import type { TopicTable } from "@meshwork/events";
import type { VirtualNode } from "@meshwork/events/testing";
import { TABLE_CURRENT, TABLES_AGREE } from "./excuses.js";
import { withKeptEvents } from "./kept-events.js";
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
  /** Whether the program that made this change was told that a keeper has stored it. */
  isConfirmed: boolean;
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
      void world.run(node, async () => this.#handles.push(await this.#open(node)));
    if (usable.length === 0) return;
    const handle = random.pick(usable);
    for (let left = random.length(5); left > 0; left--) void world.run(handle.node, () => this.#change(handle));
    if (random.chance(0.25)) this.#close(handle);
  }

  get #confirmed(): number[] {
    return this.#changes.flatMap(({ isConfirmed }, serial) => (isConfirmed ? serial : []));
  }

  async #open(node: VirtualNode): Promise<Handle> {
    const world = this.#world;
    const calledAtMs = world.nowMs;
    world.log(`${node.name} opens the table`);
    const asked = { node, topic: TOPICS.table, confirmed: this.#confirmed };
    let wasOpenOnLeaf = false;
    const open = () => {
      const { topicTables, topicTablesFollowed } = node.events.sizes();
      wasOpenOnLeaf = node.host.leaf !== undefined && topicTables! > topicTablesFollowed!;
      return world.call(node, "table", node.table<Price>(TOPICS.table));
    };
    const [table, { running, listed }] = await withKeptEvents(world, asked, open);
    const handle = { node, table };
    if (!isUsable(node)) return handle;
    if (!table.isCurrent) {
      if (world.faultsSince(calledAtMs, node).length === 0)
        world.find("tables/stale-when-opened", `${node.name} says without cause that its table is not current`);
      return handle;
    }
    const stale = this.#staleIn(handle, running);
    const lacksOnlyUnlisted = listed.size < running.size && this.#staleIn(handle, listed) === undefined;
    const opening = { lacksOnlyUnlisted, wasOpenOnLeaf, hasMissedEvents: this.#mayLackValues(handle) };
    if (world.cases.violates(TABLE_CURRENT, opening, stale !== undefined))
      world.find("tables/stale-when-opened", `${stale} after a call at ${calledAtMs}`);
    return handle;
  }

  async #change({ node, table }: Handle): Promise<void> {
    const world = this.#world;
    const { random } = world;
    const key = random.pick(KEYS);
    const serial = this.#changes.length;
    const known = this.#valueOf({ node, table }, key);
    const isDeletion = key !== "vat" && random.chance(0.1);
    const change = { key, isDeletion, replaces: known?.serial, isConfirmed: false };
    this.#changes.push(change);
    if (this.#isCareless && known !== undefined && random.chance(0.2)) Reflect.set(known, "serial", -1);
    const copies = isKeeper(node.name) ? 0 : random.pick([0, 1, 1]);
    const value = { serial, padding: "x".repeat(random.int(400)) };
    world.log(`${node.name} ${isDeletion ? "deletes" : "sets"} ${key} as ${serial}`);
    await world.call(node, "set", isDeletion ? table.delete(key, { copies }) : table.set(key, value, { copies }));
    if (node.life.isAlive && (copies > 0 || isKeeper(node.name))) change.isConfirmed = true;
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

  /** Describes a value in the table that one of the changes in `owed` has replaced, if there is such a value. */
  #staleIn(handle: Handle, owed: ReadonlySet<number>): string | undefined {
    for (const key of new Set(KEYS)) {
      const changes = this.#changes.filter((change) => change.key === key);
      const confirmed = this.#changes.filter((change, serial) => change.key === key && owed.has(serial));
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
      const handle = known ?? (await this.#open(node));
      if (known === undefined) this.#handles.push(handle);
      const values = [...new Set(KEYS)].map((key) => this.#valueOf(handle, key)?.serial);
      const { isCurrent } = handle.table;
      const stale = isCurrent ? this.#staleIn(handle, new Set(this.#confirmed)) : `${node.name} is not current`;
      return { stale, hasMissedEvents: isCurrent && this.#mayLackValues(handle), content: JSON.stringify(values) };
    };
    let copies: Awaited<ReturnType<typeof open>>[] = [];
    let contents = new Set<string>();
    await world.settle(async () => {
      copies = await Promise.all(machines.map((machine) => world.onNode(open, machine)));
      const whole = copies.filter(({ hasMissedEvents }) => !hasMissedEvents);
      contents = new Set(whole.map(({ content }) => content));
      return whole.filter(({ stale }) => stale !== undefined).length + Math.max(0, contents.size - 1);
    });
    const [wrong] = copies.filter((copy) => world.cases.violates(TABLES_AGREE, copy, copy.stale !== undefined));
    if (wrong !== undefined) world.find("tables/stale-for-ever", wrong.stale!);
    else if (contents.size > 1) world.find("tables/differ", [...contents].join(" and "));
  }
}
