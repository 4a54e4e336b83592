/** Collects the source of generated functions, and compiles it. No other file turns strings into code. */
export class Program {
  readonly #functions: string[] = [];

  /** Adds a function, and returns its name. */
  add(parameters: string, body: string): string {
    const name = `json${this.#functions.length}`;
    this.#functions.push(`const ${name} = (${parameters}) => {${body}\n};`);
    return name;
  }

  /** Returns the value of the expression `main`. The code can use the fields of `imports`, and what `prelude` declares. */
  compile<Main>(main: string, imports: object, prelude = ""): Main {
    const head = `"use strict"; const { ${Object.keys(imports).join(", ")} } = imports;`;
    return new Function("imports", [head, prelude, ...this.#functions, `return ${main};`].join("\n"))(imports);
  }
}

/**
 * Covers an ASCII string of at least four characters with little-endian words of 32 bits, so that code can write or
 * compare four bytes at once. The last word may overlap the word before it.
 */
export function wordsOf(text: string): { readonly offset: number; readonly word: number }[] {
  const bytes = Buffer.from(text);
  return Array.from({ length: Math.ceil(bytes.length / 4) }, (_, index) => {
    const offset = Math.min(4 * index, bytes.length - 4);
    return { offset, word: bytes.readInt32LE(offset) };
  });
}
