/** Implements `LinkEndpoint` with the native library of `packages/iroh-native`. */

import { X509Certificate } from "node:crypto";
import { hexToBytes, MeshError } from "@meshwork/base";
import { type Clock, systemClock, withTimeout } from "../clock.js";
import type { Backend, IrohEndpointOptions } from "../iroh/backend.js";
import { dialTarget } from "../iroh/dial-target.js";
import { BUSY } from "../iroh/errors.js";
import { closeLimitMs, untilFree } from "../iroh/free-sockets.js";
import { liveIds } from "../iroh/live-ids.js";
import { IrohNetwork, type NetworkCalls } from "../iroh/network.js";
import { retained } from "../iroh/retained.js";
import {
  type DialOptions,
  type LinkConnection,
  type LinkEndpoint,
  LinkError,
  type LinkErrorCode,
} from "../link/link.js";
import { AsyncQueue, limitDial, MAX_CONCURRENT_STREAMS } from "../link/link-rules.js";
import { ALPN_LEAF } from "../types.js";
import { NativeConnection } from "./connection.js";
import { NativeEvents, type Receiver, textOf } from "./events.js";
import { type BindOptions, Kind, type NativeModule } from "./interface.js";
import { sharesEventLoop } from "./quick-messages.js";

/** The maximum number of inbound connections that the library lets wait for a call of `accept`. */
const MAX_PENDING_INBOUND = 256;
/**
 * A dial continues for up to this long after its timeout if the caller has passed the callback `onLate`, which receives
 * the late connection.
 */
const LATE_LIMIT_MS = 60_000;
const IDLE_TIMEOUT_MS = 30_000;
const KEEP_ALIVE_MS = 5_000;
/**
 * The interval at which a home sends keep-alives to a leaf. It is so long that in practice only the leaf sends them.
 * The home still notices a dead leaf in time, because QUIC applies the leaf's shorter idle timeout at both ends.
 */
const HOME_KEEP_ALIVE_MS = 3_600_000;
/**
 * Leaves get a lower stream limit, because QUIC reserves memory for each allowed stream, and a home has thousands of
 * connections.
 */
const LEAF_STREAMS = 256;
const FOREVER_MS = 0x7fff_ffff;
/**
 * If a direct path dies, the connection is silent for this long before it switches to a relay. iroh's default is 15 s.
 */
const PATH_IDLE_TIMEOUT_MS = 8_000;
const CONNECT_FAILURES: readonly LinkErrorCode[] = ["unreachable", "timeout", "refused-alpn", "wrong-id", "closed"];
const WINDOW_BYTES = 8 * 2 ** 20;

let events: NativeEvents | undefined;

/** Scales the QUIC receive window of every connection by this factor. Does nothing without the native library. */
export const scaleNativeWindows = (scale: number): void => events?.native.setWindow?.(scale * WINDOW_BYTES);

/** Returns freed memory to the operating system. Does nothing without the native library. */
export const trimNativeMemory = (): void => events?.module.trimMemory?.();

export function nativeBackend(module: NativeModule): Backend {
  return {
    async open(options, sockets) {
      const bindOptions = bindOptionsOf(options, sockets);
      events ??= new NativeEvents(module, sharesEventLoop());
      const from = events;
      const { native } = from;
      const handle = native.bind(options.secretKey, bindOptions);
      // This timer keeps the process from exiting. The native library's own thread would not prevent the exit.
      const keepAlive = setInterval(() => {}, FOREVER_MS);
      const { kind, payload } = await from.next(handle);
      if (kind !== Kind.bound) {
        clearInterval(keepAlive);
        throw new Error(textOf(payload));
      }
      const [id = "", ...bound] = textOf(payload).split("\n");
      const close = async () => {
        const closed = from.next(handle);
        native.closeEndpoint(handle);
        await closed;
        clearInterval(keepAlive);
      };
      return {
        id,
        sockets: bound,
        close,
        start: (usable) => new NativeEndpoint(from, handle, id, usable, options, close),
      };
    },
  };
}

function bindOptionsOf(options: IrohEndpointOptions, sockets: readonly string[]): BindOptions {
  const idleTimeoutMs = options.idleTimeoutMs ?? IDLE_TIMEOUT_MS;
  const quietMs = Math.round(options.leafKeepAliveMs ?? HOME_KEEP_ALIVE_MS);
  return {
    alpns: options.alpns,
    bind: sockets,
    relays: options.relays === true,
    relayCertificates: (options.relayCertificates ?? []).flatMap(certificatesIn),
    // Send at least three keep-alives per idle timeout, so that two of them may be lost.
    keepAliveMs: Math.min(KEEP_ALIVE_MS, idleTimeoutMs / 3),
    idleTimeoutMs,
    pathIdleTimeoutMs: PATH_IDLE_TIMEOUT_MS,
    maxStreams: MAX_CONCURRENT_STREAMS,
    quiet: { alpn: ALPN_LEAF, keepAliveMs: quietMs, idleTimeoutMs: 3 * quietMs, maxStreams: LEAF_STREAMS },
  };
}

function certificatesIn(pem: string): Uint8Array[] {
  const texts = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  try {
    if (texts.length > 0) return texts.map((text) => new X509Certificate(text).raw);
  } catch {
    // Fall through to the MESH_E_BAD_OPTION below, which is clearer than the parser's error.
  }
  throw new MeshError("MESH_E_BAD_OPTION", "the relay's certificate is not in PEM format");
}

