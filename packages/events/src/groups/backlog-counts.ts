/**
 * Counts the events that wait for each consumer of a topic. A position alone cannot tell, because a consumer never
 * confirms the events that have expired, or that do not match its filter.
 *
 * Such a backlog has to be read. A `Tally` remembers what it has counted, so a query reads only the events that have
 * entered or left the backlog since the last query. Consumers without a filter share one search for events that can
 * expire, and need no tally if their backlogs have none. A query reads for at most `READ_MS`. Until a later query has
 * read the rest, each unread event counts as waiting.
 *
 * `GroupProgress` owns one instance for each topic, and an MQTT hub owns one for its sessions. An instance holds at
 * most one tally for each consumer of the last query.
 */
import type { Share } from "@meshwork/base";
import {
  type Batch,
  endOfEventAt,
  HEAD_BYTES,
  Incarnations,
  LENGTH_BYTES,
  type Log,
  Position,
  Views,
} from "@meshwork/log";
import { type LabelledEvent, labelledEventIn } from "@meshwork/protocol";
import type { HostClock } from "../host.js";
import { commonOf } from "./oldest-events.js";
import type { Wanted } from "./wanted-events.js";

/** A check of completeness gives a keeper two seconds for its status, which includes these counts. */
const READ_MS = 250;
/** A tally rounds its expiry times up, so that it holds at most this many different times. */
const MAX_EXPIRIES = 1_024;

export interface CountedConsumer extends Wanted {
  /** The id has to change when the consumer begins to want other events. */
  readonly id: string;
  readonly done: Position;
  /** The CPU time for the consumer's count is charged to this share. */
  readonly share?: Share | undefined;
}

export interface BacklogCount {
  readonly events: number;
  /** How many of these events are not due yet. That matters only for a group. */
  readonly delayed: number;
  /** The events of `done`, and the unwanted events before the first wanted event. The caller must not change it. */
  readonly passed: Position;
  /** True if the time has not sufficed to read the whole backlog, so that `events` may be too high. */
  readonly isCounting: boolean;
}

/** Gets one event of a scan. If it returns false, the scan ends before this event. */
type Visit = (labels: LabelledEvent | undefined, batch: Batch, n: number) => boolean;

/** Reads events for one query, until the query's time is up. */
class Scanner {
  readonly log: Log;
  readonly nowMs: number;
  /** Whether the time has run out during a scan. Each consumer resets this flag. */
  isCut = false;
  readonly #clock: HostClock;
  readonly #endMs: number;

  constructor(log: Log, clock: HostClock) {
    this.log = log;
    this.nowMs = clock.wallMs();
    this.#clock = clock;
    this.#endMs = clock.nowMs() + READ_MS;
  }

