/** Removes the events that do not fit their schema from a read, and keeps `missed`, `more` and `done` true. */
import { markLast, type ReadEvent } from "../topics/reading/read-event.js";
import { allOf, type SchemaCheck } from "./schema-check.js";

type Batches = AsyncGenerator<readonly ReadEvent[]>;

export async function* fittingEvents(source: Batches, check: SchemaCheck, isNamed: boolean): Batches {
  const trail = isNamed ? new Trail() : undefined;
  let missed = 0;
  for await (const batch of source) {
    const faults = await allOf(batch.map((event) => check.apply(event)));
    const fitting = batch.filter((event, at) => {
      missed += event.missed;
      if (faults[at] !== undefined) return false;
      [event.missed, missed] = [missed, 0];
      return true;
    });
    markLast(fitting);
    if (fitting.length > 0) trail?.follow(fitting.at(-1)!);
    if (faults.at(-1) !== undefined) trail?.add(batch.at(-1)!);
    yield fitting;
  }
}

/**
 * Confirms the skipped events after a named reader's last event, once the program has confirmed that event. They would
 * otherwise count as the reader's backlog until the next event that fits.
 */
class Trail {
  #unconfirmed: ReadEvent | undefined;
  #skipped: ReadEvent | undefined;

  follow(event: ReadEvent): void {
    const { done } = event;
    [this.#unconfirmed, this.#skipped] = [event, undefined];
    event.done = async () => {
      if (this.#unconfirmed !== event) return done();
      this.#unconfirmed = undefined;
      await Promise.all([done(), this.#skipped?.done()]);
    };
  }

  add(skipped: ReadEvent): void {
    this.#skipped = skipped;
    // If the confirmation fails, the next read skips the event again.
    if (this.#unconfirmed === undefined) skipped.done().catch(() => {});
  }
}