class NativeEndpoint implements LinkEndpoint, Receiver {
  readonly binding = "native";
  readonly id: string;
  readonly network: IrohNetwork | undefined;
  readonly #events: NativeEvents;
  readonly #handle: number;
  readonly #bound: readonly string[];
  readonly #clock: Clock;
  readonly #closeLimitMs: number;
  readonly #closeSockets: () => Promise<void>;
  readonly #inbound = new AsyncQueue<NativeConnection>(MAX_PENDING_INBOUND);
  readonly #connections = new Set<NativeConnection>();
  /** For each dial in progress, the function that rejects it. */
  readonly #dials = new Map<number, (error: LinkError) => void>();
  #closing: Promise<void> | undefined;

  constructor(
    events: NativeEvents,
    handle: number,
    id: string,
    bound: readonly string[],
    options: IrohEndpointOptions,
    closeSockets: () => Promise<void>,
  ) {
    this.#events = events;
    this.#handle = handle;
    this.id = id;
    this.#bound = bound;
    this.#clock = options.clock ?? systemClock;
    this.#closeLimitMs = closeLimitMs(options.bind);
    this.#closeSockets = closeSockets;
    this.network =
      options.relays === true
        ? new IrohNetwork(networkCalls(events, handle), options.leafKeepAliveMs !== undefined)
        : undefined;
    retained.nativeEndpoints.add(this);
    events.receivers.set(handle, this);
  }

  onEvent(kind: number, aux: number, payload: Uint8Array): void {
    if (kind !== Kind.incoming) return;
    const connection = this.#adopt(aux, payload, "inbound");
    if (!this.#inbound.push(connection)) connection.close(0, "shutdown");
  }

  #adopt(handle: number, peer: Uint8Array, direction: "inbound" | "outbound"): NativeConnection {
    const connection = new NativeConnection(this.#events, handle, peer, direction);
    this.#connections.add(connection);
    void connection.closed.then(() => this.#connections.delete(connection));
    return connection;
  }

  boundAddresses(): readonly string[] {
    return this.#bound;
  }

  setAlpns(alpns: readonly string[]): void {
    this.#events.native.setAlpns(this.#handle, alpns);
  }

  async connect(
    remoteId: string,
    addresses: readonly string[],
    alpn: string,
    options: DialOptions,
  ): Promise<LinkConnection> {
    if (this.#closing !== undefined) throw new LinkError("closed", "the endpoint is closed");
    const { sockets, relay } = dialTarget(this, remoteId, addresses);
    const targets = relay === undefined ? sockets : [...sockets, relay];
    let dial: number;
    try {
      dial = this.#events.native.connect(
        this.#handle,
        hexToBytes(remoteId),
        targets,
        alpn,
        LATE_LIMIT_MS + options.timeoutMs,
      );
    } catch (error) {
      throw new LinkError("invalid-argument", "the peer's id is not a public key", { cause: error });
    }
    const cancel = () => {
      if (options.onLate === undefined) this.#cancel(dial);
    };
    return limitDial(this.#clock, this.#outcomeOf(dial), options, () => this.#closing !== undefined, cancel);
  }

  #outcomeOf(dial: number): Promise<NativeConnection> {
    return new Promise((resolve, reject) => {
      this.#dials.set(dial, reject);
      this.#events.receivers.set(dial, {
        onEvent: (kind, aux, payload) => {
          this.#dials.delete(dial);
          this.#events.receivers.delete(dial);
          if (kind === Kind.connected) resolve(this.#adopt(dial, payload, "outbound"));
          else reject(connectFailure(aux, textOf(payload) || "no answer"));
        },
      });
    });
  }

  #cancel(dial: number): void {
    this.#dials.delete(dial);
    this.#events.receivers.delete(dial);
    this.#events.native.cancel(dial);
  }

  async accept(): Promise<LinkConnection | null> {
    const connection = await this.#inbound.next();
    if (connection !== null) this.#events.native.accepted(this.#handle);
    return connection;
  }

  close(code: number, reason: string): Promise<void> {
    this.#closing ??= this.#shutDown(code, reason);
    return this.#closing;
  }

  async #shutDown(code: number, reason: string): Promise<void> {
    for (const [dial, reject] of [...this.#dials]) {
      this.#cancel(dial);
      reject(new LinkError("closed", "the endpoint is closed"));
    }
    for (const connection of this.#connections) connection.close(code, reason);
    this.#inbound.end(true);
    const isClosed = this.#closeSockets().then(() => untilFree(this.#bound));
    await withTimeout(this.#clock, isClosed, this.#closeLimitMs, () => new Error("slow close")).catch(() => {});
    retained.nativeEndpoints.delete(this);
    liveIds.delete(this.id);
  }
}

function networkCalls(events: NativeEvents, endpoint: number): NetworkCalls {
  const { native } = events;
  const add = (target: string) => events.next(native.changeNetwork(endpoint, target, true));
  const remove = (target: string) => events.next(native.changeNetwork(endpoint, target, false));
  return {
    insertRelay: add,
    removeRelay: remove,
    addAddress: add,
    removeAddress: remove,
    homeRelay: () => native.homeRelay(endpoint),
  };
}

function connectFailure(code: number, text: string): LinkError {
  return new LinkError(BUSY.test(text) ? "busy" : (CONNECT_FAILURES[code] ?? "unreachable"), text);
}
