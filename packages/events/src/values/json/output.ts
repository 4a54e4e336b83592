/**
 * Takes the tokens of one JSON value as UTF-8. Each value begins in the same fixed buffer, and moves to a larger buffer
 * if it outgrows the fixed one. The output keeps only the fixed buffer between two values.
 */
import { BACKSLASH, QUOTE, SPACE } from "./characters.js";

/** One UTF-16 code unit takes at most this many bytes in UTF-8. */
export const CHARACTER_BYTES = 3;
/** A call into Node.js takes about as long as copying this many characters one by one. */
const MAX_SHORT_LENGTH = 100;
/** Matches control characters, quotes, backslashes and surrogates. */
export const NEEDS_ESCAPE = /[^ !#-[\]-\ud7ff\ue000-\uffff]/;
/** Making a view takes a tenth of the time for a small value, so the views of lengths below this limit are reused. */
const REUSED_VIEWS = 512;

export class JsonOutput {
  /** Generated code writes directly into this buffer, because V8 is fastest with a buffer that never changes. */
  readonly fixed: Buffer;
  /** The size of the fixed buffer, or 0 while the value is in a larger buffer. */
  fixedRoom: number;
  length = 0;
  #bytes: Buffer;
  readonly #viewsByLength: (Uint8Array | undefined)[] = [];

  constructor(fixedBytes: number) {
    this.fixed = Buffer.allocUnsafeSlow(fixedBytes);
    this.fixedRoom = fixedBytes;
    this.#bytes = this.fixed;
  }

  /** The next value overwrites the returned bytes. */
  written(): Uint8Array {
    const { length } = this;
    if (length >= REUSED_VIEWS || this.fixedRoom === 0) return new Uint8Array(this.#bytes.buffer, 0, length);
    this.#viewsByLength[length] ??= new Uint8Array(this.fixed.buffer, 0, length);
    return this.#viewsByLength[length];
  }

  reset(): void {
    this.length = 0;
    if (this.fixedRoom > 0) return;
    this.#bytes = this.fixed;
    this.fixedRoom = this.fixed.length;
  }

  string(text: string): void {
    if (text.length <= MAX_SHORT_LENGTH && this.#shortString(text)) return;
    this.text(NEEDS_ESCAPE.test(text) ? JSON.stringify(text) : `"${text}"`);
  }

  /** Returns false and writes nothing unless each character takes one or two bytes, and needs no escape. */
  #shortString(text: string): boolean {
    const bytes = this.#reserve(2 * text.length + 2);
    let at = this.length;
    bytes[at++] = QUOTE;
    for (let index = 0; index < text.length; index++) {
      const code = text.charCodeAt(index);
      if (code < SPACE || code === QUOTE || code === BACKSLASH || code >= 0x800) return false;
      if (code < 0x80) bytes[at++] = code;
      else {
        bytes[at++] = 0xc0 | (code >> 6);
        bytes[at++] = 0x80 | (code & 0x3f);
      }
    }
    bytes[at++] = QUOTE;
    this.length = at;
    return true;
  }

  number(value: number): void {
    this.ascii(Number.isFinite(value) ? `${value}` : "null");
  }

  /** Each item or field is written with a comma before it. This turns the comma at `start` into the opening bracket. */
  enclose(start: number, open: number, close: number): void {
    const bytes = this.#reserve(2);
    if (this.length === start) this.length++;
    bytes[start] = open;
    bytes[this.length++] = close;
  }

  byte(code: number): void {
    this.#reserve(1)[this.length++] = code;
  }

  ascii(text: string): void {
    const bytes = this.#reserve(text.length);
    const at = this.length;
    for (let index = 0; index < text.length; index++) bytes[at + index] = text.charCodeAt(index);
    this.length = at + text.length;
  }

  text(text: string): void {
    this.length += this.#reserve(CHARACTER_BYTES * text.length).write(text, this.length);
  }

  /** Returns a buffer that holds the bytes written so far, and has room for `count` more. */
  #reserve(count: number): Buffer {
    return this.length + count <= this.fixedRoom ? this.fixed : this.#reserveLarger(count);
  }

  #reserveLarger(count: number): Buffer {
    if (this.length + count <= this.#bytes.length) return this.#bytes;
    const larger = Buffer.allocUnsafeSlow(2 * this.length + count);
    this.#bytes.copy(larger, 0, 0, this.length);
    this.#bytes = larger;
    this.fixedRoom = 0;
    return larger;
  }
}
