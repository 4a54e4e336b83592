/** The part of `mesh topics NAME` that shows the archive of each keeper. */
import type { ArchiveFigures } from "@meshwork/protocol";
import { duration } from "../terminal/format.js";
import type { Io } from "../terminal/io.js";
import { type Column, table } from "../terminal/table.js";

interface Keeper {
  readonly name: string;
  readonly archive?: ArchiveFigures | undefined;
}

const COLUMNS: readonly Column<ArchiveFigures & { readonly name: string }>[] = [
  { title: "archived by", cell: ({ name }) => name },
  { title: "objects", cell: ({ objects }) => objects.toLocaleString("en"), align: "right" },
  { title: "bytes", cell: ({ bytes }) => bytes.toLocaleString("en"), align: "right" },
  { title: "events to upload", cell: ({ waiting }) => waiting.toLocaleString("en"), align: "right" },
  { title: "archive", cell: ({ url }) => url },
];

export function showArchives(io: Io, topic: string, keepers: readonly Keeper[]): void {
  const rows = keepers.flatMap(({ name, archive }) => (archive === undefined ? [] : { ...archive, name }));
  if (rows.length === 0) return;
  io.out(table(COLUMNS, rows, io.columns));
  for (const { name, error, failingMs, damagedObjects } of rows) {
    if (error !== undefined) io.out(`the archive of ${name} has failed for ${duration(failingMs)}: ${error}\n`);
    if (damagedObjects > 0)
      io.out(`${name} has found damaged or missing objects: ${damagedObjects}; run \`mesh archive check ${topic}\`\n`);
  }
  for (const { name, archive } of keepers)
    if (archive === undefined) io.out(`${name} has no archive, so its live readers can miss old events\n`);
  if (new Set(rows.map(({ url }) => url)).size > 1)
    io.out(`the keepers of ${topic} have different archives; give all of them the same --archive\n`);
}
