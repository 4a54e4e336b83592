/**
 * Writes the same bytes as `JSON.stringify(value, replace)` and an encoding as UTF-8, but faster. `JSON.stringify` is
 * slow with a replacer, because it calls the replacer for every string and number.
 *
 * The writer handles only plain objects, arrays, strings, numbers, booleans and null. It passes every other part of a
 * value to `JSON.stringify`. It reads each field once and in the same order, so getters and proxies give the same result.
 *
 * Once the shapes of the values repeat, generated code writes the fields that it knows.
 */
import { CLOSE_ARRAY, CLOSE_OBJECT, COLON, COMMA, OPEN_ARRAY, OPEN_OBJECT } from "./characters.js";
import { ShapeLearner } from "./learner.js";
import { JsonOutput } from "./output.js";
import { isPlain } from "./plain-parts.js";
import { type GeneralWriter, generateWriter, type WritePart } from "./writer-code.js";

/** Deeper parts go to `JSON.stringify`, which also detects circular values. */
const MAX_DEPTH = 32;
const FIXED_BYTES = 64 * 1024;
/** A nested call gets a writer for just one value. */
const NESTED_FIXED_BYTES = 1_024;

/** The replacer of `JSON.stringify`. It must return primitives and plain parts unchanged. */
type Replacer = (name: string, part: unknown) => unknown;

export class JsonWriter implements GeneralWriter {
  readonly learner: ShapeLearner<WritePart> = new ShapeLearner((shape) => generateWriter(shape, this, this.#output));
  readonly #replacer: Replacer;
  readonly #output: JsonOutput;
  #isWriting = false;

  constructor(replacer: Replacer, fixedBytes = FIXED_BYTES) {
    this.#output = new JsonOutput(fixedBytes);
    this.#replacer = replacer;
  }

  /**
   * Returns the value's JSON, or undefined if it has none. Throws what `JSON.stringify` would throw. The next call
   * overwrites the returned bytes.
   */
  write(value: unknown): Uint8Array | undefined {
    // A getter or `toJSON` of the value may itself send a message or append an event.
    if (this.#isWriting) return new JsonWriter(this.#replacer, NESTED_FIXED_BYTES).write(value);
    this.#isWriting = true;
    try {
      const { code } = this.learner;
      if (!(code === undefined ? this.part("", value, 0) : code("", value, 0))) return undefined;
      const json = this.#output.written();
      this.learner.observe(json);
      return json;
    } finally {
      this.#isWriting = false;
      this.#output.reset();
    }
  }

  part(name: string | number, part: unknown, depth: number): boolean {
    if (typeof part === "string") this.#output.string(part);
    else if (typeof part === "number") this.#output.number(part);
    else if (typeof part === "boolean" || part === null) this.#output.ascii(`${part}`);
    else if (part === undefined) return false;
    else if (typeof part !== "object" || depth > MAX_DEPTH || !isPlain(part)) return this.other(name, part);
    else if (Array.isArray(part)) this.#array(part, depth + 1);
    else this.#object(part, depth + 1);
    return true;
  }

  #array(items: readonly unknown[], depth: number): void {
    const output = this.#output;
    const start = output.length;
    for (let at = 0, { length } = items; at < length; at++) {
      output.byte(COMMA);
      if (!this.part(at, items[at], depth)) output.ascii("null");
    }
    output.enclose(start, OPEN_ARRAY, CLOSE_ARRAY);
  }

  #object(object: object, depth: number): void {
    const start = this.#output.length;
    this.fields(object, Object.keys(object), 0, depth);
    this.#output.enclose(start, OPEN_OBJECT, CLOSE_OBJECT);
  }

  fields(object: object, names: readonly string[], from: number, depth: number): void {
    const output = this.#output;
    for (let at = from; at < names.length; at++) {
      const name = names[at]!;
      const start = output.length;
      output.byte(COMMA);
      output.string(name);
      output.byte(COLON);
      if (!this.part(name, (object as Record<string, unknown>)[name], depth)) output.length = start;
    }
  }

  other(name: string | number, part: unknown): boolean {
    // Wrap the part in an object, because `toJSON` and the replacer get the part's name. The wrapper takes the place of a
    // dummy value, so that neither of them is applied to the wrapper.
    const wrapper = { [name]: part };
    let isFirst = true;
    const text = JSON.stringify(null, (name, each) => {
      if (!isFirst) return this.#replacer(name, each);
      isFirst = false;
      return wrapper;
    });
    if (text === "{}") return false;
    this.#output.text(text.slice(`{${JSON.stringify(String(name))}:`.length, -1));
    return true;
  }
}
