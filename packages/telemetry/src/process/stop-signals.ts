/**
 * Decides which signals stop a process. SIGHUP should stop it when its terminal is closed, but not if it runs under
 * `nohup`.
 *
 * `nohup` sets SIGHUP to be ignored. Node.js resets that setting before any JavaScript runs, so a program cannot detect
 * `nohup` from it. But `nohup` also redirects the standard streams away from the terminal, so this module decides by
 * those streams:
 *
 * | standard output and error | standard input | SIGHUP |
 * |---|---|---|
 * | a terminal, a pipe or a socket | anything | stops |
 * | files | a terminal (Linux) | stops |
 * | files | anything else | is ignored |
 *
 * On macOS, `nohup` keeps the terminal as standard input, so standard input is not checked there.
 */
import { fstatSync } from "node:fs";
import { constants } from "node:os";
import { isatty } from "node:tty";

const ignore = (): void => {};

/**
 * Returns the stop signals that the caller should handle. If SIGHUP is not among them, this process ignores it from now
 * on. A process that ends with its parent (`isChild`) always ignores SIGHUP. The shell sends that signal to the parent
 * too, and the parent decides whether both stop.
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
 * Makes process 1 of a container exit on stop signals, as any other process does. The kernel ignores a SIGTERM to
 * process 1 unless a handler is installed. Without this function, a container would ignore a stop request during
 * startup, and run until it is killed. bin/mesh.js installs equivalent handlers as its first step.
 *
 * The function has no effect in other processes. It returns a cleanup function, which the caller must call exactly
 * once. `pid` is a parameter only for tests.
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
