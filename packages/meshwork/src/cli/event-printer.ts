/**
 * Prints events as the lines of `mesh read --json`. If the position is short, every line includes it. A position with
 * many writers would dominate the output, so most lines then have only the event's `mark`. A long position is printed
 * on these lines:
 *
 * 1. The first line.
 * 2. The last line before the command waits for further events, and the final line.
 * 3. Occasional lines in between, so that positions make up about a tenth of the output.
 *
 * The printer buffers at most one event, so the command must call `end` when it finishes.
 */

import type { TopicEvent } from "@meshwork/node";
import { bodyFields } from "./body-fields.js";

/** Positions up to this length are printed on every line. That is enough for about ten writers. */
const SHORT_POSITION_CHARS = 520;
const CHARS_PER_POSITION_CHAR = 10;

export class EventPrinter {
  readonly #out: (text: string) => void;
  readonly #hasAllPositions: boolean;
  /**
   * The newest event, which has not been printed yet. It is held back because its line must include the position if no
   * further event follows.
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
    const line = `${JSON.stringify({ ...fieldsOf(event), position, mark })}\n`;
    this.#positionChars = position?.length ?? this.#positionChars;
    this.#charsSincePosition = position === undefined ? this.#charsSincePosition + line.length : 0;
    this.#out(line);
  }
}

function fieldsOf(event: TopicEvent) {
  const { topic, key, headers, from, n, id, time, missed } = event;
  return {
    topic,
    ...(key !== undefined && { key }),
    ...(Object.keys(headers).length > 0 && { headers }),
    from: from.name ?? null,
    writer: from.id,
    n,
    id,
    time,
    missed,
    ...(event.isDeletion && { isDeletion: true }),
    ...bodyFields(event),
  };
}
