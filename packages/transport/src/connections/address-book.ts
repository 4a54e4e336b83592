/**
 * The known addresses of peers: the newest first, at most `maxAddresses` per peer.
 *
 * `Transport` owns the address book. `forget` removes a peer, and a full book evicts the peer that was updated least
 * recently. Addresses do not expire. An outdated address costs one failed attempt, but without any address the peer
 * cannot be reached.
 */
import { isNodeId, isSocketAddress, setNewest } from "@meshwork/base";
import { isRelayUrl } from "@meshwork/protocol";

export class AddressBook {
  readonly #maxPeers: number;
  readonly #maxAddresses: number;
  readonly #addresses = new Map<string, readonly string[]>();

  constructor(maxPeers: number, maxAddresses: number) {
    this.#maxPeers = maxPeers;
    this.#maxAddresses = maxAddresses;
  }

  get size(): number {
    return this.#addresses.size;
  }

  /**
   * Adds addresses of a peer. They come from other nodes and may be invalid, so this method ignores anything that is
   * neither `ip:port` nor the URL of a relay.
   */
  learn(peerId: string, addresses: readonly string[]): void {
    if (!isNodeId(peerId)) return;
    const valid = addresses
      .slice(0, 4 * this.#maxAddresses)
      .filter((address) => isSocketAddress(address) || isRelayUrl(address));
    if (valid.length === 0) return;
    const all = [...new Set([...valid, ...this.known(peerId)])];
    const merged = all.slice(0, this.#maxAddresses);
    // Always keep one relay URL, because a peer behind a NAT may be reachable only through its relay.
    const relay = all.find(isRelayUrl);
    if (relay !== undefined && !merged.includes(relay)) merged[merged.length - 1] = relay;
    setNewest(this.#addresses, peerId, merged, this.#maxPeers);
  }

  peers(): readonly string[] {
    return [...this.#addresses.keys()];
  }

  forget(peerId: string): void {
    this.#addresses.delete(peerId);
  }

  known(peerId: string): readonly string[] {
    return this.#addresses.get(peerId) ?? [];
  }
}
