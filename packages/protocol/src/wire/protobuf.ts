/**
 * Reads and writes protobuf for our own messages, based on `@bufbuild/protobuf/wire`.
 *
 * For any input, a decoder returns a checked value or throws `DecodeError`. It allocates at most a constant multiple of
 * the input's length. It skips unknown fields, so that messages of newer peers stay readable. As in the reference
 * implementations, a known field with another wire type counts as unknown, and the last value of a repeated scalar
 * wins.
 */
import { BinaryReader, type BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { DecodeError } from "@meshwork/base";

/** Tags as on the wire: (field number << 3) | wire type. */
export const varintTag = (field: number): number => (field << 3) | WireType.Varint;
export const fixed64Tag = (field: number): number => (field << 3) | WireType.Bit64;
export const bytesTag = (field: number): number => (field << 3) | WireType.LengthDelimited;

export class ProtoReader extends BinaryReader {
  readonly #source: Uint8Array;

  constructor(source: Uint8Array) {
    super(source);
    this.#source = source;
  }

  get done(): boolean {
    return this.pos >= this.len;
  }

  /** Skips a field. Throws on field number 0, and if the start and end tags of a protobuf group do not match. */
  skipField(tag: number): void {
    const field = tag >>> 3;
    if (field === 0) throw new DecodeError("field number 0", this.pos);
    this.skip(tag & 7, field);
  }

  /**
   * Reads an unsigned integer up to 2^53 - 1. Most numbers are small, so varints of up to four bytes take a fast path
   * that creates no bigint.
   */
  uint53(): number {
    const source = this.#source;
    let value = 0;
    for (let i = 0; i < 4; i++) {
      const at = this.pos + i;
      if (at >= this.len) throw new DecodeError("a number is cut off", at);
      const byte = source[at]!;
      value |= (byte & 0x7f) << (7 * i);
      if (byte < 0x80) {
        this.pos = at + 1;
        return value;
      }
    }
    const big = Number(this.uint64());
    if (!Number.isSafeInteger(big)) throw new DecodeError("a number is above 2^53 - 1", this.pos);
    return big;
  }

  /**
   * Reads an unsigned integer, and throws if it is above 2^32 - 1. (The protobuf library's own `uint32` silently drops
   * higher bits.)
   */
  checkedUint32(): number {
    const value = this.uint53();
    if (value > 0xffff_ffff) throw new DecodeError("a number is above 2^32 - 1", this.pos);
    return value;
  }

  /** Reads a byte array of at most `maxBytes`. The result is not a copy, but shares its memory with the input. */
  limitedBytes(maxBytes: number, what: string): Uint8Array {
    const start = this.pos;
    const bytes = this.bytes();
    if (bytes.length > maxBytes) throw new DecodeError(`${what} has ${bytes.length} bytes, at most ${maxBytes}`, start);
    return bytes;
  }

  exactBytes(length: number, what: string): Uint8Array {
    const start = this.pos;
    const bytes = this.bytes();
    if (bytes.length !== length) throw new DecodeError(`${what} has ${bytes.length} bytes instead of ${length}`, start);
    return bytes;
  }

  /** Reads a string, which must be valid UTF-8 of at most `maxBytes` bytes. */
  text(maxBytes: number, what: string): string {
    const start = this.pos;
    const length = this.checkedUint32();
    if (length > maxBytes) throw new DecodeError(`${what} has ${length} bytes, at most ${maxBytes}`, start);
    this.pos = start;
    return this.string(true);
  }

  /**
   * Reads 64 bits as 16 hex digits. This is the text form of a boot nonce, the random number that identifies one run of
   * a node.
   */
  hex64(): string {
    return BigInt(this.fixed64()).toString(16).padStart(16, "0");
  }
}

/** Runs a decoder and turns all its errors into `DecodeError`. */
export function decodeProto<T>(
  bytes: Uint8Array,
  maxBytes: number,
  what: string,
  decode: (reader: ProtoReader) => T,
): T {
  if (bytes.length > maxBytes) throw new DecodeError(`${what} has ${bytes.length} bytes, at most ${maxBytes}`);
  const reader = new ProtoReader(bytes);
  try {
    return decode(reader);
  } catch (error) {
    if (error instanceof DecodeError) throw error;
    const why = error instanceof Error ? error.message : String(error);
    throw new DecodeError(`${what}: ${why}`, Math.min(reader.pos, bytes.length), { cause: error });
  }
}

/** Writes an unsigned integer up to 2^53 - 1 as a varint. A value below 2^32 is written without creating a bigint. */
export function writeUint53(writer: BinaryWriter, value: number): BinaryWriter {
  return value <= 0xffff_ffff ? writer.uint32(value) : writer.uint64(BigInt(value));
}

export function writeHex64(writer: BinaryWriter, hex: string): BinaryWriter {
  return writer.fixed64(BigInt(`0x${hex}`));
}

/** Returns the value of a required field, or throws a `DecodeError` that names the field. */
export function required<T>(value: T | undefined, field: string): T {
  if (value === undefined) throw new DecodeError(`${field} is missing`);
  return value;
}

/**
 * Matches printable ASCII. Strings from untrusted peers are limited to it, because they appear in terminals and logs.
 */
export const PRINTABLE = /^[ -~]*$/;

export function printable(text: string, field: string): string {
  if (!PRINTABLE.test(text)) throw new DecodeError(`${field} is not printable ASCII`);
  return text;
}
