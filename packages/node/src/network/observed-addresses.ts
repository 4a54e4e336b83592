/**
 * Learns the public addresses of a node behind a NAT router. Only peers can see these addresses, so the node asks the
 * peers to which it has a direct path.
 *
 * 1. An address is accepted once a seed or two other peers have reported it. A single lying peer could otherwise make
 * the node publish somebody else's address.
 * 2. When the node's own addresses change, it forgets all reports and asks again.
 *
 * `NodeNetwork` owns this object, which holds at most `MAX_PEERS` reports and `MAX_OBSERVED` addresses. Each peer is
 * asked at most once every `ASK_AGAIN_MS`.
 */
import { isSocketAddress } from "@meshwork/base";

const MAX_OBSERVED = 4;
const MAX_PEERS = 8;
const ASK_AGAIN_MS = 60_000;

export interface ObservedAddressesOptions {
  /**
   * Asks a peer at which address it sees this node. Resolves with an empty string if there is no direct path. Rejects
   * if the peer cannot be asked yet.
   */
  readonly ask: (peerId: string) => Promise<string>;
  /**
   * Returns the peers to which this node has a direct connection. `isSeed` says whether the peer is one of this node's
   * seeds.
   */
  readonly peers: () => readonly { readonly id: string; readonly isSeed: boolean }[];
  /** Returns those of this node's own addresses that it knows without asking a peer. */
  readonly own: () => readonly string[];
  readonly onChanged: () => void;
}

interface Report {
  readonly address: string | undefined;
  readonly isSeed: boolean;
  readonly atMs: number;
}

export class ObservedAddresses {
  readonly #options: ObservedAddressesOptions;
  readonly #reports = new Map<string, Report>();
  readonly #asking = new Set<string>();
  /** Increases on each reset, so that answers to earlier queries are discarded. */
  #round = 0;
  #confirmed: readonly string[] = [];

  constructor(options: ObservedAddressesOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#reports.size;
  }

  /** Returns this node's addresses that a seed or two other peers have reported, newest first. */
  list(): readonly string[] {
    return this.#confirmed;
  }

  /**
   * Asks peers at which address they see this node. Skips each peer that has answered within the last `ASK_AGAIN_MS`.
   */
  look(): void {
    const connected = this.#options.peers();
    const ids = new Set(connected.map(({ id }) => id));
    for (const id of this.#reports.keys()) if (!ids.has(id)) this.#reports.delete(id);
    const bySeed = [...connected].sort((a, b) => Number(b.isSeed) - Number(a.isSeed));
    for (const { id, isSeed } of bySeed.slice(0, MAX_PEERS)) {
      const report = this.#reports.get(id);
      const isRecent = report !== undefined && performance.now() - report.atMs < ASK_AGAIN_MS;
      if (!isRecent && !this.#asking.has(id)) void this.#ask(id, isSeed);
    }
  }

  /**
   * Discards what peers have reported about this node's public address, and asks the peers again. Call this when the
   * node's own addresses have changed.
   */
  reset(): void {
    this.#round++;
    this.#asking.clear();
    this.#reports.clear();
    this.look();
  }

  async #ask(id: string, isSeed: boolean): Promise<void> {
    const round = this.#round;
    this.#asking.add(id);
    let answer: string;
    try {
      answer = await this.#options.ask(id);
    } catch {
      if (round === this.#round) this.#asking.delete(id);
      return;
    }
    if (round !== this.#round) return;
    this.#asking.delete(id);
    const address = isSocketAddress(answer) ? answer : undefined;
    this.#reports.set(id, { address, isSeed, atMs: performance.now() });
    this.#judge();
  }

  #judge(): void {
    const own = this.#options.own();
    const votes = new Map<string, number>();
    for (const { address, isSeed } of this.#reports.values()) {
      if (address === undefined || own.includes(address)) continue;
      votes.set(address, (votes.get(address) ?? 0) + (isSeed ? 2 : 1));
    }
    const confirmed = [...votes].filter(([, count]) => count >= 2).map(([address]) => address);
    const next = confirmed.reverse().slice(0, MAX_OBSERVED);
    if (next.join() === this.#confirmed.join()) return;
    this.#confirmed = next;
    this.#options.onChanged();
  }
}
