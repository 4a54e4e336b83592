/**
 * Gives the lab tests their own TMPDIR. Chaos runs register themselves there, and `mesh chaos stop` ends every run that
 * it finds. With a shared TMPDIR, the tests would stop other people's runs.
 */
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
