/**
 * Manages the files of the native library in `packages/iroh-native`. Finished builds are checked in under `prebuilt/`,
 * and `npm run native` builds the library from source. Nodes load the copy in `dist/`. Each build of the project
 * removes that copy if the library's sources have changed.
 */
import { createHash } from "node:crypto";
import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { filesIn } from "./digest.mjs";

const root = join(dirname(fileURLToPath(import.meta.url)), "..", "..");
export const CRATE = join(root, "packages", "iroh-native");
export const PREBUILT = join(CRATE, "prebuilt");
export const NATIVE_LICENSES = join(PREBUILT, "licenses.md");
const MANIFEST = join(PREBUILT, "manifest.json");

/** The name of this platform, formed in the same way as in `packages/transport/src/native/load.ts`. */
export const PLATFORM = [process.platform, process.arch, libc()].filter((part) => part !== undefined).join("-");

const DIST = join(CRATE, "dist");
/** @param {string} platform */
export const libraryOf = (platform) => join(DIST, `${platform}.node`);
/** The path of the native library that nodes load when they run from this checkout. */
export const NATIVE_LIBRARY = libraryOf(PLATFORM);
/** Returns the path of the stamp file that records the digest of a library's sources. */
const stampOf = (library) => `${library}.sources`;

function libc() {
  if (process.platform !== "linux") return undefined;
  process.report.excludeNetwork = true;
  return process.report.getReport().header.glibcVersionRuntime === undefined ? "musl" : "gnu";
}

/**
 * Returns the source patches for the native library, in the order in which they are applied. Each patch is split into
 * its descriptive header and its diff. Only the diff counts as a source of the library, so editing a header does not
 * require a new build.
 */
export function readPatches() {
  const paths = filesIn([join(CRATE, "patches")]).filter((path) => path.endsWith(".patch"));
  return paths.map((path) => {
    const text = readFileSync(path, "utf8");
    const start = text.search(/^diff --git /m);
    if (start < 0) throw new Error(`${path} is not in the format of git diff`);
    return { name: basename(path), header: text.slice(0, start), diff: text.slice(start) };
  });
}

/** Returns a hash of the native library's sources: its Rust code, its build files and its patches. */
export function sourcesDigest() {
  const named = ["Cargo.toml", "Cargo.lock", "build.rs"].map((name) => join(CRATE, name));
  const files = [...named, ...filesIn([join(CRATE, "src")])];
  const hash = createHash("sha256");
  for (const path of files) {
    hash
      .update(`${relative(root, path).replaceAll("\\", "/")}\0`)
      .update(readFileSync(path))
      .update("\0");
  }
  for (const { diff } of readPatches()) hash.update(diff);
  return hash.digest("hex");
}

/**
 * Reads the list of prebuilt native libraries. Each platform's entry has the Rust compiler's target, the hash of the
 * library's sources, and the hash and size of the library's file.
 */
export const readManifest = () => (existsSync(MANIFEST) ? JSON.parse(readFileSync(MANIFEST, "utf8")) : {});

export function writeManifest(rows) {
  writeFileSync(MANIFEST, `${JSON.stringify(rows, null, 2)}\n`);
}

/** Returns the checked-in libraries that were built from the current sources. */
export function prebuiltLibraries() {
  const sources = sourcesDigest();
  const platforms = Object.entries(readManifest()).filter(([, row]) => row.sources === sources);
  return platforms.map(([platform]) => ({ platform, file: join(PREBUILT, `${platform}.node`) }));
}

/** Copies a build of the native library into `dist/`, where nodes and `npm run pack` find it. */
export function placeLibrary(file, sources, platform = PLATFORM) {
  const library = libraryOf(platform);
  mkdirSync(DIST, { recursive: true });
  copyFileSync(file, `${library}.new`);
  // Replace the file by renaming, because running nodes have the old file mapped into memory.
  renameSync(`${library}.new`, library);
  writeFileSync(stampOf(library), sources);
}

function removeOutdatedLibraries(sources) {
  for (const file of existsSync(DIST) ? filesIn([DIST]) : []) {
    const isCurrent = existsSync(stampOf(file)) && readFileSync(stampOf(file), "utf8") === sources;
    if (file.endsWith(".node") && !isCurrent) rmSync(file, { force: true });
  }
}

/**
 * Copies the prebuilt native library for this platform into `dist/`, as part of each build. Returns a message for the
 * user if the library's source code has changed since the library was built.
 */
export function placePrebuiltLibrary() {
  const sources = sourcesDigest();
  const isExpected = existsSync(NATIVE_LIBRARY) || readManifest()[PLATFORM] !== undefined;
  removeOutdatedLibraries(sources);
  if (!isExpected || existsSync(NATIVE_LIBRARY)) return undefined;
  const fitting = prebuiltLibraries().find(({ platform }) => platform === PLATFORM);
  if (fitting !== undefined) {
    placeLibrary(fitting.file, sources);
    return undefined;
  }
  return "the sources of the native library have changed; build it with `npm run native`, or nodes use the slower npm package";
}
