/**
 * The format of an index file, such as `0000000001.index`. It consists of parts that a search reads separately. Each
 * part ends with a checksum, which also covers the header.
 *
 *   header   marker | fingerprint of the log's file (16 bytes) | the numbers of `Header`, as doubles
 *   before   the position in the head of the log's file, without earlier incarnations
 *   authors  see `spans.ts`
 *   spans    the events of the whole file
 *   blocks   for each block: five doubles, the sizes of its spans and its keys (4 bytes each), its spans, its keys
 *   filter   see `key-filter.ts`; each page is a part, and without pages the file may have any key
 */
import { createHash } from "node:crypto";
import { type Block, type Blocks, type Extent, extentOf } from "./file-index.js";
import type { IndexHead } from "./index-builder.js";
import { filterOf } from "./key-filter.js";
import { SpanList } from "./spans.js";

const MARKER = Buffer.from([0xb7, 0x6d, 0x69, 0x31]);
export const FINGERPRINT_BYTES = 16;
export const SUM_BYTES = 8;
export const PAGE_BYTES = 1_024;
const PARTS = ["before", "authors", "spans", "blocks", "filter"] as const;
const NUMBERS = [
  "size",
  "firstBatchAt",
  "lastBlockAt",
  "damageAt",
  "damageEnd",
  "count",
  "oldestMs",
  "newestMs",
  ...PARTS,
] as const;
const NUMBERS_AT = MARKER.length + FINGERPRINT_BYTES;
export const HEADER_BYTES = NUMBERS_AT + 8 * NUMBERS.length + SUM_BYTES;
const BLOCK_NUMBERS = ["at", "end", "count", "oldestMs", "newestMs"] as const;
const BLOCK_HEAD_BYTES = 8 * BLOCK_NUMBERS.length + 8;
const ANY_KEY = -1;

export type PartName = (typeof PARTS)[number];

/** Describes the bytes of a log's file from which an index was built. */
export interface Coverage {
  /** The index covers the log file up to this byte offset. */
  readonly size: number;
  readonly lastBlockAt: number;
  /** When the index was built, all damaged bytes of the log file lay between these two offsets. */
  readonly damageAt: number;
  readonly damageEnd: number;
}

/** The header of an index file. For each part of the file, a field with the part's name holds its size. */
export interface Header extends Coverage, Extent, Readonly<Record<PartName, number>> {
  readonly firstBatchAt: number;
  readonly fingerprint: string;
  /** The checksum of the header, as hex digits. */
  readonly sum: string;
}

export const indexNameOf = (name: string): string => name.replace(/\.log$/, ".index");

const sumOf = (salt: string, content: Uint8Array): Buffer =>
  createHash("sha256").update(salt).update(content).digest().subarray(0, SUM_BYTES);

/**
 * Verifies the checksum at the end of one part of an index file. Returns the part without the checksum, or undefined if
 * the part is damaged.
 */
export function checked(salt: string, part: Buffer): Buffer | undefined {
  const content = part.subarray(0, -SUM_BYTES);
  return sumOf(salt, content).equals(part.subarray(-SUM_BYTES)) ? content : undefined;
}

export function encodeIndex(
  head: IndexHead,
  { authors, blocks }: Blocks,
  coverage: Coverage,
  fingerprint: string,
): Buffer {
  const spans = new SpanList();
  for (const block of blocks) spans.addEncoded(block.spans);
  const keys = blocks.flatMap((block) => block.keys ?? []);
  const filter = keys.length === blocks.length ? filterOf(keys) : Buffer.alloc(0);
  const parts = [head.before, authors, spans.encode(), Buffer.concat(blocks.flatMap(encodeBlock))];
  const [before, ofAuthors, ofSpans, ofBlocks] = parts.map(({ length }) => length) as [number, number, number, number];
  const numbers = {
    ...{ ...coverage, firstBatchAt: head.firstBatchAt, ...extentOf(blocks) },
    ...{ before, authors: ofAuthors, spans: ofSpans, blocks: ofBlocks, filter: filter.length },
  };
  const header = Buffer.concat([MARKER, Buffer.from(fingerprint, "hex"), doublesOf(NUMBERS, numbers)]);
  for (let at = 0; at < filter.length; at += PAGE_BYTES) parts.push(filter.subarray(at, at + PAGE_BYTES));
  const sum = sumOf("", header);
  return Buffer.concat([header, sum, ...parts.flatMap((part) => [part, sumOf(sum.toString("hex"), part)])]);
}

function encodeBlock(block: Block): Buffer[] {
  const { spans, keys } = block;
  const sizes = Buffer.alloc(8);
  sizes.writeInt32BE(spans.length);
  sizes.writeInt32BE(keys?.length ?? ANY_KEY, 4);
  return [doublesOf(BLOCK_NUMBERS, block), sizes, spans, keys ?? Buffer.alloc(0)];
}

function doublesOf<Name extends string>(names: readonly Name[], numbers: Readonly<Record<Name, number>>): Buffer {
  const bytes = Buffer.alloc(8 * names.length);
  for (const [at, name] of names.entries()) bytes.writeDoubleBE(numbers[name], 8 * at);
  return bytes;
}

function numbersAt<Name extends string>(names: readonly Name[], bytes: Buffer, from: number): Record<Name, number> {
  const numbers = {} as Record<Name, number>;
  for (const [at, name] of names.entries()) numbers[name] = bytes.readDoubleBE(from + 8 * at);
  return numbers;
}

/** Returns undefined if the header is damaged, or has a later format. */
export function decodeHeader(bytes: Buffer): Header | undefined {
  if (bytes.length !== HEADER_BYTES || !MARKER.equals(bytes.subarray(0, MARKER.length))) return undefined;
  if (checked("", bytes) === undefined) return undefined;
  return {
    ...numbersAt(NUMBERS, bytes, NUMBERS_AT),
    fingerprint: bytes.toString("hex", MARKER.length, NUMBERS_AT),
    sum: bytes.toString("hex", HEADER_BYTES - SUM_BYTES),
  };
}

/** Returns the byte offset at which the given part begins in the index file. */
export function offsetOf(header: Header, part: PartName): number {
  return PARTS.slice(0, PARTS.indexOf(part)).reduce((at, name) => at + header[name] + SUM_BYTES, HEADER_BYTES);
}

/**
 * Decodes an index's entries for the blocks (byte ranges) of a log file. The caller must have verified the checksum of
 * `part`. The returned entries share memory with `part`.
 */
export function decodeBlocks(part: Buffer): Block[] {
  const blocks: Block[] = [];
  for (let at = 0; at < part.length; ) {
    const spansAt = at + BLOCK_HEAD_BYTES;
    const keysAt = spansAt + part.readInt32BE(spansAt - 8);
    const keyBytes = part.readInt32BE(spansAt - 4);
    const keys = keyBytes === ANY_KEY ? undefined : part.subarray(keysAt, keysAt + keyBytes);
    blocks.push(Object.assign(numbersAt(BLOCK_NUMBERS, part, at), { spans: part.subarray(spansAt, keysAt), keys }));
    at = keysAt + (keys?.length ?? 0);
  }
  return blocks;
}
