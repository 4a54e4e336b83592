/**
 * The cache of received gossip messages, which `Plumtree` owns. The ids are kept for 90 s, so that each message is
 * delivered only once. The messages themselves are kept for 30 s, so that the node can answer a peer's request for a
 * message (a Graft).
 *
 * Both maps are in insertion order, which is also the order of expiry. `evict` removes expired entries. If a map
 * exceeds its bound, the oldest entry is removed early. The node may then deliver a message twice, or a peer has to
 * request the message from another node.
 */
import { setNewest } from "@meshwork/base";
import type { TopicMessage } from "../wire/gossip-codec.js";
import type { GossipConfig } from "./config.js";

export type GossipMessage = Extract<TopicMessage, { kind: "gossip" }>;

export class MessageCache {
  readonly #receivedUntilMs = new Map<string, number>();
  readonly #messages = new Map<string, { readonly message: GossipMessage; readonly expiresAtMs: number }>();
  readonly #config: GossipConfig;
  #cachedBytes = 0;

  constructor(config: GossipConfig) {
    this.#config = config;
  }

  get receivedIds(): number {
    return this.#receivedUntilMs.size;
  }

  get cachedMessages(): number {
    return this.#messages.size;
  }

  get cachedBytes(): number {
    return this.#cachedBytes;
  }

  hasReceived(id: string): boolean {
    return this.#receivedUntilMs.has(id);
  }

  cached(id: string): GossipMessage | undefined {
    return this.#messages.get(id)?.message;
  }

  /**
   * Marks the message's id as received, and caches the message. Pass the message as this node forwards it to other
   * peers.
   */
  insert(message: GossipMessage, nowMs: number): void {
    const { receivedIdsCapacity, messageCacheCapacity, messageCacheMaxBytes } = this.#config;
    setNewest(this.#receivedUntilMs, message.id, nowMs + this.#config.messageIdRetentionMs, receivedIdsCapacity);
    this.#drop(message.id);
    this.#messages.set(message.id, { message, expiresAtMs: nowMs + this.#config.messageCacheRetentionMs });
    this.#cachedBytes += message.content.length;
    for (const oldest of this.#messages.keys()) {
      if (this.#messages.size <= messageCacheCapacity && this.#cachedBytes <= messageCacheMaxBytes) break;
      this.#drop(oldest);
    }
  }

  /** Removes expired entries. Stops at the first one that has not expired. */
  evict(nowMs: number): void {
    for (const [id, untilMs] of this.#receivedUntilMs) {
      if (untilMs > nowMs) break;
      this.#receivedUntilMs.delete(id);
    }
    for (const [id, entry] of this.#messages) {
      if (entry.expiresAtMs > nowMs) break;
      this.#drop(id);
    }
  }

  /** When the next entry expires. Undefined if the cache is empty. */
  nextExpiryMs(): number | undefined {
    for (const { expiresAtMs } of this.#messages.values()) return expiresAtMs;
    for (const untilMs of this.#receivedUntilMs.values()) return untilMs;
    return undefined;
  }

  #drop(id: string): void {
    const entry = this.#messages.get(id);
    if (entry === undefined) return;
    this.#messages.delete(id);
    this.#cachedBytes -= entry.message.content.length;
  }
}
