/** A directory of a node's data. It holds the files of a log and small text files, and reports its disk's space. */
import { appendFileSync, readFileSync, renameSync, type StatsFs, statfsSync, writeFileSync } from "node:fs";
import { readFile, rename, rmdir, statfs, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Disk, NodeDisk, PRIVATE_FOLDER } from "./disk.js";
import { makeDirectory } from "./make-directory.js";

export interface DiskSpace {
  readonly freeBytes: number;
  readonly sizeBytes: number;
}

/** A long text comes in parts, so that it need not lie in memory as a whole. */
export type Text = string | AsyncIterable<string>;

/**
 * Text files are not synced, so a power failure can undo their last changes. They hold only what a node can rebuild or
 * do without. `replaceText` writes a new file and renames it, so a reader never sees half of the text.
 */
export interface Folder extends Disk {
  /** The path by which messages refer to the folder. */
  readonly path: string;
  /** Creates the folder and its parents. */
  make(): void;
  /** Removes the folder, which has to be empty. */
  unmake(): Promise<void>;
  /** Resolves with undefined if the file system does not report its space. */
  space(): Promise<DiskSpace | undefined>;
  spaceSync(): DiskSpace | undefined;
  readText(name: string): Promise<string>;
  readTextSync(name: string): string;
  /** Also creates the folder if it is missing. */
  replaceText(name: string, text: Text): Promise<void>;
  replaceTextSync(name: string, text: string): void;
  appendText(name: string, text: Text): Promise<void>;
  appendTextSync(name: string, text: string): void;
}

const PRIVATE_FILE = { mode: 0o600 } as const;

export class NodeFolder extends NodeDisk implements Folder {
  readonly path: string;

  constructor(path: string) {
    super(path);
    this.path = path;
  }

  make(): void {
    makeDirectory(this.path, PRIVATE_FOLDER);
  }

  unmake(): Promise<void> {
    return rmdir(this.path);
  }

  space(): Promise<DiskSpace | undefined> {
    return statfs(this.path).then(spaceIn, () => undefined);
  }

  spaceSync(): DiskSpace | undefined {
    try {
      return spaceIn(statfsSync(this.path));
    } catch {
      return undefined;
    }
  }

  readText(name: string): Promise<string> {
    return readFile(join(this.path, name), "utf8");
  }

  readTextSync(name: string): string {
    return readFileSync(join(this.path, name), "utf8");
  }

  async replaceText(name: string, text: Text): Promise<void> {
    const file = join(this.path, name);
    this.make();
    await writeFile(`${file}.new`, text, PRIVATE_FILE);
    await rename(`${file}.new`, file);
  }

  replaceTextSync(name: string, text: string): void {
    const file = join(this.path, name);
    writeFileSync(`${file}.new`, text, PRIVATE_FILE);
    renameSync(`${file}.new`, file);
  }

  appendText(name: string, text: Text): Promise<void> {
    return writeFile(join(this.path, name), text, { ...PRIVATE_FILE, flag: "a" });
  }

  appendTextSync(name: string, text: string): void {
    appendFileSync(join(this.path, name), text, PRIVATE_FILE);
  }
}

/** Some file systems, such as those of the kernel, have no size. */
function spaceIn({ blocks, bavail, bsize }: StatsFs): DiskSpace | undefined {
  return blocks === 0 ? undefined : { freeBytes: bavail * bsize, sizeBytes: blocks * bsize };
}
