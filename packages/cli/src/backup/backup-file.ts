/** Stores a backup in a file, which appears under its name only when it is complete and synced. */
import { createReadStream, createWriteStream, existsSync, realpathSync, statSync } from "node:fs";
import { open, rename, rm } from "node:fs/promises";
import { basename, dirname, join, sep } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { attempt } from "@meshwork/base";
import { reserveOf } from "@meshwork/events";
import { NodeFolder, syncDirectory, syncHandle } from "@meshwork/log";
import { removeTemporaryFiles } from "../init/temporary-files.js";
import { ReportedError, undecided } from "../terminal/failure.js";
import { isBackup, readBackup } from "./read-backup.js";

/** The lowest level is used, because the backup shares the processor with a running node. */
const GZIP = { level: 1, chunkSize: 256 * 1024 } as const;
const SPACE_CHECK_BYTES = 1024 * 1024;

const isIntact = (path: string): Promise<boolean> =>
  readBackup(createReadStream(path)).then(
    ({ damage }) => damage.length === 0,
    () => false,
  );

export class BackupFile {
  readonly #path: string;
  readonly #isCompressed: boolean;
  readonly #dataDir: string;
  /** The name under which `write` has kept the previous backup. */
  keptAs: string | undefined;

  constructor(path: string, dataDir: string) {
    this.#isCompressed = /\.t?gz$/.test(path);
    this.#path =
      attempt(() => realpathSync(path)) ?? attempt(() => join(realpathSync(dirname(path)), basename(path))) ?? path;
    this.#dataDir = dataDir;
  }

  /** Throws MESH_E_USAGE if the backup must not go to this path. */
  async check(): Promise<void> {
    const path = this.#path;
    if (path.startsWith(realpathSync(this.#dataDir) + sep))
      throw undecided(`${path} is inside the data directory`, "name a file elsewhere, preferably on another disk");
    const found = attempt(() => statSync(path));
    if (found?.isDirectory()) throw undecided(`${path} is a directory`, "name a file, such as backup.tar");
    if (found?.isFile() && found.size > 0 && !(await isBackup(createReadStream(path))))
      throw undecided(`${path} exists, and is not a backup`, "name another file, or move that file away");
  }

  /** `isDamaged` is called at the end. A backup of damaged files must not replace what may be their last good copy. */
  async write(bytes: AsyncIterable<Uint8Array>, isDamaged: () => Promise<boolean>, signal: AbortSignal): Promise<void> {
    const path = this.#path;
    const found = attempt(() => statSync(path));
    const writeTo = (store: (chunks: AsyncIterable<Uint8Array>) => Promise<void>) =>
      this.#isCompressed ? pipeline(bytes, createGzip(GZIP), store, { signal }) : store(bytes);
    // A named pipe or a device cannot be replaced.
    if (found !== undefined && !found.isFile())
      return writeTo((chunks) => pipeline(chunks, createWriteStream(path), { signal }));
    removeTemporaryFiles(path);
    const temporary = `${path}.${process.pid}.tmp`;
    const file = await open(temporary, "wx", 0o600);
    try {
      await writeTo(async (chunks) => {
        let uncheckedBytes = 0;
        for await (const chunk of chunks) {
          signal.throwIfAborted();
          await file.writeFile(chunk);
          uncheckedBytes += chunk.length;
          if (uncheckedBytes < SPACE_CHECK_BYTES) continue;
          uncheckedBytes = 0;
          await this.#checkSpace();
        }
      });
      await syncHandle(file);
      await file.close();
      if (found?.size && (await isDamaged())) {
        this.keptAs = `${path}.before-damage`;
        if (!existsSync(this.keptAs) || (await isIntact(path))) await rename(path, this.keptAs);
      }
      await rename(temporary, path);
      await syncDirectory(dirname(path));
    } catch (error) {
      await file.close().catch(() => {});
      await rm(temporary, { force: true }).catch(() => {});
      throw error;
    }
  }

  /** On the node's own disk, the backup must not take the space at which the node refuses or deletes events. */
  async #checkSpace(): Promise<void> {
    const directory = dirname(this.#path);
    if (statSync(directory).dev !== statSync(this.#dataDir).dev) return;
    const space = await new NodeFolder(directory).space();
    if (space !== undefined && space.freeBytes < reserveOf(space) + SPACE_CHECK_BYTES)
      throw new ReportedError(
        "MESH_E_OUTPUT",
        `${this.#path} would fill the node's disk`,
        "write the backup to another disk, or to a pipe with `mesh backup -`",
      );
  }
}
