/**
 * Manages a node's open replicas, which are its local copies of topics. A topic without events has no files. The
 * replica of such an empty topic stays open only while readers or peers have borrowed it with `borrow`.
 *
 * `Topics` owns this class and ends it with `close`. The pools `topics` and `companionTopics` limit the number of
 * replicas. Beyond that limit, each open stream may borrow one replica of an empty topic.
 */
import { allSettled, type Hold, MeshError, type Share, type Shares, setNewest } from "@meshwork/base";
import { classifyName } from "@meshwork/protocol";
import type { TopicRealms } from "../access/realms.js";
import type { ArchiveSearches } from "./archive-searches.js";
import type { Replica } from "./replica.js";
import type { TopicFolders } from "./topic-folders.js";

const MAX_CACHED_ACCOUNTS = 100;

/** The node opens the roster of sites by itself, so that topic must not take a slot from the users. */
const countOf = (key: string): number => (classifyName(key).kind === "roster" ? 0 : 1);

export interface ReplicasOptions {
  readonly folders: TopicFolders;
  readonly realms: TopicRealms;
  readonly shares: Shares;
  readonly create: (key: string) => Promise<Replica>;
  /** Returns the error for a topic that a rule has deleted. */
  readonly refusalOf: (key: string) => MeshError | undefined;
  readonly isCompanion: (key: string) => boolean;
  readonly isArchived: (key: string) => boolean;
  readonly searches: ArchiveSearches;
}

export class Replicas {
  readonly #options: ReplicasOptions;
  /** Holds all replicas, including replicas that are still opening. */
  readonly #replicas = new Map<string, Promise<Replica>>();
  readonly #opened = new Map<string, Replica>();
  /** Each of these topics has a folder, or will have one when its promise resolves. */
  readonly #stored = new Map<string, Promise<void>>();
  /**
   * Holds a reservation for each topic. The reservation counts the topic against the share of the peer or client that
   * created the topic.
   */
  readonly #claimed = new Map<string, Hold>();
  /** Lets the topics of one user share an account. Each stream has its own, which would cost its topic a kilobyte. */
  readonly #accounts = new Map<string, Share>();
  readonly #withFolder = new Set<string>();
  readonly #borrowers = new Map<string, number>();
  /** The topics in which this node has recovered its own events from other nodes. */
  readonly #restored = new Set<string>();
  readonly #restoreListeners = new Set<{ readonly key: string; readonly listener: () => void }>();
  readonly #correctionListeners = new Set<(key: string) => void>();
  #isClosed = false;

  constructor(options: ReplicasOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#replicas.size;
  }

