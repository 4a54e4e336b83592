/**
 * The format of a small file: JSON with one further field, such as `"checksum":"crc32:0a1b2c3d"`, which earlier
 * versions of meshwork ignore. A list has that field in an object at its end.
 *
 * The checksum covers the values and not their layout, so an editor may change the indentation, the line ends and the
 * order of the fields. A file without the field comes from an earlier version, and is accepted. The prefix `crc32:`
 * tells such a file from a file in which the field's name is damaged.
 */
import { crc32 } from "node:zlib";

const PREFIX = "crc32:";

export interface Decoded {
  /** The file's object or list, without the checksum. */
  readonly content: object;
  readonly hasChecksum: boolean;
}

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Returns the same string for two values if their JSON differs only in the order of fields. */
export const canonicalJson = (content: object): string =>
  JSON.stringify(content, (_, value) =>
    isRecord(value)
      ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
      : value,
  );

const checksumOf = (content: object): string => PREFIX + crc32(canonicalJson(content)).toString(16).padStart(8, "0");

/** Returns the text of a small file with this content. */
export function withChecksum(content: object): string {
  const checksum = checksumOf(content);
  return `${JSON.stringify(Array.isArray(content) ? [...content, { checksum }] : { ...content, checksum })}\n`;
}

/** Throws an error that says what is wrong with the text. The error never quotes the text, which may hold a key. */
export function decodeChecked(text: string): Decoded {
  if (text.trim() === "") throw new Error("the file is empty");
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    throw new Error("it is not JSON");
  }
  if (typeof json !== "object" || json === null) throw new Error("it is not an object");
  const holder: unknown = Array.isArray(json) ? json.at(-1) : json;
  const { checksum, ...fields } = isRecord(holder) ? holder : { checksum: undefined };
  const isChecksum = (value: unknown) => typeof value === "string" && value.startsWith(PREFIX);
  if (checksum === undefined && !Object.values(fields).some(isChecksum)) return { content: json, hasChecksum: false };
  const content = Array.isArray(json) ? json.slice(0, -1) : fields;
  if (checksum !== checksumOf(content)) throw new Error("its checksum is wrong");
  return { content, hasChecksum: true };
}
