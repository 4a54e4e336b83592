/**
 * Lets the console start on a full disk, which is when an operator needs it most. Files that cannot be written at
 * startup are written once there is space.
 */

import { processProblems } from "@meshwork/base/system";
import { isUnwritable } from "@meshwork/log";
import { CLI_PROBLEMS } from "../problem-table.js";

/**
 * The interval between attempts to write a file. It is short, because commands cannot find the console until
 * `console.json` is written.
 */
const RETRY_MS = 2_000;

/** Calls `write`. If the disk takes no data, it raises a problem, and retries until the write succeeds or `signal` aborts. */
export function evenIfFull(name: string, write: () => void, signal: AbortSignal): void {
  const retry = () => {
    try {
      if (!signal.aborted) write();
      processProblems.clear(CLI_PROBLEMS["console-file-not-written"], name);
    } catch {
      setTimeout(retry, RETRY_MS).unref();
    }
  };
  try {
    write();
  } catch (error) {
    if (!isUnwritable(error)) throw error;
    processProblems.raise(
      CLI_PROBLEMS["console-file-not-written"],
      name,
      `${(error as Error).message}; the console writes the file as soon as it can`,
    );
    setTimeout(retry, RETRY_MS).unref();
  }
}
