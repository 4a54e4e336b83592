/**
 * Encodes node ids in the two alphabets that iroh uses: base32 (RFC 4648) for mDNS, and z-base-32 for pkarr. Both
 * encodings use lower case and no padding.
 */
import { bytesToHex, nodeIdToBytes } from "@meshwork/base";

const BASE32 = "abcdefghijklmnopqrstuvwxyz234567";
const Z_BASE32 = "ybndrfg8ejkmcpqxot1uwisza345h769";
/** The length of an encoded id, which has 256 bits at 5 bits per digit. */
const ID_DIGITS = 52;

export const base32Id = (id: string): string => encode(id, BASE32);
export const zBase32Id = (id: string): string => encode(id, Z_BASE32);

/** Returns undefined if the text is not 32 bytes in base32. */
export function idOfBase32(text: string): string | undefined {
  if (text.length !== ID_DIGITS) return undefined;
  const bytes = new Uint8Array(32);
  let [bits, value, at] = [0, 0, 0];
  for (const digit of text.toLowerCase()) {
    const five = BASE32.indexOf(digit);
    if (five < 0) return undefined;
    value = ((value << 5) | five) & 0xfff;
    bits += 5;
    if (bits < 8) continue;
    bits -= 8;
    bytes[at++] = value >> bits;
  }
  return bytesToHex(bytes);
}

function encode(id: string, alphabet: string): string {
  let text = "";
  let [bits, value] = [0, 0];
  for (const byte of nodeIdToBytes(id)) {
    value = ((value << 8) | byte) & 0xfff;
    bits += 8;
    while (bits >= 5) {
      bits -= 5;
      text += alphabet[(value >> bits) & 31];
    }
  }
  return text + alphabet[(value << (5 - bits)) & 31];
}
