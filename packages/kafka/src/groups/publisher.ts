/**
 * Publishes the progress of the groups in the mesh, where `mesh topics`, the console and the alerts find it. A round
 * publishes all changes, and rounds are `PAUSE_MS` apart. No port ever takes an offset from a published position.
 *
 * The publisher caches the last position of each entry of `Commits`, as long as the entry's share has room for it.
 */
import { forEachLimited, type Hold, type MeshError, Serial, within } from "@meshwork/base";
import type { KafkaProgress } from "@meshwork/events";
import { memoryOf } from "@meshwork/log";
import type { BrokerHost } from "../call.js";
import type { Covered } from "../ledger/ledger.js";
import type { ServedTopic, TopicSource } from "../topics/served-topic.js";
import { ErrorCode, Refusal } from "../wire/error-codes.js";
import { type Commits, type CommitsName, keyOf, type TopicCommits } from "./commits.js";
import type { Coordinator } from "./coordinator.js";
import { commitsOf, type Reconciler } from "./reconciler.js";

const PAUSE_MS = 5_000;
const LANES = 8;
/** A restored node may lack records that other keepers have. It asks them for this long, and has their copies afterwards. */
const ASKING_MS = 300_000;
/** Neither a silent keeper nor a long round delays a client or the node's stop by more than this. */
const PATIENCE_MS = 2_000;
/** A cached record is loaded again after this time, because an operator or another keeper may have changed it. */
const RELOAD_MS = 600_000;
/** The ledger, the record and its store each hold a copy of a position. */
const [CACHED_BYTES, POSITION_COPIES] = [4_096, 3];

interface Cached {
  readonly record: KafkaProgress;
  readonly loadedAtMs: number;
  readonly covered: Covered;
  readonly hold: Hold;
}

export interface PublisherParts {
  readonly host: BrokerHost;
  readonly topics: TopicSource;
  readonly commits: Commits;
  readonly coordinator: Coordinator;
  readonly reconciler: Reconciler;
}

export class Publisher {
  readonly #parts: PublisherParts;
  readonly #due = new Map<string, CommitsName>();
  /** The deleted entries whose records the mesh still has. Such a record is no sign of lost commits. */
  readonly #deleted = new Set<string>();
  readonly #cache = new Map<string, Cached>();
  readonly #rounds = new Serial(() => this.#round());
  /** The number of entries that have left `#due`, and are being published now. */
  #publishing = 0;
  #asksKeepersUntilMs: number;
  #cancelPause: (() => void) | undefined;
  #isClosed = false;

  constructor(parts: PublisherParts) {
    this.#parts = parts;
    this.#asksKeepersUntilMs = parts.host.clock.nowMs() + ASKING_MS;
  }

