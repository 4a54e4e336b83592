/** Lets a fixed number of tasks run at a time. Further tasks wait in the order of their arrival. */
export class Semaphore {
  #free: number;
  readonly #waiting: (() => void)[] = [];

  constructor(count: number) {
    this.#free = count;
  }

  /** Whether `lift` has removed the limit. */
  get isLifted(): boolean {
    return !Number.isFinite(this.#free);
  }

  /** Returns a promise if the caller has to wait. Each call needs one call of `release`. */
  acquire(): Promise<void> | undefined {
    if (this.#free <= 0) return new Promise((resolve) => this.#waiting.push(resolve));
    this.#free -= 1;
    return undefined;
  }

  release(): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#free += 1;
    else next();
  }

  /** Removes the limit permanently, and wakes all waiting tasks. */
  lift(): void {
    this.#free = Number.POSITIVE_INFINITY;
    for (const next of this.#waiting.splice(0)) next();
  }
}
