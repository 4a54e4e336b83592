import { existsSync, readFileSync } from "node:fs";

/**
 * Returns the processor time of all ended child processes, and of those that they waited for. Only Linux tells it;
 * elsewhere the result is 0.
 * @returns {number}
 */
export function endedChildrenSeconds() {
  if (!existsSync("/proc/self/stat")) return 0;
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1).split(" ");
  // The fields are cutime and cstime, in hundredths of a second.
  return (Number(fields[13]) + Number(fields[14])) / 100;
}
