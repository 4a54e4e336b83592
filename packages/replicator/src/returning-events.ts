/**
 * Stops writers from bringing back events that are too old for this keeper. The keeper cannot adopt the deletions of a
 * keeper that has tighter limits or is of an earlier version, so writers push those events again. Each batch then
 * shows its age.
 *
 * Only an event that some keeper once had is left out. An event that arrives for the first time is stored however old
 * it is, because its writer may have been offline or may have a wrong clock.
 *
 * Owner: a CatchUp. Bound: one position.
 */
import { type Batch, type Log, Position } from "@meshwork/log";
import type { TopicLimits } from "@meshwork/protocol";

export class ReturningEvents {
  readonly #log: Log;
  readonly #seenElsewhere = new Position();

  constructor(log: Log) {
    this.#log = log;
  }

  /** Records the events that another keeper has or once had. */
  add(seen: Position): void {
    if (!this.#log.seen.contains(seen)) this.#seenElsewhere.merge(seen);
  }

  /** Returns the pushed batches to store. If some are too old, it resolves when the log counts them as deleted. */
  withoutExpired(
    batches: readonly Batch[],
    limits: () => TopicLimits | undefined,
  ): readonly Batch[] | Promise<readonly Batch[]> {
    const known = [this.#seenElsewhere, this.#log.lost];
    // Fast path: most keepers have never lacked an event.
    if (known.every(({ writerCount }) => writerCount === 0)) return batches;
    const { maxAgeMs, compacts } = limits() ?? {};
    if (maxAgeMs === undefined || compacts) return batches;
    const expired = new Position();
    const young = batches.filter(({ writer, incarnation, origin, first, last, timeMs }) => {
      const wasKept = (events: Position) => events.missing(writer, incarnation, first, last).length === 0;
      if (this.#log.ageOf(timeMs) <= maxAgeMs || !known.some(wasKept)) return true;
      expired.incarnations.learn(writer, incarnation, origin);
      expired.add(writer, incarnation, first, last);
      return false;
    });
    return young.length === batches.length ? batches : this.#log.forgo(expired).then(() => young);
  }
}
