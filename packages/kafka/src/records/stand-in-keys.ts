/**
 * Gives every key of a record an event key. Most keys are their own event key. A key that is empty, binary, too long or
 * not allowed in an event, such as `a/+/b`, gets a stand-in: `kafka-hex/` and the key's bytes in hex. If that is too
 * long as well, the stand-in is `kafka-sha256/` and the key's hash, and the label `kafka` holds the key.
 *
 * 1. Equal keys get the same event key at every port, and different keys get different ones. Compaction and tables
 *    therefore treat the keys as Kafka does. For this reason, a key that looks like a stand-in gets a stand-in too.
 * 2. Kafka compacts each partition by itself, and a log compacts the whole topic. In a compacted local topic with
 *    several partitions, every key therefore gets a hash that covers its partition too.
 * 3. These rules never change, or old and new values of one key would have different event keys.
 */
import { isUtf8 } from "node:buffer";
import { createHash } from "node:crypto";
import { isKey, isReservedKey, MAX_KEY_BYTES } from "@meshwork/protocol";
import { copyBytes, startsWith } from "./bytes.js";

const HEX_PREFIX = Buffer.from("kafka-hex/");
const HASH_PREFIX = Buffer.from("kafka-sha256/");
const HASH_DIGITS = 64;
const MAX_HEX_KEY_BYTES = (MAX_KEY_BYTES - HEX_PREFIX.length) / 2;
const DIGITS = Buffer.from("0123456789abcdef");
const DIGIT_VALUES = Int8Array.from({ length: 256 }, (_, byte) => DIGITS.indexOf(byte));

const [PLAIN, WILD, NOT_ASCII, CONTROL] = [0, 1, 2, 4];
/** Control characters mark binary data, such as a small number in 8 bytes. */
const BYTE_KINDS = Uint8Array.from({ length: 256 }, (_, byte) => {
  const character = String.fromCharCode(byte);
  if (byte < 0x20) return "\t\n\r".includes(character) ? PLAIN : CONTROL;
  return byte > 0x7f ? NOT_ASCII : "+#$".includes(character) ? WILD : PLAIN;
});
/** The decoder of events drops this mark at the beginning of a string, so two strings would become one. */
const BYTE_ORDER_MARK = Buffer.from("\ufeff");

function kindsIn(bytes: Buffer, from: number, end: number): number {
  let kinds = PLAIN;
  for (let at = from; at < end; at++) kinds |= BYTE_KINDS[bytes[at]!]!;
  return kinds;
}

/** Whether the bytes between the offsets `from` and `end` can be a string in an event's labels. */
export function isText(bytes: Buffer, from: number, end: number): boolean {
  const kinds = kindsIn(bytes, from, end);
  if (kinds < NOT_ASCII) return true;
  return kinds < CONTROL && !startsWith(bytes, from, end, BYTE_ORDER_MARK) && isUtf8(bytes.subarray(from, end));
}

/** Whether the key between the offsets `from` and `end` is its own event key. */
export function isEventKey(bytes: Buffer, from: number, end: number): boolean {
  if (end === from || end - from > MAX_KEY_BYTES) return false;
  if (startsWith(bytes, from, end, HEX_PREFIX) || startsWith(bytes, from, end, HASH_PREFIX)) return false;
  if (kindsIn(bytes, from, end) === PLAIN) return true;
  if (!isText(bytes, from, end)) return false;
  const text = bytes.toString("utf8", from, end);
  return isKey(text) && !isReservedKey(text);
}

/** Whether the stand-in for a key of this size is a hash, from which the key cannot be recovered. */
export const isLongKey = (size: number): boolean => size > MAX_HEX_KEY_BYTES;

export const standInSize = (size: number, isHashed: boolean): number =>
  isHashed ? HASH_PREFIX.length + HASH_DIGITS : HEX_PREFIX.length + 2 * size;

/** Writes the stand-in with the hash of `scope` and the key. Returns the offset after the stand-in. */
export function writeHashedKey(key: Buffer, scope: string, to: Buffer, start: number): number {
  const at = copyBytes(HASH_PREFIX, 0, HASH_PREFIX.length, to, start);
  return at + to.write(createHash("sha256").update(scope).update(key).digest("hex"), at, "latin1");
}

/** Writes the stand-in in hex for the key between the offsets `from` and `end`. Returns the offset after the stand-in. */
export function writeHexKey(bytes: Buffer, from: number, end: number, to: Buffer, start: number): number {
  let at = copyBytes(HEX_PREFIX, 0, HEX_PREFIX.length, to, start);
  for (let index = from; index < end; index++) {
    to[at++] = DIGITS[bytes[index]! >> 4]!;
    to[at++] = DIGITS[bytes[index]! & 15]!;
  }
  return at;
}

/**
 * Writes the key for which an event key in hex stands into `to`, and returns the key's size. Returns -1 for any other
 * event key. A program that deletes a stand-in from a table therefore deletes the real key for Kafka's consumers.
 */
export function readStandIn(bytes: Buffer, from: number, end: number, to: Buffer): number {
  if (!startsWith(bytes, from, end, HEX_PREFIX)) return -1;
  const size = (end - from - HEX_PREFIX.length) / 2;
  if (!Number.isInteger(size) || isLongKey(size)) return -1;
  for (let index = 0, at = from + HEX_PREFIX.length; index < size; index++, at += 2) {
    const byte = (DIGIT_VALUES[bytes[at]!]! << 4) | DIGIT_VALUES[bytes[at + 1]!]!;
    if (byte < 0) return -1;
    to[index] = byte;
  }
  return isEventKey(to, 0, size) ? -1 : size;
}
