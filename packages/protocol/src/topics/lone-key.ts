/**
 * Writes and reads the most common event with labels, which has a body, a short ASCII key, and nothing else. This
 * code creates no object for an event. The bytes are those of labelled-event.ts.
 */
import { MARKER_BYTES, writeMarker } from "./labelled-event.js";
import { asciiKeyOf, TAG, varintSize, writeVarint } from "./quick-event.js";

/** The tag and the length that precede the key. */
const KEY_HEAD_BYTES = 2;

export const sizeWithLoneKey = (body: Uint8Array, key: string): number =>
  MARKER_BYTES + 1 + varintSize(body.length) + body.length + KEY_HEAD_BYTES + key.length;

/** Writes the event at the offset `from`. `isPlainKey` must hold for the key. */
export function writeWithLoneKey(bytes: Uint8Array, from: number, body: Uint8Array, key: string): void {
  let at = writeMarker(bytes, from);
  bytes[at] = TAG.body;
  at = writeVarint(bytes, at + 1, body.length);
  bytes.set(body, at);
  at += body.length;
  bytes[at++] = TAG.key;
  bytes[at++] = key.length;
  for (let index = 0; index < key.length; index++) bytes[at++] = key.charCodeAt(index);
}

const marker = new DataView(new ArrayBuffer(MARKER_BYTES));
writeMarker(new Uint8Array(marker.buffer), 0);
const [MARKER_HIGH, MARKER_LOW] = [marker.getInt32(0), marker.getInt32(4)];
/** The size of an event with an empty body and a key of one byte. */
const MIN_BYTES = MARKER_BYTES + 2 + KEY_HEAD_BYTES + 1;

const SLOT_BITS = 12;
const SLOTS = 2 ** SLOT_BITS;
/** A key may be in any of so many consecutive slots. */
const PROBES = 4;
const MAX_CACHED_BYTES = 48;

/**
 * Caches valid keys, because making a string takes longer than decoding the rest of an event. `words` holds the bytes of
 * each key in groups of four, from the key's end. The process makes the cache for its first key. New keys replace old ones.
 */
let recent: { readonly keys: string[]; readonly words: Int32Array } | undefined;

/** Reads the events of one buffer. It compares four bytes at a time, which takes half as long as single bytes. */
export class LoneKeyReader {
  /** After `read` has returned a key, the event's body lies between these offsets. */
  bodyAt = 0;
  bodyEnd = 0;
  readonly #bytes: Uint8Array;
  /** It is made for the first event with labels, because many batches hold only one plain event. */
  #view: DataView | undefined;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** Returns the key of the event between these offsets, or undefined if the event is plain or needs another decoder. */
  read(from: number, end: number): string | undefined {
    return end - from >= MIN_BYTES && this.#bytes[from] === MARKER_HIGH >>> 24 ? this.#read(from, end) : undefined;
  }

  #read(from: number, end: number): string | undefined {
    const bytes = this.#bytes;
    this.#view ??= new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const view = this.#view;
    if (view.getInt32(from) !== MARKER_HIGH || view.getInt32(from + 4) !== MARKER_LOW) return undefined;
    let at = from + MARKER_BYTES;
    if (bytes[at++] !== TAG.body) return undefined;
    let length = bytes[at++]!;
    if (length > 0x7f) length = (length & 0x7f) | (bytes[at++]! << 7);
    const keyAt = at + length + KEY_HEAD_BYTES;
    // A body's length of more than two bytes, or a key's length of more than one byte, is left to the other decoders.
    if (length > 0x3fff || keyAt >= end || end - keyAt > 0x7f) return undefined;
    if (bytes[keyAt - 2] !== TAG.key || bytes[keyAt - 1] !== end - keyAt) return undefined;
    this.bodyAt = at;
    this.bodyEnd = at + length;
    return end - keyAt > MAX_CACHED_BYTES ? asciiKeyOf(bytes, keyAt, end) : cachedKey(bytes, view, keyAt, end);
  }
}

/** Returns the four bytes before the offset `at` as a number, without those before the offset `from`. */
const wordBefore = (view: DataView, at: number, from: number): number =>
  view.getInt32(at - 4) & (at - from >= 4 ? -1 : (1 << (8 * (at - from))) - 1);

function cachedKey(bytes: Uint8Array, view: DataView, from: number, end: number): string | undefined {
  recent ??= { keys: new Array<string>(SLOTS).fill(""), words: new Int32Array((SLOTS * MAX_CACHED_BYTES) / 4) };
  const { keys, words } = recent;
  let hash = 0;
  for (let at = end; at > from; at -= 4) hash = Math.imul(hash ^ wordBefore(view, at, from), 0x9e3779b1);
  const home = hash >>> (32 - SLOT_BITS);
  let target = home;
  for (let probe = 0; probe < PROBES; probe++) {
    const slot = (home + probe) & (SLOTS - 1);
    let at = end;
    for (let index = slot; at > from && words[index] === wordBefore(view, at, from); index += SLOTS) at -= 4;
    if (at <= from && keys[slot]!.length === end - from) return keys[slot];
    if (words[slot] === 0 && words[target] !== 0) target = slot;
  }
  const key = asciiKeyOf(bytes, from, end);
  if (key === undefined) return undefined;
  keys[target] = key;
  for (let at = end, index = target; at > from; at -= 4, index += SLOTS) words[index] = wordBefore(view, at, from);
  return key;
}
