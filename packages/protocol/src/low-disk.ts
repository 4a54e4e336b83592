/** The console and the leaves use the same limits to decide that a disk is nearly full. */

/** Returns the free space below which a disk of this size counts as nearly full. */
export const leastFreeBytes = (sizeBytes: number): number => Math.min(2 * 2 ** 30, 0.2 * sizeBytes);

/**
 * A nearly full disk counts as healthy again only when its free space reaches this multiple of `leastFreeBytes`. A disk
 * that hovers around the limit therefore raises only one alert.
 */
export const DISK_CLEARED = 1.25;
