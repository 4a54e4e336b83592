import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import type { Lab, LabHost } from "meshwork/chaos";

/**
 * Runs Node.js, or another `program`, with these arguments on a host of the lab. The process ends when the test's
 * process ends.
 */
export function startOnHost(
  lab: Lab,
  host: LabHost,
  args: readonly string[],
  options: SpawnOptions,
  program = process.execPath,
): ChildProcess {
  const onHost = ["netns", "exec", host.namespace, "setpriv", "--pdeathsig", "KILL", "--"];
  const child = spawn("ip", [...onHost, program, ...args], options);
  if (child.pid !== undefined) lab.ledger.addProcess(child.pid);
  return child;
}
