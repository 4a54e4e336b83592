/** What a decompression may use, and how it fails. */
import { invalidRecord } from "../batch.js";
import { ErrorCode, Refusal } from "../error-codes.js";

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

/**
 * The most blocks in one batch. Each block costs time even if it is empty. Clients write blocks of at least 32 KiB, so
 * this limit suffices for 256 MiB.
 */
export const MAX_BLOCKS = 8_192;

export const tooLarge = ({ maxBytes }: Budget): Refusal =>
  new Refusal(
    ErrorCode.MESSAGE_TOO_LARGE,
    `a batch has more than ${maxBytes} bytes after decompression; lower the producer's batch.size`,
  );

export const damaged = (compression: string): Refusal =>
  invalidRecord(`the records of a batch cannot be decompressed with ${compression}`);
