/**
 * The public interface of the transport. Callers name a peer by its id and never hold a connection. The transport
 * dials, accepts, replaces, limits and closes connections internally (`transport.ts`, `connections/`).
 */
import type { Share } from "@meshwork/base";
import type { Hello, Refusal } from "@meshwork/protocol";
import type { LinkedPeer } from "./admission/gatekeeper.js";

export const ALPN_MESHWORK = "/meshwork/1";
/**
 * Leaves speak `/meshwork/1` under this name, which marks a connection as quiet. On a quiet connection, only the leaf
 * sends keep-alives, and it sends them rarely.
 */
export const ALPN_LEAF = "/meshwork-leaf/1";
/** Returns the protocol that a connection speaks. */
export const protocolOf = ({ alpn }: { readonly alpn: string }): string => (alpn === ALPN_LEAF ? ALPN_MESHWORK : alpn);
/** No node speaks this protocol, so every running node refuses it in its first packet (`Transport.knock`). */
export const ALPN_KNOCK = "/meshwork-knock/1";
export const ALPN_GOSSIP = "/iroh-gossip/1";
/** The protocol with which a node exchanges its ticket for a pass (admission/guests.ts). */
export const ALPN_ADMISSION = "/meshwork-admission/1";

/** First byte of every stream and datagram on `/meshwork/1`. Tags from 0x80 are free for extensions. */
export const StreamTag = {
  gossip: 0x01,
  probe: 0x02,
  sync: 0x03,
  stats: 0x04,
  telemetry: 0x05,
  request: 0x10,
  message: 0x11,
  stream: 0x12,
} as const;

/** Application codes for closing connections and resetting streams. A close also carries the code's name as its reason. */
export const CloseCode = {
  shutdown: 0,
  duplicate: 1,
  superseded: 2,
  idle: 3,
  probeTimeout: 4,
  protocolViolation: 5,
  overCapacity: 6,
  helloTimeout: 7,
  meshMismatch: 8,
  unknownTag: 9,
  disconnect: 10,
  stalled: 11,
  /**
   * A connection is normally closed with the code's name as the reason. With this code, the reason instead says why the
   * peer was refused, such as `no-pass` or `revoked`.
   */
  notAdmitted: 12,
} as const;

export type FrameKind = keyof typeof StreamTag | "hello";

export interface PeerInfo {
  readonly id: string;
  /**
   * The greeting that the peer sent when it connected. Swarms that the peer is not allowed to join have been removed
   * from it. Undefined if the peer uses the protocol `/iroh-gossip/1`, which has no greeting.
   */
  readonly hello: Hello | undefined;
  /** The peer's type, if a pass for this node's own mesh proves it. */
  readonly provenType?: string | undefined;
  /** Set if the peer belongs to a linked mesh, and to none of this node's own meshes. */
  readonly linked?: LinkedPeer | undefined;
  readonly alpn: string;
  /** Whether one end of the connection is a leaf. Such a connection must carry no unnecessary traffic. */
  readonly isQuiet?: boolean;
  readonly direction: "inbound" | "outbound";
  readonly path: { readonly address: string; readonly kind: "direct" | "relay" } | undefined;
  readonly rttMs: number | undefined;
  /** Monotonic time of the last byte of any kind from this peer. */
  readonly lastHeardMs: number;
  readonly connections: number;
}

export type TransportEvent =
  | { readonly kind: "peer-connected"; readonly peer: PeerInfo }
  /** The last connection to that peer has ended. Not emitted when another connection replaced the closed one. */
  | { readonly kind: "peer-lost"; readonly peerId: string; readonly reason: string }
  | { readonly kind: "connection-closed"; readonly peerId: string; readonly reason: string }
  | {
      readonly kind: "gossip";
      readonly peerId: string;
      readonly topic: Uint8Array;
      readonly frame: Uint8Array;
    }
  /**
   * A ping has arrived, by datagram or stream. Its sender treats this node as a neighbour, and checks that it is alive.
   */
  | { readonly kind: "probed"; readonly peerId: string }
  /** The peer answered a ping of ours. */
  | { readonly kind: "pong"; readonly peerId: string; readonly rttMs: number }
  | { readonly kind: "dial-failed"; readonly peerId: string; readonly code: string }
  /**
   * A node of a linked mesh has dialled this node, and has proven that it belongs to that mesh. The caller is still
   * refused if the link offers it nothing. `address` is the caller's address, and is undefined without a direct path.
   */
  | {
      readonly kind: "guest-called";
      readonly peerId: string;
      readonly linked: LinkedPeer;
      readonly address: string | undefined;
    }
  /** The peer does not admit this node to its mesh. */
  | { readonly kind: "refused"; readonly peerId: string; readonly why: Refusal }
  | { readonly kind: "violation"; readonly peerId: string; readonly what: string };

