/**
 * Finds the process that listens on a TCP port, for the message "port taken by …".
 * On Linux, /proc/net/tcp and tcp6 contain the socket's inode, and /proc/<pid>/fd shows which process has it open. Without root, only the user's own
 * processes are visible. Other platforms use `lsof`, if it is installed.
 * A search takes some ms per hundred processes, so it is meant for error messages only.
 */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { attempt } from "@meshwork/base";
import { readProcess } from "./identity.js";

/** Returns the process that listens on the port, or undefined if there is none or it cannot be found. */
export function findPortOwner(port: number) {
  const pid = process.platform === "linux" ? (fromProc(port) ?? fromLsof(port)) : fromLsof(port);
  if (pid === undefined) return undefined;
  return { pid, command: readProcess(pid)?.command ?? "" };
}

/** Returns the inodes of the sockets that listen on the port. `table` is the text of /proc/net/tcp or tcp6. */
export function listeningInodes(table: string, port: number): string[] {
  const suffix = `:${port.toString(16).toUpperCase().padStart(4, "0")}`;
  const inodes: string[] = [];
  for (const line of table.split("\n").slice(1)) {
    const fields = line.trim().split(/\s+/);
    // 0A is TCP_LISTEN.
    if (fields[1]?.endsWith(suffix) && fields[3] === "0A" && fields[9] !== undefined) inodes.push(fields[9]);
  }
  return inodes;
}

function fromProc(port: number): number | undefined {
  const tables = ["tcp", "tcp6"].map((name) => attempt(() => readFileSync(`/proc/net/${name}`, "utf8")) ?? "");
  const sockets = new Set(tables.flatMap((table) => listeningInodes(table, port)).map((inode) => `socket:[${inode}]`));
  if (sockets.size === 0) return undefined;
  // Ignore errors. A process may close a file descriptor while it is being inspected, and the descriptors of other
  // users' processes cannot be read.
  const holds = (pid: number) =>
    attempt(() => readdirSync(`/proc/${pid}/fd`))?.some((fd) =>
      sockets.has(attempt(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) ?? ""),
    );
  return readdirSync("/proc")
    .map(Number)
    .find((pid) => pid > 0 && holds(pid));
}

function fromLsof(port: number): number | undefined {
  const args = ["-nP", `-iTCP:${port}`, "-sTCP:LISTEN", "-t"];
  const out = attempt(() =>
    execFileSync("lsof", args, { encoding: "utf8", timeout: 3_000, stdio: ["ignore", "pipe", "ignore"] }),
  );
  return Number.parseInt(out ?? "", 10) || undefined;
}
