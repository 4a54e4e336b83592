/**
 * The list of processes, directories and files that the watchdog process cleans up if the launcher dies. The launcher
 * and the watchdog each have a copy. The launcher sends each change as a line of JSON over a pipe, and sends the whole
 * list to a restarted watchdog. The `forget-…` operations remove entries, and the list holds at most `MAX_ENTRIES`.
 */
import { lstatSync, rmSync } from "node:fs";
import { isAbsolute } from "node:path";
import { attempt } from "@meshwork/base";
import { signalExactly } from "@meshwork/telemetry/process";
import { hasEvents } from "./stored-events.js";

const MAX_ENTRIES = 8_192;

export type CleanupLine =
  | { readonly op: "process"; readonly pid: number; readonly start: string }
  | { readonly op: "forget-process"; readonly pid: number }
  | { readonly op: "directory"; readonly path: string; readonly inode: number }
  | { readonly op: "forget-directory"; readonly path: string }
  /** The inode distinguishes this file from one that a later launcher wrote under the same name. */
  | { readonly op: "file"; readonly path: string; readonly inode: number }
  | { readonly op: "goodbye" };

export class CleanupList {
  /** The processes, directories and files to clean up, keyed by pid or path. */
  readonly #entries = new Map<number | string, CleanupLine>();

  apply(line: CleanupLine): void {
    if (line.op === "goodbye") {
      this.#entries.clear();
      return;
    }
    const key = "pid" in line ? line.pid : line.path;
    if (line.op.startsWith("forget-")) this.#entries.delete(key);
    else if (this.#entries.size < MAX_ENTRIES) this.#entries.set(key, line);
  }

  /** Returns the entries of this list. Passing each of them to `apply` of an empty list rebuilds this list. */
  lines(): CleanupLine[] {
    return [...this.#entries.values()];
  }

  /**
   * Sends SIGKILL to each listed process, unless its pid has been reused. This also ends frozen processes. Returns how
   * many were still alive.
   */
  killAll(): number {
    return this.lines().filter((line) => line.op === "process" && signalExactly(line.pid, line.start, "SIGKILL"))
      .length;
  }

  /**
   * Removes each listed directory and file, unless it has been replaced in the meantime or contains stored events.
   * Symbolic links are never followed.
   */
  removeAll(): void {
    for (const line of this.lines()) if ("inode" in line) removeExactly(line.path, line.inode, line.op === "directory");
  }

  sizes() {
    const count = (op: CleanupLine["op"]) => this.lines().filter((line) => line.op === op).length;
    return {
      watchedProcesses: count("process"),
      watchedDirectories: count("directory"),
      watchedFiles: count("file"),
    };
  }
}

/** Returns undefined if the line is not valid. */
export function parseCleanupLine(text: string): CleanupLine | undefined {
  const { op, pid, start, path, inode } = attempt(() => JSON.parse(text) as Record<string, unknown> | null) ?? {};
  const isPid = Number.isInteger(pid) && (pid as number) > 1;
  const isPath = typeof path === "string" && isAbsolute(path) && path.length > 1;
  if (op === "goodbye") return { op };
  if (op === "process" && isPid && typeof start === "string") return { op, pid: pid as number, start };
  if (op === "forget-process" && isPid) return { op, pid: pid as number };
  if ((op === "directory" || op === "file") && isPath && typeof inode === "number") return { op, path, inode };
  if (op === "forget-directory" && isPath) return { op, path };
  return undefined;
}

function removeExactly(path: string, inode: number, directory: boolean): void {
  try {
    const stat = lstatSync(path);
    if (stat.ino !== inode || stat.isSymbolicLink() || stat.isDirectory() !== directory) return;
    if (directory && hasEvents(path)) return;
    rmSync(path, { recursive: directory, force: true });
  } catch {
    // Ignore a path that is already gone or cannot be removed. The launcher is exiting or dead, so nobody could handle
    // the error.
  }
}
