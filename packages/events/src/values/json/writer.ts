/**
 * Writes the same bytes as `JSON.stringify(value, replace)` and an encoding as UTF-8, but faster. `JSON.stringify` is
 * slow with a replacer, because it calls the replacer for every string and number.
 *
 * The writer handles only ordinary objects, arrays, strings, numbers, booleans and null. It passes every other part of a
 * value to `JSON.stringify`. It reads each field once and in the same order, so getters and proxies give the same result.
 *
 * A writer keeps one buffer of at most `KEPT_BYTES` between its calls.
 */

const FIRST_BYTES = 1_024;
const KEPT_BYTES = 64 * 1024;
/** Deeper parts go to `JSON.stringify`, which also detects circular values. */
const MAX_DEPTH = 32;
/** One UTF-16 code unit takes at most this many bytes in UTF-8. */
const CHARACTER_BYTES = 3;
/** A call into Node.js takes about as long as copying this many characters one by one. */
const MAX_SHORT_LENGTH = 100;
/** Matches control characters, quotes, backslashes and surrogates. */
const NEEDS_ESCAPE = /[^ !#-[\]-\ud7ff\ue000-\uffff]/;
const codeOf = (character: string): number => character.charCodeAt(0);
const [QUOTE, BACKSLASH, SPACE, COMMA, COLON] = [codeOf('"'), codeOf("\\"), codeOf(" "), codeOf(","), codeOf(":")];
const [OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] = [codeOf("["), codeOf("]"), codeOf("{"), codeOf("}")];
const EMPTY = Buffer.alloc(0);

export interface Replacer {
  /** The replacer of `JSON.stringify`. It must return primitives unchanged. */
  readonly replace: (name: string, part: unknown) => unknown;
  /** Whether `replace` would return this array or ordinary object unchanged. */
  readonly keeps: (part: object) => boolean;
}

export class JsonWriter {
  readonly #replacer: Replacer;
  #bytes = EMPTY;
  #length = 0;
  #isWriting = false;

  constructor(replacer: Replacer) {
    this.#replacer = replacer;
  }

  /**
   * Returns the value's JSON, or undefined if it has none. Throws what `JSON.stringify` would throw. The next call
   * overwrites the returned bytes.
   */
  write(value: unknown): Uint8Array | undefined {
    // A getter or `toJSON` of the value may itself send a message or append an event.
    if (this.#isWriting) return new JsonWriter(this.#replacer).write(value);
    this.#isWriting = true;
    this.#length = 0;
    try {
      if (!this.#part("", value, 0)) return undefined;
      return new Uint8Array(this.#bytes.buffer, 0, this.#length);
    } finally {
      this.#isWriting = false;
      if (this.#bytes.length > KEPT_BYTES) this.#bytes = EMPTY;
    }
  }

  /** Returns false and writes nothing if JSON leaves the part out, as it does with a function. */
  #part(name: string | number, part: unknown, depth: number): boolean {
    if (typeof part === "string") this.#string(part);
    else if (typeof part === "number") this.#ascii(Number.isFinite(part) ? `${part}` : "null");
    else if (typeof part === "boolean" || part === null) this.#ascii(`${part}`);
    else if (part === undefined) return false;
    else if (typeof part !== "object" || depth > MAX_DEPTH || !isOrdinary(part) || !this.#replacer.keeps(part))
      return this.#other(`${name}`, part);
    else if (Array.isArray(part)) this.#array(part, depth + 1);
    else this.#object(part as Readonly<Record<string, unknown>>, depth + 1);
    return true;
  }

  #array(items: readonly unknown[], depth: number): void {
    this.#byte(OPEN_ARRAY);
    for (let at = 0, { length } = items; at < length; at++) {
      if (at > 0) this.#byte(COMMA);
      if (!this.#part(at, items[at], depth)) this.#ascii("null");
    }
    this.#byte(CLOSE_ARRAY);
  }

  #object(fields: Readonly<Record<string, unknown>>, depth: number): void {
    this.#byte(OPEN_OBJECT);
    const firstAt = this.#length;
    for (const name of Object.keys(fields)) {
      const fieldAt = this.#length;
      if (fieldAt > firstAt) this.#byte(COMMA);
      this.#string(name);
      this.#byte(COLON);
      if (!this.#part(name, fields[name], depth)) this.#length = fieldAt;
    }
    this.#byte(CLOSE_OBJECT);
  }

  #other(name: string, part: unknown): boolean {
    // Wrap the part in an object, because `toJSON` and the replacer get the part's name. The wrapper takes the place of a
    // dummy value, so that neither of them is applied to the wrapper.
    const wrapper = { [name]: part };
    let isFirst = true;
    const text = JSON.stringify(null, (name, each) => {
      if (!isFirst) return this.#replacer.replace(name, each);
      isFirst = false;
      return wrapper;
    });
    if (text === "{}") return false;
    this.#text(text.slice(`{${JSON.stringify(name)}:`.length, -1));
    return true;
  }

  #string(text: string): void {
    if (text.length <= MAX_SHORT_LENGTH && this.#shortString(text)) return;
    this.#text(NEEDS_ESCAPE.test(text) ? JSON.stringify(text) : `"${text}"`);
  }

  /** Returns false and writes nothing unless the string consists of ASCII characters that need no escape. */
  #shortString(text: string): boolean {
    const bytes = this.#reserve(text.length + 2);
    let at = this.#length;
    bytes[at++] = QUOTE;
    for (let index = 0; index < text.length; index++) {
      const code = text.charCodeAt(index);
      if (code < SPACE || code === QUOTE || code === BACKSLASH || code >= 0x80) return false;
      bytes[at++] = code;
    }
    bytes[at++] = QUOTE;
    this.#length = at;
    return true;
  }

  #byte(code: number): void {
    this.#reserve(1)[this.#length++] = code;
  }

  #ascii(text: string): void {
    const bytes = this.#reserve(text.length);
    const at = this.#length;
    for (let index = 0; index < text.length; index++) bytes[at + index] = text.charCodeAt(index);
    this.#length = at + text.length;
  }

  #text(text: string): void {
    this.#length += this.#reserve(CHARACTER_BYTES * text.length).write(text, this.#length);
  }

  /** Returns a buffer that holds the bytes written so far, and has room for `count` more. */
  #reserve(count: number): Buffer {
    return this.#length + count <= this.#bytes.length ? this.#bytes : this.#grow(count);
  }

  #grow(count: number): Buffer {
    const larger = Buffer.allocUnsafeSlow(Math.max(FIRST_BYTES, 2 * this.#length + count));
    this.#bytes.copy(larger, 0, 0, this.#length);
    this.#bytes = larger;
    return larger;
  }
}

/** Whether JSON writes just the items or the fields of this object. The result of `JSON.rawJSON` is no `Object`. */
function isOrdinary(part: object): boolean {
  // A proxy can have `toJSON` although `in` denies it.
  if ("toJSON" in part || (part as { toJSON?: unknown }).toJSON !== undefined) return false;
  if (Array.isArray(part)) return true;
  return part instanceof Object && Object.prototype.toString.call(part) === "[object Object]";
}