/**
 * A stream that a peer has opened. The stream's first byte, its tag, selects the handler that receives it.
 * Unidirectional streams have no `send`.
 */
export interface InboundStream {
  readonly peerId: string;
  /** Set if the peer is a node of a linked mesh. */
  readonly linkedMesh?: string | undefined;
  /**
   * The share through which this stream's resources are charged to the peer. The share closes when both directions of
   * the stream have ended.
   */
  readonly share: Share;
  readonly recv: FramedReader;
  readonly send: FramedWriter | undefined;
}

/** A node that has no pass yet, and connects to redeem a ticket. */
export interface Guest {
  readonly id: string;
  /** The address at which this node sees the guest. Undefined without a direct path. */
  readonly address: string | undefined;
}

/** Returns the answer to a guest's request. */
export type GuestHandler = (guest: Guest, request: Uint8Array) => Promise<Uint8Array> | Uint8Array;

/** Handles one frame. If it returns a promise, the next frame waits for that promise. */
export type OnFrame = (frame: Uint8Array) => Promise<void> | undefined;

/** Reads length-prefixed frames from a receive stream. */
export interface FramedReader {
  /** The next frame, or `null` at the clean end. Rejects with a typed error if the stream is truncated, oversized, reset or lost. */
  next(): Promise<Uint8Array | null>;
  /**
   * Calls `onFrame` with each further frame. That is faster than calling `next` in a loop. Resolves when the stream
   * ends normally, and rejects like `next`.
   */
  each(onFrame: OnFrame): Promise<void>;
  /** From now on, `next` returns long frames in the pieces in which they arrive. */
  takePieces(): void;
  /**
   * Allows the stream to delay small amounts of received data, so that the JavaScript thread wakes less often. Data
   * that contains the 32-bit pattern `mark` is delivered at once. See `LinkRecvStream.wakeOnlyFor`.
   */
  wakeOnlyFor(mark: number | undefined): void;
  stop(code: number): void;
}

/**
 * Writes length-prefixed frames to a send stream. The queue is bounded in bytes, and frames that wait together are sent
 * in one write.
 */
export interface FramedWriter {
  /** Resolves once QUIC has taken the frame, so awaiting it applies back-pressure. Rejects with `MESH_E_OVERLOADED` if the queue is full. */
  write(frame: Uint8Array): Promise<void>;
  /**
   * Like `write`, but never waits. Returns false if the queue is full. If the frame is refused now or lost later,
   * `onLost` is called with the reason.
   */
  tryWrite(frame: Uint8Array, onLost?: (error: Error) => void): boolean;
  /** Resolves when the queue of unsent frames is empty, or when the stream has ended. */
  drained(): Promise<void>;
  readonly queuedBytes: number;
  /** True once nothing more can be written: the stream was finished or reset, or its connection has ended. */
  readonly ended: boolean;
  finish(): Promise<void>;
  reset(code: number): void;
}

export interface BiChannel {
  readonly send: FramedWriter;
  readonly recv: FramedReader;
  /**
   * True once this channel's connection has been replaced or has ended. Open a new channel for new work. Work in
   * progress may finish on this channel, because a replaced connection closes only when its streams have ended.
   */
  readonly retired: boolean;
  /**
   * Calls `listener` once when this channel's connection is replaced or ends. If that has already happened, calls it
   * immediately.
   */
  onRetired(listener: () => void): void;
}

export interface ConnectOptions {
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
  /**
   * True if the peer belongs to another mesh, and this node only calls it. This node's handshake message then lists no
   * gossip swarms, so the connection carries no gossip, even if both meshes have the same name. The peer needs no pass
   * for this node's mesh.
   */
  readonly forCalls?: boolean;
}
