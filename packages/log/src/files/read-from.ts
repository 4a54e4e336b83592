/** Reads a log from one event on, for a caller that knows events by their ids and has no position. */
import type { Batch } from "../batches/batch.js";
import { Position } from "../positions/position.js";
import { type LogSource, readLog } from "./read-log.js";
import type { Pacing } from "./read-pace.js";
import { seek, seekReturned } from "./seek.js";

export interface EventId {
  readonly writer: string;
  readonly incarnation: string;
  readonly n: number;
}

export const isInBatch = ({ writer, incarnation, n }: EventId, batch: Batch): boolean =>
  batch.first <= n && n <= batch.last && batch.incarnation === incarnation && batch.writer === writer;

/**
 * Yields the batch with the event, and all batches after it, in the order of their arrival. Yields nothing if the files
 * lack the event. `lost` holds the events that the log has ever lost.
 */
export async function* readFrom(
  source: LogSource,
  lost: Position,
  id: EventId,
  pacing: Pacing,
): AsyncGenerator<Batch[]> {
  const { writer, incarnation, n } = id;
  const isHeld = () => source.held().missing(writer, incarnation, n, n).length === 0;
  const event = new Position(source.held().incarnations);
  event.add(writer, incarnation, n);
  const log = { disk: source.disk(), files: source.files(), indexes: source.indexes() };
  const place = await (lost.contains(event) ? seekReturned : seek)(log, event, pacing);
  if (place === undefined) return;
  let isFound = false;
  const offset = { file: place.file.name, at: place.at ?? 0 };
  for await (const batches of readLog(source, new Position(), { ...pacing, offset })) {
    const first: number = isFound ? 0 : batches.findIndex((batch) => isInBatch(id, batch));
    isFound = first >= 0;
    if (isFound) yield first === 0 ? batches : batches.slice(first);
    // The event may have been lost or deleted meanwhile. The search must not go on through the whole log then.
    else if (!isHeld()) return;
  }
}
