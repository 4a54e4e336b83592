/**
 * Brings the parts of a split mesh together again.
 *
 * 1. A node dials its seeds and its lost members, which are the members that have died or expired. All nodes together
 *    dial about three targets in 5 s. Half of the dials go to the most recently lost members. Otherwise the members
 *    that a split has just cut off would rarely be chosen from a long list of older losses.
 * 2. A node without neighbours dials every 5 s. It also dials members that have left, because the whole mesh may have
 *    restarted. It tries its targets in turn, because a random choice could miss the only live target for minutes.
 * 3. A lost member that answers becomes a neighbour that is protected from eviction, and the two nodes sync.
 * 4. If that sync transfers more than one new record, the node announces the merge with a `MergedDigest`. Every node
 *    that receives the digest syncs with a neighbour within 3 s. Nodes that the digest lists as dead publish their
 *    records again.
 *
 * The class does no I/O, and `Membership` owns it. It remembers up to 1,024 lost members, each for 24 hours. It also
 * remembers up to 64 members that have left, and up to 64 seeds.
 */
import { dropOldest, setNewest } from "@meshwork/base";
import { BoundedSet } from "../gossip/bounded-set.js";
import { isBuriedIn, type MergedDigest } from "../wire/merged.js";
import { jittered } from "./jitter.js";

const ALONE_MS = 5_000;
const CONTACTS_PER_PERIOD = 3;
const JITTER = 0.25;
/** A dial without a result counts as finished after this time. Dials normally end within 5 s. */
const DIAL_TIMEOUT_MS = 10_000;
const PROTECT_MS = 60_000;
const MAX_LOST = 1_024;
const LOST_FOR_MS = 86_400_000;
const MAX_LEFT = 64;
const MAX_SEEDS = 64;
/**
 * If members became unreachable within this time of each other, the node assumes that one network split cut them all
 * off.
 */
const TOGETHER_MS = 10_000;
const ANNOUNCE_GAP_MS = 5_000;
const SYNC_WITHIN_MS = 3_000;
const REPUBLISH_GAP_MS = 60_000;
/**
 * After a split mesh has merged, each member that was believed dead republishes its record. It waits for a random delay
 * first, so that the members do not all publish at once. The maximum delay is this time multiplied by the number of
 * live members.
 */
const REPUBLISH_PER_MEMBER_MS = 10;
const MIN_REPUBLISH_MS = 2_000;

export interface HealingTarget {
  readonly id: string;
  /** The last known addresses, as `ip:port`. */
  readonly addresses: readonly string[];
}

export interface HealingView {
  /** The number of members in the directory, including this node. */
  readonly live: number;
  readonly hasNeighbors: boolean;
  isMember(id: string): boolean;
}

export class Healing {
  readonly #random: () => number;
  /**
   * The members that were declared dead or have expired, in the order in which that happened. They may still be running
   * on the other side of a network split.
   */
  readonly #lost = new Map<string, { readonly target: HealingTarget; readonly atMs: number }>();
  /** The members that have left, in the order in which they left. */
  readonly #left = new Map<string, HealingTarget>();
  readonly #seeds = new Map<string, HealingTarget>();
  /**
   * The members that were dead or expired, but have since answered a dial. After this node has first compared its
   * directory with one of them, `shouldAnnounce` decides whether to announce that a split mesh has merged.
   */
  readonly #found = new BoundedSet(MAX_SEEDS);
  /**
   * While this node has no neighbours, it dials its seeds and former members in turn. This set holds the ones that it
   * has dialled so far. The set is cleared when all of them have had their turn.
   */
  readonly #dialledAlone = new BoundedSet(MAX_LOST + MAX_LEFT + MAX_SEEDS);
  #dialling: { readonly id: string; readonly atMs: number } | undefined;
  nextAtMs = Number.POSITIVE_INFINITY;
  #announcedAtMs = Number.NEGATIVE_INFINITY;
  #reactedAtMs = Number.NEGATIVE_INFINITY;
  #republishedAtMs = Number.NEGATIVE_INFINITY;

  constructor(random: () => number) {
    this.#random = random;
  }

  get size(): number {
    return this.#lost.size + this.#left.size + this.#seeds.size;
  }

