/** Reads and writes the data types that MQTT packets consist of (section 1.5 of MQTT 5). */

import { PacketError, Reason } from "./packet.js";

const MAX_TEXT_BYTES = 65_535;
const MAX_VARIABLE = 268_435_455;
/**
 * A payload is copied if the underlying buffer is more than this many bytes larger than the payload. The limit equals
 * the size of the pool from which Node.js allocates small buffers.
 */
const MAX_EXCESS_BYTES = 8_192;

/** Reads the fields of one packet. Each method throws a PacketError if its field is missing or malformed. */
export class FieldReader {
  /** The reason code to throw if a following field is missing or malformed. */
  failure: number;
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer, failure: number = Reason.malformedPacket) {
    this.#bytes = bytes;
    this.failure = failure;
  }

  get left(): number {
    return this.#bytes.length - this.#at;
  }

  byte(): number {
    return this.#bytes[this.#skip(1)]!;
  }

  uint16(): number {
    return this.#bytes.readUInt16BE(this.#skip(2));
  }

  uint32(): number {
    return this.#bytes.readUInt32BE(this.#skip(4));
  }

  /** Reads a variable byte integer, which must have at most four bytes and the shortest possible form. */
  variable(): number {
    let value = 0;
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.byte();
      value |= (byte & 127) << shift;
      if (byte < 128) {
        if (byte === 0 && shift > 0) break;
        return value;
      }
    }
    throw new PacketError(this.failure, "a variable byte integer is too long");
  }

  /** Reads a string, which must be valid UTF-8 without U+0000. Otherwise it throws with the reason code `failure`. */
  text(failure: number = this.failure): string {
    const length = this.uint16();
    const start = this.#skip(length);
    const text = this.#bytes.toString("utf8", start, start + length);
    // Node.js decodes invalid bytes as U+FFFD. A valid string can contain that character too, so encode the string
    // again and compare the result with the original bytes.
    const isChanged = text.includes("\ufffd") && !Buffer.from(text).equals(this.#bytes.subarray(start, start + length));
    if (isChanged || text.includes("\0")) throw new PacketError(failure, "a text is not valid UTF-8");
    return text;
  }

  /** Reads binary data with a two-byte length prefix. */
  data(): Buffer {
    return this.take(this.uint16());
  }

  /** Returns the next bytes as a view, or as a copy if a view would keep a much larger chunk in memory. */
  take(length: number): Buffer {
    const start = this.#skip(length);
    const view = this.#bytes.subarray(start, start + length);
    return view.buffer.byteLength - length <= MAX_EXCESS_BYTES ? view : Buffer.from(view);
  }

  /** Returns a reader that is limited to the next `length` bytes. */
  section(length: number): FieldReader {
    const start = this.#skip(length);
    return new FieldReader(this.#bytes.subarray(start, start + length), this.failure);
  }

  end(): void {
    if (this.left > 0) throw new PacketError(this.failure, "the packet is longer than its fields");
  }

  #skip(length: number): number {
    const start = this.#at;
    if (length > this.left) throw new PacketError(this.failure, "the packet is shorter than its fields");
    this.#at += length;
    return start;
  }
}

export function variableSize(value: number): number {
  if (value > MAX_VARIABLE) throw new RangeError(`${value} is too large for MQTT`);
  return value < 128 ? 1 : value < 16_384 ? 2 : value < 2_097_152 ? 3 : 4;
}

/** Like all `write` functions here, this returns the offset after the field. */
export function writeVariable(buffer: Buffer, at: number, value: number): number {
  while (value > 127) {
    buffer[at++] = (value & 127) | 128;
    value >>>= 7;
  }
  buffer[at++] = value;
  return at;
}

/** Returns the encoded size of a string or binary field, including its two-byte length prefix. */
export function textSize(value: string | Uint8Array): number {
  const length = typeof value === "string" ? Buffer.byteLength(value) : value.length;
  if (length > MAX_TEXT_BYTES)
    throw new RangeError(`a text or binary field of MQTT has at most ${MAX_TEXT_BYTES} bytes`);
  return 2 + length;
}

export function writeText(buffer: Buffer, at: number, value: string | Uint8Array): number {
  const start = at + 2;
  let length = value.length;
  if (typeof value === "string") length = buffer.write(value, start);
  else buffer.set(value, start);
  buffer.writeUInt16BE(length, at);
  return start + length;
}
