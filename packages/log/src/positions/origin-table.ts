/**
 * Stores the origin of each of one writer's incarnations. An origin consists of the number of the incarnation's first
 * event, and the previous incarnation. The origins are stored as numbers in one array. A machine that restarts three
 * times a day has a thousand incarnations after a year, and objects would take six times as much memory.
 *
 * Entries that follow each other in the array and in the writer's log form a chain. Within a chain, comparing two
 * indexes shows which incarnation came first. A writer whose disk was never restored has only one chain. Comparing any
 * two incarnations of that writer therefore takes one step.
 *
 * An instance of `Incarnations` owns the table. Each entry takes about 35 bytes. The first search for an old entry
 * builds a hash table, which adds 12 bytes per entry.
 */
import { randomInt } from "node:crypto";

/**
 * An entry has three fields: the incarnation's id as a number, the number of its first event, and a link to its
 * predecessors.
 */
const FIELDS = 3;
/**
 * The value of an entry's link field if the incarnation has no predecessor.
 *
 * The link field describes chains. A chain is a run of entries in which each incarnation continues the one before it.
 * The first entry of a chain has a negative link: `NO_PREVIOUS`, or `NO_PREVIOUS - 1 - previous` if it has a
 * predecessor with the id `previous`. In all other entries, the link is the index of the chain's first entry.
 */
const NO_PREVIOUS = -1;
/**
 * A search first scans this many entries at the end of the table. That answers nearly all searches without the hash
 * table.
 */
const RECENT = 8;
/** The hash function uses random factors, so that a writer cannot choose incarnation ids that collide. */
const [LOW_FACTOR, HIGH_FACTOR] = [2 * randomInt(2 ** 30) + 1, 2 * randomInt(2 ** 30) + 1];

export class OriginTable {
  chainCount = 0;
  #fields: number[] = [];
  /** A hash table with open addressing. Each slot holds the index of an entry plus 1, or 0 if the slot is free. */
  #slots: Int32Array | undefined;

  get length(): number {
    return this.#fields.length / FIELDS;
  }

  nameAt(index: number): number {
    return this.#fields[FIELDS * index]!;
  }

  fromAt(index: number): number {
    return this.#fields[FIELDS * index + 1]!;
  }

  /**
   * Returns the index at which this entry's chain begins. A chain is a run of entries in which each incarnation
   * continues the one before it.
   */
  chainStartOf(index: number): number {
    const link = this.#fields[FIELDS * index + 2]!;
    return link < 0 ? index : link;
  }

  previousAt(index: number): number | undefined {
    const link = this.#fields[FIELDS * index + 2]!;
    if (link >= 0) return this.nameAt(index - 1);
    return link === NO_PREVIOUS ? undefined : NO_PREVIOUS - 1 - link;
  }

  /** Returns the index of an incarnation's entry, or -1 if the table has no such entry. */
  indexOf(name: number): number {
    const { length } = this;
    for (let index = length - 1; index >= Math.max(0, length - RECENT); index--)
      if (this.nameAt(index) === name) return index;
    if (length <= RECENT) return -1;
    this.#slots ??= this.#hashAll();
    return this.#slots[this.#slotOf(this.#slots, name)]! - 1;
  }

  /**
   * Adds an incarnation, which must not be in the table yet. Append the incarnations of a branch oldest first, so that
   * each entry directly follows its predecessor.
   */
  append(name: number, from: number, previous: number | undefined): void {
    const last = this.length - 1;
    const goesOn = last >= 0 && previous === this.nameAt(last) && from > this.fromAt(last);
    const link = goesOn ? this.chainStartOf(last) : NO_PREVIOUS - 1 - (previous ?? -1);
    if (!goesOn) this.chainCount++;
    // Use an array literal for the first entry. Most tables never get a second entry, and `push` would reserve room for
    // several more.
    if (last < 0) this.#fields = [name, from, link];
    else this.#fields.push(name, from, link);
    if (this.#slots === undefined) return;
    if (2 * this.length > this.#slots.length) this.#slots = undefined;
    else this.#slots[this.#slotOf(this.#slots, name)] = this.length;
  }

  /**
   * Returns a copy of the table in which the incarnation at index `changed` has a different origin: its first event
   * number is `from`, and its predecessor is `previous`. This is needed only if a writer reports two origins for the
   * same incarnation.
   */
  with(changed: number, from: number, previous: number | undefined): OriginTable {
    const table = new OriginTable();
    for (let index = 0; index < this.length; index++)
      if (index === changed) table.append(this.nameAt(index), from, previous);
      else table.append(this.nameAt(index), this.fromAt(index), this.previousAt(index));
    return table;
  }

  #hashAll(): Int32Array {
    const slots = new Int32Array(2 ** Math.ceil(Math.log2(2 * this.length + RECENT)));
    for (let index = 0; index < this.length; index++) slots[this.#slotOf(slots, this.nameAt(index))] = index + 1;
    return slots;
  }

  /**
   * Returns the hash table's slot for the incarnation `name`. If the incarnation is not in the table, returns the free
   * slot in which it belongs.
   */
  #slotOf(slots: Int32Array, name: number): number {
    const hash = Math.imul(name | 0, LOW_FACTOR) + Math.imul((name / 2 ** 32) | 0, HIGH_FACTOR);
    let slot = hash >>> (Math.clz32(slots.length) + 1);
    while (slots[slot] !== 0 && this.nameAt(slots[slot]! - 1) !== name) slot = (slot + 1) % slots.length;
    return slot;
  }
}
