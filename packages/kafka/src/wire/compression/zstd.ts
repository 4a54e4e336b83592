/**
 * Decompresses zstd with zstddec, which is the reference decoder as WebAssembly.
 *
 * The decoder writes into a buffer whose size this module chooses, so the window that a frame asks for costs nothing.
 * The process has one decoder. Its memory never shrinks, and is as large as the largest batch and its content so far.
 */
import { ZSTDDecoder } from "zstddec";
import { type Budget, damaged, MAX_BLOCKS, tooLarge } from "./budget.js";

const MAGIC = 0xfd2fb528;
const MAX_BLOCK_BYTES = 128 * 1024;
const BLOCK = { repeated: 1, compressed: 2 } as const;

const decoder = new ZSTDDecoder();

/** Returns the most bytes that the frames can yield. It reads only their headers (RFC 8878, section 3.1.1). */
function maxPlainBytes(bytes: Buffer): number {
  let at = 0;
  const integer = (length: number): number => {
    if (at + length > bytes.length) throw damaged("zstd");
    at += length;
    return length === 0 ? 0 : bytes.readUIntLE(at - length, length);
  };
  let total = 0;
  let blocks = 0;
  do {
    if (integer(4) !== MAGIC) throw damaged("zstd");
    const flags = integer(1);
    const isSingleSegment = (flags & 32) !== 0;
    at += (isSingleSegment ? 0 : 1) + [0, 1, 2, 4][flags & 3]!;
    const sizeBytes = [isSingleSegment ? 1 : 0, 2, 4, 8][flags >> 6]!;
    const stated =
      sizeBytes === 8 ? integer(4) + integer(4) * 2 ** 32 : integer(sizeBytes) + (sizeBytes === 2 ? 256 : 0);
    let most = 0;
    for (let isLast = false; !isLast; ) {
      if (++blocks > MAX_BLOCKS) throw damaged("zstd");
      const header = integer(3);
      const [type, size] = [(header >> 1) & 3, header >> 3];
      isLast = (header & 1) === 1;
      most += type === BLOCK.compressed ? MAX_BLOCK_BYTES : size;
      at += type === BLOCK.repeated ? 1 : size;
    }
    integer(flags & 4 ? 4 : 0);
    total += sizeBytes === 0 ? most : Math.min(most, stated);
  } while (at < bytes.length);
  return total;
}

export async function decompressZstd(bytes: Buffer, budget: Budget): Promise<Buffer> {
  const most = maxPlainBytes(bytes);
  const capacity = Math.min(most, budget.maxBytes);
  // With a capacity of 0, the decoder would trust the size that the frame states.
  if (capacity === 0) throw damaged("zstd");
  await decoder.init();
  budget.charge(capacity);
  const waiting = budget.step();
  if (waiting !== undefined) await waiting;
  const plain = decoder.decode(bytes, capacity);
  // The decoder returns nothing after any error. A batch without records is not valid either.
  if (plain.length === 0) throw most > capacity ? tooLarge(budget) : damaged("zstd");
  budget.charge(plain.length);
  return Buffer.from(plain.buffer, plain.byteOffset, plain.length);
}