  changed({ group, topic }: CommitsName): void {
    if (this.#isClosed) return;
    this.#due.set(keyOf({ group, topic }), { group, topic });
    if (this.#cancelPause === undefined) this.#begin();
  }

  /** Call this when an entry of `Commits` was deleted. */
  deleted(name: CommitsName): void {
    this.#deleted.add(keyOf(name));
    this.changed(name);
  }

  /** Call this when a topic was deleted, and its records with it. */
  uncache(name: CommitsName): void {
    this.#cache.get(keyOf(name))?.hold.release();
    this.#cache.delete(keyOf(name));
  }

  /** Whether the mesh may still have the record of a deleted entry. */
  get hasDeletions(): boolean {
    return this.#deleted.size > 0;
  }

  /** Publishes the changes without the usual pause. */
  flush(): Promise<void> {
    return within(this.#parts.host.clock, PATIENCE_MS, this.#rounds.request());
  }

  /** Resolves with the partitions for which the mesh knows that the group had commits. */
  async partitionsOf(group: string, served: ServedTopic): Promise<readonly number[]> {
    const key = keyOf({ group, topic: served.name });
    if (this.#deleted.has(key)) return [];
    const record = this.#cache.get(key)?.record ?? (await this.#load(group, served));
    return this.#deleted.has(key) ? [] : (record?.partitions ?? []);
  }

  #begin(): void {
    void this.#rounds.request();
    this.#cancelPause = this.#parts.host.clock.inBackground(PAUSE_MS, () => {
      this.#cancelPause = undefined;
      if (this.#due.size > 0) this.#begin();
    });
  }

  #round(): Promise<void> {
    return forEachLimited(LANES, [...this.#due], async ([key, name]) => {
      if (this.#isClosed) return;
      this.#due.delete(key);
      this.#publishing++;
      const subject = `${name.group} in ${name.topic}`;
      const onPublished = () => this.#parts.host.problems.clear("kafka-lag-unpublished", subject);
      await this.#publish(key, name).then(onPublished, (error: Error) => {
        this.changed(name);
        if (error instanceof Refusal || this.#isClosed || (error as MeshError).code === "MESH_E_CLOSED") return;
        this.#parts.host.problems.raise(
          "kafka-lag-unpublished",
          subject,
          `the lag of the Kafka groups of ${name.topic} cannot be published, so it may be shown too high: ${error.message}`,
          { lasts: () => this.#parts.commits.get(name) !== undefined },
        );
      });
      this.#publishing--;
    });
  }

  async #publish(key: string, name: CommitsName): Promise<void> {
    const { host, topics, commits, reconciler } = this.#parts;
    const served = await topics.openKept(name.topic);
    const cached = this.#cache.get(key);
    const isFresh = cached !== undefined && host.clock.nowMs() - cached.loadedAtMs < RELOAD_MS;
    const record = served && (isFresh ? cached.record : await this.#load(name.group, served));
    if (this.#deleted.has(key)) {
      await record?.remove();
      this.#deleted.delete(key);
    }
    const known = commits.get(name);
    const share = known && commits.shareOf(known);
    await share?.turn();
    const user = commits.get(name)?.user;
    if (served !== undefined && record === undefined) this.#warnOfLongName(served.topic.name);
    if (served === undefined || record === undefined || user === undefined) return this.uncache(name);
    const entry = reconciler.recovered(name.group, served, record.partitions, user)!;
    const covered = await this.#send(entry, served, record, cached?.covered);
    this.uncache(name);
    if (this.#isClosed || share === undefined || share.isTight("stored")) return;
    const hold = share.count("stored", CACHED_BYTES + POSITION_COPIES * memoryOf(covered.position));
    this.#cache.set(key, { record, covered, hold, loadedAtMs: isFresh ? cached.loadedAtMs : host.clock.nowMs() });
  }

  /** A partition without a commit counts as unread. */
  async #send(
    entry: TopicCommits,
    { ledger }: ServedTopic,
    record: KafkaProgress,
    previous?: Covered,
  ): Promise<Covered> {
    const { host, commits, coordinator } = this.#parts;
    const offsets = Array.from({ length: ledger.partitions }, (_, partition) => ledger.startOf(partition));
    for (const { partition, offset } of entry.commits)
      offsets[partition] = Math.max(offsets[partition]!, Math.min(offset, ledger.endOf(partition)));
    const covered = await ledger.positionBelow(offsets, previous);
    // The position ends at the first unread event. The group may have come further in other partitions.
    const ahead = offsets.reduce((sum, offset) => sum + offset - entry.base, 0) - covered.sequence;
    const members = coordinator.subscribersOf(entry.group, entry.topic);
    // After a crash, a published commit that the disk lacks would count as lost, and move the group to the start.
    if (this.#isClosed || !(await commits.stored()))
      throw new Refusal(ErrorCode.COORDINATOR_NOT_AVAILABLE, "the commits are not stored");
    await record.publish(covered.position.copy(), Math.max(0, ahead), {
      node: host.self.name,
      members,
      isConstant: entry.isConstant || members > 0,
      partitions: commitsOf(entry, ledger).map(({ partition }) => partition),
    });
    return covered;
  }

  #warnOfLongName(topic: string): void {
    const { host } = this.#parts;
    host.problems.raise(
      "kafka-name-too-long",
      topic,
      `mesh topics and the alerts do not cover the Kafka groups of ${topic}, because that name has more than 52 characters. Use kafka-consumer-groups.sh --describe`,
    );
  }

  async #load(group: string, { topic, name }: ServedTopic): Promise<KafkaProgress | undefined> {
    const { events, clock } = this.#parts.host;
    if (clock.nowMs() < this.#asksKeepersUntilMs) {
      try {
        return await events.kafkaProgress(topic, { group, topic: name }, { timeoutMs: PATIENCE_MS });
      } catch {
        this.#asksKeepersUntilMs = 0;
      }
    }
    return events.kafkaProgress(topic, { group, topic: name }, { from: "disk" });
  }

  sizes(): Record<string, number> {
    return { kafkaUnpublished: this.#due.size + this.#publishing, kafkaPositions: this.#cache.size };
  }

  /** The next start publishes whatever is left. */
  async close(): Promise<void> {
    this.#asksKeepersUntilMs = 0;
    await this.flush();
    this.#isClosed = true;
    this.#cancelPause?.();
    for (const { hold } of this.#cache.values()) hold.release();
    for (const each of [this.#cache, this.#due, this.#deleted]) each.clear();
  }
}
