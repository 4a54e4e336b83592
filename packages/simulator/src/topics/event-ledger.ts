/**
 * Tracks which events were confirmed, which of them are on a disk, and which are allowed to be lost.
 *
 * An event may be lost if all disks that had it were lost or damaged, or if a keeper has deleted it because of its
 * retention limit. The simulation run fails if a machine deletes an event's last copy for any other reason.
 */

import { BATCH_MARKER, batchLength, decodeBatch, eventsOf, isSigned } from "@meshwork/log";
import { type SimulatedDisk, testVerify } from "@meshwork/log/testing";
import { valueIn } from "./event-value.js";
import { DURABLE, type Fate, HAS_COPIES, KEEPS_LAST_COPY, SKIPS_NOTHING } from "./excuses.js";
import type { TopicMachine } from "./topic-machine.js";
import type { TopicWorld } from "./topic-world.js";
import { nameOf } from "./trace.js";

/**
 * How long a keeper's confirmation may be in transit. The keeper can lose the event during this time, without the
 * writer knowing.
 */
const ANSWER_MS = 2_000;

interface Deletion {
  readonly machine: TopicMachine;
  readonly isKept: boolean;
  readonly beganMs: number;
  readonly before: ReadonlySet<string>;
}

export class EventLedger {
  readonly #world: TopicWorld;
  readonly #confirmed = new Set<string>();
  /** The events whose last copy is gone for a reason that the manual allows. */
  readonly #fates = new Map<string, Fate>();
  /**
   * Events that a keeper has deleted because of its retention limit. A reader that reads from this keeper may miss
   * them.
   */
  readonly #expired = new Set<string>();
  /** For each event, the last time at which a disk fault destroyed a copy of it. */
  readonly #harmedAtMs = new Map<string, number>();
  /**
   * The events that are corrupted on at least one disk. A node does not notice the corruption until it reads that part
   * of its log file.
   */
  readonly #damaged = new Set<string>();
  /** The deletions of events from a machine's disk that are still running, or that a crash has interrupted. */
  readonly #deletions = new Set<Deletion>();

  constructor(world: TopicWorld) {
    this.#world = world;
  }

  get confirmed(): number {
    return this.#confirmed.size;
  }

  /**
   * Returns all events on the disks of these machines. Each event is represented by the unique string at the start of
   * its body.
   */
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

  /** Records that an append has succeeded. `copies` is the number of keepers that have confirmed the event. */
  async confirm(value: string, copies: number): Promise<void> {
    this.#confirmed.add(value);
    if (copies === 0) return;
    const stored = await this.stored(this.#world.keepers);
    const fate = this.#fateAtKeeper(value) ?? (this.#harmedAtMs.has(value) ? "destroyed" : undefined);
    if (this.#world.cases.violates(HAS_COPIES, fate, !stored.has(value)))
      this.#world.fail(`${value} was confirmed, and no keeper had it`);
  }

  /**
   * Returns the confirmed events that a keeper without a retention limit should have, but that are missing from
   * `values`.
   */
  missingFrom(values: ReadonlySet<string>): string[] {
    return [...this.#confirmed].filter((value) =>
      this.#world.cases.violates(DURABLE, this.#fates.get(value), !values.has(value)),
    );
  }

  /**
   * Returns the confirmed events that a reader should have read, but that are missing from `values`. A reader is
   * allowed to miss events that a keeper's retention has deleted.
   */
  unreadBy(values: ReadonlySet<string>): string[] {
    return [...this.#confirmed].filter((value) =>
      this.#world.cases.violates(SKIPS_NOTHING, this.#fateAtKeeper(value), !values.has(value)),
    );
  }

  /** One keeper may lack an event that it has deleted, although another keeper still has the event. */
  #fateAtKeeper(value: string): Fate | undefined {
    return this.#fates.get(value) ?? (this.#expired.has(value) ? "deleted" : undefined);
  }

  /** Applies a disk fault. Events that are on no disk afterwards are allowed to be missing. */
  async harm(machine: TopicMachine, harm: () => void): Promise<void> {
    const before = await this.stored([machine]);
    harm();
    const [own, all] = [await this.stored([machine]), await this.stored()];
    for (const value of before) {
      if (own.has(value)) continue;
      this.#harmedAtMs.set(value, this.#world.clock.nowMs());
      if (!all.has(value)) this.#fates.set(value, "destroyed");
    }
  }

  /** Flips a bit in a file, and records which events this corrupts. */
  async damage(machine: TopicMachine, disk: SimulatedDisk, name: string, at: number): Promise<void> {
    const before = await this.stored([machine]);
    await this.harm(machine, () => disk.damage(name, at));
    const after = await this.stored([machine]);
    for (const value of before) if (!after.has(value)) this.#damaged.add(value);
  }

  /**
   * Runs a deletion and checks that it was allowed. `isKept` is true if the machine deletes the events because a keeper
   * has confirmed them. It is false if the machine deletes them because of its own retention limit.
   */
  async delete(machine: TopicMachine, isKept: boolean, work: () => Promise<number>): Promise<number> {
    const deletion = { machine, isKept, beganMs: this.#world.clock.nowMs(), before: await this.stored([machine]) };
    this.#deletions.add(deletion);
    const deleted = await work();
    await this.#judge(deletion);
    return deleted;
  }

  /** Checks the deletions that a crash of the machine has interrupted. Call this when the machine starts again. */
  async judgeDeletions(machine: TopicMachine): Promise<void> {
    for (const deletion of [...this.#deletions]) if (deletion.machine === machine) await this.#judge(deletion);
  }

  async #judge(deletion: Deletion): Promise<void> {
    const { machine } = deletion;
    const [own, all] = [await this.stored([machine]), await this.stored()];
    for (const value of deletion.before) {
      if (own.has(value)) continue;
      if (!deletion.isKept) this.#expired.add(value);
      const fate = this.#fateAtKeeper(value) ?? this.#fateOfOtherCopy(value, deletion);
      if (this.#world.cases.violates(KEEPS_LAST_COPY, fate, !all.has(value)))
        this.#world.fail(`${nameOf(machine)} has deleted the last copy of ${value}`);
      else if (!all.has(value)) this.#fates.set(value, fate!);
    }
    this.#deletions.delete(deletion);
  }

  /** Tells what has happened to another copy of the event, if a machine that deletes its copy cannot know of it yet. */
  #fateOfOtherCopy(value: string, { beganMs }: Deletion): Fate | undefined {
    if ([...this.#deletions].some((other) => !other.isKept && other.before.has(value))) return "deleted";
    if (this.#damaged.has(value)) return "unnoticed";
    const harmedMsAgo = beganMs - (this.#harmedAtMs.get(value) ?? Number.NEGATIVE_INFINITY);
    return harmedMsAgo < ANSWER_MS ? "destroyed" : undefined;
  }
}

/**
 * Returns the values of the events that can be read from a disk. An event's value is the unique string at the start of
 * its body. The function scans the files instead of asking the log.
 *
 * `owner` is the node that owns the disk. That node's own events count even without a valid signature, because the node
 * can sign them again.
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
