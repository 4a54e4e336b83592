/**
 * Tracks the readable streams (sources) that a program pipes into a byte stream. A source often outlives the handler
 * that piped it, so the byte stream must stay open until the source ends. This class also detects when a source fails,
 * because the `pipe` method of Node.js would then leave the byte stream open for ever.
 *
 * `ByteStream` owns this object. A source is removed when it ends, fails or is unpiped.
 */
import type { Duplex, Readable } from "node:stream";

export interface SourceEvents {
  /** Called when a piped source has closed before the end of its data, and no other source feeds the byte stream. */
  readonly onFailed: (error: Error) => void;
  /**
   * Whether to catch the errors of the streams that are piped into the byte stream. If false, an error without a
   * listener ends the process.
   */
  readonly catchesErrors: boolean;
}

export class Sources {
  readonly #stream: Duplex;
  readonly #events: SourceEvents;
  /** The open sources, each with the function that removes its listeners. */
  readonly #open = new Map<Readable, () => void>();
  /** Wakes a waiting call of `done`, which then checks the sources again. */
  #onChange = () => {};

  constructor(stream: Duplex, events: SourceEvents) {
    this.#stream = stream;
    this.#events = events;
    stream.on("pipe", (source: Readable) => this.#add(source));
    stream.on("unpipe", (source: Readable) => this.#remove(source));
  }

  get isFeeding(): boolean {
    // `#open` holds the sources that were announced by a `pipe` event. If the source is a generator, Node.js's
    // `pipeline` emits no such event. However, `pipeline` adds a `drain` listener named `resume`, which stays until the
    // generator ends. So look for that listener too. Other `drain` listeners do not count, because many programs never
    // remove them.
    return this.#open.size > 0 || this.#stream.listeners("drain").some(({ name }) => name === "resume");
  }

  /** Resolves when nothing is being piped into the byte stream any more. */
  async done(): Promise<void> {
    while (this.isFeeding && !this.#stream.writableEnded && !this.#stream.destroyed)
      await new Promise<void>((resolve) => (this.#onChange = resolve));
  }

  /**
   * Makes a waiting call of `done` check again whether any source still feeds the stream. The check runs in the next
   * turn of the event loop, because the program may pipe another source in this turn.
   */
  changed(): void {
    setImmediate(() => this.#onChange());
  }

  #add(source: Readable): void {
    this.#open.get(source)?.();
    const onClose = () => setImmediate(() => this.#closed(source));
    const onError = () => {};
    source.once("close", onClose);
    if (this.#events.catchesErrors) source.on("error", onError);
    this.#open.set(source, () => source.off("close", onClose).off("error", onError));
    if (source.closed) onClose();
  }

  #closed(source: Readable): void {
    if (!this.#open.has(source)) return;
    this.#remove(source);
    const isOver = this.isFeeding || this.#stream.writableEnded || this.#stream.destroyed;
    if (source.readableEnded === false && !isOver)
      this.#events.onFailed(source.errored ?? new Error("the source of the stream ended too early"));
  }

  #remove(source: Readable): void {
    this.#open.get(source)?.();
    this.#open.delete(source);
    this.changed();
  }
}
