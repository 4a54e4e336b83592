/**
 * Decides when to compare (sync) directories, and with which neighbour.
 *
 * 1. A node syncs with each new neighbour. The node with the smaller id begins at once. The other node begins a second
 *    later, if no sync has happened by then.
 * 2. A node syncs with a random neighbour every 40 s. A node that has just joined also syncs after 3 and 10 s, because
 *    it may have missed broadcasts while it was joining.
 * 3. A sync may deliver an update that should have arrived by broadcast. The node then syncs with all its other
 *    neighbours within two seconds, so that the update crosses the mesh hop by hop.
 *
 * A failed sync is repeated after 0.5, 1, 2 and 4 s. The node opens one sync at a time, because each sync makes most of
 * the waiting syncs shorter or unnecessary. It opens a second sync only if the first is slow.
 *
 * The class does no I/O, and `Membership` owns it. At most 64 syncs can be planned at a time. A peer's entries are
 * removed when the peer stops being a neighbour.
 */
import { jittered } from "./jitter.js";

const PERIOD_MS = 40_000;
const JITTER = 0.1;
const LARGER_WAITS_MS = 1_000;
const SETTLING_DELAYS_MS = [3_000, 10_000];
const FIRST_RETRY_MS = 500;
const MAX_RETRIES = 4;
/**
 * A planned directory sync is skipped if a sync with the same peer succeeded at most this long before the new sync was
 * planned.
 */
const RECENT_MS = 500;
const SPREAD_WITHIN_MS = 2_000;
const SLOW_AFTER_MS = 5_000;
/**
 * A directory sync no longer counts as running after this time, which is longer than any sync lasts. This is a
 * safeguard in case the end of a sync is never reported.
 */
const LOST_AFTER_MS = 15_000;
const MAX_PLANNED = 64;

interface Planned {
  readonly atMs: number;
  /** This planned directory sync is skipped if another sync with the same peer has succeeded since this time. */
  readonly sinceMs: number;
  readonly retries: number;
}

export class SyncSchedule {
  readonly #self: string;
  readonly #random: () => number;
  readonly #planned = new Map<string, Planned>();
  /** The time of the last successful directory sync with each neighbour. */
  readonly #lastMs = new Map<string, number>();
  /** The start time and the retry count of each running directory sync that this node started. */
  readonly #running = new Map<string, { readonly sinceMs: number; readonly retries: number }>();
  /** The times at which this node plans to sync its directory with a random neighbour. */
  #randomAtMs: readonly number[] = [];

  constructor(self: string, random: () => number) {
    this.#self = self;
    this.#random = random;
  }

  get size(): number {
    return this.#planned.size + this.#lastMs.size + this.#running.size;
  }

  get nextAtMs(): number {
    let atMs = Number.POSITIVE_INFINITY;
    for (const dueMs of this.#randomAtMs) atMs = Math.min(atMs, dueMs);
    for (const planned of this.#planned.values()) atMs = Math.min(atMs, planned.atMs);
    return Math.max(atMs, this.#freeAtMs);
  }

  start(nowMs: number): void {
    this.#randomAtMs = [nowMs + PERIOD_MS * this.#random()];
  }

  neighborUp(peer: string, isFirst: boolean, nowMs: number): void {
    if (isFirst)
      this.#randomAtMs = [...this.#randomAtMs, ...SETTLING_DELAYS_MS.map((delayMs) => nowMs + delayMs)].slice(-8);
    this.plan(peer, this.#self < peer ? 0 : LARGER_WAITS_MS, nowMs);
  }

  /**
   * Forgets all directory syncs with a former neighbour. That peer may be dead, and waiting for it would delay the
   * syncs with other peers.
   */
  neighborDown(peer: string): void {
    this.#planned.delete(peer);
    this.#lastMs.delete(peer);
    this.#running.delete(peer);
  }

  plan(peer: string, delayMs: number, nowMs: number, retries = 0): void {
    const atMs = nowMs + delayMs;
    const planned = this.#planned.get(peer);
    if (planned === undefined && this.#planned.size >= MAX_PLANNED) return;
    this.#planned.set(peer, { atMs: Math.min(atMs, planned?.atMs ?? atMs), sinceMs: nowMs, retries });
  }

  spread(neighbors: readonly string[], except: string, nowMs: number): void {
    for (const peer of neighbors) if (peer !== except) this.plan(peer, SPREAD_WITHIN_MS * this.#random(), nowMs);
  }

  /** Call this when a directory sync with `peer` has ended, whether this node or the peer started the sync. */
  ended(peer: string, isOk: boolean, isNeighbor: boolean, nowMs: number): void {
    const retries = this.#running.get(peer)?.retries ?? 0;
    this.#running.delete(peer);
    if (!isNeighbor) return;
    if (isOk) this.#lastMs.set(peer, nowMs);
    else if (retries < MAX_RETRIES) this.plan(peer, FIRST_RETRY_MS * 2 ** retries, nowMs, retries + 1);
  }

  /** Returns the peers with which this node should sync its directory now. */
  due(neighbors: readonly string[], nowMs: number): string[] {
    if (nowMs < this.nextAtMs) return [];
    for (const [peer, { sinceMs }] of this.#running) if (nowMs - sinceMs >= LOST_AFTER_MS) this.#running.delete(peer);
    const peer = this.#drawIfDue(neighbors, nowMs);
    if (peer !== undefined) this.plan(peer, 0, nowMs);
    const begun: string[] = [];
    for (const [id, planned] of this.#planned) {
      const { atMs, sinceMs, retries } = planned;
      if (atMs > nowMs || nowMs < this.#freeAtMs) continue;
      if (this.#running.has(id)) {
        this.#planned.set(id, { ...planned, atMs: nowMs + RECENT_MS });
        continue;
      }
      this.#planned.delete(id);
      if ((this.#lastMs.get(id) ?? Number.NEGATIVE_INFINITY) >= sinceMs - RECENT_MS) continue;
      this.#running.set(id, { sinceMs: nowMs, retries });
      begun.push(id);
    }
    return begun;
  }

  #drawIfDue(neighbors: readonly string[], nowMs: number): string | undefined {
    const due = this.#randomAtMs.filter((atMs) => atMs <= nowMs);
    if (due.length === 0) return undefined;
    const later = this.#randomAtMs.filter((atMs) => atMs > nowMs);
    this.#randomAtMs = later.length > 0 ? later : [nowMs + jittered(PERIOD_MS, JITTER, this.#random)];
    return neighbors[Math.floor(this.#random() * neighbors.length)];
  }

  /** The time at which the next directory sync may begin. It may begin earlier if a running sync ends. */
  get #freeAtMs(): number {
    const [first, second] = this.#running.values();
    if (first === undefined) return Number.NEGATIVE_INFINITY;
    return second === undefined ? first.sinceMs + SLOW_AFTER_MS : first.sinceMs + LOST_AFTER_MS;
  }
}
