/** Runs tasks one after the other. A task that fails does not hold up the later ones. */
export class Turns {
  /** Resolves when the tasks so far have ended. */
  idle: Promise<unknown> = Promise.resolve();
  readonly #waiting = new Map<() => Promise<void>, Promise<void>>();

  run<T>(task: () => Promise<T>): Promise<T> {
    const done = this.idle.then(task);
    this.idle = done.catch(() => {});
    return done;
  }

  /** Like `run`, but if the same task is still waiting for its turn, both callers share that turn. */
  share(task: () => Promise<void>): Promise<void> {
    let done = this.#waiting.get(task);
    done ??= this.run(() => {
      this.#waiting.delete(task);
      return task();
    });
    this.#waiting.set(task, done);
    return done;
  }
}
