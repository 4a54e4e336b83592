/** Removes what a killed run has left of a file that it was writing. Such a copy can contain a secret key. */
import { rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { isRunning } from "@meshwork/telemetry/process";
import { entriesOf } from "../control/node-directories.js";

/** A process writes `PATH.PID.tmp` before it gives the file its name. The file of another process that still runs stays. */
export function removeTemporaryFiles(path: string): void {
  for (const { name } of entriesOf(dirname(path))) {
    const [, target, digits] = /^(.*)\.(\d+)\.tmp$/.exec(name) ?? [];
    const pid = Number(digits);
    if (target === basename(path) && (pid === process.pid || !isRunning({ pid })))
      rmSync(join(dirname(path), name), { force: true });
  }
}
