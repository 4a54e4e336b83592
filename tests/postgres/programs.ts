/** Starts long-running programs, and lets a test wait for their output. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { killOnExit } from "../kit/leftovers.mjs";
import { MESH_BIN } from "../kit/mesh-command.mjs";
import { eventually } from "../kit/wait.mjs";

export function start(program: string, args: readonly string[], cwd: string, env: Record<string, string> = {}) {
  const child = spawn(program, args, { cwd, env: { ...process.env, NO_COLOR: "1", ...env }, stdio: "pipe" });
  child.stdin.end();
  killOnExit(child);
  let [output, hasEnded] = ["", false];
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += chunk));
  const ended = once(child, "close").then(([code]) => {
    hasEnded = true;
    return { code: code as number | null, output };
  });
  return {
    ended,
    pid: child.pid!,
    output: () => output,
    says: async (text: string): Promise<void> => {
      await eventually(text, () => hasEnded || output.includes(text)).catch(() => {});
      if (!output.includes(text)) throw new Error(`the program did not say "${text}", but:\n${output}`);
    },
    stop: (signal: NodeJS.Signals = "SIGTERM") => {
      child.kill(signal);
      return ended;
    },
  };
}

export const startMesh = (args: readonly string[], cwd: string, env?: Record<string, string>) =>
  start(process.execPath, [MESH_BIN, ...args], cwd, env);
