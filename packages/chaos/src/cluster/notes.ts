/**
 * Files in which nodes list the test messages that they have received. There is one file for each node id. A duplicate
 * of a node has the same id, so the file also lists the messages that the duplicate has received.
 */
import { readdirSync, readFileSync, truncateSync } from "node:fs";
import { join } from "node:path";

const SUFFIX = ".notes";

export const notesFileOf = (id: string) => `${id}${SUFFIX}`;

/** Returns the ids of all received messages from all files. */
export function readNotes(directory: string): string[] {
  return notesFiles(directory).flatMap((path) =>
    readFileSync(path, "utf8")
      .split("\n")
      .filter((line) => line !== ""),
  );
}

/** Truncates the files instead of deleting them, because nodes have them open for appending. */
export function emptyNotes(directory: string): void {
  for (const path of notesFiles(directory)) truncateSync(path);
}

function notesFiles(directory: string): string[] {
  return readdirSync(directory)
    .filter((name) => name.endsWith(SUFFIX))
    .map((name) => join(directory, name));
}
