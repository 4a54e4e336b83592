/**
 * Finds the parts of a stored event that make up its record. One instance reads one event after the other, so that an
 * event needs no object. The event may come from any source, and any member may have written its bytes: an event with
 * malformed labels counts as a plain body, and a malformed label `kafka` is ignored.
 *
 * The partition of an event must never change, because a ledger rebuilds its end from the log.
 */
import type { Batch } from "@meshwork/log";
import {
  isLabelled,
  LABEL_TAG,
  LARGE_KEY,
  MARKER_BYTES,
  MAX_KEY_BYTES,
  MAX_LARGE_PARTS,
  PRODUCT_HEADER,
} from "@meshwork/protocol";
import { partitionOfKey } from "../wire/murmur2.js";
import { isSame, VarintReader } from "./bytes.js";
import {
  FLAG,
  isRecordTime,
  ODD_TIME_BYTES,
  PRODUCER_ID_BYTES,
  SEQUENCE_COUNT,
  TIME_BYTES,
  UNKNOWN_FLAGS,
} from "./kafka-label.js";
import { readStandIn } from "./stand-in-keys.js";

const EMPTY = Buffer.alloc(0);
const LARGE = Buffer.from(LARGE_KEY);
const PART_HEADER = Buffer.from(PRODUCT_HEADER.mqttPart);
const HEAD_HEADER = Buffer.from(PRODUCT_HEADER.mqttHead);
/** The wire types of protobuf, which are the last three bits of a tag. */
const WIRE = { varint: 0, fixed64: 1, bytes: 2, fixed32: 5 } as const;

/** Offsets refer to `bytes`, and are -1 if the event lacks that part. */
export class StoredEvent {
  bytes: Buffer = EMPTY;
  /** The size of the whole event. */
  size = 0;
  /** The time of the record. */
  timeMs = 0;
  /** The time at which the writer stored the event, by its clock. */
  storedAtMs = 0;
  /** The time by which tables and compaction order the values of a key. */
  changedAtMs = 0;
  /** This time is infinite if the event never expires. */
  expiresAtMs = 0;
  /** The key of the event, which tables and compaction compare. It may be a stand-in for the record's key. */
  keyAt = -1;
  keyEnd = -1;
  valueAt = -1;
  valueEnd = -1;
  /** The id of the node for which a keeper has appended the event. */
  appendedForAt = -1;
  appendedForEnd = -1;
  /** True for a part of a large MQTT message, which has an offset but no record. */
  isPart = false;
  /** If this number is positive, the event ends a large MQTT message. The value is in that many preceding events. */
  partCount = 0;

  /** True if a Kafka port has stored the event. The fields up to `hiddenEnd` come from its label `kafka`. */
  isFromKafka = false;
  flags = 0;
  /** The partition that the producer has chosen, and the number of partitions from which it chose. */
  chosenPartition = 0;
  chosenAmong = 0;
  /** The next five fields are valid only with the flag `isStamped`. They describe the producer's batch. */
  producerId = 0;
  producerEpoch = 0;
  baseSequence = 0;
  batchCount = 0;
  indexInBatch = 0;
  hiddenAt = -1;
  hiddenEnd = -1;

  /** `findRecordKey` sets these three fields. */
  recordKeyBytes: Buffer = EMPTY;
  recordKeyAt = -1;
  recordKeyEnd = -1;

  /** `nextHeader` sets these four fields. */
  nameAt = 0;
  nameEnd = 0;
  headerValueAt = 0;
  headerValueEnd = 0;

  /** The fields between these offsets include all headers of the event. */
  #headersAt = -1;
  #headersEnd = -1;
  /** The record's key, if the event holds it somewhere else than in its own key. */
  #otherKeyAt = -1;
  #otherKeyEnd = -1;
  #writer = "";
  #hashedWriter = "";
  #writerHash = 0;
  readonly #fields = new VarintReader();
  readonly #inner = new VarintReader();
  readonly #decodedKey = Buffer.alloc(MAX_KEY_BYTES / 2);

  /** Reads the event that lies between the offsets `from` and `end` of the batch. */
  read(batch: Pick<Batch, "bytes" | "id" | "timeMs">, from: number, end: number): void {
    this.bytes = batch.bytes;
    this.size = end - from;
    this.#writer = batch.id;
    this.#reset(batch.timeMs);
    if (isLabelled(batch.bytes, from, end) && this.#readLabels(from + MARKER_BYTES, end)) return;
    this.#reset(batch.timeMs);
    this.valueAt = from;
    this.valueEnd = end;
  }

  #reset(timeMs: number): void {
    this.timeMs = this.storedAtMs = this.changedAtMs = timeMs;
    this.expiresAtMs = Number.POSITIVE_INFINITY;
    this.keyAt = this.keyEnd = this.valueAt = this.valueEnd = this.appendedForAt = -1;
    this.hiddenAt = this.hiddenEnd = this.#headersAt = this.#headersEnd = this.#otherKeyAt = -1;
    this.isPart = this.isFromKafka = false;
    this.partCount = this.flags = 0;
  }

