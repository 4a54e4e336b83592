/**
 * Defines the packets that simulated nodes send besides gossip, and their sizes on the wire. Pings are normally
 * datagrams. Directory syncs use their own streams, and so do indirect probes, which ask one node to ping another.
 */
import { encodeProbeFrame, type LaneFrame, type TopicMessage } from "@meshwork/protocol";

/** The length field before each frame of a stream. */
export const FRAME_HEADER_BYTES = 4;
/** The size of a ping: two header bytes and a nonce of 8 bytes (see probe.ts in `packages/transport`). */
export const PING_BYTES = 10;

export interface ProbePacket {
  readonly ping: boolean;
  /** True if the sender monitors the receiver as its gossip neighbour. */
  readonly asNeighbor: boolean;
}

export const PING: ProbePacket = { ping: true, asNeighbor: false };
export const NEIGHBOR_PING: ProbePacket = { ping: true, asNeighbor: true };
export const PONG: ProbePacket = { ping: false, asNeighbor: false };

/** The categories under which the traffic statistics count packets other than gossip messages. */
export type PacketKind = "ping" | "pong" | "sync" | "ask" | "answer" | "tell";

/**
 * The categories under which sent bytes are counted. Each kind of gossip message has a category. So does each kind of
 * content that is broadcast, such as a record, and each kind of packet outside gossip.
 */
export type TrafficKind = TopicMessage["kind"] | "record" | "charter" | "obituary" | "merged" | PacketKind;

export function packetBytes(packet: LaneFrame): number {
  // The end of a stream costs no bytes, because it is a flag on the last frame.
  if (packet.kind === "sync-end") return 0;
  const frame = packet.kind === "sync" ? packet.frame : encodeProbeFrame(packet.frame);
  return FRAME_HEADER_BYTES + frame.length;
}

const PROBE_KINDS = { "indirect-request": "ask", "indirect-reply": "answer", obituary: "tell" } as const;

export function packetKind(packet: LaneFrame): PacketKind {
  return packet.kind === "probe" ? PROBE_KINDS[packet.frame.kind] : "sync";
}
