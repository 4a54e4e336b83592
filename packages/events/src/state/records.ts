/**
 * Reads and merges the state records of a topic's groups and named readers. The records of `sales` are events in the
 * compacted topic `mesh.groups.sales`. Records with the same key are merged, so no progress is lost if two keepers
 * write during a network split.
 *
 * | key | written by | holds |
 * |---|---|---|
 * | `group/fraud` | the group's leader | the events that are done, and the workers |
 * | `alone/<hash>` | the keeper that grants a mesh-wide lock | the nodes that hold the lock or wait for it |
 * | `again/fraud` | `mesh groups retry` | the failed events that have to run again, and those that are discarded |
 * | `rewound/fraud` | `mesh groups rewind` | the events that the group had done before it was rewound |
 * | `reader/billing` | the node that reads | the events that are done |
 * | `reader/kafka-…` | a node with a Kafka port | the events that a group has committed there (`kafka-progress.ts`) |
 * | `reader/sink-…`, `reader/derive-…` | a sink or a `derive` | a copy of its position (`published-progress.ts`) |
 * | `reader/webhook-…` | the sink of a webhook | its position, and the dead letters that it has sent again |
 * | `missed-group/fraud`, `missed-reader/billing` | `mesh accept-loss` | the deleted events that the consumer may lack (`missed-events.ts`) |
 * | `reader/billing/7`, `group/fraud/7` | the writer of the whole record | an incremental update (`record-chain.ts`) |
 *
 * An event without a body deletes the group or reader. Events that a program appends to `mesh.groups.sales` are
 * ignored.
 */

import { KEEPERS_WORD, type Position, type PositionGate } from "@meshwork/log";
import { isGroupName, WORK_LIMITS } from "@meshwork/protocol";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { mergeable } from "./group-position.js";
import { MAX_INCREMENTS } from "./increments.js";
import { type GroupLanes, type RecordContent, recordFromJson } from "./record-format.js";

export { type RecordKind, recordKey } from "@meshwork/protocol";

export interface GroupRecord extends RecordContent {
  /** The events that the group or reader has certainly finished. */
  readonly done: Position;
  /**
   * The last time at which the group or reader finished an event, or at which a worker joined or left. It is a Unix
   * time, by the clock of the node that wrote the record.
   */
  readonly atMs: number;
  /** A logical timestamp that orders the records of a key, even if clocks are wrong. */
  readonly changedAtMs: number;
  /** The events that some of the merged records have skipped at their beginning, and other records have not. */
  readonly disputed?: Position | undefined;
}

interface Increment extends RecordContent {
  readonly atMs: number;
  readonly changedAtMs: number;
}

const KEY = /^((?:group|alone|again|rewound|reader|missed-group|missed-reader)\/([^/]*))(?:\/(?:0|[1-9]\d*))?$/;

/**
 * Returns the key of the record that the event changes. Returns undefined if the event holds neither a whole record nor
 * an incremental update of a record.
 */
export function recordKeyOf(event: ReadEvent): string | undefined {
  const [, key, name = ""] = KEY.exec(event.key ?? "") ?? [];
  return event.labels?.isOfProgram || !isGroupName(name) ? undefined : key;
}

/** A few records are needed to tell when a group has last made progress. */
const NEWEST_RECORDS = 4;

/**
 * Omits the whole records of a group that the same process has since replaced several times. A busy leader writes up to
 * 100 records a second, and each includes the progress of its earlier ones. Compaction deletes those too.
 */
export function withoutReplaced(events: readonly ReadEvent[]): readonly ReadEvent[] {
  if (events.length <= NEWEST_RECORDS) return events;
  const later = new Map<string, { count: number; sinceMs: number }>();
  const isNeeded = ({ id, key = "", labels, changedAtMs }: ReadEvent) => {
    if (!/^group\/[^/]*$/.test(key) || labels?.body === undefined || labels.isOfProgram) return true;
    const name = id.slice(0, id.lastIndexOf("/") + 1) + key;
    const { count, sinceMs } = later.get(name) ?? { count: 0, sinceMs: Number.POSITIVE_INFINITY };
    if (changedAtMs >= sinceMs) return true;
    later.set(name, { count: count + 1, sinceMs: changedAtMs });
    return count < NEWEST_RECORDS;
  };
  return events.toReversed().filter(isNeeded).reverse();
}

