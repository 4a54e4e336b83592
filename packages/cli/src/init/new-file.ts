/** Creates the files of `mesh init`. An existing file is never replaced, and a crash leaves no partial file. */
import { dirname } from "node:path";
import { attempt } from "@meshwork/base";
import { createFile as createWholeFile } from "@meshwork/log";
import { makeDirectory, readTextFile } from "@meshwork/node";
import { ReportedError } from "../terminal/failure.js";
import { removeTemporaryFiles } from "./temporary-files.js";

/** What has happened to a file. `differs` means that the file already exists with other content, which is kept. */
export type FileOutcome = "created" | "unchanged" | "differs";

export interface WrittenFile {
  readonly path: string;
  readonly outcome: FileOutcome;
}

/** Creates the file unless it exists. Throws MESH_E_DATA_DIR. */
export function createFile(path: string, content: string, mode: number): WrittenFile {
  orCannotWrite(path, () => removeTemporaryFiles(path));
  const existing = attempt(() => readTextFile(path));
  if (existing !== undefined) return { path, outcome: existing === content ? "unchanged" : "differs" };
  return orCannotWrite(path, () => {
    makeDirectory(dirname(path), 0o755);
    createWholeFile(path, content, mode);
    return { path, outcome: "created" };
  });
}

export function orCannotWrite<T>(path: string, write: () => T): T {
  try {
    return write();
  } catch (error) {
    const message = `${path} cannot be written: ${(error as Error).message}`;
    throw new ReportedError("MESH_E_DATA_DIR", message, "remove the cause, then run the same command again");
  }
}
