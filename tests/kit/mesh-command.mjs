/** Runs a `mesh` command in its own process and waits until it ends. */
import { spawn } from "node:child_process";
import { join } from "node:path";
import { killOnExit } from "./leftovers.mjs";

export const MESH_BIN = join(import.meta.dirname, "..", "..", "packages", "meshwork", "bin", "mesh.js");

/**
 * @param {readonly string[]} args
 * @param {Record<string, string>} [env]
 * @param {string} [cwd]
 * @param {string} [bin] The `mesh` program, which can be that of a released version.
 * @returns {Promise<{ code: number | null, stdout: string, stderr: string }>}
 */
export function mesh(args, env = {}, cwd = process.cwd(), bin = MESH_BIN) {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [bin, ...args], {
      stdio: ["ignore", "pipe", "pipe"],
      env: { ...process.env, NO_COLOR: "1", ...env },
      cwd,
    });
    killOnExit(child);
    let stdout = "";
    let stderr = "";
    child.stdout.on("data", (chunk) => {
      stdout += chunk;
    });
    child.stderr.on("data", (chunk) => {
      stderr += chunk;
    });
    child.once("close", (code) => resolve({ code, stdout, stderr }));
  });
}

/**
 * Returns the variables with which a command finds the console of this cluster.
 * @param {{ url: string, token: string }} cluster
 * @returns {Record<string, string>}
 */
export const consoleEnv = ({ url, token }) => ({ MESH_CONSOLE_URL: url, MESH_CONSOLE_TOKEN: token });