  get opened(): readonly Replica[] {
    return [...this.#opened.values()];
  }

  /**
   * Returns a topic's replica synchronously if it is already open and has its folder. Otherwise returns undefined, and
   * the caller must use `open`. Topics of linked meshes always need `open`.
   */
  ready(key: string): Replica | undefined {
    const replica = this.#withFolder.has(key) ? this.#opened.get(key) : undefined;
    // Topics of linked meshes must always go through `open`. Their events are signed under a topic name (`log.topic`)
    // that differs from `key`, and that name can change when the link changes.
    return replica?.log.topic === key ? replica : undefined;
  }

  /**
   * Opens a topic that has local events, or is about to receive some. Its replica stays open until the node closes. A
   * new topic is charged to `share`.
   */
  async open(key: string, share: Share = this.#options.shares.own): Promise<Replica> {
    if (this.#isClosed) throw new MeshError("MESH_E_CLOSED", `the topic ${key}`);
    this.#checkNotDeleted(key);
    // Every call passes the same number of `await`s, whether or not it creates the topic's folder. Otherwise a later
    // append could overtake the topic's first append.
    await (this.#stored.get(key) ?? this.#prepare(key, share));
    const replica = await this.#get(key);
    if (replica.log.topic === this.#options.realms.signedNameOf(key)) return replica;
    // This topic belongs to a linked mesh. Since this node opened the topic's log, a different mesh has been linked
    // under the same name. The new mesh's events need a separate folder.
    await this.#options.folders.prepare(key);
    await this.#close(key);
    return this.#get(key);
  }

  /**
   * Like `open`, for a topic that this node copies from another keeper. That keeper holds the topics of many users, so
   * they would not fit into its own share. A new topic is charged to `share` only once the pool is exhausted.
   */
  openCopy(key: string, share: Share): Promise<Replica> {
    const { shares } = this.#options;
    const { taken, limits } = shares.pool(this.#poolOf(key));
    if (taken < limits.total && shares.inherited.hasRoom("stored", limits.within?.bytes)) this.inherit([key]);
    return this.open(key, share);
  }

  /**
   * Charges a topic to `share`, unless the topic is already charged. Rejects with MESH_E_OVERLOADED if the share has
   * too many topics.
   */
  claim(key: string, share: Share): Promise<void> | undefined {
    if (this.#claimed.has(key)) return undefined;
    return this.#options.folders.has(key).then((isOnDisk) => {
      if (isOnDisk || this.#claimed.has(key)) return this.inherit([key]);
      this.#checkNotDeleted(key);
      const account = this.#accounts.get(share.user.name) ?? share.account;
      setNewest(this.#accounts, share.user.name, account, MAX_CACHED_ACCOUNTS);
      this.#claimed.set(key, account.hold(this.#poolOf(key), countOf(key)));
    });
  }

  /**
   * Counts topics against the node's limit on the number of topics, without charging any peer or client. Use it for
   * topics whose creator is unknown, such as those that already exist on disk.
   */
  inherit(keys: readonly string[]): void {
    const { shares, refusalOf } = this.#options;
    for (const key of keys)
      if (!this.#claimed.has(key) && refusalOf(key) === undefined)
        this.#claimed.set(key, shares.inherited.count(this.#poolOf(key), countOf(key)));
  }

  /** Companions have their own pool, so they do not count against the limit of topics. */
  #poolOf(key: string) {
    return this.#options.isCompanion(key) ? "companionTopics" : "topics";
  }

  #checkNotDeleted(key: string): void {
    const refusal = this.#options.refusalOf(key);
    if (refusal !== undefined) throw refusal;
  }

  /** Closes and forgets the topics that are deleted. Resolves when nothing writes to their folders any more. */
  async dropDeleted(): Promise<void> {
    const keys = new Set([...this.#replicas.keys(), ...this.#stored.keys(), ...this.#claimed.keys()]);
    const dropping = [...keys].map(async (key) => {
      const refusal = this.#options.refusalOf(key);
      if (refusal === undefined) return;
      await allSettled([this.#stored.get(key) ?? Promise.resolve(), this.#close(key, refusal)]).catch(() => {});
      this.#claimed.get(key)?.release();
      for (const known of [this.#claimed, this.#stored, this.#withFolder, this.#restored]) known.delete(key);
    });
    await Promise.all(dropping);
  }

  #prepare(key: string, share: Share): Promise<void> {
    const prepare = () => {
      const refusal = this.#options.refusalOf(key);
      return refusal === undefined ? this.#options.folders.prepare(key) : Promise.reject(refusal);
    };
    const prepared = this.claim(key, share)?.then(prepare) ?? prepare();
    this.#stored.set(key, prepared);
    prepared.then(
      () => {
        this.#withFolder.add(key);
        this.#options.searches.onFound(key);
      },
      () => this.#stored.delete(key),
    );
    return prepared;
  }

  /**
   * Resolves with this node's replica of the topic. Resolves with undefined if this node has no events of the topic and
   * nobody has the topic open.
   */
  async existing(key: string): Promise<Replica | undefined> {
    return (await this.#options.folders.has(key)) ? this.open(key) : this.#replicas.get(key);
  }

  /** Whether this node has no events of the topic, and nobody uses it. Rejects if a rule has deleted the topic. */
  async isUnused(key: string): Promise<boolean> {
    this.#checkNotDeleted(key);
    return !this.#replicas.has(key) && !(await this.#options.folders.has(key));
  }

  /**
   * Opens a topic for a reader or a peer, without creating its folder. The caller must call `release`. If the archive
   * has to be searched for the topic, that search is charged to `share`.
   */
  async borrow(
    key: string,
    share?: Share,
    signal?: AbortSignal,
  ): Promise<{ readonly replica: Replica; readonly release: () => void }> {
    this.#borrowers.set(key, (this.#borrowers.get(key) ?? 0) + 1);
    const release = () => {
      const left = this.#borrowers.get(key)! - 1;
      if (left > 0) this.#borrowers.set(key, left);
      else this.#borrowers.delete(key);
      if (left === 0 && !this.#stored.has(key)) void this.#close(key);
    };
    try {
      if (await this.#options.folders.has(key)) return { replica: await this.open(key), release };
      if (share !== undefined && !this.#replicas.has(key) && this.#options.isArchived(key))
        await this.#options.searches.admit(key, share, signal);
      return { replica: await this.#get(key), release };
    } catch (error) {
      release();
      throw error;
    }
  }

  /** Resolves with the size of all logs of a realm. */
  async bytesIn(realm: string): Promise<number> {
    const opening = (await this.#options.folders.keysIn(realm)).map((key) => this.open(key));
    return (await Promise.all(opening)).reduce((sum, { log }) => sum + log.bytes, 0);
  }

  ownEventsRestored(key: string): void {
    this.#restored.add(key);
    for (const each of [...this.#restoreListeners]) if (each.key === key) each.listener();
  }

  onOwnEventsRestored(key: string, listener: () => void): () => void {
    const entry = { key, listener };
    this.#restoreListeners.add(entry);
    if (this.#restored.has(key)) listener();
    return () => this.#restoreListeners.delete(entry);
  }

  timesCorrected(key: string): void {
    for (const listener of [...this.#correctionListeners]) listener(key);
  }

  /** Calls the listener when this node has changed the times of its events in a topic. The result removes it. */
  onTimesCorrected(listener: (key: string) => void): () => void {
    this.#correctionListeners.add(listener);
    return () => this.#correctionListeners.delete(listener);
  }

  #get(key: string): Promise<Replica> {
    if (this.#isClosed) return Promise.reject(new MeshError("MESH_E_CLOSED", `the topic ${key}`));
    const refusal = this.#options.refusalOf(key);
    if (refusal !== undefined) return Promise.reject(refusal);
    const known = this.#replicas.get(key);
    if (known !== undefined) return known;
    const opening = this.#options.create(key);
    this.#replicas.set(key, opening);
    opening.then(
      (replica) => this.#replicas.has(key) && this.#opened.set(key, replica),
      // Forget a replica that has failed to open, so that the next call tries again.
      () => this.#replicas.delete(key),
    );
    return opening;
  }

  async #close(key: string, reason?: MeshError): Promise<void> {
    const replica = this.#replicas.get(key);
    this.#replicas.delete(key);
    this.#opened.delete(key);
    await (await replica)?.close(reason);
  }

  /** Closes all replicas, after storing the events that were already appended. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await allSettled([...this.#replicas.keys()].map((key) => this.#close(key)));
  }
}
