/**
 * Finds out which source events a derived topic has already processed. The derived topic itself holds the answer, so a
 * node can resume after a crash, without its disk, or on another machine.
 *
 * Each result "settles" its source event, which means that it marks that event as processed. After about every MiB of
 * results, the node appends a progress snapshot (`settlingEvent`), which lists all source events processed so far. A
 * resuming node reads the newest snapshot and the results after it. A snapshot has an expiry time in the past, so
 * ordinary reads skip it. Compaction does not delete a result until a snapshot lists the result's source event.
 *
 * Retention may delete both results and snapshots. So one second after a result is stored, the node also writes its
 * progress to `mesh.groups.<topic>`, which has no retention limit. This copy is called a checkpoint. A checkpoint names
 * the newest result, and is valid only if a keeper has received that result. Otherwise results may be lost, so the node
 * ignores the checkpoint and computes them again.
 *
 * A checkpoint stays valid when retention deletes the result that it names, because the keepers remember that they once
 * received that result. But if all keepers are replaced after that deletion, no keeper remembers the result. The
 * checkpoint is then ignored, and all results are computed again.
 */
import { type EventName, encodePosition, Incarnations, Position, type PositionGate, writerOf } from "@meshwork/log";
import {
  type EventSource,
  encodeEvent,
  groupsTopicOf,
  MAX_TIME_MS,
  nextChangeTime,
  settlingKeyOf,
} from "@meshwork/protocol";
import type { ReadQuery } from "../topics/reading/query.js";
import type { Topic } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";

/** An expiry time that has already passed on every clock. */
const EXPIRED_MS = 1;

/**
 * Tracks which source events are processed. A `Derivation` owns this object while its node holds the lock that allows
 * only one node to derive the topic.
 */
export class Progress {
  /** The source events that are already processed. */
  readonly settled = new Position();
  /** The events of the derived topic that were read to find out which source events are processed. */
  readonly covered = new Position();
  readonly #topics: Topics;
  readonly #from: Topic;
  readonly #to: Topic;
  /**
   * The timestamp of the newest progress snapshot (see `settlingEvent`). The next snapshot needs a later timestamp,
   * because all snapshots have the same key, and compaction keeps only the snapshot with the latest timestamp.
   */
  #settledAtMs = 0;

  constructor(topics: Topics, from: Topic, to: Topic) {
    this.#topics = topics;
    this.#from = from;
    this.#to = to;
  }

  /**
   * Finds out which source events are already processed. This method asks the keepers, because another node may have
   * derived the topic in the meantime.
   */
  async load(signal: AbortSignal): Promise<void> {
    // The derived topic holds progress snapshots (see `settlingEvent`) among its results. Load one, from the local disk
    // if possible. An outdated snapshot is good enough, because the last call of `#readResults` below reads all results
    // that the snapshot does not cover.
    const last = { last: 1, key: settlingKeyOf(this.#from.key), signal };
    await this.#readResults({ ...last, from: "disk" });
    if (this.#settledAtMs === 0) await this.#readResults(last);
    this.covered.merge(await this.#readResults({ signal }));
    await this.#readCheckpoints(signal);
  }

  /**
   * Reads the derived topic to learn which source events are processed. Resolves with the position after the last event
   * that was read.
   */
  async #readResults(query: ReadQuery): Promise<Position> {
    const [gate, coverGate] = await this.#gates();
    let reached = new Position();
    for await (const events of this.#to.read({ ...query, after: this.covered, includeExpired: true })) {
      for (const { labels } of events) {
        const { source, changedAtMs = 0 } = labels ?? {};
        if (source?.topic !== this.#from.key) continue;
        addRecorded(this.settled, source.settles, gate);
        if (source.covers === undefined) continue;
        addRecorded(this.covered, source.covers, coverGate);
        this.#settledAtMs = Math.max(this.#settledAtMs, changedAtMs);
      }
      reached = events.at(-1)!.reached;
    }
    return reached;
  }

  async #readCheckpoints(signal: AbortSignal): Promise<void> {
    const query = { includeExpired: true, signal };
    const [gate, coverGate] = await this.#gates();
    let seen = new Position();
    for await (const events of this.#to.read({ ...query, last: 1 })) seen = events.at(-1)!.reached;
    for await (const events of this.checkpoints.read({ ...query, key: settlingKeyOf(this.#from.key) })) {
      for (const { labels } of events) {
        const { source, changedAtMs = 0, isOfProgram } = labels ?? {};
        if (source?.topic !== this.#from.key || source.covers === undefined || isOfProgram) continue;
        this.#settledAtMs = Math.max(this.#settledAtMs, changedAtMs);
        const covers = recorded(source.covers, coverGate);
        if (covers !== undefined && seen.contains(covers)) addRecorded(this.settled, source.settles, gate);
      }
    }
  }

  /** Resolves with two validators for stored positions: one for the source topic, and one for the derived topic. */
  #gates(): Promise<[PositionGate, PositionGate]> {
    return Promise.all([this.#from.gateOfRecords(), this.#to.gateOfRecords()]);
  }

  /** The companion topic in which the derivation stores checkpoints of its progress. */
  get checkpoints(): Topic {
    return this.#topics.at(groupsTopicOf(this.#to.key));
  }

  /**
   * Copies a position of the derived topic, adds this node's events from number `first` to `last`, and returns the
   * copy.
   */
  async withOwnResults(position: Position, first: number, last: EventName): Promise<Position> {
    const { log } = await this.#topics.replicas.open(this.#to.key);
    const all = position.rebasedOn(new Incarnations(log.seen.incarnations));
    all.add(writerOf(this.#topics.host.self.id), last.incarnation, first, last.n);
    return all;
  }

  /**
   * Returns an encoded event that holds a snapshot of the derivation's progress. The snapshot says that the source
   * events in `settled` are processed, and that their results are among the derived topic's events in `covered`.
   */
  settlingEvent(covered: Position, settled = this.settled): Uint8Array {
    const topic = this.#from.key;
    const changedAtMs = nextChangeTime(this.#topics.host.clock.wallMs(), this.#settledAtMs) ?? MAX_TIME_MS;
    this.#settledAtMs = changedAtMs;
    const source: EventSource = { topic, settles: encodePosition(settled), covers: encodePosition(covered) };
    return encodeEvent({ body: undefined, key: settlingKeyOf(topic), expiresAtMs: EXPIRED_MS, changedAtMs, source });
  }
}

/**
 * Decodes a position from an event's metadata. Returns undefined if the position is too large or malformed, which is
 * possible because any writer can set this metadata.
 */
function recorded(bytes: Uint8Array, gate: PositionGate): Position | undefined {
  try {
    return gate.admit(bytes);
  } catch {
    return undefined;
  }
}

function addRecorded(position: Position, bytes: Uint8Array, gate: PositionGate): void {
  const found = recorded(bytes, gate);
  if (found !== undefined) position.merge(found);
}
