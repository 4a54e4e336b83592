/**
 * Limits how long a live named reader waits for the keepers of its cursor. A reader on a node that writes to the topic
 * has to go on, so that it gets that node's events during an outage. Any other reader has nothing to read, and waits.
 *
 * Each read owns one instance, which watches the topic's log until the signal aborts.
 */
import { meshOf } from "../topic-keys.js";
import type { Topics } from "../topics/topics.js";

export class ReaderOutage {
  readonly #topics: Topics;
  readonly #key: string;
  /** Holds the waits whose time is over, until this node has an event. A wait removes itself when it ends. */
  readonly #overdue = new Set<() => void>();
  #isWriter = false;

  constructor(topics: Topics, key: string, signal: AbortSignal) {
    this.#topics = topics;
    this.#key = key;
    // The read itself reports a log that cannot be opened.
    this.#watch(signal).catch(() => {});
  }

  async #watch(signal: AbortSignal): Promise<void> {
    const { replica, release } = await this.#topics.replicas.borrow(this.#key, undefined, signal);
    const look = (): void => {
      this.#isWriter = replica.hasEventsOf(this.#topics.host.self.id);
      if (this.#isWriter) for (const giveUp of this.#overdue) giveUp();
      if (!this.#isWriter && !signal.aborted) return;
      signal.removeEventListener("abort", look);
      stopWatching();
      release();
    };
    const stopWatching = replica.log.watch(look);
    signal.addEventListener("abort", look);
    look();
  }

  /** Whether this node writes to the topic, and knows that no keeper is in reach. */
  get isCertain(): boolean {
    return this.#isWriter && this.#hasNoKeeper;
  }

  get #hasNoKeeper(): boolean {
    const { host, kept, keepers } = this.#topics;
    return host.members.knows(meshOf(this.#key)) && !kept.has(this.#key) && keepers.of(this.#key).length === 0;
  }

  /** Resolves with true if the reader should go on without `work`, and with false when `work` has settled. */
  interrupts(work: Promise<unknown>, afterMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const end = (isInterrupted: boolean): void => {
        cancel();
        this.#overdue.delete(giveUp);
        resolve(isInterrupted);
      };
      const [giveUp, onSettled] = [() => end(true), () => end(false)];
      const onTime = () => (this.#isWriter ? giveUp() : this.#overdue.add(giveUp));
      const cancel = this.#topics.host.clock.after(this.#hasNoKeeper ? 0 : afterMs, onTime);
      work.then(onSettled, onSettled);
    });
  }
}
