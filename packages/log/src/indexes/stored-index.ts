/** An index that is stored in a file. Only its header stays in memory, and a search reads the parts that it needs. */
import { createHash } from "node:crypto";
import { HEAD_BYTES } from "../batches/batch.js";
import { type Disk, withFile } from "../disk/disk.js";
import type { Blocks, FileIndex, Summary } from "./file-index.js";
import type { IndexCache } from "./index-cache.js";
import {
  type Coverage,
  checked,
  decodeBlocks,
  decodeHeader,
  FINGERPRINT_BYTES,
  HEADER_BYTES,
  type Header,
  indexNameOf,
  offsetOf,
  PAGE_BYTES,
  type PartName,
  SUM_BYTES,
} from "./index-format.js";
import { isInWord, wordOffsetOf } from "./key-filter.js";
import { type Span, spanDecoder } from "./spans.js";

const TAIL_BYTES = 512;
const PORTION_BYTES = 2 ** 20;

/**
 * Computes the fingerprint that ties an index to its log file. Somebody can replace a log file with another file of the
 * same name, for example from a backup, and the index is then wrong.
 *
 * The fingerprint covers the hash of the file's header, the hash of one of the file's last batches, and the file's last
 * bytes. It also covers any damaged bytes, so that it changes when an intact copy replaces a damaged file. The index
 * must then be rebuilt, because it lacks the events of the part that was damaged.
 */
export function fingerprintOf(
  disk: Pick<Disk, "open">,
  name: string,
  { size, lastBlockAt, damageAt, damageEnd }: Coverage,
) {
  return withFile(disk, name, async (file) => {
    const hash = createHash("sha256");
    for (const at of [0, lastBlockAt]) hash.update(await file.read(at, Math.min(HEAD_BYTES, size - at)));
    hash.update(await file.read(Math.max(0, size - TAIL_BYTES), Math.min(size, TAIL_BYTES)));
    for (let at = damageAt; at < damageEnd; at += PORTION_BYTES)
      hash.update(await file.read(at, Math.min(PORTION_BYTES, damageEnd - at)));
    return hash.digest("hex").slice(0, 2 * FINGERPRINT_BYTES);
  });
}

/**
 * Reads the header of a log file's index. Resolves with undefined if the index is missing, is damaged, or was built
 * from a different file.
 */
export async function readHeader(disk: Pick<Disk, "open">, name: string): Promise<Header | undefined> {
  try {
    const header = decodeHeader(await withFile(disk, indexNameOf(name), (file) => file.read(0, HEADER_BYTES)));
    const fingerprint = header && (await fingerprintOf(disk, name, header));
    return fingerprint === header?.fingerprint ? header : undefined;
  } catch {
    return undefined;
  }
}

export interface StoredIndexOptions {
  readonly disk: Pick<Disk, "open">;
  /** The name of the log file that this index describes. */
  readonly name: string;
  readonly cache: IndexCache;
  /** Builds the index again. Called when a part of the index is damaged or missing. */
  readonly rebuild: () => Promise<FileIndex>;
}

export class StoredIndex implements FileIndex, Summary {
  readonly summary: Summary = this;
  readonly firstBatchAt: number;
  readonly count: number;
  readonly oldestMs: number;
  readonly newestMs: number;
  readonly #header: Header;
  readonly #options: StoredIndexOptions;
  #isClosed = false;

  constructor(header: Header, options: StoredIndexOptions) {
    this.firstBatchAt = header.firstBatchAt;
    this.count = header.count;
    this.oldestMs = header.oldestMs;
    this.newestMs = header.newestMs;
    this.#header = header;
    this.#options = options;
  }

  async before(): Promise<Buffer> {
    return (await this.#part("before")) ?? (await this.#options.rebuild()).before();
  }

  async blocks(): Promise<Blocks> {
    const [authors, blocks] = [await this.#part("authors"), await this.#part("blocks")];
    return authors && blocks ? { authors, blocks: decodeBlocks(blocks) } : (await this.#options.rebuild()).blocks();
  }

  async spans(writers?: ReadonlySet<string>): Promise<Span[]> {
    const [authors, spans] = [await this.#part("authors"), await this.#part("spans")];
    if (authors && spans) return spanDecoder(authors, writers)(spans);
    const rebuilt = await (await this.#options.rebuild()).blocks();
    const decode = spanDecoder(rebuilt.authors, writers);
    return rebuilt.blocks.flatMap((block) => decode(block.spans));
  }

  async mayHaveKey(hash: number): Promise<boolean> {
    const { filter } = this.#header;
    if (filter === 0) return true;
    const offset = wordOffsetOf(hash, filter);
    const pageAt = offsetOf(this.#header, "filter") + Math.floor(offset / PAGE_BYTES) * (PAGE_BYTES + SUM_BYTES);
    const page = await this.#read(pageAt, Math.min(filter, PAGE_BYTES));
    if (page === undefined) await this.#options.rebuild();
    return page === undefined || isInWord(hash, page.readInt32BE(offset % PAGE_BYTES));
  }

  #part(name: PartName): Promise<Buffer | undefined> {
    return this.#read(offsetOf(this.#header, name), this.#header[name]);
  }

  async #read(at: number, length: number): Promise<Buffer | undefined> {
    const { disk, name, cache } = this.#options;
    const cached = cache.get(this, at);
    if (cached !== undefined) return cached;
    const bytes = await withFile(disk, indexNameOf(name), (file) => file.read(at, length + SUM_BYTES)).catch(() => {});
    const part = bytes?.length === length + SUM_BYTES ? checked(this.#header.sum, bytes) : undefined;
    if (part !== undefined && !this.#isClosed) cache.set(this, at, part);
    return part;
  }

  /** Frees the cached parts. A search that is still using this index can continue. */
  close(): void {
    this.#isClosed = true;
    this.#options.cache.forget(this);
  }
}
