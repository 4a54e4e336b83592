/** Creates the files of `mesh init`. An existing file is never replaced, and a crash leaves no partial file. */
import { closeSync, constants, copyFileSync, fsyncSync, linkSync, openSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { makeDirectory, readTextFile } from "@meshwork/node";
import { ReportedError } from "../terminal/failure.js";
import { attempt } from "../terminal/optional.js";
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
  const temporary = `${path}.${process.pid}.tmp`;
  return orCannotWrite(path, () => {
    makeDirectory(dirname(path), 0o755);
    const handle = openSync(temporary, "wx", mode);
    try {
      writeFileSync(handle, content);
      fsyncSync(handle);
      publish(temporary, path);
    } finally {
      closeSync(handle);
      rmSync(temporary, { force: true });
    }
    return { path, outcome: "created" };
  });
}

/**
 * Gives the file its final name by creating a hard link. Unlike a rename, this fails if the name exists. On file
 * systems without hard links, such as FAT, the file is copied instead.
 */
function publish(temporary: string, path: string): void {
  try {
    linkSync(temporary, path);
  } catch {
    copyFileSync(temporary, path, constants.COPYFILE_EXCL);
  }
}

export function orCannotWrite<T>(path: string, write: () => T): T {
  try {
    return write();
  } catch (error) {
    const message = `${path} cannot be written: ${(error as Error).message}`;
    throw new ReportedError("MESH_E_DATA_DIR", message, "remove the cause, then run the same command again");
  }
}
