/**
 * Models the latency, packet loss and faults of the paths between hosts. Paths are directed, so a partition or cut can
 * block just one direction.
 *
 * `Network` owns the instance. The scenario sets and clears the faults.
 */
import { hashedUnit, type Random } from "@meshwork/protocol/testing";
import type { World } from "../core/world.js";
import type { NetProfile } from "./profile.js";

/** The initial probe timeout, used before a round trip was measured (RFC 9002): 3 × 333 ms. */
export const INITIAL_PTO_MS = 1_000;
const MAX_ACK_DELAY_MS = 25;
/** The maximum number of times that the same frame is lost before a retransmission gets through. */
const MAX_LOSSES = 8;
const PAIR_FACTOR = 0x10_0000;

type SideCut = (from: number, to: number) => boolean;

/** Drops all packets between the sides of a network partition, in both directions. */
const ALL_CUT: SideCut = () => true;

interface Broken {
  /** The side of each host during a partition. `sideCut` says which directions between the sides are blocked. */
  readonly side?: (host: number) => number;
  readonly sideCut: SideCut;
  /** The paths that are cut, each encoded as `from * PAIR_FACTOR + to`. */
  readonly cuts: ReadonlySet<number>;
}

const INTACT: Broken = { sideCut: ALL_CUT, cuts: new Set() };

export class Paths {
  readonly profile: NetProfile;
  /** How long past faults are remembered for `wasReachableSince`. With 0, no history is stored. */
  historyMs = 0;
  loss: number;
  duplication: number;
  jitterMs: number;
  readonly #world: World;
  readonly #random: Random;
  readonly #latencySeed: number;
  #now = INTACT;
  /** Maps each delayed path, encoded as `from * PAIR_FACTOR + to`, to the time until which its frames are held back. */
  readonly #clogs = new Map<number, number>();
  /** The number of `healAll` calls. A flapping path stops flapping when this number changes. */
  #heals = 0;
  readonly #onChange: () => void;
  /**
   * The network's past faults, oldest first. Whenever the current faults change, entries that ended more than
   * `historyMs` ago are removed.
   */
  #past: { readonly faults: Broken; readonly untilMs: number }[] = [];

  constructor(world: World, profile: NetProfile, onChange: () => void) {
    this.#world = world;
    this.profile = profile;
    this.loss = profile.loss;
    this.duplication = profile.duplication;
    this.jitterMs = profile.jitterMs;
    this.#random = world.random.fork();
    this.#latencySeed = this.#random.int(0x1_0000_0000);
    this.#onChange = onChange;
  }

