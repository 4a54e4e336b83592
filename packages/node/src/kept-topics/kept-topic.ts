/** One topic of this node: its log, and what copies it, serves it and reads it. Owner: OpenTopics, which ends it with `close`. */
import { type Batch, Incarnations, type Log, Position, REAL_CLOCK, writerOf } from "@meshwork/log";
import { type KeeperTrouble, type MeshError, parseTopicKey } from "@meshwork/protocol";
import { type Keeper, type Network, type Receiver, Replicator, TopicReader, TopicServer } from "@meshwork/replicator";
import type { KeepLimits } from "../api/kept-topic-types.js";
import { type Directories, isAloneIn } from "../directory/directories.js";
import { meshOf, topicOf } from "../pubsub/topic-gossip.js";
import type { Keepers } from "./keepers.js";
import { REFUSED_MS } from "./linked-topics.js";
import { TopicActivity } from "./topic-activity.js";
import { newEvents, type ReadEvent } from "./topic-events.js";
import type { KeeperRef } from "./writer-passes.js";

export interface KeptTopicSurroundings {
  readonly self: string;
  readonly directories: Directories;
  readonly keepers: Keepers;
  readonly network: Network;
  /** What this node may store of a topic until a keeper has it. */
  readonly ownBytes: number;
  readonly receiverOf: (key: string, keeper: KeeperRef) => Receiver;
  /** Leaves out what a keeper cannot prove. */
  readonly prove: (key: string, keeper: KeeperRef, batches: readonly Batch[]) => Promise<readonly Batch[]>;
  /** Asks members of a linked mesh which of them keep this topic of ours. */
  readonly findKeepers: (mesh: string, topic: string) => Promise<readonly KeeperRef[]>;
  /** Whether this node knows the members of a mesh. */
  readonly knows: (mesh: string) => boolean;
  readonly onFailed: (key: string, keeper: KeeperRef, error: unknown) => void;
  /** Two processes of one node give their events the same names. */
  readonly onCopied: (key: string, id: string) => void;
  readonly onNoKeeper: (key: string) => void;
  readonly onShortHistory: (key: string, mainWriter: string) => void;
}

export interface KeptTopicOptions {
  readonly key: string;
  readonly log: Log;
  /** Undefined if this node does not keep the topic. */
  readonly limits: KeepLimits | undefined;
  /** Where the log is. */
  readonly directory: string;
  /** The keepers are in a linked mesh. */
  readonly isRemote: boolean;
}

export class KeptTopic {
  readonly #around: KeptTopicSurroundings;
  readonly #options: KeptTopicOptions;
  readonly #limits: KeeperLimits | undefined;
  readonly replicator: Replicator;
  readonly server: TopicServer;
  readonly reader: TopicReader<ReadEvent>;
  readonly waiting: Waiting;
  /** Undefined if this node does not keep the topic. */
  readonly activity: TopicActivity | undefined;
  restores = 0;
  #isClosed = false;
  /** Since when the linked mesh says that it does not offer the topic. */
  #refusedAtMs = Number.POSITIVE_INFINITY;
  #refusal: MeshError | undefined;

