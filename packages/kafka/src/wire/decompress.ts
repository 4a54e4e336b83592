/** Decompresses the records of a batch within a budget of memory and time. A library is loaded at its first use. */
import type { Batch } from "./batch.js";
import type { Budget } from "./compression/budget.js";
import { decompressGzip } from "./compression/gzip.js";
import { decompressLz4 } from "./compression/lz4.js";

let snappy: typeof import("./compression/snappy.js") | undefined;
let zstd: typeof import("./compression/zstd.js") | undefined;

/** Returns the plain records of a batch. Rejects with a `Refusal`, or with the error that `budget.charge` has thrown. */
export async function decompress(batch: Pick<Batch, "compression" | "records">, budget: Budget): Promise<Buffer> {
  switch (batch.compression) {
    case "none":
      return batch.records;
    case "gzip":
      return decompressGzip(batch.records, budget);
    case "lz4":
      return decompressLz4(batch.records, budget);
    case "snappy":
      snappy ??= await import("./compression/snappy.js");
      return snappy.decompressSnappy(batch.records, budget);
    case "zstd":
      zstd ??= await import("./compression/zstd.js");
      return zstd.decompressZstd(batch.records, budget);
  }
}
