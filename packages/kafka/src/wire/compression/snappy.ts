/**
 * Decompresses snappy with hysnappy. librdkafka sends one bare block. Java sends the framing of the library
 * snappy-java: a header of 16 bytes, and then blocks that each follow their length.
 */
import { snappyUncompressor } from "hysnappy";
import { type Budget, damaged, MAX_BLOCKS, tooLarge } from "./budget.js";

const MAGIC = Buffer.from("\x82SNAPPY\0", "latin1");
const HEADER_BYTES = 16;
/** Three bytes of a block yield at most 64 bytes. */
const MAX_RATIO = 22;
/** The memory of a decoder never shrinks, so a decoder that has needed more than this is not used again. */
const KEEP_UP_TO_BYTES = 2 * 1024 * 1024;

let keptDecoder: ReturnType<typeof snappyUncompressor> | undefined;

const hasHeader = (bytes: Buffer, at: number): boolean =>
  bytes[at] === MAGIC[0] && MAGIC.equals(bytes.subarray(at, at + MAGIC.length));

function blocksOf(bytes: Buffer): Buffer[] {
  if (!hasHeader(bytes, 0)) return [bytes];
  const blocks: Buffer[] = [];
  for (let at = 0, count = 0; at !== bytes.length; count++) {
    if (at + 4 > bytes.length || count > MAX_BLOCKS) throw damaged("snappy");
    // The header is repeated where two streams were joined.
    if (hasHeader(bytes, at)) at += HEADER_BYTES;
    else {
      const start = at + 4;
      at = start + bytes.readUInt32BE(at);
      blocks.push(bytes.subarray(start, at));
    }
  }
  return blocks;
}

/** A block begins with its plain size as a varint. The decoder fails if the block yields more or less. */
function plainSizeOf(block: Buffer): number {
  for (let at = 0, size = 0; at < Math.min(block.length, 5); at++) {
    size += (block[at]! & 127) * 128 ** at;
    if (block[at]! < 128 && size <= block.length * MAX_RATIO) return size;
    if (block[at]! < 128) break;
  }
  throw damaged("snappy");
}

function decodeBlock(block: Buffer, size: number): Uint8Array {
  const decode = keptDecoder ?? snappyUncompressor();
  keptDecoder = undefined;
  try {
    const plain = decode(block, size);
    if (block.length + size <= KEEP_UP_TO_BYTES) keptDecoder = decode;
    return plain;
  } catch {
    throw damaged("snappy");
  }
}

export async function decompressSnappy(bytes: Buffer, budget: Budget): Promise<Buffer> {
  const blocks = blocksOf(bytes).map((block) => ({ block, size: plainSizeOf(block) }));
  const total = blocks.reduce((sum, { size }) => sum + size, 0);
  if (total > budget.maxBytes) throw tooLarge(budget);
  // The decoder holds a copy of a block and of its content.
  budget.charge(total + Math.max(0, ...blocks.map(({ block, size }) => block.length + 2 * size)));
  const plain = Buffer.allocUnsafe(total);
  let at = 0;
  for (const { block, size } of blocks) {
    const waiting = budget.step();
    if (waiting !== undefined) await waiting;
    plain.set(decodeBlock(block, size), at);
    at += size;
  }
  budget.charge(total);
  return plain;
}
