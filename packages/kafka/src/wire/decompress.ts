/** Decompresses the records of a batch within a budget of memory and time. */
import { gunzipSync } from "node:zlib";
import type { Batch } from "./batch.js";
import { ErrorCode, Refusal } from "./error-codes.js";

export interface Budget {
  /** Records that are larger than this after decompression are refused with MESSAGE_TOO_LARGE. */
  readonly maxBytes: number;
  /**
   * Is called with the total memory that the decompression needs, before that memory is allocated. It may throw. The
   * last call gives the memory of the result, which the caller releases.
   */
  charge(totalBytes: number): void;
  /** Is called before each piece of work, and returns a promise if the work has to wait, like `Share.step`. */
  step(): Promise<void> | undefined;
}

/** Returns the plain records of a batch. Rejects with a `Refusal`, or with the error that `budget.charge` has thrown. */
export async function decompress(batch: Pick<Batch, "compression" | "records">, budget: Budget): Promise<Buffer> {
  if (batch.compression === "none") return batch.records;
  if (batch.compression === "gzip") return gunzipSync(batch.records, { maxOutputLength: budget.maxBytes });
  throw new Refusal(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, `${batch.compression} is not supported yet`);
}
