/**
 * Decides what a keeper accepts from non-keepers into a topic's companions, such as `mesh.groups.sales` for `sales`.
 *
 * 1. If the topic has a rule, the records of groups come only from keepers. A reader writes `reader/…`, and a writer
 *    writes the checkpoints of `derive`. The topic of a group's failed events is closed to programs as soon as the
 *    group exists.
 * 2. In a compacted companion, each writer has a quota for the bytes that survive compaction.
 * 3. All uncompacted companions together may hold at most the main topic's limit `bytes`.
 *
 * `Topics` owns this class, which has one `WriterBytes` for each open compacted companion.
 */

import { MeshError } from "@meshwork/base";
import { type Batch, eventsOf, type Log, Position, type ReadOffset } from "@meshwork/log";
import { decodeEvent, isReservedKey, recordKey } from "@meshwork/protocol";
import type { Receiver } from "@meshwork/replicator";
import type { EventsHost, Peer } from "../../host.js";
import { TopicRefusal } from "../access/refusal.js";
import type { Keepers } from "../keepers.js";
import type { Replicas } from "../storage/replicas.js";
import type { FamilyBytes } from "./family-bytes.js";
import type { ProgramEvents, ProgramEventsOptions } from "./program-events.js";
import { WriterBytes } from "./writer-bytes.js";

/**
 * In a compacted companion topic, each writer's quota is a quarter of the main topic's retention limit `bytes`, clamped
 * to this minimum and maximum. Companion topics store cursors, so the minimum leaves room for a cursor that is 1 MiB
 * long.
 */
const MIN_SHARE_BYTES = 2 * 2 ** 20;
const MAX_SHARE_BYTES = 32 * 2 ** 20;
const SHARES_PER_LIMIT = 4;

interface Growth {
  readonly writer: string;
  readonly growth: number;
}

interface Counted {
  readonly bytes: WriterBytes;
  /** This position lists the events that the field `bytes` has already counted. */
  readonly position: Position;
  readonly offset: ReadOffset;
  /**
   * Resolves when the latest push has been handled. The next push waits for this promise, so that pushes are checked
   * and stored one at a time.
   */
  turn: Promise<unknown>;
}

export interface CompanionIntakeOptions extends Omit<ProgramEventsOptions, "readings"> {
  readonly host: EventsHost;
  readonly keepers: Keepers;
  readonly replicas: Replicas;
  readonly family: FamilyBytes;
  readonly programs: ProgramEvents;
}

export class CompanionIntake {
  readonly #options: CompanionIntakeOptions;
  readonly #counted = new WeakMap<Log, Counted>();
  /** The bytes that are waiting to be written to companion topics, keyed by their main topic. */
  readonly #arriving = new Map<string, number>();

  constructor(options: CompanionIntakeOptions) {
    this.#options = options;
  }

