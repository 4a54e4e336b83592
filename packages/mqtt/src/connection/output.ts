/**
 * Buffers the bytes that are sent to a client.
 *
 * Each `Connection` owns one `Output`. The buffer stays bounded, because messages are sent only while `hasRoom` is
 * true. Responses to the client's packets are queued even without room. So if a client does not read those responses,
 * the hub stops handling the client's packets (see `untilTaken`).
 */

import type { Duplex } from "node:stream";
import type { HostClock } from "@meshwork/events";

const MAX_UNSENT_BYTES = 1024 * 1024;
/** An ended connection is destroyed after this time, even if its client has not read the last bytes. */
const ENDING_MS = 1_000;
/** The approximate memory overhead of each write that is queued in the stream. */
const WRITE_OBJECT_BYTES = 300;

export interface OutputOptions {
  readonly clock: HostClock;
  /**
   * Whether the client's MQTT user is running short of its share of the node's memory. The output buffer is much
   * smaller then.
   */
  readonly isTight: () => boolean;
  /** Called when the number of unsent bytes has changed. */
  readonly onChange: () => void;
  /** Called when `hasRoom` may have become true again. */
  readonly onRoom: () => void;
}

export class Output {
  /** The payloads that were passed to the stream without being copied, and that the stream has not sent yet. */
  readonly uncopied = new Set<Uint8Array>();
  uncopiedBytes = 0;
  readonly #stream: Duplex;
  readonly #options: OutputOptions;
  /** The packets collected for the client in this tick. */
  #unsent: Buffer[] = [];
  #unsentBytes = 0;
  /** The bytes of responses that were queued although the send buffer was full. */
  #answerBytes = 0;
  /** Counts the writes that the stream has not finished. */
  #writes = 0;
  #onTaken = () => {};

  constructor(stream: Duplex, options: OutputOptions) {
    this.#stream = stream;
    this.#options = options;
    stream.on("drain", this.#drained).on("close", this.#drained);
  }

  get hasRoom(): boolean {
    return this.#isOpen && this.#stream.writableLength + this.#unsentBytes < this.#maxBytes;
  }

  /**
   * The size limit of the buffer. It is never below the stream's high-water mark, or the stream would emit no `drain`.
   */
  get #maxBytes(): number {
    return this.#options.isTight() ? this.#stream.writableHighWaterMark : MAX_UNSENT_BYTES;
  }

  /**
   * The memory that this client's unsent data takes in the stream. Payloads that were queued without being copied are
   * not counted, because other clients may share them.
   */
  get copiedBytes(): number {
    const waiting = this.#stream.writableLength;
    return waiting && Math.max(0, waiting - this.uncopiedBytes) + WRITE_OBJECT_BYTES * this.#writes;
  }

  get #isOpen(): boolean {
    return !this.#stream.destroyed && !this.#stream.writableEnded;
  }

  /** Queues bytes. All bytes of one tick are sent in one write, which is faster than many small writes. */
  send(bytes: Buffer, payload?: Uint8Array): void {
    if (!this.#isOpen) return;
    if (!this.hasRoom) this.#answerBytes += bytes.length;
    // biome-ignore lint/style/noRestrictedGlobals: A tick reads no clock, so a simulated run still repeats exactly.
    if (this.#unsent.length === 0) process.nextTick(() => this.#flush());
    this.#unsent.push(bytes);
    this.#unsentBytes += bytes.length;
    if (payload !== undefined) this.#sendUncopied(payload);
  }

  #sendUncopied(shared: Uint8Array): void {
    // Create a separate view of the payload for each write. The set `uncopied` tracks the unsent payloads, and needs
    // one entry for each write, even if the same payload is queued twice.
    const payload = shared.subarray();
    this.#stream.cork();
    this.#flush();
    this.uncopied.add(payload);
    this.uncopiedBytes += payload.length;
    this.#write(payload, () => {
      this.uncopied.delete(payload);
      this.uncopiedBytes -= payload.length;
      this.#written();
    });
    this.#stream.uncork();
  }

  #write(bytes: Uint8Array, done = this.#written): boolean {
    const hasRoom = this.#stream.write(bytes, done);
    this.#writes++;
    this.#options.onChange();
    return hasRoom;
  }

  readonly #written = (): void => {
    this.#writes--;
    this.#options.onChange();
  };

  #flush(): void {
    if (this.#unsent.length === 0) return;
    const wasFull = !this.hasRoom;
    const bytes = this.#unsent.length === 1 ? this.#unsent[0]! : Buffer.concat(this.#unsent, this.#unsentBytes);
    this.#unsent = [];
    this.#unsentBytes = 0;
    // Signal the free space explicitly, because the stream emits no `drain` if the operating system accepts all bytes
    // at once.
    if (this.#isOpen && this.#write(bytes) && wasFull) this.#options.clock.soon(this.#drained);
  }

  readonly #drained = (): void => {
    this.#answerBytes = 0;
    this.#onTaken();
    this.#options.onRoom();
  };

  /**
   * Returns a promise if too many responses are waiting for the client to read them. The promise resolves when the
   * buffer has drained.
   */
  untilTaken(): Promise<void> | undefined {
    if (this.#answerBytes < this.#maxBytes) return undefined;
    return new Promise((resolve) => {
      this.#onTaken = resolve;
    });
  }

  end(): void {
    this.#flush();
    this.#stream.end();
    if (this.#stream.destroyed) return;
    const cancel = this.#options.clock.inBackground(ENDING_MS, () => this.#stream.destroy());
    this.#stream.once("close", cancel);
  }
}
