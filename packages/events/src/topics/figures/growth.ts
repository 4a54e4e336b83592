import type { CountAt } from "@meshwork/protocol";

const MAX_POINTS = 300;
export const KEPT_MS = 8 * 86_400_000;
/**
 * When a `Growth` holds too many data points, it drops some, preferring old points. Points that are younger than this
 * count as about equally recent.
 */
const PRECISE_MS = 3_600_000;

/**
 * Records how a count, such as a topic's number of events, has changed over the last week. The count normally grows,
 * but may fall when a disk has lost events. Each data point holds a time and the count at that time. Recent points are
 * dense, and older points are thinned out. At most `MAX_POINTS` points are kept.
 */
export class Growth {
  readonly #points: CountAt[];

  constructor(points: readonly CountAt[] = []) {
    this.#points = [...points];
  }

  get points(): readonly CountAt[] {
    return this.#points;
  }

  get last(): CountAt | undefined {
    return this.#points.at(-1);
  }

  /** Moves the points that a clock has dated in the future to the present. They would stay in front of newer points. */
  notAfter(nowMs: number): void {
    const points = this.#points;
    for (let at = points.length - 1; at >= 0 && points[at]![0] > nowMs; at--) points[at] = [nowMs, points[at]![1]];
  }

  add(atMs: number, count: number): void {
    if (count === this.last?.[1]) return;
    this.#points.push([atMs, count]);
    while (this.#points.length > 2 && this.#points[1]![0] < atMs - KEPT_MS) this.#points.shift();
    if (this.#points.length > MAX_POINTS) this.#points.splice(this.#leastUseful(atMs), 1);
  }

  /** Returns the count as it was at `atMs`, or undefined if `atMs` is before the oldest recorded point. */
  at(atMs: number): number | undefined {
    return this.#points.findLast((point) => point[0] <= atMs)?.[1];
  }

  /** Returns the time at which the count first exceeded this value. */
  firstAbove(count: number): number | undefined {
    return this.#points.find((point) => point[1] > count)?.[0];
  }

  /**
   * Returns the index of the data point to drop. Each point's score is the time between its two neighbours, divided by
   * the point's age. The point with the lowest score is dropped.
   */
  #leastUseful(nowMs: number): number {
    let [least, found] = [Number.POSITIVE_INFINITY, 1];
    for (let at = 1; at < this.#points.length - 1; at++) {
      const [before, [atMs], after] = [this.#points[at - 1]!, this.#points[at]!, this.#points[at + 1]!];
      const use = (after[0] - before[0]) / (nowMs - atMs + PRECISE_MS);
      if (use < least) [least, found] = [use, at];
    }
    return found;
  }
}
