/**
 * Builds the native library, either with this machine's own compilers, or reproducibly for one of the `TARGETS`.
 *
 * A reproducible build produces the same bytes on every machine. It pins the versions of Rust and of zig, which serves
 * as C compiler and linker. It also replaces the local source paths with fixed paths.
 */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { CACHE_DIR } from "./cache-dir.mjs";
import { BUILT_CRATES, buildCrate } from "./cargo.mjs";
import { CRATE } from "./native-library.mjs";
import { patchCrates, patchOptions } from "./patched-crates.mjs";

const LIBRARIES = { win32: "meshwork_iroh_native.dll", darwin: "libmeshwork_iroh_native.dylib" };
const libraryFileOf = (os) => LIBRARIES[os] ?? "libmeshwork_iroh_native.so";
const RUST = "1.95.0";
const TOOLS = { ziglang: "0.17.1", "cargo-zigbuild": "0.24.1" };
const TOOLS_DIR = join(CACHE_DIR, `zig-${TOOLS.ziglang}-${TOOLS["cargo-zigbuild"]}`);
export const ZIG = join(TOOLS_DIR, "ziglang", "zig");
/** On musl, Node.js can load the native library only if the library links to the C runtime dynamically. */
const DYNAMIC = "-Ctarget-feature=-crt-static";
/**
 * The platforms whose libraries can be built on Linux. `glibc` is the oldest version on which a library runs.
 * @type {Record<string, { triple: string, glibc?: string, flags?: string }>}
 */
export const TARGETS = {
  "linux-x64-gnu": { triple: "x86_64-unknown-linux-gnu", glibc: "2.17" },
  "linux-arm64-gnu": { triple: "aarch64-unknown-linux-gnu", glibc: "2.17" },
  "linux-arm-gnu": { triple: "armv7-unknown-linux-gnueabihf", glibc: "2.28" },
  "linux-x64-musl": { triple: "x86_64-unknown-linux-musl", flags: DYNAMIC },
  "linux-arm64-musl": { triple: "aarch64-unknown-linux-musl", flags: DYNAMIC },
  "win32-x64": { triple: "x86_64-pc-windows-gnullvm" },
};
/** These crates are optimised for size, because they rarely run. */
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

/** Builds the native library with this machine's own compilers. Returns the library's path, or why the build failed. */
export function buildForThisMachine(cargo) {
  const patched = join(CACHE_DIR, "patched-crates");
  const { failure } = patchCrates(cargo, patched);
  const error = failure ?? buildCrate(cargo, CRATE, "release", patchOptions(patched));
  if (error !== undefined) return { failure: error };
  return { library: join(BUILT_CRATES.release, libraryFileOf(process.platform)) };
}

/** Builds the native library for a platform. The result is byte-identical on every machine. */
export function buildReproducibly(cargo, platform) {
  const workspace = join(CACHE_DIR, "iroh-native");
  const { triple, glibc, flags } = TARGETS[platform];
  const target = glibc === undefined ? triple : `${triple}.${glibc}`;
  const [os] = platform.split("-");
  const toolsFailure = installTools(TOOLS_DIR);
  if (toolsFailure !== undefined) return { failure: toolsFailure };
  const env = {
    ...process.env,
    PATH: `${join(TOOLS_DIR, "bin")}${delimiter}${dirname(cargo)}${delimiter}${process.env.PATH}`,
    CARGO_ZIGBUILD_ZIG_PATH: ZIG,
    RUSTUP_TOOLCHAIN: RUST,
    RUSTUP_AUTO_INSTALL: "0",
  };
  const { stdout } = spawnSync("rustc", ["--version"], { env, encoding: "utf8" });
  if (!stdout?.startsWith(`rustc ${RUST} `)) return { failure: `needs Rust ${RUST}: rustup toolchain install ${RUST}` };

  // Copy all sources into one workspace, because the compiler's output depends on each crate's path relative to the
  // workspace. Fresh copies also force a rebuild, because cargo compares only modification times.
  for (const name of ["Cargo.toml", "Cargo.lock", "build.rs", "src"]) {
    rmSync(join(workspace, name), { recursive: true, force: true });
    cpSync(join(CRATE, name), join(workspace, name), { recursive: true });
  }
  const { failure, crates } = patchCrates(cargo, workspace);
  if (failure !== undefined) return { failure };
  env.RUSTFLAGS = `--remap-path-prefix=${workspace}=/meshwork --remap-path-prefix=${crates}=/crates`;
  if (flags !== undefined) env.RUSTFLAGS += ` ${flags}`;
  if (os === "win32") env.LIBNODE_PATH = emptyLibnode(join(workspace, "libnode"));
  // When cross-compiling, build Rust's standard library from source. Not every Rust installation has it precompiled for
  // other targets.
  const buildsStd = platform !== "linux-x64-gnu";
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
    target,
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
    library: join(workspace, "target", triple, "release", libraryFileOf(os)),
    target,
  };
}

/**
 * Creates empty `libnode` files, because the Rust crate napi-build requires them to exist. They can be empty, because
 * the native library looks up the functions of Node.js at run time.
 */
function emptyLibnode(directory) {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "libnode.dll"), "");
  for (const name of ["libnode.a", "libnode.dll.a"]) writeFileSync(join(directory, name), "!<arch>\n");
  return directory;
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
