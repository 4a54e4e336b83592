/**
 * Decompresses received frames in small steps. A frame can grow a thousandfold, so decompressing a whole chunk at once
 * could fill the memory and block the process.
 *
 * The code that reads the stream owns this object. The object holds only the output of one step and the buffers of its
 * `FrameDecoder`.
 */

import type { Share } from "@meshwork/base";
import type { Clock } from "@meshwork/log";
import { FRAME_BYTES, type FrameCounts, FrameDecoder } from "./frames.js";

/** One step of decompression ends as soon as its output reaches this many bytes, or `PORTION_FRAMES` frames. */
const PORTION_BYTES = 4 * FRAME_BYTES;
const PORTION_FRAMES = 64;
/**
 * A slow connection may fail before a whole frame has arrived. So a frame that takes longer than this is passed on in
 * parts, at this interval. Each part expands the frame again from its start.
 */
const SLOW_FRAME_MS = 1_000;

export interface ExpansionOptions {
  readonly counts: FrameCounts;
  readonly clock: Clock;
  /**
   * The share to which the decompression time is charged. Without a share, the code yields to the event loop after
   * every step of decompression.
   */
  readonly share?: Share | undefined;
  /** Called with the number of received bytes that wait in memory to be decompressed. */
  readonly onHeld?: (bytes: number) => void;
}

type Take = (plain: Buffer) => Promise<void> | undefined;

export class Expansion {
  readonly decoder: FrameDecoder;
  readonly #options: ExpansionOptions;
  readonly #take: Take;
  /** Since when the bytes of an incomplete frame have been waiting. */
  #waitingSinceMs: number | undefined;

  constructor(options: ExpansionOptions, take: Take) {
    this.decoder = new FrameDecoder(options.counts);
    this.#options = options;
    this.#take = take;
  }

  /**
   * Decodes all complete frames of the chunk, and passes their content to the constructor's callback `take`. Resolves
   * when the callback has consumed them. Do not push the next chunk before then.
   */
  async push(chunk: Uint8Array): Promise<void> {
    const { decoder } = this;
    const { clock, share, onHeld } = this.#options;
    onHeld?.(decoder.unfinishedBytes + chunk.length);
    decoder.push(chunk);
    while (!decoder.isDrained) {
      const turn = share?.step();
      if (turn !== undefined) await turn;
      share?.checkOpen();
      await this.#takePortion();
      if (share === undefined && !decoder.isDrained) await new Promise<void>((resolve) => clock.after(0, resolve));
    }
    onHeld?.(decoder.unfinishedBytes);
  }

  #isFrameSlow(): boolean {
    if (this.decoder.unfinishedBytes === 0) return false;
    const nowMs = this.#options.clock.nowMs();
    this.#waitingSinceMs ??= nowMs;
    if (nowMs - this.#waitingSinceMs < SLOW_FRAME_MS) return false;
    this.#waitingSinceMs = nowMs;
    return true;
  }

  #takePortion(): Promise<void> | undefined {
    const parts: Uint8Array[] = [];
    let bytes = 0;
    while (bytes < PORTION_BYTES && parts.length < PORTION_FRAMES) {
      const plain = this.decoder.next();
      if (plain === undefined) break;
      this.#waitingSinceMs = undefined;
      parts.push(plain);
      bytes += plain.length;
    }
    if (this.#isFrameSlow()) {
      parts.push(this.decoder.early());
      bytes += parts.at(-1)!.length;
    }
    // Copy the output even if it has only one part. That part can be a view of a much larger buffer, which would stay
    // in memory without counting towards any limit.
    return bytes > 0 ? this.#take(Buffer.concat(parts, bytes)) : undefined;
  }
}
