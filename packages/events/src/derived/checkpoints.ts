/**
 * Writes the checkpoints of a derived topic. A checkpoint records which source events have been processed. Checkpoints
 * are stored in a companion topic that retention does not affect (see `progress.ts`).
 *
 * A `Derivation` owns this object while the node holds the lease, the mesh-wide lock for deriving the topic. Afterwards
 * the `Derivation` calls `close`. Only one checkpoint is written at a time.
 */
import { Position } from "@meshwork/log";
import type { HostClock } from "../host.js";
import { appendTo } from "../topics/topic.js";
import type { Outbox } from "./outbox.js";
import type { Progress } from "./progress.js";

/**
 * The minimum pause between checkpoints. A result shows that its source event was processed, so a checkpoint must
 * record that fact before retention deletes the result. One checkpoint a second is enough, because no sensible
 * retention limit deletes a result sooner.
 */
const INTERVAL_MS = 1_000;
/**
 * Limits the rate at which checkpoints are written, to 86 MB a day. A checkpoint is large if the source topic has many
 * writers.
 */
const MAX_BYTES_PER_MS = 1;

export interface CheckpointsOptions {
  readonly clock: HostClock;
  readonly progress: Progress;
  readonly outbox: Outbox;
  /**
   * Aborts when this node loses the lease, the mesh-wide lock that lets it derive the topic. The node may then discard
   * results. It therefore writes no further checkpoint, which would mark the source events of those results as
   * processed.
   */
  readonly lease: AbortSignal;
}

export class Checkpoints {
  readonly #options: CheckpointsOptions;
  /** The newest event of the derived topic that a checkpoint has recorded, as `<incarnation>/<number>`. */
  #covered = "";
  #cancel = () => {};
  #writing: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(options: CheckpointsOptions) {
    this.#options = options;
    this.#writeAfter(INTERVAL_MS);
  }

  #writeAfter(pauseMs: number): void {
    if (this.#isClosed) return;
    this.#cancel = this.#options.clock.inBackground(pauseMs, () => {
      // Ignore the error. If the disk has failed, storing the next derived event fails too, and that failure is
      // reported.
      const written = this.#write().catch(() => 0);
      this.#writing = written.then((bytes) => this.#writeAfter(Math.max(INTERVAL_MS, bytes / MAX_BYTES_PER_MS)));
    });
  }

  /** Resolves with the size of the checkpoint, or with 0 if none was needed. */
  async #write(): Promise<number> {
    const { progress, outbox, lease } = this.#options;
    const settled = progress.settled.copy();
    await outbox.drained();
    const last = outbox.stored?.last;
    // Write no checkpoint unless a new result was stored. Source events that produced no result are simply processed
    // again after a restart.
    if (lease.aborted || last === undefined || this.#covered === `${last.incarnation}/${last.n}`) return 0;
    const checkpoint = progress.settlingEvent(await progress.withOwnResults(new Position(), last.n, last), settled);
    await appendTo(progress.checkpoints, checkpoint);
    this.#covered = `${last.incarnation}/${last.n}`;
    return checkpoint.length;
  }

  /** Writes the last checkpoint. Rejects if a result could not be stored. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#cancel();
    await this.#writing;
    await this.#write();
  }
}
