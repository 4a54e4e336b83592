/**
 * Keeps the pages that the ledgers of a port have used last. `Ledgers` owns the cache. It drops the page that was used
 * longest ago when it exceeds `MAX_BYTES`.
 */

/** This holds the upper steps of the binary searches in a hundred ledgers, or the pages of four million keyed events. */
const MAX_BYTES = 4 * 1024 * 1024;

export class PageCache {
  bytes = 0;
  readonly #pages = new Map<string, Buffer>();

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

  #delete(key: string): void {
    this.bytes -= this.#pages.get(key)?.length ?? 0;
    this.#pages.delete(key);
  }

  clear(): void {
    this.#pages.clear();
    this.bytes = 0;
  }
}
