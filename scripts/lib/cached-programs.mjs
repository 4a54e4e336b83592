/**
 * Helps test suites to install programs into the cache that all checkouts share, by default `~/.cache/meshwork`.
 *
 * Each program is installed into a temporary directory, which gets its final name only when the installation is
 * complete.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { CACHE_DIR } from "./cache-dir.mjs";

/** Thrown if this machine lacks a tool that the installation needs. */
export class CannotInstall extends Error {}

/**
 * The first lines of a shell script that unpacks Debian packages into the directory `$1`. They define the commands `apt
 * get` and `apt cache`, which use private package lists. The system's lists are empty on a new machine, and only root
 * may update them.
 */
export const PRIVATE_APT = `set -eu
cd "$1/.." && mkdir -p lists/partial cache
apt() { tool=$1; shift; LC_ALL=C "apt-$tool" -o Dir::State::Lists="$PWD/lists" -o Dir::Cache="$PWD/cache" -o APT::Sandbox::User="$(id -un)" "$@"; }`;

export const pythonIn = (directory) => join(directory, "bin", "python");

/**
 * Installs a program. `fill` writes the files into a temporary directory, which is then renamed to `directory`.
 * `programIn` returns the program's path within a given directory.
 */
export function install(directory, programIn, fill) {
  mkdirSync(CACHE_DIR, { recursive: true });
  const temporary = mkdtempSync(`${directory}-new-`);
  const staging = join(temporary, "files");
  try {
    fill(staging);
    // If another checkout has installed the same program meanwhile, keep that installation and discard ours.
    if (existsSync(programIn(directory))) return;
    rmSync(directory, { recursive: true, force: true });
    renameSync(staging, directory);
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

export const succeeds = (command, args) => spawnSync(command, args, { stdio: "ignore" }).status === 0;

export function run(purpose, command, args) {
  const { status, stderr, error } = spawnSync(command, args, { encoding: "utf8", stdio: ["ignore", "ignore", "pipe"] });
  if (status === 0) return;
  const cause = error?.message ?? stderr.trim().split("\n").slice(-3).join(" ");
  throw new CannotInstall(`cannot ${purpose}: ${cause}`);
}