/** Each event keeps its portion of a read in memory, so `newestOf` holds events of at most this many portions. */
const MAX_HELD_PORTIONS = 8;

/**
 * Applies `withoutReplaced` across the portions of a read that is not live. One portion holds only a few records of a
 * large group, so almost no record is replaced within its own portion. The last event of the read is always yielded.
 */
export async function* newestOf(read: AsyncIterable<readonly ReadEvent[]>): AsyncGenerator<readonly ReadEvent[]> {
  let held: (readonly ReadEvent[])[] = [];
  try {
    for await (const events of read) {
      held.push(events);
      const needed = new Set(withoutReplaced(held.flat()));
      held = held.map((portion) => portion.filter((event) => needed.has(event))).filter(({ length }) => length > 0);
      if (held.length >= MAX_HELD_PORTIONS) yield held.splice(0).flat();
    }
  } finally {
    // A read that has failed resumes after the held events, so the caller needs them in that case too.
    if (held.length > 0) yield held.flat();
  }
}

export const incrementKey = (key: string, slot: number): string => `${key}/${slot}`;
/** Returns a filter that matches the key of a record and the keys of its incremental updates. */
export const withIncrements = (key: string): string => `${key}/#`;

/**
 * Holds the records that store the progress of groups and named readers, and merges records that have the same key.
 * Each piece of code that loads these records has its own instance of this class. An instance has no size limit, and
 * holds one entry for each key that the keepers store.
 */
export class GroupRecords {
  readonly #records = new Map<string, GroupRecord>();
  /**
   * The incremental updates that are not merged into their record yet. The outer map is keyed by the record's key, and
   * the inner map by the update's number. A merge is deferred until the record is requested, because it has to iterate
   * over all writers of the topic.
   */
  readonly #increments = new Map<string, Map<number, Increment>>();
  /** Holds the time at which each key was deleted. */
  readonly #deletedAtMs = new Map<string, number>();
  /** For each key, the time of the latest event that did not contain a valid record. */
  readonly #unreadableAtMs = new Map<string, number>();
  /** The time of the latest record. */
  latestMs = 0;
  readonly #gate: PositionGate;

  /**
   * `gate` refuses positions that are too complex to process. A record that contains such a position is treated as
   * unreadable.
   */
  constructor(gate: PositionGate = KEEPERS_WORD) {
    this.#gate = gate;
  }

  get(key: string): GroupRecord | undefined {
    this.#addIncrements(key);
    return this.#records.get(key);
  }