  seed(target: HealingTarget): void {
    if (this.#seeds.size < MAX_SEEDS || this.#seeds.has(target.id)) this.#seeds.set(target.id, target);
  }

  lost(target: HealingTarget, nowMs: number): void {
    setNewest(this.#lost, target.id, { target, atMs: nowMs }, MAX_LOST);
  }

  left(target: HealingTarget): void {
    this.forget(target.id);
    this.#left.set(target.id, target);
    dropOldest(this.#left, MAX_LEFT);
  }

  /**
   * Removes a departed member from the nodes that this node keeps dialling, for example because the member has
   * returned.
   */
  forget(id: string): void {
    this.#lost.delete(id);
    this.#left.delete(id);
  }

  /**
   * Decides when this node next dials a seed or a departed member. Call this whenever the neighbours or the members
   * change.
   */
  changed(view: HealingView, nowMs: number): void {
    if (!this.#hasTargets(view)) this.nextAtMs = Number.POSITIVE_INFINITY;
    else if (!view.hasNeighbors) this.nextAtMs = Math.min(this.nextAtMs, nowMs + this.#periodMs(view));
    // When members become unreachable, many nodes notice it at the same time and start dialling them. Delay the first
    // dial by a random fraction of the interval between dials, so that these nodes do not all dial together.
    else if (!Number.isFinite(this.nextAtMs)) this.nextAtMs = nowMs + this.#periodMs(view) * this.#random();
  }

  due(view: HealingView, nowMs: number): HealingTarget | undefined {
    if (nowMs < this.nextAtMs) return undefined;
    this.nextAtMs = this.#hasTargets(view) ? nowMs + this.#periodMs(view) : Number.POSITIVE_INFINITY;
    if (this.#dialling !== undefined && nowMs - this.#dialling.atMs < DIAL_TIMEOUT_MS) return undefined;
    const target = this.#choose(view, nowMs);
    this.#dialling = target && { id: target.id, atMs: nowMs };
    return target;
  }

  dialEnded(id: string): void {
    if (this.#dialling?.id === id) this.#dialling = undefined;
  }

  /**
   * Call this when a dialled node has answered. Returns how long to protect that node from eviction from the active
   * view. Returns undefined if the node is neither a seed nor a departed member.
   */
  found(id: string): number | undefined {
    const isLost = this.#lost.has(id);
    if (isLost) this.#found.add(id);
    return isLost || this.#left.has(id) || this.#seeds.has(id) ? PROTECT_MS : undefined;
  }

  /** Stops dialling a target that turned out to be an observer, or a node of another mesh. */
  refuse(id: string): void {
    this.forget(id);
    this.#seeds.delete(id);
  }

  /**
   * Call this when a directory sync with `peer` has ended. `apart` is the number of records that were new to either
   * side. Returns true if this node should announce that two parts of the mesh have merged.
   */
  shouldAnnounce(peer: string, apart: number, nowMs: number): boolean {
    if (!this.#found.delete(peer) || apart <= 1 || nowMs - this.#announcedAtMs < ANNOUNCE_GAP_MS) return false;
    this.#announcedAtMs = nowMs;
    return true;
  }

  /**
   * Handles another node's announcement that two parts of the mesh have merged. Returns how soon this node should
   * compare its directory with a neighbour's (`syncInMs`), and how soon it should republish its record
   * (`republishInMs`). A field is missing if that step is not needed.
   */
  merged(
    { buried }: MergedDigest,
    self: string,
    live: number,
    nowMs: number,
  ): { readonly syncInMs?: number; readonly republishInMs?: number } {
    const mustSync = nowMs - this.#reactedAtMs >= ANNOUNCE_GAP_MS;
    const mustPublish = nowMs - this.#republishedAtMs >= REPUBLISH_GAP_MS && isBuriedIn(buried, self);
    if (mustSync) this.#reactedAtMs = nowMs;
    if (mustPublish) this.#republishedAtMs = nowMs;
    const withinMs = Math.max(MIN_REPUBLISH_MS, REPUBLISH_PER_MEMBER_MS * live);
    return {
      ...(mustSync ? { syncInMs: this.#random() * SYNC_WITHIN_MS } : {}),
      ...(mustPublish ? { republishInMs: this.#random() * withinMs } : {}),
    };
  }

  #hasTargets({ hasNeighbors, isMember }: HealingView): boolean {
    if (!hasNeighbors && this.#left.size > 0) return true;
    return this.#lost.size > 0 || [...this.#seeds.keys()].some((id) => !isMember(id));
  }

  #periodMs({ hasNeighbors, live }: HealingView): number {
    const periodMs = hasNeighbors ? (ALONE_MS * Math.max(live, CONTACTS_PER_PERIOD)) / CONTACTS_PER_PERIOD : ALONE_MS;
    return jittered(periodMs, JITTER, this.#random);
  }

  #choose({ hasNeighbors, isMember }: HealingView, nowMs: number): HealingTarget | undefined {
    for (const [id, { atMs }] of this.#lost) if (nowMs - atMs > LOST_FOR_MS) this.#lost.delete(id);
    const lost = [...this.#lost.values()];
    const lastMs = lost.at(-1)?.atMs ?? nowMs;
    const latest = lost.filter(({ atMs }) => lastMs - atMs <= TOGETHER_MS);
    const isForLatest = latest.length > 0 && this.#random() < 0.5;
    const seeds = [...this.#seeds.values()].filter(({ id }) => !isMember(id));
    const left = hasNeighbors ? [] : this.#left.values();
    if (isForLatest) return this.#anyOf(latest.map(({ target }) => target));
    const targets = [...lost.map(({ target }) => target), ...left, ...seeds];
    return hasNeighbors ? this.#anyOf(targets) : this.#nextOf(targets);
  }

  #anyOf(targets: readonly HealingTarget[]): HealingTarget | undefined {
    return targets[Math.floor(this.#random() * targets.length)];
  }

  /** Chooses each target once, in random order, before it chooses any of them again. */
  #nextOf(targets: readonly HealingTarget[]): HealingTarget | undefined {
    if (targets.every(({ id }) => this.#dialledAlone.has(id))) this.#dialledAlone.clear();
    const target = this.#anyOf(targets.filter(({ id }) => !this.#dialledAlone.has(id)));
    if (target !== undefined) this.#dialledAlone.add(target.id);
    return target;
  }
}
