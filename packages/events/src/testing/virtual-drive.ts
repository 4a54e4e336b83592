/** The data directory of a virtual machine. It outlives the machine's processes. */
import { DeferredSyncs, type DiskFile, type DiskSpace, type Folder } from "@meshwork/log";
import { diskOf, SimulatedDisk, type VirtualClock } from "@meshwork/log/testing";
import type { Random } from "@meshwork/protocol/testing";
import type { VirtualProcess } from "./virtual-process.js";

const GIB = 1024 ** 3;

interface Directory {
  /** Holds the files that are synced after each write. */
  disk: SimulatedDisk;
  readonly texts: Map<string, string>;
  /** How many characters of each text file would survive a power failure. */
  readonly flushed: Map<string, number>;
  readonly children: Set<string>;
}

export class VirtualDrive {
  space: DiskSpace = { freeBytes: 50 * GIB, sizeBytes: 100 * GIB };
  /**
   * If positive, writes are synced only at this interval, which simulates a leaf that is configured to delay its syncs.
   * A new value applies only to topics that are opened after it was set. On a virtual drive, the delay also applies to
   * the logs of tables. As on a real node, it does not apply to the cursors of HTTP readers.
   */
  syncEveryMs = 0;
  readonly #clock: VirtualClock;
  readonly #random: Random;
  readonly #directories = new Map<string, Directory>();
  #isFull = false;
  #isReadOnly = false;
  #failsReads: ((path: string) => boolean) | undefined;

  constructor(clock: VirtualClock, random: Random) {
    this.#clock = clock;
    this.#random = random;
  }

