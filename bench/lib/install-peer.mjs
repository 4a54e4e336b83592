/**
 * Installs the programs for comparisons, such as js-libp2p. They go into the cache directory, so that the project
 * itself does not depend on them. Each program has a folder in `bench/peers/` with its pinned versions.
 */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { CACHE_DIR } from "../../scripts/lib/cache-dir.mjs";
import { digestOf } from "../../scripts/lib/digest.mjs";

/** Returns the directory of the installed packages. Throws if the registry cannot be reached. */
export function installPeer(name) {
  const pinned = fileURLToPath(new URL(`../peers/${name}`, import.meta.url));
  const directory = join(CACHE_DIR, `${name}-${digestOf([pinned]).slice(0, 12)}`);
  if (existsSync(directory)) return directory;
  mkdirSync(CACHE_DIR, { recursive: true });
  const building = mkdtempSync(join(CACHE_DIR, `${name}-new-`));
  try {
    cpSync(pinned, building, { recursive: true });
    execFileSync("npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"], { cwd: building });
    renameSync(building, directory);
  } finally {
    rmSync(building, { recursive: true, force: true });
  }
  return directory;
}
