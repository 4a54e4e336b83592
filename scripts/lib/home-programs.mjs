/** Installs a real Home Assistant from PyPI and a real Node-RED from npm into the shared cache. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { CACHE_DIR } from "./cache-dir.mjs";
import { CannotInstall, install, pythonIn, run, succeeds } from "./cached-programs.mjs";

/** The last release that runs on Python 3.13. */
const HOME_ASSISTANT = "2026.2.3";
/**
 * The version of paho-mqtt that Home Assistant's `mqtt` integration requires. It is installed in advance, because Home
 * Assistant would otherwise download it during the test.
 */
const PAHO = "2.1.0";
/** The last release that runs on Node.js 20. */
const NODE_RED = "4.1.18";
const IS_SUITABLE_PYTHON = "import sys, ensurepip; sys.exit(sys.version_info < (3, 13, 2))";

/**
 * Installs Home Assistant and Node-RED if necessary. Returns `{ python, nodeRed, versions }`, with the paths of the
 * Python that runs Home Assistant and of Node-RED's start script. Returns `{ reason }` if either program cannot be
 * installed.
 */
export function homePrograms(log) {
  try {
    const versions = { homeAssistant: HOME_ASSISTANT, nodeRed: NODE_RED };
    return { python: homeAssistant(log), nodeRed: nodeRed(log), versions };
  } catch (error) {
    if (error instanceof CannotInstall) return { reason: error.message };
    throw error;
  }
}

/** Returns the Python of a virtual environment that contains Home Assistant. */
function homeAssistant(log) {
  const directory = join(CACHE_DIR, `homeassistant-${HOME_ASSISTANT}`);
  // The virtual environment's `python` is only a symbolic link to the Python that created it. If that Python is
  // removed, the environment is created again.
  if (!existsSync(pythonIn(directory))) {
    const python = suitablePython(log);
    log(`installing Home Assistant ${HOME_ASSISTANT} with ${python}`);
    install(directory, pythonIn, (staging) => {
      run("create a virtual environment", python, ["-m", "venv", staging]);
      const packages = [`homeassistant==${HOME_ASSISTANT}`, `paho-mqtt==${PAHO}`];
      run("install Home Assistant", pythonIn(staging), ["-m", "pip", "install", "--no-compile", ...packages]);
    });
  }
  return pythonIn(directory);
}

function suitablePython(log) {
  const directory = join(CACHE_DIR, "conda-python-3.13");
  const candidates = [process.env.MESH_PYTHON, "python3.13", "python3.14", pythonIn(directory)];
  const found = candidates.find((python) => python && succeeds(python, ["-c", IS_SUITABLE_PYTHON]));
  if (found !== undefined) return found;
  if (!succeeds("micromamba", ["--version"]))
    throw new CannotInstall(
      "Home Assistant needs Python 3.13.2 or newer with venv (set MESH_PYTHON, or install micromamba)",
    );
  log("installing Python 3.13 from conda-forge");
  install(directory, pythonIn, (staging) => {
    const place = ["--prefix", staging, "--relocate-prefix", directory];
    const channel = ["--override-channels", "--channel", "conda-forge"];
    run("install Python", "micromamba", ["create", "--yes", ...place, ...channel, "python>=3.13.2,<3.14"]);
  });
  return pythonIn(directory);
}

/** Returns the script that starts Node-RED. */
function nodeRed(log) {
  const directory = join(CACHE_DIR, `node-red-${NODE_RED}`);
  if (!existsSync(nodeRedIn(directory))) {
    log(`installing Node-RED ${NODE_RED}`);
    install(directory, nodeRedIn, (staging) => {
      const options = ["--prefix", staging, "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"];
      run("install Node-RED", "npm", ["install", ...options, `node-red@${NODE_RED}`]);
    });
  }
  return nodeRedIn(directory);
}

const nodeRedIn = (directory) => join(directory, "node_modules", "node-red", "red.js");
