/** Detects that a node's disk has turned read-only, which is how Linux reacts to the errors of a failing SD card. */
import { open } from "node:fs/promises";
import { join } from "node:path";
import { isReadOnly } from "@meshwork/log";

/**
 * Opens a file for writing and closes it again, which writes nothing to the card. Asking for the mount's flags would not
 * be enough, because ext4 leaves them unchanged when it stops writing after an error.
 */
export function hasReadOnlyDisk(dataDir: string): Promise<boolean> {
  return open(join(dataDir, "identity.json"), "r+")
    .then((file) => file.close())
    .then(() => false, isReadOnly);
}
