/**
 * Builds node-host.mjs, the program that runs nodes for tests, with the meshwork of an earlier commit. Tests can thus
 * mix versions in one mesh. The sources come from git and are bundled with the dependencies that npm installs for that
 * commit. The built program is cached under `out/versions/`.
 */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

/** The commits of versions 0.1 to 0.6.0, with which later versions must stay compatible. */
export const RELEASED_COMMITS = ["fc2857f", "748fcc80", "957e41d9", "45e3e005", "2699efa6", "82638226"];
/** The released versions that can store events in topics. */
export const COMMITS_WITH_TOPICS = RELEASED_COMMITS.slice(RELEASED_COMMITS.indexOf("957e41d9"));
/** The first released version, with which benchmarks compare. */
export const RELEASED_COMMIT = "fc2857f";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** @param {string} commit */
export function hasCommit(commit) {
  try {
    execFileSync("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: root, stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}

/**
 * Builds node-host.mjs for an earlier commit, unless it is already built, and returns the path of the built file.
 * @param {string} commit
 * @returns {Promise<string>}
 */
export async function hostOfCommit(commit) {
  const versions = join(root, "out", "versions");
  const finished = join(versions, commit, "node-host.mjs");
  if (existsSync(finished)) return finished;
  mkdirSync(versions, { recursive: true });
  // Build in a temporary directory, because two test files can need the same version at once.
  const directory = mkdtempSync(join(versions, `${commit}-`));
  await buildHost(commit, directory);
  try {
    renameSync(directory, join(versions, commit));
  } catch (error) {
    if (!existsSync(finished)) throw error;
    rmSync(directory, { recursive: true });
  }
  return finished;
}

/**
 * Builds the package of an earlier commit, and returns a directory that is laid out like an installed package.
 * @param {string} commit
 * @returns {Promise<string>}
 */
export async function packageOfCommit(commit) {
  const versions = join(root, "out", "versions");
  const finished = join(versions, `${commit}-package`);
  if (existsSync(finished)) return finished;
  mkdirSync(versions, { recursive: true });
  const directory = mkdtempSync(join(versions, `${commit}-`));
  const sources = execFileSync("git", ["archive", commit], { cwd: root, maxBuffer: 2 ** 28 });
  execFileSync("tar", ["x", "-C", directory], { input: sources });
  execFileSync("npm", ["ci", "--include=dev", "--ignore-scripts", "--no-audit", "--no-fund"], { cwd: directory });
  execFileSync(process.execPath, ["scripts/build.mjs", "--programs"], { cwd: directory });
  renameSync(directory, finished);
  return finished;
}

/** Maps each export path of the packages to its source file, for esbuild. */
export function sourcesOf(packages) {
  const entries = readdirSync(packages).flatMap((directory) => {
    const manifest = join(packages, directory, "package.json");
    if (!existsSync(manifest)) return [];
    const { name, exports = {} } = JSON.parse(readFileSync(manifest, "utf8"));
    return Object.entries(exports).flatMap(([path, target]) => {
      const file = typeof target === "string" ? target : target.default;
      const source = join(packages, directory, file.replace("/dist/", "/src/").replace(/\.js$/, ".ts"));
      return existsSync(source) ? [[`${name}${path.slice(1)}`, source]] : [];
    });
  });
  return Object.fromEntries(entries);
}

async function buildHost(commit, directory) {
  const contents = ["package.json", "package-lock.json", "packages"];
  const sources = execFileSync("git", ["archive", commit, ...contents], { cwd: root, maxBuffer: 2 ** 28 });
  execFileSync("tar", ["x", "-C", directory], { input: sources });
  execFileSync("npm", ["ci", "--omit=dev", "--ignore-scripts", "--no-audit", "--no-fund"], { cwd: directory });
  await build({
    entryPoints: [fileURLToPath(new URL("./node-host.mjs", import.meta.url))],
    outfile: join(directory, "node-host.mjs"),
    alias: sourcesOf(join(directory, "packages")),
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node20",
    external: ["@number0/iroh"],
    banner: {
      js: 'import{createRequire as __createRequire}from"node:module";const require=__createRequire(import.meta.url);',
    },
    logLevel: "error",
  });
}