  /** Every write to a full drive fails. */
  setFull(isFull: boolean): void {
    this.#isFull = isFull;
    for (const { disk } of this.#directories.values()) this.#limit(disk);
  }

  /** Every change of a read-only drive fails with EROFS. */
  setReadOnly(isReadOnly: boolean): void {
    this.#isReadOnly = isReadOnly;
    for (const { disk } of this.#directories.values()) disk.isReadOnly = isReadOnly;
  }

  /**
   * Makes reads and listings fail with EIO: all of them, or those for whose path the function returns true. The path of
   * a listing ends with a slash. For a bad sector, use `breakSector` of the disk that `diskAt` returns.
   */
  setFailingReads(fails: boolean | ((path: string) => boolean)): void {
    this.#failsReads = typeof fails === "function" ? fails : () => fails;
    for (const [path, { disk }] of this.#directories) disk.failsReads = this.#failsReadsAt(path);
  }

  #failsReadsAt(path: string): (name: string) => boolean {
    return (name) => this.#failsReads?.(path === "" ? name || "/" : `${path}/${name}`) === true;
  }

  #checkWritable(): void {
    if (this.#isReadOnly) fail("EROFS");
  }

  #limit(disk: SimulatedDisk): SimulatedDisk {
    disk.capacityBytes = this.#isFull ? 0 : Number.POSITIVE_INFINITY;
    return disk;
  }

  /** Returns the synced files of a directory, such as `topics/shop/sales`, so that a test can damage or remove them. */
  diskAt(path: string): SimulatedDisk {
    return this.#make(path).disk;
  }

  /** Returns the text files of a directory by their names. A test may change them. */
  textsAt(path: string): Map<string, string> {
    return this.#make(path).texts;
  }

  /** Replaces the files of a directory, as a restore does. A string becomes a text file. All files are synced. */
  replaceFolder(path: string, files: readonly (readonly [name: string, content: string | Uint8Array])[]): void {
    const directory = this.#make(path);
    const binary = new Map<string, Uint8Array>();
    directory.texts.clear();
    for (const [name, content] of files) {
      if (typeof content === "string") directory.texts.set(name, content);
      else binary.set(name, content);
      directory.flushed.set(name, content.length);
    }
    directory.disk = this.#limit(new SimulatedDisk(this.#random.fork(), binary));
    directory.disk.failsReads = this.#failsReadsAt(path);
  }

  /** Lists the folders in a directory, without making that directory. */
  foldersAt(path: string): string[] {
    return [...(this.#directories.get(path)?.children ?? [])];
  }

  /** Prepares the drive for the next process. After a power failure, some of the unsynced data is lost. */
  processEnded(hasLostPower: boolean): void {
    for (const directory of this.#directories.values()) {
      const { disk, texts, flushed } = directory;
      directory.disk = this.#limit(hasLostPower ? disk.crash() : disk.afterExit());
      for (const [name, text] of hasLostPower ? texts : [])
        if (this.#random.chance(0.3))
          texts.set(name, text.slice(0, Math.max(flushed.get(name) ?? 0, this.#random.int(text.length + 1))));
    }
  }

  #make(path: string): Directory {
    const known = this.#directories.get(path);
    if (known !== undefined) return known;
    const disk = this.#limit(new SimulatedDisk(this.#random.fork()));
    disk.isReadOnly = this.#isReadOnly;
    disk.failsReads = this.#failsReadsAt(path);
    const directory: Directory = { disk, texts: new Map(), flushed: new Map(), children: new Set() };
    this.#directories.set(path, directory);
    const slash = path.lastIndexOf("/");
    if (path !== "") this.#make(path.slice(0, Math.max(0, slash))).children.add(path.slice(slash + 1));
    return directory;
  }

  /**
   * Returns a folder for use by the simulated process `life`. Once that process has ended, its writes no longer reach
   * the drive.
   */
  folderAt(given: string, life: VirtualProcess): Folder {
    const path = given.replace(/\/$/, "");
    const found = () => this.#directories.get(path);
    const syncs = { everyMs: path === "readers" ? 0 : this.syncEveryMs, clock: life.clock, onFailed: () => {} };
    let deferred: DeferredSyncs | undefined;
    const disk = () => {
      const simulated = this.#make(path).disk;
      if (syncs.everyMs > 0) deferred ??= new DeferredSyncs(simulated, syncs);
      return diskOf(deferred ?? simulated, life, this.#clock);
    };
    const space = () => (this.#isFull ? { ...this.space, freeBytes: 0 } : this.space);
    const readText = (name: string) => {
      const text = found()?.texts.get(name) ?? fail("ENOENT");
      found()!.disk.checkReadable(name);
      return text;
    };
    const replaceText = (name: string, text: string, flushedLength = 0) => {
      this.#checkWritable();
      if (this.#isFull) fail("ENOSPC");
      if (!life.isAlive) return;
      this.#make(path).texts.set(name, text);
      this.#make(path).flushed.set(name, flushedLength);
    };
    // As on a real disk, `writeText` fails if the folder is missing, whereas `replaceText` creates the folder. The data
    // directory (the empty path) always exists.
    const writeText = (name: string, text: string, flushedLength?: number) =>
      path !== "" && found() === undefined ? fail("ENOENT") : replaceText(name, text, flushedLength);
    const appendText = (name: string, text: string) =>
      writeText(name, (found()?.texts.get(name) ?? "") + text, found()?.flushed.get(name));
    const later = <T>(work: () => T) => life.sleep(life.writeMs()).then(work);
    return {
      path,
      syncDeferred: syncs.everyMs > 0 ? () => later(() => deferred?.syncAll()).then(() => {}) : undefined,
      whenSynced: syncs.everyMs > 0 ? async () => deferred?.whenSynced() : undefined,
      openBuffered: async (name) => diskOf(found()?.disk ?? fail("ENOENT"), life, this.#clock).openBuffered(name),
      make: () => {
        if (found() === undefined) this.#checkWritable();
        this.#make(path);
      },
      unmake: async () => {
        this.#checkWritable();
        const slash = path.lastIndexOf("/");
        if ((await disk().list()).length + found()!.texts.size > 0) fail("ENOTEMPTY");
        this.#directories.delete(path);
        this.#directories.get(path.slice(0, slash))?.children.delete(path.slice(slash + 1));
      },
      list: async () => {
        const directory = found();
        if (directory === undefined) return [];
        return [...(await disk().list()), ...directory.texts.keys(), ...directory.children];
      },
      create: async (name, content) => counted(await disk().create(name, content), life),
      open: async (name) => {
        const text = (found() ?? fail("ENOENT")).texts.get(name);
        return counted(
          await (text === undefined
            ? disk().open(name)
            : later(() => textFileOf(text, () => found()?.disk.checkReadable(name)))),
          life,
        );
      },
      remove: async (name) => {
        if (found()?.texts.has(name)) this.#checkWritable();
        if (!(life.isAlive && found()?.texts.delete(name))) await disk().remove(name);
      },
      rename: (name, newName) => diskOf(this.#make(path).disk, life, this.#clock).rename(name, newName),
      space: async () => space(),
      readText: (name) => later(() => readText(name)),
      readTextSync: readText,
      replaceText: (name, text) => whole(text).then((all) => later(() => replaceText(name, all))),
      replaceTextSync: (name, text, options) => writeText(name, text, options?.isDurable ? text.length : 0),
      renameTextSync: (name, newName) => {
        const text = readText(name);
        if (!life.isAlive) return;
        found()!.texts.set(newName, text).delete(name);
        found()!.flushed.set(newName, text.length);
      },
      removeTextSync: (name) => void (life.isAlive && found()?.texts.delete(name)),
      appendText: (name, text) => whole(text).then((all) => later(() => appendText(name, all))),
      appendTextSync: appendText,
      flushText: async (name) => {
        const text = readText(name);
        await later(() => {
          // Two flushes can end in any order, and the file may have been replaced meanwhile.
          if (found()?.texts.get(name)?.startsWith(text))
            found()!.flushed.set(name, Math.max(text.length, found()!.flushed.get(name) ?? 0));
        });
      },
    };
  }
}

/** A text file can be opened only for reading. */
function textFileOf(text: string, checkReadable: () => void): DiskFile {
  const bytes = Buffer.from(text);
  return {
    size: async () => bytes.length,
    modifiedMs: async () => 0,
    read: async (from, length) => {
      checkReadable();
      return bytes.subarray(from, from + length);
    },
    write: async () => fail("EBADF"),
    truncate: async () => fail("EBADF"),
    close: async () => {},
  };
}

/** Counts the file among the open files of its process, until it is closed. */
function counted(file: DiskFile, life: VirtualProcess): DiskFile {
  let isOpen = true;
  life.openFiles++;
  return {
    ...file,
    modifiedMs: async () => life.clock.wallMs(),
    close: () => {
      if (isOpen) life.openFiles--;
      isOpen = false;
      return file.close();
    },
  };
}

/** Nodes often look for files that do not exist. The error has no stack, because capturing one would slow simulations. */
function fail(code: string): never {
  throw Object.assign(Object.create(Error.prototype), { message: code, code });
}

async function whole(text: Parameters<Folder["appendText"]>[1]): Promise<string> {
  if (typeof text === "string") return text;
  let all = "";
  for await (const part of text) all += part;
  return all;
}
