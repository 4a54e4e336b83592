/**
 * Stores the contact information (opaque PeerData) that peers have sent about themselves, so that the gossip messages
 * ForwardJoin and Shuffle can pass it on.
 *
 * `HyParView` owns the store. An entry is kept while its peer is a neighbour (active view), is a candidate for a
 * neighbour (passive view), or has a pending request. If the store exceeds `capacity`, the oldest entry is removed.
 */
import { dropOldest, sameBytes } from "@meshwork/base";
import { MAX_MESSAGE_SIZE, type PeerInfo } from "../wire/gossip-codec.js";

/** A frame must stay one byte below `MAX_MESSAGE_SIZE`, because the receiver rejects a frame of exactly that size. */
const FRAME_MAX_BYTES = MAX_MESSAGE_SIZE - 1;
/**
 * The maximum size of a peer's contact information in the gossip message ForwardJoin. The rest of the message takes up
 * to 40 bytes: two bytes for the message's kind, the peer's id, a byte that says whether contact information follows,
 * the length of that information (≤ 2 bytes) and the ttl (≤ 3 bytes).
 */
const FORWARD_JOIN_DATA_MAX_BYTES = FRAME_MAX_BYTES - 40;
/**
 * The maximum size of the list of nodes in the gossip message Shuffle. The rest of the message takes up to 39 bytes:
 * two bytes for the message's kind, the original sender's id, the number of nodes (≤ 2 bytes) and the ttl (≤ 3 bytes).
 */
const NODES_MAX_BYTES = FRAME_MAX_BYTES - 39;

export class PeerDataStore {
  readonly #data = new Map<string, Uint8Array>();
  readonly #capacity: number;

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  get size(): number {
    return this.#data.size;
  }

  /**
   * Stores a peer's contact information. Returns true if `data` is not empty and differs from what was stored for that
   * peer.
   */
  store(peer: string, data: Uint8Array): boolean {
    const known = this.#data.get(peer);
    if (known !== undefined && sameBytes(known, data)) return false;
    this.#data.set(peer, data);
    dropOldest(this.#data, this.#capacity);
    return data.length > 0;
  }

  keepOnly(isWanted: (peer: string) => boolean): void {
    for (const peer of this.#data.keys()) if (!isWanted(peer)) this.#data.delete(peer);
  }

  /**
   * Returns as many of the peers as fit into the gossip message Shuffle or ShuffleReply, each with its stored contact
   * information. If a peer's information does not fit, only the peer's id is included. Once not even an id fits, the
   * remaining peers are left out.
   */
  infos(peers: readonly string[], last?: PeerInfo): PeerInfo[] {
    const infos: PeerInfo[] = [];
    let leftBytes = NODES_MAX_BYTES - (last === undefined ? 0 : infoBytes(last));
    for (const id of peers) {
      let info: PeerInfo = { id, data: this.#data.get(id) };
      if (infoBytes(info) > leftBytes) info = { id, data: undefined };
      if (infoBytes(info) > leftBytes) break;
      leftBytes -= infoBytes(info);
      infos.push(info);
    }
    if (last !== undefined) infos.push(last);
    return infos;
  }
}

/**
 * Returns `info` in a form that fits into the gossip message ForwardJoin, by omitting the peer's contact information
 * (`data`) if it is too large. That can happen because the peer's own Join message has slightly more room than a
 * ForwardJoin.
 */
export function forwardable(info: PeerInfo): PeerInfo {
  return info.data !== undefined && info.data.length > FORWARD_JOIN_DATA_MAX_BYTES
    ? { id: info.id, data: undefined }
    : info;
}

function infoBytes(info: PeerInfo): number {
  return info.data === undefined ? 33 : 35 + info.data.length;
}