  constructor(options: KeptTopicOptions, around: KeptTopicSurroundings) {
    const { key, log, limits, directory, isRemote } = options;
    const { self, directories, keepers, network, ownBytes, knows } = around;
    const topic = topicOf(key);
    // Programs know a topic of a linked mesh by the name under which they read it.
    const label = isRemote ? parseTopicKey(key).topic : topic;
    log.onOwnEventsRestored = () => this.restores++;
    this.#around = around;
    this.#options = options;
    this.#limits = limits && new KeeperLimits(log, limits, () => around.onShortHistory(key, this.#mainWriter()));
    this.replicator = new Replicator({
      topic,
      name: key,
      id: self,
      log,
      keeps: limits !== undefined,
      isRemote,
      network,
      maxOwnBytes: ownBytes,
      clock: REAL_CLOCK,
      random: Math.random,
      receiverOf: (keeper) => around.receiverOf(key, this.#keeperRef(keeper)),
      onStored: () => this.#limits?.apply(),
      mayFindKeepers: () => (isRemote ? this.replicator.keepers.length === 0 : !knows(meshOf(key))),
      lastSeen: () => keepers.lastSeen(key),
      search: () => void this.search(),
      onFailed: (keeper, error) => around.onFailed(key, this.#keeperRef(keeper), error),
      writerAt: (writer) => directories.entries({ mesh: meshOf(key) }).find(({ id }) => writerOf(id) === writer)?.id,
      onCopied: () => around.onCopied(key, self),
    });
    this.server = new TopicServer(this.replicator);
    // The directory of a linked mesh is not here. Its keepers are searched.
    const isKnown = () => isRemote || knows(meshOf(key));
    this.reader = new TopicReader({
      replicator: this.replicator,
      server: this.server,
      eventsOf: (batches, reading) => newEvents(label, batches, reading, (id) => directories.byId(id)?.name),
      timeOf: ({ time }) => time,
      prove: (keeper, batches) => around.prove(key, this.#keeperRef(keeper), batches),
      mesh: () => ({ isKnown: isKnown(), isAlone: isKnown() && isAloneIn(directories, meshOf(key)) }),
      onNoKeeper: () => around.onNoKeeper(key),
      refusal: () => this.#refusal,
    });
    this.waiting = new Waiting(this.replicator);
    this.activity = limits && new TopicActivity(log, directory);
    if (!isRemote) this.keepersAre(keepers.of(key));
  }

  get key(): string {
    return this.#options.key;
  }

  get log(): Log {
    return this.#options.log;
  }

  get limits(): KeepLimits | undefined {
    return this.#options.limits;
  }

  get isRemote(): boolean {
    return this.#options.isRemote;
  }

  /** Whether the log has events that other nodes wrote. */
  get hasCopies(): boolean {
    const own = writerOf(this.#around.self);
    return [...this.log.held.writers].some((writer) => writer !== own);
  }

  keepersAre(keepers: readonly Keeper[]): void {
    this.waiting.keepersWillBe(keepers);
    this.replicator.keepersAre(keepers);
  }

  /** Finds the keepers in a linked mesh. */
  async search(): Promise<void> {
    const { key } = this;
    const mesh = meshOf(key);
    try {
      const found = await this.#around.findKeepers(mesh, topicOf(key));
      this.#refusedAtMs = Number.POSITIVE_INFINITY;
      this.#refusal = undefined;
      if (found.length > 0 && !this.#isClosed) this.keepersAre(found.map(({ id, name }) => ({ id, name })));
    } catch (error) {
      this.#noteRefusal(error as MeshError);
      this.#around.onFailed(key, { id: "", name: mesh }, error);
    }
  }

  /** The topics of this mesh that others keep may wait until they are offered again. Those of others are closed then. */
  #noteRefusal(error: MeshError): void {
    if (error.code !== "MESH_E_NOT_ADMITTED" || parseTopicKey(this.key).tenant === undefined) return;
    this.#refusedAtMs = Math.min(this.#refusedAtMs, performance.now());
    if (performance.now() - this.#refusedAtMs >= REFUSED_MS) this.#refusal = error;
  }

  /** Whoever has written most of the events that are stored now. */
  #mainWriter(): string {
    const { held } = this.log;
    const counts = [...held.writers].map((writer) => ({ writer, count: held.onlyWriter(writer).count }));
    const { writer = "" } = counts.sort((one, other) => other.count - one.count)[0] ?? {};
    const entries = this.#around.directories.entries({ mesh: meshOf(this.key) });
    return entries.find(({ id }) => writerOf(id) === writer)?.name ?? writer;
  }

  #keeperRef(id: string): KeeperRef {
    const name = this.replicator.keepers.find((keeper) => keeper.id === id)?.name;
    return { id, name: name ?? this.#around.directories.byId(id)?.name ?? id };
  }

  /** Keepers with which this node cannot exchange events now. */
  get troubles(): readonly KeeperTrouble[] {
    const nowMs = REAL_CLOCK.nowMs();
    return this.replicator.states.flatMap(({ keeper, lacks, error, nextAtMs }) =>
      nextAtMs === undefined
        ? []
        : [
            {
              keeper: this.#keeperRef(keeper).name,
              ...(lacks !== undefined && { lacks }),
              ...(error !== undefined && { error }),
              retryMs: Math.max(0, Math.round(nextAtMs - nowMs)),
            },
          ],
    );
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.replicator.stop();
    await this.#limits?.stop();
    this.activity?.store();
    await this.log.close();
  }
}

const DAY_MS = 86_400_000;
/** Each time, a log reads its oldest file. */
const EXPIRE_EVERY_MS = 3_600_000;
/** A compaction reads the whole log. So it waits until the log has twice the size that the last one has left, and at least this one. */
const MIN_COMPACT_BYTES = 4 * 1024 ** 2;

/** Deletes the oldest events of a topic that its keeper stores with limits, or old values of its keys. Owner: KeptTopic. Bound: one deletion at a time. */
export class KeeperLimits {
  readonly #log: Log;
  readonly #limits: KeepLimits;
  readonly #onShortHistory: () => void;
  /** What was deleted because of `bytes` within a day. */
  #trimmed = { sinceMs: Number.NEGATIVE_INFINITY, bytes: 0 };
  #expiredAtMs = Number.NEGATIVE_INFINITY;
  #compactedBytes: number;
  #running: Promise<void> | undefined;

  /** `onShortHistory`: so much arrives that no event stays for a day. */
  constructor(log: Log, limits: KeepLimits, onShortHistory: () => void) {
    this.#log = log;
    this.#compactedBytes = log.compactedBytes;
    this.#limits = limits;
    this.#onShortHistory = onShortHistory;
  }

  /** To be called when the log has grown. An idle one needs no deletion: ages count from its newest event. */
  apply(): void {
    const { bytes = Number.POSITIVE_INFINITY, days, compact } = this.#limits;
    if (this.#running !== undefined) return;
    if (compact) {
      this.#compact(days);
      return;
    }
    const isDue = days !== undefined && performance.now() - this.#expiredAtMs >= EXPIRE_EVERY_MS;
    if (this.#log.bytes <= bytes && !isDue) return;
    const trim = async () => {
      const before = this.#log.bytes;
      if ((await this.#log.trim(bytes)) > 0) this.#noteTrimmed(before - this.#log.bytes);
      if (!isDue) return;
      this.#expiredAtMs = performance.now();
      await this.#log.expire(days * DAY_MS);
    };
    this.#run(trim);
  }

  /** What could not be deleted is tried again later. */
  #run(work: () => Promise<void>): void {
    this.#running = work()
      .catch(() => {})
      .finally(() => {
        this.#running = undefined;
      });
  }

  /** With `days`, only what is older may go. */
  #compact(days = 0): void {
    const isLarge = () => this.#log.bytes >= Math.max(MIN_COMPACT_BYTES, 2 * this.#compactedBytes);
    if (!isLarge()) return;
    this.#run(async () => {
      // Much can have come meanwhile, and nothing may come afterwards.
      while (isLarge()) {
        // Also if it fails.
        this.#compactedBytes = this.#log.bytes;
        this.#compactedBytes = await this.#log.compact(days * DAY_MS);
      }
    });
  }

  /** If as much was deleted as the log may have, all its events are new. */
  #noteTrimmed(deletedBytes: number): void {
    const nowMs = performance.now();
    if (nowMs - this.#trimmed.sinceMs >= DAY_MS) this.#trimmed = { sinceMs: nowMs, bytes: 0 };
    this.#trimmed.bytes += Math.max(0, deletedBytes);
    if (this.#trimmed.bytes >= (this.#limits.bytes ?? Number.POSITIVE_INFINITY)) this.#onShortHistory();
  }

  async stop(): Promise<void> {
    await this.#running;
  }
}

/** How many events of this node no keeper has confirmed, and since when they wait. Owner: KeptTopic. */
class Waiting {
  readonly #writer: string;
  readonly #log: Log;
  readonly #replicator: Replicator;
  /** What a keeper had when it went away. Without another one, these events wait since then. */
  #lost: { readonly kept: Position; readonly atMs: number } | undefined;

  constructor(replicator: Replicator) {
    const { id, log } = replicator.options;
    this.#writer = writerOf(id);
    this.#log = log;
    this.#replicator = replicator;
  }

  /** To be called before the replicator hears of other keepers. */
  keepersWillBe(keepers: readonly Keeper[]): void {
    for (const { id, boot } of this.#replicator.keepers) {
      if (keepers.some((keeper) => keeper.id === id && keeper.boot === boot)) continue;
      const kept = this.#replicator.toldBy(id);
      if (kept !== undefined && (this.#lost === undefined || kept.contains(this.#lost.kept)))
        this.#lost = { kept, atMs: Date.now() };
    }
  }

  get count(): number {
    const own = this.#log.heldOf(this.#writer);
    return Math.min(...this.#kept().map((kept) => kept.countLacking(own)));
  }

  #kept(): readonly Position[] {
    const { keepers } = this.#replicator;
    return [new Position(), ...keepers.map(({ id }) => this.#replicator.toldBy(id) ?? new Position())];
  }

  /** Unix time. Undefined if nothing waits. */
  async oldestMs(): Promise<number | undefined> {
    const log = this.#log;
    const position = log.seen
      .rebasedOn(new Incarnations(log.seen.incarnations))
      .withWriter(this.#writer, new Position());
    for (const kept of this.#kept()) position.merge(kept);
    const lost = this.#lost;
    const lostAtMs = lost === undefined || position.contains(lost.kept) ? undefined : lost.atMs;
    if (lost !== undefined) position.merge(lost.kept);
    for await (const batches of log.read(position)) {
      const own = batches.find(({ writer }) => writer === this.#writer);
      if (own !== undefined) return Math.min(own.timeMs, lostAtMs ?? own.timeMs);
    }
    return lostAtMs;
  }
}
