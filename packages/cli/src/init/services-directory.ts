/** Creates `/var/lib/meshwork`, which contains the data directories of the services. */
import { chmodSync, statSync } from "node:fs";
import { makeDirectory } from "@meshwork/node";

const EVERYBODY_MAY_ENTER = 0o111;

/** Each service has its own user, who must be able to pass through the directory even if root has a strict umask. */
export function makeServicesDirectory(path: string): void {
  makeDirectory(path, 0o755);
  const { mode } = statSync(path);
  if ((mode & EVERYBODY_MAY_ENTER) !== EVERYBODY_MAY_ENTER) chmodSync(path, mode | EVERYBODY_MAY_ENTER);
}
