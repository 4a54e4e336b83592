/**
 * Reads the values that need no shape from a body, for the generated parser. Each method returns what `JSON.parse`
 * would return, or else returns undefined or throws.
 *
 * The scanner works on a copy of the body that ends with a zero byte. No token may contain that byte, so no loop has to
 * check for the end. Each string is built from the bytes, because a slice of a longer string would keep all of it alive.
 */
import {
  BACKSLASH,
  endOfPlainAscii,
  LOWER_E,
  MINUS,
  NINE,
  PLUS,
  POINT,
  QUOTE,
  SPACE,
  UPPER_E,
  ZERO,
} from "./characters.js";
import { MAX_SHAPED_BYTES } from "./learner.js";
import { Program } from "./program.js";

/** Code that reads four bytes at once can look this far beyond the body. */
const PADDING_BYTES = 8;
/** Up to this length, `String.fromCharCode` is faster than a call into Node.js. */
const MAX_SHORT_LENGTH = 24;
/** A double holds this many digits exactly, so a division by a power of ten gives the correctly rounded number. */
const MAX_EXACT_DIGITS = 15;
/** A call into Node.js or V8's runtime loses about the time that generated code gains on this many bytes. */
const CALL_COST = 24;

/** Unlike `toString`, this method does not look up an encoding at each call. */
type Bytes = Buffer & { latin1Slice(start: number, end: number): string };

export class JsonScanner {
  readonly bytes = Buffer.alloc(MAX_SHAPED_BYTES + PADDING_BYTES) as Bytes;
  readonly view = new DataView(this.bytes.buffer);
  /** The offset of the next token. */
  at = 0;
  /** The cost of this body's values that `JSON.parse` reads faster, in the unit of `CALL_COST`. */
  cost = 0;
  readonly #shortAscii = generateShortAscii(this.bytes);

  load(body: Uint8Array): void {
    this.bytes.set(body);
    this.bytes[body.length] = 0;
    this.at = 0;
    this.cost = 0;
  }

  value(): unknown {
    const first = this.bytes[this.at]!;
    if (first === QUOTE) return this.#string();
    return first <= NINE ? this.#number() : this.#constant();
  }

  #constant(): unknown {
    if (this.#skip("true")) return true;
    if (this.#skip("false")) return false;
    if (this.#skip("null")) return null;
    if (this.#skip("[]")) return [];
    return this.#skip("{}") ? {} : undefined;
  }

  #skip(token: string): boolean {
    const { bytes, at } = this;
    for (let index = 0; index < token.length; index++) if (bytes[at + index] !== token.charCodeAt(index)) return false;
    this.at = at + token.length;
    return true;
  }

  #string(): string | undefined {
    const start = this.at + 1;
    const end = endOfPlainAscii(this.view, start);
    if (this.bytes[end] !== QUOTE) return this.#otherString(start, end);
    if (end - start > MAX_SHORT_LENGTH) {
      this.#skipCostly(end + 1, 1);
      return this.bytes.latin1Slice(start, end);
    }
    this.at = end + 1;
    return this.#shortAscii(start, end - start);
  }

  /** Reads a string that has an escape or a character beyond ASCII at the offset `from`. */
  #otherString(start: number, from: number): string | undefined {
    const { bytes } = this;
    let hasEscapes = false;
    let end = from;
    for (; bytes[end] !== QUOTE; end++) {
      if (bytes[end] === BACKSLASH) {
        hasEscapes = true;
        end++;
      }
      if (bytes[end]! < SPACE) return undefined;
    }
    this.#skipCostly(end + 1, hasEscapes ? 3 : 1);
    return hasEscapes ? JSON.parse(bytes.toString("utf8", start - 1, end + 1)) : bytes.toString("utf8", start, end);
  }

  #number(): number | undefined {
    const { bytes } = this;
    const isNegative = bytes[this.at] === MINUS;
    const start = isNegative ? this.at + 1 : this.at;
    let end = start;
    let value = 0;
    while (isDigit(bytes[end]!)) value = 10 * value + (bytes[end++]! - ZERO);
    if (end === start || (bytes[start] === ZERO && end > start + 1)) return undefined;
    if (bytes[end] === POINT) {
      let divisor = 1;
      for (end++; isDigit(bytes[end]!); divisor *= 10) value = 10 * value + (bytes[end++]! - ZERO);
      if (divisor === 1) return undefined;
      value /= divisor;
    }
    if (end - start > MAX_EXACT_DIGITS || isExponent(bytes[end]!)) return this.#otherNumber(end);
    this.at = end;
    return isNegative ? -value : value;
  }

  /** Reads a number that has many digits before the offset `from`, or an exponent at that offset. */
  #otherNumber(from: number): number | undefined {
    const { bytes, at: start } = this;
    let end = from;
    if (isExponent(bytes[end]!)) {
      end += bytes[end + 1] === PLUS || bytes[end + 1] === MINUS ? 2 : 1;
      if (!isDigit(bytes[end]!)) return undefined;
      while (isDigit(bytes[end]!)) end++;
    }
    this.#skipCostly(end, 2);
    return Number(bytes.latin1Slice(start, end));
  }

  /** The bytes of a costly value gain nothing, and scanning them loses a little. */
  #skipCostly(end: number, calls: number): void {
    const length = end - this.at;
    this.cost += calls * CALL_COST + length + (length >> 2);
    this.at = end;
  }
}

const isDigit = (code: number): boolean => code >= ZERO && code <= NINE;
const isExponent = (code: number): boolean => code === LOWER_E || code === UPPER_E;

/** `String.fromCharCode` is fast only with a fixed number of arguments, so each length gets its own call. */
function generateShortAscii(bytes: Uint8Array): (start: number, length: number) => string {
  const cases = Array.from({ length: MAX_SHORT_LENGTH + 1 }, (_, length) => {
    const codes = Array.from({ length }, (_, index) => `bytes[start + ${index}]`);
    return `case ${length}: return String.fromCharCode(${codes.join(", ")});`;
  });
  return new Program().compile(`(start, length) => { switch (length) { ${cases.join("\n")} } }`, { bytes });
}
