/**
 * Which events were confirmed, which of them are on a disk, and which may be lost.
 *
 * An event may be lost if all disks that had it were lost or damaged, or if a keeper has deleted it because of its limit. Whoever deletes a last copy without
 * such a reason fails the schedule.
 */

import { BATCH_MARKER, batchLength, decodeBatch, eventsOf, isSigned } from "@meshwork/log";
import { type SimulatedDisk, testVerify } from "@meshwork/log/testing";
import { valueIn } from "./event-value.js";
import type { TopicMachine } from "./topic-machine.js";
import type { TopicWorld } from "./topic-world.js";
import { nameOf } from "./trace.js";

/** A keeper may lose an event while its answer, which confirms it, is on the way. */
const ANSWER_MS = 2_000;

interface Deletion {
  readonly machine: TopicMachine;
  readonly isKept: boolean;
  readonly before: ReadonlySet<string>;
}

export class EventLedger {
  readonly #world: TopicWorld;
  readonly #confirmed = new Set<string>();
  /** Lost with all disks that had them, or deleted because of a limit. */
  readonly #excused = new Set<string>();
  /** Deleted by a keeper because of its limit. A reader that follows it may miss them. */
  readonly #expired = new Set<string>();
  /** When a disk with this event was harmed. */
  readonly #harmedAtMs = new Map<string, number>();
  /** A disk with this event has damaged it, and its log does not notice before it reads there. */
  readonly #damaged = new Set<string>();
  /** Those that go on, or have ended with a crash. */
  readonly #deletions = new Set<Deletion>();

  constructor(world: TopicWorld) {
    this.#world = world;
  }

  get confirmed(): number {
    return this.#confirmed.size;
  }

  /** What is on the disks of these machines. */
  async stored(machines: readonly TopicMachine[] = this.#world.machines): Promise<Set<string>> {
    const all = new Set<string>();
    for (const { disks, options } of machines)
      for (const [topic, disk] of disks) for (const value of await valuesOn(topic, options.id, disk)) all.add(value);
    return all;
  }

  async holdersOf(value: string): Promise<string> {
    const holders: string[] = [];
    for (const machine of this.#world.machines)
      if ((await this.stored([machine])).has(value)) holders.push(nameOf(machine));
    return holders.join(" ");
  }

  /** `copies`: how many keepers have confirmed it. */
  async confirm(value: string, copies: number): Promise<void> {
    this.#confirmed.add(value);
    if (copies === 0 || this.#excused.has(value) || this.#expired.has(value)) return;
    const stored = await this.stored(this.#world.keepers);
    if (!stored.has(value) && !this.#harmedAtMs.has(value))
      this.#world.fail(`${value} was confirmed, and no keeper had it`);
  }

  /** Confirmed events that a keeper without a limit should have, and does not. */
  missingFrom(values: ReadonlySet<string>): string[] {
    return [...this.#confirmed].filter((value) => !values.has(value) && !this.#excused.has(value));
  }

  /** The same for a reader. */
  unreadBy(values: ReadonlySet<string>): string[] {
    return this.missingFrom(values).filter((value) => !this.#expired.has(value));
  }

  /** Whatever is on no disk afterwards is lost. */
  async harm(machine: TopicMachine, harm: () => void): Promise<void> {
    const before = await this.stored([machine]);
    harm();
    const [own, all] = [await this.stored([machine]), await this.stored()];
    for (const value of before) {
      if (own.has(value)) continue;
      this.#harmedAtMs.set(value, this.#world.clock.nowMs());
      if (!all.has(value)) this.#excused.add(value);
    }
  }

  /** The disk changes a bit. */
  async damage(machine: TopicMachine, disk: SimulatedDisk, name: string, at: number): Promise<void> {
    const before = await this.stored([machine]);
    await this.harm(machine, () => disk.damage(name, at));
    const after = await this.stored([machine]);
    for (const value of before) if (!after.has(value)) this.#damaged.add(value);
  }

  /** `isKept`: the machine deletes these events because a keeper has them, and not because of its own limit. */
  async delete(machine: TopicMachine, isKept: boolean, work: () => Promise<number>): Promise<number> {
    const deletion = { machine, isKept, before: await this.stored([machine]) };
    this.#deletions.add(deletion);
    const deleted = await work();
    await this.#judge(deletion);
    return deleted;
  }

  /** To be called when a machine starts again. It may have crashed while it deleted events. */
  async judgeDeletions(machine: TopicMachine): Promise<void> {
    for (const deletion of [...this.#deletions]) if (deletion.machine === machine) await this.#judge(deletion);
  }

  async #judge(deletion: Deletion): Promise<void> {
    const { machine } = deletion;
    const [own, all] = [await this.stored([machine]), await this.stored()];
    for (const value of deletion.before) {
      if (own.has(value)) continue;
      if (!deletion.isKept) this.#expired.add(value);
      if (all.has(value) || this.#excused.has(value)) continue;
      // A keeper may be deleting it because of its own limit.
      const isExpiring = [...this.#deletions].some((other) => !other.isKept && other.before.has(value));
      const harmedMsAgo = this.#world.clock.nowMs() - (this.#harmedAtMs.get(value) ?? Number.NEGATIVE_INFINITY);
      if (isExpiring || this.#expired.has(value) || this.#damaged.has(value) || harmedMsAgo < ANSWER_MS)
        this.#excused.add(value);
      else this.#world.fail(`${nameOf(machine)} has deleted the last copy of ${value}`);
    }
    this.#deletions.delete(deletion);
  }
}

/**
 * Which events can be read from a disk, whatever its log thinks. Each event begins with a value of its own.
 *
 * `owner`: the node that writes there. It can sign its own events again.
 */
async function valuesOn(topic: string, owner: string, disk: SimulatedDisk): Promise<Set<string>> {
  const copy = disk.copy();
  const values = new Set<string>();
  for (const name of await copy.list()) {
    if (!name.endsWith(".log")) continue;
    const bytes = copy.bytesOf(name);
    for (let at = bytes.indexOf(BATCH_MARKER); at >= 0; at = bytes.indexOf(BATCH_MARKER, at)) {
      try {
        const batch = decodeBatch(bytes.subarray(at, at + batchLength(bytes.subarray(at))!));
        if (batch.id === owner || isSigned(topic, batch, testVerify))
          for (const event of eventsOf(batch)) values.add(valueIn(event));
        at += batch.bytes.length;
      } catch {
        at++;
      }
    }
  }
  return values;
}
