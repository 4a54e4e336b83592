export const DEFAULT_RELAY_LIMITS = {
  maxMembers: 4_096,
  /**
   * The maximum number of connections with the same id. More than one is allowed, because a client that changes
   * networks leaves its old connection open until that connection times out.
   */
  maxPerId: 4,
  /**
   * The maximum number of connections that have not proven an id yet. At the limit, the relay finds the address with
   * the most unproven connections, and closes the oldest of these connections.
   */
  maxUnproven: 256,
  /**
   * The maximum number of non-members that may use the relay at once. An example is a node that is redeeming a ticket.
   */
  maxStrangers: 64,
  /** The rate limit and the burst size for a client that is not a member. */
  strangerBytesPerSecond: 64 << 10,
  strangerBurstBytes: 256 << 10,
  /**
   * Frames for a client are dropped while more than this many bytes are queued for it. QUIC retransmits the lost data.
   */
  maxBufferedBytes: 1 << 20,
  /** A node that connects to the relay must prove within this time that it owns its id. */
  proofMs: 5_000,
  pingMs: 15_000,
  /** A client that is silent for this long is disconnected. */
  silentMs: 45_000,
};

export type RelayLimits = Readonly<typeof DEFAULT_RELAY_LIMITS>;
