/**
 * Compresses the frames of large writes in the thread pool, so that the node can handle appends meanwhile.
 *
 * Each node owns one instance, which holds a frame only until it is compressed.
 */
import { promisify } from "node:util";
import { deflateRaw, type ZlibOptions } from "node:zlib";
import { inThreadPool } from "@meshwork/base";
import type { Deflater } from "@meshwork/replicator";

/** Handing a frame to another thread takes the JavaScript thread about as long as compressing 16 KiB. */
const MIN_BYTES = 32 * 1024;
/**
 * While this many bytes wait, further writes are compressed on the JavaScript thread. A peer with many streams can
 * therefore neither fill the memory nor delay other streams for long, and its share is charged for the time.
 */
const MAX_WAITING_BYTES = 2 * 2 ** 20;

export class ThreadDeflater implements Deflater {
  waitingBytes = 0;

  accepts(bytes: number): boolean {
    return bytes >= MIN_BYTES && this.waitingBytes < MAX_WAITING_BYTES;
  }

  async deflate(plain: Uint8Array, options: ZlibOptions): Promise<Buffer> {
    this.waitingBytes += plain.length;
    try {
      return await inThreadPool(() => promisify(deflateRaw)(plain, options));
    } finally {
      this.waitingBytes -= plain.length;
    }
  }
}
