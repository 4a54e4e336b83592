/**
 * Inputs and outputs of the gossip state machines, as plain data. To set a timer, a machine outputs it, and gets it
 * back as an input when it is due. The machines receive randomness, the hash function and the time as arguments. The
 * code that runs them (a node or the simulator) owns sockets, clocks and connections.
 */
import type { GossipScope, TopicMessage } from "../wire/gossip-codec.js";

/**
 * The timers of one gossip swarm. The node or the simulator stores each timer, and passes it back to the gossip state
 * machine when it is due.
 */
export type GossipTimer =
  | { readonly kind: "shuffle" }
  | { readonly kind: "neighbor-request"; readonly peer: string }
  | { readonly kind: "send-ihave" }
  | { readonly kind: "graft"; readonly messageId: string }
  | { readonly kind: "evict-cache" }
  /**
   * Resends the Join message with back-off while the node has no neighbours in the swarm. iroh-gossip has no such
   * retry. If several of these timers are pending, only the timer with the newest `token` has an effect.
   */
  | { readonly kind: "join-retry"; readonly token: number };

/**
 * The options of one gossip swarm. They take effect at the node's first `join` of the swarm, and are ignored in later
 * joins.
 */
export interface TopicOptions {
  /** Overrides the configured number of neighbours. An observer uses 2. */
  readonly activeViewCapacity?: number;
}

export type GossipInput =
  /**
   * Joins the swarm through these peers, and remembers the peers for retries. The first join creates the node's state
   * for the swarm, using `options`.
   */
  | {
      readonly kind: "join";
      readonly peers: readonly string[];
      readonly options?: TopicOptions;
      /**
       * Once these peers are neighbours, they are not evicted from the active view for this long. The node sets this
       * field when it reconnects the parts of a partitioned mesh.
       */
      readonly protectMs?: number | undefined;
    }
  /**
   * The failure detector has found that only one of this node and the peer lists the other as a neighbour. The node
   * sends the peer a new Neighbor request, or a Disconnect if this node has no room for another neighbour.
   */
  | { readonly kind: "repair"; readonly peer: string }
  /**
   * Suggests members that the gossip protocol can make neighbours. The node sends this input when it has too few
   * neighbours.
   */
  | { readonly kind: "replenish"; readonly peers: readonly string[] }
  /**
   * Removes the peer from this node's neighbours, and tells the peer to remove this node too. The peer stays a
   * candidate neighbour.
   */
  | { readonly kind: "drop"; readonly peer: string }
  | { readonly kind: "message"; readonly from: string; readonly message: TopicMessage }
  /** No connection to this peer is left, a dial failed, or the peer is known to be gone. */
  | { readonly kind: "peer-lost"; readonly peer: string }
  | { readonly kind: "timer"; readonly timer: GossipTimer }
  | { readonly kind: "broadcast"; readonly content: Uint8Array; readonly scope: GossipScope["kind"] }
  /** The contact information that this node sends to its peers (PeerData) has changed. */
  | { readonly kind: "own-data"; readonly data: Uint8Array | undefined }
  /**
   * Adds peers, such as seeds or members from the directory, through which the node can rejoin the swarm. The node does
   * not contact them while it has neighbours.
   */
  | { readonly kind: "contacts"; readonly peers: readonly string[] }
  | { readonly kind: "quit" };

export type GossipOutput =
  | { readonly kind: "send"; readonly to: string; readonly message: TopicMessage }
  | { readonly kind: "schedule"; readonly afterMs: number; readonly timer: GossipTimer }
  /**
   * This gossip swarm no longer needs the peer. All swarms of a node share the connection, so it is closed only if no
   * other swarm needs the peer.
   */
  | { readonly kind: "disconnect-peer"; readonly peer: string }
  | { readonly kind: "neighbor-up"; readonly peer: string }
  | { readonly kind: "neighbor-down"; readonly peer: string }
  | {
      readonly kind: "received";
      readonly content: Uint8Array;
      /**
       * The neighbour that delivered the message. If the message was broadcast to the whole swarm, `scope.round` counts
       * the hops that it took to reach that neighbour. 0 means that the neighbour is the message's author.
       */
      readonly deliveredFrom: string;
      readonly scope: GossipScope;
    }
  | { readonly kind: "peer-data"; readonly peer: string; readonly data: Uint8Array };

/**
 * An output of the gossip state machine, together with the swarm that it concerns. `topic` is the swarm's 32-byte id,
 * as 64 hex digits.
 */
export interface RoutedOutput {
  readonly topic: string;
  readonly output: GossipOutput;
}