  #isKeeper(key: string, { id, type }: Peer): boolean {
    const { rights, keepers } = this.#options;
    const listed = rights.ruleOf(key)?.keepers;
    return listed === undefined ? keepers.of(key).some((keeper) => keeper.id === id) : rights.allowsKeeper(key, type);
  }

  /** Wraps the receiver of a peer's stream, so that it enforces the rights and size limits of companion topics. */
  guarded(key: string, from: Peer, log: Log, receive: Receiver): Receiver {
    const { kind, owner } = this.#options.rules.classify(key);
    if (owner === undefined) return receive;
    return async (batches, store) => {
      if (this.#isKeeper(key, from)) return receive(batches, store);
      if (kind === "dead-letters") await this.#options.programs.checkOpen(key).catch(asRefusal);
      const allowed = this.#allowed(key, from, batches);
      const take = () => receive(allowed, store);
      const growths = (bytes: WriterBytes) =>
        allowed.map((batch) => ({ writer: batch.id, growth: bytes.growthBy(batch) }));
      if (this.#options.family.hasShares(key)) return this.#withinShare(key, log, growths, take);
      const bytes = allowed.reduce((sum, batch) => sum + batch.bytes.length, 0);
      return this.#withinLimit(key, bytes, take);
    };
  }

  /**
   * Enforces a companion topic's size limits for an event that this keeper appends on behalf of a peer. All such events
   * count against this keeper's quota, not against the peer's quota.
   */
  async forAppend<T>(key: string, from: Peer, bytes: number, append: () => Promise<T>): Promise<T> {
    const { rules, replicas, host } = this.#options;
    if (rules.ownerOf(key) === undefined || this.#isKeeper(key, from)) return append();
    if (!this.#options.family.hasShares(key)) return this.#withinLimit(key, bytes, append);
    const { log } = await replicas.open(key);
    return this.#withinShare(key, log, () => [{ writer: host.self.id, growth: bytes }], append);
  }

  /**
   * Filters the batches that a peer sends to the companion topic that stores the state of groups. A batch is left out
   * if it contains an event that only keepers may write.
   */
  #allowed(key: string, from: Peer, batches: readonly Batch[]): readonly Batch[] {
    const { host, rights, rules } = this.#options;
    const { kind, owner } = rules.classify(key);
    if (kind !== "progress" || rights.ruleOf(key) === undefined) return batches;
    const isWriter = rights.refusalOf(owner!, from, "writers") === undefined;
    const isAllowed = (event: Uint8Array) => {
      const { key: name, isOfProgram } = decodeEvent(event);
      if (name === undefined || isOfProgram) return true;
      return name.startsWith(recordKey("reader", "")) || (isWriter && isReservedKey(name));
    };
    const allowed = batches.filter((batch) => eventsOf(batch).every(isAllowed));
    if (allowed.length < batches.length)
      host.report({ kind: "foreign-records", topic: key, writer: from.name ?? from.id });
    return allowed;
  }

  /**
   * In a compacted companion topic, each writer has a storage quota. Calls `store` if the new events fit into their
   * writers' quotas, and rejects with MESH_E_TOPIC_FULL otherwise.
   */
  #withinShare<T>(key: string, log: Log, growthsIn: (bytes: WriterBytes) => Growth[], store: () => Promise<T>) {
    const counted = this.#countedIn(log);
    const { bytes, position, offset } = counted;
    const shareBytes = this.#shareOf(key);
    const checkAndStore = async () => {
      for await (const stored of log.read(position, { offset })) for (const batch of stored) bytes.add(batch);
      const growths = growthsIn(bytes);
      const sum = growths.reduce((all, { growth }) => all + growth, 0);
      if (sum > 0 && growths.some(({ writer }) => bytes.of(writer) + sum > shareBytes))
        throw new MeshError("MESH_E_TOPIC_FULL", `one node can store ${shareBytes} bytes in ${key}`);
      return store();
    };
    const storing = counted.turn.then(checkAndStore);
    counted.turn = storing.catch(() => {});
    return storing;
  }

  #countedIn(log: Log): Counted {
    const known = this.#counted.get(log);
    const counted = known ?? {
      bytes: new WriterBytes(),
      position: new Position(),
      offset: {},
      turn: Promise.resolve(),
    };
    this.#counted.set(log, counted);
    return counted;
  }

  #shareOf(key: string): number {
    const { bytes = Number.POSITIVE_INFINITY } = this.#options.kept.limitsOf(this.#options.rules.rootOf(key)) ?? {};
    return Math.min(MAX_SHARE_BYTES, Math.max(MIN_SHARE_BYTES, bytes / SHARES_PER_LIMIT));
  }

  /**
   * Calls `store` if the companion topic can grow by `bytes` within the size limit that it shares with its main topic.
   */
  async #withinLimit<T>(key: string, bytes: number, store: () => Promise<T>): Promise<T> {
    const { family } = this.#options;
    const owner = family.sharedOwnerOf(key);
    if (owner === undefined) return store();
    const arriving = (change: number) => {
      const sum = (this.#arriving.get(owner) ?? 0) + change;
      if (sum > 0) this.#arriving.set(owner, sum);
      else this.#arriving.delete(owner);
      return sum;
    };
    try {
      if (!family.hasRoom(key, arriving(bytes) - bytes))
        throw new MeshError("MESH_E_TOPIC_FULL", `${key} and the other topics that belong to ${owner} are full`);
      return await store();
    } finally {
      arriving(-bytes);
    }
  }
}

function asRefusal(error: MeshError): never {
  throw error.code === "MESH_E_NOT_ADMITTED" ? new TopicRefusal(error.detail) : error;
}
