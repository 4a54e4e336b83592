/** Leaves disk space to others: a node takes no events or files of others below this reserve. Writers store their events on. Owner: KeptTopics. */
import { statfs } from "node:fs/promises";
import { MeshError } from "@meshwork/protocol";
import { diskFiguresOf } from "../stats/disk-figures.js";

const RESERVE_BYTES = 1024 ** 3;
/** Of a small disk, less is enough. */
const RESERVE_SHARE = 0.1;
const CHECK_MS = 1_000;

export interface DiskSpaceOptions {
  readonly directory: string;
  /** Called with each refusal. */
  readonly onShort: (error: MeshError) => void;
  readonly read?: typeof statfs;
}

export class DiskSpace {
  readonly #options: DiskSpaceOptions;
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  #checking: Promise<void> = Promise.resolve();
  #passed: Promise<void> | undefined;

  constructor(options: DiskSpaceOptions) {
    this.#options = options;
  }

  get directory(): string {
    return this.#options.directory;
  }

  /** Whether `check` would resolve without another look at the disk. */
  get isKnownEnough(): boolean {
    return this.#passed === this.#checking && performance.now() - this.#checkedAtMs < CHECK_MS;
  }

  /** Rejects with MESH_E_OVERLOADED if there is too little. */
  check(): Promise<void> {
    if (performance.now() - this.#checkedAtMs >= CHECK_MS) {
      this.#checkedAtMs = performance.now();
      const checking = this.#check();
      this.#checking = checking;
      checking.then(
        () => (this.#passed = checking),
        () => {},
      );
    }
    return this.#checking;
  }

  async #check(): Promise<void> {
    const { directory, onShort, read } = this.#options;
    try {
      await checkReserve(directory, 0, read);
    } catch (error) {
      onShort(error as MeshError);
      throw error;
    }
  }
}

/** Rejects with MESH_E_OVERLOADED if the disk would not have its reserve after this many further bytes. */
export async function checkReserve(directory: string, bytes = 0, read = statfs): Promise<void> {
  // Where nobody can tell, writing will.
  const disk = diskFiguresOf(await read(directory).catch(() => undefined));
  if (disk === undefined) return;
  const { freeBytes: free, sizeBytes } = disk;
  const reserve = Math.min(RESERVE_BYTES, RESERVE_SHARE * sizeBytes);
  if (free - bytes >= reserve) return;
  const mib = (bytes: number) => `${Math.floor(bytes / 1024 ** 2)} MiB`;
  const needed = bytes === 0 ? "" : ` of which ${mib(bytes)} are needed,`;
  const why = `${mib(free)} are free in ${directory},${needed} and a node leaves ${mib(reserve)}`;
  throw new MeshError("MESH_E_OVERLOADED", why);
}

interface TenantShareOptions {
  readonly directory: string;
  /** What the topics of a linked mesh take on the disk. */
  readonly bytesOf: (realm: string) => Promise<number>;
  /** Called with each refusal. */
  readonly onFull: (realm: string, error: MeshError) => void;
  readonly read?: typeof statfs;
}

/**
 * How much a linked mesh may store at a keeper that sets no limit of bytes: as much as is still free on the disk. Then the keeper takes nothing more of this
 * mesh, and goes on for all others. It deletes nothing.
 *
 * Owner: KeptTopics. Bound: the links of the node's meshes.
 */
export class TenantShare {
  readonly #options: TenantShareOptions;
  readonly #checks = new Map<string, { readonly atMs: number; readonly result: Promise<void> }>();

  constructor(options: TenantShareOptions) {
    this.#options = options;
  }

  /** Rejects with MESH_E_OVERLOADED if the linked mesh has its share. */
  check(realm: string): Promise<void> {
    const last = this.#checks.get(realm);
    if (last !== undefined && performance.now() - last.atMs < CHECK_MS) return last.result;
    const result = this.#check(realm);
    result.catch(() => {});
    this.#checks.set(realm, { atMs: performance.now(), result });
    return result;
  }

  async #check(realm: string): Promise<void> {
    const { directory, bytesOf, onFull, read = statfs } = this.#options;
    // Where nobody can tell, writing will.
    const disk = diskFiguresOf(await read(directory).catch(() => undefined));
    if (disk === undefined) return;
    const bytes = await bytesOf(realm);
    if (bytes <= disk.freeBytes) return;
    const mib = (count: number) => `${Math.floor(count / 1024 ** 2)} MiB`;
    const why = `the events of ${realm} take ${mib(bytes)}, and ${mib(disk.freeBytes)} are free; set keep["${realm.slice(realm.indexOf("/") + 1)}/*"].bytes`;
    const error = new MeshError("MESH_E_OVERLOADED", why);
    onFull(realm, error);
    throw error;
  }
}
