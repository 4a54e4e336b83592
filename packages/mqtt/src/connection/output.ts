/**
 * The bytes on their way to a client.
 *
 * Owner: the client's connection. Bounds: messages are sent only while `hasRoom` is true. A client that reads no
 * answers is not heard any more (`untilTaken`).
 */
import type { Duplex } from "node:stream";

const MAX_UNSENT_BYTES = 1024 * 1024;
/** A client that takes nothing holds an ended connection no longer than this. */
const ENDING_MS = 1_000;

export class Output {
  readonly #stream: Duplex;
  readonly #onRoom: () => void;
  /** Holds what this turn has for the client. */
  #unsent: Buffer[] = [];
  #unsentBytes = 0;
  /** Counts the answers that were sent although there was no room. */
  #answerBytes = 0;
  #onTaken = () => {};

  /** `onRoom` is called when `hasRoom` may have become true again. */
  constructor(stream: Duplex, onRoom: () => void) {
    this.#stream = stream;
    this.#onRoom = onRoom;
    stream.on("drain", this.#drained).on("close", this.#drained);
  }

  get hasRoom(): boolean {
    return this.#isOpen && this.#stream.writableLength + this.#unsentBytes < MAX_UNSENT_BYTES;
  }

  get #isOpen(): boolean {
    return !this.#stream.destroyed && !this.#stream.writableEnded;
  }

  /** The bytes of one turn travel together, because one write takes less time than many small ones. */
  send(bytes: Buffer): void {
    if (!this.#isOpen) return;
    if (!this.hasRoom) this.#answerBytes += bytes.length;
    if (this.#unsent.length === 0) process.nextTick(() => this.#flush());
    this.#unsent.push(bytes);
    this.#unsentBytes += bytes.length;
  }

  #flush(): void {
    if (this.#unsent.length === 0) return;
    const wasFull = !this.hasRoom;
    const bytes = this.#unsent.length === 1 ? this.#unsent[0] : Buffer.concat(this.#unsent, this.#unsentBytes);
    this.#unsent = [];
    this.#unsentBytes = 0;
    // If the system takes all bytes at once, the stream emits no `drain`.
    if (this.#isOpen && this.#stream.write(bytes) && wasFull) setImmediate(this.#drained);
  }

  readonly #drained = (): void => {
    this.#answerBytes = 0;
    this.#onTaken();
    this.#onRoom();
  };

  /** Returns a promise if the client has to read its answers before it gets further ones. */
  untilTaken(): Promise<void> | undefined {
    if (this.#answerBytes < MAX_UNSENT_BYTES) return undefined;
    return new Promise((resolve) => {
      this.#onTaken = resolve;
    });
  }

  end(): void {
    this.#flush();
    this.#stream.end();
    setTimeout(() => this.#stream.destroy(), ENDING_MS).unref();
  }
}
