/**
 * The records of the groups and named readers of a topic. The records of `sales` are events of the compacted topic
 * `mesh.groups.sales`. Records with the same key add up, so two keepers that were split lose nothing.
 *
 * | key | written by | holds |
 * |---|---|---|
 * | `group/fraud` | the group's leader | the events that are done, and the members |
 * | `alone/<hash>` | the leader of a lease | the nodes that hold the lease or wait for it |
 * | `again/fraud` | `mesh topics --retry` | the failed events that have to run again, and those that are discarded |
 * | `reader/billing` | the node that reads | the events that are done |
 *
 * An event without a body deletes the group or reader. What a program appends to the topic is not a record.
 */

import { KEEPERS_WORD, type Position, type PositionGate } from "@meshwork/log";
import { isGroupName } from "@meshwork/protocol";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { type RecordContent, recordFromJson } from "./record-format.js";

export { type RecordKind, recordKey } from "@meshwork/protocol";

export interface GroupRecord extends RecordContent {
  /** The events that are done whatever their key is. */
  readonly done: Position;
  /** The Unix time at which an event was last done, or a member came or went, by the clock of the record's writer. */
  readonly atMs: number;
  /** Orders the records of a key, whatever the clocks say. */
  readonly changedAtMs: number;
}

const isRecordKey = (key: string): boolean => isGroupName(/^(?:group|alone|again|reader)\/(.*)$/s.exec(key)?.[1] ?? "");

/** Adds records up, by their key. Owner: whoever reads the records. Bound: the keys that keepers hold. */
export class GroupRecords {
  readonly #records = new Map<string, GroupRecord>();
  /** Holds the time at which each key was deleted. */
  readonly #deletedAtMs = new Map<string, number>();
  /** Holds the time of the latest event of each key that was not a valid record. */
  readonly #unreadableAtMs = new Map<string, number>();
  /** The time of the latest record. */
  latestMs = 0;
  readonly #gate: PositionGate;

  /** A record with a position that the gate refuses counts as unreadable. */
  constructor(gate: PositionGate = KEEPERS_WORD) {
    this.#gate = gate;
  }

  get(key: string): GroupRecord | undefined {
    return this.#records.get(key);
  }

  /**
   * Like `get`, for the consumer itself. Compaction keeps only the newest event of a key, even if that event is not a
   * valid record. The consumer then resumes at the first event, because beginning anew at "now" would lose events.
   */
  toResume(key: string): GroupRecord | undefined {
    const [known, atMs = 0] = [this.#records.get(key), this.#unreadableAtMs.get(key)];
    const empty = atMs > this.deletedAtMs(key) ? recordFromJson({ done: "" }, atMs) : undefined;
    return known ?? (empty && { ...empty, done: empty.position.common, atMs, changedAtMs: atMs });
  }

  entries(): IterableIterator<[string, GroupRecord]> {
    return this.#records.entries();
  }

  get size(): number {
    return this.#records.size;
  }

  /** Returns the time at which the key was last deleted, or 0. */
  deletedAtMs(key: string): number {
    return this.#deletedAtMs.get(key) ?? 0;
  }

  add(event: ReadEvent): void {
    const { key, changedAtMs } = event;
    if (key === undefined || event.labels?.isOfProgram || !isRecordKey(key)) return;
    this.latestMs = Math.max(this.latestMs, changedAtMs);
    if (event.labels?.body === undefined) return void this.#delete(key, changedAtMs);
    const found = recordFromJson(jsonIn(event), changedAtMs, this.#gate);
    if (found === undefined)
      return void this.#unreadableAtMs.set(key, Math.max(changedAtMs, this.#unreadableAtMs.get(key) ?? 0));
    if (found.begunMs <= Math.max(found.deletedMs, this.deletedAtMs(key))) return;
    if (found.deletedMs > 0) this.#delete(key, found.deletedMs);
    const known = this.#records.get(key);
    if (found.rewinds < (known?.rewinds ?? 0)) return;
    const earlier = known?.rewinds === found.rewinds ? known : undefined;
    const atMs = earlier === undefined || showsProgress(found, earlier) ? event.time : earlier.atMs;
    if (earlier !== undefined) addUp(found, earlier);
    // Many light records can add up to a heavy one.
    if (![found.position.rest, found.again].every(this.#gate.admits)) return;
    // A keeper that was away can bring an old record late. Its members are not the group's members any more.
    const newest = earlier !== undefined && earlier.changedAtMs > changedAtMs ? earlier : { ...found, changedAtMs };
    const { position, skipped, again } = found;
    this.#records.set(key, { ...newest, position, skipped, again, done: position.common, atMs });
  }

  /** A deletion can arrive after the records of the group that began after it. Those records stay. */
  #delete(key: string, atMs: number): void {
    if ((this.#records.get(key)?.begunMs ?? 0) <= atMs) this.#records.delete(key);
    this.#deletedAtMs.set(key, Math.max(atMs, this.deletedAtMs(key)));
  }
}

/** Two leaders that did not know of each other may each have begun the group. It then begins at the earlier point. */
function addUp(found: RecordContent, earlier: RecordContent): void {
  const [onlyFound, onlyEarlier] = [found.skipped.without(earlier.skipped), earlier.skipped.without(found.skipped)];
  if (onlyEarlier.count > 0) earlier.position.removeAll(onlyEarlier);
  if (onlyFound.count > 0) for (const events of [found.position, found.skipped]) events.removeAll(onlyFound);
  found.position.merge(earlier.position);
  found.again.merge(earlier.again);
}

/** A leader also writes a record when only the number of running jobs has changed. That is not progress. */
function showsProgress(found: RecordContent, known: RecordContent): boolean {
  const membersOf = ({ members }: RecordContent) => members.map(({ member }) => member).join();
  const hasAll = known.position.contains(found.position) && known.again.contains(found.again);
  return !hasAll || membersOf(found) !== membersOf(known);
}

function jsonIn(event: ReadEvent): unknown {
  try {
    return event.json();
  } catch {
    return undefined;
  }
}
