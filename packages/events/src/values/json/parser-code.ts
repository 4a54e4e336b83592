/**
 * Generates the code that parses bodies of one shape. Each generated function reads one value at the scanner's offset.
 * It returns undefined at the first byte that it does not expect, which includes white space.
 */
import { CLOSE_ARRAY, CLOSE_OBJECT, COMMA, OPEN_ARRAY } from "./characters.js";
import { Program, wordsOf } from "./program.js";
import type { JsonScanner } from "./scanner.js";
import { type Field, type Layout, type Shape, sizeOf } from "./shape.js";

/** A short array is made with a literal of these variables, because `push` would reserve room for 16 more items. */
const LITERAL_ITEMS = ["first", "second", "third"];

export function generateParser(shape: Shape, scanner: JsonScanner): () => unknown {
  const program = new Program();
  const { bytes, view } = scanner;
  return program.compile(`() => ${addValue(program, shape)}()`, { scanner, bytes, view });
}

/** Like the other functions that add to the program, this returns the name of the function to call. */
function addValue(program: Program, shape: Shape): string {
  if (sizeOf(shape) === 0) return "scanner.value";
  const branches = shape.layouts.map(
    (layout) => `if (${isAt(`{"${layout[0]!.name}":`)}) return ${addObject(program, layout)}();`,
  );
  if (shape.items !== undefined) {
    const hasItems = `bytes[scanner.at] === ${OPEN_ARRAY} && bytes[scanner.at + 1] !== ${CLOSE_ARRAY}`;
    branches.push(`if (${hasItems}) return ${addArray(program, shape.items)}();`);
  }
  return program.add("", `${branches.join("\n")} return scanner.value();`);
}

function addArray(program: Program, shape: Shape): string {
  const readItem = addValue(program, shape);
  const firstItems = LITERAL_ITEMS.map(
    (item, index) => `
    ${readSource(item, 1, readItem)}
    if (bytes[scanner.at] !== ${COMMA}) ${closeSource(CLOSE_ARRAY, `[${LITERAL_ITEMS.slice(0, index + 1)}]`)}`,
  );
  return program.add(
    "",
    `
    ${firstItems.join("")}
    const items = [${LITERAL_ITEMS}];
    do {
      ${readSource("item", 1, readItem)}
      items.push(item);
    } while (bytes[scanner.at] === ${COMMA});
    ${closeSource(CLOSE_ARRAY, "items")}`,
  );
}

/** An object literal is the fastest way to make an object, so it takes all fields before the first optional field. */
function addObject(program: Program, layout: Layout): string {
  const firstOptional = layout.findIndex(({ isOptional }) => isOptional);
  const leading = firstOptional < 0 ? layout : layout.slice(0, firstOptional);
  const reads = leading.map(({ name, shape }, index) => {
    // The caller has already compared the first name.
    const check = index === 0 ? "" : `if (!(${isAt(labelOf(name))})) return undefined;`;
    return check + readSource(`value${index}`, labelOf(name).length, addValue(program, shape));
  });
  const assignments = layout.slice(leading.length).map((field) => assignmentSource(program, field));
  return program.add(
    "",
    `
    ${reads.join("\n")}
    const object = { ${leading.map(({ name }, index) => `"${name}": value${index}`).join(", ")} };
    ${assignments.join("\n")}
    ${closeSource(CLOSE_OBJECT, "object")}`,
  );
}

/** Unlike `JSON.parse`, an assignment would run an inherited setter. The code therefore gives up at an inherited name. */
function assignmentSource(program: Program, { name, shape }: Field): string {
  return `
    if (${isAt(labelOf(name))}) {
      if ("${name}" in Object.prototype) return undefined;
      ${readSource("value", labelOf(name).length, addValue(program, shape))}
      object["${name}"] = value;
    }`;
}

/** Returns statements that skip some bytes, and read the next value into a new variable. */
function readSource(variable: string, skippedBytes: number, read: string): string {
  return `
    scanner.at += ${skippedBytes};
    const ${variable} = ${read}();
    if (${variable} === undefined) return undefined;`;
}

/** Returns a statement that returns the result if the closing bracket follows. */
function closeSource(bracket: number, result: string): string {
  return `return bytes[scanner.at++] === ${bracket} ? ${result} : undefined;`;
}

const labelOf = (name: string): string => `,"${name}":`;

/** Returns an expression that tells whether the text stands at the scanner's offset. */
function isAt(text: string): string {
  return wordsOf(text)
    .map(({ offset, word }) => `view.getInt32(scanner.at + ${offset}, true) === ${word}`)
    .join(" && ");
}
