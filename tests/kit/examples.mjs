/** Runs Node.js programs, such as those in `examples/`, and collects their output. */
import { spawn } from "node:child_process";
import { join } from "node:path";
import { killOnExit, temporaryDirectory } from "./leftovers.mjs";
import { eventually } from "./wait.mjs";

const EXAMPLES = join(import.meta.dirname, "..", "..", "examples");

/** @typedef {ReturnType<typeof run>} Program */

/**
 * @param {string[]} args
 * @param {string} cwd
 * @param {Record<string, string>} [env]
 */
export function run(args, cwd, env = {}) {
  const child = spawn(process.execPath, args, { cwd, env: { ...process.env, ...env } });
  killOnExit(child);
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (chunk) => {
      output += chunk;
    });
  }
  /** @type {Promise<number | null>} */
  const exited = new Promise((resolve) => child.once("close", resolve));
  return { child, exited, output: () => output };
}

/**
 * Starts one of the small programs in `examples/`, by default in a directory of its own.
 * @param {string} file
 * @param {string[]} args
 * @param {string} [cwd]
 * @param {Record<string, string>} [env]
 */
export function startExample(file, args, cwd = temporaryDirectory(), env = {}) {
  return run([join(EXAMPLES, file), ...args], cwd, env);
}

/** @param {string} text */
const seedIn = (text) => /[0-9a-f]{64}@\S+/.exec(text)?.[0];

/** The seed that a program prints. @param {Program} program @returns {Promise<string>} */
export function seedOf({ output }) {
  return eventually("the program prints its seed", () => seedIn(output()));
}
