/**
 * Holds what the fetches of a topic share: its cached batches, and the scans for outdated values.
 *
 * `Fetching` owns `Readers`, which has one `TopicReader` for each ledger that consumers use. A reader ends when its
 * ledger closes, or when nobody has used it for `IDLE_SWEEPS` sweeps.
 */
import { allSettled, every, MeshError } from "@meshwork/base";
import type { BrokerHost } from "../call.js";
import type { Ledger } from "../ledger/ledger.js";
import type { ServedTopic } from "../topics/served-topic.js";
import { BatchCache } from "./batch-cache.js";
import { event } from "./event-cursor.js";
import { OutdatedValues, type ScanContext } from "./outdated-values.js";
import { type BatchStores, TopicBatches } from "./topic-batches.js";

const SWEEP_MS = 30_000;
const IDLE_SWEEPS = 30;
/** This holds the next loads of 16 consumers that read at different places. */
const MAX_DISK_CACHE_BYTES = 32 * 2 ** 20;

export class TopicReader {
  readonly ledger: Ledger;
  readonly batches: TopicBatches;
  /** Each request that waits for the ledger adds a function, and removes it afterwards. */
  readonly waiters: Set<() => void> = new Set();
  idleSweeps = 0;
  readonly #context: ScanContext;
  readonly #scans = new Map<number, OutdatedValues>();
  readonly #stopListening: () => void;
  /** The value of `generation` from which the scans stem. */
  #scanned = "";
  #closed: MeshError | undefined;
  /** Whether a consumer has reached the end of a partition since the last sweep. */
  #isFollowed = false;
  /** Set while the port counts as a live reader. It resolves with the function that ends this. */
  #live: Promise<(() => void) | undefined> | undefined;

