/** A set of event ids. An id has the form `writer/incarnation/n`, and the set stores the numbers `n` as ranges. */
import type { ReadEvent } from "@meshwork/events";
import { intersect, type Ranges, unite } from "@meshwork/log";

/** Maps each `writer/incarnation` to its numbers. */
export type IdRanges = Readonly<Record<string, Ranges>>;

/** An id, split at its last slash. */
export interface Id {
  readonly prefix: string;
  readonly n: number;
}

export function parseId(id: string): Id {
  const slash = id.lastIndexOf("/");
  return { prefix: id.slice(0, slash), n: Number(id.slice(slash + 1)) };
}

/** Like `parseId` for each event. Neighbours share their prefix, which saves a string and its hash for each event. */
export function idsOf(events: readonly ReadEvent[]): Id[] {
  let prefix = "";
  return events.map((event, at) => {
    const previous = events[at - 1];
    if (event.from.id !== previous?.from.id || event.incarnation !== previous.incarnation)
      ({ prefix } = parseId(event.id));
    return { prefix, n: event.n };
  });
}

export class IdSet {
  readonly #ranges = new Map<string, Ranges>();

  /** Counts the incarnations of writers that have an id in this set. */
  get incarnationCount(): number {
    return this.#ranges.size;
  }

  has({ prefix, n }: Id): boolean {
    const ranges = this.#ranges.get(prefix);
    if (ranges === undefined) return false;
    let [low, high] = [0, ranges.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (ranges[middle]![1] < n) low = middle + 1;
      else high = middle;
    }
    return low < ranges.length && ranges[low]![0] <= n;
  }

  overlaps(other: IdSet): boolean {
    return [...other.#ranges].some(([prefix, ranges]) => intersect(this.#ranges.get(prefix) ?? [], ranges).length > 0);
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
export function rangesOf(ids: readonly Id[]): IdRanges {
  const found = new Map<string, [number, number][]>();
  for (const { prefix, n } of ids) {
    const ranges = found.get(prefix);
    const last = ranges?.at(-1);
    if (ranges === undefined) found.set(prefix, [[n, n]]);
    else if (last![1] === n - 1) last![1] = n;
    else ranges.push([n, n]);
  }
  return Object.fromEntries(found);
}
