/**
 * Builds the Rust crates of this repository, `interop/` and `packages/iroh-native/`. All checkouts use one cache.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { basename, delimiter, join, relative } from "node:path";
import { CACHE_DIR } from "./cache-dir.mjs";
import { digestOf, filesIn } from "./digest.mjs";

export const CARGO_MISSING = "cargo is missing (install Rust 1.91 or newer from https://rustup.rs, or set CARGO)";
const TARGET_DIR = join(CACHE_DIR, "interop-target");
/** The folder with the results of each of cargo's profiles. */
export const BUILT_CRATES = { release: join(TARGET_DIR, "release"), dev: join(TARGET_DIR, "debug") };
const BUILD_LIMIT_MS = 60 * 60_000;

export function findCargo() {
  const name = process.platform === "win32" ? "cargo.exe" : "cargo";
  const places = (process.env.PATH ?? "").split(delimiter).filter((place) => place !== "");
  const candidates = [...places, join(homedir(), ".cargo", "bin")].map((place) => join(place, name));
  return process.env.CARGO ?? candidates.find((path) => existsSync(path));
}

/**
 * Builds a crate with low priority and two parallel jobs, because the machine has other work. If nothing has changed,
 * the build takes a second. cargo shows its progress on standard error. Returns undefined on success, and otherwise the
 * reason for the failure.
 */
export function buildCrate(cargo, directory, profile, options = []) {
  touchIfChanged(directory);
  const args = ["build", "--profile", profile, "--locked", "--jobs", "2", ...options];
  // A cargo from rustup must not download another toolchain.
  const env = { ...process.env, CARGO_TARGET_DIR: TARGET_DIR, RUSTUP_AUTO_INSTALL: "0" };
  if (!process.stderr.isTTY) env.CARGO_TERM_COLOR = "never";
  const settings = { cwd: directory, env, stdio: ["ignore", 2, 2], timeout: BUILD_LIMIT_MS };
  const [command, ...first] = existsSync("/usr/bin/nice") ? ["/usr/bin/nice", "-n", "5", cargo] : [cargo];
  const run = spawnSync(command, [...first, ...args], settings);
  if (run.status === 0) return undefined;
  return `cargo ${args.join(" ")} in ${directory}: ${run.error?.message ?? run.signal ?? `exit code ${run.status}`}`;
}

/**
 * Updates the modification times of the sources if their content differs from the last build. All checkouts share one
 * build cache, and cargo compares only modification times. Without this update, cargo would reuse a newer build that
 * another checkout made from different sources.
 */
function touchIfChanged(directory) {
  const sources = relative(process.cwd(), join(directory, "src"));
  const stamp = join(TARGET_DIR, `${basename(directory)}.sources`);
  const digest = digestOf([sources]);
  if (existsSync(stamp) && readFileSync(stamp, "utf8") === digest) return;
  const now = new Date();
  for (const path of filesIn([sources])) utimesSync(path, now, now);
  mkdirSync(TARGET_DIR, { recursive: true });
  writeFileSync(stamp, digest);
}
