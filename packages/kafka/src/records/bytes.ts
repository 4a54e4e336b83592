/** Works on ranges of buffers without making views of them, because a view takes longer than a short range. */
import { varintSize, writeVarint } from "@meshwork/protocol";

/** `Buffer.copy` makes a view, so a loop is faster up to this many bytes. */
const MAX_LOOP_BYTES = 48;
const MORE = 0x80;
/** Eight bytes hold every safe integer. */
const MAX_VARINT_BYTES = 8;

/** Copies the bytes between `from` and `end` to the offset `at`, and returns the offset after them. */
export function copyBytes(bytes: Buffer, from: number, end: number, to: Buffer, at: number): number {
  if (end - from > MAX_LOOP_BYTES) bytes.copy(to, at, from, end);
  else for (let index = from; index < end; index++) to[at + index - from] = bytes[index]!;
  return at + end - from;
}

/** Copying words is faster than `Buffer.copy` up to this many bytes. */
const MAX_WORD_LOOP_BYTES = 512;

/** Like `copyBytes`, but faster for many ranges in the same memory. It keeps the memory of the last call alive. */
export class RangeCopier {
  #source: DataView = new DataView(new ArrayBuffer(0));
  #target = this.#source;
  #lastBytes: Buffer | undefined;
  #lastTo: Buffer | undefined;
  #sourceAt = 0;
  #targetAt = 0;

  copy(bytes: Buffer, from: number, end: number, to: Buffer, at: number): number {
    const length = end - from;
    if (length < 16 || length > MAX_WORD_LOOP_BYTES) return copyBytes(bytes, from, end, to, at);
    if (bytes !== this.#lastBytes) {
      if (bytes.buffer !== this.#source.buffer) this.#source = new DataView(bytes.buffer);
      this.#lastBytes = bytes;
      this.#sourceAt = bytes.byteOffset;
    }
    if (to !== this.#lastTo) {
      this.#target = new DataView(to.buffer);
      this.#lastTo = to;
      this.#targetAt = to.byteOffset;
    }
    const source = this.#source;
    const target = this.#target;
    const sourceAt = this.#sourceAt + from;
    const targetAt = this.#targetAt + at;
    for (let done = 0; done < length; done += 16) {
      // The last step overlaps the step before it.
      const index = Math.min(done, length - 16);
      const low = source.getFloat64(sourceAt + index, true);
      const high = source.getFloat64(sourceAt + index + 8, true);
      // A float holds any eight bytes exactly, unless they happen to mean NaN.
      if (Number.isNaN(low) || Number.isNaN(high)) return copyBytes(bytes, from, end, to, at);
      target.setFloat64(targetAt + index, low, true);
      target.setFloat64(targetAt + index + 8, high, true);
    }
    return at + length;
  }
}

/** Returns the size of a protobuf field with that many bytes of content. */
export const fieldSize = (length: number): number => 1 + varintSize(length) + length;

/** Writes a range of bytes as a protobuf field at the offset `at`, and returns the offset after the field. */
export function writeField(tag: number, bytes: Buffer, from: number, length: number, to: Buffer, at: number): number {
  to[at] = tag;
  return copyBytes(bytes, from, from + length, to, writeVarint(to, at + 1, length));
}

export function startsWith(bytes: Buffer, from: number, end: number, prefix: Buffer): boolean {
  if (end - from < prefix.length) return false;
  for (let index = 0; index < prefix.length; index++) if (bytes[from + index] !== prefix[index]) return false;
  return true;
}

export const isSame = (bytes: Buffer, from: number, end: number, other: Buffer): boolean =>
  end - from === other.length && startsWith(bytes, from, end, other);

/** Reads protobuf's varints. After malformed bytes, `at` is infinite, so a caller needs only one check at its end. */
export class VarintReader {
  bytes: Buffer = Buffer.alloc(0);
  at = 0;
  end = 0;

  begin(bytes: Buffer, from: number, end: number): void {
    this.bytes = bytes;
    this.at = from;
    this.end = end;
  }

  varint(): number {
    // Fast path: tags and most lengths have one byte. V8 inlines this method, because it is short.
    const byte = this.at < this.end ? this.bytes[this.at]! : MORE;
    if (byte >= MORE) return this.#longVarint();
    this.at++;
    return byte;
  }

  #longVarint(): number {
    const { bytes, end } = this;
    let { at } = this;
    for (let value = 0, factor = 1, left = MAX_VARINT_BYTES; at < end && left > 0; factor *= MORE, left--) {
      const byte = bytes[at++]!;
      value += (byte & (MORE - 1)) * factor;
      if (byte >= MORE) continue;
      this.at = at;
      return value;
    }
    this.at = Number.POSITIVE_INFINITY;
    return 0;
  }

  /** Skips a length and the bytes that it counts. Returns the offset of these bytes, and leaves `at` at their end. */
  span(): number {
    const length = this.varint();
    const from = this.at;
    this.at = from + length;
    return from;
  }

  /** Reads a big-endian number. */
  fixed(size: number): number {
    let value = 0;
    for (let index = 0; index < size; index++) value = value * 256 + (this.bytes[this.at + index] ?? 0);
    this.at += size;
    return value;
  }
}
