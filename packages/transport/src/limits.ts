/** Every configurable limit of the transport, with its unit and reason. Tests and unusual deployments override some of them. */
export const DEFAULT_LIMITS = {
  /** The normal timeout of a dial. It grows when peers answer slowly. (The QUIC library itself gives up after 30 s.) */
  dialTimeoutMs: 5_000,
  /** The timeout of a dial grows up to this value while peers answer slowly (see `DialTimeout`). */
  dialTimeoutMaxMs: 20_000,
  /**
   * The timeout for the handshake, in which each end of a connection sends a hello message. It is generous, because
   * each end needs several turns of its event loop, and may be busy.
   */
  helloTimeoutMs: 15_000,
  helloMaxBytes: 4_096,
  /**
   * The maximum number of accepted connections that have not yet sent their hello, the handshake message. At the limit,
   * `PendingHellos` makes room by closing the oldest such connection from a peer that this node does not know.
   */
  maxPendingHellos: 256,
  /** The maximum number of nodes that may redeem a ticket at the same time, and how long each of them may take. */
  maxGuests: 64,
  guestMs: 10_000,
  /**
   * If two nodes connect to each other within this time, the two connections count as simultaneous. Both nodes then
   * keep the connection that was dialled by the node with the smaller id.
   */
  simultaneousMs: 2_000,
  /**
   * When another connection to the same peer replaces a connection, the replaced connection gets this much time to
   * finish its streams.
   */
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
  /**
   * A connection that has an open stream is closed after this time without frames, instead of after `idleMs`. Streams
   * for gossip and liveness probes do not count as open streams here.
   */
  idleWithStreamsMs: 300_000,
  /** A connection is closed if one write makes no progress for this time. */
  stallMs: 5_000,
  /** The maximum number of unsent bytes in one stream's send queue. */
  streamQueueBytes: 1 << 20,
  /** Largest frame on streams other than gossip. */
  maxFrameBytes: 4 << 20,
  /**
   * The maximum size of a gossip frame. It equals iroh-gossip's DEFAULT_MAX_MESSAGE_SIZE, and the two ends of a
   * connection do not negotiate it.
   */
  maxGossipFrameBytes: 4_096,
  /** The maximum number of bytes of partly received frames that are buffered for one peer, over all its streams. */
  peerBufferBytes: 16 << 20,
  /** The maximum number of bytes of partly received frames that are buffered for all peers together. */
  totalBufferBytes: 64 << 20,
  /** A long frame must arrive completely within this time if other long frames are waiting for its buffer space. */
  longFrameMs: 60_000,
  /** The maximum number of gossip frames, and of their bytes, that are queued for a peer while it is being dialled. */
  dialQueueFrames: 256,
  dialQueueBytes: 256 << 10,
  /** The maximum number of open gossip streams per connection, in each direction. */
  maxGossipTopics: 256,
  /**
   * The number of probe streams that a peer may have open on one connection. Nodes use these streams to check whether a
   * member is alive. An honest node stays within half of this limit, even when its probe streams to all peers are added
   * up.
   */
  maxProbeStreams: 128,
  /**
   * The maximum number of frames per probe stream and direction. The protocol uses only one frame today; the higher
   * limit leaves room for future extensions.
   */
  maxProbeFrames: 16,
  /**
   * A probe stream, which checks whether a member is alive, is ended after this time. The value is twice the 4.5 s that
   * an answer may take, plus time to open the stream.
   */
  probeStreamMs: 10_000,
  /** A stream's first frame (or first bytes) must arrive within this time. */
  headerTimeoutMs: 5_000,
  /** How long opening a stream may wait if the peer allows no further open streams. */
  openTimeoutMs: 5_000,
  /** A connection is closed if its peer violates the protocol more often than this. */
  maxViolationsPerConnection: 100,
  /**
   * This node remembers which peers speak only iroh's gossip protocol (`/iroh-gossip/1`), and not meshwork's protocol.
   * It remembers each such peer for `foreignMemoryMs`, and at most `maxForeign` peers.
   */
  foreignMemoryMs: 600_000,
  maxForeign: 1_024,
  maxKnownPeers: 32_768,
  maxAddressesPerPeer: 8,
  maxPendingProbes: 1_024,
  closeMs: 4_000,
};

export type TransportLimits = Readonly<typeof DEFAULT_LIMITS>;
