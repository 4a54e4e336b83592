/**
 * Generates the code that writes values of one shape. The code never starts again: it hands each part that it does not
 * know to the general writer, and goes on behind that part. So it accepts every value, and reads no field twice.
 */
import { Stream } from "node:stream";
import {
  BACKSLASH,
  CLOSE_ARRAY,
  CLOSE_OBJECT,
  COMMA,
  endOfPlainAscii,
  OPEN_ARRAY,
  OPEN_OBJECT,
  QUOTE,
  SPACE,
  ZERO,
} from "./characters.js";
import { CHARACTER_BYTES, type JsonOutput, NEEDS_ESCAPE } from "./output.js";
import { IS_PLAIN_SOURCE } from "./plain-parts.js";
import { Program, wordsOf } from "./program.js";
import { type Field, type Layout, NO_SHAPE, type Shape, sizeOf } from "./shape.js";

/** Returns false and writes nothing if JSON leaves the part out, as it does with a function. */
export type WritePart = (name: string | number, part: unknown, depth: number) => boolean;

/** The methods of `JsonWriter` that generated code calls. */
export interface GeneralWriter {
  readonly part: WritePart;
  /** Writes the fields that `names` lists from the index `from` on. */
  fields(object: object, names: readonly string[], from: number, depth: number): void;
  /** Like `part`, for a part that is not plain. */
  other(name: string | number, part: unknown): boolean;
}

/** A longer string is copied by Node.js, and checked afterwards. */
const MAX_LOOP_LENGTH = 32;
/** A longer string is checked first, because a vain copy would take too long. */
const MAX_UNCHECKED_LENGTH = 100;
/** This is enough for a whole number, or for a string's quotes and the bytes that `endOfPlainAscii` reads beyond them. */
const SLACK_BYTES = 16;

/** The fast paths of `JsonOutput` for plain ASCII and small whole numbers, with the fixed buffer as a constant. */
const PRELUDE = `
  const writeString = (text) => {
    const { length } = text;
    const start = output.length + 1;
    if (start + ${CHARACTER_BYTES} * length + ${SLACK_BYTES} > output.fixedRoom) return output.string(text);
    if (length > ${MAX_LOOP_LENGTH}) return writeLongString(text, start);
    for (let index = 0; index < length; index++) {
      const code = text.charCodeAt(index);
      if (code > ${QUOTE} ? code >= 0x80 || code === ${BACKSLASH} : code < ${SPACE} || code === ${QUOTE})
        return output.string(text);
      bytes[start + index] = code;
    }
    bytes[start - 1] = bytes[start + length] = ${QUOTE};
    output.length = start + length + 1;
  };
  const writeLongString = (text, start) => {
    if (text.length > ${MAX_UNCHECKED_LENGTH}) return output.string(text);
    const end = start + bytes.utf8Write(text, start);
    bytes[start - 1] = bytes[end] = ${QUOTE};
    if (endOfPlainAscii(view, start) === end || !NEEDS_ESCAPE.test(text)) output.length = end + 1;
    else output.text(JSON.stringify(text));
  };
  const enclose = (start, open, close) => {
    if (output.length === start || output.length >= output.fixedRoom) return output.enclose(start, open, close);
    bytes[start] = open;
    bytes[output.length++] = close;
  };
  const writeNumber = (value) => {
    let rest = value | 0;
    let at = output.length + 1;
    if (rest !== value || rest < 0 || rest >= 1e9 || at + ${SLACK_BYTES} > output.fixedRoom) return output.number(value);
    for (let power = 10; power <= rest; power *= 10) at++;
    output.length = at;
    do {
      const tens = (rest / 10) | 0;
      bytes[--at] = ${ZERO} + rest - 10 * tens;
      rest = tens;
    } while (rest > 0);
  };`;

export function generateWriter(shape: Shape, general: GeneralWriter, output: JsonOutput): WritePart {
  const program = new Program();
  const [bytes, view] = [output.fixed, new DataView(output.fixed.buffer)];
  const imports = { general, output, bytes, view, endOfPlainAscii, NEEDS_ESCAPE, Stream };
  return program.compile(addPart(program, shape), imports, PRELUDE);
}

/** Returns the name of a `WritePart`. */
function addPart(program: Program, shape: Shape): string {
  const branches = shape.layouts.map(
    (layout) => `if (first === "${layout[0]!.name}") done = ${addLayout(program, layout)}(part, names, depth + 1);`,
  );
  return program.add(
    "name, part, depth",
    `
    if (typeof part !== "object" || part === null) return general.part(name, part, depth);
    if (!${program.add("part", IS_PLAIN_SOURCE)}(part)) return general.other(name, part);
    const start = output.length;
    if (Array.isArray(part)) {
      for (let at = 0, { length } = part; at < length; at++) {
        if (output.length < output.fixedRoom) bytes[output.length++] = ${COMMA};
        else output.byte(${COMMA});
        const value = part[at];
        ${valueSource(program, shape.items ?? NO_SHAPE, "at, value, depth + 1", 'output.ascii("null");')}
      }
      enclose(start, ${OPEN_ARRAY}, ${CLOSE_ARRAY});
    } else {
      const names = Object.keys(part);
      const first = names.length > 0 ? names[0] : "";
      let done = 0;
      ${branches.join("\nelse ")}
      if (done < names.length) general.fields(part, names, done, depth + 1);
      enclose(start, ${OPEN_OBJECT}, ${CLOSE_OBJECT});
    }
    return true;`,
  );
}

/** The added function writes fields until a name is unexpected or the fixed buffer is full, and returns their number. */
function addLayout(program: Program, layout: Layout): string {
  const fields = layout.map((field) => fieldSource(program, field));
  return program.add("object, names, depth", `let done = 0; ${fields.join("")} return done;`);
}

/** The field is read with a computed name, which V8 does faster if optional fields give it thousands of classes. */
function fieldSource(program: Program, { name, shape }: Field): string {
  const label = `,"${name}":`;
  const stores = wordsOf(label).map(({ offset, word }) => `view.setInt32(start + ${offset}, ${word}, true);`);
  return `
    if (done < names.length && names[done] === "${name}") {
      const start = output.length;
      if (start + ${label.length} > output.fixedRoom) return done;
      ${stores.join("\n")}
      output.length = start + ${label.length};
      const value = object[names[done++]];
      ${valueSource(program, shape, `"${name}", value, depth`, "output.length = start;")}
    }`;
}

/** Returns a statement that writes the variable `value`, or else runs `ifLeftOut`. */
function valueSource(program: Program, shape: Shape, partArguments: string, ifLeftOut: string): string {
  const writePart = sizeOf(shape) === 0 ? "general.part" : addPart(program, shape);
  return `
    if (typeof value === "string") writeString(value);
    else if (typeof value === "number") writeNumber(value);
    else if (!${writePart}(${partArguments})) ${ifLeftOut}`;
}
