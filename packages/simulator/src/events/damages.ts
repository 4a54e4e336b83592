/**
 * Injects the faults that can destroy the last copy of an event, and records which events they have destroyed. The
 * record comes from comparing the bytes on the disks, so it does not depend on the code that is being tested.
 */
import type { VirtualMachine } from "@meshwork/events/testing";
import { BATCH_MARKER, type Batch, batchLength, decodeBatch } from "@meshwork/log";
import { END_DAMAGES, type SimulatedDisk } from "@meshwork/log/testing";
import { Random } from "@meshwork/protocol/testing";
import { STEP_BACK_MS } from "./history.js";
import type { Damage } from "./plan.js";
import { isUsable, type Stage } from "./stage.js";

const DAMAGE_CHANCE = 0.12;

interface Placed {
  readonly file: string;
  readonly at: number;
  readonly batch: Batch;
}

export class Damages {
  readonly #world: Stage;
  readonly #random: Random;

  constructor(world: Stage, seed: number) {
    this.#world = world;
    this.#random = new Random(seed, "damages");
  }

  /** Sometimes injects a fault, and then returns its kind. */
  step(): Damage | undefined {
    const { damages } = this.#world.plan;
    if (damages.length === 0 || !this.#random.chance(DAMAGE_CHANCE)) return undefined;
    const damage = this.#random.pick(damages);
    if (damage === "flipped-bit") this.#flipBit();
    else if (damage === "damaged-end") void this.#damageEnd();
    else this.#failReads();
    return damage;
  }

  /** Flips a bit of one event at a keeper. Often the same event is damaged on all other disks too. */
  #flipBit(): void {
    const { keepers, mesh } = this.#world;
    const topic = this.#world.topicToDamage(this.#random);
    const keeper = this.#random.pick(keepers);
    const all = batchesOn(diskOf(keeper, topic));
    if (all.length === 0) return;
    const { hash, bytes } = this.#random.pick(all).batch;
    const offset = bytes.length - 1 - this.#random.int(8);
    for (const machine of this.#random.chance(0.5) ? mesh.machines : [keeper])
      this.#record("a bit flips", machine, topic, (disk) => {
        for (const { file, at, batch } of batchesOn(disk)) if (batch.hash === hash) disk.damage(file, at + offset);
      });
  }

  /** Stops a writer before it has delivered its newest events, and damages the end of its log. */
  async #damageEnd(): Promise<void> {
    const world = this.#world;
    const { node } = this.#random.pick(world.mesh.machines);
    const how = this.#random.pick(END_DAMAGES);
    if (node === undefined || !isUsable(node)) return;
    await Promise.race([world.stop(node, 0), node.ended]);
    await node.ended;
    // Only a clean stop on a working disk records the exact end of a log. After any other end, the node could not tell
    // the damage from a write that was cut short.
    const wasHindered = world.history
      .since(world.nowMs)
      .some(({ kind, machine }) => machine === node.name && kind !== "stopped" && kind !== "disconnected");
    if (wasHindered || world.phase !== "faults") return;
    this.#record(`the end is ${how}`, world.mesh.machine(node.name), world.mainTopic, (disk) => disk.damageEnd(how));
  }

  #failReads(): void {
    const { mesh, history, mainTopic } = this.#world;
    const { name, drive, node } = this.#random.pick(mesh.machines);
    if (history.since(this.#world.nowMs).some(({ kind, machine }) => kind === "unreadable" && machine === name)) return;
    this.#world.log(`fault: reads fail at ${name}`);
    const recovered = history.begin("unreadable", name);
    drive.setFailingReads((path) => path.startsWith(`${folderOf(mainTopic)}/`) && path.endsWith(".log"));
    if (node !== undefined && isUsable(node) && this.#random.chance(0.5)) node.crash();
    mesh.clock.after(this.#random.pick([300, 3_000, 12_000]), () => {
      drive.setFailingReads(false);
      const hasSteppedBack = mesh.machine(name).node?.notices.some(({ kind }) => kind === "leader-failed");
      if (hasSteppedBack) mesh.clock.after(STEP_BACK_MS, recovered);
      else recovered();
    });
  }

  #record(what: string, machine: VirtualMachine, topic: string, damage: (disk: SimulatedDisk) => void): void {
    const { mesh } = this.#world;
    const { damaged, destroyed } = this.#world.casualtiesOf(topic);
    const hashesOn = (each: VirtualMachine) => batchesOn(diskOf(each, topic)).map(({ batch }) => batch.hash);
    const before = batchesOn(diskOf(machine, topic));
    damage(diskOf(machine, topic));
    const [here, anywhere] = [new Set(hashesOn(machine)), new Set(mesh.machines.flatMap(hashesOn))];
    for (const { batch } of before.filter(({ batch }) => !here.has(batch.hash))) {
      const serials = serialsIn(batch);
      this.#world.onDamage?.(machine.name, serials);
      const isLast = !anywhere.has(batch.hash);
      this.#world.log(`fault: ${what} in ${topic} at ${machine.name}: ${serials}${isLast ? ", the last copy" : ""}`);
      // The deletion of a table's key has no body, and is recorded as -1.
      for (const serial of serials.length > 0 ? serials : [-1]) {
        damaged.set(serial, batch);
        if (isLast) destroyed.add(serial);
      }
    }
  }
}

const folderOf = (topic: string): string => `topics/shop/${topic}`;
export const diskOf = ({ drive }: VirtualMachine, topic: string): SimulatedDisk => drive.diskAt(folderOf(topic));

export const serialsIn = ({ bytes }: Batch): number[] =>
  [...bytes.toString("latin1").matchAll(/"serial":(\d+)/g)].map(([, text]) => Number(text));

/** Finds the intact batches in a log's files. */
export function batchesOn(disk: SimulatedDisk): Placed[] {
  const found: Placed[] = [];
  for (const file of disk.names.filter((name) => name.endsWith(".log"))) {
    const bytes = Buffer.from(disk.bytesOf(file));
    for (let at = bytes.indexOf(BATCH_MARKER); at >= 0; at = bytes.indexOf(BATCH_MARKER, at + 1)) {
      try {
        found.push({ file, at, batch: decodeBatch(bytes.subarray(at, at + (batchLength(bytes.subarray(at)) ?? 0))) });
      } catch {
        // The batch is damaged, or the marker is part of an event.
      }
    }
  }
  return found;
}
