/** The codes of the characters that have a meaning in JSON. */
export const SPACE = 0x20;
export const QUOTE = 0x22;
export const PLUS = 0x2b;
export const COMMA = 0x2c;
export const MINUS = 0x2d;
export const POINT = 0x2e;
export const ZERO = 0x30;
export const NINE = 0x39;
export const COLON = 0x3a;
export const UPPER_E = 0x45;
export const OPEN_ARRAY = 0x5b;
export const BACKSLASH = 0x5c;
export const CLOSE_ARRAY = 0x5d;
export const LOWER_E = 0x65;
export const OPEN_OBJECT = 0x7b;
export const CLOSE_OBJECT = 0x7d;

/** Returns the offset of the first quote, backslash, control character or byte beyond ASCII. It reads whole words. */
export function endOfPlainAscii(view: DataView, start: number): number {
  for (let at = start; ; at += 4) {
    // Each subtraction sets the top bit of the bytes that it looks for. It can also borrow from later bytes, but only
    // the first marked byte counts.
    const word = view.getInt32(at, true);
    const controls = word - 0x20202020;
    const quotes = (word ^ 0x22222222) - 0x01010101;
    const backslashes = (word ^ 0x5c5c5c5c) - 0x01010101;
    const marks = (word | controls | quotes | backslashes) & 0x80808080;
    if (marks !== 0) return at + ((31 - Math.clz32(marks & (~marks + 1))) >> 3);
  }
}
