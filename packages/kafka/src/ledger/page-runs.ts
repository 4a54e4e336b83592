/**
 * The runs of one page, sorted by partition. All partitions of a topic ask for the same pages, and consumers ask for the
 * open page after each append. With this object, each entry of a page is decoded only once.
 *
 * `PageCache` owns the instances. All offsets here are relative to the beginning of the range.
 */
import type { Author, Runs } from "./ledger.js";
import { PageReader } from "./page.js";

/** A run takes about this much memory, and so does a partition without runs. */
const RUN_BYTES = 48;

/** The columns of `Runs`, which can grow. */
export type RunColumns = { -readonly [Name in Exclude<keyof Runs, "end">]: Runs[Name][number][] };

export const noRuns = (): RunColumns => ({ authors: [], firsts: [], counts: [], offsets: [] });

export class PageRuns {
  bytes: number;
  readonly #reader: PageReader;
  /** Each run is four items in its partition's list: its author's index, first number, count and first offset. */
  readonly #lists: (number[] | undefined)[];
  readonly #authors: Author[] = [];
  /** The next offset of each partition within the current entry. */
  readonly #offsets: number[];

  constructor(page: Buffer, partitions: number) {
    this.#reader = new PageReader(page, partitions);
    this.#lists = Array(partitions).fill(undefined);
    this.#offsets = [...this.#reader.offsets];
    this.bytes = page.length + partitions * RUN_BYTES;
  }

  /** Decodes the entries that the page has got since the last call. */
  update(): void {
    const reader = this.#reader;
    const offsets = this.#offsets;
    while (reader.next()) {
      let author = this.#authors.lastIndexOf(reader.author);
      if (author < 0) author = this.#authors.push(reader.author) - 1;
      for (let run = 0, n = reader.first; run < reader.runs; n += reader.counts[run++]!) {
        const partition = reader.partitions[run]!;
        const count = reader.counts[run]!;
        const offset = Math.max(offsets[partition]!, reader.offsets[partition]!);
        offsets[partition] = offset + count;
        this.#lists[partition] ??= [];
        const list = this.#lists[partition];
        const last = list.length - 4;
        const known = last >= 0 && list[last] === author ? list[last + 2]! : 0;
        if (known > 0 && list[last + 1]! + known === n && list[last + 3]! + known === offset) list[last + 2]! += count;
        else {
          list.push(author, n, count, offset);
          this.bytes += RUN_BYTES;
        }
      }
    }
  }

  /**
   * Adds a partition's runs between the offsets `from` and `to` to `runs`, with `base` added to their offsets. Returns
   * the offset up to which this page covers the partition.
   */
  addTo(runs: RunColumns, partition: number, from: number, to: number, base: number): number {
    const list = this.#lists[partition] ?? [];
    let at = list.length;
    while (at > 0 && list[at - 1]! + list[at - 2]! > from) at -= 4;
    for (; at < list.length; at += 4) {
      const begin = list[at + 3]!;
      const start = Math.max(begin, from);
      const count = Math.min(begin + list[at + 2]!, to) - start;
      if (count <= 0) break;
      runs.authors.push(this.#authors[list[at]!]!);
      runs.firsts.push(list[at + 1]! + start - begin);
      runs.counts.push(count);
      runs.offsets.push(base + start);
    }
    return Math.min(this.#reader.offsets[partition]!, to);
  }
}
