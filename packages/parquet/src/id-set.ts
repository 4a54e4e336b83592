/** A set of event ids. An id has the form `writer/incarnation/n`, and the set stores the numbers `n` as ranges. */
import { type Ranges, unite } from "@meshwork/log";

/** Maps each `writer/incarnation` to its numbers. */
export type IdRanges = Readonly<Record<string, Ranges>>;

export class IdSet {
  readonly #ranges = new Map<string, Ranges>();

  /** Counts the incarnations of writers that have an id in this set. */
  get incarnationCount(): number {
    return this.#ranges.size;
  }

  has(id: string): boolean {
    const slash = id.lastIndexOf("/");
    const ranges = this.#ranges.get(id.slice(0, slash));
    if (ranges === undefined) return false;
    const n = Number(id.slice(slash + 1));
    let [low, high] = [0, ranges.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (ranges[middle]![1] < n) low = middle + 1;
      else high = middle;
    }
    return low < ranges.length && ranges[low]![0] <= n;
  }

  add(more: IdRanges): void {
    for (const [name, ranges] of Object.entries(more))
      this.#ranges.set(name, unite(this.#ranges.get(name) ?? [], ranges));
  }

  toRanges(): IdRanges {
    return Object.fromEntries(this.#ranges);
  }
}

/** Joins consecutive ids into ranges. The ranges are not sorted until `IdSet.add` gets them. */
export function rangesOf(ids: readonly string[]): IdRanges {
  const found = new Map<string, [number, number][]>();
  for (const id of ids) {
    const slash = id.lastIndexOf("/");
    const [name, n] = [id.slice(0, slash), Number(id.slice(slash + 1))];
    const ranges = found.get(name);
    const last = ranges?.at(-1);
    if (ranges === undefined) found.set(name, [[n, n]]);
    else if (last![1] === n - 1) last![1] = n;
    else ranges.push([n, n]);
  }
  return Object.fromEntries(found);
}
