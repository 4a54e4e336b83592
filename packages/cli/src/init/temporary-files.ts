/** Removes the temporary files that a killed `mesh init` has left behind, because they can contain a secret key. */
import { rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { isRunning } from "@meshwork/telemetry/process";
import { entriesOf } from "../control/node-directories.js";

/**
 * Removes the temporary files named `PATH.PID.tmp`. A process first writes under that name, and then moves the file to
 * `path`. A temporary file is kept if it belongs to another running process.
 */
export function removeTemporaryFiles(path: string): void {
  for (const { name } of entriesOf(dirname(path))) {
    const [, target, digits] = /^(.*)\.(\d+)\.tmp$/.exec(name) ?? [];
    const pid = Number(digits);
    if (target === basename(path) && (pid === process.pid || !isRunning({ pid })))
      rmSync(join(dirname(path), name), { force: true });
  }
}
