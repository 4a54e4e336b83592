/**
 * Runs Python programs that append events. Pinned versions of their libraries are installed from PyPI into a cache
 * directory.
 */
import { spawn, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { CACHE_DIR } from "../../../scripts/lib/cache-dir.mjs";
import { killOnExit } from "../../../tests/kit/leftovers.mjs";

export const PYTHON_LIBRARIES = { "nats-py": "2.11.0", requests: "2.32.5" };
const LIBRARIES = Object.entries(PYTHON_LIBRARIES).map((pair) => pair.join("=="));
const PROGRAM = fileURLToPath(new URL("./append.py", import.meta.url));

/**
 * Installs the Python libraries unless they are cached, and returns their directory. Returns undefined if they cannot
 * be installed.
 */
export function pythonLibraries() {
  const directory = join(CACHE_DIR, `python-${LIBRARIES.join("-").replaceAll("==", "-")}`);
  if (existsSync(directory)) return directory;
  const args = ["-m", "pip", "install", "-q", "--target", directory, ...LIBRARIES];
  return spawnSync("python3", args).status === 0 ? directory : undefined;
}

/**
 * Starts a Python client with the arguments of append.py. The returned function `append` makes the client append a
 * number of events, and resolves with the number that it has stored.
 */
export function pythonAppender(libraries, ...args) {
  const child = spawn("python3", [PROGRAM, ...args], {
    env: { ...process.env, PYTHONPATH: libraries },
    stdio: ["pipe", "pipe", "inherit"],
  });
  killOnExit(child);
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const append = async (count) => {
    child.stdin.write(`${count}\n`);
    const { value, done } = await lines.next();
    if (done) throw new Error("the Python program has ended");
    return Number(value);
  };
  return { child, append };
}
