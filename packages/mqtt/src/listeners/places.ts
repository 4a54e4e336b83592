/**
 * Limits the number of MQTT connections. Before its login, a connection has tight limits on time and memory, so that
 * unauthenticated clients cannot exhaust the hub.
 *
 * All listeners of a hub share one instance. A connection frees its slot when its socket closes.
 */

import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { clientUser, type Shares } from "@meshwork/base";
import { OpenConnections } from "@meshwork/node/parts";
import { type Fault, LimitError } from "../limits.js";
import { Reason } from "../packets/packet.js";

/**
 * The maximum number of connections that have not logged in yet. The number is high, so that all devices of a user can
 * reconnect at once. If half of the hub's connection limit is less than this number, that lower value applies.
 */
const MAX_STRANGERS = 2_048;
const LOGIN_MS = 10_000;
/** A connection may send this much before its login. That allows for a CONNECT with a will of 64 KiB. */
const LOGIN_BYTES = 128 * 1024;

export type OnRefused = (address: string, fault: Fault) => void;

export interface Place {
  /** Closes the connection if more than `LOGIN_BYTES` arrive on this stream before the login. */
  limit(stream: Duplex): void;
  /** Marks the connection as logged in. Returns false if its user has too many connections. */
  trust(user: string, isReplacing?: boolean): boolean;
}

export class Places {
  readonly #connections: OpenConnections;
  readonly #shares: Shares;
  readonly #loginMs: number;
  readonly #onRefused: OnRefused;
  readonly #sockets = new Set<Socket>();
  #isClosed = false;

  constructor(shares: Shares, maxConnections: number, loginMs: number = LOGIN_MS, onRefused: OnRefused = () => {}) {
    this.#onRefused = onRefused;
    const strangers = Math.min(maxConnections / 2, MAX_STRANGERS);
    this.#connections = new OpenConnections({ total: maxConnections, strangers }, ({ remoteAddress = "" }) =>
      onRefused(remoteAddress, "too many connections wait for their login"),
    );
    this.#shares = shares;
    shares.configure("mqttConnections", { total: maxConnections });
    this.#loginMs = loginMs;
  }

  get size(): number {
    return this.#sockets.size;
  }

  /** Gives the connection a slot. If no slot is free, this closes the connection and returns undefined. */
  add(socket: Socket): Place | undefined {
    const { remoteAddress = "" } = socket;
    const refuse = (fault: Fault) => {
      this.#onRefused(remoteAddress, fault);
      socket.destroy();
    };
    if (this.#isClosed) return void socket.destroy();
    if (!this.#connections.add(socket))
      return void refuse(new LimitError(Reason.serverBusy, "the hub has too many connections", "connections"));
    this.#sockets.add(socket);
    let isTrusted = false;
    let bytes = 0;
    const deadline = setTimeout(() => refuse(`it has not logged in within ${this.#loginMs} ms`), this.#loginMs);
    socket.once("close", () => {
      clearTimeout(deadline);
      this.#sockets.delete(socket);
    });
    return {
      limit: (stream) => {
        const count = (chunk: Buffer) => {
          bytes += chunk.length;
          if (isTrusted) stream.off("data", count);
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
        const slot = isReplacing ? share.count("mqttConnections", 1) : share.tryHold("mqttConnections");
        if (slot === undefined) return false;
        socket.once("close", () => slot.release());
        isTrusted = true;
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
