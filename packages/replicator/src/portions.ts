/** Turns batches into events a portion at a time, because event objects take far more memory than encoded events. */
import type { Batch, Pacing } from "@meshwork/log";

const PORTION_BYTES = 384 * 1024;
/** A user's read turns this many events into objects without asking for room. */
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

/** A batch can have a quarter of a million empty events. */
function partsOf(batch: Batch): Batch | Batch[] {
  const count = countEvents([batch]);
  if (count <= PORTION_EVENTS) return batch;
  return Array.from({ length: Math.ceil(count / PORTION_EVENTS) }, (_, index) => {
    const first = batch.first + index * PORTION_EVENTS;
    return { ...batch, first, last: Math.min(batch.last, first + PORTION_EVENTS - 1), skipped: first - batch.first };
  });
}

/** Yields the events of a user's read. Each portion waits until the user has room and time for its objects. */
export async function* inPortions<T>(
  whole: readonly Batch[],
  { share, pool, signal }: Pacing,
  eventsOf: (batches: readonly Batch[]) => readonly T[],
): AsyncGenerator<readonly T[]> {
  const batches = whole.flatMap(partsOf);
  let at = 0;
  do {
    const from = at;
    let events = 0;
    while (at < batches.length && events < PORTION_EVENTS) events += countEvents([batches[at++]!]);
    const bytes = EVENT_OBJECT_BYTES * events;
    // A group keeps its portion for as long as its jobs take, so other reads must not wait for it.
    const mayWait = events > FEW_EVENTS && pool !== "groupJobs";
    const hold = mayWait ? await share?.queue("readEvents", bytes, signal) : share?.count(pool ?? "readEvents", bytes);
    try {
      await share?.step();
      if (signal?.aborted) return;
      yield eventsOf(batches.slice(from, at));
    } finally {
      hold?.release();
    }
    // Otherwise the loops would hold on to this portion while the next one waits for room.
    if (mayWait) yield [];
  } while (at < batches.length);
}
