/**
 * Writes events straight into the memory of their future batches, so that an event needs no object and no further copy.
 * One buffer holds one draft, or several small drafts if the events have many keys. The log may join those drafts.
 *
 * Each `BulkAppend` and each `UnitPacker` has its own packer, which fills one buffer at a time. All packers share at most
 * `MAX_FREE_BUFFERS` free buffers, which the garbage collector takes when no packer is left.
 */
import {
  type EventLabels,
  encodeInPlace,
  encodeLabelled,
  isLabelled,
  sizeInPlace,
  sizeWithLoneKey,
  writeWithLoneKey,
} from "@meshwork/protocol";
import {
  BATCH_BYTES,
  BATCH_KEYS,
  type Batch,
  type Draft,
  HEAD_BYTES,
  LENGTH_BYTES,
  lengthAt,
  storedBytes,
} from "./batch.js";
import { hashKey } from "./key-hashes.js";

const BUFFER_BYTES = HEAD_BYTES + BATCH_BYTES;
/** One UTF-16 code unit of a string takes at most this many bytes in UTF-8. */
const CHARACTER_BYTES = 3;
const GROWTH = 8;
/**
 * If the events fill no more of a buffer than this, as with a slow stream, the packer passes on a copy. A log caches its
 * last write up to this size, so the packer must never reuse the memory of such a write.
 */
const MAX_COPIED_BYTES = 64 * 1024;
/** Without the reuse of buffers, V8 would run a full garbage collection after every few megabytes of events. */
const MAX_FREE_BUFFERS = 32;
const NO_LABELS: EventLabels = {};
/**
 * `PackedEvents` normally become batches of their own. If they are fewer than this, they share batches with the other
 * events of their write, because a signature would cost more than copying them.
 */
export const FEW_EVENTS = 12;

/** Tells the keys of events apart. It is a hash of the key, and undefined for an event without a key. */
export type KeyName = number | undefined;

const nameOf = (key: string | undefined): KeyName => (key === undefined ? undefined : hashKey(key));

/** Consecutive events in the drafts of their batches. The log writes the headers into the drafts. */
export interface PackedEvents {
  /** The log replaces the drafts if it joins them into wide batches. */
  drafts: readonly Draft[];
  readonly count: number;
  /** The size of all drafts. */
  readonly byteCount: number;
  /** The batches that the log has made of the drafts. */
  sealed?: readonly Batch[];
  /** Lets the packer overwrite the drafts. The log calls this once, when all readers get the events from the file. */
  readonly release: () => void;
}

/** What a log appends in one call: one encoded event, or many. */
export type OwnEvents = Uint8Array | PackedEvents;

export const countIn = (events: OwnEvents): number => (events instanceof Uint8Array ? 1 : events.count);
export const sizeIn = (events: OwnEvents): number =>
  events instanceof Uint8Array ? storedBytes(events) : events.byteCount;

/** Returns a view of each event. */
export function unpack({ drafts }: PackedEvents): Uint8Array[] {
  const events: Uint8Array[] = [];
  for (const { bytes } of drafts)
    for (let at = HEAD_BYTES; at < bytes.length; at += storedBytes(events.at(-1)!))
      events.push(bytes.subarray(at + LENGTH_BYTES, at + LENGTH_BYTES + lengthAt(bytes, at)));
  return events;
}

let sharedFree: WeakRef<Buffer[]> | undefined;

function freeBuffers(): Buffer[] {
  const free = sharedFree?.deref() ?? [];
  sharedFree = new WeakRef(free);
  return free;
}

export class EventPacker {
  readonly #onPacked: (events: PackedEvents) => void;
  /** The buffer grows to `BUFFER_BYTES`, so that a few events need little memory. */
  #buffer: Buffer = Buffer.alloc(0);
  #usedBytes = 0;
  readonly #free: Buffer[] = freeBuffers();
  /** For each draft in the buffer, the offset at which it begins and the number of its events. */
  #drafts: { readonly from: number; count: number }[] = [];
  /** The keys in the last draft. */
  #keys: KeyName[] = [];

  /** `onPacked` gets the events of each full buffer, and the remaining events when `flush` is called. */
  constructor(onPacked: (events: PackedEvents) => void) {
    this.#onPacked = onPacked;
  }

  /**
   * Copies an event into the buffer. The result is the same as that of `encodeLabelled`. Returns false and adds nothing
   * if the event may be too large for a buffer. Such an event must be appended on its own, after a `flush`.
   */
  add(body: string | Uint8Array, labels?: EventLabels): boolean {
    // A string needs no check for the marker of labels, because the marker is not valid UTF-8.
    if (typeof body === "string")
      return labels === undefined ? this.#addText(body) : this.#addLabelled(Buffer.from(body), labels);
    if (labels === undefined && !isLabelled(body)) return this.#addEncoded(body, undefined);
    return this.#addLabelled(body, labels ?? NO_LABELS);
  }

