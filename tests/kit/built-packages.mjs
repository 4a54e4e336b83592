/**
 * Matches the built files of the packages. In tests, Node.js should load these files directly, as it does in
 * production. If Vitest loaded them, it would transform each file, which takes time and slows down every access to an
 * import.
 */
import { existsSync, readFileSync } from "node:fs";
import { posix } from "node:path";

export const BUILT_PACKAGES = /\/packages\/[^/]+\/dist\//;

/**
 * Matches the source files that have their own built file. It excludes `meshwork` and `dashboard`, whose builds are
 * bundles.
 */
const SOURCE = /\/packages\/(?!meshwork\/|dashboard\/)([^/]+)\/src\/(.*)\.[jt]s$/;

/** Returns the built file of a source file, or undefined if there is none. @param {string} path */
function builtFileOf(path) {
  const built = path.replace(SOURCE, "/packages/$1/dist/$2.js");
  // Require both the built file and its source, because the compiler keeps the built file of a deleted source.
  return built !== path && existsSync(built) && existsSync(path.replace(/\.js$/, ".ts")) ? built : undefined;
}

/**
 * Tests always import other packages from their built files. This Vite plugin makes a test import its own package from
 * the built files too. `npm test` updates these files first. A test that mocks a module still imports the sources,
 * because mocks work only in files that Vitest has rewritten.
 */
export const ownBuild = {
  name: "own-build",
  enforce: /** @type {const} */ ("pre"),
  /** @param {string} specifier @param {string} [importer] */
  resolveId(specifier, importer = "") {
    if (!specifier.startsWith(".") || builtFileOf(importer) !== undefined) return undefined;
    const built = builtFileOf(posix.join(posix.dirname(importer), specifier));
    return built === undefined || /\bvi\.(mock|doMock|resetModules)\(/.test(readFileSync(importer, "utf8"))
      ? undefined
      : built;
  },
};
