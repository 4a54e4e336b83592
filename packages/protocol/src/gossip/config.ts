/**
 * Settings of one topic's gossip. Defaults come from iroh-gossip 0.101.0 unless a comment says otherwise; its authors
 * call the timeouts and intervals guesses. Nodes do not exchange these values, so each node may use its own.
 */
import { BROADCAST_MAX_BYTES } from "../wire/gossip-codec.js";

/** Accepts timers that fire up to this much early, because the driver's clock and its timers differ by a millisecond or two. */
export const TIMER_SLACK_MS = 50;

export const DEFAULT_GOSSIP_CONFIG = {
  /** The settings of HyParView. */
  activeViewCapacity: 5,
  passiveViewCapacity: 30,
  /**
   * The number of hops of a ForwardJoin (HyParView's ARWL), and the remaining hops at which a node adds the joiner to
   * its passive view (PRWL).
   */
  activeRandomWalkLength: 6,
  passiveRandomWalkLength: 3,
  shuffleRandomWalkLength: 6,
  shuffleActiveCount: 3,
  shufflePassiveCount: 4,
  /**
   * This differs from iroh-gossip, which shuffles every minute. Shuffles are rarer here, because each one opens a
   * connection, and a node can also find neighbours in its directory.
   */
  shuffleIntervalMs: 300_000,
  neighborRequestTimeoutMs: 500,

  /**
   * Plumtree's timeouts for a message that was announced but has not arrived: the first timeout, and each later one.
   */
  graftFirstTimeoutMs: 80,
  graftNextTimeoutMs: 40,
  /** How long IHaves are collected before they are sent in one frame. */
  ihaveDispatchDelayMs: 5,
  optimizationThresholdRounds: 7,
  messageCacheRetentionMs: 30_000,
  messageIdRetentionMs: 90_000,
  cacheEvictIntervalMs: 1_000,
  broadcastMaxBytes: BROADCAST_MAX_BYTES,

  /**
   * The delays before the 2nd, 3rd and 4th Join while the topic has no neighbours. iroh-gossip does not retry Joins.
   */
  joinRetryDelaysMs: [1_000, 2_000, 4_000],
  /** The delay before every further Join. */
  joinRetrySteadyMs: 30_000,
  /** Each delay is multiplied by a random factor in [1 - jitter, 1 + jitter]. */
  joinRetryJitter: 0.2,
  /** The number of peers to which each retry sends a Join. Each peer forwards the Join to its whole active view. */
  joinRetryFanout: 3,

  /**
   * The limits of the collections, which iroh-gossip does not have. The class that holds a collection says what it
   * drops at the limit.
   */
  contactsCapacity: 64,
  pendingNeighborsCapacity: 4_096,
  keepMarksCapacity: 128,
  receivedIdsCapacity: 20_000,
  messageCacheCapacity: 8_192,
  messageCacheMaxBytes: 4 * 1024 * 1024,
  missingCapacity: 10_000,
  announcersPerMessageCapacity: 16,
  lazyQueuePerPeerCapacity: 1_000,
};

export type GossipConfig = Readonly<typeof DEFAULT_GOSSIP_CONFIG>;

/** Returns the defaults with `overrides` applied. Throws RangeError for unusable values. */
export function gossipConfig(overrides: Partial<GossipConfig> = {}): GossipConfig {
  const config = { ...DEFAULT_GOSSIP_CONFIG, ...overrides };
  if (config.activeViewCapacity < 1 || config.passiveViewCapacity < 1) throw new RangeError("views hold at least one");
  if (config.broadcastMaxBytes > BROADCAST_MAX_BYTES) {
    throw new RangeError(`broadcastMaxBytes is at most ${BROADCAST_MAX_BYTES}`);
  }
  return config;
}
