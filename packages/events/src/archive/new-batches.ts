import { addSpan, type Batch, type Position } from "@meshwork/log";

/** Adds the batch to the position. Returns false if the position already had all its events. */
export function addIfNew(position: Position, batch: Batch): boolean {
  position.incarnations.learnIfUnknown(batch.writer, batch.incarnation, batch.origin);
  const isNew = position.missing(batch.writer, batch.incarnation, batch.first, batch.last).length > 0;
  if (isNew) addSpan(position, batch);
  return isNew;
}
