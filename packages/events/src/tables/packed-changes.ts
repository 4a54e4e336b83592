/**
 * Stores a table's changes as bytes in large buffers ("slabs") outside the JavaScript heap. On the heap, a value of 200
 * bytes would take 450 bytes in strings and objects. The garbage collector would reserve about another 450 bytes.
 *
 * Stored bytes are never modified, so a list of changes stays valid while the table is updated.
 */
import type { Change } from "./change.js";

export interface HeldChange extends Change {
  /** The size of the value, as it is encoded in the event that made this change. */
  readonly bytes: number;
  readonly isDeletion: boolean;
}

/**
 * A change is packed into a shared buffer ("slab") only if its key and value together have at most this many
 * characters. Longer changes would leave large parts of the slabs empty, and packing them would save little memory.
 */
const MAX_PACKED_CHARS = 4_096;

/**
 * The byte offsets of the fields of a packed change. The change's value has no fixed offset, and is stored directly
 * after its key.
 */
const AT = { kind: 0, changedAtMs: 1, n: 9, bytes: 15, source: 17, keyBytes: 19, textBytes: 21, key: 23 } as const;
const N_BYTES = AT.bytes - AT.n;
const MAX_FIELD = 0xffff;
/** Matches an event id, `<writer>/<incarnation>/<number>`. This file calls the first two parts the event's "source". */
const EVENT_ID = /^[0-9a-f]{64}\/[0-9a-f]{12}\/[1-9]\d{0,13}$/;
/** The field offsets in a source entry, which holds the writer and incarnation of the changes that follow it. */
const SOURCE_AT = { kind: 0, node: 1, incarnation: 33 } as const;
const SOURCE_BYTES = 39;
/**
 * The first byte of each entry in a buffer of changes ("slab") has one of these values. An entry is either a change, or
 * a source (a writer and its incarnation).
 */
const KIND = { source: 1, change: 2 } as const;
/** Matches a lone surrogate, which UTF-8 cannot encode. */
const HALF_PAIR = /\p{Surrogate}/u;

export const heldChange = ({ key, changedAtMs, id, text }: Change, bytes: number): HeldChange => ({
  key,
  changedAtMs,
  id,
  text,
  bytes,
  isDeletion: text === undefined,
});

/**
 * Returns the maximum number of bytes that the change needs in a buffer of changes (a "slab"). Returns undefined if the
 * change cannot be packed into a slab.
 */
export function packedSizeOf({ key, id, text, bytes }: HeldChange): number | undefined {
  if (text === undefined || key.length + text.length > MAX_PACKED_CHARS || bytes > MAX_FIELD) return undefined;
  if (!EVENT_ID.test(id) || HALF_PAIR.test(key)) return undefined;
  return SOURCE_BYTES + AT.key + Buffer.byteLength(key) + Buffer.byteLength(text);
}

/**
 * An append-only buffer of changes. Consecutive changes from the same writer and incarnation store these two ids only
 * once.
 */
export class Slab {
  readonly bytes: Buffer;
  filledBytes = 0;
  #source = "";
  #sourceAt = 0;

  /** `size` must be at most 64 KiB, so that an offset into the buffer fits into two bytes. */
  constructor(size: number) {
    this.bytes = Buffer.allocUnsafeSlow(size);
  }