  /**
   * Like `get`, for a group or reader that resumes. The record of its progress may be lost: compaction may have
   * replaced the record with an invalid event, or the keeper may have only the record's incremental updates. This
   * method then returns an empty record, so that reading resumes at the topic's first event. Without a record, the
   * group or reader would count as new. It could then start at "now", and miss the earlier events.
   */
  toResume(key: string): GroupRecord | undefined {
    const known = this.get(key);
    const orphans = [...(this.#increments.get(key)?.values() ?? [])];
    const atMs = Math.max(this.#unreadableAtMs.get(key) ?? 0, ...orphans.map(({ begunMs }) => begunMs));
    const empty = atMs > this.deletedAtMs(key) ? recordFromJson({ done: "" }, atMs) : undefined;
    return known ?? (empty && { ...empty, done: empty.position.common, atMs, changedAtMs: atMs });
  }

  get size(): number {
    return this.#records.size;
  }

  /** Returns the time at which the key was last deleted, or 0. */
  deletedAtMs(key: string): number {
    return this.#deletedAtMs.get(key) ?? 0;
  }

  /** Returns the key's record and its pending incremental updates, without merging them. */
  partsOf(key: string): RecordContent[] {
    const record = this.#records.get(key);
    return [...(record === undefined ? [] : [record]), ...(this.#increments.get(key)?.values() ?? [])];
  }

  /** Forgets everything about the key, including whether it was deleted. */
  evict(key: string): void {
    for (const map of [this.#records, this.#increments, this.#deletedAtMs, this.#unreadableAtMs]) map.delete(key);
  }

  add(event: ReadEvent): void {
    const { changedAtMs } = event;
    const key = recordKeyOf(event);
    if (key === undefined) return;
    const slot = event.key!.slice(key.length + 1);
    this.latestMs = Math.max(this.latestMs, changedAtMs);
    if (slot !== "") return void this.#keepIncrement(key, Number(slot), event);
    if (event.labels?.body === undefined) return void this.#delete(key, changedAtMs);
    let found = this.#decode(key, event);
    if (found === undefined)
      return void this.#unreadableAtMs.set(key, Math.max(changedAtMs, this.#unreadableAtMs.get(key) ?? 0));
    if (found.begunMs <= Math.max(found.deletedMs, this.deletedAtMs(key))) return;
    if (found.deletedMs > 0) this.#delete(key, found.deletedMs);
    const known = this.get(key);
    if (known === undefined) this.#dropIncrementsUpTo(key, changedAtMs);
    if (found.rewinds < (known?.rewinds ?? 0)) return;
    let earlier = known?.rewinds === found.rewinds ? known : undefined;
    if (earlier !== undefined) [found, earlier] = lightened(found, earlier);
    const atMs = earlier === undefined || showsProgress(found, earlier) ? event.time : earlier.atMs;
    const disputed = earlier && addUp(found, earlier);
    if (earlier?.disputed !== undefined) disputed!.merge(earlier.disputed);
    if (!this.#admits(found)) return;
    // Take the list of workers from the record with the newer timestamp. That need not be the record that arrived last,
    // because a keeper that was offline can deliver an old record late.
    const newest = earlier !== undefined && earlier.changedAtMs > changedAtMs ? earlier : { ...found, changedAtMs };
    const { position, skipped, again } = found;
    const lanes = this.#lanesOf(found, earlier, newest);
    const dispute = { disputed: disputed?.count && this.#gate.admits(disputed) ? disputed : undefined };
    this.#records.set(key, { ...newest, ...dispute, position, lanes, skipped, again, done: position.common, atMs });
  }

  /** Merges the lanes of two records, and drops the lanes that the merged position in `found` has overtaken. */
  #lanesOf(found: RecordContent, earlier: RecordContent | undefined, newest: RecordContent): GroupLanes | undefined {
    if (earlier?.lanes === undefined) return found.lanes;
    const positions = new Map(found.lanes?.positions);
    const finished = found.position.common;
    for (const [filter, before] of earlier.lanes.positions) {
      const now = positions.get(filter);
      if (now === undefined) {
        if (positions.size < WORK_LIMITS.filters && !finished.contains(before.rest)) positions.set(filter, before);
        continue;
      }
      const [sum, other] = mergeable(now.copy(), before);
      sum.merge(other);
      if (this.#gate.admits(sum.rest)) positions.set(filter, sum);
    }
    return positions.size === 0 ? undefined : { positions, doneAhead: newest.lanes?.doneAhead ?? 0 };
  }

  /**
   * Decodes the record that stores the progress of a group or reader. Only a group's records may contain separate
   * positions for single event keys.
   */
  #decode(key: string, event: ReadEvent): RecordContent | undefined {
    return recordFromJson(jsonIn(event), event.changedAtMs, this.#gate, /^(group|rewound)\//.test(key));
  }

  #keepIncrement(key: string, slot: number, event: ReadEvent): void {
    const { changedAtMs, time: atMs } = event;
    const found = slot < MAX_INCREMENTS ? this.#decode(key, event) : undefined;
    if (found === undefined) return;
    if (this.#increments.get(key)?.has(slot)) this.#addIncrements(key);
    const slots = this.#increments.get(key) ?? new Map<number, Increment>();
    this.#increments.set(key, slots.set(slot, { ...found, atMs, changedAtMs }));
  }

  /**
   * Drops the key's incremental updates up to the time `atMs`, because a whole record of that time already contains
   * them. Such outdated updates are still read from the topic, because compaction does not delete them.
   */
  #dropIncrementsUpTo(key: string, atMs: number): void {
    const slots = this.#increments.get(key);
    for (const [slot, { changedAtMs }] of slots ?? []) if (changedAtMs <= atMs) slots!.delete(slot);
  }

  /**
   * Merges a key's incremental updates into its record. If the key has no record yet, the updates stay queued, because
   * the record can arrive later.
   */
  #addIncrements(key: string): void {
    let known = this.#records.get(key);
    const slots = this.#increments.get(key);
    if (known === undefined || slots === undefined) return;
    this.#increments.delete(key);
    let sum: Increment | undefined;
    for (let next of [...slots.values()].sort((one, other) => one.changedAtMs - other.changedAtMs)) {
      if (!this.#belongsTo(key, known, next)) continue;
      if (sum !== undefined) {
        [next, sum] = lightened<Increment, Increment>(next, sum);
        addProgress(next, sum);
      }
      if (!this.#admits(next)) return;
      sum = next;
    }
    if (sum === undefined) return;
    [sum, known] = lightened(sum, known);
    const hasProgress = !known.position.contains(sum.position) || !known.again.contains(sum.again);
    addProgress(sum, known);
    if (!this.#admits(sum)) return;
    const { position, again } = sum;
    const { running, attempts, pauses, letters, changedAtMs } = sum.changedAtMs > known.changedAtMs ? sum : known;
    const latest = { running, attempts, pauses, letters, changedAtMs };
    const atMs = hasProgress ? sum.atMs : known.atMs;
    this.#records.set(key, { ...known, position, again, done: position.common, ...latest, atMs });
  }

  /**
   * Whether an incremental update belongs to the record `known`. It does not belong if it was written before the group
   * or reader was deleted or rewound. Such old updates stay in the topic until they are overwritten.
   */
  #belongsTo(key: string, known: GroupRecord, { rewinds, begunMs, changedAtMs }: Increment): boolean {
    if (rewinds !== known.rewinds || begunMs <= this.deletedAtMs(key)) return false;
    return begunMs === known.begunMs || changedAtMs > known.begunMs;
  }

  /** Whether a merged record is within the size limits. Many small records can add up to one that is too large. */
  #admits({ position, again }: RecordContent): boolean {
    return [position.rest, again, ...(position.delays?.positions ?? [])].every(this.#gate.admits);
  }

  /**
   * Applies the deletion of a group or reader. A deletion can arrive after the group or reader was created again. In
   * that case, the new record stays.
   */
  #delete(key: string, atMs: number): void {
    if ((this.#records.get(key)?.begunMs ?? 0) <= atMs) this.#records.delete(key);
    this.#deletedAtMs.set(key, Math.max(atMs, this.deletedAtMs(key)));
  }
}

/**
 * Prepares two records of a group's progress for merging. A record has a separate position for each event key whose
 * jobs have fallen far behind. This function drops these positions if the merged record would be too large. The merged
 * record can be many times larger than the two records, because each separate position of one record also gets the
 * marks of the other record's writers.
 */
function lightened<A extends RecordContent, B extends RecordContent>(later: A, earlier: B): [A, B] {
  const [ofLater, ofEarlier] = mergeable(later.position, earlier.position);
  if (ofEarlier === earlier.position) return [later, earlier];
  return [
    { ...later, position: ofLater },
    { ...earlier, position: ofEarlier },
  ];
}

/**
 * Merges `earlier` into `found`. A group skips the events before its starting position. Two leaders may have started
 * the group independently, at different positions. In the merged record, an event counts as skipped only if both
 * leaders have skipped it. The same holds for a reader that has begun at two nodes. Returns the events that only one
 * record has skipped.
 */
function addUp(found: RecordContent, earlier: RecordContent): Position {
  const [onlyFound, onlyEarlier] = [found.skipped.without(earlier.skipped), earlier.skipped.without(found.skipped)];
  const positionsOf = ({ position, lanes }: RecordContent) => [position, ...(lanes?.positions.values() ?? [])];
  if (onlyEarlier.count > 0) for (const events of positionsOf(earlier)) events.removeAll(onlyEarlier);
  if (onlyFound.count > 0) for (const events of [...positionsOf(found), found.skipped]) events.removeAll(onlyFound);
  addProgress(found, earlier);
  onlyFound.merge(onlyEarlier);
  return onlyFound;
}

function addProgress(found: RecordContent, earlier: RecordContent): void {
  found.position.merge(earlier.position);
  found.again.merge(earlier.again);
}

/**
 * Whether `found` has more finished events or different workers than `known`. A changed number of running jobs alone is
 * not progress.
 */
function showsProgress(found: RecordContent, known: RecordContent): boolean {
  const workersOf = ({ members }: RecordContent) => members.map(({ name }) => name).join();
  const hasAll = known.position.contains(found.position) && known.again.contains(found.again);
  return !hasAll || found.lanes?.doneAhead !== known.lanes?.doneAhead || workersOf(found) !== workersOf(known);
}

function jsonIn(event: ReadEvent): unknown {
  try {
    return event.json();
  } catch {
    return undefined;
  }
}
