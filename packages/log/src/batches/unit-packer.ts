/**
 * Packs events that must be stored as one unit. A log writes the unit with one write, so no other events come between
 * them. A caller that finds a fault in a later event can still discard the earlier ones.
 *
 * A packer holds one unit at a time, whose size the caller limits. It reuses its buffers for later units.
 */
import { HEAD_BYTES, LENGTH_BYTES } from "./batch.js";
import { EventPacker, FEW_EVENTS, type KeyName, type PackedEvents } from "./event-packer.js";

/**
 * The log signs all batches of a unit without a pause. After this many batches, the packer therefore ignores keys, and
 * begins a new batch only when the last one is full. A megabyte of events of 200 bytes needs at most 420 batches.
 */
const MAX_KEYED_BATCHES = 512;

export class UnitPacker {
  #parts: PackedEvents[] = [];
  readonly #packer = new EventPacker((events) => this.#parts.push(events));
  /** The draft of the current event, if that event is too large to share a batch. */
  #large: Buffer | undefined;
  #batchCount = 0;

  /**
   * Makes room for an encoded event of up to `length` bytes, which must not exceed `MAX_EVENT_BYTES`. The caller writes
   * the event at the offset `eventAt` of the result, and then calls `added`.
   */
  bufferFor(length: number, key: KeyName): Buffer {
    const shared = this.#packer.bufferFor(length, this.#batchCount < MAX_KEYED_BATCHES ? key : undefined);
    if (shared !== undefined) return shared;
    this.#packer.flush();
    this.#large = Buffer.allocUnsafeSlow(HEAD_BYTES + LENGTH_BYTES + length);
    return this.#large;
  }

  get eventAt(): number {
    return this.#large === undefined ? this.#packer.eventAt : HEAD_BYTES + LENGTH_BYTES;
  }

  /** Whether the current event may become the first event of a batch, if the whole unit has `count` events. */
  mayBeginBatch(count: number): boolean {
    return count < FEW_EVENTS || this.#large !== undefined || this.#packer.beginsDraft;
  }

  added(length: number): void {
    if (this.#large !== undefined || this.#packer.beginsDraft) this.#batchCount++;
    if (this.#large === undefined) return void this.#packer.added(length);
    const bytes = this.#large.subarray(0, this.#large.writeUInt32BE(length, HEAD_BYTES) + length);
    this.#large = undefined;
    this.#parts.push({ drafts: [{ bytes, count: 1 }], count: 1, byteCount: bytes.length, release: () => {} });
  }

  /** Ends the unit. The caller appends the result, or discards it by calling its `release`. */
  take(): PackedEvents {
    this.#packer.flush();
    const parts = this.#parts;
    this.#parts = [];
    this.#batchCount = 0;
    if (parts.length === 1) return parts[0]!;
    return {
      drafts: parts.flatMap(({ drafts }) => drafts),
      count: parts.reduce((sum, { count }) => sum + count, 0),
      byteCount: parts.reduce((sum, { byteCount }) => sum + byteCount, 0),
      release: () => {
        for (const part of parts) part.release();
      },
    };
  }
}
