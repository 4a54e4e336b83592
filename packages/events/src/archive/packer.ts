/**
 * Compresses (Brotli) and hashes (SHA-256) archive objects. `THREAD_PACKER` and `INLINE_PACKER` can read each other's
 * output.
 */
import { hash, subtle } from "node:crypto";
import { finished } from "node:stream/promises";
import { promisify } from "node:util";
import {
  brotliCompress,
  brotliCompressSync,
  brotliDecompress,
  brotliDecompressSync,
  constants,
  createBrotliCompress,
} from "node:zlib";
import { inThreadPool } from "@meshwork/base";

export interface Packer {
  compress(bytes: Uint8Array): Promise<Buffer>;
  /**
   * Like `compress`, for bytes that arrive in pieces. The result is in pieces too. The source may overwrite a piece as
   * soon as it is asked for the next piece.
   */
  compressAll(pieces: AsyncIterable<Uint8Array>): Promise<Buffer[]>;
  /** Rejects if the bytes are damaged, or would expand to more than `maxBytes`. */
  expand(bytes: Uint8Array, maxBytes: number): Promise<Buffer>;
  sha256(bytes: Uint8Array): Promise<Buffer>;
}

const QUALITY = 2;
/**
 * Brotli finds repetitions within the last 1 MiB. Its default window of 4 MiB takes 8 MiB of memory. V8 counts that
 * memory, and starts a full garbage collection. The larger window made objects of JSON or text no smaller.
 */
const WINDOW_BITS = 20;
const MAX_CHUNK_BYTES = 2 ** 20;
/** The size of the buffers into which `compressAll` writes its output. */
const PIECE_BYTES = 2 ** 17;

const compressing = ({ length }: { readonly length: number }) => ({
  chunkSize: Math.min(MAX_CHUNK_BYTES, length + constants.Z_MIN_CHUNK),
  params: { [constants.BROTLI_PARAM_QUALITY]: QUALITY, [constants.BROTLI_PARAM_LGWIN]: WINDOW_BITS },
});

/**
 * Returns Brotli options that make the decompressed data fit into one output buffer. This avoids copying several
 * buffers into one.
 */
const expanding = (maxBytes: number) => ({
  chunkSize: maxBytes + constants.Z_MIN_CHUNK,
  maxOutputLength: Math.max(1, maxBytes),
});

/** Compresses and hashes in the thread pool of Node.js, and leaves some of its threads to the logs. */
export const THREAD_PACKER: Packer = {
  compress: (bytes) => inThreadPool(() => promisify(brotliCompress)(bytes, compressing(bytes))),
  compressAll: compressPieces,
  expand: (bytes, maxBytes) => inThreadPool(() => promisify(brotliDecompress)(bytes, expanding(maxBytes))),
  sha256: async (bytes) =>
    Buffer.from(await inThreadPool(() => subtle.digest("SHA-256", bytes as Uint8Array<ArrayBuffer>))),
};

/** Occupies a thread only while it compresses a piece, because the next piece may be a long time in coming. */
async function compressPieces(pieces: AsyncIterable<Uint8Array>): Promise<Buffer[]> {
  const brotli = createBrotliCompress(compressing({ length: PIECE_BYTES }));
  const packed: Buffer[] = [];
  const ended = finished(brotli.on("data", (piece: Buffer) => packed.push(piece)));
  ended.catch(() => {});
  // A failure of Brotli rejects `ended`, and may never call the callback of the write.
  const write = (piece: Uint8Array) => Promise.race([ended, new Promise((resolve) => brotli.write(piece, resolve))]);
  try {
    for await (const piece of pieces) await inThreadPool(() => write(piece));
    brotli.end();
    await ended;
    return packed;
  } finally {
    brotli.destroy();
  }
}

/**
 * Compresses and hashes on the calling thread. Simulated nodes use this packer, because their virtual clock cannot wait
 * for other threads.
 */
export const INLINE_PACKER: Packer = {
  compress: async (bytes) => brotliCompressSync(bytes, compressing(bytes)),
  compressAll: async (pieces) => [await INLINE_PACKER.compress(Buffer.concat(await copiesOf(pieces)))],
  expand: async (bytes, maxBytes) => brotliDecompressSync(bytes, expanding(maxBytes)),
  sha256: async (bytes) => hash("sha256", bytes, "buffer"),
};

async function copiesOf(pieces: AsyncIterable<Uint8Array>): Promise<Buffer[]> {
  const all: Buffer[] = [];
  for await (const piece of pieces) all.push(Buffer.from(piece));
  return all;
}
