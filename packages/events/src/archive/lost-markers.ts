/**
 * A marker `lost-<number>` says that the operator has given up an object. Both ends of a range of missing objects have
 * a marker. A marker's size in bytes is the number of objects that it covers, because a listing shows the size. Earlier
 * versions stored empty markers, which cover the missing objects up to the next marker.
 */
import type { Bucket, ListedObject } from "./bucket.js";
import { type ArchiveObject, markedUpTo, markerName } from "./names.js";

/** Maps the number of each marker to its size. */
export type LostMarkers = ReadonlyMap<number, number>;

export const lostMarkersIn = (listed: readonly ListedObject[]): LostMarkers =>
  new Map(listed.map((each) => [markedUpTo("lost", [each]), each.bytes] as const).filter(([number]) => number > 0));

/** Whether all objects from `first` to `last` are given up. Each of the `listed` objects needs a marker of its own. */
export function isGivenUp(
  markers: LostMarkers,
  listed: readonly ArchiveObject[],
  first: number,
  last: number,
): boolean {
  if (!markers.has(last)) return false;
  for (let number = first, end = first; number <= last; number++) {
    if (markers.has(number)) end = number + (markers.get(number) || Number.POSITIVE_INFINITY);
    if (number >= end) return false;
  }
  return listed.every(({ number }) => number < first || number > last || markers.has(number));
}

/** Stores the marker `first`, which covers the objects up to `last`. */
export const markLost = (
  { bucket, key, signal }: { readonly bucket: Bucket; readonly key: string; readonly signal: AbortSignal },
  first: number,
  last: number,
): Promise<void> => bucket.put(key, markerName("lost", first), new Uint8Array(last - first + 1), signal);

/**
 * Removes the marker of an object that is intact again. The marker may also stand for a fault inside that object, which
 * has to stay accepted.
 */
export async function removeLostMarker(
  bucket: Bucket,
  key: string,
  number: number,
  signal: AbortSignal,
): Promise<void> {
  await bucket.put(key, markerName("accepted", number), new Uint8Array(0), signal);
  await bucket.delete(key, markerName("lost", number), signal);
}
