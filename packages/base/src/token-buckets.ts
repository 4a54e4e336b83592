import { setNewest } from "./drop-oldest.js";

/**
 * Limits how often each peer may do something, with one token bucket per peer.
 *
 * A bucket is kept until it has refilled, so that a peer cannot get a new burst by reconnecting. If there are more than
 * `maxPeers` buckets, the least recently used bucket is removed.
 *
 * Each class that needs a rate limit owns its own instance.
 */
interface Bucket {
  tokens: number;
  atMs: number;
}

export class TokenBuckets {
  readonly #burst: number;
  readonly #perSecond: number;
  readonly #maxPeers: number;
  /** The bucket of each peer, the least recently used first. */
  readonly #buckets = new Map<string, Bucket>();

  constructor(burst: number, perSecond: number, maxPeers = 256) {
    this.#burst = burst;
    this.#perSecond = perSecond;
    this.#maxPeers = maxPeers;
  }

  get size(): number {
    return this.#buckets.size;
  }

  /** Takes a token of this peer. Returns false if it has none left. */
  take(peer: string, nowMs: number): boolean {
    const bucket = this.#buckets.get(peer) ?? { tokens: this.#burst, atMs: nowMs };
    bucket.tokens = this.#tokensAt(bucket, nowMs);
    bucket.atMs = nowMs;
    setNewest(this.#buckets, peer, bucket, this.#maxPeers);
    if (bucket.tokens < 1) return false;
    bucket.tokens -= 1;
    return true;
  }

  /** Removes full buckets, because a missing bucket counts as full. */
  sweep(nowMs: number): void {
    for (const [peer, bucket] of this.#buckets) {
      if (this.#tokensAt(bucket, nowMs) >= this.#burst) this.#buckets.delete(peer);
    }
  }

  #tokensAt({ tokens, atMs }: Bucket, nowMs: number): number {
    return Math.min(this.#burst, tokens + (Math.max(0, nowMs - atMs) / 1_000) * this.#perSecond);
  }
}
