/**
 * Converts bytes for the npm package `@number0/iroh`. Version 1.2.0 accepts and returns only plain arrays of numbers.
 * (It refuses a Uint8Array with "Failed to get Array length".)
 *
 * The conversions use `for` loops, which are faster than `Array.from`: 0.23 µs instead of 3.7 µs for 204 bytes, 5.7 ms
 * instead of 31–50 ms for 1 MiB. Writing to a stream of that package blocks the main thread for 35–65 ns per byte, so
 * each write is limited to MAX_WRITE_BYTES.
 */
export const MAX_WRITE_BYTES = 64 * 1024;

export function toNative(bytes: Uint8Array, start = 0, end: number = bytes.length): number[] {
  const length = end - start;
  const array = new Array<number>(length);
  for (let i = 0; i < length; i++) array[i] = bytes[start + i] as number;
  return array;
}

export function fromNative(array: readonly number[]): Uint8Array {
  const length = array.length;
  const bytes = new Uint8Array(length);
  for (let i = 0; i < length; i++) bytes[i] = array[i] as number;
  return bytes;
}

/** Converts an ASCII string, such as a close reason or a protocol name (ALPN), to an array of bytes for iroh. */
export function asciiToNative(text: string): number[] {
  return Array.from(text, (character) => character.charCodeAt(0) & 0x7f);
}

export function nativeToAscii(array: readonly number[]): string {
  return String.fromCharCode(...array);
}
