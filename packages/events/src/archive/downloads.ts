/**
 * Downloads the archive objects of one topic, and remembers which of them are damaged. It caches the objects' headers,
 * because every search of the archive begins by reading the same headers.
 *
 * A `Catalog` owns each instance. The instance holds at most `CACHE_BYTES` of headers, and the names of the archive's
 * damaged objects.
 */

import { DecodeError, type Hold, type Share } from "@meshwork/base";
import { memoryOf } from "@meshwork/log";
import type { ArchiveContext } from "./context.js";
import type { ArchiveObject } from "./names.js";
import { OBJECT_BYTES, type ObjectHead, type OpenObject, openObject } from "./object-format.js";

const CACHE_BYTES = 256 * 1024;
/**
 * The cache keeps at least this many object headers, whatever their size. Each time a keeper refreshes its list of the
 * archive's objects, it needs three headers. They belong to the oldest object, the newest object, and the newest
 * settled object. An object is settled once another keeper's concurrent upload can no longer replace it.
 */
const LEAST_HEADS = 4;
/**
 * The most memory that one download reserves. Even on a small machine, a user's share of the memory pool is large
 * enough for this amount.
 */
export const MAX_WANTED_BYTES: number = 2.5 * OBJECT_BYTES;

/** The share that a download is charged to, and the signal that cancels the download. */
export interface Requester {
  readonly share: Share;
  readonly signal: AbortSignal;
}

/**
 * Waits until the requester's share has memory for an archive object, and reserves that memory. Release any earlier
 * reservation first, or two callers could each wait for the memory that the other holds.
 */
export async function roomFor({ share, signal }: Requester, bytes: number): Promise<Hold> {
  const hold = await share.queue("archiveObjects", Math.min(bytes, MAX_WANTED_BYTES), signal);
  if (signal.aborted) hold.release();
  signal.throwIfAborted();
  share.checkOpen();
  return hold;
}

export class Downloads {
  /** Holds the names of the objects that were listed, and then could not be read. */
  readonly damaged = new Set<string>();
  readonly #context: ArchiveContext;
  readonly #heads = new Map<string, { readonly head: ObjectHead; readonly bytes: number }>();
  cachedBytes = 0;

  constructor(context: ArchiveContext) {
    this.#context = context;
  }

  /** Resolves with undefined if the object is damaged or gone. Rejects if the bucket fails. */
  async read<T>(
    object: ArchiveObject,
    signal: AbortSignal,
    take: (open: OpenObject) => Promise<T>,
  ): Promise<T | undefined> {
    const { bucket, key, host } = this.#context;
    // Try twice, because the first download may have been damaged in transit.
    for (let attempt = 0; attempt < 2; attempt++) {
      const bytes = await bucket.get(key, object.name, signal);
      if (bytes === undefined) break;
      try {
        return await take(await openObject(object, bytes, host.packer));
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error;
      }
    }
    this.damaged.add(object.name);
    return undefined;
  }

  /**
   * Like `read`, but returns only the object's header. The header is cached, so the caller must not modify the
   * positions in it.
   */
  async head(object: ArchiveObject, requester: Requester): Promise<ObjectHead | undefined> {
    if (this.damaged.has(object.name)) return undefined;
    let head = this.#heads.get(object.name)?.head;
    if (head === undefined) {
      const { incarnations } = this.#context.log.seen;
      const hold = await roomFor(requester, object.bytes);
      head = await this.read(object, requester.signal, (open) => open.head(incarnations)).finally(() => hold.release());
    }
    if (head !== undefined) this.#cache(object.name, head);
    return head;
  }

  /** Returns the object's header if it is in the cache. */
  cachedHead({ name }: ArchiveObject): ObjectHead | undefined {
    return this.#heads.get(name)?.head;
  }

  /** Caches the header of an object that was downloaded for its batches. */
  async keepHead({ name }: ArchiveObject, open: OpenObject): Promise<void> {
    this.#cache(name, this.#heads.get(name)?.head ?? (await open.head(this.#context.log.seen.incarnations)));
  }

  #cache(name: string, head: ObjectHead): void {
    const bytes = 1_000 + memoryOf(head.before) + memoryOf(head.after);
    this.#drop(name);
    this.#heads.set(name, { head, bytes });
    this.cachedBytes += bytes;
    for (const oldest of this.#heads.keys()) {
      if (this.cachedBytes <= CACHE_BYTES || this.#heads.size <= LEAST_HEADS) break;
      this.#drop(oldest);
    }
  }

  #drop(name: string): void {
    this.cachedBytes -= this.#heads.get(name)?.bytes ?? 0;
    this.#heads.delete(name);
  }
}
