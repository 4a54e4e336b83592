/**
 * Builds the native library: for this machine with its own compilers, or reproducibly for the repository.
 *
 * A reproducible build depends on nothing of the machine: the versions of Rust and of zig, which compiles C and links, are fixed, and the paths of the
 * sources are replaced. Linked for glibc 2.17, the library runs on each Linux that Node.js supports.
 */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { CACHE_DIR } from "./cache-dir.mjs";
import { BUILT_CRATES, buildCrate } from "./cargo.mjs";
import { CRATE } from "./native-library.mjs";
import { patchCrates, patchOptions } from "./patched-crates.mjs";

const LIBRARIES = { win32: "meshwork_iroh_native.dll", darwin: "libmeshwork_iroh_native.dylib" };
const RUST = "1.95.0";
const TOOLS = { ziglang: "0.17.1", "cargo-zigbuild": "0.24.1" };
const TARGETS = {
  "linux-x64-gnu": "x86_64-unknown-linux-gnu",
  "linux-arm64-gnu": "aarch64-unknown-linux-gnu",
};
const GLIBC = "2.17";
/** Their speed does not matter, so they are compiled for size. */
const RARELY_RUN = [
  "netdev",
  "netlink-packet-core",
  "netlink-packet-route",
  "netlink-proto",
  "netlink-sys",
  "netwatch",
  "reqwest",
  "hyper",
  "hyper-util",
  "hyper-rustls",
  "http",
  "httparse",
  "tower",
  "tower-http",
  "url",
  "idna",
  "icu_normalizer",
  "icu_properties",
  "icu_locale_core",
  "icu_provider",
  "icu_collections",
  "n0-dns-resolver",
  "simple-dns",
  "iroh-dns",
];

/** Returns the path of the library, or why the build failed. */
export function buildForThisMachine(cargo) {
  const patched = join(CACHE_DIR, "patched-crates");
  const { failure } = patchCrates(cargo, patched);
  const error = failure ?? buildCrate(cargo, CRATE, patchOptions(patched));
  if (error !== undefined) return { failure: error };
  return { library: join(BUILT_CRATES, LIBRARIES[process.platform] ?? "libmeshwork_iroh_native.so") };
}

/** The same bytes on every machine. */
export function buildReproducibly(cargo, platform) {
  const workspace = join(CACHE_DIR, "iroh-native");
  const tools = join(CACHE_DIR, `zig-${TOOLS.ziglang}-${TOOLS["cargo-zigbuild"]}`);
  const target = TARGETS[platform];
  if (target === undefined) return { failure: `there is no reproducible build for ${platform}` };
  const toolsFailure = installTools(tools);
  if (toolsFailure !== undefined) return { failure: toolsFailure };
  const env = {
    ...process.env,
    PATH: `${join(tools, "bin")}${delimiter}${dirname(cargo)}${delimiter}${process.env.PATH}`,
    CARGO_ZIGBUILD_ZIG_PATH: join(tools, "ziglang", "zig"),
    RUSTUP_TOOLCHAIN: RUST,
    RUSTUP_AUTO_INSTALL: "0",
  };
  const { stdout } = spawnSync("rustc", ["--version"], { env, encoding: "utf8" });
  if (!stdout?.startsWith(`rustc ${RUST} `)) return { failure: `needs Rust ${RUST}: rustup toolchain install ${RUST}` };

  // The compiler mixes the places of crates into its output, relative to the workspace. So all sources are in one. The copies are new, so that cargo,
  // which compares only times, compiles them even if it has built other sources since.
  for (const name of ["Cargo.toml", "Cargo.lock", "build.rs", "src"]) {
    rmSync(join(workspace, name), { recursive: true, force: true });
    cpSync(join(CRATE, name), join(workspace, name), { recursive: true });
  }
  const { failure, crates } = patchCrates(cargo, workspace);
  if (failure !== undefined) return { failure };
  env.RUSTFLAGS = `--remap-path-prefix=${workspace}=/meshwork --remap-path-prefix=${crates}=/crates`;
  // Not every distribution of Rust has a compiled standard library for ARM, but each has its source.
  const buildsStd = platform === "linux-arm64-gnu";
  if (buildsStd) {
    const sysroot = spawnSync("rustc", ["--print", "sysroot"], { env, encoding: "utf8" }).stdout.trim();
    const std = join(sysroot, "lib", "rustlib", "src", "rust");
    if (!existsSync(std)) return { failure: `needs rust-src: rustup component add --toolchain ${RUST} rust-src` };
    env.RUSTFLAGS += ` --remap-path-prefix=${std}=/rust`;
    env.RUSTC_BOOTSTRAP = "1";
  }
  const sizes = RARELY_RUN.flatMap((name) => ["--config", `profile.release.package.${name}.opt-level="s"`]);
  const args = [
    "zigbuild",
    "--release",
    "--locked",
    "--jobs",
    "2",
    "--target",
    `${target}.${GLIBC}`,
    ...(buildsStd ? ["-Zbuild-std=std,panic_unwind"] : []),
    ...patchOptions("."),
    ...sizes,
  ];
  const run = spawnSync("nice", ["-n", "19", "cargo-zigbuild", ...args], {
    cwd: workspace,
    env,
    stdio: ["ignore", 2, 2],
  });
  if (run.status !== 0)
    return { failure: `cargo-zigbuild: ${run.error?.message ?? run.signal ?? `exit code ${run.status}`}` };
  return {
    workspace,
    library: join(workspace, "target", target, "release", "libmeshwork_iroh_native.so"),
    target: `${target}.${GLIBC}`,
  };
}

function installTools(directory) {
  if (existsSync(directory)) return undefined;
  const packages = Object.entries(TOOLS).map(([name, version]) => `${name}==${version}`);
  mkdirSync(dirname(directory), { recursive: true });
  const args = ["-m", "pip", "install", "--quiet", "--no-deps", "--target", `${directory}.new`, ...packages];
  const run = spawnSync("python3", args, { encoding: "utf8" });
  if (run.status !== 0) return `python3 ${args.join(" ")}: ${run.error?.message ?? run.stderr.trim()}`;
  renameSync(`${directory}.new`, directory);
  return undefined;
}
