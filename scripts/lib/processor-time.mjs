import { existsSync, readFileSync } from "node:fs";

/**
 * Returns the CPU time of all child processes that have exited, including the descendants that they waited for. The
 * result is 0 on systems other than Linux.
 * @returns {number}
 */
export function endedChildrenSeconds() {
  if (!existsSync("/proc/self/stat")) return 0;
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1).split(" ");
  // These fields are the user and system CPU time of the exited child processes (cutime and cstime), in hundredths of a
  // second.
  return (Number(fields[13]) + Number(fields[14])) / 100;
}
