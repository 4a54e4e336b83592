/**
 * Tracks whether a client watches the console. A client counts as watching while it has an open stream, and for 10 s
 * after each API request. The console subscribes to the nodes' stats only while a client watches, because the
 * subscriptions cause constant traffic.
 */
const READER_MS = 10_000;

export class Attention {
  readonly #listeners = new Set<(attentive: boolean) => void>();
  #holders = 0;
  #timer: NodeJS.Timeout | undefined;
  on = false;

  constructor(onChange: (attentive: boolean) => void) {
    this.#listeners.add(onChange);
  }

  onChange(listener: (attentive: boolean) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Records an API request. Its client counts as watching the console for the next 10 s. */
  touch(): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#update();
    }, READER_MS);
    this.#timer.unref();
    this.#update();
  }

  /**
   * Records that a client has opened a stream. The client counts as watching the console until the returned function is
   * called.
   */
  hold(): () => void {
    let held = true;
    this.#holders += 1;
    this.#update();
    return () => {
      if (!held) return;
      held = false;
      this.#holders -= 1;
      this.#update();
    };
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#holders = 0;
    this.#update();
  }

  #update(): void {
    const on = this.#holders > 0 || this.#timer !== undefined;
    if (on === this.on) return;
    this.on = on;
    for (const listener of this.#listeners) listener(on);
  }
}
