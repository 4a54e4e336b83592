/**
 * Writes and reads tar archives of regular files as streams (POSIX ustar). A pax header precedes a file whose name is
 * long or not ASCII, or whose size is 8 GiB or more.
 *
 * The reader is stricter than `tar`, so that it notices every changed byte outside the files' content.
 */

const BLOCK_BYTES = 512;
/** `tar` works in records of this size. Its option `--delete` garbles an archive that ends inside a record. */
const RECORD_BYTES = 20 * BLOCK_BYTES;
const MAX_NAME_BYTES = 100;
/** The largest number that fits into the eleven octal digits of a header's field. */
const MAX_OCTAL = 8 ** 11 - 1;
const MAX_PAX_BYTES = 64 * 1024;
/** The offsets of the header's fields. */
const AT = { mode: 100, size: 124, time: 136, checksum: 148, type: 156, magic: 257, prefix: 345 } as const;

export interface TarHeader {
  readonly path: string;
  readonly size: number;
  readonly modifiedMs: number;
}

export interface TarEntry extends TarHeader {
  /** It has to be read to its end before the next entry is requested. */
  readonly content: AsyncIterable<Uint8Array>;
}

export const TAR_END: Uint8Array = new Uint8Array(2 * BLOCK_BYTES);

/** Its message says what is wrong with the backup. */
export class BadBackup extends Error {}

/** Returns the zeros that follow a content of this size. */
export const paddingOf = (size: number): Uint8Array =>
  new Uint8Array((BLOCK_BYTES - (size % BLOCK_BYTES)) % BLOCK_BYTES);

/** Returns how much the last file has to grow to complete a record. `offset` is where its header begins. */
export const recordFillOf = (offset: number, size: number): number =>
  (RECORD_BYTES - ((offset + BLOCK_BYTES + size + TAR_END.length) % RECORD_BYTES)) % RECORD_BYTES;

export function encodeHeader({ path, size, modifiedMs }: TarHeader): Buffer {
  const isPlain = path.length <= MAX_NAME_BYTES && /^[ -~]*$/.test(path);
  const pax = Buffer.from((isPlain ? "" : paxRecord("path", path)) + (size > MAX_OCTAL ? paxRecord("size", size) : ""));
  const shortPath = path.replace(/[^ -~]/g, "_").slice(0, MAX_NAME_BYTES);
  const header = blockOf("0", shortPath, size > MAX_OCTAL ? 0 : size, modifiedMs);
  if (pax.length === 0) return header;
  return Buffer.concat([blockOf("x", "PaxHeader", pax.length, modifiedMs), pax, paddingOf(pax.length), header]);
}

/** A record begins with its own length, which includes the digits of that length. */
function paxRecord(key: string, value: string | number): string {
  const rest = ` ${key}=${value}\n`;
  const bytes = Buffer.byteLength(rest);
  return `${bytes + `${bytes + `${bytes}`.length}`.length}${rest}`;
}

function blockOf(type: string, name: string, size: number, modifiedMs: number): Buffer {
  const block = Buffer.alloc(BLOCK_BYTES);
  const octal = (value: number, digits: number) => `${value.toString(8).padStart(digits, "0")}\0`;
  block.write(name);
  // The mode is followed by the ids of the user and the group.
  block.write([0o600, 0, 0].map((value) => octal(value, 7)).join(""), AT.mode);
  block.write(octal(size, 11), AT.size);
  block.write(octal(Math.max(0, Math.min(MAX_OCTAL, Math.floor(modifiedMs / 1_000))), 11), AT.time);
  block.write(type, AT.type);
  block.write("ustar\x0000", AT.magic);
  block.write(checksumOf(block), AT.checksum);
  return block;
}

/** The sum counts the bytes of its own field as spaces. */
function checksumOf(block: Buffer): string {
  const sum = block.reduce((total, byte, at) => total + (at >= AT.checksum && at < AT.type ? 32 : byte), 0);
  return `${sum.toString(8).padStart(6, "0")}\0 `;
}

const isZero = (bytes: Uint8Array): boolean => bytes.every((byte) => byte === 0);

