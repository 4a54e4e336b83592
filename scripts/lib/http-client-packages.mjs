/**
 * Installs the Python packages of the suite `http-clients` from PyPI into the cache that all checkouts share, by
 * default `~/.cache/meshwork`.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { CACHE_DIR } from "./cache-dir.mjs";
import { CannotInstall, install, pythonIn, run, succeeds } from "./cached-programs.mjs";

/**
 * The pinned versions. Schemathesis generates its requests with Hypothesis, so Hypothesis is pinned too. Another
 * version would generate different requests from the same seed.
 */
const VERSIONS = { requests: "2.34.2", httpx: "0.29.0", schemathesis: "4.32.5", hypothesis: "6.178.0" };
const IS_SUITABLE_PYTHON = "import sys, ensurepip; sys.exit(sys.version_info < (3, 10))";

/** Returns `{ python, versions }` with the Python of a virtual environment, or `{ reason }` if the packages cannot be installed. */
export function httpClientPackages(log) {
  const directory = join(CACHE_DIR, `http-clients-${Object.values(VERSIONS).join("-")}`);
  try {
    if (!existsSync(pythonIn(directory))) installPackages(directory, log);
    return { python: pythonIn(directory), versions: VERSIONS };
  } catch (error) {
    if (error instanceof CannotInstall) return { reason: error.message };
    throw error;
  }
}

function installPackages(directory, log) {
  const python = process.env.MESH_PYTHON ?? "python3";
  if (!succeeds(python, ["-c", IS_SUITABLE_PYTHON]))
    throw new CannotInstall("Python 3.10 or newer with venv was not found (set MESH_PYTHON)");
  const packages = Object.entries(VERSIONS).map(([name, version]) => `${name}==${version}`);
  log(`installing ${packages.join(", ")}`);
  install(directory, pythonIn, (staging) => {
    run("create a virtual environment", python, ["-m", "venv", staging]);
    run("install the Python packages", pythonIn(staging), ["-m", "pip", "install", "--no-compile", ...packages]);
  });
}
