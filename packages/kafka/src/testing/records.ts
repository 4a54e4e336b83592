/** Converts between record batches and plain objects, which tests can write and compare. */
import { type BatchProducer, type RecordTime, readBatch } from "../wire/batch.js";
import { BatchWriter, encodeHeaders } from "../wire/batch-writer.js";
import { NO_BYTES } from "../wire/bytes.js";
import { RecordReader } from "../wire/record-reader.js";

type Content = string | Buffer | null;

/** By default, the key and the value are null, and the time is 0. */
export interface TestRecord {
  readonly key?: Content;
  readonly value?: Content;
  readonly time?: RecordTime;
  readonly headers?: readonly (readonly [name: string | Buffer, value: Content])[];
}

export interface FetchedRecord {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly time: RecordTime;
  readonly headers: [name: Buffer, value: Buffer | null][];
}

const bytesOf = (content: Content = null): Buffer | null =>
  typeof content === "string" ? Buffer.from(content) : content;

/** Returns an uncompressed batch, as a producer sends it. */
export function batchOf(records: readonly TestRecord[], producer?: BatchProducer): Buffer {
  const writer = new BatchWriter();
  writer.begin(0, -1, producer);
  for (const [offset, { time = 0, headers = [], ...record }] of records.entries()) {
    const [key, value] = [bytesOf(record.key), bytesOf(record.value)];
    const encoded = encodeHeaders(headers.map(([name, content]) => [bytesOf(name)!, bytesOf(content)]));
    writer.add(offset, time, key ?? NO_BYTES, 0, key?.length ?? -1, value ?? NO_BYTES, 0, value?.length ?? -1, encoded);
  }
  writer.end();
  return writer.finish();
}

/**
 * Returns the records of the uncompressed batches in a response to Fetch, the offset at which a consumer goes on, and
 * the epoch of the last batch. Like a consumer, it leaves out the records below the offset `from`.
 */
export function recordsIn(batches: Buffer | null | undefined, from = 0) {
  const records: FetchedRecord[] = [];
  let next = from;
  let epoch = -1;
  for (let at = 0; batches && at < batches.length; ) {
    const batch = readBatch(batches, at);
    const reader = new RecordReader(batch);
    const part = (start: number, length: number) => (length < 0 ? null : reader.bytes.subarray(start, start + length));
    while (reader.next()) {
      const offset = batch.baseOffset + reader.offsetDelta;
      const [key, value] = [part(reader.keyAt, reader.keyLength), part(reader.valueAt, reader.valueLength)];
      const headers: FetchedRecord["headers"] = [];
      while (reader.nextHeader())
        headers.push([
          part(reader.headerNameAt, reader.headerNameLength)!,
          part(reader.headerValueAt, reader.headerValueLength),
        ]);
      if (offset >= from)
        records.push({ offset, leaderEpoch: batch.leaderEpoch, key, value, time: reader.time, headers });
    }
    next = Math.max(next, batch.baseOffset + batch.lastOffsetDelta + 1);
    epoch = batch.leaderEpoch;
    at = batch.end;
  }
  return { records, next, epoch };
}
