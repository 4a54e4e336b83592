/**
 * Iterates over the elements of batches, one by one or a batch at a time. An async generator could do the same, but it
 * creates several promises for each element. Those promises would take half the time of reading a long history.
 */

interface BatchHooks<T> {
  /** Called when a `for await` loop over the iterator begins. */
  readonly onBegin?: () => void;
  /** Called before the consumer gets an element. If the hook returns false, the element is skipped. */
  readonly onNext?: (element: T) => boolean;
  /**
   * Called when the consumer has processed the elements that it got, that is, when it asks for more or stops iterating.
   */
  readonly onDone?: () => void;
  /**
   * Called when the consumer stops iterating early. The hook must cancel any pending wait for the next batch, because
   * calling `return` on the source generator does not interrupt that wait.
   */
  readonly onReturn?: () => void;
}

export class BatchIterator<T> implements AsyncIterableIterator<T> {
  #source: AsyncGenerator<readonly T[]>;
  readonly #hooks: BatchHooks<T>;
  #batch: readonly T[] = [];
  #next = 0;
  /** Counts the elements of the current batch that the consumer has processed. */
  #taken = 0;
  #loading: Promise<unknown> | undefined;

  constructor(source: AsyncGenerator<readonly T[]>, hooks: BatchHooks<T> = {}) {
    this.#source = source;
    this.#hooks = hooks;
  }

  /** Passes the batches through a further stage before the hooks see them. Call this before the first `next`. */
  through(stage: (source: AsyncGenerator<readonly T[]>) => AsyncGenerator<readonly T[]>): this {
    this.#source = stage(this.#source);
    return this;
  }

  [Symbol.asyncIterator](): this {
    this.#hooks.onBegin?.();
    return this;
  }

  /**
   * Counts the elements of the current batch that the caller has not processed. An element counts as processed once the
   * caller asks for the next element.
   */
  get untaken(): number {
    return this.#batch.length - this.#taken;
  }

  next(): Promise<IteratorResult<T>> {
    return this.#take(() => {
      while (this.#next < this.#batch.length) {
        const element = this.#batch[this.#next++]!;
        if (this.#hooks.onNext?.(element) !== false) return element;
      }
      return undefined;
    });
  }

  /**
   * Returns an iterator over arrays. Each array holds the elements of one batch that the consumer has not received yet,
   * and is never empty.
   */
  batches(): AsyncIterableIterator<readonly T[]> {
    const takeAll = (): readonly T[] | undefined => {
      const { onNext } = this.#hooks;
      const rest = this.#next === 0 ? this.#batch : this.#batch.slice(this.#next);
      this.#next = this.#batch.length;
      const wanted = onNext === undefined ? rest : filtered(rest, onNext);
      return wanted.length === 0 ? undefined : wanted;
    };
    const batches: AsyncIterableIterator<readonly T[]> = {
      [Symbol.asyncIterator]: () => {
        this.#hooks.onBegin?.();
        return batches;
      },
      next: () => this.#take(takeAll),
      return: () => this.return(),
    };
    return batches;
  }

  /**
   * Resolves with the result of `take`. If `take` returns undefined, the current batch is used up, and the next batch
   * is loaded.
   */
  #take<R>(take: () => R | undefined): Promise<IteratorResult<R>> {
    this.#taken = this.#next;
    // If a batch is still being loaded, wait for it. This happens if a program calls `next` again before the previous
    // call has resolved.
    const again = () => this.#take(take);
    if (this.#loading !== undefined) return this.#loading.then(again, again);
    this.#hooks.onDone?.();
    const value = take();
    if (value !== undefined) return Promise.resolve({ done: false, value });
    const loading = this.#load(take);
    this.#loading = loading;
    return loading;
  }

  /**
   * Loads batches until one has an element. A reader that filters by key can get empty batches for months. Recursion
   * instead of this loop would leave one pending promise for each empty batch.
   */
  async #load<R>(take: () => R | undefined): Promise<IteratorResult<R>> {
    try {
      for (;;) {
        const next = await this.#source.next();
        this.#batch = next.done === true ? [] : next.value;
        this.#next = 0;
        this.#taken = 0;
        if (next.done === true) return { done: true, value: undefined };
        const value = take();
        if (value !== undefined) return { done: false, value };
        this.#taken = this.#next;
      }
    } finally {
      this.#loading = undefined;
    }
  }

  async return(): Promise<IteratorReturnResult<undefined>> {
    // Skip the rest of the batch. The skipped elements still count as unprocessed (see `untaken`).
    this.#next = this.#batch.length;
    this.#hooks.onDone?.();
    this.#hooks.onReturn?.();
    await this.#source.return(undefined);
    return { done: true, value: undefined };
  }
}

/** Like `filter`, but it copies the elements only if some of them are not wanted. */
function filtered<T>(elements: readonly T[], isWanted: (element: T) => boolean): readonly T[] {
  const first = elements.findIndex((element) => !isWanted(element));
  return first < 0 ? elements : [...elements.slice(0, first), ...elements.slice(first + 1).filter(isWanted)];
}
