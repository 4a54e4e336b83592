/**
 * Compresses the writes of one stream, and passes them to the stream in their order. The host's `Deflater` compresses
 * large writes in the background. Small writes are compressed at once, and wait only for earlier large writes.
 *
 * The code that writes the stream owns this object. A write that has to wait returns a promise, so a caller that awaits
 * its writes has only one of them waiting here.
 */
import { isThenable } from "@meshwork/base";
import type { Channel } from "./channel.js";
import { type Deflater, type FrameCounts, FrameEncoder } from "./frames.js";

type Sink = Pick<Channel, "write" | "end" | "destroy">;

export class FrameWriter {
  readonly #channel: Sink;
  readonly #encoder: FrameEncoder;
  readonly #deflater: Deflater | undefined;
  /** Settles when all writes have reached the channel. Undefined if no write is waiting. */
  #written: Promise<unknown> | undefined;

  constructor(channel: Sink, counts: FrameCounts, deflater: Deflater | undefined) {
    this.#channel = channel;
    this.#encoder = new FrameEncoder(counts);
    this.#deflater = deflater;
  }

  /** Like `Channel.write`. The caller must not change the bytes until the returned promise has settled. */
  write(bytes: Uint8Array): Promise<void> | undefined {
    const frames = this.#deflater?.accepts(bytes.length)
      ? this.#encoder.encodeWith(this.#deflater, bytes)
      : this.#encoder.encode(bytes);
    if (this.#written === undefined && !isThenable(frames)) return this.#channel.write(frames as Buffer);
    // The channel's promise is wrapped in an object, because the next write need not wait for a slow receiver.
    const written = Promise.all([frames, this.#written]).then(([ready]) => {
      if (this.#written === written) this.#written = undefined;
      return { isFull: this.#channel.write(ready) };
    });
    this.#written = written;
    // The receiver cannot decode anything that follows a missing frame.
    written.catch(() => this.#channel.destroy());
    return written.then(({ isFull }) => isFull);
  }

  /** Ends the stream after the writes that are waiting. */
  end(): void {
    if (this.#written === undefined) this.#channel.end();
    else this.#written.then(() => this.#channel.end()).catch(() => {});
  }
}
