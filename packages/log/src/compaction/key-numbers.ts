/**
 * Numbers the keys of a log from 0, in about 20 bytes for each key, however long the keys are.
 *
 * Like Kafka's log cleaner, the table stores a hash in place of each key. The hash is 96 bits of SHA-256, so the chance
 * that any two of a million keys collide is below 10^-17. Each table has a secret salt, so a writer cannot choose keys
 * that collide or that crowd one part of the table. The numbers do not depend on the salt.
 *
 * `NewestEvents` owns the table, and limits its size.
 */
import { hash, randomBytes } from "node:crypto";
import type { Column, Columns } from "./column.js";

const HASH_WORDS = 3;
const FIRST_SLOTS = 1_024;

export class KeyNumbers {
  size = 0;
  readonly #salt = randomBytes(12).toString("base64");
  /** The hash of each key, as `HASH_WORDS` consecutive words. */
  readonly #hashes: Column;
  /** A hash table with linear probing, at most half full. A slot holds a key's number plus 1, or 0 if it is free. */
  readonly #slots: Column;
  #slotCount = FIRST_SLOTS;

  constructor(columns: Columns) {
    this.#hashes = columns.of(Int32Array);
    this.#slots = columns.of(Int32Array);
  }

  /** Returns the key's number. A new key gets the next number if `mayAdd` is true, and has no number otherwise. */
  numberOf(key: string, mayAdd: boolean): number | undefined {
    // A string is the cheapest form of the result, because a buffer would be allocated outside the heap.
    const digest = hash("sha256", this.#salt + key, "binary");
    const mask = this.#slotCount - 1;
    let slot = wordOf(digest, 0) & mask;
    for (; this.#slots.get(slot) !== 0; slot = (slot + 1) & mask)
      if (this.#hasHash(this.#slots.get(slot) - 1, digest)) return this.#slots.get(slot) - 1;
    if (!mayAdd) return undefined;
    for (let word = 0; word < HASH_WORDS; word++) this.#hashes.set(HASH_WORDS * this.size + word, wordOf(digest, word));
    this.#slots.set(slot, ++this.size);
    if (2 * this.size > this.#slotCount) this.#grow();
    return this.size - 1;
  }

  #hasHash(number: number, digest: string): boolean {
    for (let word = 0; word < HASH_WORDS; word++)
      if (this.#hashes.get(HASH_WORDS * number + word) !== wordOf(digest, word)) return false;
    return true;
  }

  #grow(): void {
    for (const page of this.#slots.pages) page.fill(0);
    this.#slotCount *= 2;
    const mask = this.#slotCount - 1;
    for (let number = 0; number < this.size; number++) {
      let slot = this.#hashes.get(HASH_WORDS * number) & mask;
      while (this.#slots.get(slot) !== 0) slot = (slot + 1) & mask;
      this.#slots.set(slot, number + 1);
    }
  }
}

/** Reads a 32-bit word from a string in which each character stands for a byte. */
function wordOf(bytes: string, word: number): number {
  let value = 0;
  for (let at = 4 * word; at < 4 * word + 4; at++) value = (value << 8) | bytes.charCodeAt(at);
  return value;
}
