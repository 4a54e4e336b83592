/**
 * Warns the operator when publishing devices are blocked because no other hub confirms their messages
 * (`--mqtt-copies`). It also reports when confirmations resume.
 *
 * `Broker` owns this object and calls `close`.
 */
const PATIENCE_MS = 10_000;

export class CopyWatch {
  readonly #tell: (text: string) => void;
  #waiting = 0;
  #hasProgress = false;
  #hasTold = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(tell: (text: string) => void) {
    this.#tell = tell;
  }

  /** Call this when this hub has stored a message and begins to wait for other hubs to confirm it. */
  begin(): void {
    this.#waiting++;
    this.#timer ??= setInterval(() => this.#look(), PATIENCE_MS).unref();
  }

  /** Call this when other hubs have confirmed a message, or when the wait for them is abandoned. */
  end(isCopied: boolean): void {
    this.#waiting--;
    if (!isCopied) return;
    this.#hasProgress = true;
    if (this.#hasTold) this.#tell("other hubs confirm messages again");
    this.#hasTold = false;
  }

  #look(): void {
    if (this.#waiting === 0) this.close();
    else if (!this.#hasProgress && !this.#hasTold) {
      this.#hasTold = true;
      const messages = this.#waiting === 1 ? "1 message waits" : `${this.#waiting} messages wait`;
      this.#tell(`${messages} for a copy, so devices get no answer: no other hub confirms messages (--mqtt-copies)`);
    }
    this.#hasProgress = false;
  }

  close(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }
}
