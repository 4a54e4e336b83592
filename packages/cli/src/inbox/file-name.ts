/**
 * Sanitises the name of a received file. The name comes from another node, which must not be able to write outside the
 * inbox or to disguise the file.
 */

/**
 * The maximum length of a file name. Most file systems allow 255 bytes; the other 15 are reserved for a suffix such as
 * ` (2)`.
 */
const MAX_BYTES = 240;
/** Control characters, characters that reverse the reading direction, and those that Windows does not allow. */
const UNSAFE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}<>:"|?*]/gu;
const WINDOWS_DEVICE = /^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/i;

export function safeFileName(text: string): string {
  const last = text.normalize("NFC").split(/[/\\]/).at(-1) ?? "";
  // Remove trailing dots and spaces, because Windows drops them. Replace a leading dot, because it would hide the file.
  const clean = last
    .replace(UNSAFE, "_")
    .trim()
    .replace(/[. ]+$/, "")
    .replace(/^\./, "_");
  const name = WINDOWS_DEVICE.test(clean) ? `_${clean}` : clean;
  return shortened(name === "" ? "file" : name);
}

/** Adds a number to a name that is taken, such as `name (2).txt` for the second file. */
export function numbered(name: string, number: number): string {
  if (number === 1) return name;
  const { stem, extension } = partsOf(name);
  return `${stem} (${number})${extension}`;
}

function shortened(name: string): string {
  let { stem, extension } = partsOf(name);
  if (Buffer.byteLength(extension) > 32) [stem, extension] = [name, ""];
  const characters = [...stem];
  while (Buffer.byteLength(characters.join("") + extension) > MAX_BYTES) characters.pop();
  return characters.join("") + extension;
}

function partsOf(name: string) {
  const dot = name.lastIndexOf(".");
  return dot < 1 ? { stem: name, extension: "" } : { stem: name.slice(0, dot), extension: name.slice(dot) };
}