/** Yields the files of an archive. Throws `BadBackup` if the archive is cut or damaged, or has any other entry. */
export async function* readTar(source: AsyncIterable<Uint8Array>): AsyncGenerator<TarEntry> {
  const input = new Input(source);
  try {
    for (let pax = new Map<string, string>(); ; ) {
      const at = input.offset;
      const block = await input.read(BLOCK_BYTES);
      if (isZero(block)) return await input.expectEnd();
      if (block.toString("latin1", AT.checksum, AT.type) !== checksumOf(block))
        throw new BadBackup(at === 0 ? "it does not begin like a backup" : `the header at byte ${at} is damaged`);
      const text = (from: number, length: number) => block.toString("utf8", from, from + length).split("\0")[0]!;
      const prefix = text(AT.magic, 6) === "ustar" ? text(AT.prefix, 155) : "";
      const path = pax.get("path") ?? (prefix && `${prefix}/`) + text(0, MAX_NAME_BYTES);
      const size = Number(pax.get("size") ?? `0o${text(AT.size, 12).trim()}`);
      const type = text(AT.type, 1);
      if (!Number.isSafeInteger(size) || size < 0 || (type === "x" && size > MAX_PAX_BYTES))
        throw new BadBackup(`the header at byte ${at} has an invalid size`);
      if (type === "x") pax = decodePax(await input.read(size), at);
      else if (type === "0") {
        const modifiedMs = 1_000 * (Number.parseInt(text(AT.time, 12), 8) || 0);
        yield { path, size, modifiedMs, content: input.parts(size) };
        pax = new Map();
      } else throw new BadBackup(`${path} is not a regular file`);
      if (!isZero(await input.read(paddingOf(size).length))) throw new BadBackup(`the bytes after ${path} are damaged`);
    }
  } finally {
    await input.close();
  }
}

function decodePax(bytes: Buffer, headerAt: number): Map<string, string> {
  const records = new Map<string, string>();
  for (let at = 0; at < bytes.length; ) {
    const length = Number.parseInt(bytes.toString("latin1", at, at + 8), 10) || 0;
    const [, key, value] = /^\d+ ([\w.]+)=(.*)\n$/s.exec(bytes.toString("utf8", at, at + length)) ?? [];
    if (key === undefined || at + length > bytes.length)
      throw new BadBackup(`the header at byte ${headerAt} is damaged`);
    records.set(key, value!);
    at += length;
  }
  return records;
}

/** Hands out a stream's bytes in the requested amounts. It holds one chunk of the stream. */
class Input {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #rest: Uint8Array = new Uint8Array(0);
  offset = 0;

  constructor(source: AsyncIterable<Uint8Array>) {
    this.#chunks = source[Symbol.asyncIterator]();
  }

  async #hasMore(): Promise<boolean> {
    while (this.#rest.length === 0) {
      const next = await this.#chunks.next();
      if (next.done) return false;
      this.#rest = next.value;
    }
    return true;
  }

  async *parts(size: number): AsyncGenerator<Uint8Array> {
    for (let left = size; left > 0; ) {
      if (!(await this.#hasMore()))
        throw new BadBackup(
          `it is ${this.offset < BLOCK_BYTES ? "too short, or " : ""}cut off after ${this.offset} bytes`,
        );
      const part = this.#rest.subarray(0, left);
      this.#rest = this.#rest.subarray(part.length);
      this.offset += part.length;
      left -= part.length;
      yield part;
    }
  }

  async read(size: number): Promise<Buffer> {
    const parts: Uint8Array[] = [];
    for await (const part of this.parts(size)) parts.push(part);
    return Buffer.concat(parts);
  }

  /** An archive ends with two blocks of zeros, of which the caller has read one. Tapes and `tar` add more zeros. */
  async expectEnd(): Promise<undefined> {
    const end = this.offset - BLOCK_BYTES;
    do {
      if (!isZero(await this.read(BLOCK_BYTES))) throw new BadBackup(`it has data after its end at byte ${end}`);
    } while (await this.#hasMore());
  }

  async close(): Promise<void> {
    await this.#chunks.return?.();
  }
}
