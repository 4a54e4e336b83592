/**
 * Tombstones prevent late or repeated records from bringing departed members back.
 *
 * | state | who decides | a record that brings the member back needs |
 * | --- | --- | --- |
 * | left | the member, by a signed leave announcement | a higher generation |
 * | dead | two other members, by an obituary | a higher sequence |
 * | expired | only this node, which got no newer record | a higher sequence |
 *
 * A tombstone stores the member's leave announcement or obituary. If a peer still sends an old record of the member,
 * this node replies with that announcement or obituary.
 *
 * `Directory` owns the tombstones. A tombstone is removed when the member returns, or after `ttlMs`. If there are too
 * many tombstones, those in the state `expired` are removed first, and then the oldest in the state `left`.
 */
import { compareVersions, type RecordVersion } from "../wire/version-order.js";

export type TombstoneState = "left" | "dead" | "expired";

export interface Tombstone extends RecordVersion {
  readonly id: string;
  readonly state: TombstoneState;
  /** The time of the departure, by this node's clock. */
  readonly atMs: number;
  /** The signed record in which the member announced that it was leaving. It is present if the state is `left`. */
  readonly leave?: Uint8Array;
  /** The obituary, if the state is `dead`. */
  readonly obituary?: Uint8Array;
}

const DAY_MS = 86_400_000;
const MIN_BOUND = 4_096;
const BOUND_PER_LIVE = 4;

/** Returns how long a tombstone is kept. It has to outlast the longest network split that the mesh promises to heal. */
export function tombstoneTtlMs(longestStalenessMs: number): number {
  return Math.max(DAY_MS, 2 * longestStalenessMs);
}

/** Whether a record of this version is too old to bring the member back. */
export function buries(tombstone: Tombstone, record: RecordVersion): boolean {
  if (tombstone.state === "left") return record.generation <= tombstone.generation;
  return compareVersions(record, tombstone) <= 0;
}

/**
 * Returns a departed member's leave announcement or obituary. This node sends it in reply if a peer still sends an old
 * record of that member. Returns undefined if the member merely expired at this node, because other nodes may have
 * newer records of that member.
 */
export function tombstoneAnswer(tombstone: Tombstone): Uint8Array | undefined {
  return tombstone.leave ?? tombstone.obituary;
}

export class Tombstones {
  /** Each state has its own map, ordered from oldest to newest. An id is in at most one of the maps. */
  readonly #expired = new Map<string, Tombstone>();
  readonly #left = new Map<string, Tombstone>();
  readonly #dead = new Map<string, Tombstone>();
  readonly #byState = { expired: this.#expired, left: this.#left, dead: this.#dead };

  get size(): number {
    return this.#expired.size + this.#left.size + this.#dead.size;
  }

  get(id: string): Tombstone | undefined {
    return this.#left.get(id) ?? this.#dead.get(id) ?? this.#expired.get(id);
  }

  bury(tombstone: Tombstone, liveMembers: number): void {
    this.delete(tombstone.id);
    this.#byState[tombstone.state].set(tombstone.id, tombstone);
    const bound = Math.max(MIN_BOUND, BOUND_PER_LIVE * liveMembers);
    while (this.size > bound) this.#dropOldest();
  }

  delete(id: string): void {
    if (!this.#left.delete(id) && !this.#dead.delete(id)) this.#expired.delete(id);
  }

  deadIds(): IterableIterator<string> {
    return this.#dead.keys();
  }

  /** Removes tombstones that are older than `ttlMs`. */
  expire(nowMs: number, ttlMs: number): void {
    for (const map of [this.#expired, this.#left, this.#dead]) {
      for (const [id, tombstone] of map) {
        if (nowMs - tombstone.atMs <= ttlMs) break;
        map.delete(id);
      }
    }
  }

  #dropOldest(): void {
    for (const map of [this.#expired, this.#left, this.#dead]) {
      const oldest = map.keys().next().value;
      if (oldest !== undefined) {
        map.delete(oldest);
        return;
      }
    }
  }
}
