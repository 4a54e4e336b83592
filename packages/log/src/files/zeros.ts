/**
 * Keeps zeros behind the batches of a busy log, so that small writes replace zeros and do not make the file grow. The
 * file system then need not store a new size with each sync. On ext4, that saves three of four blocks, and one of two
 * flushes (`npm run bench -- card`).
 *
 * 1. A write over zeros holds one batch. If a crash tears the write, no intact batch follows the torn one, so recovery
 *    cannot mistake the write for damage in the middle of the file.
 * 2. Only the newest file has zeros, and only while it is busy. A pause, a new file and a clean stop cut them off.
 * 3. A file with zeros ends at a multiple of `ZEROS_BLOCK_BYTES`. `written-size.ts` finds where its zeros begin.
 * 4. The zeros never make a write fail.
 *
 * `LastFile` owns one instance, which holds one timer while there are zeros.
 */
import type { DiskFile } from "../disk/disk.js";
import type { LogFilesOptions } from "./options.js";

export const ZEROS_BLOCK_BYTES = 4096;
/** With events of 200 bytes, one write in 170 makes the file grow. */
export const MAX_ZEROS_BYTES = 64 * 1024;
/** Each byte is written twice, first as a zero. That saves about 13 kB for each write, so larger writes gain little. */
const SMALL_WRITE_BYTES = 4096;
/**
 * Writing zeros and cutting them off costs about as much as one more write. A run of small writes that ends right after
 * this many writes therefore loses only a few percent.
 */
export const ZEROS_AFTER_WRITES = 32;
/**
 * A run of small writes ends after this pause. ext4 writes its journal 5 s after any write, so writes that are further
 * apart would gain nothing.
 */
export const ZEROS_PAUSE_MS = 5_000;

type Options = Pick<LogFilesOptions, "clock" | "wantsZeros" | "zerosAfterWrites">;

export class Zeros {
  readonly #options: Options;
  readonly #exclusively: (work: () => Promise<void>) => Promise<void>;
  /** The range of the open file that holds zeros. Undefined if the file ends with its batches. */
  #zeros: { readonly file: DiskFile; from: number; readonly to: number } | undefined;
  /** The number of small writes in the current run, and their size. */
  #runWrites = 0;
  #runBytes = 0;
  #wroteAtMs = Number.NEGATIVE_INFINITY;
  #cancelTimer: (() => void) | undefined;

  /** `exclusively` runs work while the log writes nothing. The log calls all methods in that way too. */
  constructor(options: Options, exclusively: (work: () => Promise<void>) => Promise<void>) {
    this.#options = options;
    this.#exclusively = exclusively;
  }

  /** Cuts off the zeros that a crash has left. If the disk is read-only, a later write or `leave` tries again. */
  async cutLeftovers(file: DiskFile, from: number, to: number): Promise<void> {
    if (to > from) this.#zeros = { file, from, to };
    await this.#cut().catch(() => {});
  }

  /** Writes batches at the offset `at`, where the file's batches end. */
  async write(file: DiskFile, batches: readonly Uint8Array[], at: number): Promise<void> {
    const isSmall = batches.length === 1 && batches[0]!.length <= SMALL_WRITE_BYTES;
    const nowMs = this.#options.clock.nowMs();
    if (!isSmall || nowMs - this.#wroteAtMs >= ZEROS_PAUSE_MS) this.#runWrites = this.#runBytes = 0;
    this.#wroteAtMs = nowMs;
    if (batches.length > 1 && this.#zeros !== undefined) await this.#cut();
    const end = at + (batches[0]?.length ?? 0);
    if (isSmall) {
      this.#runWrites++;
      this.#runBytes += end - at;
    }
    const { wantsZeros, zerosAfterWrites } = this.#options;
    if (this.#runWrites > zerosAfterWrites && end > (this.#zeros?.to ?? 0) && wantsZeros())
      return this.#writeWithZeros(file, batches, at, end);
    await file.write(batches, at);
    if (this.#zeros !== undefined) this.#zeros.from = end;
  }

  /** The zeros take as much room as the run has filled, up to the end of a block. A short run thus wastes little. */
  async #writeWithZeros(file: DiskFile, batches: readonly Uint8Array[], at: number, end: number): Promise<void> {
    const wanted = end + Math.min(this.#runBytes + ZEROS_BLOCK_BYTES, MAX_ZEROS_BYTES);
    const zeros = { file, from: at, to: wanted - (wanted % ZEROS_BLOCK_BYTES) };
    this.#zeros = zeros;
    this.#cutAfterPause();
    try {
      await file.write([...batches, Buffer.alloc(zeros.to - end)], at);
      zeros.from = end;
    } catch {
      // The disk may still have room for the batch alone.
      this.#runWrites = this.#runBytes = 0;
      await this.#cut();
      await file.write(batches, at);
    }
  }

  #cutAfterPause(): void {
    const { clock } = this.#options;
    const leftMs = () => this.#wroteAtMs + ZEROS_PAUSE_MS - clock.nowMs();
    const check = async () => {
      if (this.#zeros !== undefined && leftMs() > 0) this.#cutAfterPause();
      else await this.#cut();
    };
    this.#cancelTimer ??= clock.after(Math.ceil(leftMs()), () => {
      this.#cancelTimer = undefined;
      this.#exclusively(check).catch(() => {});
    });
  }

  async #cut(): Promise<void> {
    if (this.#zeros === undefined) return;
    const { file, from, to } = this.#zeros;
    if (from < to) await file.truncate(from);
    this.#forget();
  }

  #forget(): void {
    this.#zeros = undefined;
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  /** Cuts off the zeros. Call this before the file is closed. If the disk fails, the zeros stay. */
  leave(): Promise<void> {
    return this.#cut().catch(() => this.#forget());
  }
}
