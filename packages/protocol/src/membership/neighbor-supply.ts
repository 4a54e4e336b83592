/**
 * If the node has too few neighbours, this class picks members from the directory and offers them to the gossip layer
 * as candidates. The gossip layer asks the candidates to become neighbours. It asks with low priority, so a candidate
 * never evicts one of its own neighbours to make room.
 *
 * The node has too few neighbours if it has fewer than three, not counting observers. Eight candidates are then offered
 * after 1, 2, 4, … 64 s. The offers are needed because the gossip layer may know too few peers by itself. For example,
 * if all nodes joined through one seed and that seed dies, the survivors may know no other peer.
 *
 * The class does no I/O, and `Membership` owns it.
 */
import { backOffMs } from "@meshwork/base";
import type { NeighborRole } from "../gossip/active-view.js";
import type { Directory } from "./directory.js";
import { jittered } from "./jitter.js";

const ENOUGH_MEMBERS = 3;
const FIRST_MS = 1_000;
const MAX_MS = 64_000;
const JITTER = 0.25;
const OFFERED = 8;

export interface NeighborSupplyOptions {
  readonly members: Directory;
  /**
   * The node stops looking for more neighbours once it has this many, not counting observers. A node that is itself an
   * observer sets a lower number, because its active view is small.
   */
  readonly enough?: number;
  readonly random: () => number;
  /** Returns a neighbour's role, or undefined while the neighbour is still connecting. */
  readonly roleOf: (peer: string) => NeighborRole | undefined;
}

export class NeighborSupply {
  readonly #options: NeighborSupplyOptions;
  #attempts = 0;
  nextAtMs = Number.POSITIVE_INFINITY;

  constructor(options: NeighborSupplyOptions) {
    this.#options = options;
  }

  /** Call this whenever the neighbours or the members change. */
  changed(neighbors: ReadonlySet<string>, nowMs: number): void {
    if (this.#isEnough(neighbors)) {
      this.#attempts = 0;
      this.nextAtMs = Number.POSITIVE_INFINITY;
    } else if (!Number.isFinite(this.nextAtMs)) this.#arm(nowMs);
  }

  /** Returns the members to offer to gossip as candidate neighbours, or an empty list if no offer is due. */
  due(neighbors: ReadonlySet<string>, nowMs: number): readonly string[] {
    if (nowMs < this.nextAtMs) return [];
    this.#attempts++;
    this.#arm(nowMs);
    return this.#options.members.sample(OFFERED, this.#options.random, (id) => !neighbors.has(id));
  }

  #isEnough(neighbors: ReadonlySet<string>): boolean {
    const { members, roleOf, enough = ENOUGH_MEMBERS } = this.#options;
    let count = 0;
    for (const peer of neighbors) if ((roleOf(peer) ?? "member") === "member") count++;
    return count >= Math.min(enough, members.size - 1);
  }

  #arm(nowMs: number): void {
    const delayMs = backOffMs(FIRST_MS, MAX_MS, this.#attempts);
    this.nextAtMs = nowMs + jittered(delayMs, JITTER, this.#options.random);
  }
}
