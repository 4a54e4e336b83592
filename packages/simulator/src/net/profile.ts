/** Parameters of the simulated network and transport. */

/**
 * The default profile. Its timeouts are those of iroh 1.x (keep-alive 5 s, idle timeout 30 s) and of
 * `packages/transport` (dials 5 s, unused connections 30 s).
 */
export const QUIC = {
  /** One-way latency. It is drawn once per pair of hosts and is the same in both directions. */
  latencyMinMs: 10,
  latencyMaxMs: 50,
  /**
   * Each packet gets an extra delay between 0 and this value. That can reorder datagrams, but not frames of one stream.
   */
  jitterMs: 5,
  /** The fraction of packets that are lost. Streams retransmit lost packets, but datagrams are not retransmitted. */
  loss: 0,
  /** The fraction of datagrams that arrive twice. */
  duplication: 0,
  /**
   * The number of round trips before the dialling host can send. They cover QUIC's handshake, and the hello messages
   * with which the two nodes introduce themselves.
   */
  handshakeRoundTrips: 2,
  /** The timeout of a dial that gets no answer. */
  dialTimeoutMs: 5_000,
  /**
   * An overloaded host may be slow to process the answer to its own dial. The dial fails if the host has not processed
   * the answer within this time after dialling.
   */
  lateDialTimeoutMs: 20_000,
  /** How long a peer may be silent until QUIC ends the connection. */
  idleTimeoutMs: 30_000,
  /**
   * The interval between keep-alive packets. The idle timeout (30 s by default) counts from the last received packet.
   * When a network path is cut, that packet can already be one interval old. With the defaults, a cut is therefore
   * noticed after 25 to 30 s.
   */
  keepAliveMs: 5_000,
  /**
   * If true, a connection closes as soon as the gossip protocol no longer needs it, as in iroh-gossip. If false, it
   * closes when it becomes idle, as in meshwork.
   */
  closesOnRelease: false,
  /** An unused connection that neither end needs is closed after this time. */
  unusedCloseMs: 30_000,
};

export type NetProfile = Readonly<typeof QUIC>;

/**
 * A network profile with a fixed latency for each pair of hosts, no packet loss and no handshake. Results with this
 * profile can be compared with those of iroh-gossip's own simulator (`proto/sim.rs`).
 */
export const PLAIN: NetProfile = {
  ...QUIC,
  latencyMaxMs: 100,
  jitterMs: 0,
  handshakeRoundTrips: 0,
  closesOnRelease: true,
};
