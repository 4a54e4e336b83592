/**
 * Limits the number of connections of an MQTT hub or a Kafka port. Before its login, a connection has tight limits on
 * time and memory, so that unauthenticated clients cannot exhaust the node.
 *
 * All listeners of a hub or port share one instance. A connection frees its slot when its socket closes.
 */

import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { clientUser, type Hold, type PoolName, type Shares } from "@meshwork/base";
import { OpenConnections } from "@meshwork/node/parts";

/**
 * The maximum number of connections that have not logged in yet. The number is high, so that all devices of a user can
 * reconnect at once. If half of the connection limit is less than this number, that lower value applies.
 */
const MAX_STRANGERS = 2_048;
const LOGIN_MS = 10_000;
/** A connection may send this much before its login. That allows for MQTT's CONNECT with a will of 64 KiB. */
const LOGIN_BYTES = 128 * 1024;

export type OnRefused = (address: string, fault: string | Error) => void;

export interface PlacesOptions {
  /** The pool that divides the connections among the users. Its total becomes `maxConnections`. */
  readonly pool: PoolName;
  readonly maxConnections: number;
  /** The reason that `onRefused` gets when all slots are taken. */
  readonly whenFull: string | Error;
  readonly loginMs?: number;
  /** Called when a connection is closed before its login. */
  readonly onRefused: OnRefused;
}

export interface Place {
  /** Closes the connection if more than `LOGIN_BYTES` arrive on this stream before the login. */
  limit(stream: Duplex): void;
  /**
   * Marks the connection as logged in. Returns false if its user has too many connections. A second call moves the
   * connection to another user.
   */
  trust(user: string, isReplacing?: boolean): boolean;
}

export class Places {
  readonly #connections: OpenConnections;
  readonly #shares: Shares;
  readonly #options: PlacesOptions;
  readonly #sockets = new Set<Socket>();
  #isClosed = false;

  constructor(shares: Shares, options: PlacesOptions) {
    const { pool, maxConnections, onRefused } = options;
    this.#options = options;
    const strangers = Math.min(maxConnections / 2, MAX_STRANGERS);
    this.#connections = new OpenConnections({ total: maxConnections, strangers }, ({ remoteAddress = "" }) =>
      onRefused(remoteAddress, "too many connections wait for their login"),
    );
    this.#shares = shares;
    shares.configure(pool, { total: maxConnections });
  }

  get size(): number {
    return this.#sockets.size;
  }

  /** Gives the connection a slot. If no slot is free, this closes the connection and returns undefined. */
  add(socket: Socket): Place | undefined {
    const { remoteAddress = "" } = socket;
    const { pool, whenFull, loginMs = LOGIN_MS, onRefused } = this.#options;
    const refuse = (fault: string | Error) => {
      onRefused(remoteAddress, fault);
      socket.destroy();
    };
    if (this.#isClosed) return void socket.destroy();
    if (!this.#connections.add(socket)) return void refuse(whenFull);
    this.#sockets.add(socket);
    let slot: Hold | undefined;
    let bytes = 0;
    const deadline = setTimeout(() => refuse(`it has not logged in within ${loginMs} ms`), loginMs);
    socket.once("close", () => {
      clearTimeout(deadline);
      slot?.release();
      this.#sockets.delete(socket);
    });
    return {
      limit: (stream) => {
        const count = (chunk: Buffer) => {
          bytes += chunk.length;
          if (slot !== undefined) stream.off("data", count);
          else if (bytes > LOGIN_BYTES) refuse("it has sent too much before its login");
        };
        stream.on("data", count);
      },
      trust: (user, isReplacing = false) => {
        // A sensor may publish and disconnect before its password is checked. Accept the login anyway, so that the hub
        // still handles the packets that have arrived. The closed connection does not count towards its user's
        // connection limit.
        if (socket.destroyed) return true;
        const share = this.#shares.open(clientUser(user));
        const next = isReplacing ? share.count(pool, 1) : share.tryHold(pool);
        if (next === undefined) return false;
        slot?.release();
        slot = next;
        clearTimeout(deadline);
        this.#connections.trust(socket);
        return true;
      },
    };
  }

  close(): void {
    this.#isClosed = true;
    for (const socket of this.#sockets) socket.destroy();
  }
}
