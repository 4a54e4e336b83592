/**
 * Decides when a keeper tells its readers about the events that its log has lost. Other keepers and writers usually
 * send such events again within moments. The keeper therefore waits for that repair first, and reports only the events
 * that are still missing afterwards.
 *
 * A replicator owns one instance, whose timer ends with the replicator's deadlines. The instance holds one listener for
 * each live or waiting read.
 */
import { LazySet } from "@meshwork/base";
import {
  type Beginning,
  decodeLosses,
  encodeLosses,
  type HistoryOptions,
  type Log,
  type Loss,
  lossesWithout,
  mayConcern,
  type Position,
} from "@meshwork/log";
import type { TopicSeen } from "@meshwork/protocol";
import type { Deadlines } from "./deadlines.js";

/**
 * A repair counts as failed if no lost event has come back for this long. The time is below the 3 s for which opening a
 * table waits for progress.
 */
const REPAIR_MS = 2_000;
/** Readers wait at most this long, even if the repair still makes progress. It is a third of a read's default timeout. */
const MAX_REPAIR_MS = 10_000;
const CHECK_MS = 100;

/** Says which events a reader wants. */
type Wanted = Pick<Beginning, "key" | "sinceMs">;

export class OwnLosses {
  /** True while lost events may be on their way back. */
  isRepairing = false;
  readonly #log: Log;
  readonly #keeps: boolean;
  readonly #deadlines: Deadlines;
  readonly #listeners = new LazySet<() => void>();
  /** The number of missing events at the last check. */
  #count = 0;
  #idleMs = 0;

  constructor({ log, keeps }: { readonly log: Log; readonly keeps: boolean }, deadlines: Deadlines) {
    this.#log = log;
    this.#keeps = keeps;
    this.#deadlines = deadlines;
    log.integrity.onLosses(() => this.#changed());
    if (log.losses.length > 0) this.#changed();
  }

  #changed(): void {
    this.#idleMs = 0;
    if (this.isRepairing || !this.#keeps) return;
    this.isRepairing = true;
    this.#check(0);
  }

  /** Call this when a writer begins to push. If it has missing events, readers wait for them as after a new loss. */
  expect(theirs: Position): void {
    if (this.#log.missing.sharedWith(theirs).count > 0) this.#changed();
  }

  #check(waitedMs: number): void {
    const { count } = this.#log.missing;
    if (count !== this.#count) this.#idleMs = 0;
    this.#count = count;
    if (count > 0 && this.#idleMs < REPAIR_MS && waitedMs < MAX_REPAIR_MS) {
      this.#idleMs += CHECK_MS;
      this.#deadlines.after(CHECK_MS, () => this.#check(waitedMs + CHECK_MS));
      return;
    }
    this.isRepairing = false;
    for (const listener of [...this.#listeners]) listener();
  }

  /** Calls the listener whenever the losses have changed and no repair runs. Returns a function that stops the calls. */
  watch(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Returns the losses that may include events which a reader at this position wants. */
  concerning(position: Position, wanted: Wanted): Loss[] {
    const losses = this.#log.losses.filter((loss) => mayConcern(loss, wanted));
    return lossesWithout(losses, position);
  }

  /** Returns a promise if the reader should wait for a running repair. The promise also resolves if the signal aborts. */
  whileRepaired(position: Position, wanted: Wanted & { readonly signal: AbortSignal }): Promise<void> | undefined {
    const { signal } = wanted;
    if (!this.isRepairing || signal.aborted || this.concerning(position, wanted).length === 0) return undefined;
    return new Promise((resolve) => {
      const end = () => {
        stop();
        signal.removeEventListener("abort", end);
        resolve();
      };
      const stop = this.watch(end);
      signal.addEventListener("abort", end);
    });
  }

  /**
   * Like `Log.leftOut`. If the search finds damage, this method waits for the repair and searches again. The reader
   * would otherwise skip the damaged events as if they were too old.
   */
  async leftOut(position: Position, beginning: Beginning & HistoryOptions & { signal: AbortSignal }) {
    for (const log = this.#log; ; ) {
      const before = log.lossCount;
      const left = await log.leftOut(beginning);
      if (beginning.last === 0 || (await log.integrity.countLosses()) === before) return left;
      await this.whileRepaired(position, beginning);
    }
  }

  /**
   * Call this when a read of the log has ended at `position`. `wanted` holds the events that the log held when the read
   * began, and `before` is its `lossCount` of that time. Resolves with true if the read has passed over lost events.
   */
  async haveStruck(position: Position, wanted: Position, before: number): Promise<boolean> {
    const log = this.#log;
    if (position.contains(wanted)) return false;
    await log.integrity.countLosses();
    // Events can vanish without visible damage, for example if a file is replaced with an older copy.
    const unread = wanted.sharedWith(log.held).without(position);
    if (unread.count > 0) await log.integrity.reportUnread(unread);
    return log.lossCount !== before;
  }

  /** Returns the field with which a keeper's answer tells a reader, or another keeper, about the losses. */
  answerFor(position: Position, wanted: Wanted, isKeeper: boolean): Pick<TopicSeen, "losses"> {
    // Only keepers need the keys, because a reader gets only the losses that concern its key.
    const missing = this.concerning(position, wanted).map((loss) => (isKeeper ? loss : { ...loss, keys: undefined }));
    const accepted = wanted.key === undefined && !isKeeper ? lossesWithout(this.#log.acceptedLosses, position) : [];
    return missing.length + accepted.length === 0 ? {} : { losses: encodeLosses({ missing, accepted }) };
  }

  /**
   * Stores the losses that another keeper has reported in a pull. The knowledge of a loss thereby outlives the keeper
   * that has found it.
   */
  async adopt(encoded: Uint8Array): Promise<void> {
    const log = this.#log;
    const { missing } = decodeLosses(encoded, (bytes) => log.admit(bytes, log.seen.incarnations));
    for (const loss of missing) await log.integrity.recordLoss(loss.events, loss);
  }
}
