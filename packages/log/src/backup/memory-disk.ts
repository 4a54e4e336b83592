/** Presents bytes in memory as a read-only disk, so that the code that reads a log can read copies of its files. */
import type { Disk } from "../disk/disk.js";

export function memoryDisk(files: ReadonlyMap<string, Uint8Array>): Disk {
  const fail = (code: string) => Promise.reject(Object.assign(new Error(code), { code }));
  return {
    list: async () => [...files.keys()],
    create: () => fail("EROFS"),
    remove: () => fail("EROFS"),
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
