/** Decompresses gzip with Node's zlib. Large batches go to the thread pool. */
import { gunzip, gunzipSync } from "node:zlib";
import { inThreadPool } from "@meshwork/base";
import { type Budget, damaged, tooLarge } from "./budget.js";

/** Deflate cannot expand its input by more than this factor. */
const MAX_RATIO = 1_032;
/** Up to this size, the work takes a few milliseconds at most, and is done at once. */
const AT_ONCE_BYTES = 256 * 1024;
const MIN_CHUNK_BYTES = 64;

/** Returns undefined if the result would be larger than `limit`. */
async function gunzipUpTo(limit: number, bytes: Buffer, budget: Budget): Promise<Buffer | undefined> {
  // With one chunk for the whole result, zlib does not have to join chunks.
  const options = { chunkSize: Math.max(limit + 1, MIN_CHUNK_BYTES), maxOutputLength: Math.max(limit, 1) };
  budget.charge(options.chunkSize);
  try {
    if (Math.max(limit, bytes.length) <= AT_ONCE_BYTES) return gunzipSync(bytes, options);
    return await inThreadPool(
      () =>
        new Promise<Buffer>((resolve, reject) =>
          gunzip(bytes, options, (error, plain) => (error ? reject(error) : resolve(plain))),
        ),
    );
  } catch (error) {
    if ((error as { code?: string }).code === "ERR_BUFFER_TOO_LARGE") return undefined;
    throw damaged("gzip");
  }
}

export async function decompressGzip(bytes: Buffer, budget: Budget): Promise<Buffer> {
  if (bytes.length < 4) throw damaged("gzip");
  const most = Math.min(budget.maxBytes, bytes.length * MAX_RATIO);
  // The last four bytes give the size, but only that of the last member if several members follow each other.
  const stated = bytes.readUInt32LE(bytes.length - 4);
  let plain = stated < most ? await gunzipUpTo(stated, bytes, budget) : undefined;
  plain ??= await gunzipUpTo(most, bytes, budget);
  if (plain === undefined) throw tooLarge(budget);
  return plain;
}
