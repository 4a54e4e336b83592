/** What a process of a simulated machine may do until it crashes. Afterwards, nothing that it has begun ever ends. */
import type { Disk, DiskFile } from "../disk/disk.js";
import type { VirtualClock } from "./virtual-clock.js";

export interface Life {
  isAlive: boolean;
  /** The disk has torn a write. */
  readonly crash: () => void;
  readonly writeMs: () => number;
  /** Returns a promise while the process is frozen, for example because a program computes without a break. */
  readonly whileFrozen?: () => Promise<void> | undefined;
}

/** A new one each time: a promise that never ends keeps all who wait for it in memory. */
export const forever = (): Promise<never> => new Promise(() => {});

/** A simulated disk that takes time, and that a dead process cannot use any more. */
export function diskOf(disk: Disk, life: Life, clock: VirtualClock): Disk {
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
    read: (from, length) => run(() => file.read(from, length)),
    write: (bytes, at) => run(() => slowly(() => file.write(bytes, at))),
    truncate: (size) => run(() => file.truncate(size)),
    close: () => run(() => file.close()),
  });
  return {
    list: () => run(() => disk.list()),
    create: (name, content) => run(async () => fileOf(await disk.create(name, content))),
    open: (name) => run(async () => fileOf(await disk.open(name))),
    remove: (name) => run(() => disk.remove(name)),
  };
}
