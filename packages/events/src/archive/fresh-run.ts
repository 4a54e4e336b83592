/**
 * Runs an async function on behalf of many callers, one run at a time. Each caller waits for a run that begins after
 * its call, so the result is never stale.
 */
export class FreshRun {
  readonly #work: () => Promise<void>;
  #last: Promise<void> = Promise.resolve();
  #next: Promise<void> | undefined;

  constructor(work: () => Promise<void>) {
    this.#work = work;
  }

  run(): Promise<void> {
    this.#next ??= this.#last.then(() => {
      this.#next = undefined;
      return this.#work();
    });
    this.#last = this.#next.catch(() => {});
    return this.#next;
  }

  /** Resolves when all requested runs have succeeded or failed. */
  idle(): Promise<void> {
    return this.#last;
  }
}
