/**
 * The policy of a leaf's push, which saves traffic on the leaf's uplink.
 *
 * 1. The leaf buffers new events for `sendEveryMs`, but sends its backlog at once.
 * 2. After a failed push, the leaf first sends a single batch as a probe, and waits for its confirmation.
 * 3. The stream stays open while it is idle, and ends if the keeper leaves events unconfirmed.
 *
 * Each `PushLane` of a leaf owns one instance. Its timers end with the lane's stream.
 */
import { type Batch, Position, writerOf } from "@meshwork/log";
import type { Channel } from "./channel.js";
import type { OpenLane } from "./core-types.js";
import type { OpenPush, PushPolicy } from "./push-policy.js";
import { UNCONFIRMED_MS, whenUnconfirmed } from "./push-watch.js";
import type { Replication } from "./replication.js";
import { SyncedWrites } from "./synced-writes.js";
import type { TopicCore } from "./topic-core.js";

/**
 * A leaf waits this long for its keeper to catch up with the other keepers, and then switches to another keeper. If a
 * program on the leaf is waiting for a keeper to confirm an event, the leaf switches after only `HELD_CHECK_MS`.
 */
const HELD_MS = 30_000;
const HELD_CHECK_MS = 1_000;

export class LeafPush implements PushPolicy {
  readonly isLeaf = true;
  endsBacklog = false;
  readonly #replicator: Replication;
  readonly #core: TopicCore;
  readonly #decision: OpenLane;
  readonly #sendEveryMs: number;
  /**
   * The leaf's events at the time when the stream opened, or when `sendNow` was last called, if some of them were
   * unsent. Undefined once they are sent.
   */
  #backlog: Position | undefined;
  #mustProbe = false;
  #push: OpenPush | undefined;
  #synced: SyncedWrites | undefined;
  onAnswer = () => {};

  constructor(replicator: Replication, core: TopicCore, decision: OpenLane, sendEveryMs: number) {
    this.#replicator = replicator;
    this.#core = core;
    this.#decision = decision;
    this.#sendEveryMs = sendEveryMs;
  }

  get #ownEvents(): Position {
    const { id, log } = this.#replicator.options;
    return log.heldOf(writerOf(id));
  }

  get hasBacklog(): boolean {
    return this.#backlog !== undefined;
  }

  get written(): Promise<void> | undefined {
    return this.#synced?.written;
  }

  delayWrites(write: Channel["write"]): Channel["write"] {
    const { log } = this.#replicator.options;
    if (log.defersSyncs) this.#synced = new SyncedWrites(log, write);
    return this.#synced?.write ?? write;
  }

  bufferMs(allowedMs: number): number {
    return this.#sendEveryMs || allowedMs;
  }

  /** The leaf may switch to another keeper during this wait, because otherwise its events would reach no keeper. */
  whileHeld(ended: Promise<void>): Promise<void> {
    const {
      options: { clock },
      leafKeepers,
    } = this.#replicator;
    const untilMs = clock.nowMs() + HELD_MS;
    const check = () => {
      cancel = clock.after(HELD_CHECK_MS, check);
      if (this.#core.isAwaited || clock.nowMs() >= untilMs) leafKeepers?.avoid(this.#decision.keeper);
    };
    let cancel = clock.after(HELD_CHECK_MS, check);
    return ended.finally(() => cancel());
  }

  begin(push: OpenPush): () => void {
    const { needsProbe, has } = this.#decision;
    this.#push = push;
    this.sendNow();
    // A probe works only if the push sends nothing but this node's own events, because the keeper confirms no others.
    this.#mustProbe = needsProbe === true && this.hasBacklog && has === undefined;
    // No confirmation is due while a backlog is being sent, because sending it may take hours.
    const offered = () => (this.hasBacklog ? new Position() : this.#ownEvents);
    const lane = { sendEveryMs: this.#sendEveryMs, offered, confirmed: push.confirmed };
    return whenUnconfirmed(this.#replicator.options.clock, lane, push.stop);
  }

  /** Sends all events that the log has now. */
  sendNow(): void {
    if (this.#push === undefined) return;
    const own = this.#ownEvents;
    if (!this.#push.position.contains(own)) this.#backlog = own;
    void this.#push.outbox.flush()?.catch(() => {});
  }

  send(push: OpenPush, batches: Batch[]): Promise<void> | undefined {
    if (this.#mustProbe) {
      this.#mustProbe = false;
      const sendRest = () => (push.signal.aborted ? undefined : this.send(push, batches.slice(1)));
      return this.#probe(push, batches[0]!).then(sendRest);
    }
    // The backlog is normally finished when all its events have been sent. But the log may have deleted or lost some of
    // them. The backlog is therefore also finished when the log has nothing more to send.
    const { position, outbox } = push;
    this.endsBacklog =
      this.#backlog !== undefined && (position.contains(this.#backlog) || position.contains(this.#ownEvents));
    const isFull = outbox.add(batches);
    if (this.endsBacklog) [this.#backlog, this.endsBacklog] = [undefined, false];
    return isFull;
  }

  /** Sends one batch with a confirmation request. Resolves when the keeper has confirmed it, or when the stream ends. */
  #probe({ outbox, signal, confirmed, stop }: OpenPush, batch: Batch): Promise<void> {
    const cancel = this.#replicator.options.clock.after(UNCONFIRMED_MS, stop);
    return new Promise<void>((resolve, reject) => {
      if (signal.aborted) return resolve();
      signal.addEventListener("abort", () => resolve());
      this.onAnswer = () => {
        if (confirmed().missing(batch.writer, batch.incarnation, batch.first, batch.last).length === 0) resolve();
      };
      outbox.add([batch])?.catch(reject);
      outbox.ask();
    }).finally(cancel);
  }
}