  /** Appends a change, and returns its offset. Check with `packedSizeOf` first that the change fits. */
  add({ key, changedAtMs, id, text = "", bytes: valueBytes }: HeldChange): number {
    const { bytes } = this;
    const slash = id.lastIndexOf("/");
    const source = id.slice(0, slash);
    if (source !== this.#source) {
      this.#source = source;
      this.#sourceAt = this.filledBytes;
      bytes[this.#sourceAt + SOURCE_AT.kind] = KIND.source;
      bytes.write(source.replace("/", ""), this.#sourceAt + SOURCE_AT.node, "hex");
      this.filledBytes += SOURCE_BYTES;
    }
    const at = this.filledBytes;
    const keyBytes = bytes.write(key, at + AT.key);
    const textBytes = bytes.write(text, at + AT.key + keyBytes);
    bytes[at + AT.kind] = KIND.change;
    bytes.writeDoubleLE(changedAtMs, at + AT.changedAtMs);
    bytes.writeUIntLE(Number(id.slice(slash + 1)), at + AT.n, N_BYTES);
    bytes.writeUInt16LE(valueBytes, at + AT.bytes);
    bytes.writeUInt16LE(this.#sourceAt, at + AT.source);
    bytes.writeUInt16LE(keyBytes, at + AT.keyBytes);
    bytes.writeUInt16LE(textBytes, at + AT.textBytes);
    this.filledBytes += AT.key + keyBytes + textBytes;
    return at;
  }

  /** Yields all changes that were added. */
  *changes(): Generator<PackedChange> {
    for (let from = 0; from < this.filledBytes; ) {
      const change = new PackedChange(this, this.bytes[from] === KIND.source ? from + SOURCE_BYTES : from);
      yield change;
      from += change.size;
    }
  }
}

/** Reads the fields of a table's change from the buffer ("slab") that stores the change. */
export class PackedChange implements HeldChange {
  readonly slab: Slab;
  readonly at: number;

  constructor(slab: Slab, at: number) {
    this.slab = slab;
    this.at = at;
  }

  get key(): string {
    const from = this.at + AT.key;
    return this.slab.bytes.toString("utf8", from, from + this.#field(AT.keyBytes));
  }

  get changedAtMs(): number {
    return this.slab.bytes.readDoubleLE(this.at + AT.changedAtMs);
  }

  get id(): string {
    const { bytes } = this.slab;
    const from = this.#field(AT.source);
    const node = bytes.toString("hex", from + SOURCE_AT.node, from + SOURCE_AT.incarnation);
    const incarnation = bytes.toString("hex", from + SOURCE_AT.incarnation, from + SOURCE_BYTES);
    return `${node}/${incarnation}/${bytes.readUIntLE(this.at + AT.n, N_BYTES)}`;
  }

  get text(): string {
    const from = this.at + AT.key + this.#field(AT.keyBytes);
    return this.slab.bytes.toString("utf8", from, from + this.#field(AT.textBytes));
  }

  get bytes(): number {
    return this.#field(AT.bytes);
  }

  get isDeletion(): boolean {
    return false;
  }

  /**
   * The number of bytes that the change takes in its buffer ("slab"). The slab stores the change's writer and
   * incarnation in a separate entry. That entry is counted too if it directly precedes the change.
   */
  get size(): number {
    const sourceBytes = this.#field(AT.source) === this.at - SOURCE_BYTES ? SOURCE_BYTES : 0;
    return sourceBytes + AT.key + this.#field(AT.keyBytes) + this.#field(AT.textBytes);
  }

  #field(offset: number): number {
    return this.slab.bytes.readUInt16LE(this.at + offset);
  }
}

/**
 * A list of a table's changes. If a change is packed into a buffer ("slab"), the list stores its offset in that buffer,
 * and so needs no heap object for the change.
 */
export class ChangeList implements Iterable<Change> {
  length = 0;
  /** The approximate total size of the keys and values. */
  bytes = 0;
  /**
   * Where the changes are stored. An entry is the buffer ("slab") into which a change is packed, or the change object
   * itself if it is not packed. Consecutive changes in the same slab share one entry.
   */
  readonly #holders: (Slab | Change)[] = [];
  /**
   * Holds two numbers for each change: its index in `#holders`, and its offset in the buffer ("slab") that stores it.
   */
  #addresses = new Uint32Array(8);

  constructor(changes: Iterable<Change> = []) {
    for (const change of changes) this.push(change);
  }

  push(change: Change): void {
    const [holder, at] = change instanceof PackedChange ? [change.slab, change.at] : [change, 0];
    this.bytes += change instanceof PackedChange ? change.size : change.key.length + (change.text?.length ?? 0);
    if (holder !== this.#holders.at(-1)) this.#holders.push(holder);
    if (2 * this.length === this.#addresses.length) {
      const full = this.#addresses;
      this.#addresses = new Uint32Array(2 * full.length);
      this.#addresses.set(full);
    }
    this.#addresses[2 * this.length] = this.#holders.length - 1;
    this.#addresses[2 * this.length++ + 1] = at;
  }

  *[Symbol.iterator](): Generator<Change> {
    for (let index = 0; index < this.length; index++) {
      const holder = this.#holders[this.#addresses[2 * index]!]!;
      yield holder instanceof Slab ? new PackedChange(holder, this.#addresses[2 * index + 1]!) : holder;
    }
  }
}