  /** Returns false if the labels are malformed. */
  #readLabels(from: number, end: number): boolean {
    const fields = this.#fields;
    let isOfProgram = false;
    let labelAt = -1;
    let labelEnd = -1;
    for (fields.begin(this.bytes, from, end); fields.at < end; ) {
      const tagAt = fields.at;
      const tag = fields.varint();
      if (tag === LABEL_TAG.body) {
        this.valueAt = fields.span();
        this.valueEnd = fields.at;
      } else if (tag === LABEL_TAG.key) {
        this.keyAt = fields.span();
        this.keyEnd = fields.at;
      } else if (tag === LABEL_TAG.kafka) {
        labelAt = fields.span();
        labelEnd = fields.at;
      } else if (tag === LABEL_TAG.header) {
        if (!this.#readHeader()) return false;
        if (this.#headersAt < 0) this.#headersAt = tagAt;
        this.#headersEnd = fields.at;
      } else if (tag === LABEL_TAG.appendedFor) {
        this.appendedForAt = fields.span();
        this.appendedForEnd = fields.at;
      } else if (tag === LABEL_TAG.expiresAtMs) this.expiresAtMs = fields.varint();
      else if (tag === LABEL_TAG.changedAtMs) this.changedAtMs = fields.varint();
      else if (tag === LABEL_TAG.isOfProgram) isOfProgram = fields.varint() !== 0;
      else skipField(fields, tag);
    }
    if (fields.at !== end) return false;
    if (labelAt >= 0) this.#readKafkaLabel(labelAt, labelEnd);
    else if (!isOfProgram && this.appendedForAt < 0 && isSame(this.bytes, this.keyAt, this.keyEnd, LARGE))
      this.#readLargeMessage();
    return true;
  }

  /** Reads the header whose tag `#fields` has just read. Returns false if the header is malformed. */
  #readHeader(): boolean {
    const inner = this.#inner;
    inner.begin(this.bytes, this.#fields.span(), this.#fields.at);
    if (inner.end > this.#fields.end) return false;
    this.nameAt = this.nameEnd = this.headerValueAt = this.headerValueEnd = 0;
    while (inner.at < inner.end) {
      const tag = inner.varint();
      if (tag === LABEL_TAG.name) {
        this.nameAt = inner.span();
        this.nameEnd = inner.at;
      } else if (tag === LABEL_TAG.value) {
        this.headerValueAt = inner.span();
        this.headerValueEnd = inner.at;
      } else skipField(inner, tag);
    }
    return inner.at === inner.end;
  }

  #readKafkaLabel(from: number, end: number): void {
    const label = this.#inner;
    label.begin(this.bytes, from, end);
    const flags = label.fixed(1);
    let timeMs = label.fixed(flags & FLAG.hasOddTime ? ODD_TIME_BYTES : TIME_BYTES);
    if (flags & UNKNOWN_FLAGS || label.at > end) return;
    if (flags & FLAG.hasOddTime) timeMs = this.bytes.readDoubleBE(from + 1);
    this.chosenPartition = flags & FLAG.isPartitioned ? label.varint() : 0;
    this.chosenAmong = flags & FLAG.isPartitioned ? label.varint() : 1;
    if (flags & FLAG.isStamped) {
      this.producerId = label.fixed(PRODUCER_ID_BYTES);
      this.producerEpoch = label.varint() & 0x7fff;
      this.baseSequence = label.varint() % SEQUENCE_COUNT;
      this.batchCount = label.varint() % SEQUENCE_COUNT;
      this.indexInBatch = label.varint() % SEQUENCE_COUNT;
    }
    const keyAt = flags & FLAG.hasLongKey ? label.span() : -1;
    const keyEnd = label.at;
    while (flags & FLAG.hidesHeaders && label.at < end) {
      label.varint();
      if (!isKafkaHeader(label, label.varint())) return;
    }
    if (label.at > end || this.chosenPartition >= this.chosenAmong || !isRecordTime(timeMs)) return;
    this.isFromKafka = true;
    this.flags = flags;
    this.timeMs = timeMs;
    this.#otherKeyAt = keyAt;
    this.#otherKeyEnd = this.hiddenAt = keyEnd;
    this.hiddenEnd = label.at;
    if (flags & FLAG.isNull) this.valueAt = this.valueEnd = -1;
  }

  /** The last event of a large message has a header with the number of parts, a space, and the message's key. */
  #readLargeMessage(): void {
    const { bytes } = this;
    for (this.beginHeaders(); this.nextHeader(); ) {
      this.isPart ||= isSame(bytes, this.nameAt, this.nameEnd, PART_HEADER);
      if (!isSame(bytes, this.nameAt, this.nameEnd, HEAD_HEADER)) continue;
      const [start, digits] = /^(\d+) /.exec(bytes.toString("latin1", this.headerValueAt, this.headerValueEnd)) ?? [];
      if (start === undefined || Number(digits) > MAX_LARGE_PARTS) continue;
      this.#otherKeyAt = this.headerValueAt + start.length;
      this.#otherKeyEnd = this.headerValueEnd;
      this.partCount = Number(digits);
      return;
    }
  }

