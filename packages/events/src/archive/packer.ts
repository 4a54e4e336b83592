/** The heavy work on an object: Brotli and SHA-256. Both packers produce objects that the other one can read. */
import { hash, subtle } from "node:crypto";
import { promisify } from "node:util";
import { brotliCompress, brotliCompressSync, brotliDecompress, brotliDecompressSync, constants } from "node:zlib";

export interface Packer {
  compress(bytes: Uint8Array): Promise<Buffer>;
  /** Rejects if the bytes are damaged, or would expand to more than `maxBytes`. */
  expand(bytes: Uint8Array, maxBytes: number): Promise<Buffer>;
  sha256(bytes: Uint8Array): Promise<Buffer>;
}

const QUALITY = 2;
const MAX_CHUNK_BYTES = 2 ** 20;

const compressing = ({ length }: Uint8Array) => ({
  chunkSize: Math.min(MAX_CHUNK_BYTES, length + constants.Z_MIN_CHUNK),
  params: { [constants.BROTLI_PARAM_QUALITY]: QUALITY },
});

/** The result fits into one chunk, so it is not copied. */
const expanding = (maxBytes: number) => ({
  chunkSize: maxBytes + constants.Z_MIN_CHUNK,
  maxOutputLength: Math.max(1, maxBytes),
});

/** Works in Node's thread pool, so that appends do not wait for an object. */
export const THREAD_PACKER: Packer = {
  compress: (bytes) => promisify(brotliCompress)(bytes, compressing(bytes)),
  expand: (bytes, maxBytes) => promisify(brotliDecompress)(bytes, expanding(maxBytes)),
  sha256: async (bytes) => Buffer.from(await subtle.digest("SHA-256", bytes as Uint8Array<ArrayBuffer>)),
};

/** Works on the calling thread, because a virtual clock cannot wait for other threads. */
export const INLINE_PACKER: Packer = {
  compress: async (bytes) => brotliCompressSync(bytes, compressing(bytes)),
  expand: async (bytes, maxBytes) => brotliDecompressSync(bytes, expanding(maxBytes)),
  sha256: async (bytes) => hash("sha256", bytes, "buffer"),
};
