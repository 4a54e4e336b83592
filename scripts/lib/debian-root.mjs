/** Installs the files of a minimal Debian into the cache. They include apt and systemd, but no Node.js. Needs root. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { CACHE_DIR } from "./cache-dir.mjs";
import { CannotInstall, install, run, succeeds } from "./cached-programs.mjs";

const RELEASE = "bookworm";
const systemdIn = (root) => join(root, "usr/bin/systemctl");

/** Returns the directory with Debian's files. Throws CannotInstall if they are missing and cannot be downloaded. */
export function debianRoot() {
  const root = join(CACHE_DIR, `debian-${RELEASE}`);
  if (existsSync(systemdIn(root))) return root;
  if (!succeeds("mmdebstrap", ["--version"])) throw new CannotInstall("needs mmdebstrap (apt-get install mmdebstrap)");
  install(root, systemdIn, (staging) =>
    run("install Debian", "mmdebstrap", ["--variant=apt", "--include=systemd-sysv", RELEASE, staging]),
  );
  return root;
}
