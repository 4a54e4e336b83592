/**
 * Simulates programs that use a topic which the authority deletes and later allows again. Checks that the deleted
 * events are gone, and that no other events are lost.
 */

import type { MeshError } from "@meshwork/base";
import type { VirtualNode } from "@meshwork/events/testing";
import { type Authority, serialAt } from "./authority.js";
import { heldOn } from "./faults.js";
import type { Workload } from "./stage.js";
import { RULED, type World } from "./world.js";

const { deleted: TOPIC, lookalike: LOOKALIKE } = RULED;

interface Written {
  readonly topic: string;
  /** The version number of the signed rules that the writer had when it appended the event. */
  readonly rules: number;
  isStored: boolean;
}

export class Deletions implements Workload {
  readonly #world: World;
  readonly #authority: Authority;
  /** The body of each event is its index in this list. */
  readonly #written: Written[] = [];
  /**
   * The authority deletes the topic by signing a new version of the rules. This is the number of the version that
   * deleted it most recently.
   */
  #deletedBy = 0;
  #isDeleted = false;

  constructor(world: World, authority: Authority) {
    this.#world = world;
    this.#authority = authority;
  }

  step(): void {
    const world = this.#world;
    const { random } = world;
    if (random.chance(0.12)) this.#toggle();
    const node = world.anyNode();
    if (node === undefined) return;
    for (let left = random.int(4); left > 0; left--) void this.#append(node, random.pick([TOPIC, TOPIC, LOOKALIKE]));
    if (random.chance(0.2)) void world.run(node, () => random.pick(PROGRAMS)(node));
  }

  /**
   * Deletes the topic by signing a rule, or removes that rule again. The rule is removed only after all machines have
   * received it. A machine that never saw the rule would keep the old events and bring them back. The manual allows
   * that, but this workload's check would report it as a failure.
   */
  #toggle(): void {
    const authority = this.#authority;
    if (this.#isDeleted && authority.countLacking(this.#deletedBy) > 0) return;
    this.#isDeleted = !this.#isDeleted;
    authority.sign(TOPIC, this.#isDeleted ? { isDeleted: true } : undefined);
    if (this.#isDeleted) this.#deletedBy = authority.serial;
  }

  /** Appends an event. Resolves with the error if the append fails. */
  async #append(node: VirtualNode, topic: string): Promise<MeshError | undefined> {
    const world = this.#world;
    const machine = world.mesh.machine(node.name);
    const isRefused = topic === TOPIC && machine.rules?.rules.some((rule) => rule.topic === TOPIC);
    const written = { topic, rules: serialAt(machine), isStored: false };
    const index = this.#written.push(written) - 1;
    const options = { key: `k${index % 5}`, copies: world.random.pick([0, 0, 1]) };
    try {
      await world.call(node, "append", node.append(topic, index, options));
    } catch (error) {
      return error as MeshError;
    }
    written.isStored = node.life.isAlive;
    if (isRefused) world.find("deletion/not-refused", `${node.name} has appended ${index} to the deleted topic`);
    return undefined;
  }

  async finish(): Promise<void> {
    const world = this.#world;
    const authority = this.#authority;
    await world.settle(() => authority.countLacking());
    if (this.#isDeleted) {
      await world.settle(async () => (await this.#leftovers()).length);
      const [left] = await this.#leftovers();
      if (left !== undefined) world.find("deletion/left-on-disk", left);
      this.#toggle();
      await world.settle(() => authority.countLacking());
    }
    await world.onNode(async (node) => {
      const error = await this.#append(node, TOPIC);
      if (error !== undefined) throw error;
    });
    const isDoomed = ({ topic, rules }: Written) => topic === TOPIC && rules < this.#deletedBy;
    let lost = -1;
    await world.settle(async () => {
      const found = new Set([...(await this.#indexesIn(TOPIC)), ...(await this.#indexesIn(LOOKALIKE))]);
      lost = this.#written.findIndex((written, index) => written.isStored && !isDoomed(written) && !found.has(index));
      return lost < 0 ? 0 : this.#written.length - lost;
    });
    if (lost >= 0) world.find("deletion/took-others", `the mesh lacks ${lost} of ${this.#written[lost]!.topic}`);
    for (const machine of world.mesh.machines) {
      const cached = await world.onNode(async (node) => {
        const table = await node.table<number>(TOPIC, { from: "disk" });
        const values = [...table.values()];
        await table.close();
        return values;
      }, machine);
      const back = [...cached, ...(await this.#indexesIn(TOPIC, machine))].find((at) => isDoomed(this.#written[at]!));
      if (back !== undefined) world.find("deletion/came-back", `${machine.name} has ${back}`);
    }
  }

  async #indexesIn(...where: Parameters<World["readAll"]>): Promise<number[]> {
    return (await this.#world.readAll<number>(...where)).map(({ json }) => json());
  }

  async #leftovers(): Promise<string[]> {
    const left: string[] = [];
    for (const { name, drive } of this.#world.mesh.machines)
      for (const file of [...drive.foldersAt("topics/shop"), ...drive.textsAt("tables/shop").keys()]) {
        if (!file.includes(TOPIC) || file === LOOKALIKE) continue;
        // Deleting a topic also deletes its dead-letter topics, whose names end in `.failed`. But an empty folder with
        // such a name may stay. The node cannot tell whether that folder belongs to a dead-letter topic, or to an
        // unrelated topic that a program created.
        const mayStay = file.endsWith(".failed") && (await heldOn(drive.diskAt(`topics/shop/${file}`))).count === 0;
        if (!mayStay) left.push(`${name} still has ${file}`);
      }
    return left;
  }
}

/**
 * Each of these programs creates a different kind of file, and deleting the topic must remove all these files. A
 * program runs until its node closes or the topic is deleted.
 */
const PROGRAMS: readonly ((node: VirtualNode) => Promise<unknown>)[] = [
  (node) => node.table(TOPIC),
  (node) =>
    node.work<number>(TOPIC, { group: "checks", retries: 0 }, ({ json }) => {
      if (json() % 3 === 0) throw new Error("this event fails");
    }),
  async (node) => {
    for await (const event of node.read(TOPIC, { reader: node.name })) await event.done();
  },
];
