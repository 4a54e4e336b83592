/**
 * A simulated connection between two hosts, with its lanes. A lane is one direction of a stream, and is ordered and
 * reliable. A lost frame is retransmitted after a timeout that doubles each time. As in QUIC, the loss delays only the
 * frame's own lane (RFC 9000 §2, RFC 9002 §6.2).
 *
 * `Network` owns the open connections of each host. A connection and all its lanes end when both hosts have dropped the
 * connection. The lanes of a finished stream are removed earlier, by the node that opened the stream.
 */
import type { Host } from "../core/host.js";
import type { HelloExchange } from "./hello-exchange.js";

export interface Frame {
  readonly payload: unknown;
  readonly bytes: number;
}

export class Lane {
  readonly id: number;
  /**
   * The arrival time of the frame that was sent last. To keep the order, no later frame may arrive before this time.
   */
  lastAtMs = 0;
  /** Frames that wait while the path is blocked. */
  held: Frame[] | undefined;
  attempts = 0;

  constructor(id: number) {
    this.id = id;
  }
}

interface ConnectionEnd {
  readonly host: Host;
  /**
   * How many times the host had been started when the connection was made. If `Host.life` differs from this value, the
   * host has restarted since.
   */
  readonly life: number;
  /**
   * The time since which this end of the connection has received nothing. Undefined if it has not noticed a silence.
   */
  silentSinceMs: number | undefined;
  /**
   * The number of QUIC probe packets and their acknowledgements that this end has received. `Network.nudge` sends such
   * a probe, which the peer's QUIC layer acknowledges without involving its program.
   */
  packets: number;
  /** True once this end has dropped the connection. It then answers packets with a reset. */
  isLost: boolean;
  /** The outgoing stream for gossip. Most connections have no other stream. */
  main: Lane | undefined;
}

const endAt = (host: Host): ConnectionEnd => {
  return { host, life: host.life, silentSinceMs: undefined, packets: 0, isLost: false, main: undefined };
};

export class Connection {
  readonly a: ConnectionEnd;
  readonly b: ConnectionEnd;
  lastUsedMs: number;
  /** The handshake in which both nodes decide whether to admit each other. Undefined if the nodes admit every peer. */
  hellos: HelloExchange | undefined;
  #others: Map<number, Lane> | undefined;

  constructor(a: Host, b: Host, nowMs: number) {
    this.a = endAt(a);
    this.b = endAt(b);
    this.lastUsedMs = nowMs;
  }

  at(host: Host): ConnectionEnd {
    return host === this.a.host ? this.a : this.b;
  }

  lane(from: Host, id: number): Lane {
    const end = this.at(from);
    if (id === 0) {
      end.main ??= new Lane(0);
      return end.main;
    }
    this.#others ??= new Map();
    const key = id * 2 + (end === this.a ? 0 : 1);
    let lane = this.#others.get(key);
    if (lane === undefined) {
      lane = new Lane(id);
      this.#others.set(key, lane);
    }
    return lane;
  }

  /** Removes both directions of a finished stream. */
  dropLane(id: number): void {
    this.#others?.delete(id * 2);
    this.#others?.delete(id * 2 + 1);
  }

  get laneCount(): number {
    return this.#others?.size ?? 0;
  }
}

export function sameLives(one: Connection, other: Connection): boolean {
  return [other.a, other.b].every(({ host, life }) => one.at(host).life === life);
}
