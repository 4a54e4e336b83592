/**
 * A small file system in memory, which a test can fill. It belongs to one node of the soak test, and is unmounted even
 * if this process crashes.
 */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const PART_BYTES = 1024 ** 2;

export class SmallDisk {
  readonly #directory: string;
  readonly #guard: ChildProcess;
  isFull = false;

  /** Throws if the user may not mount file systems. */
  constructor(directory: string, bytes: number) {
    execFileSync("mount", ["-t", "tmpfs", "-o", `size=${bytes}`, "tmpfs", directory], { stdio: "pipe" });
    this.#directory = directory;
    // This shell unmounts the disk when its input closes, which happens when this process ends. It is detached, so
    // Ctrl+C does not reach it.
    const command = ["-c", 'cat; umount --lazy "$0"', directory];
    this.#guard = spawn("sh", command, { detached: true, stdio: ["pipe", "ignore", "ignore"] });
  }

  #part(number: number): string {
    return join(this.#directory, `ballast-${number}`);
  }

  /** Fills the disk completely. */
  fill(): void {
    this.isFull = true;
    try {
      for (let number = 0; ; number++) writeFileSync(this.#part(number), Buffer.alloc(PART_BYTES));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
    }
  }

  makeRoom(): void {
    for (let number = 0; existsSync(this.#part(number)); number++) rmSync(this.#part(number));
    this.isFull = false;
  }

  /** Unmounts the disk. If `keeps` is true, its files stay in the directory for inspection. */
  async end(keeps: boolean): Promise<void> {
    const copy = `${this.#directory}-copy`;
    if (keeps) cpSync(this.#directory, copy, { recursive: true, filter: (path) => !path.endsWith(".sock") });
    const ended = once(this.#guard, "exit");
    this.#guard.stdin!.end();
    await ended;
    if (!keeps) return;
    rmSync(this.#directory, { recursive: true });
    renameSync(copy, this.#directory);
  }
}
