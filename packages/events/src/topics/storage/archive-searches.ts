/**
 * Limits how often a peer or client can make this keeper search its bucket for a topic that does not exist. Storage
 * providers bill each request. If a keeper keeps all topics that match a pattern such as `*`, it has to search the
 * bucket for every topic name that a reader asks for.
 *
 * `Topics` owns this class and ends it with `close`. The pool `archiveSearches` sets the limit.
 */
import type { Share } from "@meshwork/base";
import type { EventsHost } from "../../host.js";

const COUNTS_MS = 10_000;

export class ArchiveSearches {
  readonly #clock: EventsHost["clock"];
  readonly #recent = new Set<{ readonly key: string; readonly end: () => void }>();
  #isClosed = false;

  constructor(clock: EventsHost["clock"]) {
    this.#clock = clock;
  }

  /** Resolves when the rate limit of `share` allows another search of the bucket. */
  async admit(key: string, share: Share, signal?: AbortSignal): Promise<void> {
    const slot = await share.queue("archiveSearches", 1, signal);
    try {
      share.checkOpen();
      signal?.throwIfAborted();
      if (!this.#isClosed) this.#count(key, share);
    } finally {
      slot.release();
    }
  }

  #count(key: string, { account }: Share): void {
    const hold = account.count("archiveSearches", 1);
    const end = () => {
      cancel();
      hold.release();
      this.#recent.delete(search);
    };
    const cancel = this.#clock.after(COUNTS_MS, end);
    const search = { key, end };
    this.#recent.add(search);
  }

  /**
   * Called when a topic turns out to exist. The searches of the archive for that topic then no longer count against the
   * rate limit for such searches. Instead, the topic counts against the limit on topics (the pool `topics`).
   */
  onFound(key: string): void {
    for (const search of this.#recent) if (search.key === key) search.end();
  }

  close(): void {
    this.#isClosed = true;
    for (const { end } of this.#recent) end();
  }
}