  constructor({ topic, ledger }: ServedTopic, stores: BatchStores, context: ScanContext, onClosed: () => void) {
    this.ledger = ledger;
    this.batches = new TopicBatches(topic, stores);
    this.#context = context;
    this.#stopListening = ledger.onChange((batches) => {
      if (ledger.isClosed) onClosed();
      else if (batches.length > 0 && this.#live !== undefined) this.batches.add(batches);
      for (const wake of this.waiters) wake();
    });
  }

  /** Call this when a consumer is at the end of a partition. Writers then send at once, and new batches are cached. */
  follow(): void {
    if (this.#closed !== undefined) return;
    this.#isFollowed = true;
    // If the log cannot be opened, the next read reports that.
    this.#live ??= this.batches.open().then(
      () => this.batches.stored?.readLive(),
      () => undefined,
    );
  }

  /** Ends the live read if no consumer has been at the end since the last call. */
  sweep(): void {
    if (!this.#isFollowed && this.waiters.size === 0) void this.#endLive();
    this.#isFollowed = false;
  }

  async #endLive(): Promise<void> {
    const live = this.#live;
    this.#live = undefined;
    (await live)?.();
  }

  /** This string changes when an offset may have got or lost its event, other than by retention or compaction. */
  get generation(): string {
    const { lossCount = 0, losses = [] } = this.batches.stored ?? {};
    return `${this.ledger.base} ${lossCount} ${losses.reduce((sum, { events }) => sum + events.count, 0)}`;
  }

  /** Returns a scan that has, or can get, the results from this offset on. */
  outdatedValues(partition: number, offset: number): OutdatedValues {
    if (this.#closed !== undefined) throw this.#closed;
    const { generation, ledger, batches } = this;
    if (generation !== this.#scanned) this.#closeScans();
    this.#scanned = generation;
    let scan = this.#scans.get(partition);
    if (scan === undefined || scan.isClosed || offset < scan.start) {
      scan?.close();
      scan = new OutdatedValues({ ledger, batches, partition }, this.#context);
      this.#scans.set(partition, scan);
    }
    return scan;
  }

  #closeScans(): void {
    for (const scan of this.#scans.values()) scan.close();
    this.#scans.clear();
  }

  async close(): Promise<void> {
    this.#closed = new MeshError("MESH_E_CLOSED", "the topic has closed");
    this.#stopListening();
    this.#closeScans();
    await Promise.all([this.batches.close(this.#closed), this.#endLive()]);
  }
}

export class Readers {
  readonly #host: BrokerHost;
  readonly #readers = new Map<Ledger, TopicReader>();
  readonly #stores: BatchStores;
  readonly #context: ScanContext;
  readonly #closing = new Set<Promise<void>>();
  readonly #stopSweeps: () => void;

  constructor(host: BrokerHost) {
    const { clock, random, buffers } = host;
    const { shares } = host.events;
    this.#host = host;
    // The pool for reads follows the machine's memory, and has between 32 and 256 MiB.
    const { total } = shares.pool("readAhead").limits;
    const caches = {
      disk: new BatchCache(Math.min(MAX_DISK_CACHE_BYTES, total / 2), buffers),
      archive: new BatchCache(total / 2, buffers),
    };
    this.#stores = { caches, loads: new Map() };
    this.#context = { memory: { maxBytes: total / 4, bytes: 0 }, share: shares.own, seed: random.next() * 2 ** 32 };
    this.#stopSweeps = every(clock, SWEEP_MS, () => this.#sweep());
  }

  of(served: ServedTopic): TopicReader {
    const { ledger } = served;
    let reader = this.#readers.get(ledger);
    if (reader === undefined) {
      const context = { ...this.#context, onValue: this.#watchPartitioners(served) };
      reader = new TopicReader(served, this.#stores, context, () => this.#drop(ledger));
      this.#readers.set(ledger, reader);
    }
    reader.idleSweeps = 0;
    return reader;
  }

  /**
   * Returns a function that warns once if the port places some keys, and producers place keys differently. A key can then
   * be in two partitions, whose scans and consumers cannot tell which value is the newest.
   */
  #watchPartitioners({ name, ledger }: ServedTopic): () => void {
    let [hasPlaced, hasDiffered] = [false, false];
    return () => {
      const { partitions } = ledger;
      if (partitions === 1 || (hasPlaced && hasDiffered)) return;
      if (event.hasChosen(partitions)) hasDiffered ||= event.chosenPartition !== event.defaultPartitionOf(partitions);
      else hasPlaced = true;
      if (hasPlaced && hasDiffered)
        this.#host.problems.raise(
          "kafka-partitioners-differ",
          name,
          `consumers of ${name} may end with an old value of a key, because its producers choose other partitions for keys than the port does for the topic's other events. Give the producers Java's partitioner, as with partitioner=murmur2_random in librdkafka`,
        );
    };
  }

  #sweep(): void {
    for (const cache of Object.values(this.#stores.caches)) cache.sweep();
    for (const [ledger, reader] of this.#readers) {
      reader.sweep();
      if (ledger.isClosed || (++reader.idleSweeps > IDLE_SWEEPS && reader.waiters.size === 0)) this.#drop(ledger);
    }
  }

  #drop(ledger: Ledger): void {
    const closing = this.#readers.get(ledger)?.close();
    if (closing === undefined) return;
    this.#readers.delete(ledger);
    this.#closing.add(closing);
    void closing.then(() => this.#closing.delete(closing));
  }

  sizes(): Record<string, number> {
    const { caches, loads } = this.#stores;
    return {
      kafkaFetchedTopics: this.#readers.size,
      kafkaFetchLoads: loads.size,
      kafkaFetchCacheBytes: caches.disk.bytes,
      kafkaFreeBufferBytes: this.#host.buffers.freeBytes,
      kafkaArchiveCacheBytes: caches.archive.bytes,
      kafkaCompactedKeyBytes: this.#context.memory.bytes,
    };
  }

  async close(): Promise<void> {
    this.#stopSweeps();
    this.#host.buffers.close();
    for (const ledger of [...this.#readers.keys()]) this.#drop(ledger);
    await allSettled([...this.#closing]);
  }
}
