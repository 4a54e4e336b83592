/**
 * The record that this node publishes about itself, and its version.
 *
 * 1. No version is used twice. The sequence grows with each record, and the generation grows with each restart.
 * 2. If an obituary declares this node dead, the node publishes a record with a higher version than the obituary's.
 * 3. If another process uses this node's id, the node moves to the next generation. After three such conflicts within a
 *    minute, the process that started later stops.
 *
 * `Membership` owns the instance. An observer has no instance, because it publishes no record.
 */
import { invariant, sameBytes } from "@meshwork/base";
import type { SignedRecord } from "../wire/envelope.js";
import { signRecord } from "../wire/envelope.js";
import type { LoadClass, NodeRecord } from "../wire/record.js";
import { compareVersions, type RecordVersion } from "../wire/version-order.js";
import { type ApplyOutcome, DUPLICATE, OLDER } from "./apply-outcome.js";
import { versionToExceed } from "./obituary-rules.js";
import { Publication, type PublicationOptions } from "./publication.js";

/**
 * The fields of this node's record that the callback `describe` supplies, such as addresses and neighbours. The
 * callback runs each time a record is published.
 */
export type RecordDescription = Omit<
  NodeRecord,
  "id" | "mesh" | "bootNonce" | "generation" | "sequence" | "loadClass" | "refreshIntervalMs" | "status"
>;

export interface OwnRecordOptions extends PublicationOptions {
  readonly id: string;
  readonly mesh: string;
  readonly bootNonce: string;
  readonly generation: number;
  /** Stores and returns the next generation, which is at least `atLeast`. */
  readonly nextGeneration: (atLeast: number) => number;
  readonly describe: () => RecordDescription;
  /** Returns an Ed25519 signature of 64 bytes. */
  readonly sign: (message: Uint8Array) => Uint8Array;
  /** Called if this node's new record cannot be published. The other members then keep its previous record. */
  readonly unpublishable: (error: unknown) => void;
  /** Called for each record that can be published. */
  readonly onSigned?: () => void;
}

const CONFLICTS_TO_STOP = 3;
const CONFLICTS_WITHIN_MS = 60_000;

export class OwnRecord {
  readonly publication: Publication;
  readonly #options: OwnRecordOptions;
  #generation: number;
  #sequence = 0;
  /**
   * An obituary about this node names a version of this node's record. This field holds the highest such version. The
   * node's next record must exceed it.
   */
  #toExceed: RecordVersion = { generation: 0, sequence: 0 };
  #loadClass: LoadClass = "normal";
  #state: "silent" | "publishing" | "left" = "silent";
  #conflictsAtMs: readonly number[] = [];
  #published: RecordVersion = { generation: -1, sequence: 0 };
  /** The neighbours that the last record declares. */
  #declared: readonly string[] = [];

  constructor(options: OwnRecordOptions) {
    this.#options = options;
    this.publication = new Publication(options);
    this.#generation = options.generation;
  }

  get generation(): number {
    return this.#generation;
  }

  /** The sequence number of this node's last record, or 0 before the first record. */
  get sequence(): number {
    return this.#sequence;
  }

  /** True from the first record until the node leaves. */
  get isPublishing(): boolean {
    return this.#state === "publishing";
  }

  get nextAtMs(): number {
    return this.isPublishing ? this.publication.nextAtMs : Number.POSITIVE_INFINITY;
  }

