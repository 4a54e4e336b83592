/** Starts the programs of the smart-home tests, and keeps their output in `out/homes/NAME.log`. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { appendFileSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";

const LOGS = join(import.meta.dirname, "..", "..", "out", "homes");
/**
 * The log files that this test run has already opened. A restarted program appends to its log instead of replacing it.
 */
const begun = new Set<string>();

export function startProgram(name: string, command: string, args: readonly string[]): ChildProcessWithoutNullStreams {
  const log = join(LOGS, `${name}.log`);
  mkdirSync(LOGS, { recursive: true });
  if (!begun.has(log)) rmSync(log, { force: true });
  begun.add(log);
  const child = spawn(command, args, { cwd: temporaryDirectory() });
  killOnExit(child);
  for (const output of [child.stdout, child.stderr]) output.on("data", (chunk) => appendFileSync(log, chunk));
  return child;
}
