/**
 * Keeps the pages that the ledgers of a port have used last. `Ledgers` owns the cache. It drops the page that was used
 * longest ago when it exceeds `MAX_BYTES`. It also remembers the last `MAX_FAILURES` reads that keep failing, because
 * these must outlive a ledger that fails to open.
 */
import { setNewest } from "@meshwork/base";
import { PageRuns } from "./page-runs.js";

/** This holds the upper steps of the binary searches in a hundred ledgers, or the pages of four million keyed events. */
const MAX_BYTES = 4 * 1024 * 1024;
/** This holds the decoded runs of 170,000 keyed events, which is more than one Fetch returns. */
const MAX_RUNS_BYTES = 8 * 1024 * 1024;
const MAX_FAILURES = 10_000;

export class PageCache {
  runsBytes = 0;
  readonly #runs = new Map<Buffer, PageRuns>();
  bytes = 0;
  readonly #pages = new Map<string, Buffer>();
  /** The time at which each read has first failed. */
  readonly #failures = new Map<string, number>();

  /** Records that a read has failed, and returns for how long it has been failing. */
  onFailed(read: string, nowMs: number): number {
    const sinceMs = this.#failures.get(read) ?? nowMs;
    setNewest(this.#failures, read, sinceMs, MAX_FAILURES);
    return nowMs - sinceMs;
  }

  onRead(read: string): void {
    this.#failures.delete(read);
  }

  get(key: string): Buffer | undefined {
    const page = this.#pages.get(key);
    if (page !== undefined) this.set(key, page);
    return page;
  }

  set(key: string, page: Buffer): void {
    this.#delete(key);
    this.#pages.set(key, page);
    this.bytes += page.length;
    while (this.bytes > MAX_BYTES) this.#delete(this.#pages.keys().next().value!);
  }

  /** Returns the decoded runs of a page. The pages that were decoded first are dropped first. */
  runsOf(page: Buffer, partitions: number): PageRuns {
    const known = this.#runs.get(page);
    const runs = known ?? new PageRuns(page, partitions);
    this.runsBytes -= known?.bytes ?? 0;
    runs.update();
    this.runsBytes += runs.bytes;
    this.#runs.set(page, runs);
    while (this.runsBytes > MAX_RUNS_BYTES) {
      const [oldest, { bytes }] = this.#runs.entries().next().value!;
      this.#runs.delete(oldest);
      this.runsBytes -= bytes;
    }
    return runs;
  }

  #delete(key: string): void {
    this.bytes -= this.#pages.get(key)?.length ?? 0;
    this.#pages.delete(key);
  }

  clear(): void {
    this.#pages.clear();
    this.#runs.clear();
    this.bytes = this.runsBytes = 0;
  }
}
