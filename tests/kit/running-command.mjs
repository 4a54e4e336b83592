/** Starts a long-running `mesh` command, such as `mesh node`, and collects its human-readable output. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { killOnExit } from "./leftovers.mjs";
import { MESH_BIN } from "./mesh-command.mjs";

/**
 * Starts the command, and resolves when it is ready. A command shows that by printing how to stop it.
 * @param {readonly string[]} args
 * @param {{ cwd: string, env?: Record<string, string>, prefix?: readonly string[], bin?: string }} options `prefix` is a
 *   command that runs it, such as `ip netns exec NAME`. `bin` is the `mesh` program.
 */
export async function runningCommand(args, { cwd, env = {}, prefix = [], bin = MESH_BIN }) {
  const [program = "", ...rest] = [...prefix, process.execPath, bin, ...args];
  const child = spawn(program, rest, {
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, NO_COLOR: "1", ...env },
    cwd,
  });
  killOnExit(child);
  const closed = once(child, "close");
  let output = "";
  await new Promise((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (chunk) => {
        output += chunk;
        if (output.includes("press Ctrl+C") && /^seed /m.test(output)) resolve(undefined);
      });
    }
    closed.then(() => reject(new Error(`mesh ${args.join(" ")} has ended: ${output}`)), reject);
  });
  return {
    name: /^name +(\S+)/m.exec(output)?.[1] ?? "",
    seed: /^seed +(\S+)/m.exec(output)?.[1] ?? "",
    pid: /** @type {number} */ (child.pid),
    output: () => output,
    /** @param {NodeJS.Signals} [signal] */
    stop: async (signal = "SIGTERM") => {
      child.kill(signal);
      await closed;
    },
  };
}
