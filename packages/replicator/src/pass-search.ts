/**
 * Searches for the passes that the keeper of a live read could not show. The read has dropped the events of those
 * writers, and a keeper sends no event twice on one stream. So the read opens a new stream when a pass turns up. Until
 * then, the stream goes on delivering the events of the other writers, and the search downloads no events.
 *
 * One stream owns the search, which holds the ids of at most `MAX_WRITERS` writers.
 */
import { backOffMs } from "@meshwork/base";
import { type Batch, MAX_WRITERS } from "@meshwork/log";
import { MAX_LEAF_PAUSE_MS, PAUSE_MS, type TopicReaderOptions } from "./reading.js";

const MAX_PAUSE_MS = 15_000;
/** One round asks for this many passes. One hit is enough, because the new stream asks its keeper for all the others. */
const PASSES_PER_ROUND = 16;

type Options = Pick<TopicReaderOptions<unknown>, "replicator" | "findPass">;

/** Ends a stream that has dropped events which the reader can verify now. */
export class PassFound extends Error {}

export class PassSearch {
  readonly #options: Options;
  readonly #onFound: (found: PassFound) => void;
  /** The writers whose events the stream has dropped. The next round begins with the first writer. */
  readonly #writers = new Set<string>();
  #rounds = 0;
  #state: "searching" | "found" | "closed" = "searching";
  #cancel: (() => void) | undefined;

  constructor(options: Options, onFound: (found: PassFound) => void) {
    this.#options = options;
    this.#onFound = onFound;
  }

  /**
   * Remembers the writers of the dropped batches. Throws `PassFound` if the stream has to end before it delivers
   * `proven`, so that a writer's new events do not overtake its dropped events.
   */
  check(batches: readonly Batch[], proven: readonly Batch[]): void {
    if (this.#state === "found" || proven.some(({ id }) => this.#writers.has(id))) throw new PassFound();
    const { lackingProofOf } = this.#options.replicator.options;
    const isProven = new Set(proven);
    for (const batch of batches)
      if (!isProven.has(batch) && this.#writers.size < MAX_WRITERS && lackingProofOf?.(batch) === "pass")
        this.#writers.add(batch.id);
    if (this.#writers.size > 0 && this.#cancel === undefined) this.#schedule();
  }

  #schedule(): void {
    if (this.#state !== "searching") return;
    const { clock, leaf } = this.#options.replicator.options;
    const pauseMs = backOffMs(PAUSE_MS, leaf ? MAX_LEAF_PAUSE_MS : MAX_PAUSE_MS, this.#rounds++);
    this.#cancel = clock.after(pauseMs, () => void this.#round());
  }

  async #round(): Promise<void> {
    const writers = [...this.#writers].slice(0, PASSES_PER_ROUND);
    for (const writer of writers) {
      this.#writers.delete(writer);
      this.#writers.add(writer);
    }
    // A keeper that does not answer is asked again in the next round.
    await Promise.all(this.#options.replicator.keepersToRead.map(({ id }) => this.#ask(id, writers).catch(() => {})));
    this.#schedule();
  }

  async #ask(keeper: string, writers: readonly string[]): Promise<void> {
    for (const writer of writers) {
      if (this.#state === "closed") return;
      if (!(await this.#options.findPass?.(keeper, writer)) || this.#state !== "searching") continue;
      this.#state = "found";
      this.#onFound(new PassFound());
    }
  }

  close(): void {
    this.#state = "closed";
    this.#cancel?.();
  }
}