  boot(nowMs: number): SignedRecord | undefined {
    if (this.#state !== "silent") return undefined;
    this.#state = "publishing";
    return this.publish("alive", nowMs);
  }

  /** Returns this node's final record, which has the status `leaving`. Nothing is published after that record. */
  leave(nowMs: number): SignedRecord | undefined {
    if (this.#state === "left") return undefined;
    this.#state = "publishing";
    const leave = this.publish("leaving", nowMs);
    this.#state = "left";
    return leave;
  }

  loadClassChanged(loadClass: LoadClass, nowMs: number): void {
    if (loadClass !== this.#loadClass) this.publication.loadClassChanged(nowMs);
    this.#loadClass = loadClass;
  }

  /** Schedules a new record if the last record lists fewer than half of the current neighbours. */
  neighborsChanged(neighbors: ReadonlySet<string>, nowMs: number): void {
    const known = this.#declared.filter((id) => neighbors.has(id)).length;
    if (2 * known < neighbors.size) this.publication.neighborsChanged(nowMs);
  }

  /**
   * Refutes an obituary about this node. `version` is the version of the record that the obituary names. This method
   * schedules a new record with a higher version.
   */
  exceed(version: RecordVersion, nowMs: number): void {
    if (compareVersions(version, this.#toExceed) > 0) this.#toExceed = { ...version };
    this.publication.refute(nowMs);
  }

  /**
   * Creates and signs this node's next record. Returns undefined if the node has not booted yet, or has left the mesh.
   */
  publish(status: NodeRecord["status"], nowMs: number): SignedRecord | undefined {
    if (!this.isPublishing) return undefined;
    const last = versionToExceed(this.#toExceed, this);
    if (last.generation > this.#generation) this.#begin(last.generation);
    else this.#sequence = last.sequence;
    this.#sequence++;
    const { id, mesh, bootNonce, describe, sign, unpublishable } = this.#options;
    const described = describe();
    // The record that announces a leave omits the neighbours, which halves its size. That matters because every member
    // stores this record for a day.
    const neighbors = status === "leaving" ? [] : described.neighbors;
    this.#declared = [...neighbors];
    const record: NodeRecord = {
      ...described,
      neighbors,
      id,
      mesh,
      bootNonce,
      status,
      loadClass: this.#loadClass,
      generation: this.#generation,
      sequence: this.#sequence,
      refreshIntervalMs: Math.round(this.publication.refreshIntervalMs),
    };
    invariant(compareVersions(record, this.#published) > 0, "two records of this node have the same version");
    this.#published = { generation: record.generation, sequence: record.sequence };
    this.publication.published(nowMs);
    try {
      const signed = signRecord(record, sign);
      this.#options.onSigned?.();
      return signed;
    } catch (error) {
      unpublishable(error);
      return undefined;
    }
  }

  /**
   * Handles a record of another process that uses this node's id, with the same or a higher generation. Returns true if
   * this process has to stop.
   */
  conflict(generation: number, other: NodeRecord, nowMs: number): boolean {
    // Several neighbours may deliver the other process's record before this node has published a newer record. Only the
    // first delivery counts as a conflict.
    const isNews = this.#generation < generation;
    if (isNews) this.#begin(generation);
    this.publication.refute(nowMs);
    if (!isNews || other.bootNonce === this.#options.bootNonce) return false;
    this.#conflictsAtMs = [...this.#conflictsAtMs, nowMs].slice(-CONFLICTS_TO_STOP);
    const [first] = this.#conflictsAtMs;
    const isRepeated = this.#conflictsAtMs.length === CONFLICTS_TO_STOP && nowMs - first! <= CONFLICTS_WITHIN_MS;
    return isRepeated && this.#isLaterThan(other);
  }

  #begin(generation: number): void {
    this.#sequence = 0;
    this.#generation = this.#options.nextGeneration(Math.min(generation, Number.MAX_SAFE_INTEGER));
  }

  /**
   * Whether this process started after the other process that uses the same id. Both processes make this comparison,
   * and only the later one stops.
   */
  #isLaterThan(other: NodeRecord): boolean {
    const { startedAtMs } = this.#options.describe();
    if (startedAtMs !== other.startedAtMs) return startedAtMs > other.startedAtMs;
    return this.#options.bootNonce > other.bootNonce;
  }
}

/**
 * Compares `claim`, a received record that has this node's id, with `own`, the last record that this node published.
 * `claim` is either an echo of one of this node's records, or comes from another process with the same identity. Such a
 * process can exist if a data directory was copied or a backup was restored. `own` is undefined if this node is an
 * observer or has left.
 */
export function compareOwn(claim: SignedRecord, own: SignedRecord | undefined): ApplyOutcome {
  if (own === undefined) return OLDER;
  const { record } = claim;
  const order = compareVersions(record, own.record);
  const isSameLife = record.bootNonce === own.record.bootNonce;
  if (order === 0 && isSameLife && sameBytes(claim.payload, own.payload)) return DUPLICATE;
  if (order < 0 && (record.generation < own.record.generation || isSameLife)) return OLDER;
  const generation = Math.max(record.generation, own.record.generation) + 1;
  return { kind: "self-conflict", generation, bootNonce: record.bootNonce };
}
