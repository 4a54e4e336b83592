/**
 * The signals that ask a process to stop. SIGHUP is one of them if it means that the terminal was closed, but not under `nohup`.
 *
 * `nohup` lets a program ignore SIGHUP. Node.js undoes this when it starts, before any JavaScript runs, so no process can read it from its own state.
 * But `nohup` also leaves no terminal as standard stream, and the output goes to a file:
 *
 * | standard output and error | standard input | SIGHUP |
 * |---|---|---|
 * | a terminal, a pipe or a socket | | stops |
 * | files | a terminal (Linux) | stops |
 * | files | | is ignored |
 *
 * On macOS, `nohup` keeps the terminal as standard input, so this does not count there.
 */
import { fstatSync } from "node:fs";
import { constants } from "node:os";
import { isatty } from "node:tty";

const ignore = (): void => {};

/**
 * Returns the signals that the caller should handle. If SIGHUP is not one of them, this process ignores it from now on.
 * A shell sends SIGHUP to all processes of a job. A process that ends with its parent (`isChild`) leaves the decision to the parent.
 */
export function stopSignals(isChild = false): readonly NodeJS.Signals[] {
  if (!isChild && !outlivesHangup()) return ["SIGINT", "SIGTERM", "SIGHUP"];
  process.off("SIGHUP", ignore).on("SIGHUP", ignore);
  return ["SIGINT", "SIGTERM"];
}

function outlivesHangup(): boolean {
  return isFile(1) && isFile(2) && !(process.platform === "linux" && isatty(0));
}

/** Whether the descriptor is a file or a device such as `/dev/null`, but not a terminal, pipe or socket. */
export function isFile(descriptor: number): boolean {
  try {
    const stat = fstatSync(descriptor);
    return stat.isFile() || (stat.isCharacterDevice() && !isatty(descriptor));
  } catch {
    return false;
  }
}

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
let users = 0;

const endUnlessHandled = (signal: NodeJS.Signals): void => {
  if (process.listenerCount(signal) === 1) process.exit(128 + constants.signals[signal]);
};

/**
 * Makes process 1 of a container exit on stop signals, as any other process does. The kernel ignores a SIGTERM that
 * process 1 does not handle. A program that is stopped while it starts would otherwise run until the end of its grace
 * period. bin/mesh.js does the same from its first line on.
 *
 * The function has no effect in other processes. It returns a cleanup function, which the caller must call once when it
 * has ended. `pid` is a parameter only for tests.
 */
export function restoreDefaultSignals(pid: number = process.pid): () => void {
  if (pid !== 1) return () => {};
  users += 1;
  // Leave a signal alone if the program already handles it.
  if (users === 1)
    for (const signal of SIGNALS) if (process.listenerCount(signal) === 0) process.on(signal, endUnlessHandled);
  return () => {
    users -= 1;
    if (users === 0) for (const signal of SIGNALS) process.off(signal, endUnlessHandled);
  };
}
