/**
 * Compiles the Rust tests of the native library and of the third-party crates that we patch, without optimisation.
 *
 * All crates share one Cargo workspace. Each dependency is therefore compiled once, in the version that the native
 * library uses. Dependencies that only the tests need have no locked version.
 */
import { spawnSync } from "node:child_process";
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { CACHE_DIR } from "./cache-dir.mjs";
import { CRATE } from "./native-library.mjs";
import { patchCrates, patchedCrates, patchOptions } from "./patched-crates.mjs";

const WORKSPACE = join(CACHE_DIR, "crate-tests");
const FEATURES = "tokio/full,tokio/test-util,iroh/test-utils,iroh/metrics,noq/bloom";
/**
 * The test targets. Besides the unit tests, two of tokio's integration tests run, because our tokio patch extends the
 * scheduler and the I/O driver.
 */
const TARGETS = ["--lib", "--test", "rt_basic", "--test", "io_driver"];
/**
 * Matches large dev-dependencies, which are removed from the manifests. They are needed only by examples, benchmarks
 * and tests that we do not run.
 */
const UNUSED =
  /^\[.*dev-dependencies\.(criterion|patchbay|testdir|indicatif|wasm-bindgen-test|futures-concurrency)\]\n(.+\n)*/gm;

/**
 * Compiles the Rust tests. Returns the test executables, or the reason why the build failed.
 * @param {string} cargo
 * @returns {{ programs?: { name: string, file: string, directory: string }[], failure?: string }}
 */
export function buildCrateTests(cargo) {
  const trim = (crate) => edit(join(crate, "Cargo.toml"), (text) => text.replace(UNUSED, ""));
  const { failure } = patchCrates(cargo, WORKSPACE, trim);
  if (failure !== undefined) return { failure };
  for (const name of ["Cargo.toml", "Cargo.lock", "build.rs", "src", "tests"]) {
    rmSync(join(WORKSPACE, name), { recursive: true, force: true });
    cpSync(join(CRATE, name), join(WORKSPACE, name), { recursive: true });
  }
  const members = `[workspace]\nmembers = ${JSON.stringify(patchedCrates())}`;
  edit(join(WORKSPACE, "Cargo.toml"), (text) => text.replace("[workspace]", members));

  const selection = ["--workspace", "--no-default-features", "--features", FEATURES, ...TARGETS];
  const args = ["test", "--no-run", "--jobs", "2", "--message-format=json-render-diagnostics", ...selection];
  const run = spawnSync(cargo, [...args, ...patchOptions(".")], {
    cwd: WORKSPACE,
    env: { ...process.env, RUSTUP_AUTO_INSTALL: "0", CARGO_PROFILE_DEV_DEBUG: "0", CARGO_INCREMENTAL: "0" },
    stdio: ["ignore", "pipe", 2],
    encoding: "utf8",
    maxBuffer: 1 << 28,
  });
  if (run.status !== 0)
    return { failure: `cargo test: ${run.error?.message ?? run.signal ?? `exit code ${run.status}`}` };
  const programs = run.stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line))
    .filter(({ executable }) => executable)
    .map((built) => ({ name: built.target.name, file: built.executable, directory: dirname(built.manifest_path) }));
  return { programs };
}

/**
 * @param {string} file
 * @param {(text: string) => string} change
 */
function edit(file, change) {
  writeFileSync(file, change(readFileSync(file, "utf8")));
}
