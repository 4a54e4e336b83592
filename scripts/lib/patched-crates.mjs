/**
 * Copies the sources of the third-party crates that we patch, and applies `packages/iroh-native/patches` to the copies.
 */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { filesIn } from "./digest.mjs";
import { readPatches } from "./native-library.mjs";

/**
 * cargo uses this manifest to download the original sources of the crates that we patch. The crate in `interop/`
 * depends on the same versions of these crates as the native library does, but without the patches.
 */
const REFERENCE = join(import.meta.dirname, "..", "..", "interop", "Cargo.toml");

/** Returns the names of the patched crates. Each file path in a patch begins with the name of its crate. */
export const patchedCrates = () => [
  ...new Set(readPatches().flatMap(({ diff }) => diff.match(/(?<=^diff --git a\/)[^/]+/gm))),
];

/**
 * Returns the command-line options that make cargo use the patched Rust crates in `directory`.
 * @param {string} directory
 */
export const patchOptions = (directory) =>
  patchedCrates().flatMap((name) => [
    "--config",
    `patch.crates-io.${name}.path=${JSON.stringify(join(directory, name))}`,
  ]);

/**
 * Rewrites the text of a `Cargo.lock`, so that the patched crates appear to come from the registry, like all other
 * crates.
 * @param {string} lock
 */
export function withOriginalSources(lock) {
  const [source] = /^source = "registry.*$/m.exec(lock);
  return lock.replace(new RegExp(`^name = "(${patchedCrates().join("|")})"\nversion = .*$`, "gm"), `$&\n${source}`);
}

/**
 * Copies the Rust crates that we patch to `target`, and applies the patches. On success it returns `{ crates }`, the
 * directory in which cargo keeps the original sources of all crates. Otherwise it returns `{ failure }` with an error
 * message.
 * @param {string} cargo
 * @param {string} target gets a directory for each patched crate
 * @param {(crate: string) => void} [adapt] makes further changes in the directory of each crate
 */
export function patchCrates(cargo, target, adapt) {
  const args = ["metadata", "--format-version", "1", "--locked", "--manifest-path", REFERENCE];
  const run = spawnSync(cargo, args, {
    encoding: "utf8",
    maxBuffer: 1 << 28,
    env: { ...process.env, RUSTUP_AUTO_INSTALL: "0" },
  });
  if (run.status !== 0) return { failure: `cargo ${args.join(" ")}: ${run.error?.message ?? run.stderr.trim()}` };
  const { packages } = JSON.parse(run.stdout);
  const sourceOf = (name) => dirname(packages.find((each) => each.name === name).manifest_path);
  const names = patchedCrates();
  mkdirSync(target, { recursive: true });
  const stage = mkdtempSync(join(target, "patching-"));
  try {
    for (const name of names) cpSync(sourceOf(name), join(stage, name), { recursive: true });
    const failure = applyPatches(stage);
    if (failure !== undefined) return { failure };
    for (const name of names) adapt?.(join(stage, name));
    for (const name of names) replaceIfChanged(join(target, name), join(stage, name));
    return { crates: dirname(sourceOf(names[0])) };
  } finally {
    rmSync(stage, { recursive: true, force: true });
  }
}

function applyPatches(directory) {
  // Hide any enclosing repository, because `git apply` would otherwise skip the patches without an error.
  const env = { ...process.env, GIT_DIR: join(directory, "no-repository") };
  for (const { name, diff } of readPatches()) {
    const args = ["-c", "core.autocrlf=false", "apply", "--whitespace=nowarn"];
    const run = spawnSync("git", args, { cwd: directory, env, input: diff, encoding: "utf8" });
    if (run.status !== 0) return `cannot apply ${name}: ${run.error?.message ?? run.stderr.trim()}`;
  }
  return undefined;
}

/**
 * Replaces a crate's directory only if its content has changed. An unchanged crate keeps its modification times, so
 * cargo does not compile it again.
 */
function replaceIfChanged(current, next) {
  const isUnchanged = (file) => {
    const twin = join(current, relative(next, file));
    return existsSync(twin) && readFileSync(twin).equals(readFileSync(file));
  };
  if (filesIn([next]).every(isUnchanged)) return;
  rmSync(current, { recursive: true, force: true });
  renameSync(next, current);
}
