/**
 * Compresses the frames of large writes in the thread pool, so that the node can handle appends meanwhile.
 *
 * Each node owns one instance, which holds a frame only until it is compressed.
 */
import { constants, createDeflateRaw, type ZlibOptions } from "node:zlib";
import { inThreadPool } from "@meshwork/base";
import type { Deflater } from "@meshwork/replicator";

/** Handing a frame to another thread takes the JavaScript thread about as long as compressing 16 KiB. */
const MIN_BYTES = 32 * 1024;
/**
 * While this many bytes wait, further writes are compressed on the JavaScript thread. A peer with many streams can
 * therefore neither fill the memory nor delay other streams for long, and its share is charged for the time.
 */
const MAX_WAITING_BYTES = 2 * 2 ** 20;
/**
 * The size of zlib's output buffers. A frame of JSON usually fits into one. Buffers of a whole frame's size would cause
 * full garbage collections, which take a third of a keeper's CPU time during a fast read.
 */
const OUTPUT_BYTES = 20 * 1024;

export class ThreadDeflater implements Deflater {
  waitingBytes = 0;

  accepts(bytes: number): boolean {
    return bytes >= MIN_BYTES && this.waitingBytes < MAX_WAITING_BYTES;
  }

  async deflate(plain: Uint8Array, options: ZlibOptions): Promise<Buffer> {
    this.waitingBytes += plain.length;
    try {
      return await inThreadPool(() => deflateInOneWrite(plain, options));
    } finally {
      this.waitingBytes -= plain.length;
    }
  }
}

/** `deflateRaw` of Node.js goes to the thread pool once to compress, and again to finish. Here one write does both. */
async function deflateInOneWrite(plain: Uint8Array, options: ZlibOptions): Promise<Buffer> {
  const zlib = createDeflateRaw({ ...options, flush: constants.Z_FINISH, chunkSize: OUTPUT_BYTES });
  const pieces: Buffer[] = [];
  try {
    await new Promise<void>((resolve, reject) => {
      zlib.on("error", reject).on("data", (piece: Buffer) => pieces.push(piece));
      zlib.write(plain, (error) => (error ? reject(error) : resolve()));
    });
  } finally {
    zlib.close();
  }
  return pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces);
}
