/**
 * Tells whether a string is JSON without building its value. `JSON.parse` is too expensive for long strings. For 1 MiB
 * of empty objects it allocates 20 MiB, and for deeply nested arrays it takes a tenth of a second.
 */

/** Strings below this length are checked with `JSON.parse`, which is faster and allocates little for them. */
const LONG_CHARS = 16 * 1024;
const WORD = /true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const PLAIN_CHARS = /[ !#-[\]-\uffff]*/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;

export function isJson(text: string): boolean {
  if (text.length >= LONG_CHARS) return scansAsJson(text);
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

const [QUOTE, COMMA, COLON, LIST, OBJECT, END] = [0x22, 0x2c, 0x3a, 0x5b, 0x7b, -1] as const;
/** The character code of each closing bracket is this much higher than that of its opening bracket. */
const TO_CLOSING = 2;

export function scansAsJson(text: string): boolean {
  const scanner = new Scanner(text);
  /** A stack with the opening bracket of each array and object that has not been closed yet. */
  const open = new Uint8Array(text.length);
  let depth = 0;
  do {
    if (depth > 0 && open[depth - 1] === OBJECT && !(scanner.takeString() && scanner.take(COLON))) return false;
    const first = scanner.peek();
    if (first === LIST || first === OBJECT) {
      scanner.take(first);
      if (!scanner.take(first + TO_CLOSING)) {
        open[depth++] = first;
        continue;
      }
    } else if (!(first === QUOTE ? scanner.takeString() : scanner.match(WORD))) return false;
    while (depth > 0 && !scanner.take(COMMA)) if (!scanner.take(open[--depth]! + TO_CLOSING)) return false;
  } while (depth > 0);
  return scanner.peek() === END;
}

class Scanner {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  /** Skips white space, and returns the code of the next character. */
  peek(): number {
    for (; this.#at < this.#text.length; this.#at++) {
      const code = this.#text.charCodeAt(this.#at);
      if (code !== 32 && code !== 10 && code !== 13 && code !== 9) return code;
    }
    return END;
  }

  take(code: number): boolean {
    const isNext = this.peek() === code;
    if (isNext) this.#at++;
    return isNext;
  }

  match(pattern: RegExp): boolean {
    pattern.lastIndex = this.#at;
    const isFound = pattern.test(this.#text);
    if (isFound) this.#at = pattern.lastIndex;
    return isFound;
  }

  takeString(): boolean {
    if (!this.take(QUOTE)) return false;
    while (this.match(PLAIN_CHARS) && this.match(ESCAPE));
    return this.#text.charCodeAt(this.#at++) === QUOTE;
  }
}
