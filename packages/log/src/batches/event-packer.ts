/**
 * Packs many events into one buffer in the format of a batch, so that no object has to be kept for each event.
 *
 * Each call of `appendAll` has its own packer, which holds at most `PACKED_BYTES`.
 */
import { LENGTH_BYTES, type PackedEvents } from "./batch.js";

export const PACKED_BYTES = 128 * 1024;
/** One UTF-16 code unit of a string takes at most this many bytes in UTF-8. */
const CHARACTER_BYTES = 3;

export class EventPacker {
  #bytes = Buffer.allocUnsafeSlow(PACKED_BYTES);
  #length = 0;
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /**
   * Adds an event and returns a view of its packed bytes. After `remove`, the next event overwrites these bytes.
   * Returns undefined if there is no room; call `take` and then add the event again.
   */
  add(event: string | Uint8Array): Uint8Array | undefined {
    const from = this.#length + LENGTH_BYTES;
    const isString = typeof event === "string";
    if (from + event.length * (isString ? CHARACTER_BYTES : 1) > this.#bytes.length) return undefined;
    const length = isString ? this.#bytes.write(event, from) : event.length;
    if (!isString) this.#bytes.set(event, from);
    this.#bytes.writeUInt32BE(length, this.#length);
    this.#length = from + length;
    this.#count++;
    return this.#bytes.subarray(from, this.#length);
  }

  /** Removes the event that was added last. `event` is the view that `add` returned for it. */
  remove(event: Uint8Array): void {
    this.#length -= LENGTH_BYTES + event.length;
    this.#count--;
  }

  take(): PackedEvents {
    const used = this.#bytes.subarray(0, this.#length);
    // If the events fill only a small part of the buffer, as with a slow stream, return a copy. A view would keep the
    // whole buffer in memory.
    const isFew = used.length < PACKED_BYTES / 8;
    const taken = { bytes: isFew ? Buffer.from(used) : used, count: this.#count };
    if (!isFew) this.#bytes = Buffer.allocUnsafeSlow(PACKED_BYTES);
    this.#length = 0;
    this.#count = 0;
    return taken;
  }
}

/** Whether an event may be too large even for an empty packer. Such an event must be appended on its own. */
export const isLarge = (event: string | Uint8Array): boolean =>
  event.length * (typeof event === "string" ? CHARACTER_BYTES : 1) + LENGTH_BYTES > PACKED_BYTES;
