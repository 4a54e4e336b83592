/** Presents bytes in memory as a read-only disk, so that the code that reads a log can read copies of its files. */
import type { ReadableDisk } from "./open-files.js";

export function memoryDisk(files: ReadonlyMap<string, Uint8Array>): ReadableDisk {
  const fail = (code: string) => Promise.reject(Object.assign(new Error(code), { code }));
  return {
    list: async () => [...files.keys()],
    open: async (name) => {
      const found = files.get(name);
      if (found === undefined) return fail("ENOENT");
      const bytes = Buffer.from(found.buffer, found.byteOffset, found.length);
      return {
        size: async () => bytes.length,
        modifiedMs: async () => 0,
        read: async (from, length) => bytes.subarray(from, from + length),
        write: () => fail("EROFS"),
        truncate: () => fail("EROFS"),
        close: async () => {},
      };
    },
  };
}
