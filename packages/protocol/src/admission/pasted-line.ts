/**
 * The text format of tickets and link codes, `<mesh>:<base32>`.
 *
 * People paste these strings from chats and terminals. The parser therefore accepts line breaks, spaces, quotes and
 * upper case, and a checksum detects missing characters.
 */
import { DecodeError } from "@meshwork/base";
import { isMeshName } from "../names.js";
import { decodeProto, type ProtoReader } from "../wire/protobuf.js";

const CHECKSUM_BYTES = 4;

export interface LineKind<T> {
  /** What error messages call this kind of string, such as "ticket". */
  readonly what: string;
  readonly maxBytes: number;
  readonly read: (reader: ProtoReader) => T;
  readonly error: (why: string) => Error;
}

export function formatLine(mesh: string, content: Uint8Array): string {
  const bytes = new Uint8Array(content.length + CHECKSUM_BYTES);
  bytes.set(content);
  new DataView(bytes.buffer).setUint32(content.length, checksum(mesh, content));
  return `${mesh}:${toBase32(bytes)}`;
}

/**
 * Parses a ticket or a link code. If the text is invalid, passes the reason to the function `error` and throws the
 * result. The error never quotes the encoded content, because the content may include a secret.
 */
export function parseLine<T>(text: string, { what, maxBytes, read, error: fail }: LineKind<T>): T & { mesh: string } {
  const cleaned = text.replace(/[\s"'`\u2018\u2019\u201c\u201d\u200b\ufeff]/g, "");
  const colon = cleaned.indexOf(":");
  if (cleaned === "") throw fail("it is empty");
  if (colon < 0) throw fail(`it has no ':'; a ${what} looks like mesh1:abc…`);
  const mesh = cleaned.slice(0, colon).toLowerCase();
  if (!isMeshName(mesh)) throw fail(`${JSON.stringify(mesh.slice(0, 63))} before the ':' is not the name of a mesh`);
  const bytes = fromBase32(cleaned.slice(colon + 1));
  if (typeof bytes === "number") {
    const wrong = cleaned[colon + 1 + bytes];
    throw fail(`${JSON.stringify(wrong)} at character ${colon + 2 + bytes} does not belong to a ${what}`);
  }
  const content = bytes.subarray(0, Math.max(0, bytes.length - CHECKSUM_BYTES));
  const sum = new DataView(bytes.buffer, bytes.byteOffset + content.length, bytes.length - content.length);
  if (sum.byteLength < CHECKSUM_BYTES || sum.getUint32(0) !== checksum(mesh, content))
    throw fail("characters are missing or wrong; copy the whole line again");
  try {
    return { mesh, ...decodeProto(content, maxBytes, what, read) };
  } catch (error) {
    if (error instanceof DecodeError) throw fail(`it cannot be read (${error.message}); update this program`);
    throw error;
  }
}

/** CRC-32 over the mesh's name and the content. */
function checksum(mesh: string, content: Uint8Array): number {
  let crc = 0xffff_ffff;
  const add = (byte: number) => {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb8_8320 : 0);
  };
  for (let i = 0; i < mesh.length; i++) add(mesh.charCodeAt(i));
  for (const byte of content) add(byte);
  return ~crc >>> 0;
}

/**
 * Base32 without padding (RFC 4648). Decoding ignores case, which makes tickets and link codes easy to type or to show
 * as a QR code.
 */
const ALPHABET = "abcdefghijklmnopqrstuvwxyz234567";

export function toBase32(bytes: Uint8Array): string {
  const bits = Array.from(bytes, (byte) => byte.toString(2).padStart(8, "0")).join("");
  return bits.replace(/.{1,5}/g, (digit) => ALPHABET[Number.parseInt(digit.padEnd(5, "0"), 2)]!);
}

/**
 * Decodes base32, and ignores the unused bits at the end. For an invalid string, returns the index of the first invalid
 * character.
 */
export function fromBase32(text: string): Uint8Array | number {
  const digits = Array.from(text.toLowerCase(), (digit) => ALPHABET.indexOf(digit));
  if (digits.includes(-1)) return digits.indexOf(-1);
  const bits = digits.map((digit) => digit.toString(2).padStart(5, "0")).join("");
  return Uint8Array.from(bits.match(/.{8}/g) ?? [], (byte) => Number.parseInt(byte, 2));
}
