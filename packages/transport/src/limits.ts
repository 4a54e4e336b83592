/** Every configurable limit of the transport, with its unit and reason. Tests and unusual deployments override some of them. */
export const DEFAULT_LIMITS = {
  /** Timeout of a dial while peers answer quickly. (The binding's own limit is 30 s.) */
  dialTimeoutMs: 5_000,
  /** The timeout grows up to this value while peers answer slowly (`DialTimeout`). */
  dialTimeoutMaxMs: 20_000,
  /** The timeout for the exchange of both hellos. Each end needs several turns of its event loop, and may be busy. */
  helloTimeoutMs: 15_000,
  helloMaxBytes: 4_096,
  /**
   * The maximum number of accepted connections whose hello is in progress. At the limit, an unknown peer's connection
   * is closed (`PendingHellos`).
   */
  maxPendingHellos: 256,
  /** The maximum number of nodes that may redeem a ticket at the same time, and how long each of them may take. */
  maxGuests: 64,
  guestMs: 10_000,
  /** Two connections dialled from opposite ends within this time count as one simultaneous dial. */
  simultaneousMs: 2_000,
  /** How long a connection that was replaced may finish its streams. */
  drainMs: 2_000,
  maxConnectionsPerPeer: 4,
  maxConnections: 1_024,
  /**
   * The maximum number of connections from leaves. They are not included in `maxConnections`, so leaves cannot lock
   * other members out.
   */
  maxLeafConnections: 4_096,
  /** A connection is closed after this time without frames, unless `Transport.hold` keeps it open. */
  idleMs: 30_000,
  /** Like `idleMs`, for a connection with an open stream other than gossip and probes. */
  idleWithStreamsMs: 300_000,
  /** A connection is closed if one write makes no progress for this time. */
  stallMs: 5_000,
  /** Bytes that may wait in one stream's queue. */
  streamQueueBytes: 1 << 20,
  /** Largest frame on streams other than gossip. */
  maxFrameBytes: 4 << 20,
  /** iroh-gossip's DEFAULT_MAX_MESSAGE_SIZE. The two ends do not negotiate it. */
  maxGossipFrameBytes: 4_096,
  /** Bytes of unfinished frames that we buffer for one peer, over all its streams. */
  peerBufferBytes: 16 << 20,
  /** Like `peerBufferBytes`, for all peers together. */
  totalBufferBytes: 64 << 20,
  /** A long frame must arrive completely within this time if other long frames are waiting for its buffer space. */
  longFrameMs: 60_000,
  /** Gossip frames and bytes that may wait for one dial. */
  dialQueueFrames: 256,
  dialQueueBytes: 256 << 10,
  /** The maximum number of open gossip streams per connection, in each direction. */
  maxGossipTopics: 256,
  /**
   * The number of probe streams that a peer may have open on one connection. An honest node opens at most half as many
   * to all its peers together.
   */
  maxProbeStreams: 128,
  /**
   * The maximum number of frames per probe stream and direction. The protocol uses only one frame today; the higher
   * limit leaves room for future extensions.
   */
  maxProbeFrames: 16,
  /**
   * A probe stream is ended after this time. The value is twice the 4.5 s that an answer may take, plus time to open
   * the stream.
   */
  probeStreamMs: 10_000,
  /** A stream's first frame (or first bytes) must arrive within this time. */
  headerTimeoutMs: 5_000,
  /** How long to wait when the peer's stream limit is used up. */
  openTimeoutMs: 5_000,
  /** A connection with more violations than this is closed. */
  maxViolationsPerConnection: 100,
  /** How long, and for how many ids, we remember that a peer speaks only `/iroh-gossip/1`. */
  foreignMemoryMs: 600_000,
  maxForeign: 1_024,
  maxKnownPeers: 32_768,
  maxAddressesPerPeer: 8,
  maxPendingProbes: 1_024,
  closeMs: 2_000,
};

export type TransportLimits = Readonly<typeof DEFAULT_LIMITS>;
