/** CRC-32C (Castagnoli), the checksum of a record batch. It takes 16 bytes in each step ("slicing by 16"). */

const POLYNOMIAL = 0x82f63b78;

/** Entry `256 * n + byte` is the checksum's change for a byte that is followed by `n` zeros. */
let table: Int32Array | undefined;

function buildTable(): Int32Array {
  const entries = new Int32Array(16 * 256);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? POLYNOMIAL : 0);
    entries[byte] = crc;
  }
  for (let at = 256; at < entries.length; at++) {
    const before = entries[at - 256]!;
    entries[at] = (before >>> 8) ^ entries[before & 255]!;
  }
  return entries;
}

const slice = (t: Int32Array, at: number, word: number): number =>
  t[at + 768 + (word & 255)]! ^
  t[at + 512 + ((word >>> 8) & 255)]! ^
  t[at + 256 + ((word >>> 16) & 255)]! ^
  t[at + (word >>> 24)]!;

export function crc32c(bytes: Uint8Array, start = 0, end = bytes.length): number {
  table ??= buildTable();
  const t = table;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let crc = -1;
  let at = start;
  for (; at + 16 <= end; at += 16)
    crc =
      slice(t, 3072, view.getInt32(at, true) ^ crc) ^
      slice(t, 2048, view.getInt32(at + 4, true)) ^
      slice(t, 1024, view.getInt32(at + 8, true)) ^
      slice(t, 0, view.getInt32(at + 12, true));
  for (; at < end; at++) crc = (crc >>> 8) ^ t[(crc ^ bytes[at]!) & 255]!;
  return ~crc >>> 0;
}
