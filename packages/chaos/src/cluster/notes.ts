/**
 * Files in which nodes list the test messages that they have received. There is one file for each node id. If a test
 * starts a second process with a node's identity, both processes write to the same file.
 */
import { readdirSync, readFileSync, truncateSync } from "node:fs";
import { join } from "node:path";

const SUFFIX = ".notes";

export const notesFileOf = (id: string) => `${id}${SUFFIX}`;

/**
 * Each node writes the ids of the messages that it receives to its own file in `directory`. Returns the ids from all
 * these files.
 */
export function readNotes(directory: string): string[] {
  return notesFiles(directory).flatMap((path) =>
    readFileSync(path, "utf8")
      .split("\n")
      .filter((line) => line !== ""),
  );
}

/**
 * Empties the files in which the nodes list their received test messages. The files are truncated instead of deleted,
 * because the nodes have them open for appending.
 */
export function emptyNotes(directory: string): void {
  for (const path of notesFiles(directory)) truncateSync(path);
}

function notesFiles(directory: string): string[] {
  return readdirSync(directory)
    .filter((name) => name.endsWith(SUFFIX))
    .map((name) => join(directory, name));
}
