/**
 * CRC-32C (Castagnoli), the checksum of a record batch.
 *
 * The native library computes it with the processor's instruction. Without that library, WebAssembly computes it several
 * times as fast as JavaScript, but takes a moment to load. A call of either has a fixed cost.
 * A table therefore serves short ranges, and all ranges until the WebAssembly is ready.
 */
import { createCRC32, type IHasher } from "hash-wasm";

const POLYNOMIAL = 0x82f63b78;
const LONG_BYTES = 512;

const TABLE = Int32Array.from({ length: 256 }, (_, crc) => {
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? POLYNOMIAL : 0);
  return crc;
});

let native: ((bytes: Uint8Array) => number) | undefined;
let hasher: IHasher | undefined;
let loading: Promise<void> | undefined;

/** Makes long ranges use the native library's function, if there is one. */
export function useNativeCrc32c(found: typeof native): void {
  native = found;
}

/** Resolves when long ranges use WebAssembly. If it cannot be loaded, the table goes on serving them. */
export function loadFastCrc32c(): Promise<void> {
  loading ??= createCRC32(POLYNOMIAL).then(
    (loaded) => {
      hasher = loaded;
    },
    () => {},
  );
  return loading;
}

export function crc32c(bytes: Uint8Array, start = 0, end = bytes.length): number {
  if (end - start >= LONG_BYTES) {
    if (native !== undefined) return native(bytes.subarray(start, end));
    if (hasher !== undefined) return Number.parseInt(hasher.init().update(bytes.subarray(start, end)).digest(), 16);
    void loadFastCrc32c();
  }
  let crc = -1;
  for (let at = start; at < end; at++) crc = (crc >>> 8) ^ TABLE[(crc ^ bytes[at]!) & 255]!;
  return ~crc >>> 0;
}