  /** Whether the record has headers of any kind. */
  get hasHeaders(): boolean {
    return this.#headersAt >= 0 || this.hiddenAt < this.hiddenEnd || this.appendedForAt >= 0;
  }

  /** Makes `nextHeader` begin with the first header of the event. */
  beginHeaders(): void {
    this.#fields.begin(this.bytes, this.#headersAt, this.#headersEnd);
  }

  /** Moves to the event's next header, in the order in which they are stored. Returns false after the last header. */
  nextHeader(): boolean {
    const fields = this.#fields;
    while (fields.at < fields.end) {
      const tag = fields.varint();
      if (tag !== LABEL_TAG.header) skipField(fields, tag);
      // The record of a large message has no parts, so it leaves out the header that counts them.
      else if (
        this.#readHeader() &&
        !(this.partCount > 0 && isSame(this.bytes, this.nameAt, this.nameEnd, HEAD_HEADER))
      )
        return true;
    }
    return false;
  }

  /** Finds the key of the record. `recordKeyAt` is -1 if the key is null. */
  findRecordKey(): void {
    const isElsewhere = this.#otherKeyAt >= 0;
    const size = isElsewhere ? -1 : readStandIn(this.bytes, this.keyAt, this.keyEnd, this.#decodedKey);
    this.recordKeyBytes = size < 0 ? this.bytes : this.#decodedKey;
    this.recordKeyAt = size >= 0 ? 0 : isElsewhere ? this.#otherKeyAt : this.keyAt;
    this.recordKeyEnd = size >= 0 ? size : isElsewhere ? this.#otherKeyEnd : this.keyEnd;
  }

  /**
   * Returns the event's partition in a topic with that many partitions. A record keeps the partition that its producer
   * chose among as many. Otherwise the key decides, as it does in Kafka's Java producer. Events without a key stay
   * together with those of their writer, and of their original partition.
   */
  partitionOf(partitions: number): number {
    if (partitions === 1) return 0;
    return this.hasChosen(partitions) ? this.chosenPartition : this.defaultPartitionOf(partitions);
  }

  /** Whether a producer has chosen the event's partition among that many. */
  hasChosen(partitions: number): boolean {
    return this.isFromKafka && this.chosenAmong === partitions;
  }

  /** Returns the partition that the event gets if no producer has chosen one among that many. */
  defaultPartitionOf(partitions: number): number {
    this.findRecordKey();
    if (this.recordKeyAt >= 0)
      return partitionOfKey(partitions, this.recordKeyBytes, this.recordKeyAt, this.recordKeyEnd);
    if (this.#writer !== this.#hashedWriter) {
      this.#hashedWriter = this.#writer;
      this.#writerHash = partitionOfKey(2 ** 31, Buffer.from(this.#writer));
    }
    return (this.#writerHash + (this.isFromKafka ? this.chosenPartition : 0)) % partitions;
  }
}

function skipField(reader: VarintReader, tag: number): void {
  const type = tag & 7;
  if (type === WIRE.varint) reader.varint();
  else if (type === WIRE.bytes) reader.span();
  else reader.at += type === WIRE.fixed64 ? 8 : type === WIRE.fixed32 ? 4 : Number.POSITIVE_INFINITY;
}

/**
 * Whether the next `size` bytes are one header in Kafka's encoding, which the reader then skips. A malformed header
 * would stop every consumer at its offset. Kafka's varints hold twice the length, or 1 for null.
 */
function isKafkaHeader(reader: VarintReader, size: number): boolean {
  const end = reader.at + size;
  for (let part = 0; part < 2; part++) {
    const from = reader.at;
    const doubled = reader.varint();
    if (reader.at - from > 5 || (doubled % 2 === 1 && (part === 0 || doubled > 1))) return false;
    reader.at += Math.floor(doubled / 2);
  }
  return reader.at === end && end <= reader.end;
}
