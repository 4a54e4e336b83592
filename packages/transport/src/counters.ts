/**
 * The transport's counters. A sent frame is counted when the QUIC stream has accepted it, and a received frame when it
 * is decoded.
 */
import { CloseCode, type FrameKind, StreamTag } from "./types.js";

const KIND_BY_TAG = new Map<number, FrameKind>(
  Object.entries(StreamTag).map(([kind, tag]) => [tag, kind as FrameKind]),
);

/**
 * Returns the kind of stream that a tag stands for. Tags from 0x80 up belong to protocol extensions, whose streams are
 * counted as application streams (`stream`).
 */
export function kindOfTag(tag: number): FrameKind {
  return KIND_BY_TAG.get(tag) ?? "stream";
}

type FrameTotals = Record<FrameKind, { frames: number; bytes: number }>;

function perKind(): FrameTotals {
  const kinds = [...Object.keys(StreamTag), "hello"];
  return Object.fromEntries(kinds.map((kind) => [kind, { frames: 0, bytes: 0 }])) as FrameTotals;
}

export class TransportCounters {
  /**
   * The frames and bytes since the transport started, by kind. A sent frame is counted when the QUIC stream has
   * accepted it. A received frame is counted when it has been read.
   */
  readonly sent = perKind();
  readonly received = perKind();
  readonly connectionsOpened = { inbound: 0, outbound: 0 };
  /**
   * The number of closed connections by reason. A reason is always `timeout`, `lost`, `peer`, or one of the keys of
   * `CloseCode`.
   */
  readonly connectionsClosed: Record<string, number> = Object.fromEntries(
    [...Object.keys(CloseCode), "timeout", "lost", "peer"].map((token) => [token, 0]),
  );
  dialsFailed = 0;
  /**
   * The number of pings that were still unanswered when the next ping was sent. Pings that a caller sends with
   * `Transport.probe` are not counted, because that method reports a failure to its caller.
   */
  pingsUnanswered = 0;
  unknownTags = 0;
  /**
   * The number of probe and gossip streams that were refused because the peer had too many of them open on one
   * connection.
   */
  refusedStreams = 0;
  droppedFrames = 0;
  /** How often peers broke the protocol. Each case also emits a `violation` event. */
  violations = 0;

  count(way: "sent" | "received", kind: FrameKind, frames: number, bytes: number): void {
    const total = this[way][kind];
    total.frames += frames;
    total.bytes += bytes;
  }

  countClosed(token: string): void {
    this.connectionsClosed[token] = (this.connectionsClosed[token] ?? 0) + 1;
  }
}
