/**
 * Copies the files of each released package into a staging directory, from which npm packs or publishes it. The working
 * directory must be the root of the repository.
 */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { npmCommand } from "../bootstrap/environment.mjs";
import { NATIVE_LICENSES } from "./native-library.mjs";
import { publishedManifest } from "./published-manifest.mjs";

const LIBC = { gnu: "glibc", musl: "musl" };

const [NPM, ...NPM_ARGS] = npmCommand(process.env, process.execPath);

export const npm = (...args) =>
  JSON.parse(
    execFileSync(NPM, [...NPM_ARGS, ...args, "--json", "--ignore-scripts", "--loglevel=error"], { encoding: "utf8" }),
  );

/** @param {string} platform such as `linux-x64-gnu` */
export const libraryPackageName = (platform) => `meshwork-iroh-${platform}`;

/**
 * Fills the directory `stage` with the files that `npm pack` would pack. `accept` filters the files, and `fields` are
 * added to the copy of `package.json`.
 */
export function stagePackage(stage, accept = () => true, fields = {}) {
  const [{ files }] = Object.values(npm("pack", "--dry-run"));
  rmSync(stage, { recursive: true, force: true });
  for (const { path } of files.filter(accept)) {
    mkdirSync(dirname(join(stage, path)), { recursive: true });
    cpSync(path, join(stage, path));
  }
  const manifest = publishedManifest("package.json");
  writeManifest(stage, { ...manifest, ...fields });
}

/**
 * Writes the package with one platform's native library into `stage`. npm installs it only on the systems that its
 * manifest lists.
 */
export function stageLibrary(stage, platform, file) {
  const { version, license, engines, repository } = JSON.parse(readFileSync("package.json", "utf8"));
  const [os, cpu, libc] = platform.split("-");
  rmSync(stage, { recursive: true, force: true });
  mkdirSync(stage, { recursive: true });
  cpSync(file, join(stage, "iroh-native.node"));
  cpSync("LICENSE", join(stage, "LICENSE"));
  cpSync(NATIVE_LICENSES, join(stage, "licenses.md"));
  writeManifest(stage, {
    name: libraryPackageName(platform),
    version,
    description: "Native QUIC library of meshwork",
    license,
    repository,
    engines,
    main: "iroh-native.node",
    os: [os],
    cpu: [cpu],
    ...(libc === undefined ? {} : { libc: [LIBC[libc]] }),
  });
}

const writeManifest = (stage, manifest) =>
  writeFileSync(join(stage, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
