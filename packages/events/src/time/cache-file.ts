/** Reads and writes the small files of times. A node works without them, so each failure is ignored. */
import type { SmallFile } from "@meshwork/log";

/** Returns the fields of an object that are numbers. */
export const numbersIn = (content: object): Partial<Record<string, number>> =>
  Object.fromEntries(Object.entries(content).filter(([, value]) => Number.isFinite(value)));

export function readCache<T>(file: SmallFile, parse: (content: Record<string, unknown>) => T): T | undefined {
  try {
    return file.read(parse);
  } catch {
    return undefined;
  }
}

export function writeCache(file: SmallFile, content: object): void {
  try {
    file.write(content);
  } catch {
    // The disk may be full or read-only. The next write includes what this write has failed to store.
  }
}
