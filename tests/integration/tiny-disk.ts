/** A real file system in memory, which a test can fill to its last byte or its last inode. Mounting it needs root. */
import { execFileSync, spawnSync } from "node:child_process";
import { appendFileSync, mkdirSync, readdirSync, rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";

export const MIB = 1024 ** 2;

export function canMount(): boolean {
  const path = temporaryDirectory();
  return spawnSync("mount", ["-t", "tmpfs", "tmpfs", path]).status === 0 && spawnSync("umount", [path]).status === 0;
}

/** A small tmpfs, which is unmounted when the current test ends. */
export class TinyDisk {
  readonly path: string;

  constructor(mib: number, path: string = temporaryDirectory()) {
    this.path = path;
    mkdirSync(path, { recursive: true, mode: 0o700 });
    execFileSync("mount", ["-t", "tmpfs", "-o", `size=${mib}m,nr_inodes=400,mode=700`, "tmpfs", path]);
    onTestFinished(() => void spawnSync("umount", ["--lazy", path]));
  }

  get freeBytes(): number {
    const { bavail, bsize } = statfsSync(this.path);
    return bavail * bsize;
  }

  /** Fills the disk except for `leftBytes`, as another program might. */
  takeBytes(leftBytes = 0): void {
    appendFileSync(join(this.path, "other"), Buffer.alloc(Math.max(0, this.freeBytes - leftBytes)));
  }

  takeInodes(): void {
    for (let n = 0; statfsSync(this.path).ffree > 0; n++) appendFileSync(join(this.path, `other-${n}`), "");
  }

  /** Makes the disk read-only, or writable again. No process may have one of its files open for writing. */
  remount(mode: "ro" | "rw"): void {
    execFileSync("mount", ["-o", `remount,${mode}`, this.path]);
  }

  /** Frees the disk again, by removing the files with which the test has filled it. */
  giveBack(): void {
    for (const name of readdirSync(this.path)) if (name.startsWith("other")) rmSync(join(this.path, name));
  }
}
