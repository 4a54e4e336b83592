/**
 * A set of integers that arrive one by one, nearly in order. Each gap costs the memory of two numbers.
 *
 * The chaos and soak tests own these sets, and use them to record the numbers that a receiver got from a sender.
 */
import { countOf, type Ranges } from "./ranges.js";

export class RangeSet {
  readonly #ranges: [number, number][];

  constructor(ranges: Ranges = []) {
    this.#ranges = ranges.map(([first, last]) => [first, last]);
  }

  /** Returns false if the value was in the set already. */
  add(value: number): boolean {
    let at = this.#ranges.length;
    while (at > 0 && (this.#ranges[at - 1] as [number, number])[0] > value) at -= 1;
    const before = this.#ranges[at - 1];
    if (before !== undefined && value <= before[1]) return false;
    const after = this.#ranges[at];
    const joinsBefore = before !== undefined && before[1] === value - 1;
    const joinsAfter = after !== undefined && after[0] === value + 1;
    if (joinsBefore && joinsAfter) {
      before[1] = after[1];
      this.#ranges.splice(at, 1);
    } else if (joinsBefore) before[1] = value;
    else if (joinsAfter) after[0] = value;
    else this.#ranges.splice(at, 0, [value, value]);
    return true;
  }

  get size(): number {
    return countOf(this.#ranges);
  }

  ranges(): Ranges {
    return this.#ranges.map(([first, last]) => [first, last] as const);
  }
}
