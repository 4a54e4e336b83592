/**
 * Decompresses frames of LZ4 ("LZ4 Frame Format Description" and "LZ4 Block Format Description" at lz4.org).
 * docs/dependencies.md says why no library does this.
 *
 * The checksums of a frame are skipped, because the checksum of the record batch covers the same bytes.
 */
import { type Budget, damaged, MAX_BLOCKS, tooLarge } from "./budget.js";

const MAGIC = 0x184d2204;
const FLAG = { dictionary: 1, contentChecksum: 4, contentSize: 8, blockChecksums: 16 } as const;
/** One byte of a block yields at most this many bytes. */
const MAX_RATIO = 255;
const MIN_MATCH = 4;
/** Up to this length, a loop copies faster than the call of a native function. */
const LOOP_UP_TO_BYTES = 64;

interface Block {
  readonly bytes: Buffer;
  readonly isPlain: boolean;
  readonly maxPlainBytes: number;
}

function blocksOf(bytes: Buffer): Block[] {
  const blocks: Block[] = [];
  let at = 0;
  let words = 0;
  const word = (): number => {
    if (at + 4 > bytes.length || ++words > MAX_BLOCKS) throw damaged("lz4");
    at += 4;
    return bytes.readUInt32LE(at - 4);
  };
  do {
    if (word() !== MAGIC) throw damaged("lz4");
    const [flags = 0, sizes = 0] = bytes.subarray(at, at + 2);
    if (flags >> 6 !== 1 || flags & FLAG.dictionary) throw damaged("lz4");
    const maxBlockBytes = 256 * 4 ** ((sizes >> 4) & 7);
    at += flags & FLAG.contentSize ? 11 : 3;
    for (let header = word(); header !== 0; header = word()) {
      const [isPlain, length] = [header >= 2 ** 31, header % 2 ** 31];
      const maxPlainBytes = Math.min(maxBlockBytes, isPlain ? length : length * MAX_RATIO);
      blocks.push({ bytes: bytes.subarray(at, at + length), isPlain, maxPlainBytes });
      at += length + (flags & FLAG.blockChecksums ? 4 : 0);
    }
    if (flags & FLAG.contentChecksum) word();
  } while (at < bytes.length);
  return blocks;
}

/**
 * Writes the content of a block from `to` on, and returns where it ends. Returns -1 if it would pass `limit`. A block
 * is a series of literal bytes and matches, and a match repeats earlier output, possibly of an earlier block.
 */
function decodeBlock(block: Buffer, plain: Buffer, to: number, limit: number): number {
  const end = block.length;
  for (let at = 0; at < end; ) {
    const token = block[at++]!;
    let literals = token >> 4;
    if (literals === 15) for (let more = 255; more === 255; literals += more) more = block[at++] ?? 0;
    if (at + literals > end) break;
    if (to + literals > limit) return -1;
    if (literals > LOOP_UP_TO_BYTES) block.copy(plain, to, at, at + literals);
    else for (let index = 0; index < literals; index++) plain[to + index] = block[at + index]!;
    at += literals;
    to += literals;
    if (at === end) return to;
    if (at + 2 > end) break;
    const distance = block[at++]! | (block[at++]! << 8);
    let length = (token & 15) + MIN_MATCH;
    if (length === 15 + MIN_MATCH) for (let more = 255; more === 255; length += more) more = block[at++] ?? 0;
    if (distance === 0 || distance > to) break;
    if (to + length > limit) return -1;
    // A match that overlaps its own output repeats a pattern, which `copyWithin` would not do.
    if (length > LOOP_UP_TO_BYTES && length <= distance) plain.copyWithin(to, to - distance, to - distance + length);
    else for (let index = to; index < to + length; index++) plain[index] = plain[index - distance]!;
    to += length;
  }
  throw damaged("lz4");
}

export async function decompressLz4(bytes: Buffer, budget: Budget): Promise<Buffer> {
  const blocks = blocksOf(bytes);
  const most = blocks.reduce((sum, block) => sum + block.maxPlainBytes, 0);
  const capacity = Math.min(most, budget.maxBytes);
  budget.charge(capacity);
  const plain = Buffer.allocUnsafe(capacity);
  let at = 0;
  for (const { bytes: block, isPlain, maxPlainBytes } of blocks) {
    const waiting = budget.step();
    if (waiting !== undefined) await waiting;
    const limit = Math.min(at + maxPlainBytes, capacity);
    if (!isPlain) at = decodeBlock(block, plain, at, limit);
    else at = at + block.length > limit ? -1 : at + block.copy(plain, at);
    if (at < 0) throw limit === budget.maxBytes ? tooLarge(budget) : damaged("lz4");
  }
  return plain.subarray(0, at);
}
