/**
 * Prints events as the lines of `mesh read --json`. Each line normally includes the position after its event. With many
 * writers, positions are long and would dominate the output, so most lines then have only the `mark` of the event's
 * writer. A long position is printed only on these lines:
 *
 * 1. The first line.
 * 2. The last line before the command waits for further events, and the final line.
 * 3. Occasional lines in between, so that positions make up about a tenth of the output.
 *
 * The printer may hold back one event. The command must call `end` when it finishes, to print that event.
 */

import { eventJson } from "@meshwork/events";
import type { TopicEvent } from "@meshwork/node";

/** Positions up to this length are printed on every line. That is enough for about ten writers. */
const SHORT_POSITION_CHARS = 520;
const CHARS_PER_POSITION_CHAR = 10;

export class EventPrinter {
  readonly #out: (text: string) => void;
  readonly #hasAllPositions: boolean;
  /**
   * The newest event, which has not been printed yet. Not every printed line includes the read position, but the last
   * line must. The event is therefore held back until it is clear whether another event follows.
   */
  #held: TopicEvent | undefined;
  #positionChars = 0;
  #charsSincePosition = 0;

  constructor(out: (text: string) => void, hasAllPositions: boolean) {
    this.#out = out;
    this.#hasAllPositions = hasAllPositions;
  }

  add(event: TopicEvent): void {
    if (this.#held !== undefined) this.#print(this.#held, false);
    this.#held = event;
    if (!event.more || this.#isPositionDue) this.end();
  }

  /** Prints the event that is held back, with its position. */
  end(): void {
    if (this.#held !== undefined) this.#print(this.#held, true);
    this.#held = undefined;
  }

  get #isPositionDue(): boolean {
    if (this.#hasAllPositions || this.#positionChars <= SHORT_POSITION_CHARS) return true;
    return this.#charsSincePosition >= CHARS_PER_POSITION_CHAR * this.#positionChars;
  }

  #print(event: TopicEvent, needsPosition: boolean): void {
    // Print the position if the event has no mark. That happens when the command runs inside a node of an earlier
    // version.
    const mark = needsPosition ? undefined : event.mark;
    const position = mark === undefined ? event.position : undefined;
    const line = `${eventJson(event, mark === undefined ? `,"position":"${position}"` : `,"mark":"${mark}"`)}\n`;
    this.#positionChars = position?.length ?? this.#positionChars;
    this.#charsSincePosition = position === undefined ? this.#charsSincePosition + line.length : 0;
    this.#out(line);
  }
}
