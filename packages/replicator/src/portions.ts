/** Decodes batches into events in small portions, because event objects take far more memory than encoded events. */
import type { Batch, Pacing } from "@meshwork/log";

const PORTION_BYTES = 384 * 1024;
/** A read for a peer or client may decode up to this many events without waiting for memory. */
export const FEW_EVENTS = 64;
/**
 * A read for a peer or client decodes about this many events at a time. It stops after the batch that reaches this
 * number.
 */
const PORTION_EVENTS = 2_000;
/** The JavaScript objects that represent one decoded event take about this much memory. */
const EVENT_OBJECT_BYTES = 400;

export const countEvents = (batches: readonly Batch[]): number =>
  batches.reduce((sum, { first, last }) => sum + last - first + 1, 0);

/**
 * Splits batches into portions. A reading program gets one portion at a time. Portions are small for two reasons: event
 * objects take more memory than encoded events, and the garbage collector spends time on copying each object that is in
 * use.
 *
 * If there are no batches, the result is one empty portion. The empty portion tells the program's read loop that the
 * keeper is still searching for events.
 */
export function portionsOf(batches: readonly Batch[]): readonly (readonly Batch[])[] {
  const portions: Batch[][] = [[]];
  let bytes = 0;
  for (const batch of batches) {
    if (bytes >= PORTION_BYTES) {
      portions.push([]);
      bytes = 0;
    }
    portions.at(-1)!.push(batch);
    bytes += batch.bytes.length;
  }
  return portions;
}

/** Yields portions of about `most()` events. It splits large batches, because one batch can have 250,000 events. */
function* inParts(batches: readonly Batch[], most: () => number): Generator<readonly Batch[]> {
  let [portion, events]: [Batch[], number] = [[], 0];
  for (const batch of batches) {
    for (let first = batch.first, last = 0; first <= batch.last; first = last + 1) {
      if (events >= most()) {
        yield portion;
        [portion, events] = [[], 0];
      }
      last = Math.min(batch.last, first + most() - 1);
      const isWhole = first === batch.first && last === batch.last;
      portion.push(isWhole ? batch : { ...batch, first, last, skipped: first - batch.first });
      events += last - first + 1;
    }
  }
  yield portion;
}

/**
 * Yields the events of a read for a peer or client, in small lists. Each list is decoded only when the reader's share
 * has the memory and the CPU time for it.
 */
export async function* inPortions<T>(
  whole: readonly Batch[],
  { share, pool, signal }: Pacing,
  eventsOf: (batches: readonly Batch[]) => readonly T[],
): AsyncGenerator<readonly T[]> {
  // A group's read never waits for memory. Instead, it decodes fewer events at a time when its share is short of
  // memory.
  let most = PORTION_EVENTS;
  const measure = () => {
    most = pool === "groupJobs" && share?.isTight(pool) ? FEW_EVENTS : PORTION_EVENTS;
  };
  measure();
  for (const portion of inParts(whole, () => most)) {
    const events = countEvents(portion);
    const bytes = EVENT_OBJECT_BYTES * events;
    // A group's events are charged to a separate pool, `groupJobs`. They stay in memory until their jobs end. In the
    // pool `readEvents`, they would use up the memory that other reads need.
    const mayWait = events > FEW_EVENTS && pool !== "groupJobs";
    const hold = mayWait ? await share?.queue("readEvents", bytes, signal) : share?.count(pool ?? "readEvents", bytes);
    try {
      await share?.turn();
      if (signal?.aborted) return;
      yield eventsOf(portion);
    } finally {
      hold?.release();
    }
    // The consumers' loop variables still refer to the previous events. Yield an empty list to overwrite those
    // variables. The previous events can then be garbage-collected while this read waits for memory for the next
    // events.
    if (mayWait) yield [];
    measure();
  }
}
