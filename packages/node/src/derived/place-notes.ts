/**
 * Notes beside a derived topic how far it has got, in the topic of its groups. `place.ts` says what for.
 *
 * Owner: a Derivation while it has its turn. It ends them with `close`. Bound: one note at a time.
 */
import { Position } from "@meshwork/log";
import { groupsTopicOf } from "@meshwork/protocol";
import { checkedAppend } from "../kept-topics/arguments.js";
import type { KeptTopics } from "../kept-topics/kept-topics.js";
import type { Outbox } from "./outbox.js";
import { type Place, settlingEvent } from "./place.js";

/** Limits that delete results within this time make no sense. */
const NOTE_MS = 1_000;
/** With many writers, a note is large. So a topic gets at most 86 MB of them a day. */
const MAX_BYTES_PER_MS = 1;

export interface PlaceNotesOptions {
  readonly topics: KeptTopics;
  /** The keys of the topics. */
  readonly from: string;
  readonly to: string;
  readonly place: Place;
  readonly outbox: Outbox;
  /** Aborts when results may be discarded. */
  readonly turn: AbortSignal;
}

export class PlaceNotes {
  readonly #options: PlaceNotesOptions;
  #noted = "";
  #timer: NodeJS.Timeout | undefined;
  #writing: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(options: PlaceNotesOptions) {
    this.#options = options;
    this.#writeAfter(NOTE_MS);
  }

  #writeAfter(pauseMs: number): void {
    if (this.#isClosed) return;
    this.#timer = setTimeout(() => {
      // If the disk fails, so does the next result.
      const written = this.#write().catch(() => 0);
      this.#writing = written.then((bytes) => this.#writeAfter(Math.max(NOTE_MS, bytes / MAX_BYTES_PER_MS)));
    }, pauseMs).unref();
  }

  /** Resolves with the size of the note. */
  async #write(): Promise<number> {
    const { topics, from, to, place, outbox, turn } = this.#options;
    const settled = place.settled.copy();
    await outbox.drained();
    const last = outbox.stored?.last;
    // Without a result since the last note, the function would only run again.
    if (turn.aborted || last === undefined || this.#noted === `${last.incarnation}/${last.n}`) return 0;
    const result = await topics.withOwn(to, new Position(), last.n, last);
    const note = settlingEvent(from, place, result, settled);
    await topics.store(groupsTopicOf(to), note, checkedAppend());
    this.#noted = `${last.incarnation}/${last.n}`;
    return note.length;
  }

  /** Writes the last note. Rejects if a result is not stored. */
  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await this.#writing;
    await this.#write();
  }
}
