/**
 * Measures the free space on the disk that holds the node's data directory. `read` returns cached figures, because a
 * network disk may answer slowly. It refreshes them in the background once they are 30 s old. A disk that takes
 * no data is also measured while nobody reads, so that the first reader after a repair gets no false alarm.
 *
 * Writes can fail despite free space, for example because of a quota or a broken disk. After a failed write, the free
 * space is therefore reported as 0 until a test write succeeds. `NodeStatsSource` owns this object, and calls `stop`.
 */
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { NodeFolder } from "@meshwork/log";
import type { DiskFigures } from "../api/types.js";
import { hasReadOnlyDisk } from "./read-only-disk.js";

const LOOK_MS = 30_000;
const FULL_LOOK_MS = 5_000;
const TRIAL_MS = 2_000;
const TRIAL_BYTES = 64 * 1024;

export class DiskWatch {
  readonly #directory: string;
  #figures: DiskFigures | undefined;
  #lookedAtMs = Number.NEGATIVE_INFINITY;
  #triedAtMs = Number.NEGATIVE_INFINITY;
  #hasFailed = false;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(directory: string) {
    this.#directory = directory;
    this.read();
  }

  /** Records that a write to the disk has failed. */
  failed(): void {
    this.#hasFailed = true;
    this.#watchWhileFull();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  #watchWhileFull(): void {
    if (this.#isStopped || !(this.#hasFailed || this.#figures?.freeBytes === 0)) return;
    this.#timer ??= setTimeout(async () => {
      await (this.#hasFailed ? this.#try() : this.look());
      this.#timer = undefined;
      this.#watchWhileFull();
    }, FULL_LOOK_MS).unref();
  }

  read(): DiskFigures | undefined {
    const nowMs = performance.now();
    if (nowMs - this.#lookedAtMs >= LOOK_MS) void this.look();
    if (!this.#hasFailed) return this.#figures;
    if (nowMs - this.#triedAtMs >= TRIAL_MS) {
      this.#triedAtMs = nowMs;
      void this.#try();
    }
    return this.#figures && { ...this.#figures, freeBytes: 0 };
  }

  /** Measures the disk now, and caches the figures for `read`. */
  async look(): Promise<DiskFigures | undefined> {
    this.#lookedAtMs = performance.now();
    const space = await new NodeFolder(this.#directory).space();
    const isReadOnly = await hasReadOnlyDisk(this.#directory);
    const figures = space && { freeBytes: space.freeBytes, sizeBytes: space.sizeBytes };
    this.#figures = figures && isReadOnly ? { ...figures, freeBytes: 0, isReadOnly } : figures;
    this.#watchWhileFull();
    return this.#figures;
  }

  async #try(): Promise<void> {
    const path = join(this.#directory, `trial-${process.pid}`);
    try {
      await writeFile(path, Buffer.alloc(TRIAL_BYTES), { mode: 0o600 });
      // The cached figures may be from before the disk filled up.
      await this.look();
      this.#hasFailed = false;
    } catch {
      // The test write has failed, so the free space is still reported as 0. A later call of `read` repeats the test.
    }
    await rm(path, { force: true }).catch(() => {});
  }
}
