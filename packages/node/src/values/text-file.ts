/** Reads text files of users. Editors and shells on Windows save them as UTF-16, or put a byte order mark before UTF-8. */
import { readFileSync } from "node:fs";

/** `path` may be 0, for standard input. */
export function readTextFile(path: string | 0): string {
  return decodeText(readFileSync(path));
}

/** The text without a byte order mark. */
export function decodeText(bytes: Uint8Array): string {
  return decoderFor(bytes).decode(bytes);
}

/** Returns the decoder for a text that begins with these bytes. It needs the first two bytes. */
export function decoderFor(beginning: Uint8Array): InstanceType<typeof TextDecoder> {
  return new TextDecoder(encodingOf(beginning));
}

/** Without a mark, a zero beside the first character shows UTF-16, because people write no zeros. */
function encodingOf([first, second]: Uint8Array): string {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  return (first === 0xfe && second === 0xff) || (first === 0 && second !== undefined) ? "utf-16be" : "utf-8";
}
