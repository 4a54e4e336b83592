/** Reads a text file in chunks, so that a large file is never held in memory as a whole. */
import type { Folder } from "@meshwork/log";

const PART_BYTES = 64 * 1024;
const LINE_BREAK = 0x0a;

/** Yields the lines of a file without their line breaks, a few at a time. Rejects if the file cannot be read. */
export async function* linesOf(folder: Pick<Folder, "open">, name: string): AsyncGenerator<readonly string[]> {
  const file = await folder.open(name);
  try {
    /** Holds the parts of a line whose end has not been read yet. */
    let begun: Buffer[] = [];
    for (let at = 0; ; ) {
      const part = await file.read(at, PART_BYTES);
      if (part.length === 0) break;
      at += part.length;
      const end = part.lastIndexOf(LINE_BREAK);
      if (end >= 0) {
        yield Buffer.concat([...begun, part.subarray(0, end)])
          .toString()
          .split("\n");
        begun = [];
      }
      begun.push(part.subarray(end + 1));
    }
    yield [Buffer.concat(begun).toString()];
  } finally {
    await file.close();
  }
}
