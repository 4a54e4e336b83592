/** Tells a reader with a key filter which parts of a file it can skip. A read creates one instance for each file. */
import { type Blocks, mayHaveKey } from "../indexes/file-index.js";
import { type Span, spanDecoder } from "../indexes/spans.js";
import type { Indexes } from "./indexes.js";
import type { LogFile } from "./log-file.js";

/**
 * A part of a log file, up to the offset `end`. If `spans` is undefined, the reader has to read the part. Otherwise no
 * event in the part has the key that the reader asks for, and `spans` lists the events that the reader skips.
 */
export interface FilePart {
  readonly end: number;
  readonly spans?: readonly Span[];
}

export class KeySkips {
  readonly #indexes: Indexes;
  readonly #file: LogFile;
  readonly #hash: number;
  #blocks: Blocks["blocks"] = [];
  #spansOf: (spans: Buffer) => Span[] = () => [];

  constructor(indexes: Indexes, file: LogFile, hash: number) {
    this.#indexes = indexes;
    this.#file = file;
    this.#hash = hash;
  }

  /**
   * Returns the part of the file that contains the offset `at`. If the reader can skip that part, the result's field
   * `spans` lists the events of the whole part, including any before `at`.
   */
  async from(at: number): Promise<FilePart> {
    const { size } = this.#file;
    // If only a few bytes are left, as is usual for a live reader, reading them costs less than querying the index.
    if (size - at < this.#indexes.blockBytes / 8) return { end: size };
    if (at >= (this.#blocks.at(-1)?.end ?? 0)) {
      const index = await this.#indexes.of(this.#file);
      const { summary } = index;
      if (summary !== undefined && !(await summary.mayHaveKey(this.#hash)))
        return { end: this.#file.size, spans: await summary.spans() };
      const { authors, blocks } = await index.blocks();
      this.#blocks = blocks;
      this.#spansOf = spanDecoder(authors);
    }
    const block = this.#blocks.find(({ end }) => end > at);
    if (block === undefined) return { end: size };
    return mayHaveKey(block, this.#hash) ? { end: block.end } : { end: block.end, spans: this.#spansOf(block.spans) };
  }
}
