/**
 * Checks that each confirmed event reaches the reader of its mesh exactly once. A writer reports each confirmation at
 * once (../cluster/event-traffic.ts), so the check also covers writers that are killed right afterwards.
 *
 * An event may take a while to reach its reader, for example if keepers first have to copy events from each other.
 * Events are therefore counted as lost only in `finish`.
 *
 * A confirmed event is on the disks of its writer and of a keeper. If faults destroy both disks before the reader has
 * the event, delivery is no longer guaranteed. If the event then never arrives, it counts as unverifiable instead of
 * lost.
 *
 * Each run of the soak owns one `EventCheck`, which keeps one entry for each start of a node's process.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { missingFrom, RangeSet } from "@meshwork/log";
import type { ConfirmedEvent, ReadEvents } from "../cluster/agent-protocol.js";
import { KEEPER_TYPE } from "../cluster/event-traffic.js";
import { type MessageTotals, noMessages } from "./state.js";

/** A node that reads the events of its mesh, and that no fault of the soak kills. */
export interface EventReader {
  readonly mesh: string;
  read(): Promise<ReadEvents>;
}

export interface EventDisk {
  readonly mesh: string;
  readonly type: string;
  readonly dataDir: string;
}

const POLL_MS = 500;
/**
 * How long `finish` waits for the next missing event. The event may have to be copied between keepers first, and two
 * comparisons of the keepers' events can be 10 s apart.
 */
const ARRIVAL_MS = 60_000;
/** Maximum number of lost events that are listed. */
const MAX_NAMED = 20;

interface Confirmed extends EventDisk {
  readonly numbers: RangeSet;
  /** Events that the reader did not have yet when their writer's disk was destroyed. */
  readonly withoutWriter: Set<number>;
  /** Events that the reader did not have yet when the disk of any keeper was destroyed. */
  readonly withoutKeeper: Set<number>;
}

export class EventCheck {
  /** The totals from earlier runs, if the soak was resumed with `--continue`. */
  readonly #before: MessageTotals;
  readonly #lost: string[];
  readonly #confirmed = new Map<string, Confirmed>();
  /** The events that each mesh's reader has read, by mesh. */
  readonly #read = new Map<string, ReadEvents>();
  #isOver = false;

  constructor(before: MessageTotals = noMessages(), lost: readonly string[] = []) {
    this.#before = before;
    this.#lost = [...lost];
  }

  confirmed({ mesh, type, dataDir }: EventDisk, { life, number }: ConfirmedEvent): void {
    // Ignore events that are confirmed after the check has finished, because no reader will read them.
    if (this.#isOver) return;
    const none = { numbers: new RangeSet(), withoutWriter: new Set<number>(), withoutKeeper: new Set<number>() };
    const known = this.#confirmed.get(life) ?? { mesh, type, dataDir, ...none };
    this.#confirmed.set(life, known);
    known.numbers.add(number);
  }

  async read(readers: readonly EventReader[]): Promise<void> {
    // A read may fail, for example if the reader is frozen. Ignore the failure, because the next call asks every reader
    // again.
    await Promise.allSettled(readers.map(async (reader) => void this.#read.set(reader.mesh, await reader.read())));
  }

  /** Call this after the events on a disk were deleted, or replaced by an older backup. */
  async diskLost(disk: EventDisk, readers: readonly EventReader[]): Promise<void> {
    await this.read(readers);
    for (const [life, writer] of this.#confirmed) {
      const isWriter = writer.dataDir === disk.dataDir;
      if (writer.mesh !== disk.mesh || !(isWriter || disk.type === KEEPER_TYPE)) continue;
      const lacking = isWriter ? writer.withoutWriter : writer.withoutKeeper;
      for (const number of this.#missing(life, writer)) lacking.add(number);
    }
  }

  /**
   * Waits for events that are still on their way. Once no event has arrived for `arrivalMs`, the missing events count
   * as lost.
   */
  async finish(readers: readonly EventReader[], signal?: AbortSignal, arrivalMs = ARRIVAL_MS): Promise<void> {
    let deadlineMs = performance.now() + arrivalMs;
    for (let missing = Number.POSITIVE_INFINITY; ; ) {
      await this.read(readers);
      const now = this.totals().unverifiable - this.#before.unverifiable;
      if (now < missing) deadlineMs = performance.now() + arrivalMs;
      missing = now;
      if (missing === 0 || performance.now() > deadlineMs) break;
      await sleep(POLL_MS, undefined, { signal });
    }
    this.#isOver = true;
  }

  totals(): MessageTotals {
    const totals = { ...this.#before };
    for (const [life, writer] of this.#confirmed) {
      const count = writer.numbers.size;
      const missing = this.#missing(life, writer);
      const isPromised = (number: number) => !writer.withoutWriter.has(number) || !writer.withoutKeeper.has(number);
      const lost = this.#isOver ? missing.filter(isPromised) : [];
      totals.sent += count;
      totals.acknowledged += count;
      totals.verified += count - missing.length;
      totals.lost += lost.length;
      totals.unverifiable += missing.length - lost.length;
      for (const number of lost) {
        const name = `${life} → ${writer.mesh} #${number}`;
        if (this.#lost.length < MAX_NAMED && !this.#lost.includes(name)) this.#lost.push(name);
      }
    }
    for (const { doubled } of this.#read.values()) totals.doubled += doubled;
    return totals;
  }

  lostOnes(): readonly string[] {
    this.totals();
    return this.#lost;
  }

  #missing(life: string, { mesh, numbers }: Confirmed): number[] {
    return missingFrom(numbers.ranges(), this.#read.get(mesh)?.received[life] ?? []);
  }
}
