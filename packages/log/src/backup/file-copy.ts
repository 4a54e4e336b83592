/** Reads single files for a snapshot. A bad sector or an unreadable file is reported, and does not end the snapshot. */

import { isDiskFault } from "../disk/bad-sectors.js";
import type { DiskFile } from "../disk/disk.js";

const CHUNK_BYTES = 1024 * 1024;
const SECTOR_BYTES = 4096;

/** A file of a snapshot. Its content has to be read before the next file is requested. */
export interface FileCopy {
  readonly path: string;
  readonly size: number;
  readonly modifiedMs: number;
  /** Yields exactly `size` bytes. */
  readonly content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

export interface CopyInMemory extends FileCopy {
  readonly content: readonly Uint8Array[];
}

/** Receives a file that could not be read completely, and the reason. */
export type OnUnreadable = (path: string, why: string) => void;

/** Returns the first `size` bytes of an open file. They are read when somebody iterates over the content. */
export async function copyOf(path: string, file: DiskFile, size: number, report: OnUnreadable): Promise<FileCopy> {
  return { path, size, modifiedMs: await file.modifiedMs(), content: chunksOf(path, file, size, report) };
}

/** Reads a whole file. If the node shortens the file meanwhile, the copy is shorter too. */
export async function loadFile(path: string, file: DiskFile, report: OnUnreadable): Promise<CopyInMemory> {
  const size = await file.size();
  const bytes = await file.read(0, size).catch(async () => {
    const chunks: Uint8Array[] = [];
    for await (const chunk of chunksOf(path, file, size, report)) chunks.push(chunk);
    return Buffer.concat(chunks);
  });
  return { path, size: bytes.length, modifiedMs: await file.modifiedMs(), content: [bytes] };
}

/** Fills what cannot be read with zeros, which a restored node recognises as damage. */
async function* chunksOf(path: string, file: DiskFile, size: number, report: OnUnreadable): AsyncGenerator<Uint8Array> {
  let unreadBytes = 0;
  const read = async (from: number, length: number): Promise<Uint8Array> => {
    let bytes: Uint8Array = new Uint8Array(0);
    try {
      bytes = await file.read(from, length);
    } catch (error) {
      if (!isDiskFault(error)) throw error;
      if (length > SECTOR_BYTES) {
        const sectors: Uint8Array[] = [];
        for (let at = 0; at < length; at += SECTOR_BYTES)
          sectors.push(await read(from + at, Math.min(SECTOR_BYTES, length - at)));
        return Buffer.concat(sectors);
      }
    }
    unreadBytes += length - bytes.length;
    return bytes.length === length ? bytes : Buffer.concat([bytes], length);
  };
  for (let at = 0; at < size; at += CHUNK_BYTES) yield await read(at, Math.min(CHUNK_BYTES, size - at));
  if (unreadBytes > 0) report(path, `${unreadBytes} bytes could not be read`);
}