  /** Like `add`, for an event whose only label is a key for which `isPlainKey` holds. */
  addKeyed(body: Uint8Array, key: string): boolean {
    const length = sizeWithLoneKey(body, key);
    const buffer = this.bufferFor(length, hashKey(key));
    if (buffer === undefined) return false;
    writeWithLoneKey(buffer, this.eventAt, body, key);
    this.added(length);
    return true;
  }

  #addText(text: string): boolean {
    const buffer = this.bufferFor(CHARACTER_BYTES * text.length, undefined);
    if (buffer !== undefined) this.added(buffer.write(text, this.eventAt));
    return buffer !== undefined;
  }

  #addEncoded(event: Uint8Array, key: string | undefined): boolean {
    const buffer = this.bufferFor(event.length, nameOf(key));
    if (buffer === undefined) return false;
    buffer.set(event, this.eventAt);
    this.added(event.length);
    return true;
  }

  #addLabelled(body: Uint8Array, labels: EventLabels): boolean {
    const length = sizeInPlace(body, labels);
    if (length === undefined) return this.#addEncoded(encodeLabelled(body, labels), labels.key);
    const buffer = this.bufferFor(length, nameOf(labels.key));
    if (buffer === undefined) return false;
    encodeInPlace(buffer, this.eventAt, body, labels);
    this.added(length);
    return true;
  }

  /**
   * Makes room for an event of up to `length` bytes at the end of the last draft, and begins a new draft or a new buffer
   * if necessary. Returns undefined if no buffer has that much room. The caller writes the event at the offset
   * `eventAt` of the result, and then calls `added`.
   */
  bufferFor(length: number, key: KeyName): Buffer | undefined {
    if (LENGTH_BYTES + length > BATCH_BYTES) return undefined;
    let isNewKey = !this.#keys.includes(key);
    let beginsDraft = this.#keys.length === 0 || (isNewKey && this.#keys.length === BATCH_KEYS);
    if (this.#usedBytes + (beginsDraft ? HEAD_BYTES : 0) + LENGTH_BYTES + length > BUFFER_BYTES) {
      this.flush();
      isNewKey = beginsDraft = true;
    }
    if (beginsDraft) {
      this.#drafts.push({ from: this.#usedBytes, count: 0 });
      this.#usedBytes += HEAD_BYTES;
      this.#keys = [];
    }
    if (isNewKey) this.#keys.push(key);
    const neededBytes = this.#usedBytes + LENGTH_BYTES + length;
    if (neededBytes > this.#buffer.length) {
      const smaller = this.#buffer;
      this.#buffer = Buffer.allocUnsafe(Math.min(BUFFER_BYTES, GROWTH * neededBytes));
      this.#buffer.set(smaller);
    }
    return this.#buffer;
  }

  get eventAt(): number {
    return this.#usedBytes + LENGTH_BYTES;
  }

  /** Whether the event for which `bufferFor` has made room is the first of its draft. */
  get beginsDraft(): boolean {
    return this.#drafts[this.#drafts.length - 1]!.count === 0;
  }

  /** Completes the event of `length` bytes that has just been written. */
  added(length: number): void {
    const buffer = this.#buffer;
    const at = this.#usedBytes;
    buffer[at] = length >>> 24;
    buffer[at + 1] = length >>> 16;
    buffer[at + 2] = length >>> 8;
    buffer[at + 3] = length;
    this.#usedBytes = at + LENGTH_BYTES + length;
    this.#drafts[this.#drafts.length - 1]!.count++;
  }

  /** Passes the events that are in the buffer to `onPacked`. */
  flush(): void {
    const [places, byteCount] = [this.#drafts, this.#usedBytes];
    if (places.length === 0) return;
    const buffer = this.#buffer;
    // A wide batch drops the headers of all drafts but the first.
    const isCopied = byteCount - HEAD_BYTES * (places.length - 1) <= MAX_COPIED_BYTES;
    const bytes = isCopied ? Buffer.from(buffer.subarray(0, byteCount)) : buffer.subarray(0, byteCount);
    if (!isCopied) this.#buffer = this.#free.pop() ?? Buffer.allocUnsafeSlow(BUFFER_BYTES);
    const release = () => {
      if (!isCopied && this.#free.length < MAX_FREE_BUFFERS) this.#free.push(buffer);
    };
    this.#drafts = [];
    this.#keys = [];
    this.#usedBytes = 0;
    const drafts = places.map(({ from, count }, at) => ({ bytes: bytes.subarray(from, places[at + 1]?.from), count }));
    this.#onPacked({ drafts, count: drafts.reduce((sum, { count }) => sum + count, 0), byteCount, release });
  }
}