  /** The one-way latency without jitter. */
  latencyMs(a: number, b: number): number {
    const { latencyMinMs, latencyMaxMs } = this.profile;
    if (latencyMinMs === latencyMaxMs) return latencyMinMs;
    const unit = a < b ? hashedUnit(this.#latencySeed, a, b) : hashedUnit(this.#latencySeed, b, a);
    return latencyMinMs + unit * (latencyMaxMs - latencyMinMs);
  }

  /** Returns the travel time of one packet, including random jitter but no retransmissions. */
  transitMs(from: number, to: number): number {
    const plain = this.latencyMs(from, to);
    return this.jitterMs === 0 ? plain : plain + this.#random.next() * this.jitterMs;
  }

  lost(): boolean {
    return this.#random.chance(this.loss);
  }

  duplicated(): boolean {
    return this.#random.chance(this.duplication);
  }

  /**
   * Returns QUIC's probe timeout, after which a packet is retransmitted (RFC 9002 §6.2.1). It is the sum of the
   * smoothed round-trip time, four times its variation, and the peer's acknowledgement delay. It doubles after each
   * timeout without an answer. The keep-alive interval is its upper limit, because an acknowledged keep-alive also
   * reveals that earlier packets were lost (§6.1).
   */
  ptoMs(from: number, to: number, unanswered = 0): number {
    const firstMs = 2 * this.latencyMs(from, to) + 4 * Math.max(1, this.jitterMs) + MAX_ACK_DELAY_MS;
    return unanswered === 0 ? firstMs : Math.min(firstMs * 2 ** unanswered, this.profile.keepAliveMs);
  }

  /** Draws at random how often one frame is lost, and returns the delay that its retransmissions add. */
  retransmissionMs(from: number, to: number): number {
    if (this.loss <= 0 || !this.lost()) return 0;
    let delayMs = this.ptoMs(from, to);
    for (let losses = 1; losses < MAX_LOSSES && this.lost(); losses++) delayMs += this.ptoMs(from, to, losses);
    return delayMs;
  }

  get faulty(): boolean {
    return this.#now.side !== undefined || this.#now.cuts.size > 0;
  }

  /**
   * Whether any path may have been cut or delayed since `sinceMs`. Faults older than `historyMs` are not considered.
   */
  wasFaultySince(sinceMs: number): boolean {
    return this.faulty || this.#clogs.size > 0 || this.#past.some(({ untilMs }) => untilMs > sinceMs);
  }

  blocked(from: number, to: number): boolean {
    return isBroken(from, to, this.#now);
  }

  /**
   * True if at every moment since `sinceMs` the two hosts could exchange packets, directly or through one of `others`.
   * If a fault held back a path's packets at any time since `sinceMs`, that path is treated as broken for the whole
   * period.
   */
  wasReachableSince(a: number, b: number, others: () => readonly number[], sinceMs: number): boolean {
    const clogged = (from: number, to: number) => (this.#clogs.get(from * PAIR_FACTOR + to) ?? 0) >= sinceMs;
    const past = this.#past.filter(({ untilMs }) => untilMs > sinceMs).map(({ faults }) => faults);
    return [...past, this.#now].every((faults) => {
      const { side, sideCut } = faults;
      // If the hosts are on different sides of a complete partition, no third host can reach both.
      if (side !== undefined && sideCut === ALL_CUT && side(a) !== side(b)) return false;
      const way = (from: number, to: number) => !clogged(from, to) && !isBroken(from, to, faults);
      const open = (one: number, other: number) => way(one, other) && way(other, one);
      return open(a, b) || others().some((middle) => open(a, middle) && open(middle, b));
    });
  }

  /** Returns the time until which a fault holds back the frames on this path, or 0 if the path has no such fault. */
  cloggedUntilMs(from: number, to: number): number {
    if (this.#clogs.size === 0) return 0;
    const key = from * PAIR_FACTOR + to;
    const untilMs = this.#clogs.get(key) ?? 0;
    if (untilMs !== 0 && untilMs + this.historyMs <= this.#world.nowMs) this.#clogs.delete(key);
    return untilMs;
  }

  /**
   * Partitions the network. `side` assigns each host to a side, and `sideCut(a, b)` says whether packets from side a to
   * side b are lost. By default, all packets between different sides are lost.
   */
  partition(side: (host: number) => number, sideCut = ALL_CUT): void {
    this.#change({ side, sideCut, cuts: this.#now.cuts });
  }

  /** Ends the partition. Cuts and delays of single paths remain. */
  endPartition(): void {
    this.#change({ ...INTACT, cuts: this.#now.cuts });
  }

  cut(from: number, to: number): void {
    this.#change({ ...this.#now, cuts: new Set([...this.#now.cuts, from * PAIR_FACTOR + to]) });
  }

  mend(from: number, to: number): void {
    const cuts = new Set(this.#now.cuts);
    if (cuts.delete(from * PAIR_FACTOR + to)) this.#change({ ...this.#now, cuts });
  }

  clog(from: number, to: number, forMs: number): void {
    this.#clogs.set(from * PAIR_FACTOR + to, this.#world.nowMs + forMs);
  }

  /**
   * Cuts the paths between the hosts `a` and `b` in both directions for `downMs`, restores them for `upMs`, and repeats
   * this until `untilMs`.
   */
  flap(a: number, b: number, upMs: number, downMs: number, untilMs: number, heals = this.#heals): void {
    if (this.#world.nowMs >= untilMs || heals !== this.#heals) return;
    this.cut(a, b);
    this.cut(b, a);
    this.#world.after(downMs, () => {
      this.mend(a, b);
      this.mend(b, a);
      this.#world.after(upMs, () => this.flap(a, b, upMs, downMs, untilMs, heals));
    });
  }

  /**
   * Clears all faults: the partition, and all cut, delayed and flapping paths. Loss, duplication and jitter return to
   * the profile's values.
   */
  healAll(): void {
    this.#heals++;
    for (const key of this.#clogs.keys()) this.#clogs.set(key, this.#world.nowMs);
    this.loss = this.profile.loss;
    this.duplication = this.profile.duplication;
    this.jitterMs = this.profile.jitterMs;
    this.#change(INTACT);
  }

  #change(faults: Broken): void {
    const { nowMs } = this.#world;
    this.#past = this.#past.filter(({ untilMs }) => untilMs > nowMs - this.historyMs);
    if (this.historyMs > 0) this.#past.push({ faults: this.#now, untilMs: nowMs });
    this.#now = faults;
    this.#onChange();
  }
}

function isBroken(from: number, to: number, { side, sideCut, cuts }: Broken): boolean {
  if (side !== undefined) {
    const a = side(from);
    const b = side(to);
    if (a !== b && sideCut(a, b)) return true;
  }
  return cuts.size > 0 && cuts.has(from * PAIR_FACTOR + to);
}
