/**
 * Installs SeaweedFS, a real S3 server, from conda-forge. It goes into the cache directory that all checkouts share.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { CACHE_DIR } from "./cache-dir.mjs";
import { CannotInstall, install, run, succeeds } from "./cached-programs.mjs";

export const SEAWEEDFS_VERSION = "4.18";
const DIRECTORY = join(CACHE_DIR, `seaweedfs-${SEAWEEDFS_VERSION}`);
const weedIn = (directory) => join(directory, "bin", "weed");

/**
 * Installs SeaweedFS if it is not cached yet, and returns the path of its program `weed`. Throws CannotInstall.
 * @param {(line: string) => void} log
 * @returns {string}
 */
export function installSeaweedFs(log) {
  if (!existsSync(weedIn(DIRECTORY))) install(DIRECTORY, weedIn, (staging) => fromCondaForge(staging, log));
  return weedIn(DIRECTORY);
}

function fromCondaForge(directory, log) {
  const tool = ["micromamba", "mamba", "conda"].find((name) => succeeds(name, ["--version"]));
  if (tool === undefined) throw new CannotInstall("installing SeaweedFS needs micromamba, mamba or conda");
  log(`  installing SeaweedFS ${SEAWEEDFS_VERSION} into ${DIRECTORY}`);
  run("install SeaweedFS", tool, [
    "create",
    "-y",
    "-p",
    directory,
    "--override-channels",
    "-c",
    "conda-forge",
    `seaweedfs=${SEAWEEDFS_VERSION}`,
  ]);
}
