/**
 * Compiles a script with V8's code cache, which saves parsing and compiling it. This file only reads caches. A cache is
 * executable code, so it lies beside its script, and only the build writes it.
 *
 * V8 checks only its own version, its flags and the script's length, and crashes on a damaged cache. A cache therefore
 * starts with a CRC-32 over the build of Node.js, the script and V8's data.
 */
/// <reference lib="es2024.arraybuffer" />
import type { Script } from "node:vm";

// An `import` would evaluate all lazy properties of these modules.
const { closeSync, fstatSync, openSync, readFileSync, readSync, statSync } = process.getBuiltinModule("node:fs");
const vm = process.getBuiltinModule("node:vm");
const zlib = process.getBuiltinModule("node:zlib");

/** The checksum is padded to this size, because V8 copies data that is not aligned. */
const HEADER_BYTES = 8;

/** Compiles the ASCII file `path`, with the cache `PATH.cache` if that cache fits. Stack traces show `filename`. */
export function compileCached(path: string, filename: string): Script {
  return withContent(path, (source) => {
    const compile = (cachedData?: Buffer) => new vm.Script(source.toString("latin1"), { filename, cachedData });
    try {
      return withContent(`${path}.cache`, (cache) => compile(checkedData(cache, source)));
    } catch {
      return compile();
    }
  });
}

/** Returns the content for `PATH.cache`, with all functions of the script that have run so far. */
export function cacheOf(path: string, script: Script): Buffer {
  const data = script.createCachedData();
  return Buffer.concat([headerOf(readFileSync(path), data), data]);
}

/**
 * Lends a file's bytes to `use`. A resizable buffer returns its pages to the system at once, while malloc would keep the
 * megabytes of an ordinary buffer in the process.
 */
function withContent<Result>(path: string, use: (bytes: Buffer) => Result): Result {
  const file = openSync(path, "r");
  try {
    const { size } = fstatSync(file);
    const memory = new ArrayBuffer(size, { maxByteLength: size });
    const bytes = Buffer.from(memory, 0, size);
    // Some file systems return only a part of a large read.
    const result = use(readSync(file, bytes) === size ? bytes : readFileSync(path));
    memory.resize(0);
    return result;
  } finally {
    closeSync(file);
  }
}

function checkedData(cache: Buffer, source: Buffer): Buffer | undefined {
  const data = cache.subarray(HEADER_BYTES);
  return headerOf(source, data).equals(cache.subarray(0, HEADER_BYTES)) ? data : undefined;
}

function headerOf(source: Buffer, data: Buffer): Buffer {
  // The program's size tells apart two builds of one version, such as Debian's and that of nodejs.org.
  const runtime = JSON.stringify([process.versions, process.platform, process.arch, statSync(process.execPath).size]);
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32LE(zlib.crc32(data, zlib.crc32(source, zlib.crc32(runtime))));
  return header;
}
