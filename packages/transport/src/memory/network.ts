/**
 * A network inside one process, for tests. It passes the same acceptance suite as iroh. It can refuse an ALPN, leave a dial
 * without an answer, and kill an endpoint silently.
 *
 * Deliveries run as microtasks, which keeps tests deterministic, or after `latencyMs()` on the given clock.
 */
import { type Clock, systemClock } from "../clock.js";
import { type DialOptions, type LinkConnection, type LinkEndpoint, LinkError } from "../link/link.js";
import { AsyncQueue, limitDial } from "../link/link-rules.js";
import { MemoryConnection, type MemorySettings } from "./connection.js";
import type { Carry } from "./stream.js";

/** Like iroh, a connection notices a silent peer after 30 s. */
const IDLE_TIMEOUT_MS = 30_000;
const MAX_PENDING_INBOUND = 256;

export interface MemoryNetworkOptions {
  readonly clock?: Clock;
  /**
   * Returns the one-way delay of a delivery. If the function is absent or returns 0, the data arrives in the next
   * microtask. On each connection, data arrives in the order in which it was sent.
   */
  readonly latencyMs?: () => number;
  /** A write waits once this many bytes are in flight on its stream. */
  readonly windowBytes?: number;
  readonly maxStreams?: number;
}

export interface MemoryEndpointOptions {
  /** The node id, as 64 lower-case hex digits. */
  readonly id: string;
  readonly alpns: readonly string[];
}

export class MemoryNetwork {
  readonly clock: Clock;
  readonly settings: MemorySettings;
  readonly #latencyMs: () => number;
  readonly #byAddress = new Map<string, MemoryEndpoint>();
  #lastPort = 10_000;

  constructor(options: MemoryNetworkOptions = {}) {
    this.clock = options.clock ?? systemClock;
    this.#latencyMs = options.latencyMs ?? (() => 0);
    this.settings = { windowBytes: options.windowBytes ?? 1 << 20, maxStreams: options.maxStreams ?? 1024 };
  }

  bind(options: MemoryEndpointOptions): LinkEndpoint {
    this.#lastPort += 1;
    const endpoint = new MemoryEndpoint(this, options.id, options.alpns, `127.0.0.1:${this.#lastPort}`);
    this.#byAddress.set(endpoint.address, endpoint);
    return endpoint;
  }

  /** Silences an endpoint without closing its connections, like SIGKILL. Peers notice after the idle timeout, and dials to it time out. */
  kill(id: string): void {
    for (const endpoint of [...this.#byAddress.values()]) if (endpoint.id === id) endpoint.kill();
  }

  find(address: string): MemoryEndpoint | undefined {
    return this.#byAddress.get(address);
  }

  forget(endpoint: MemoryEndpoint): void {
    if (this.#byAddress.get(endpoint.address) === endpoint) this.#byAddress.delete(endpoint.address);
  }

  /**
   * Returns a function that simulates sending from one endpoint to another. It runs each given callback after the
   * network's delay, in the order of the calls. Callbacks are dropped once either endpoint is dead.
   */
  carry(from: MemoryEndpoint, to: MemoryEndpoint): Carry {
    const waiting: (() => void)[] = [];
    let lastAtMs = 0;
    const deliver = (action: (() => void) | undefined) => {
      if (!from.dead && !to.dead) action?.();
    };
    return (action) => {
      const delay = this.#latencyMs();
      const now = this.clock.now();
      if (delay <= 0 && waiting.length === 0) {
        queueMicrotask(() => deliver(action));
        return;
      }
      // A clock may fire simultaneous timers in any order. To keep deliveries in order, each timer runs the oldest
      // waiting action instead of the action for which it was set.
      lastAtMs = Math.max(now + delay, lastAtMs);
      waiting.push(action);
      this.clock.setTimer(() => deliver(waiting.shift()), lastAtMs - now);
    };
  }
}

export class MemoryEndpoint implements LinkEndpoint {
  readonly id: string;
  readonly address: string;
  dead = false;
  readonly #network: MemoryNetwork;
  #alpns: readonly string[];
  readonly #inbound = new AsyncQueue<LinkConnection>(MAX_PENDING_INBOUND);
  readonly #connections = new Map<MemoryConnection, MemoryConnection>();
  #closed = false;

  constructor(network: MemoryNetwork, id: string, alpns: readonly string[], address: string) {
    this.#network = network;
    this.id = id;
    this.#alpns = alpns;
    this.address = address;
  }

  boundAddresses(): readonly string[] {
    return [this.address];
  }

  setAlpns(alpns: readonly string[]): void {
    this.#alpns = alpns;
  }

  connect(remoteId: string, addresses: readonly string[], alpn: string, options: DialOptions): Promise<LinkConnection> {
    if (this.#closed) return Promise.reject(new LinkError("closed", "the endpoint is closed"));
    if (!/^[0-9a-f]{64}$/.test(remoteId) || remoteId === this.id) {
      return Promise.reject(new LinkError("invalid-argument", "this id cannot be dialled"));
    }
    if (addresses.length === 0) return Promise.reject(new LinkError("unreachable", "no address is known"));
    const attempt = new Promise<LinkConnection>((resolve, reject) => {
      this.#attempt(remoteId, addresses, alpn, resolve, reject);
    });
    return limitDial(this.#network.clock, attempt, options, () => this.#closed);
  }

  /**
   * Simulates one dial. If no endpoint answers, it calls neither `resolve` nor `reject`, and the caller's timeout ends
   * the dial.
   */
  #attempt(
    remoteId: string,
    addresses: readonly string[],
    alpn: string,
    resolve: (connection: LinkConnection) => void,
    reject: (error: LinkError) => void,
  ): void {
    const found = addresses.map((address) => this.#network.find(address)).filter((there) => there !== undefined);
    const target = found.find((there) => there.id === remoteId && !there.dead);
    const answering = target ?? found.find((there) => !there.dead);
    if (answering === undefined || this.dead) return;
    const out = this.#network.carry(this, answering);
    const back = this.#network.carry(answering, this);
    out(() => {
      if (answering.#closed) return;
      if (answering.id !== remoteId) {
        back(() => reject(new LinkError("wrong-id", "another key answered")));
      } else if (!answering.#alpns.includes(alpn)) {
        back(() => reject(new LinkError("refused-alpn", `the peer does not speak ${alpn}`)));
      } else {
        const pair = MemoryConnection.pair(this, answering, alpn, this.#network.settings, out, back);
        // `back` carries everything that the acceptor sends to the dialler, in order. This callback is queued first, so
        // the dialler has its connection before any data arrives.
        back(() => {
          this.#adopt(pair.outbound, pair.inbound);
          resolve(pair.outbound);
        });
        answering.#adopt(pair.inbound, pair.outbound);
        if (!answering.#inbound.push(pair.inbound)) pair.inbound.close(0, "over-capacity");
      }
    });
  }

  #adopt(own: MemoryConnection, other: MemoryConnection): void {
    this.#connections.set(own, other);
    void own.closed.then(() => this.#connections.delete(own));
    if (this.#closed) own.close(0, "shutdown");
  }

  accept(): Promise<LinkConnection | null> {
    return this.#inbound.next();
  }

  async close(code: number, reason: string): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    for (const connection of [...this.#connections.keys()]) connection.close(code, reason);
    this.#inbound.end(true);
    this.#network.forget(this);
  }

  kill(): void {
    this.dead = true;
    this.#network.forget(this);
    for (const other of this.#connections.values()) {
      this.#network.clock.setTimer(() => other.endWith({ by: "timeout", code: -1, reason: "" }), IDLE_TIMEOUT_MS);
    }
  }
}
