export const DEFAULT_RELAY_LIMITS = {
  maxMembers: 4_096,
  /**
   * The most connections with the same id. A client that changes networks leaves its old connection open until it times
   * out.
   */
  maxPerId: 4,
  /**
   * The most connections that have not proven an id yet. Above the limit, the address with the most such connections
   * loses its oldest.
   */
  maxUnproven: 256,
  /** The most clients that are not members, such as nodes that redeem a ticket. */
  maxStrangers: 64,
  /** The rate limit and the burst size for a client that is not a member. */
  strangerBytesPerSecond: 64 << 10,
  strangerBurstBytes: 256 << 10,
  /**
   * Frames for a client are dropped while more than this many bytes are queued for it. QUIC retransmits the lost data.
   */
  maxBufferedBytes: 1 << 20,
  /** A client must prove its id within this time. */
  proofMs: 5_000,
  pingMs: 15_000,
  /** A client that is silent for this long is disconnected. */
  silentMs: 45_000,
};

export type RelayLimits = Readonly<typeof DEFAULT_RELAY_LIMITS>;
