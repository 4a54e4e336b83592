/**
 * Collects many events of a log, and then builds a position from all of them at once. That is faster than adding them
 * to a position one by one. The caller that fills the object owns it.
 */

import { Gaps } from "./gaps.js";
import { Incarnations } from "./incarnations.js";
import { Position } from "./position.js";
import { type Range, subtract, unite } from "./ranges.js";

export class EventRanges {
  /** The ranges of event numbers, by writer and incarnation. */
  readonly #ranges = new Map<string, Map<string, [first: number, last: number][]>>();

  add(writer: string, incarnation: string, first: number, last: number): void {
    const ofWriter = this.#ranges.get(writer) ?? new Map<string, [number, number][]>();
    this.#ranges.set(writer, ofWriter);
    const ranges = ofWriter.get(incarnation);
    const before = ranges?.at(-1);
    if (ranges === undefined) ofWriter.set(incarnation, [[first, last]]);
    else if (before?.[1] === first - 1) before[1] = last;
    else ranges.push([first, last]);
  }

  /** Builds the position of all added events. `incarnations` must include the incarnations of these events. */
  position(incarnations: Incarnations): Position {
    const position = new Position(new Incarnations(incarnations));
    for (const [writer, ofWriter] of this.#ranges) {
      for (const [incarnation, ranges] of ofWriter) {
        const held: readonly Range[] = unite(ranges, []);
        const n = held.at(-1)![1];
        position.merge(
          new Position(
            position.incarnations,
            new Map([[writer, [{ incarnation, n, gaps: Gaps.of(subtract([[1, n]], held)) }]]]),
          ),
        );
      }
    }
    return position;
  }
}
