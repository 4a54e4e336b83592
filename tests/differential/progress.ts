/**
 * Lets a test script wait for a condition, such as the arrival of a packet on one of the script's connections. The
 * condition is checked again after every packet and every error, so the script never polls.
 */

/**
 * The timeout of one step of a test script. It is reached only if an expected packet does not arrive. It is shorter
 * than the tests' usual timeout, HANG_LIMIT_MS, because every failing script waits this long.
 */
const STEP_LIMIT_MS = 30_000;

export class Progress {
  readonly #waiting = new Set<() => void>();
  #fault: Error | undefined;

  notify(): void {
    for (const check of this.#waiting) check();
  }

  /** Makes all waits fail, now and later. */
  fail(why: string): void {
    this.#fault ??= new Error(why);
    this.notify();
  }

  /** Resolves with false if the condition does not hold in time. */
  reaches(condition: () => boolean): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const end = (isReached: boolean) => {
        clearTimeout(timer);
        this.#waiting.delete(check);
        if (this.#fault === undefined) resolve(isReached);
        else reject(this.#fault);
      };
      const check = () => {
        if (this.#fault !== undefined || condition()) end(true);
      };
      const timer = setTimeout(end, STEP_LIMIT_MS, false);
      this.#waiting.add(check);
      check();
    });
  }

  async until(what: string, condition: () => boolean): Promise<void> {
    if (!(await this.reaches(condition))) throw new Error(`${what}: not within ${STEP_LIMIT_MS} ms`);
  }
}
