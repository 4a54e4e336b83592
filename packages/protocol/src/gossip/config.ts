/**
 * The settings of one gossip swarm. Defaults come from iroh-gossip 0.101.0 unless a comment says otherwise. The authors
 * of iroh-gossip say that they guessed the timeouts and intervals. Nodes do not exchange these settings, so each node
 * may use its own values.
 */
import { BROADCAST_MAX_BYTES } from "../wire/gossip-codec.js";

/**
 * A timer that fires up to this much early still counts as due. Real timers can fire a millisecond or two before the
 * clock shows their deadline.
 */
export const TIMER_SLACK_MS = 50;

export const DEFAULT_GOSSIP_CONFIG = {
  /** The settings of HyParView. */
  activeViewCapacity: 5,
  passiveViewCapacity: 30,
  /**
   * A ForwardJoin message announces a joining node, and is passed from neighbour to neighbour for
   * `activeRandomWalkLength` hops (ARWL in the HyParView paper). The node that receives it with
   * `passiveRandomWalkLength` hops left (PRWL) adds the joining node to its passive view, the list of candidate
   * neighbours.
   */
  activeRandomWalkLength: 6,
  passiveRandomWalkLength: 3,
  shuffleRandomWalkLength: 6,
  shuffleActiveCount: 3,
  shufflePassiveCount: 4,
  /**
   * The time between two shuffles, in which nodes exchange samples of their peers. iroh-gossip shuffles every minute.
   * Shuffles are rarer here, because each one opens a connection, and a node can also find neighbours in its directory.
   */
  shuffleIntervalMs: 300_000,
  neighborRequestTimeoutMs: 500,

  /**
   * In Plumtree, the broadcast protocol, some neighbours send the full message, and others only announce its id. If an
   * announced message has not arrived after `graftFirstTimeoutMs`, the node requests (grafts) it from a neighbour that
   * announced it. After at least `graftNextTimeoutMs` without an answer, it asks the next such neighbour.
   */
  graftFirstTimeoutMs: 80,
  graftNextTimeoutMs: 40,
  /** How long announcements of messages (IHaves) are collected before they are sent in one frame. */
  ihaveDispatchDelayMs: 5,
  optimizationThresholdRounds: 7,
  messageCacheRetentionMs: 30_000,
  messageIdRetentionMs: 90_000,
  cacheEvictIntervalMs: 1_000,
  broadcastMaxBytes: BROADCAST_MAX_BYTES,

  /**
   * A node repeats its Join request while it has no neighbours in the swarm. These are the delays before the 2nd, 3rd
   * and 4th request. iroh-gossip does not retry Joins.
   */
  joinRetryDelaysMs: [1_000, 2_000, 4_000],
  /** The delay before the 5th Join request and each later one. */
  joinRetrySteadyMs: 30_000,
  /** Each delay between attempts to join a swarm is multiplied by a random factor in [1 - jitter, 1 + jitter]. */
  joinRetryJitter: 0.2,
  /**
   * Each time a node retries joining a swarm, it sends its Join request to this many peers. Each of them forwards the
   * request to its whole active view.
   */
  joinRetryFanout: 3,

  /**
   * The following settings limit the sizes of gossip's maps, sets and queues; iroh-gossip has no such limits. Where
   * each collection is declared, a comment says which entry is dropped at the limit.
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
