/**
 * Defines the label `kafka` of an event, which holds the parts of a record that are not the event's body, key or
 * headers. `record-to-event.ts` writes the label, and `stored-event.ts` reads it. Most labels have 7 or 9 bytes.
 *
 * The label begins with one byte of flags. The parts below follow in this order, each only if its flag is set. Fixed
 * numbers are big-endian, and varints are those of protobuf.
 *
 *   flag           part
 *   (always)       the record's time in 6 bytes, or as a float64 if `hasOddTime` is set
 *   isPartitioned  the partition and the topic's number of partitions at the producer's port, as varints
 *   isStamped      the producer's id in 7 bytes, and four varints: the producer's epoch, the first sequence number
 *                  of the producer's batch, that batch's number of records, and the record's index in that batch
 *   hasLongKey     the key's length as a varint, and the key (`stand-in-keys.ts`)
 *   hidesHeaders   up to the label's end, the headers that are not headers of the event. Each has two varints, its
 *                  index among the record's headers and its size, and then its bytes as Kafka encodes them.
 */

export const FLAG = {
  isPartitioned: 1,
  /**
   * The first record of an idempotent producer's batch has a stamp. So has the first record in each batch of the log,
   * because compaction and damage remove such batches one by one.
   */
  isStamped: 2,
  /** The record comes after the previous event in the same batch of the producer. */
  followsStamp: 4,
  /** The record has neither a key nor a value. Its event has an empty body, because there is no key to delete. */
  isNull: 8,
  hasOddTime: 16,
  hasLongKey: 32,
  hidesHeaders: 64,
} as const;

/** A label with the last flag has a layout of a later version, and is ignored. */
export const UNKNOWN_FLAGS = 128;

export const TIME_BYTES = 6;
export const ODD_TIME_BYTES = 8;
export const PRODUCER_ID_BYTES = 7;

/** The difference between two such times is a safe integer. The range also covers a time in microseconds. */
export const isRecordTime = (time: number | bigint): time is number =>
  typeof time === "number" && Number.isInteger(time) && Math.abs(time) < 2 ** 52;

/** Sequence numbers begin again at 0 when they reach this number. */
export const SEQUENCE_COUNT = 2 ** 31;

export const sequenceAfter = (sequence: number, count: number): number => (sequence + count) % SEQUENCE_COUNT;

/** Returns how far `to` is ahead of `from`. The result is negative if `to` is behind. */
export const sequenceDistance = (from: number, to: number): number => ((to - from) << 1) >> 1;
