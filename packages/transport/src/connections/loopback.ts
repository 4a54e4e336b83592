/**
 * The connection of a node to itself. Requests and messages to the node's own id use the same streams, frames and
 * limits as those to any peer, so callers need no special case.
 *
 * The loopback is a pair of in-memory connections, which are not registered among the connections to peers. The node is
 * therefore not its own peer: it emits no events about itself and sends itself no gossip.
 *
 * `Transport` owns the loopback. The pair is created for the first stream, and ends with `close` or after a protocol
 * violation. The next stream then creates a new pair.
 */
import type { Clock } from "../clock.js";
import type { TransportLimits } from "../limits.js";
import { MemoryConnection } from "../memory/connection.js";
import type { Carry } from "../memory/stream.js";
import type { SharedBuffers } from "../streams/stream-reader.js";
import { ALPN_MESHWORK, CloseCode } from "../types.js";
import { PeerConnection } from "./peer-connection.js";

const SETTINGS = { windowBytes: 1 << 20, maxStreams: 1024 };

/** Delivers in the next turn of the event loop. A node that calls itself in a loop then leaves time for everything else. */
const nextTurn: Carry = (action) => void setImmediate(action);

export interface LoopbackOptions {
  readonly id: string;
  readonly clock: Clock;
  readonly limits: TransportLimits;
  readonly buffers: SharedBuffers;
  /** Serves the streams that this node opens to itself. `connection` is the receiving end of the loopback. */
  readonly serve: (connection: PeerConnection) => void;
}

export class Loopback {
  readonly #options: LoopbackOptions;
  #current: PeerConnection | undefined;

  constructor(options: LoopbackOptions) {
    this.#options = options;
  }

  /** Returns the outbound end of the loopback connection, on which this node opens streams to itself. */
  connection(): PeerConnection {
    if (this.#current === undefined || this.#current.closing) this.#current = this.#connect();
    return this.#current;
  }

  close(): void {
    this.#current?.close(CloseCode.shutdown);
  }

  #connect(): PeerConnection {
    const self = { id: this.#options.id, address: "" };
    const { outbound, inbound } = MemoryConnection.pair(self, self, ALPN_MESHWORK, SETTINGS, nextTurn, nextTurn);
    this.#options.serve(this.#wrap(inbound));
    return this.#wrap(outbound);
  }

  #wrap(link: MemoryConnection): PeerConnection {
    const { clock, limits, buffers } = this.#options;
    const connection = new PeerConnection(link, undefined, clock, limits, buffers);
    void link.closed.then(() => connection.onConnectionEnded());
    return connection;
  }
}
