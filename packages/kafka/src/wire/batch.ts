/** The header of a record batch in format 2, which is the only format since Kafka 0.11 (KIP-98). */
import { readInt64 } from "./bytes.js";
import { crc32c } from "./crc32c.js";
import { ErrorCode, Refusal } from "./error-codes.js";

/** Where each field of the header begins. The length counts the bytes behind it, and so does the checksum. */
export const AT = {
  baseOffset: 0,
  length: 8,
  leaderEpoch: 12,
  format: 16,
  checksum: 17,
  attributes: 21,
  lastOffsetDelta: 23,
  baseTime: 27,
  maxTime: 35,
  producerId: 43,
  producerEpoch: 51,
  baseSequence: 53,
  count: 57,
  records: 61,
} as const;

export const FORMAT = 2;

/** The index of a name is its number in the attributes of a batch. */
const COMPRESSIONS = ["none", "gzip", "snappy", "lz4", "zstd"] as const;
export type Compression = (typeof COMPRESSIONS)[number];

/** The time of a record, which can be any int64. It is a bigint only if it is not a safe integer. */
export type RecordTime = number | bigint;

export const recordTimeOf = (time: bigint): RecordTime => (Number.isSafeInteger(Number(time)) ? Number(time) : time);

/** Each of these fields is -1 if the producer is not idempotent. */
export interface BatchProducer {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
}

export interface Batch extends BatchProducer {
  readonly baseOffset: number;
  readonly lastOffsetDelta: number;
  readonly leaderEpoch: number;
  readonly compression: Compression;
  /** Whether the batch belongs to a transaction, or marks the end of one. */
  readonly isTransactional: boolean;
  readonly baseTime: RecordTime;
  /** The number of records, as the header claims it. `RecordReader` checks it. */
  readonly count: number;
  /** A view of the records, which may be compressed. */
  readonly records: Buffer;
  /** Where the next batch begins. */
  readonly end: number;
}

export const invalidRecord = (what: string): Refusal => new Refusal(ErrorCode.INVALID_RECORD, what);

/** Reads the header of the batch that begins at `start`, and checks the batch's checksum. Throws a `Refusal`. */
export function readBatch(bytes: Buffer, start = 0): Batch {
  if (bytes.length > start + AT.format && bytes[start + AT.format] !== FORMAT)
    throw invalidRecord("the records have a format from before Kafka 0.11; use a newer client");
  if (bytes.length < start + AT.records) throw invalidRecord("a record batch is cut off");
  const end = start + AT.leaderEpoch + bytes.readInt32BE(start + AT.length);
  if (end < start + AT.records || end > bytes.length) throw invalidRecord("a record batch has a wrong length");
  if (crc32c(bytes, start + AT.attributes, end) !== bytes.readUInt32BE(start + AT.checksum))
    throw new Refusal(ErrorCode.CORRUPT_MESSAGE, "a record batch has a wrong checksum");
  const attributes = bytes.readInt16BE(start + AT.attributes);
  const compression = COMPRESSIONS[attributes & 7];
  if (compression === undefined)
    throw new Refusal(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, "compress with gzip, snappy, lz4 or zstd");
  const count = bytes.readInt32BE(start + AT.count);
  if (count < 0) throw invalidRecord("a record batch has a negative number of records");
  return {
    baseOffset: readInt64(bytes, start + AT.baseOffset),
    lastOffsetDelta: bytes.readInt32BE(start + AT.lastOffsetDelta),
    leaderEpoch: bytes.readInt32BE(start + AT.leaderEpoch),
    compression,
    isTransactional: (attributes & 0x30) !== 0,
    baseTime: recordTimeOf(bytes.readBigInt64BE(start + AT.baseTime)),
    producerId: readInt64(bytes, start + AT.producerId),
    producerEpoch: bytes.readInt16BE(start + AT.producerEpoch),
    baseSequence: bytes.readInt32BE(start + AT.baseSequence),
    count,
    records: bytes.subarray(start + AT.records, end),
    end,
  };
}
