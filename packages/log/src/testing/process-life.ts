/** Models the life of a process on a simulated machine. After a crash, no operation of the process ever finishes. */
import type { BufferingDisk, Disk, DiskFile } from "../disk/disk.js";
import type { Folder } from "../disk/folder.js";
import type { VirtualClock } from "./virtual-clock.js";

type WholeDisk = BufferingDisk & Pick<Folder, "rename">;

export interface Life {
  isAlive: boolean;
  /** Called when the simulated disk reports a crash, for example in the middle of a write. */
  readonly crash: () => void;
  readonly writeMs: () => number;
  /**
   * While the process is frozen, returns a promise that resolves when it runs again. A freeze simulates a long
   * synchronous computation, for example.
   */
  readonly whileFrozen?: () => Promise<void> | undefined;
}

/**
 * Returns a promise that never settles. Each call creates a new promise, because a shared promise would keep all its
 * waiters in memory.
 */
export const forever = (): Promise<never> => new Promise(() => {});

/** Wraps a simulated disk, so that writes take time and a crashed process can no longer use the disk. */
export function diskOf(disk: Disk & Partial<WholeDisk>, life: Life, clock: VirtualClock): WholeDisk {
  const run = async <T>(work: () => Promise<T>): Promise<T> => {
    if (!life.isAlive) return forever();
    try {
      const result = await work();
      return life.isAlive ? result : forever();
    } catch (error) {
      if (!/machine has crashed/.test((error as Error).message)) throw error;
      if (life.isAlive) life.crash();
      return forever();
    }
  };
  const slowly = async <T>(work: () => Promise<T>): Promise<T> => {
    await clock.sleep(life.writeMs());
    const frozen = life.whileFrozen?.();
    if (frozen !== undefined) await frozen;
    return life.isAlive ? work() : forever();
  };
  const fileOf = (file: DiskFile): DiskFile => ({
    size: () => run(() => file.size()),
    modifiedMs: () => run(() => file.modifiedMs()),
    identity: () => run(async () => file.identity?.()),
    read: (from, length, into) => run(() => file.read(from, length, into)),
    write: (bytes, at) => run(() => slowly(() => file.write(bytes, at))),
    truncate: (size) => run(() => file.truncate(size)),
    close: () => run(() => file.close()),
  });
  return {
    list: () => run(() => disk.list()),
    rename: (name, newName) => run(() => disk.rename!(name, newName)),
    create: (name, content) => run(async () => fileOf(await disk.create(name, content))),
    open: (name) => run(async () => fileOf(await disk.open(name))),
    // A write that is not synced takes no time.
    openBuffered: (name) =>
      run(async () => {
        const file = await disk.openBuffered!(name);
        return { ...fileOf(file), write: (bytes, at) => run(() => file.write(bytes, at)), sync: () => run(file.sync) };
      }),
    remove: (name) => run(() => disk.remove(name)),
  };
}
