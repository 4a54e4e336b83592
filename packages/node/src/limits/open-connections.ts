/**
 * Limits the open connections of a server that untrusted clients can reach. At the limit, a new connection evicts an
 * unauthenticated connection. The server finds the address with the most unauthenticated connections, and closes the
 * oldest connection from that address. Unauthenticated clients can therefore displace only each other. Below the limit
 * nothing is evicted, even if many clients connect at once.
 *
 * The server owns this object. A connection is removed when its socket closes.
 */
import type { Socket } from "node:net";

export interface ConnectionLimits {
  readonly total: number;
  /** The limit for connections that have not authenticated yet. Default: `total`. */
  readonly strangers?: number;
}

export class OpenConnections {
  readonly #limits: Required<ConnectionLimits>;
  readonly #all = new Set<Socket>();
  /** Maps each unauthenticated connection to its client's address, in order of arrival. */
  readonly #strangers = new Map<Socket, string>();
  readonly #onDrop: (socket: Socket) => void;

  /** `onDrop` is called before a connection is evicted to make room for a new one. */
  constructor({ total, strangers = total }: ConnectionLimits, onDrop: (socket: Socket) => void = () => {}) {
    this.#onDrop = onDrop;
    this.#limits = { total, strangers };
  }

  /** Returns false if the new connection was closed because authenticated connections fill all slots. */
  add(socket: Socket): boolean {
    const { total, strangers } = this.#limits;
    if ((this.#all.size >= total || this.#strangers.size >= strangers) && !this.#dropStranger()) {
      socket.destroy();
      return false;
    }
    this.#all.add(socket);
    this.#strangers.set(socket, clientOfAddress(socket.remoteAddress));
    socket.once("close", () => this.#forget(socket));
    return true;
  }

  /** Marks a connection as authenticated, so that it is never evicted. */
  trust(socket: Socket): void {
    this.#strangers.delete(socket);
  }

  #dropStranger(): boolean {
    const byClient = new Map<string, Socket[]>();
    let greediest: Socket[] = [];
    for (const [socket, client] of this.#strangers) {
      const sockets = byClient.get(client) ?? [];
      byClient.set(client, sockets);
      if (sockets.push(socket) > greediest.length) greediest = sockets;
    }
    const [oldest] = greediest;
    if (oldest === undefined) return false;
    this.#forget(oldest);
    this.#onDrop(oldest);
    oldest.destroy();
    return true;
  }

  #forget(socket: Socket): void {
    this.#all.delete(socket);
    this.#strangers.delete(socket);
  }
}

/**
 * Returns the part of an IP address that identifies a client for per-client limits. For IPv4, that is the whole
 * address, even if it is mapped into IPv6. For IPv6, it is the /64 prefix, because one host can choose the last 64 bits
 * freely.
 */
export function clientOfAddress(address: string | undefined): string {
  if (address === undefined) return "";
  const mapped = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i.exec(address)?.[1];
  if (mapped !== undefined) return mapped;
  if (!address.includes(":")) return address;
  const [head = "", tail] = address.split("::");
  const groups = head === "" ? [] : head.split(":");
  if (tail !== undefined) {
    const after = tail === "" ? [] : tail.split(":");
    while (groups.length + after.length < 8) groups.push("0");
    groups.push(...after);
  }
  return groups.slice(0, 4).join(":");
}
