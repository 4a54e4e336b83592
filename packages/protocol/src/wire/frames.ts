/**
 * A frame on a stream consists of its length as u32 big-endian, followed by the payload. iroh-gossip and all our own
 * streams use this format.
 *
 * The decoder works incrementally, in time linear in the bytes received. A frame that lies within one chunk is returned
 * as a view of that chunk. A frame that spans chunks is collected in a buffer that doubles as needed. The buffer is
 * never larger than the frame, and at most about twice as large as the bytes received so far. A peer therefore cannot
 * tie up memory merely by announcing a long frame.
 *
 * The code that reads a stream owns one decoder, until the stream ends.
 */
import { DecodeError } from "@meshwork/base";

const HEADER_BYTES = 4;
const FIRST_BUFFER_BYTES = 1024;
/**
 * With `FrameDecoder.inPieces`, only frames of at least this size are returned in pieces. The control frames of byte
 * streams are shorter, so they are always returned whole.
 */
const PIECES_FROM_BYTES = 4096;

/** The peer announced a frame above the limit. Nothing further can be read from this stream. */
export class FrameTooLargeError extends DecodeError {
  readonly frameBytes: number;
  readonly maxFrameBytes: number;
  constructor(frameBytes: number, maxFrameBytes: number) {
    super(`frame of ${frameBytes} bytes above the limit of ${maxFrameBytes}`);
    this.name = "FrameTooLargeError";
    this.frameBytes = frameBytes;
    this.maxFrameBytes = maxFrameBytes;
  }
}

/** Encodes one frame. Throws RangeError if the length does not fit into 32 bits. */
export function encodeFrame(payload: Uint8Array): Uint8Array {
  if (payload.length > 0xffff_ffff) throw new RangeError("payload above 2^32 - 1 bytes");
  const frame = new Uint8Array(HEADER_BYTES + payload.length);
  new DataView(frame.buffer).setUint32(0, payload.length);
  frame.set(payload, HEADER_BYTES);
  return frame;
}

export class FrameDecoder {
  readonly maxFrameBytes: number;
  /**
   * If true, long frames are returned in the pieces in which they arrive. Use this for streams on which only the order
   * of the bytes matters.
   */
  inPieces = false;
  /** The number of frames that have arrived completely. */
  completed = 0;
  readonly #header = new DataView(new ArrayBuffer(HEADER_BYTES));
  #headerFilled = 0;
  /** The announced length of the current frame, or -1 until the header is complete. */
  #frameBytes = -1;
  #body: Uint8Array | undefined;
  #bodyFilled = 0;
  #failure: FrameTooLargeError | undefined;

  constructor(maxFrameBytes: number) {
    this.maxFrameBytes = maxFrameBytes;
  }

  /** Memory allocated for the incomplete frame. */
  get bufferedBytes(): number {
    return this.#headerFilled + (this.#body?.length ?? 0);
  }

  /**
   * Consumes the next chunk and returns the frames that it completes. The frames may be views of `chunk`, so the caller
   * must not overwrite the chunk. Throws `FrameTooLargeError` if an announced length exceeds the limit. If the chunk
   * completes valid frames before the oversized frame, this call returns them and the next call throws.
   */
  push(chunk: Uint8Array): Uint8Array[] {
    if (this.#failure !== undefined) throw this.#failure;
    const frames: Uint8Array[] = [];
    let at = 0;
    for (;;) {
      if (this.#frameBytes < 0) {
        while (this.#headerFilled < HEADER_BYTES && at < chunk.length) {
          this.#header.setUint8(this.#headerFilled++, chunk[at++]!);
        }
        if (this.#headerFilled < HEADER_BYTES) return frames;
        const announced = this.#header.getUint32(0);
        if (announced > this.maxFrameBytes) {
          this.#failure = new FrameTooLargeError(announced, this.maxFrameBytes);
          if (frames.length === 0) throw this.#failure;
          return frames;
        }
        this.#frameBytes = announced;
      }
      const available = chunk.length - at;
      if (this.#body === undefined && available >= this.#frameBytes) {
        frames.push(chunk.subarray(at, at + this.#frameBytes));
        at += this.#frameBytes;
        this.#reset();
        continue;
      }
      if (available === 0) return frames;
      const taken = Math.min(available, this.#frameBytes - this.#bodyFilled);
      if (this.inPieces && this.#body === undefined && this.#frameBytes >= PIECES_FROM_BYTES) {
        frames.push(chunk.subarray(at, at + taken));
        at += taken;
        this.#frameBytes -= taken;
        continue;
      }
      const body = this.#reserve(this.#bodyFilled + taken);
      body.set(chunk.subarray(at, at + taken), this.#bodyFilled);
      this.#bodyFilled += taken;
      at += taken;
      if (this.#bodyFilled === this.#frameBytes) {
        frames.push(body);
        this.#reset();
      }
    }
  }

  /**
   * Call this at the end of the stream. Returns `truncated` if the stream ended inside a frame. Throws the pending
   * `FrameTooLargeError`, if any.
   */
  end(): "clean" | "truncated" {
    if (this.#failure !== undefined) throw this.#failure;
    return this.#headerFilled === 0 && this.#frameBytes < 0 ? "clean" : "truncated";
  }

  #reset(): void {
    this.completed += 1;
    this.#headerFilled = 0;
    this.#frameBytes = -1;
    this.#body = undefined;
    this.#bodyFilled = 0;
  }

  /**
   * Grows the buffer of an incomplete frame. The buffer never exceeds the announced length, so that a complete frame
   * fills it exactly.
   */
  #reserve(neededBytes: number): Uint8Array {
    const held = this.#body;
    if (held !== undefined && held.length >= neededBytes) return held;
    const grown = new Uint8Array(Math.min(this.#frameBytes, Math.max(FIRST_BUFFER_BYTES, neededBytes * 2)));
    if (held !== undefined) grown.set(held.subarray(0, this.#bodyFilled));
    this.#body = grown;
    return grown;
  }
}
