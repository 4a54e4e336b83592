const ignore = (): void => {};

/** Runs tasks one after the other. A task that fails does not hold up the later tasks. */
export class Serial {
  readonly #sharedTask: (() => Promise<void>) | undefined;
  #last: Promise<void> = Promise.resolve();
  /** The run of the shared task that has been requested, and has not begun yet. */
  #waiting: Promise<void> | undefined;

  /** `request` runs `sharedTask`. A typical shared task stores a state that changes faster than the disk can write. */
  constructor(sharedTask?: () => Promise<void>) {
    this.#sharedTask = sharedTask;
  }

  /** Runs the task when all earlier tasks have ended. The caller has to limit how many tasks wait. */
  run<T>(task: () => Promise<T> | T): Promise<T> {
    const done = this.#last.then(task);
    this.#last = done.then(ignore, ignore);
    return done;
  }

  /**
   * Settles like a run of the shared task that begins after this call, so its effect is never stale. All requests that
   * arrive before that run begins share it.
   */
  request(): Promise<void> {
    this.#waiting ??= this.run(() => {
      this.#waiting = undefined;
      return this.#sharedTask?.();
    });
    return this.#waiting;
  }

  /** Resolves when all tasks so far have succeeded or failed. */
  idle(): Promise<void> {
    return this.#last;
  }
}
