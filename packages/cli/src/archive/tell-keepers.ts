/** Hands the damaged and missing objects that `mesh archive check` has found to the keepers on this machine. */
import { existsSync, realpathSync } from "node:fs";
import { join, resolve } from "node:path";
import type { ArchiveReport } from "@meshwork/events";
import { DEFAULT_DATA_DIR } from "../console-client/console-client.js";
import { isOfOtherUser } from "../console-client/file-owner.js";
import { type HandOver, handFindings } from "../control/hand-findings.js";
import { directoriesOfNodes, subdirectories } from "../control/node-directories.js";
import { listedDirectories } from "../control/running-list.js";
import type { Io } from "../terminal/io.js";

/** A keeper notices missing objects by listing its bucket, so a long range needs no list of all its numbers. */
const MAX_OBJECTS = 1_000;

/** `named` is the data directory that the settings name. Resolves with undefined if there is nothing to repair. */
export async function tellKeepers(
  io: Io,
  topic: string,
  faults: ArchiveReport["faults"],
  named: string | undefined,
): Promise<HandOver[] | undefined> {
  const objects = faults
    .filter(({ kind, isAccepted }) => !isAccepted && (kind === "damaged" || kind === "missing" || kind === "gap"))
    .flatMap(({ number, lastNumber }) =>
      Array.from({ length: Math.min(MAX_OBJECTS, lastNumber - number + 1) }, (_, at) => number + at),
    );
  if (objects.length === 0) return undefined;
  const near = [...directoriesOfNodes(resolve(io.cwd, DEFAULT_DATA_DIR)), ...subdirectories(io.cwd)];
  const found = [...near, ...listedDirectories(io.env)].filter((dataDir) => !isOfOtherUser(dataDir, dataDir));
  // Only a keeper that archives the topic has the file `archive` beside its log.
  const keepers = (named === undefined ? found : [resolve(io.cwd, named), ...found])
    .filter((dataDir) => existsSync(join(dataDir, "topics", topic, "archive")))
    .map((dataDir) => realpathSync(dataDir));
  const handOvers: HandOver[] = [];
  for (const dataDir of new Set(keepers))
    handOvers.push(await handFindings(io, dataDir, [{ topic, files: [], objects }]));
  return handOvers;
}
