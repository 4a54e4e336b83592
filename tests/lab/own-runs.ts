/** Gives these tests their own temporary directory. `mesh chaos stop` ends all runs in a temporary directory, so it must not find other people's. */
import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeLeftOvers } from "meshwork/chaos";

export default function setup() {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-lab-"));
  // PostgreSQL runs as another user, and has to reach its own directory below this one.
  chmodSync(directory, 0o711);
  process.env.TMPDIR = directory;
  return async () => {
    const left = await removeLeftOvers();
    if (left.length > 0) throw new Error(`still there: ${left.join(", ")}`);
    rmSync(directory, { recursive: true, force: true });
  };
}
