/**
 * Encodes and verifies the lines in the files of tables and cursors. Each line has a checksum followed by JSON, so that
 * damage is detected.
 */
import { crc32 } from "node:zlib";

export const checkedJson = (json: string): string => `${crc32(json).toString(16)} ${json}\n`;
export const checkedLine = (content: object): string => checkedJson(JSON.stringify(content));

/**
 * Verifies a line's checksum and returns its JSON. Pass the line without its line break. Returns undefined if the line
 * is damaged or incomplete.
 */
export function jsonOfLine(line: string): string | undefined {
  const at = line.indexOf(" ");
  const json = line.slice(at + 1);
  return at > 0 && crc32(json).toString(16) === line.slice(0, at) ? json : undefined;
}

/** Verifies a line's checksum and parses its JSON. Returns undefined if the line is damaged or incomplete. */
export function parseCheckedLine<T>(line: string): T | undefined {
  const json = jsonOfLine(line);
  return json === undefined ? undefined : JSON.parse(json);
}
