/**
 * Recognises a write of several batches that a power failure has torn in the middle. A disk stores the sectors of a
 * write in any order, so intact batches can follow a sector of zeros, although the log never counted them as stored.
 */
import { MAX_BATCH_BYTES } from "../batches/batch.js";
import { withFile } from "../disk/disk.js";
import { addSpan } from "../indexes/spans.js";
import type { Position } from "../positions/position.js";
import type { EndBound } from "./end-bound.js";
import { hasSectorOfZeros } from "./end-check.js";
import { type Damage, type LogDisk, type LogFile, withLogFile } from "./log-file.js";

/** Damage that lies further from the end of the log belongs to an earlier write, which was complete. */
const MAX_WRITE_BYTES = 4 * MAX_BATCH_BYTES;

/**
 * Resolves with the events before the hole of a torn write, or with undefined if the log has no such hole. `last` is
 * the log's newest file, which must be readable, and `damage` is what recovery has found between intact batches.
 */
export async function eventsBeforeTornWrite(
  disk: LogDisk,
  last: LogFile,
  damage: readonly Damage[],
  bound: EndBound | undefined,
): Promise<Position | undefined> {
  const sequence = Number.parseInt(last.name, 10);
  if (bound !== undefined && bound.sequence > sequence) return undefined;
  const confirmedBytes = bound?.sequence === sequence ? bound.size : 0;
  const hole = damage.find(({ file, at, bytes }) => file === last.name && at + bytes > confirmedBytes);
  if (hole === undefined || hole.at < confirmedBytes || last.size - hole.at > MAX_WRITE_BYTES) return undefined;
  const end = Math.min(last.size, hole.at + MAX_BATCH_BYTES);
  const bytes = await withFile(disk, last.name, (file) => file.read(hole.at, end - hole.at));
  if (!hasSectorOfZeros(bytes, hole.at, Math.min(hole.bytes, bytes.length))) return undefined;
  return withLogFile(disk, last.name, async (file) => {
    const events = file.head?.before;
    if (events === undefined) return undefined;
    await file.readAll(hole.at, (batch) => addSpan(events, batch));
    if (bound !== undefined) events.merge(bound.events);
    return events;
  });
}
