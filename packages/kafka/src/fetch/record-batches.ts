/**
 * Encodes the records of a cursor as uncompressed batches of Kafka. Each batch is built in a buffer of the pool. A batch
 * that nearly fills the buffer keeps it, and a smaller one is copied, so an answer holds little more than its size.
 */
import type { BrokerHost, Call } from "../call.js";
import type { EpochEnd } from "../ledger/ledger.js";
import { maxRecordBytes, writeRecord } from "../records/event-to-record.js";
import { AT, FORMAT } from "../wire/batch.js";
import { writeInt64 } from "../wire/bytes.js";
import { crc32c } from "../wire/crc32c.js";
import { event } from "./event-cursor.js";
import type { RecordCursor } from "./record-cursor.js";

/** A batch ends at this size, so that it stays in the processor's cache until its checksum is computed. */
export const BATCH_BYTES: number = 256 * 1024;
const MAX_OFFSET_DELTA = 2 ** 31 - 1;
/** A batch that leaves much of its buffer empty moves to a smaller one, which comes from the pool unless it is small. */
const [COPY_STEP_BYTES, MIN_POOLED_STEPS] = [8 * 1024, 8];

export interface Encoded {
  /** Undefined if the cursor has found no record that fits. */
  readonly batch: Buffer | undefined;
  /** `room` means that the next record does not fit, and `batch` that it belongs into the next batch. */
  readonly endedBy: "cursor" | "batch" | "room";
}

/**
 * Encodes the next records of one epoch. The batch has at most `roomBytes`, unless `mayExceed` allows one record that
 * is larger. It also covers the holes after its last record, so that a consumer passes them.
 */
export function encodeBatch(
  cursor: RecordCursor,
  { epoch, end }: EpochEnd,
  roomBytes: number,
  mayExceed: boolean,
  { host: { buffers }, call }: { readonly host: BrokerHost; readonly call: Call },
): Encoded {
  const { events } = cursor;
  if (!cursor.next(end)) return { batch: undefined, endedBy: "cursor" };
  const { offset: baseOffset } = events;
  const { timeMs: baseMs } = event;
  const batchEnd = Math.min(end, baseOffset + MAX_OFFSET_DELTA);
  const firstBytes = AT.records + maxRecordBytes(event, cursor.value);
  const out = firstBytes > BATCH_BYTES ? Buffer.allocUnsafeSlow(firstBytes) : buffers.take(BATCH_BYTES, call.share);
  let at: number = AT.records;
  let count = 0;
  let maxMs = baseMs;
  let endedBy: Encoded["endedBy"] = "batch";
  for (;;) {
    const { timeMs } = event;
    if (at + maxRecordBytes(event, cursor.value) > out.length) break;
    const next = writeRecord(event, out, at, events.offset - baseOffset, timeMs - baseMs, cursor.value);
    if (next > roomBytes && !(mayExceed && count === 0)) {
      endedBy = "room";
      break;
    }
    at = next;
    count++;
    if (timeMs > maxMs) maxMs = timeMs;
    events.offset++;
    if (cursor.next(batchEnd)) continue;
    endedBy = "cursor";
    break;
  }
  const batch = out.subarray(0, at);
  writeHead(batch, { baseOffset, nextOffset: events.offset, epoch, count, baseMs, maxMs });
  if (count > 0 && at >= 0.875 * out.length) return { batch, endedBy };
  const steps = Math.ceil(at / COPY_STEP_BYTES);
  const isPooled = steps >= MIN_POOLED_STEPS && at <= BATCH_BYTES;
  const copy = isPooled ? buffers.take(steps * COPY_STEP_BYTES, call.share).subarray(0, at) : Buffer.allocUnsafe(at);
  copy.set(batch);
  buffers.release(out.buffer, call.share);
  return { batch: count === 0 ? undefined : copy, endedBy };
}

/**
 * Returns a batch without records, which moves a consumer to `nextOffset`. It covers only the last hole, because some
 * clients go on behind the first offset of an empty batch.
 */
export function emptyBatch(nextOffset: number, epoch: number): Buffer {
  const batch = Buffer.allocUnsafe(AT.records);
  writeHead(batch, { baseOffset: nextOffset - 1, nextOffset, epoch, count: 0, baseMs: -1, maxMs: -1 });
  return batch;
}

type Head = Readonly<Record<"baseOffset" | "nextOffset" | "epoch" | "count" | "baseMs" | "maxMs", number>>;

function writeHead(batch: Buffer, { baseOffset, nextOffset, epoch, count, baseMs, maxMs }: Head): void {
  writeInt64(batch, AT.baseOffset, baseOffset);
  batch.writeInt32BE(batch.length - AT.leaderEpoch, AT.length);
  batch.writeInt32BE(epoch, AT.leaderEpoch);
  batch[AT.format] = FORMAT;
  batch.writeInt16BE(0, AT.attributes);
  batch.writeInt32BE(nextOffset - 1 - baseOffset, AT.lastOffsetDelta);
  writeInt64(batch, AT.baseTime, baseMs);
  writeInt64(batch, AT.maxTime, maxMs);
  // The producer's id, epoch and sequence number are all -1.
  batch.fill(0xff, AT.producerId, AT.count);
  batch.writeInt32BE(count, AT.count);
  batch.writeUInt32BE(crc32c(batch, AT.attributes), AT.checksum);
}
