/** The files of tables and cursors consist of lines with a checksum and JSON, so that damage cannot go unnoticed. */
import { crc32 } from "node:zlib";

export function checkedLine(content: object): string {
  const json = JSON.stringify(content);
  return `${crc32(json).toString(16)} ${json}\n`;
}

/** Takes a line without its line break. Returns undefined if the line is damaged or incomplete. */
export function parseCheckedLine<T>(line: string): T | undefined {
  const at = line.indexOf(" ");
  const json = line.slice(at + 1);
  return at > 0 && crc32(json).toString(16) === line.slice(0, at) ? JSON.parse(json) : undefined;
}
