/**
 * Describes where a report was made: the commit of the checkout, and the machine's hardware and operating system. The
 * host name is left out.
 */
import { execFileSync } from "node:child_process";
import { cpus, release, totalmem, type } from "node:os";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";

/** Returns the commit of the checkout that contains this file, or null outside a checkout. */
export function commitOf(): string | null {
  try {
    const cwd = dirname(fileURLToPath(import.meta.url));
    const git = (...args: string[]) =>
      execFileSync("git", args, { cwd, stdio: ["ignore", "pipe", "ignore"] })
        .toString()
        .trim();
    return `${git("rev-parse", "--short=12", "HEAD")}${git("status", "--porcelain", "-uno") === "" ? "" : " with changes"}`;
  } catch {
    return null;
  }
}

export function machineOf() {
  return {
    cpu: cpus()[0]?.model ?? "unknown",
    cores: cpus().length,
    ramBytes: totalmem(),
    system: `${type()} ${release()}`,
    node: process.version,
  };
}
