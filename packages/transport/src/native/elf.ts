/** Reads the headers of Linux's executables and libraries, for 32 and 64 bits. All supported systems are little-endian. */
import { closeSync, fstatSync, openSync, readSync } from "node:fs";

/** A program header of this type points to the path of the executable's interpreter (its dynamic loader). */
const PT_INTERP = 3;
const EI_CLASS = 4;
const ELFCLASS32 = 1;
const MAX_READ_BYTES = 4_096;
/**
 * The offsets of the ELF header fields, under their names in elf(5). The entry counts `phnum` and `shnum` are not
 * listed, because they directly follow `phentsize` and `shentsize`.
 */
const ELF32 = { phoff: 28, shoff: 32, phentsize: 42, shentsize: 46, pOffset: 4, pFilesz: 16 };
const ELF64 = { phoff: 32, shoff: 40, phentsize: 54, shentsize: 58, pOffset: 8, pFilesz: 32 };

/** Returns the path of the executable's ELF interpreter (its dynamic loader), or an empty string if it has none. */
export function interpreterOf(path: string): string {
  return withFile(path, (file) => {
    const { header, at, word } = headerOf(file);
    const entryBytes = header.readUInt16LE(at.phentsize);
    const table = read(file, word(header, at.phoff), entryBytes * header.readUInt16LE(at.phentsize + 2));
    for (let entry = 0; entry < table.length; entry += entryBytes)
      if (table.readUInt32LE(entry) === PT_INTERP)
        return read(file, word(table, entry + at.pOffset), word(table, entry + at.pFilesz)).toString("latin1");
    return "";
  });
}

/** Whether an ELF file is complete. That is the case if it contains its section table, which comes last. */
export function isWholeElf(path: string): boolean {
  return withFile(path, (file) => {
    const { header, at, word } = headerOf(file);
    const tableBytes = header.readUInt16LE(at.shentsize) * header.readUInt16LE(at.shentsize + 2);
    const end = Math.max(header.length, word(header, at.shoff) + tableBytes);
    return header.toString("latin1", 1, 4) === "ELF" && fstatSync(file).size >= end;
  });
}

function headerOf(file: number) {
  const header = read(file, 0, 64);
  const has32Bits = header[EI_CLASS] === ELFCLASS32;
  const word = (bytes: Buffer, at: number) => (has32Bits ? bytes.readUInt32LE(at) : Number(bytes.readBigUInt64LE(at)));
  return { header, word, at: has32Bits ? ELF32 : ELF64 };
}

function read(file: number, at: number, size: number): Buffer {
  const bytes = Buffer.alloc(Math.min(size, MAX_READ_BYTES));
  readSync(file, bytes, 0, bytes.length, at);
  return bytes;
}

function withFile<T>(path: string, use: (file: number) => T): T {
  const file = openSync(path, "r");
  try {
    return use(file);
  } finally {
    closeSync(file);
  }
}
