/** Gives one machine of the lab a small disk, which the test can fill. */
import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, symlinkSync, unlinkSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Lab } from "meshwork/chaos";

const DISK_BYTES = 256 * 2 ** 20;

export class Disk {
  readonly #path: string;
  readonly #link: string;

  /**
   * Mounts the disk in the lab's directory, so that the disk is removed with the lab. Creates a symbolic link to the
   * disk at the path `link`.
   */
  constructor(lab: Lab, name: string, link: string) {
    const path = join(lab.directory, name);
    this.#link = link;
    this.#path = path;
    mkdirSync(path, { recursive: true });
    symlinkSync(path, link);
    lab.ledger.add("mounts", path);
    execFileSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_BYTES},mode=755`, "tmpfs", path]);
  }

  /** Fills the disk completely with one large file. */
  async fill(): Promise<void> {
    await writeFile(join(this.#path, "ballast"), Buffer.alloc(DISK_BYTES)).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== "ENOSPC") throw error;
    });
  }

  free(): void {
    rmSync(join(this.#path, "ballast"), { force: true });
  }

  /**
   * Replaces the symbolic link to this disk with a copy of the disk's files, so that they can be examined after the lab
   * has been removed.
   */
  keep(): void {
    unlinkSync(this.#link);
    execFileSync("cp", ["-a", this.#path, this.#link]);
  }
}
