/**
 * Finds the batches of one topic by the ids of their events, and loads them from the disk or the archive.
 *
 * A load belongs to no request, so a fetch can answer while a slow bucket is still being read. Each user runs one load
 * at a time from a topic's disk, and one from all archives together. Users do not share loads, because a load waits
 * for the memory of its user.
 *
 * `Readers` owns each instance, and ends it with `close`.
 */
import { setMaxListeners } from "node:events";
import { allSettled, type Share } from "@meshwork/base";
import type { StoredEvents, Topic } from "@meshwork/events";
import { type Batch, type EventId, isInBatch } from "@meshwork/log";
import { type BatchCache, type CachedBatch, CachedTopic } from "./batch-cache.js";

/** A load from the disk ends after this many bytes, which is twice what clients ask for of one partition. */
const LOAD_BYTES = 2 * 2 ** 20;

export type Source = "disk" | "archive";

/** The state that all topics of a port share. */
export interface BatchStores {
  readonly caches: Readonly<Record<Source, BatchCache>>;
  /** The running loads, by user and source. */
  readonly loads: Map<string, Promise<unknown>>;
}

export class TopicBatches {
  readonly #topic: Topic;
  readonly #loads: BatchStores["loads"];
  readonly #cached: Readonly<Record<Source, CachedTopic>>;
  readonly #running = new Set<Promise<unknown>>();
  readonly #end = new AbortController();
  #stored: StoredEvents | undefined;

  constructor(topic: Topic, { caches, loads }: BatchStores) {
    this.#topic = topic;
    this.#loads = loads;
    this.#cached = { disk: new CachedTopic(caches.disk), archive: new CachedTopic(caches.archive) };
    setMaxListeners(0, this.#end.signal);
    const dropCached = () => caches.disk.dropTopic(this.#cached.disk);
    const stopWatching = topic.onTimesCorrected(() => void allSettled([...this.#running]).then(dropCached));
    this.#end.signal.addEventListener("abort", stopWatching);
  }

  /** Undefined until `open` has resolved, and after the topic's log has closed. */
  get stored(): StoredEvents | undefined {
    return this.#stored?.isClosed === false ? this.#stored : undefined;
  }

  async open(): Promise<void> {
    this.#stored = await this.#topic.stored();
  }

  find(id: EventId): CachedBatch | undefined {
    return this.#cached.disk.find(id) ?? this.#cached.archive.find(id);
  }

  /** Caches batches that the log has just stored. It copies them, because an append may reuse their memory. */
  add(batches: readonly Batch[]): void {
    this.#cached.disk.add(batches.map((batch) => ({ ...batch, bytes: Buffer.from(batch.bytes) })));
  }

  /**
   * Loads the batch with the event, and the batches around it. If the user has a load running, this only waits for that
   * load. Resolves with false if the source lacks the event.
   */
  async load(source: Source, id: EventId, share: Share): Promise<boolean> {
    const name = `${source === "disk" ? this.#topic.key : ""} ${share.user.name}`;
    const other = this.#loads.get(name);
    if (other !== undefined) return other.then(() => true);
    const loading = this.#load(source, id, share.account);
    const ended: Promise<unknown> = loading
      .catch(() => {})
      .then(() => this.#loads.delete(name) && this.#running.delete(ended));
    this.#loads.set(name, ended);
    this.#running.add(ended);
    await ended;
    return loading;
  }

  async #load(source: Source, id: EventId, share: Share): Promise<boolean> {
    const { signal } = this.#end;
    const cached = this.#cached[source];
    const stored = this.#stored!;
    const isDisk = source === "disk";
    // An object is cached whole, unless it would push the wanted batch out of the cache again.
    let leftBytes = isDisk ? LOAD_BYTES : cached.cache.maxBytes * 0.75;
    let isFound = false;
    signal.throwIfAborted();
    // The load owns the buffers that it has filled until the read has ended, because the log may still look at them.
    const { buffers } = cached.cache;
    const filled = new Set<ArrayBufferLike>();
    const newChunk = (bytes: number) => buffers.take(bytes, filled);
    const read = isDisk ? stored.fromDisk(id, { share, signal, newChunk }) : stored.fromArchive(id, { share, signal });
    for await (const batches of read) {
      if (signal.aborted) break;
      if (isDisk) for (const batch of batches) filled.add(batch.bytes.buffer);
      const bytes = cached.add(batches);
      isFound ||= batches.some((batch) => isInBatch(id, batch));
      if (isFound) leftBytes -= bytes;
      if (leftBytes <= 0 || (isDisk && bytes === 0)) break;
    }
    for (const memory of filled) buffers.release(memory, filled);
    return isFound;
  }

  async close(reason: Error): Promise<void> {
    this.#end.abort(reason);
    for (const cached of Object.values(this.#cached)) cached.cache.dropTopic(cached);
    await allSettled([...this.#running]);
  }
}
