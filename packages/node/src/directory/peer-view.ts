/**
 * Filters what a peer may learn from this node, because the node can be in meshes that the peer may not use. An answer
 * mentions only the meshes that the asking peer may use, and only nodes of these meshes. All code that answers peers
 * must use this filter.
 */

import { withoutDetails } from "@meshwork/base";
import { type Hello, parseTopicKey } from "@meshwork/protocol";
import type { Transport } from "@meshwork/transport";
import type { NodeStats } from "../api/types.js";
import type { Swarm } from "../config/meshes.js";
import type { Directories } from "./directories.js";

interface Authorities {
  of(mesh: string): object | undefined;
  isOperator(mesh: string, peerId: string, hello: Hello | undefined): boolean;
}

export class PeerViews {
  readonly #swarms: readonly Swarm[];
  readonly #transport: Transport;
  readonly #directories: Directories;
  readonly #authorities: Authorities;

  /** `topics` has the gossip swarm of each mesh that this node has joined or observes. */
  constructor(swarms: readonly Swarm[], transport: Transport, directories: Directories, authorities: Authorities) {
    this.#authorities = authorities;
    this.#swarms = swarms;
    this.#transport = transport;
    this.#directories = directories;
  }

  /** Returns what the peer may see now. Do not cache the result, because a mesh's rules can change. */
  of(peerId: string) {
    const [swarms, transport, directories] = [this.#swarms, this.#transport, this.#directories];
    const visible = swarms.filter(({ topic }) => transport.mayUse(peerId, topic));
    return {
      /** True if the peer may use all meshes of this node, so that nothing must be hidden from it. */
      isWhole: visible.length === swarms.length,
      hasMesh: (name: string) => visible.some(({ mesh }) => mesh === name),
      /**
       * Whether the asking peer may see the node `id`. It may see itself, and the members and observers of the meshes
       * that it may use.
       */
      hasNode: (id: string) => {
        if (id === peerId) return true;
        // Directories do not list observers. So also check the meshes that the node `id` named in its hello message
        // when it connected.
        const connectedIn = transport.peer(id)?.hello?.topics ?? [];
        return visible.some(
          ({ mesh, topic }) => directories.of(mesh)?.get(id) !== undefined || connectedIn.includes(topic),
        );
      },
    };
  }

  /**
   * Returns this node's stats without the meshes and nodes that the peer may not see. Totals over all meshes are kept,
   * because they identify no node.
   */
  visible(peerId: string, all: NodeStats): NodeStats {
    const { isWhole, hasMesh, hasNode } = this.of(peerId);
    const { problems } = all;
    const hidesDetails = problems?.open.length && !(isWhole && this.#isTrusted(peerId));
    const stats = hidesDetails ? { ...all, problems: withoutDetails(problems) } : all;
    if (isWhole) return stats;
    const { activeViews, relayedLinks, topics, streams } = stats;
    return {
      ...stats,
      activeViews: only(activeViews, hasMesh),
      ...(relayedLinks && { relayedLinks: only(relayedLinks, hasNode) }),
      ...(topics && { topics: only(topics, (key) => hasMesh(parseTopicKey(key).mesh)) }),
      ...(streams && { streams: only(streams, (_, { peer }) => hasNode(peer)) }),
    };
  }

  /** Whether the peer is an operator of each mesh of this node that has an authority. The other meshes have no rules. */
  #isTrusted(peerId: string): boolean {
    const hello = this.#transport.peer(peerId)?.hello;
    return this.#swarms.every(
      ({ mesh }) => this.#authorities.of(mesh) === undefined || this.#authorities.isOperator(mesh, peerId, hello),
    );
  }
}

function only<T>(entries: Readonly<Record<string, T>>, isVisible: (key: string, value: T) => boolean) {
  return Object.fromEntries(Object.entries(entries).filter(([key, value]) => isVisible(key, value)));
}
