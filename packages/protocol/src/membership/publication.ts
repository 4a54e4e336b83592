/**
 * Decides when a node publishes its record.
 *
 * | reason | when |
 * | --- | --- |
 * | The addresses, version or status change | at once, but at most once per `gossipIntervalMs` |
 * | The load class changes, e.g. from `idle` to `high` | a minute after the last record |
 * | Most neighbours are not listed in the last record | after 15 to 45 s, when the neighbours have settled |
 * | Another node declares this node dead, or uses its id | at once, but at most every 0.5 s |
 * | The node gets its first neighbour | after the two have compared their directories, or after 5 s |
 * | Nothing changes | after the refresh interval that the last record declares |
 *
 * The first neighbour is a reason to publish because the node's earlier records reached nobody.
 *
 * The class does no I/O, and `OwnRecord` owns it.
 */
import { jittered } from "./jitter.js";
import { REFRESH_JITTER, refreshIntervalMs } from "./staleness.js";

/** The default of MESH_GOSSIP_INTERVAL_MS. */
const DEFAULT_GOSSIP_INTERVAL_MS = 2_000;
const LOAD_CLASS_INTERVAL_MS = 60_000;
const REFUTATION_GAP_MS = 500;
const NEIGHBORS_SETTLE_MS = { least: 15_000, most: 45_000 } as const;

export interface PublicationOptions {
  /** Returns a random number from 0 to 1. */
  readonly random: () => number;
  readonly gossipIntervalMs?: number | undefined;
  /** The maximum lifetime of a record (MESH_STALENESS_MS). A node refreshes its record three times within this time. */
  readonly stalenessMs?: number | undefined;
}

export class Publication {
  readonly #options: PublicationOptions;
  #liveMembers = 1;
  #lastMs = Number.NEGATIVE_INFINITY;
  #lastChangeMs = Number.NEGATIVE_INFINITY;
  #hasChanged = false;
  #requestedAtMs = Number.POSITIVE_INFINITY;
  /** The refresh interval that the last record declared. Peers use this interval to compute when the record expires. */
  #declaredMs = Number.POSITIVE_INFINITY;
  #jitter = 1;

  constructor(options: PublicationOptions) {
    this.#options = options;
  }

  /** The refresh interval that a record would declare if it were published now. */
  get refreshIntervalMs(): number {
    return refreshIntervalMs(this.#liveMembers, this.#options.stalenessMs);
  }

  get nextAtMs(): number {
    return Math.min(
      this.#requestedAtMs,
      this.#lastMs + Math.min(this.refreshIntervalMs, this.#declaredMs) * this.#jitter,
    );
  }

  changed(nowMs: number): void {
    this.#hasChanged = true;
    this.#request(this.#lastChangeMs + (this.#options.gossipIntervalMs ?? DEFAULT_GOSSIP_INTERVAL_MS), nowMs);
  }

  loadClassChanged(nowMs: number): void {
    this.#request(this.#lastMs + LOAD_CLASS_INTERVAL_MS, nowMs);
  }

  neighborsChanged(nowMs: number): void {
    const { least, most } = NEIGHBORS_SETTLE_MS;
    this.#request(nowMs + least + (most - least) * this.#options.random(), nowMs);
  }

  refute(nowMs: number): void {
    this.#request(this.#lastMs + REFUTATION_GAP_MS, nowMs);
  }

  within(delayMs: number, nowMs: number): void {
    this.#request(nowMs + delayMs, nowMs);
  }

  /** Sets the number of live members, including this node. */
  live(members: number): void {
    this.#liveMembers = members;
  }

  published(nowMs: number): void {
    this.#lastMs = nowMs;
    if (this.#hasChanged) this.#lastChangeMs = nowMs;
    this.#hasChanged = false;
    this.#requestedAtMs = Number.POSITIVE_INFINITY;
    this.#declaredMs = this.refreshIntervalMs;
    this.#jitter = jittered(1, REFRESH_JITTER, this.#options.random);
  }

  #request(atMs: number, nowMs: number): void {
    this.#requestedAtMs = Math.min(this.#requestedAtMs, Math.max(atMs, nowMs));
  }
}
