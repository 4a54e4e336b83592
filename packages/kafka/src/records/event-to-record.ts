/**
 * Writes a stored event as a record of Kafka's format 2. A record that a producer has sent comes back byte for byte.
 * Any other event becomes a record with its key, its headers and the time of its batch. A deletion has a null value.
 */
import { APPENDED_FOR_HEADER, varintSize, writeVarint } from "@meshwork/protocol";
import { copyBytes, RangeCopier, VarintReader } from "./bytes.js";
import type { StoredEvent } from "./stored-event.js";

/** A record is at most this much longer than its event, besides the header `appended-for`. */
const MAX_GROWTH_BYTES = 64;
/** A signed varint below this limit has at most two bytes. */
const SHORT_LIMIT = 8_192;
const APPENDED_FOR = Buffer.from(APPENDED_FOR_HEADER);
const copier = new RangeCopier();
const hidden = new VarintReader();
/** The number of headers that `writeHeaders` has found in its last call. */
let headerCount = 0;

/** Returns an upper bound for the number of bytes that `writeRecord` writes. */
export const maxRecordBytes = (event: StoredEvent, value?: Buffer): number =>
  (event.appendedForAt < 0 ? 1 : 2) * event.size + (value?.length ?? 0) + MAX_GROWTH_BYTES;

/**
 * Writes the record and its length at the offset `from`, and returns the offset after it. If the event has a
 * `partCount`, the caller supplies the value of the large message.
 */
export function writeRecord(
  event: StoredEvent,
  out: Buffer,
  from: number,
  offsetDelta: number,
  timeDelta: number,
  value?: Buffer,
): number {
  event.findRecordKey();
  const { recordKeyAt: keyAt, recordKeyEnd: keyEnd } = event;
  const valueAt = value === undefined ? event.valueAt : 0;
  const valueEnd = value === undefined ? event.valueEnd : value.length;
  headerCount = 0;
  const headerBytes = event.hasHeaders ? writeHeaders(event, undefined, 0) : 0;
  const numbersSize = 1 + signedSize(timeDelta) + signedSize(offsetDelta) + signedSize(headerCount);
  let at = writeSigned(out, from, numbersSize + fieldSize(keyAt, keyEnd) + fieldSize(valueAt, valueEnd) + headerBytes);
  out[at++] = 0;
  at = writeSigned(out, at, timeDelta);
  at = writeSigned(out, at, offsetDelta);
  at = writeField(event.recordKeyBytes, keyAt, keyEnd, out, at);
  at = writeField(value ?? event.bytes, valueAt, valueEnd, out, at);
  at = writeSigned(out, at, headerCount);
  return headerCount === 0 ? at : writeHeaders(event, out, at);
}

/** Merges the event's headers with those in its label `kafka`. Without `out`, it only computes the offset after them. */
function writeHeaders(event: StoredEvent, out: Buffer | undefined, from: number): number {
  const { bytes } = event;
  let at = from;
  event.beginHeaders();
  let hasVisible = event.nextHeader();
  hidden.begin(bytes, event.hiddenAt, event.hiddenEnd);
  let hiddenIndex = hidden.at < hidden.end ? hidden.varint() : -1;
  for (headerCount = 0; hasVisible || hiddenIndex >= 0; headerCount++) {
    if (hiddenIndex >= 0 && (hiddenIndex <= headerCount || !hasVisible)) {
      const headerAt = hidden.span();
      at = out === undefined ? at + hidden.at - headerAt : copyBytes(bytes, headerAt, hidden.at, out, at);
      hiddenIndex = hidden.at < hidden.end ? hidden.varint() : -1;
    } else {
      at = writeField(bytes, event.nameAt, event.nameEnd, out, at);
      at = writeField(bytes, event.headerValueAt, event.headerValueEnd, out, at);
      hasVisible = event.nextHeader();
    }
  }
  if (event.appendedForAt < 0) return at;
  const id = Buffer.from(bytes.toString("hex", event.appendedForAt, event.appendedForEnd));
  headerCount++;
  return writeField(id, 0, id.length, out, writeField(APPENDED_FOR, 0, APPENDED_FOR.length, out, at));
}

const fieldSize = (from: number, end: number): number => (from < 0 ? 1 : signedSize(end - from) + end - from);

/** Writes the bytes between `from` and `end` with their length. If `from` is negative, it writes null. */
function writeField(bytes: Buffer, from: number, end: number, out: Buffer | undefined, at: number): number {
  if (out === undefined) return at + fieldSize(from, end);
  return from < 0 ? writeSigned(out, at, -1) : copier.copy(bytes, from, end, out, writeSigned(out, at, end - from));
}

/**
 * Kafka's signed varints hold the sign in their lowest bit. The first byte is computed on its own, because twice a
 * large difference of times would not be a safe integer.
 */
function writeSigned(out: Buffer, at: number, value: number): number {
  if (value >= 0 && value < SHORT_LIMIT) {
    const doubled = value << 1;
    out[at] = doubled < 0x80 ? doubled : doubled | 0x80;
    if (doubled < 0x80) return at + 1;
    out[at + 1] = doubled >> 7;
    return at + 2;
  }
  const amount = value < 0 ? -value - 1 : value;
  const first = 2 * (amount % 64) + (value < 0 ? 1 : 0);
  out[at] = amount < 64 ? first : first | 0x80;
  return amount < 64 ? at + 1 : writeVarint(out, at + 1, Math.floor(amount / 64));
}

function signedSize(value: number): number {
  const amount = value < 0 ? -value - 1 : value;
  return amount < 64 ? 1 : amount < SHORT_LIMIT ? 2 : 1 + varintSize(Math.floor(amount / 64));
}
