/**
 * Compresses a streaming HTTP response synchronously, so that a message is sent in the event-loop turn in which it is
 * written. `zlib.createGzip()` needs several turns, which can take hundreds of milliseconds on a busy console.
 *
 * Each message is compressed into deflate blocks of its own (RFC 1951). The last 32 KiB of earlier messages serve as
 * the compression dictionary.
 */

import type { IncomingMessage, ServerResponse } from "node:http";
import { Transform, type TransformCallback, type Writable } from "node:stream";
import { constants, crc32, deflateRawSync } from "node:zlib";

const WINDOW_BYTES = 32 * 1024;
/** The compression level. Higher levels take twice as long, and save only a tenth of the bytes. */
const LEVEL = 3;
/** The gzip header (RFC 1952): deflate, no name, no time, unknown system. */
const HEAD = Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 255);

export class LiveGzip extends Transform {
  #recent: Buffer = Buffer.alloc(0);
  #crc = 0;
  #bytes = 0;

  constructor() {
    super();
    this.push(HEAD);
  }

  override _transform(message: Buffer, _: BufferEncoding, done: TransformCallback): void {
    this.#crc = crc32(message, this.#crc);
    this.#bytes += message.length;
    done(null, this.#deflate(message, constants.Z_SYNC_FLUSH));
    this.#recent = Buffer.concat([this.#recent, message.subarray(-WINDOW_BYTES)]).subarray(-WINDOW_BYTES);
  }

  override _flush(done: TransformCallback): void {
    const tail = Buffer.alloc(8);
    tail.writeUInt32LE(this.#crc, 0);
    tail.writeUInt32LE(this.#bytes % 2 ** 32, 4);
    done(null, Buffer.concat([this.#deflate(Buffer.alloc(0), constants.Z_FINISH), tail]));
  }

  #deflate(message: Buffer, finishFlush: number): Buffer {
    const dictionary = this.#recent.length > 0 && { dictionary: this.#recent };
    return deflateRawSync(message, { level: LEVEL, finishFlush, ...dictionary });
  }
}

/**
 * Whether the client accepts this content encoding. Ordinary API answers do not need this function, because the web
 * framework Hono compresses them (api/app.ts).
 */
export function accepts({ headers }: Pick<IncomingMessage, "headers">, encoding: string): boolean {
  return String(headers["accept-encoding"] ?? "")
    .split(",")
    .some((part) => {
      const [name = "", quality = ""] = part.split(";");
      return name.trim().toLowerCase() === encoding && !/^\s*q=0(\.0*)?\s*$/.test(quality);
    });
}

/**
 * Returns the stream to which the body of a streaming HTTP response is written. Call this function before the headers
 * are sent. Each write reaches the client at once. The compressor keeps its dictionary between writes, so repeated
 * field names cost little. If the client reads too slowly, `write` returns false.
 */
export function liveOutput(request: IncomingMessage, response: ServerResponse): Writable {
  if (!accepts(request, "gzip")) return response;
  response.setHeader("content-encoding", "gzip");
  const gzip = new LiveGzip();
  gzip.pipe(response);
  response.once("close", () => gzip.destroy());
  return gzip;
}
