/** Writes a list in PostgreSQL's binary format for arrays, in which nothing has to be escaped. */

const TYPE_IDS = { bytea: 17, text: 25 } as const;
const HEADER_BYTES = 20;

/** Encodes the values as an array. An undefined value becomes NULL. */
export function binaryArray(type: keyof typeof TYPE_IDS, values: readonly (string | Uint8Array | undefined)[]): Buffer {
  // Leave out trailing NULLs. `unnest` pads a shorter array with NULLs, so an unused column costs nothing.
  const count = values.findLastIndex((value) => value !== undefined) + 1;
  let size = HEADER_BYTES + 4 * count;
  for (const value of values) size += typeof value === "string" ? Buffer.byteLength(value) : (value?.length ?? 0);
  const bytes = Buffer.allocUnsafe(size);
  let at = 0;
  // The header of a PostgreSQL array holds the number of dimensions, a flag for NULLs, the element type, the number of
  // elements and the index of the first element.
  for (const field of [1, 1, TYPE_IDS[type], count, 1]) at = bytes.writeInt32BE(field, at);
  for (let index = 0; index < count; index++) {
    const value = values[index];
    if (typeof value === "object") bytes.set(value, at + 4);
    const length = typeof value === "string" ? bytes.write(value, at + 4) : (value?.length ?? -1);
    at = bytes.writeInt32BE(length, at) + Math.max(0, length);
  }
  return bytes;
}
