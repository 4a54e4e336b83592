/**
 * Stores the headers of one record. A header whose name and value are text becomes a header of the event, which all
 * readers see. The event lists these headers in the record's order, also if a name repeats, and readers then get the
 * name's last value. All other headers go into the label `kafka`.
 */
import {
  APPENDED_FOR_HEADER,
  EVENT_LIMITS,
  LABEL_TAG,
  PRODUCT_HEADER,
  varintSize,
  writeVarint,
} from "@meshwork/protocol";
import { invalidRecord } from "../wire/batch.js";
import type { RecordReader } from "../wire/record-reader.js";
import { copyBytes, fieldSize, isSame, writeField } from "./bytes.js";
import { isText } from "./stand-in-keys.js";

const MAX_HEADERS = 1_024;
/** As for programs, two headers stay free for the trace context. */
const MAX_VISIBLE = EVENT_LIMITS.headers - 2;
/** Readers trust the first name to say on whose behalf an event was appended. An object cannot hold the second name. */
const HIDDEN_NAMES = [APPENDED_FOR_HEADER, "__proto__"].map((name) => Buffer.from(name));
const PRODUCT_NAMES = Object.values(PRODUCT_HEADER).map((name) => Buffer.from(name));

const column = () => new Int32Array(MAX_HEADERS);

export class RecordHeaders {
  /** The number of bytes that `writeVisible` writes. */
  visibleBytes = 0;
  /** The number of bytes that `writeHidden` writes. */
  hiddenBytes = 0;
  /** Whether a visible header has a name that meshwork uses itself. The event then needs the flag `isOfProgram`. */
  hasProductName = false;
  #count = 0;
  readonly #nameAt = column();
  readonly #nameLength = column();
  readonly #valueAt = column();
  /** This length is -1 for null. */
  readonly #valueLength = column();
  /** The size of a hidden header in Kafka's encoding, or 0 for a visible header. */
  readonly #hiddenSize = column();

  /** Reads the headers of the reader's current record. Throws a `Refusal` if they are too many. */
  read(reader: RecordReader): void {
    if (reader.headerCount > MAX_HEADERS)
      throw invalidRecord(`a record has more than ${MAX_HEADERS} headers; send fewer`);
    this.visibleBytes = this.hiddenBytes = this.#count = 0;
    this.hasProductName = false;
    for (let visibleCount = 0; reader.nextHeader(); this.#count++) {
      const { bytes, headerNameAt, headerNameLength, headerValueLength } = reader;
      const index = this.#count;
      this.#nameAt[index] = headerNameAt;
      this.#nameLength[index] = headerNameLength;
      this.#valueAt[index] = reader.headerValueAt;
      this.#valueLength[index] = headerValueLength;
      if (visibleCount < MAX_VISIBLE && canBeVisible(reader)) {
        visibleCount++;
        this.#hiddenSize[index] = 0;
        this.visibleBytes += fieldSize(fieldSize(headerNameLength) + fieldSize(headerValueLength));
        this.hasProductName ||= isAmong(bytes, headerNameAt, headerNameAt + headerNameLength, PRODUCT_NAMES);
      } else {
        const size = kafkaSize(headerNameLength) + kafkaSize(headerValueLength);
        this.#hiddenSize[index] = size;
        this.hiddenBytes += varintSize(index) + varintSize(size) + size;
      }
    }
  }

  /** Writes the event's headers at the offset `from`, and returns the offset after them. */
  writeVisible(bytes: Buffer, to: Buffer, from: number): number {
    let at = from;
    for (let index = 0; index < this.#count; index++) {
      if (this.#hiddenSize[index] !== 0) continue;
      const nameLength = this.#nameLength[index]!;
      const valueLength = this.#valueLength[index]!;
      to[at] = LABEL_TAG.header;
      at = writeVarint(to, at + 1, fieldSize(nameLength) + fieldSize(valueLength));
      at = writeField(LABEL_TAG.name, bytes, this.#nameAt[index]!, nameLength, to, at);
      at = writeField(LABEL_TAG.value, bytes, this.#valueAt[index]!, valueLength, to, at);
    }
    return at;
  }

  /** Writes the end of the label `kafka` at the offset `from`, and returns the offset after it. */
  writeHidden(bytes: Buffer, to: Buffer, from: number): number {
    let at = from;
    for (let index = 0; index < this.#count; index++) {
      if (this.#hiddenSize[index] === 0) continue;
      at = writeVarint(to, writeVarint(to, at, index), this.#hiddenSize[index]!);
      at = writeKafkaBytes(bytes, this.#nameAt[index]!, this.#nameLength[index]!, to, at);
      at = writeKafkaBytes(bytes, this.#valueAt[index]!, this.#valueLength[index]!, to, at);
    }
    return at;
  }
}

function canBeVisible({ bytes, headerNameAt, headerNameLength, headerValueAt, headerValueLength }: RecordReader) {
  if (headerNameLength === 0 || headerNameLength > EVENT_LIMITS.headerNameBytes) return false;
  if (headerValueLength < 0 || headerValueLength > EVENT_LIMITS.headerBytes) return false;
  const nameEnd = headerNameAt + headerNameLength;
  if (isAmong(bytes, headerNameAt, nameEnd, HIDDEN_NAMES)) return false;
  return isText(bytes, headerNameAt, nameEnd) && isText(bytes, headerValueAt, headerValueAt + headerValueLength);
}

function isAmong(bytes: Buffer, from: number, end: number, names: readonly Buffer[]): boolean {
  for (const name of names) if (isSame(bytes, from, end, name)) return true;
  return false;
}

/** Kafka writes twice the length as a varint, or 1 for null. */
const kafkaSize = (length: number): number => (length < 0 ? 1 : varintSize(2 * length) + length);

const writeKafkaBytes = (bytes: Buffer, from: number, length: number, to: Buffer, at: number): number =>
  length < 0 ? writeVarint(to, at, 1) : copyBytes(bytes, from, from + length, to, writeVarint(to, at, 2 * length));
