/**
 * Defines two thresholds of free disk space. The "reserve" is the space that the node leaves for other programs. If
 * less than the reserve is free, the node refuses events and files from other nodes. The smaller "floor" is the space
 * that the node itself needs to run. If less than the floor is free, the node also refuses its own events.
 */

import { MeshError } from "@meshwork/base";
import type { DiskSpace, Folder } from "@meshwork/log";
import type { EventsHost } from "../../host.js";
import { whileRepeated } from "../../notices.js";

const RESERVE_BYTES = 1024 ** 3;
/**
 * The space that is left free for other programs is `RESERVE_BYTES` or this fraction of the disk's size, whichever is
 * smaller.
 */
const RESERVE_SHARE = 0.1;
const FLOOR_BYTES = 16 * 1024 ** 2;
const FLOOR_SHARE = 0.02;
const MIN_FREE_FILES = 8;
/** The result of a check of the free disk space is reused for this long. */
export const CHECK_MS = 1_000;
/** A linked mesh tries again within this time while the keeper refuses its events. */
const REFUSING_MS = 600_000;

export type MeasuredFolder = Pick<Folder, "path" | "space">;

export const mib = (bytes: number) => `${Math.floor(bytes / 1024 ** 2)} MiB`;
export const reserveOf = ({ sizeBytes }: DiskSpace): number => Math.min(RESERVE_BYTES, RESERVE_SHARE * sizeBytes);
export const floorOf = ({ sizeBytes }: DiskSpace): number => Math.min(FLOOR_BYTES, FLOOR_SHARE * sizeBytes);
export const lacksInodes = ({ freeFiles = MIN_FREE_FILES }: DiskSpace): boolean => freeFiles < MIN_FREE_FILES;

/**
 * Returns an object that measures the free disk space in the folder of a topic or realm. If the folder does not exist
 * yet, the object measures the nearest parent folder that exists.
 */
export function diskOf(host: Pick<EventsHost, "diskAt">, key: string): MeasuredFolder {
  const spaceAt = async (path: string): Promise<DiskSpace | undefined> => {
    const space = await host.diskAt(path).space();
    return space !== undefined || path === "" ? space : spaceAt(path.slice(0, Math.max(0, path.lastIndexOf("/"))));
  };
  return { path: host.diskAt(`topics/${key}`).path, space: () => spaceAt(`topics/${key}`) };
}

/** Rejects with MESH_E_OVERLOADED if writing `bytes` would use the disk space that is reserved for other programs. */
export async function checkReserve(folder: MeasuredFolder, bytes = 0): Promise<void> {
  const space = await folder.space();
  // If the file system does not report its free space, skip the check. A full disk then shows up as a failed write.
  if (space !== undefined && space.freeBytes - bytes < reserveOf(space)) throw reserveError(folder.path, space, bytes);
}

/**
 * Rejects if writing this many bytes would leave less than the minimum free space (`floorOf`). Call this before writing
 * a cache or an index.
 */
export async function checkFloor(folder: MeasuredFolder, bytes: number): Promise<void> {
  const space = await folder.space();
  if (space !== undefined && space.freeBytes + (space.rootBytes ?? 0) - bytes < floorOf(space))
    throw new MeshError("MESH_E_DATA_DIR", `${mib(space.freeBytes)} are free in ${folder.path}`);
}

export function reserveError(path: string, space: DiskSpace, bytes = 0): MeshError {
  const needed = bytes === 0 ? "" : ` of which ${mib(bytes)} are needed,`;
  const why = `${mib(space.freeBytes)} are free in ${path},${needed} and a node leaves ${mib(reserveOf(space))} of its disk for other programs`;
  return new MeshError("MESH_E_OVERLOADED", why);
}

/**
 * Limits the storage of a linked mesh for which the keeper has no `bytes` limit. The keeper refuses that mesh's events
 * once its stored bytes equal the disk's remaining free space. Other meshes are unaffected, and nothing is deleted.
 *
 * `Topics` owns this class, which holds one entry for each linked mesh.
 */
export class TenantShare {
  readonly #host: EventsHost;
  readonly #bytesIn: (realm: string) => Promise<number>;
  readonly #checks = new Map<string, { readonly atMs: number; readonly result: Promise<void> }>();

  constructor(host: EventsHost, bytesIn: (realm: string) => Promise<number>) {
    this.#host = host;
    this.#bytesIn = bytesIn;
  }

  /** Rejects with MESH_E_OVERLOADED if the linked mesh's events take more disk space than is still free. */
  check(realm: string): Promise<void> {
    const nowMs = this.#host.clock.nowMs();
    const last = this.#checks.get(realm);
    if (last !== undefined && nowMs - last.atMs < CHECK_MS) return last.result;
    const result = this.#check(realm);
    result.catch(() => {});
    this.#checks.set(realm, { atMs: nowMs, result });
    return result;
  }

  async #check(realm: string): Promise<void> {
    const space = await diskOf(this.#host, realm).space();
    if (space === undefined) return;
    const bytes = await this.#bytesIn(realm);
    if (bytes <= space.freeBytes) return;
    const option = `keep["${realm.slice(realm.indexOf("/") + 1)}/*"].bytes`;
    const why = `the events of ${realm} take ${mib(bytes)}, and ${mib(space.freeBytes)} are free; set ${option}`;
    const error = new MeshError("MESH_E_OVERLOADED", why);
    this.#host.report({ kind: "tenant-full", realm, error }, whileRepeated(this.#host.clock, REFUSING_MS));
    throw error;
  }
}
