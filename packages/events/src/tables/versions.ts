/**
 * Names a table's content with a short version, and tells which keys have changed since an earlier version.
 *
 * The version is the XOR of a 52-bit hash of each value's event id. It depends only on the content, so it means the same
 * at every node and after a restart. Loading the table's file replays its changes, which brings the history back too.
 *
 * A `TableView` owns this object. The history has about as many steps as the table has values, because a longer list of
 * changes would be no cheaper to send than the table. Replacing a value takes two steps.
 */
import type { Change } from "./change.js";

const STEPS = { least: 200, most: 10_000 };
const HALF = 2 ** 26;
/** The end of an event id has the random incarnation and the number, which are enough to tell events apart. */
const HASHED_FROM = 60;

export class Versions {
  #high = 0;
  #low = 0;
  #values = 0;
  /** For each step, the key that has changed, and the version before that change. */
  readonly #keys: string[] = [];
  readonly #before: number[] = [];

  get current(): string {
    return (this.#high * HALF + this.#low).toString(36);
  }

  /** Call this with 1 when the table gains a value, and with -1 when it loses one. */
  count(count: 1 | -1, { key, id }: Change): void {
    this.#keys.push(key);
    this.#before.push(this.#high * HALF + this.#low);
    this.#high ^= hashOf(id, 0x9e3779b1);
    this.#low ^= hashOf(id, 0x85ebca6b);
    this.#values += count;
    const steps = Math.min(STEPS.most, Math.max(STEPS.least, this.#values));
    if (this.#keys.length > 1.25 * steps)
      for (const list of [this.#keys, this.#before]) list.splice(0, list.length - steps);
  }

  /** Returns the keys that may have changed since the version, or undefined if the history lacks that version. */
  keysSince(version: string): string[] | undefined {
    if (version === this.current) return [];
    const at = /^[0-9a-z]+$/.test(version) ? this.#before.lastIndexOf(Number.parseInt(version, 36)) : -1;
    return at < 0 ? undefined : [...new Set(this.#keys.slice(at))];
  }
}

/** Two further rounds spread the last digit over all bits, so that the hashes of consecutive events do not cancel out. */
function hashOf(id: string, factor: number): number {
  let hash = factor;
  for (let at = HASHED_FROM; at < id.length + 2; at++) {
    hash = Math.imul(hash ^ (at < id.length ? id.charCodeAt(at) : 0), factor);
    hash ^= hash >>> 15;
  }
  return hash >>> 6;
}
