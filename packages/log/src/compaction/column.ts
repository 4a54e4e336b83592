/**
 * Growing arrays of numbers outside the JavaScript heap. A column grows in pages, so it never copies its content. An
 * ordinary array of a million numbers would leave as much garbage behind as it holds, and V8 would enlarge its heap by
 * a multiple of both.
 *
 * The object that fills the columns owns them, limits their length, and ends them with `Columns.free`.
 */

const PAGE_BITS = 11;
const PAGE_LENGTH = 2 ** PAGE_BITS;

type PageType = Int32ArrayConstructor | Float64ArrayConstructor;

/**
 * Frees the memory of buffers that nobody uses any more. V8 would let 64 MB of long-lived buffers pile up before it
 * collects them. A transfer hands their memory to new objects, which the next minor collection removes.
 */
export function freeBuffers(buffers: ArrayBuffer[]): void {
  structuredClone(undefined, { transfer: buffers });
}

export class Column {
  readonly pages: (Int32Array<ArrayBuffer> | Float64Array<ArrayBuffer>)[] = [];
  readonly #Page: PageType;

  constructor(type: PageType) {
    this.#Page = type;
  }

  /** Returns 0 for an index that was never set. */
  get(index: number): number {
    return this.pages[index >> PAGE_BITS]?.[index % PAGE_LENGTH] ?? 0;
  }

  set(index: number, value: number): void {
    while (this.pages.length <= index >> PAGE_BITS) this.pages.push(new this.#Page(PAGE_LENGTH));
    this.pages[index >> PAGE_BITS]![index % PAGE_LENGTH] = value;
  }
}

/** Creates columns that are freed together. */
export class Columns {
  readonly #all: Column[] = [];

  of(type: PageType): Column {
    const column = new Column(type);
    this.#all.push(column);
    return column;
  }

  free(): void {
    freeBuffers(this.#all.flatMap(({ pages }) => pages.splice(0).map(({ buffer }) => buffer)));
  }
}
