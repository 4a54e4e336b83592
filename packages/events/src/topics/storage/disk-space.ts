/**
 * A node leaves a reserve of disk space to other programs. Below the reserve it takes no events or files from other
 * nodes, and their writers keep them for later.
 */
import type { Folder } from "@meshwork/log";
import { MeshError } from "@meshwork/protocol";
import type { EventsHost } from "../../host.js";

const RESERVE_BYTES = 1024 ** 3;
/** A small disk needs only this share as its reserve. */
const RESERVE_SHARE = 0.1;
/** The result of a check is reused for this long. */
const CHECK_MS = 1_000;

const mib = (bytes: number) => `${Math.floor(bytes / 1024 ** 2)} MiB`;

/** Rejects with MESH_E_OVERLOADED if the disk would lack its reserve after this many further bytes. */
export async function checkReserve(folder: Pick<Folder, "path" | "space">, bytes = 0): Promise<void> {
  const space = await folder.space();
  // If the file system does not tell its space, a failed write shows when it is full.
  if (space === undefined) return;
  const { freeBytes, sizeBytes } = space;
  const reserve = Math.min(RESERVE_BYTES, RESERVE_SHARE * sizeBytes);
  if (freeBytes - bytes >= reserve) return;
  const needed = bytes === 0 ? "" : ` of which ${mib(bytes)} are needed,`;
  const why = `${mib(freeBytes)} are free in ${folder.path},${needed} and a node leaves ${mib(reserve)}`;
  throw new MeshError("MESH_E_OVERLOADED", why);
}

/** Watches the reserve of the node's data directory. Owner: Topics. Bound: one listener for each stream of a reader. */
export class DiskReserve {
  readonly #host: EventsHost;
  readonly #listeners = new Set<() => void>();
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  #checking: Promise<void> = Promise.resolve();
  #passed: Promise<void> | undefined;
  #isShort = false;

  constructor(host: EventsHost) {
    this.#host = host;
  }

  /** Whether the last call of `watch` found too little space. */
  get isShort(): boolean {
    return this.#isShort;
  }

  /** Whether `check` would resolve without asking the disk again. */
  get isKnownEnough(): boolean {
    return this.#passed === this.#checking && this.#host.clock.nowMs() - this.#checkedAtMs < CHECK_MS;
  }

  /** Rejects with MESH_E_OVERLOADED if the disk has too little space. */
  check(): Promise<void> {
    const nowMs = this.#host.clock.nowMs();
    if (nowMs - this.#checkedAtMs >= CHECK_MS) {
      this.#checkedAtMs = nowMs;
      const checking = checkReserve(this.#host.diskAt(""));
      this.#checking = checking;
      checking.then(
        () => (this.#passed = checking),
        (error) => this.#host.report({ kind: "cannot-keep", error }),
      );
    }
    return this.#checking;
  }

  /** A keeper calls this regularly. While it lacks space it gets no new events, so other keepers lead the groups. */
  async watch(): Promise<void> {
    const isShort = await this.check().then(
      () => false,
      () => true,
    );
    if (isShort === this.#isShort) return;
    this.#isShort = isShort;
    this.#host.members.setServesGroups(!isShort);
    if (isShort) for (const listener of [...this.#listeners]) listener();
  }

  /** Calls the listener when space becomes short, and at once if it is. Returns a function that removes it. */
  onShort(listener: () => void): () => void {
    if (this.#isShort) listener();
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}

/**
 * If a keeper sets no limit of bytes for a linked mesh, that mesh may store as much as is still free on the disk. The
 * keeper then refuses further events of this mesh, and goes on for all others. It deletes nothing.
 *
 * Owner: Topics. Bound: the links of the node's meshes.
 */
export class TenantShare {
  readonly #host: EventsHost;
  readonly #bytesIn: (realm: string) => Promise<number>;
  readonly #checks = new Map<string, { readonly atMs: number; readonly result: Promise<void> }>();

  constructor(host: EventsHost, bytesIn: (realm: string) => Promise<number>) {
    this.#host = host;
    this.#bytesIn = bytesIn;
  }

  /** Rejects with MESH_E_OVERLOADED if the linked mesh has used its share. */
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
    const space = await this.#host.diskAt("").space();
    if (space === undefined) return;
    const bytes = await this.#bytesIn(realm);
    if (bytes <= space.freeBytes) return;
    const option = `keep["${realm.slice(realm.indexOf("/") + 1)}/*"].bytes`;
    const why = `the events of ${realm} take ${mib(bytes)}, and ${mib(space.freeBytes)} are free; set ${option}`;
    const error = new MeshError("MESH_E_OVERLOADED", why);
    this.#host.report({ kind: "tenant-full", realm, error });
    throw error;
  }
}
