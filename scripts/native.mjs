/** `npm run native` builds the native library from its sources. */
import { createHash } from "node:crypto";
import { copyFileSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { CARGO_MISSING, findCargo } from "./lib/cargo.mjs";
import { buildForThisMachine, buildReproducibly, TARGETS } from "./lib/native-build.mjs";
import {
  NATIVE_LIBRARY,
  NATIVE_LICENSES,
  PLATFORM,
  PREBUILT,
  placeLibrary,
  readManifest,
  sourcesDigest,
  writeManifest,
} from "./lib/native-library.mjs";
import { rustLicenses } from "./lib/rust-licenses.mjs";

const say = (line) => process.stderr.write(`meshwork: ${line}\n`);
const MODES = { "--target": buildTarget, "--check": check, "--release": release };
const USAGE = `Usage: npm run native [-- OPTION]

Builds the native library for this machine. The first build for a system takes ten minutes and more.

  --target NAME     build it for another system, so that npm run pack includes it
  --check [NAME]    build a library of the repository again, and compare the bytes
  --release [NAME]  replace a library of the repository

Names: ${Object.keys(TARGETS).join(", ")}
`;
/**
 * The targets that the release workflow builds on macOS and Windows machines. The native library's list of third-party
 * licences must also cover the dependencies of these targets.
 */
const OTHER_TRIPLES = ["aarch64-apple-darwin", "aarch64-pc-windows-msvc"];

const [mode, platform = PLATFORM, ...rest] = process.argv.slice(2).flatMap((word) => word.split("="));
if (mode === "--help" || mode === "-h") {
  process.stdout.write(USAGE);
  process.exit();
}
if (mode !== undefined && !(Object.hasOwn(MODES, mode) && Object.hasOwn(TARGETS, platform) && rest.length === 0)) {
  say(`cannot build with ${[mode, platform, ...rest].join(" ")}\n\n${USAGE}`);
  process.exit(2);
}
const cargo = findCargo();
const failure = cargo === undefined ? CARGO_MISSING : (MODES[mode] ?? build)();
if (failure !== undefined) {
  say(failure);
  process.exitCode = 1;
}

function build() {
  say("building the native library (the first time takes ten minutes and more) …");
  const sources = sourcesDigest();
  const { library, failure } = buildForThisMachine(cargo);
  if (failure !== undefined) return failure;
  placeLibrary(library, sources);
  createRequire(import.meta.url)(NATIVE_LIBRARY);
  say("built; nodes that start from now on use it");
  return undefined;
}

function buildTarget() {
  say(`building the native library for ${platform} (the first time takes ten minutes and more) …`);
  const sources = sourcesDigest();
  const { library, failure } = buildReproducibly(cargo, platform);
  if (failure !== undefined) return failure;
  placeLibrary(library, sources, platform);
  say(`built for ${platform}; npm run pack includes it from now on`);
  return undefined;
}

function check() {
  const row = readManifest()[platform];
  if (row?.sources !== sourcesDigest()) return `the repository has no library for ${platform} of these sources`;
  if (digestOf(join(PREBUILT, `${platform}.node`)) !== row.sha256) return "the library is not the one in the manifest";
  const { library, workspace, failure } = buildReproducibly(cargo, platform);
  if (failure !== undefined) return failure;
  if (digestOf(library) !== row.sha256) return `the build gives another library: ${library}`;
  if (licenses(workspace) !== readFileSync(NATIVE_LICENSES, "utf8"))
    return `${NATIVE_LICENSES} is not that of these packages`;
  say(`the library for ${platform} comes from these sources`);
  return undefined;
}

function release() {
  if (readManifest()[platform] === undefined)
    return `git keeps no library for ${platform}, because each version would stay there for ever; use --target`;
  const sources = sourcesDigest();
  const { library, target, workspace, failure } = buildReproducibly(cargo, platform);
  if (failure !== undefined) return failure;
  mkdirSync(PREBUILT, { recursive: true });
  copyFileSync(library, join(PREBUILT, `${platform}.node`));
  const row = { target, sources, sha256: digestOf(library), bytes: statSync(library).size };
  writeManifest({ ...readManifest(), [platform]: row });
  writeFileSync(NATIVE_LICENSES, licenses(workspace));
  if (platform === PLATFORM) placeLibrary(library, sources);
  say(`built for ${platform}: ${row.bytes} bytes`);
  return undefined;
}

function licenses(workspace) {
  const targets = [...Object.values(TARGETS).map(({ triple }) => triple), ...OTHER_TRIPLES];
  return rustLicenses(cargo, workspace, targets);
}

function digestOf(path) {
  return createHash("sha256").update(readFileSync(path)).digest("hex");
}
