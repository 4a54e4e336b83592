/**
 * Starts the watchdog process and tells it what to clean up if the launcher dies. If the watchdog dies, another one is
 * started.
 *
 * The watchdog notices the launcher's death when the pipe between them closes. Node.js opens this pipe as
 * close-on-exec, so no other child of the launcher keeps it open.
 *
 * The launcher owns the `Watchdog` object. At a normal shutdown, `Watchdog.close()` sends a `goodbye` message, so that
 * the watchdog process exits without cleaning up.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { lstatSync } from "node:fs";
import { markOf } from "@meshwork/telemetry/process";
import { type CleanupLine, CleanupList } from "./cleanup-list.js";

/**
 * A watchdog that dies sooner than this is restarted only after a pause, so that a broken watchdog does not restart in
 * a tight loop.
 */
const HEALTHY_AFTER_MS = 5_000;
const RESTART_DELAY_MS = 500;
const GOODBYE_WAIT_MS = 500;

export class Watchdog {
  readonly #entry: string;
  readonly #onRestart: (restarts: number) => void;
  readonly #cleanupList = new CleanupList();
  #child: ChildProcess | undefined;
  #restartTimer: NodeJS.Timeout | undefined;
  #restarts = 0;
  #closed = false;

  constructor(entry: string, onRestart: (restarts: number) => void) {
    this.#entry = entry;
    this.#onRestart = onRestart;
    this.#start();
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /**
   * Tells the watchdog to kill this child process if the launcher dies. Call this right after spawning the child, with
   * no `await` in between. Otherwise the child may have exited, and its pid may belong to another process.
   */
  watchProcess(pid: number): void {
    const mark = markOf(pid);
    if (mark !== undefined) this.#record({ op: "process", pid, start: mark.start ?? "" });
  }

  forgetProcess(pid: number): void {
    this.#record({ op: "forget-process", pid });
  }

  watchDirectory(path: string): void {
    this.#record({ op: "directory", path, inode: lstatSync(path).ino });
  }

  forgetDirectory(path: string): void {
    this.#record({ op: "forget-directory", path });
  }

  watchFile(path: string): void {
    this.#record({ op: "file", path, inode: lstatSync(path).ino });
  }

  sizes() {
    return this.#cleanupList.sizes();
  }

  /**
   * Removes the directories and files that are still on the cleanup list. Then tells the watchdog process to exit, and
   * waits for its exit.
   */
  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    clearTimeout(this.#restartTimer);
    this.#cleanupList.removeAll();
    const child = this.#child;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    child.ref();
    await new Promise<void>((resolve) => {
      const timer = setTimeout(() => child.kill("SIGKILL"), GOODBYE_WAIT_MS);
      child.once("exit", () => {
        clearTimeout(timer);
        resolve();
      });
      child.stdin?.end(`${JSON.stringify({ op: "goodbye" } satisfies CleanupLine)}\n`);
    });
  }

  #record(line: CleanupLine): void {
    this.#cleanupList.apply(line);
    this.#write(line);
  }

  #write(line: CleanupLine): void {
    // If the watchdog is down, skip the write. The change is already in this object's list of things to clean up, and
    // the next watchdog receives that whole list.
    if (this.#child?.stdin?.writable) this.#child.stdin.write(`${JSON.stringify(line)}\n`);
  }

  #start(): void {
    const startedAt = performance.now();
    // Pass everything that needs cleaning up as command-line arguments. Later changes go to the watchdog's standard
    // input, but the launcher could die before it has written anything there.
    const known = this.#cleanupList.lines().map((line) => JSON.stringify(line));
    const child = spawn(process.execPath, ["--max-semi-space-size=1", this.#entry, ...known], {
      detached: true,
      stdio: ["pipe", "ignore", "ignore"],
      cwd: "/",
      env: {},
    });
    this.#child = child;
    child.stdin?.on("error", () => {});
    child.on("error", () => this.#onGone(child, startedAt));
    child.on("exit", () => this.#onGone(child, startedAt));
    // Neither the watchdog process nor its pipe may keep the launcher alive. If the launcher exits without calling
    // `close`, the pipe closes and the watchdog cleans up.
    child.unref();
    (child.stdin as { unref?: () => void } | null)?.unref?.();
  }

  #onGone(child: ChildProcess, startedAt: number): void {
    if (this.#closed || this.#child !== child) return;
    this.#child = undefined;
    const delayMs = performance.now() - startedAt > HEALTHY_AFTER_MS ? 0 : RESTART_DELAY_MS;
    this.#restartTimer = setTimeout(() => {
      if (this.#closed) return;
      this.#restarts += 1;
      this.#start();
      this.#onRestart(this.#restarts);
    }, delayMs);
    this.#restartTimer.unref();
  }
}
