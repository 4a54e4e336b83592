/**
 * Tells the user of `mesh read` which events the read has skipped, and when skipped events have arrived after all. A
 * keeper stores repaired events at the end of its log, so each read of a repaired log first skips them.
 *
 * The command owns this object, which remembers the last `MAX_GAPS` gaps.
 */
import type { TopicEvent } from "@meshwork/node";

const MAX_GAPS = 100;

interface Gap {
  readonly writer: string;
  readonly first: number;
  readonly last: number;
  arrived: number;
}

type Counted = Pick<TopicEvent, "from" | "n" | "missed"> & { readonly missedLast?: number };

export const nameOf = ({ from }: Pick<TopicEvent, "from">): string => from.name ?? from.id.slice(0, 6);

export class GapNotices {
  readonly #gaps: Gap[] = [];
  readonly #print: (line: string) => void;
  readonly #writerOf: typeof nameOf;

  constructor(print: (line: string) => void, writerOf = nameOf) {
    this.#writerOf = writerOf;
    this.#print = print;
  }

  add(event: Counted): void {
    const { n, missedLast = 0 } = event;
    const missed = event.missed - missedLast;
    if (this.#gaps.length > 0) this.#countIfLate(event);
    if (missed > 0) {
      this.#print(`${missed} events of ${this.#writerOf(event)} are missing here\n`);
      this.#gaps.push({ writer: event.from.id, first: n - missed, last: n - 1, arrived: 0 });
      if (this.#gaps.length > MAX_GAPS) this.#gaps.shift();
    }
    if (missedLast > 0) this.#print(`${missedLast} events are missing, which were the last events of their writers\n`);
  }

  #countIfLate(event: Counted): void {
    const { n } = event;
    const gap = this.#gaps.find(({ writer, first, last }) => first <= n && n <= last && writer === event.from.id);
    if (gap === undefined || ++gap.arrived <= gap.last - gap.first) return;
    this.#gaps.splice(this.#gaps.indexOf(gap), 1);
    this.#print(`the ${gap.arrived} events of ${this.#writerOf(event)} that were missing above have all arrived\n`);
  }
}
