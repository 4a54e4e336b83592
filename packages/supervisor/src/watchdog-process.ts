/**
 * The watchdog's process, which cleans up after a launcher that has died. It runs in its own session, so that no signal
 * to the launcher's process group or terminal reaches it. Its standard input is a pipe, and only the launcher holds the
 * other end. If that pipe closes without a `goodbye` message, the launcher has died (SIGKILL, a crash, out of memory).
 * The watchdog then kills all the launcher's children, frozen ones included, removes the launcher's files and
 * directories, and exits.
 */
import { createInterface } from "node:readline";
import { CleanupList, parseCleanupLine } from "./cleanup-list.js";

/** A killed process may take a moment to disappear. After this time, its directories are removed anyway. */
const MAX_WAIT_MS = 2_000;
const POLL_MS = 20;

const cleanupList = new CleanupList();
let saidGoodbye = false;
let cleaning = false;

for (const signal of ["SIGINT", "SIGHUP", "SIGTERM"] as const) process.on(signal, () => {});

function cleanUp(startedAtMs: number): void {
  // Kill the launcher's remaining child processes at every poll, in case a process has survived an earlier attempt.
  if (cleanupList.killAll() > 0 && Date.now() - startedAtMs < MAX_WAIT_MS) {
    setTimeout(cleanUp, POLL_MS, startedAtMs);
    return;
  }
  cleanupList.removeAll();
  process.exit(0);
}

function onPipeClosed(): void {
  if (cleaning) return;
  cleaning = true;
  if (saidGoodbye) process.exit(0);
  cleanUp(Date.now());
}

for (const text of process.argv.slice(2)) {
  const line = parseCleanupLine(text);
  if (line) cleanupList.apply(line);
}

const lines = createInterface({ input: process.stdin, crlfDelay: Number.POSITIVE_INFINITY });
lines.on("line", (text) => {
  const line = parseCleanupLine(text);
  if (line === undefined) return;
  cleanupList.apply(line);
  if (line.op === "goodbye") {
    saidGoodbye = true;
    process.exit(0);
  }
});
lines.on("close", onPipeClosed);
process.stdin.on("error", onPipeClosed);