  #mayGoOn(): boolean {
    this.isCut ||= this.#clock.nowMs() > this.#endMs;
    return !this.isCut;
  }

  /** Visits `events` in the order of the log, and resolves with the events that `visit` has accepted. */
  async scan(events: Position, visit: Visit, share?: Share): Promise<Position> {
    const { log } = this;
    const visited = new Position(new Incarnations(log.seen.incarnations));
    let left = events.distinctCount;
    if (left === 0 || !this.#mayGoOn()) return visited;
    for await (const batches of log.read(log.seen.without(events))) {
      for (const batch of batches) {
        const { writer, incarnation, bytes, skipped = 0 } = batch;
        const others = events.missing(writer, incarnation, batch.first, batch.last);
        const views = new Views(bytes);
        let [n, at] = [batch.first - skipped, HEAD_BYTES];
        let first = batch.first;
        for (const [gapFirst, gapLast] of [...others, [batch.last + 1, batch.last]] as const) {
          for (; n < gapFirst; n++) {
            const from = at + LENGTH_BYTES;
            at = endOfEventAt(bytes, at);
            if (n >= first && !visit(labelledEventIn(bytes, from, at, views), batch, n)) break;
          }
          if (n > first) visited.add(writer, incarnation, first, n - 1);
          left -= n - first;
          if (n < gapFirst || left <= 0) return visited;
          first = gapLast + 1;
        }
      }
      await share?.turn();
      if (!this.#mayGoOn()) break;
    }
    return visited;
  }
}

/** Counts wanted events by the time at which they expire. That time is infinite for most events. */
class Expiries {
  #counts = new Map<number, number>();
  #stepMs = 1;

  add(atMs: number, events: number): void {
    const roundedMs = Math.ceil(atMs / this.#stepMs) * this.#stepMs;
    const count = (this.#counts.get(roundedMs) ?? 0) + events;
    if (count === 0) this.#counts.delete(roundedMs);
    else this.#counts.set(roundedMs, count);
    if (this.#counts.size <= MAX_EXPIRIES) return;
    const finer = this.#counts;
    this.#counts = new Map();
    this.#stepMs *= 2;
    for (const [timeMs, each] of finer) this.add(timeMs, each);
  }

  countAfter(nowMs: number): number {
    let sum = 0;
    for (const [atMs, count] of this.#counts) if (atMs > nowMs) sum += count;
    return sum;
  }
}

class Tally {
  readonly #passed: Position;
  #done = new Position();
  #nowMs = 0;
  /** The first wanted event after `#passed`. */
  #first: { readonly event: Position; readonly expiresAtMs: number } | undefined;
  /** `#expiries` counts the wanted events of this position. */
  #counted: Position;
  #expiries = new Expiries();
  /** Counts those of the wanted events that have a delay, by their due times. */
  #dues = new Expiries();

  constructor(log: Log) {
    this.#passed = new Position(new Incarnations(log.seen.incarnations));
    this.#counted = this.#passed.copy();
  }

  /** A tally only moves forward. It is useless if the consumer or the clock was set back. */
  fits(done: Position, nowMs: number): boolean {
    return nowMs >= this.#nowMs && done.contains(this.#done);
  }

  async count(scanner: Scanner, { done, wants, takesExpired, share }: CountedConsumer): Promise<BacklogCount> {
    const { log, nowMs } = scanner;
    const passed = this.#passed;
    [this.#done, this.#nowMs, scanner.isCut] = [done, nowMs, false];
    passed.merge(done);
    const held = log.held.copy();
    const readable = log.readable.copy();
    /** An unwanted event is treated like an event that has expired long ago. */
    const expiryOf = (labels: LabelledEvent | undefined, { timeMs }: Batch): number =>
      wants?.(labels, timeMs) === false ? 0 : ((takesExpired ? undefined : labels?.expiresAtMs) ?? Infinity);

    const first = this.#first;
    if (
      first === undefined ||
      first.expiresAtMs <= nowMs ||
      passed.contains(first.event) ||
      !held.contains(first.event)
    ) {
      this.#first = undefined;
      const isUnwanted: Visit = (labels, batch, n) => {
        const expiresAtMs = expiryOf(labels, batch);
        if (expiresAtMs <= nowMs) return true;
        this.#first = { event: new Position(passed.incarnations), expiresAtMs };
        this.#first.event.add(batch.writer, batch.incarnation, n);
        return false;
      };
      passed.merge(await scanner.scan(held.without(passed), isUnwanted, share));
    }

    const open = held.without(passed);
    const tell =
      (events: number): Visit =>
      (labels, batch) => {
        const expiresAtMs = expiryOf(labels, batch);
        const dueMs = labels?.notBeforeMs;
        this.#expiries.add(expiresAtMs, events);
        if (dueMs !== undefined && dueMs < expiresAtMs) this.#dues.add(dueMs, events);
        return true;
      };
    const left = this.#counted.without(open);
    // Count anew if the log has deleted counted events, or if that is less work than subtracting.
    if (!held.contains(left) || left.count >= open.count)
      [this.#counted, this.#expiries, this.#dues] = [new Position(passed.incarnations), new Expiries(), new Expiries()];
    else this.#counted.removeAll(await scanner.scan(left, tell(-1), share));
    this.#counted.merge(await scanner.scan(open.without(this.#counted), tell(1), share));

    const most = passed.countDistinctLacking(readable);
    const unread = this.#counted.countDistinctLacking(readable.without(passed));
    const events = Math.min(most, this.#expiries.countAfter(nowMs) + unread);
    return { events, delayed: Math.min(events, this.#dues.countAfter(nowMs)), passed, isCounting: scanner.isCut };
  }
}

export class BacklogCounts {
  readonly #clock: HostClock;
  #tallies = new Map<string, Tally>();
  /** These events wait for a consumer without a filter, and are known to have no expiry and no delay. */
  #lasting = new Position();
  #running: Promise<unknown> = Promise.resolve();

  constructor(clock: HostClock) {
    this.#clock = clock;
  }

  /** Resolves with the count of each consumer by its id. */
  of(log: Log, consumers: readonly CountedConsumer[]): Promise<ReadonlyMap<string, BacklogCount>> {
    const counting = this.#running.then(() => this.#count(log, consumers));
    // A read that fails leaves a tally half updated.
    this.#running = counting.then(
      () => {},
      () => this.#tallies.clear(),
    );
    return counting;
  }

  async #count(log: Log, consumers: readonly CountedConsumer[]): Promise<ReadonlyMap<string, BacklogCount>> {
    const scanner = new Scanner(log, this.#clock);
    const counts = new Map<string, BacklogCount>();
    const incarnations = new Incarnations(log.seen.incarnations);
    const behind: CountedConsumer[] = [];
    for (const consumer of consumers) {
      await consumer.share?.turn();
      const done = consumer.done.rebasedOn(incarnations);
      const events = done.countDistinctLacking(log.readable);
      counts.set(consumer.id, { events, delayed: 0, passed: done, isCounting: false });
      if (events > 0 && (consumer.wants !== undefined || !consumer.takesExpired)) behind.push({ ...consumer, done });
    }
    // Small backlogs come first, so that one huge backlog does not use up the time of all consumers.
    behind.sort((one, other) => counts.get(one.id)!.events - counts.get(other.id)!.events);
    const earlier = this.#tallies;
    this.#tallies = new Map();
    const tallyAll = async (all: readonly CountedConsumer[]) => {
      for (const consumer of all) {
        await consumer.share?.turn();
        const known = earlier.get(consumer.id);
        const tally = known?.fits(consumer.done, scanner.nowMs) ? known : new Tally(log);
        this.#tallies.set(consumer.id, tally);
        counts.set(consumer.id, await tally.count(scanner, consumer));
      }
    };
    await tallyAll(behind.filter(({ wants }) => wants !== undefined));
    const unfiltered = behind.filter(({ wants }) => wants === undefined);
    if (await this.#mayExpire(scanner, unfiltered)) await tallyAll(unfiltered);
    else if (scanner.isCut) for (const { id } of unfiltered) counts.set(id, { ...counts.get(id)!, isCounting: true });
    return counts;
  }

  /** Searches the backlogs of these consumers for an event that has an expiry time or a delay. */
  async #mayExpire(scanner: Scanner, consumers: readonly CountedConsumer[]): Promise<boolean> {
    const open = consumers.length === 0 ? new Position() : scanner.log.held.without(await commonOf(consumers));
    const lasting = open.sharedWith(this.#lasting).rebasedOn(new Incarnations(open.incarnations));
    let isFound = false;
    const isLasting: Visit = (labels) => {
      isFound = (labels?.expiresAtMs ?? labels?.notBeforeMs) !== undefined;
      return !isFound;
    };
    scanner.isCut = false;
    lasting.merge(await scanner.scan(open.without(lasting), isLasting, consumers[0]?.share));
    this.#lasting = lasting;
    return isFound;
  }
}
