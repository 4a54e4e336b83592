/**
 * A hash table with the newest change of each key. Changes are ordered as in tables: by time, then by writer and
 * incarnation, then by number.
 *
 * A slot holds 64 bits of a seeded hash in place of the key, so a key of any length takes 40 bytes. A new key collides
 * with one of 400,000 others with a chance of 2 in 10^14, and does harm only if its value is also older.
 *
 * Its owner limits the table's size, and decides whether a full table grows or forgets its older half.
 */
import type { Author } from "../ledger/ledger.js";
import type { StoredEvent } from "../records/stored-event.js";

/** The first field of a slot holds the two words of the hash, and is 0 in a free slot. */
const FIELD = { timeMs: 1, writer: 2, incarnation: 3, n: 4 } as const;
const FIELDS = 5;
const FIRST_SLOTS = 64;
/** The time of the older half is estimated from about this many slots. */
const SAMPLES = 256;

export class NewestChanges {
  /** The table has forgotten changes up to this time, and holds only later ones. */
  forgottenMs: number = Number.NEGATIVE_INFINITY;
  readonly #seed: number;
  #size = 0;
  #fields = new Float64Array(FIELDS * FIRST_SLOTS);
  #words = new Int32Array(this.#fields.buffer);
  /** The hash of the key that `slotOf` has seen last. */
  #low = 0;
  #high = 0;
  /** The author of the last change, and the first 48 bits of its two parts as numbers. */
  #author: Author | undefined;
  #writer = 0;
  #incarnation = 0;

  constructor(seed: number) {
    this.#seed = seed | 0;
  }

  get bytes(): number {
    return this.#fields.byteLength;
  }

  get isEmpty(): boolean {
    return this.#size === 0;
  }

  get isFull(): boolean {
    return 4 * FIELDS * this.#size >= 3 * this.#fields.length;
  }

  /** Returns the slot of the event's key. If the table lacks the key, it is the free slot in which `add` puts it. */
  slotOf({ bytes, keyAt, keyEnd }: StoredEvent): number {
    let low = this.#seed;
    let high = ~this.#seed;
    for (let at = keyAt; at < keyEnd; at++) {
      low = Math.imul(low ^ bytes[at]!, 0x85ebca6b);
      high = Math.imul(high + low, 0xc2b2ae35);
      high ^= high >>> 15;
      low = (low ^ (low >>> 13)) + high;
    }
    this.#low = low | 0;
    this.#high = high | 1;
    return this.#probe(this.#low, this.#high);
  }

  #probe(low: number, high: number): number {
    const words = this.#words;
    const mask = this.#fields.length / FIELDS - 1;
    for (let slot = low & mask; ; slot = (slot + 1) & mask) {
      const at = 2 * FIELDS * slot;
      if (words[at + 1] === 0 || (words[at] === low && words[at + 1] === high)) return slot;
    }
  }

  has(slot: number): boolean {
    return this.#words[2 * FIELDS * slot + 1] !== 0;
  }

  /** Adds the key for which `slotOf` has just returned this free slot. The key has no change yet. */
  add(slot: number): void {
    this.#words[2 * FIELDS * slot] = this.#low;
    this.#words[2 * FIELDS * slot + 1] = this.#high;
    this.#fields[FIELDS * slot + FIELD.timeMs] = Number.NEGATIVE_INFINITY;
    this.#size++;
  }

  /** Makes the event `n` of the batch the newest change of the slot's key. Returns false if a newer change is known. */
  offer(slot: number, timeMs: number, batch: Author, n: number): boolean {
    if (batch.incarnation !== this.#author?.incarnation || batch.writer !== this.#author.writer) {
      this.#author = { writer: batch.writer, incarnation: batch.incarnation };
      this.#writer = Number.parseInt(batch.writer.slice(0, 12), 16);
      this.#incarnation = Number.parseInt(batch.incarnation, 16);
    }
    const fields = this.#fields;
    const at = FIELDS * slot;
    const order =
      timeMs - fields[at + FIELD.timeMs]! ||
      this.#writer - fields[at + FIELD.writer]! ||
      this.#incarnation - fields[at + FIELD.incarnation]! ||
      n - fields[at + FIELD.n]!;
    if (order < 0) return false;
    fields[at + FIELD.timeMs] = timeMs;
    fields[at + FIELD.writer] = this.#writer;
    fields[at + FIELD.incarnation] = this.#incarnation;
    fields[at + FIELD.n] = n;
    return true;
  }

  grow(): void {
    this.#rebuild(2 * this.#fields.length, () => true);
  }

  forgetOlderHalf(): void {
    const slots = this.#fields.length / FIELDS;
    const timesMs: number[] = [];
    for (let slot = 0; slot < slots && timesMs.length < SAMPLES; slot++)
      if (this.has(slot)) timesMs.push(this.#fields[FIELDS * slot + FIELD.timeMs]!);
    this.forgottenMs = timesMs.sort((one, other) => one - other)[timesMs.length >> 1]!;
    this.#rebuild(this.#fields.length, (timeMs) => timeMs > this.forgottenMs);
  }

  #rebuild(length: number, stays: (timeMs: number) => boolean): void {
    const [fields, words] = [this.#fields, this.#words];
    this.#fields = new Float64Array(length);
    this.#words = new Int32Array(this.#fields.buffer);
    this.#size = 0;
    for (let at = 0; at < words.length; at += 2 * FIELDS) {
      if (words[at + 1] === 0 || !stays(fields[at / 2 + FIELD.timeMs]!)) continue;
      const to = 2 * FIELDS * this.#probe(words[at]!, words[at + 1]!);
      for (let word = 0; word < 2 * FIELDS; word++) this.#words[to + word] = words[at + word]!;
      this.#size++;
    }
  }
}
