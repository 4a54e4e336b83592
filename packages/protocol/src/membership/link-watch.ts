/**
 * Watches the connections to gossip neighbours. It checks that each neighbour is alive, and that both nodes consider
 * each other neighbours.
 *
 * 1. The node checks each connection once a second. It reports a neighbour that has shown no sign of life since the
 *    last check.
 * 2. Of two neighbours, the node with the smaller id pings the other. The neighbour relation is one-sided if these
 *    pings are missing for 9 s, or come from a peer that is not a neighbour. Gossip is then asked to repair the
 *    relation. If it is still one-sided 9 s later, the node drops the peer.
 * 3. A neighbour that gossip drops may have died just before. So the node keeps watching that peer until it hears from
 *    the peer once more.
 *
 * `Membership` owns the instance, which watches at most 64 peers. These are the node's neighbours, and the peers that
 * consider this node their neighbour.
 */
import { LOOK_MS, ONE_SIDED_AFTER_MS, PING_EVERY_MS, STALL_MS } from "../detection-times.js";
import type { MembershipOutput } from "./membership-events.js";

const MAX_LINKS = 64;

interface Link {
  isNeighbor: boolean;
  /** True if the peer has stopped being a neighbour, and nothing has been heard from it since. */
  isLeaving: boolean;
  heardMs: number;
  /**
   * When a neighbour ping was last sent to this peer or received from it. Such a ping shows that its sender still
   * treats the receiver as a neighbour. In each pair of neighbours, only one node sends these pings.
   */
  pingedMs: number;
  /**
   * The time since which the neighbour relation may be one-sided. It is one-sided if only one of the two nodes treats
   * the other as a neighbour.
   */
  oneSidedSinceMs: number;
  isRepaired: boolean;
}

export class LinkWatch {
  readonly #self: string;
  readonly #lastHeardMs: (peer: string) => number | undefined;
  readonly #links = new Map<string, Link>();
  nextAtMs = Number.POSITIVE_INFINITY;

  constructor(self: string, lastHeardMs: (peer: string) => number | undefined) {
    this.#self = self;
    this.#lastHeardMs = lastHeardMs;
  }

  get size(): number {
    return this.#links.size;
  }

  neighborUp(peer: string, nowMs: number): void {
    const link = this.#links.get(peer) ?? this.#add(peer, nowMs);
    link.isNeighbor = true;
    link.isLeaving = false;
    link.heardMs = nowMs;
    this.#agree(link, nowMs);
  }

  neighborDown(peer: string, nowMs: number): void {
    const link = this.#links.get(peer);
    if (link === undefined) return;
    Object.assign(link, { isNeighbor: false, isLeaving: true, heardMs: nowMs, pingedMs: nowMs });
    this.#agree(link, nowMs);
  }

  /** Stops watching a member that is gone. */
  forget(peer: string): void {
    this.#links.delete(peer);
  }

  /** Records a ping by which the peer shows that it considers this node its neighbour. */
  pinged(peer: string, nowMs: number): void {
    if (this.#links.size >= MAX_LINKS && !this.#links.has(peer)) return;
    const link = this.#links.get(peer) ?? this.#add(peer, nowMs);
    link.pingedMs = nowMs;
    if (link.isNeighbor) this.#agree(link, nowMs);
  }

  /**
   * Checks the connections to all neighbours if a check is due. Returns the neighbours that have shown no sign of life
   * since the last check.
   */
  look(outputs: MembershipOutput[], nowMs: number): string[] {
    if (nowMs < this.nextAtMs) return [];
    // A node cannot read pings while its process stalls. After a stall, restart the wait for each neighbour's ping.
    // Otherwise the node would conclude from the missing pings that its neighbours have dropped it.
    if (nowMs - this.nextAtMs > STALL_MS) for (const link of this.#links.values()) this.#agree(link, nowMs);
    this.nextAtMs = nowMs + LOOK_MS;
    const silent: string[] = [];
    for (const [peer, link] of this.#links) {
      const isPinging = this.#self < peer;
      const isWatched = link.isNeighbor || link.isLeaving;
      const isSilent = isWatched && !this.#isHeard(peer, link);
      if (isSilent) silent.push(peer);
      if (link.isNeighbor && isPinging) this.#ping(peer, link, outputs, nowMs);
      else this.#repair(peer, link, outputs, nowMs);
      if (link.isNeighbor) continue;
      const hasAnswered = link.isLeaving && !isSilent;
      if (hasAnswered || nowMs - link.pingedMs > ONE_SIDED_AFTER_MS) this.#links.delete(peer);
    }
    if (this.#links.size === 0) this.nextAtMs = Number.POSITIVE_INFINITY;
    return silent;
  }

  #isHeard(peer: string, link: Link): boolean {
    const heardMs = this.#lastHeardMs(peer) ?? Number.NEGATIVE_INFINITY;
    if (heardMs <= link.heardMs) return false;
    link.heardMs = heardMs;
    return true;
  }

  #ping(peer: string, link: Link, outputs: MembershipOutput[], nowMs: number): void {
    if (nowMs - link.pingedMs < PING_EVERY_MS - LOOK_MS / 2) return;
    link.pingedMs = nowMs;
    outputs.push({ kind: "ping", peer, dial: false, asNeighbor: true });
  }

  #repair(peer: string, link: Link, outputs: MembershipOutput[], nowMs: number): void {
    const oneSidedMs = nowMs - link.oneSidedSinceMs;
    if (oneSidedMs >= 2 * ONE_SIDED_AFTER_MS) {
      this.#links.delete(peer);
      outputs.push({ kind: "drop", peer, cut: false });
    } else if (oneSidedMs >= ONE_SIDED_AFTER_MS && !link.isRepaired) {
      link.isRepaired = true;
      outputs.push({ kind: "repair", peer });
    }
  }

  #agree(link: Link, nowMs: number): void {
    link.oneSidedSinceMs = nowMs;
    link.isRepaired = false;
  }

  /**
   * Starts watching a peer. If `MAX_LINKS` peers are watched already, the new peer replaces one that is not a
   * neighbour. Neighbours are never replaced. The map still stays small, because gossip limits the number of
   * neighbours.
   */
  #add(peer: string, nowMs: number): Link {
    if (this.#links.size >= MAX_LINKS) {
      const [stranger] = [...this.#links].find(([, link]) => !link.isNeighbor) ?? [];
      if (stranger !== undefined) this.#links.delete(stranger);
    }
    const link: Link = {
      isNeighbor: false,
      isLeaving: false,
      heardMs: nowMs,
      pingedMs: nowMs,
      oneSidedSinceMs: nowMs,
      isRepaired: false,
    };
    this.#links.set(peer, link);
    if (!Number.isFinite(this.nextAtMs)) this.nextAtMs = nowMs + LOOK_MS;
    return link;
  }
}
