/** Formats tables for terminals and pipes, with aligned columns. */
import { stripVTControlCharacters } from "node:util";
import { ownLines, plainColumn, plainText } from "./plain-text.js";

/**
 * The maximum width of a column. A wider cell overflows its column, so that one huge cell does not widen every line.
 */
const MAX_ALIGNED_WIDTH = 200;

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => string;
  readonly align?: "left" | "right";
}

/**
 * Formats a table with a title line and one line per row. If `width` is given, lines are cut to that many characters.
 * To colour a cell, use `ownColours` (clean-output.ts), which marks its escape codes as trusted.
 */
export function table<Row>(columns: readonly Column<Row>[], rows: readonly Row[], width?: number): string {
  const cells = [
    columns.map(({ title }) => title),
    ...rows.map((row) =>
      columns.map(({ cell }, index) => (index < columns.length - 1 ? plainColumn : plainText)(cell(row))),
    ),
  ];
  const widths = columns.map((_, index) => alignedWidth(cells.map((line) => visibleLength(line[index] ?? ""))));
  const lines = cells.map((line) => {
    const padded = line.map((cell, index) => {
      const spaces = " ".repeat(Math.max(0, (widths[index] ?? 0) - visibleLength(cell)));
      return columns[index]?.align === "right" ? spaces + cell : cell + spaces;
    });
    return cut(padded.join("  ").trimEnd(), width);
  });
  return ownLines(`${lines.join("\n")}\n`);
}

/** Returns a `label  value` line for each entry, with aligned values. */
export function pairs(entries: readonly (readonly [label: string, value: string])[]): string {
  const width = alignedWidth(entries.map(([label]) => label.length));
  return ownLines(entries.map(([label, value]) => `${plainText(`${label.padEnd(width)}  ${value}`)}\n`).join(""));
}

const alignedWidth = (widths: readonly number[]): number =>
  widths.reduce((widest, width) => (width > MAX_ALIGNED_WIDTH ? widest : Math.max(widest, width)), 0);

export function visibleLength(text: string): number {
  return [...stripVTControlCharacters(text)].length;
}

function cut(line: string, width: number | undefined): string {
  if (width === undefined || visibleLength(line) <= width) return line;
  return `${[...stripVTControlCharacters(line)].slice(0, Math.max(1, width - 1)).join("")}…`;
}
