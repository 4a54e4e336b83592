/**
 * Encodes the successive states of a group or reader as a chain: a whole record, followed by increments that hold only
 * the changes.
 *
 * 1. A chain begins with a whole record. The next chain begins when `IncrementBudget` is used up. It also begins after
 *    a change to the workers, to the keys with a separate position, or to the initially skipped events. A group
 *    with delayed jobs or with lanes writes only whole records.
 * 2. Each increment of a chain has its own number (`slot`) in its event key, so compaction keeps all increments.
 * 3. The next chain reuses the same keys. That is safe, because its whole record is written first and includes the
 *    overwritten increments.
 * 4. An increment omits the events that the group skipped when it began, because another leader of the group may not
 *    have skipped them.
 * 5. Each increment builds on the record before it. No state is extended twice.
 *
 * A `RecordStore` owns the chain, which holds one copy of the last state.
 */

import { invariant } from "@meshwork/base";
import { Position } from "@meshwork/log";
import { changedWriters, IncrementBudget, onlyWriters } from "./increments.js";
import { type RecordDraft, recordToJson } from "./record-format.js";

export interface EncodedRecord {
  readonly body: Uint8Array;
  /**
   * If this record is an incremental update, `slot` numbers it among the updates since the last whole record. Undefined
   * for a whole record.
   */
  readonly slot?: number;
  /** The chain to use for the next write, once this record is stored. */
  readonly chain: RecordChain;
}

export class RecordChain {
  /**
   * A copy of the stored state of a group or named reader. The state is stored as one complete record, followed by
   * incremental updates. This copy includes those updates.
   */
  readonly state: RecordDraft;
  readonly #budget: IncrementBudget;
  #isExtended = false;

  private constructor(state: RecordDraft, budget: IncrementBudget) {
    const { position, skipped, again } = state;
    const copies = { ...(skipped && { skipped: skipped.copy() }), ...(again && { again: again.copy() }) };
    this.state = { ...state, ...copies, position: position.map((each) => each.copy()) };
    this.#budget = budget;
  }

  static begin(state: RecordDraft): EncodedRecord {
    const body = bodyOf(state);
    return { body, chain: new RecordChain(state, new IncrementBudget(body.length)) };
  }

  get hasIncrements(): boolean {
    return this.#budget.count > 0;
  }

  /**
   * Encodes `state` as an incremental update, or returns undefined if a whole record is needed. Call this only once per
   * `RecordChain`, and use the returned chain for the next write.
   */
  extend(state: RecordDraft): EncodedRecord | undefined {
    const budget = this.#budget;
    invariant(!this.#isExtended, "an increment builds on the record before it");
    if (!budget.hasRoom() || !hasSameFrame(this.state, state)) return undefined;
    const body = bodyOf(incrementOf(this.state, state));
    const slot = budget.count;
    if (!budget.spend(body.length)) return undefined;
    const chain = new RecordChain(state, budget);
    this.#isExtended = true;
    return { body, slot, chain };
  }
}

const NONE = new Position();

const bodyOf = (state: RecordDraft): Uint8Array => Buffer.from(JSON.stringify(recordToJson(state)));

/** Whether two states of a group or reader agree in all fields that an incremental update cannot change. */
function hasSameFrame(before: RecordDraft, now: RecordDraft): boolean {
  if ((before.position.delays ?? now.position.delays ?? before.lanes ?? now.lanes) !== undefined) return false;
  const frameOf = ({ begunMs, deletedMs, rewinds, members, kafka, about, position }: RecordDraft) =>
    JSON.stringify([begunMs, deletedMs, rewinds, members, kafka, about, [...position.parked.keys()]]);
  return frameOf(before) === frameOf(now) && changedWriters(before.skipped ?? NONE, now.skipped ?? NONE).length === 0;
}

function incrementOf(before: RecordDraft, now: RecordDraft): RecordDraft {
  const { members: _, kafka: __, about: ___, skipped = NONE, again = NONE, ...fields } = now;
  const keys = [undefined, ...now.position.parked.keys()];
  const writers = new Set(keys.flatMap((key) => changedWriters(before.position.of(key), now.position.of(key))));
  const position = now.position.map((each) => onlyWriters(each, writers));
  position.removeAll(onlyWriters(skipped, writers));
  return { ...fields, position, again: onlyWriters(again, changedWriters(before.again ?? NONE, again)) };
}
