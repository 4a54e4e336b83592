/** Turns batches into events a portion at a time, because event objects take far more memory than encoded events. */
import type { Batch, Pacing } from "@meshwork/log";

const PORTION_BYTES = 384 * 1024;
/** A user's read may decode up to this many events without waiting for memory. */
export const FEW_EVENTS = 64;
/** A portion of a user's read ends with the batch that reaches this number of events. */
const PORTION_EVENTS = 2_000;
/** The objects of an event take about this much memory. */
const EVENT_OBJECT_BYTES = 400;

export const countEvents = (batches: readonly Batch[]): number =>
  batches.reduce((sum, { first, last }) => sum + last - first + 1, 0);

/**
 * Splits batches into the portions that a program gets at once. Portions are small because event objects take more
 * memory than the encoded events, and the garbage collector copies the objects that are in use. There is always at
 * least one portion: an empty portion tells the program's loop that the keeper is still searching for events.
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
 * Yields the events of a user's read. Each portion waits until the user's share has the memory and the time to decode
 * it.
 */
export async function* inPortions<T>(
  whole: readonly Batch[],
  { share, pool, signal }: Pacing,
  eventsOf: (batches: readonly Batch[]) => readonly T[],
): AsyncGenerator<readonly T[]> {
  // A group never waits for memory. Instead, it gets smaller portions when its user is short of memory.
  let most = PORTION_EVENTS;
  const measure = () => {
    most = pool === "groupJobs" && share?.isTight(pool) ? FEW_EVENTS : PORTION_EVENTS;
  };
  measure();
  for (const portion of inParts(whole, () => most)) {
    const events = countEvents(portion);
    const bytes = EVENT_OBJECT_BYTES * events;
    // A group's portion is charged to a separate pool, because it stays until its jobs end and would block other reads.
    const mayWait = events > FEW_EVENTS && pool !== "groupJobs";
    const hold = mayWait ? await share?.queue("readEvents", bytes, signal) : share?.count(pool ?? "readEvents", bytes);
    try {
      await share?.turn();
      if (signal?.aborted) return;
      yield eventsOf(portion);
    } finally {
      hold?.release();
    }
    // The empty list makes the consuming loops release this portion while the next portion waits for memory.
    if (mayWait) yield [];
    measure();
  }
}
