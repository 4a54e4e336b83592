/**
 * Decides which peers may connect, and which gossip swarms they may join. The node implements this interface, and
 * decides by the charters of its meshes. The transport consults the gatekeeper before it answers a peer's first message
 * (the hello), so a refused peer learns nothing about this node.
 */
import type { Hello, HelloCredential, Refusal } from "@meshwork/protocol";

export interface Judgement {
  /** The reason for the refusal, if the peer may not connect at all. */
  readonly refused?: Refusal | undefined;
  /** The gossip swarms of this node that the peer may not join. Each is identified by 64 hex digits. */
  readonly deniedTopics: ReadonlySet<string>;
  /** The peer's type, if a pass for this node's own mesh proves it. */
  readonly provenType?: string | undefined;
  /** Set if the peer belongs to none of this node's meshes, but has proven that it belongs to a linked mesh. */
  readonly linked?: LinkedPeer | undefined;
  /**
   * Whether the link between the two meshes lets the peer call this node. If this permission is withdrawn, the
   * connection is closed, because the peer may still have open streams.
   */
  readonly isOffered?: boolean;
}

/** A node of a linked mesh, as described by its pass from that mesh's authority. */
export interface LinkedPeer {
  /** The name that this node uses for the peer's mesh. */
  readonly mesh: string;
  /** The peer's type. Undefined if the peer's pass allows any type. */
  readonly type: string | undefined;
  /** The backbone that vouches for the peer's mesh. Undefined if that mesh is linked directly. */
  readonly via?: string;
}

export interface Gatekeeper {
  /**
   * Decides whether a peer may connect. `hello` is the message with which the peer introduced itself. It is undefined
   * for peers that connect with the protocol `/iroh-gossip/1`, which has no such message.
   */
  judge(peerId: string, hello: Hello | undefined): Judgement;
  /** Whether this node should never dial the peer. */
  isRevoked(peerId: string): boolean;
  /**
   * Whether the peer is listed in one of this node's member directories. When too many peers connect at once, unknown
   * peers are dropped first.
   */
  isKnown(peerId: string): boolean;
  /** True if the peer's charter may be newer than that of this node. */
  mayBeNewer(credential: HelloCredential): boolean;
  /**
   * Receives a charter that a peer has sent after its hello, the first message of a connection. The charter has not
   * been verified yet.
   */
  learnCharter(content: Uint8Array): void;
  /**
   * Returns the charters to send after this node's hello message. The hello lists this node's credentials for its
   * meshes, and the charters must follow the order of that list.
   */
  charters(): readonly Uint8Array[];
}

const ADMITTED: Judgement = { deniedTopics: new Set() };

/** Admits everybody. */
export const OPEN_GATE: Gatekeeper = {
  judge: () => ADMITTED,
  isRevoked: () => false,
  isKnown: () => false,
  mayBeNewer: () => false,
  learnCharter: () => {},
  charters: () => [],
};
