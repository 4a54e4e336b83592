/**
 * Stops writers from bringing back events that are too old for this keeper. A keeper normally copies the other keepers'
 * lists of deleted events, so that nobody sends it those events. It cannot copy the list of a keeper that has tighter
 * retention limits or runs an earlier version. Writers then see the events on that list as missing here, and push them
 * again. This class checks the timestamps of the pushed batches, and drops the expired batches.
 *
 * The retention limit `bytes` deletes events in the order of their arrival, so old events that come back would displace
 * newer events. A keeper near that limit therefore also drops old events that another keeper has deleted.
 *
 * An event is dropped only if some keeper once had it. An event that no keeper has had is stored regardless of its age,
 * because its writer may have been offline or may have a wrong clock.
 *
 * Each `CatchUp` owns one instance, which holds only two positions.
 */

import { addSpan, type Batch, type Log, Position } from "@meshwork/log";
import type { TopicLimits } from "@meshwork/protocol";
import type { KeeperHas } from "./topic-core.js";

/**
 * A log is treated as full above this fraction of its size limit. The margin allows for events that other writers push
 * at the same time.
 */
const FULL_SHARE = 0.75;

export class ReturningEvents {
  readonly #log: Log;
  readonly #seenElsewhere = new Position();
  readonly #deletedElsewhere = new Position();

  constructor(log: Log) {
    this.#log = log;
  }

  /** Records the events that another keeper has or once had. */
  add({ seen, held }: KeeperHas): void {
    if (this.#log.seen.contains(seen)) return;
    this.#seenElsewhere.merge(seen);
    if (held !== seen) this.#deletedElsewhere.merge(seen.without(held));
  }

  /**
   * Returns the batches to store, without those that are too old. If it drops any batch, the result is a promise, which
   * resolves after the log has marked the dropped events as deleted.
   */
  withoutOld(
    batches: readonly Batch[],
    limits: () => TopicLimits | undefined,
  ): readonly Batch[] | Promise<readonly Batch[]> {
    const log = this.#log;
    // Fast path for most keepers: this keeper has never lost an event, and never lacked an event that another keeper
    // had. So no batch needs to be checked.
    if (this.#seenElsewhere.writerCount === 0 && log.lost.writerCount === 0) return batches;
    const { maxAgeMs = Number.POSITIVE_INFINITY, maxBytes = Number.POSITIVE_INFINITY, compacts } = limits() ?? {};
    const returning = compacts
      ? []
      : batches.filter((batch) => has(this.#seenElsewhere, batch) || has(log.lost, batch));
    if (returning.length === 0) return batches;
    const isExpired = ({ timeMs }: Batch) => log.ageOf(timeMs) > maxAgeMs;
    const bytes = batches.reduce((sum, batch) => sum + batch.bytes.length, log.bytes);
    if (bytes <= FULL_SHARE * maxBytes) return this.#without(batches, returning.filter(isExpired));
    return log.nextTrimmedMs().then((trimmedMs) => {
      const isOld = (batch: Batch) =>
        isExpired(batch) || (batch.timeMs <= trimmedMs && has(this.#deletedElsewhere, batch));
      return this.#without(batches, returning.filter(isOld));
    });
  }

  #without(batches: readonly Batch[], old: readonly Batch[]): readonly Batch[] | Promise<readonly Batch[]> {
    if (old.length === 0) return batches;
    const events = new Position();
    for (const batch of old) addSpan(events, batch);
    const leftOut = new Set(old);
    return this.#log.forgo(events).then(() => batches.filter((batch) => !leftOut.has(batch)));
  }
}

const has = (events: Position, { writer, incarnation, first, last }: Batch): boolean =>
  events.missing(writer, incarnation, first, last).length === 0;
