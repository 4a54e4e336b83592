/**
 * Simulates one direction of a QUIC stream in memory. It delivers bytes in order, limits the bytes in flight, and
 * supports `finish`, `reset` and `stop`. One end reaches the other by passing a callback to a `Carry` function. That
 * function runs the callback after the network's delay, or drops it if an endpoint was killed.
 */
import { Deferred } from "../clock.js";
import { LinkError, type LinkRecvStream, type LinkSendStream } from "../link/link.js";
import { ArrivedBytes, checkStreamCode } from "../link/link-rules.js";

/** Runs `action` at the other end, in order and after the network's delay. */
export type Carry = (action: () => void) => void;

export class MemoryPipe {
  readonly send: LinkSendStream;
  readonly recv: LinkRecvStream;
  readonly #windowBytes: number;
  readonly #toReader: Carry;
  readonly #toWriter: Carry;
  readonly #onShown: () => void;
  // State at the writer's end.
  #inFlightBytes = 0;
  #writing: Deferred | undefined;
  #writeEnd: LinkError | undefined;
  // State at the reader's end.
  readonly arrived: ArrivedBytes;
  #shown = false;

  /**
   * `onShown` runs once, when the first byte or the end of the stream reaches the reader. `onDone` runs once, when
   * nothing more can arrive.
   */
  constructor(windowBytes: number, toReader: Carry, toWriter: Carry, onShown: () => void, onDone: () => void) {
    this.#windowBytes = windowBytes;
    this.#toReader = toReader;
    this.#toWriter = toWriter;
    this.#onShown = onShown;
    this.arrived = new ArrivedBytes(
      (bytes) => toWriter(() => this.#onTaken(bytes)),
      () => toWriter(onDone),
    );
    this.send = {
      write: (bytes) => this.#write(bytes),
      finish: () => this.#finish(),
      reset: (code) => this.#reset(code),
    };
    this.recv = { read: (maxBytes) => this.arrived.read(maxBytes), stop: (code) => this.#stop(code) };
  }

  async #write(bytes: Uint8Array): Promise<void> {
    if (this.#writeEnd !== undefined) throw this.#writeEnd;
    if (this.#writing !== undefined) throw new LinkError("invalid-argument", "overlapping writes on one stream");
    if (!(bytes instanceof Uint8Array)) throw new LinkError("invalid-argument", "not a Uint8Array");
    let start = 0;
    while (start < bytes.length) {
      const room = this.#windowBytes - this.#inFlightBytes;
      if (room <= 0) {
        this.#writing = new Deferred();
        await this.#writing.promise;
        continue;
      }
      const chunk = bytes.slice(start, start + room);
      start += chunk.length;
      this.#inFlightBytes += chunk.length;
      this.#toReader(() => {
        this.#show();
        this.arrived.push(chunk);
      });
    }
  }

  #onTaken(bytes: number): void {
    this.#inFlightBytes -= bytes;
    const writing = this.#writing;
    this.#writing = undefined;
    writing?.resolve();
  }

  async #finish(): Promise<void> {
    if (this.#writeEnd !== undefined) return;
    if (this.#writing !== undefined) throw new LinkError("invalid-argument", "cannot finish during a write");
    this.#writeEnd = new LinkError("closed", "the stream is finished");
    this.#toReader(() => {
      this.#show();
      this.arrived.end(null);
    });
  }

  async #reset(code: number): Promise<void> {
    checkStreamCode(code);
    if (this.#writeEnd !== undefined) return;
    this.failWriter(new LinkError("closed", "the stream is reset"));
    this.#toReader(() => {
      this.#show();
      this.arrived.drop();
      this.arrived.end(new LinkError("reset", "the peer reset the stream", { streamCode: code }));
    });
  }

  /**
   * Fails the pending write and all later writes. Called when the stream no longer takes writes, for example after a
   * reset, or when the writer's side of the connection has closed.
   */
  failWriter(error: LinkError): void {
    this.#writeEnd ??= error;
    const writing = this.#writing;
    this.#writing = undefined;
    writing?.reject(this.#writeEnd);
  }

  #show(): void {
    if (this.#shown) return;
    this.#shown = true;
    this.#onShown();
  }

  #stop(code: number): void {
    checkStreamCode(code);
    this.arrived.drop();
    if (this.arrived.hasEnded) return;
    this.arrived.end(new LinkError("closed", "reading was stopped"));
    this.#toWriter(() => this.failWriter(new LinkError("stopped", "the peer stopped reading", { streamCode: code })));
  }
}
