/**
 * Implements `LinkEndpoint` with the npm package `@number0/iroh`.
 *
 * Three rules keep the binding from aborting the process or losing the endpoint:
 * - Never call `watch*`, `setLogLevel`, or the builder after `bind()`. They abort the process.
 * - Pass only values created in this file to native arguments. A wrong class instead of `EndpointAddr` causes a bus
 *   error, not an exception.
 * - Keep an `acceptNext()` pending as long as the endpoint lives, even on pure clients. Otherwise the endpoint is
 *   garbage-collected.
 */
import { isMainThread } from "node:worker_threads";
import { bytesToHex, hexToBytes, MeshError, setNewest } from "@meshwork/base";
import type { Endpoint, EndpointAddr } from "@number0/iroh/index.js";
import { type Clock, systemClock, withTimeout } from "../clock.js";
import { asciiToNative, fromNative, toNative } from "../link/bytes.js";
import { type DialOptions, type LinkConnection, type LinkEndpoint, LinkError } from "../link/link.js";
import { AsyncQueue, limitDial } from "../link/link-rules.js";
import { completed, localFamilies } from "./addresses.js";
import type { Backend, IrohEndpointOptions } from "./backend.js";
import { IrohConnection } from "./connection.js";
import { dialTarget } from "./dial-target.js";
import { connectError } from "./errors.js";
import { closeLimitMs, collectUntilFree } from "./free-sockets.js";
import { liveIds } from "./live-ids.js";
import { NativeObjects } from "./native-objects.js";
import { IrohNetwork, type NetworkCalls } from "./network.js";
import { retained } from "./retained.js";

/**
 * The maximum number of incoming connections that are either in their handshake or waiting to be accepted. Further
 * connections are refused.
 */
const MAX_PENDING_INBOUND = 256;
/**
 * Number of concurrent `acceptNext()` calls. Each call accepts one connection per turn of the event loop. With a single call,
 * dials to a busy node would time out and be repeated.
 */
const ACCEPTING_AT_ONCE = 8;
/**
 * The minimum time between dials to a peer whose relay is dead. For each dial, iroh queues up to 12 datagrams for the
 * dead relay. Once 64 such datagrams are queued, iroh stops sending to all other relays too. Only the npm package of
 * iroh has this problem, because the native library is patched (scripts/lib/patched-iroh.mjs).
 */
const DEAD_RELAY_DIAL_MS = 30_000;
const MAX_DEAD_RELAY_DIALS = 256;

type Incoming = NonNullable<Awaited<ReturnType<Endpoint["acceptNext"]>>>;

export const npmBackend: Backend = {
  async open(options, sockets) {
    if ((options.relayCertificates?.length ?? 0) > 0) {
      throw new MeshError(
        "MESH_E_BAD_OPTION",
        "own certificates for relays need the native library (`npm run native`)",
      );
    }
    const binding = await loadBinding();
    const builder = binding.Endpoint.builder();
    binding.presetMinimal(builder);
    builder.secretKey(toNative(options.secretKey));
    builder.alpns(options.alpns.map(asciiToNative));
    const { RelayMode, RelayMap } = binding;
    builder.relayMode(options.relays === true ? RelayMode.custom(RelayMap.empty()) : RelayMode.disabled());
    for (const socket of completed(sockets, localFamilies())) builder.bindAddr(socket);
    const native = await builder.bind();
    retained.endpoints.add(native);
    closeWithWorker();
    return {
      id: bytesToHex(fromNative(native.id().toBytes())),
      sockets: native.boundSockets(),
      close: async () => {
        await native.close();
        retained.endpoints.delete(native);
      },
      start: (bound) => new IrohEndpoint(binding, native, bound, options),
    };
  },
};

class IrohEndpoint implements LinkEndpoint {
  readonly binding = "npm";
  readonly id: string;
  readonly network: IrohNetwork | undefined;
  readonly #library: Binding;
  readonly #objects = new NativeObjects();
  readonly #bound: readonly string[];
  /**
   * Whether other nodes might have learned this endpoint's port. False if the endpoint has never listened for incoming
   * connections.
   */
  #isKnown: boolean;
  readonly #clock: Clock;
  readonly #closeLimitMs: number;
  readonly #inbound = new AsyncQueue<LinkConnection>(MAX_PENDING_INBOUND);
  readonly #connections = new Set<IrohConnection>();
  /**
   * For each peer whose relay does not answer, the time at which this node last dialled the peer. If the map is full,
   * the oldest entry is removed.
   */
  readonly #deadRelayDials = new Map<string, number>();
  #handshakes = 0;
  #closing: Promise<void> | undefined;

  constructor(binding: Binding, native: Endpoint, bound: readonly string[], options: IrohEndpointOptions) {
    this.network =
      options.relays === true
        ? new IrohNetwork(this.#networkCalls(), options.leafKeepAliveMs !== undefined)
        : undefined;
    this.#library = binding;
    this.#objects.add(this, native);
    this.#bound = bound;
    this.#isKnown = options.alpns.length > 0;
    this.#clock = options.clock ?? systemClock;
    this.#closeLimitMs = closeLimitMs(options.bind);
    this.id = bytesToHex(fromNative(native.id().toBytes()));
    for (let pump = 0; pump < ACCEPTING_AT_ONCE; pump++) void this.#pump();
  }

  /** The wrapped native endpoint. The getter throws once the endpoint is closed. */
  get #native(): Endpoint {
    return this.#objects.of(this);
  }

  #networkCalls(): NetworkCalls {
    return {
      insertRelay: async (url) => this.#native.insertRelay({ url }),
      removeRelay: async (url) => this.#native.removeRelay(url),
      addAddress: async (address) => this.#native.addExternalAddr(address),
      removeAddress: async (address) => this.#native.removeExternalAddr(address),
      homeRelay: () => (this.#objects.isCleared ? null : this.#native.addr().relayUrl()),
    };
  }

  boundAddresses(): readonly string[] {
    return this.#bound;
  }

  setAlpns(alpns: readonly string[]): void {
    this.#isKnown ||= alpns.length > 0;
    if (!this.#objects.isCleared) this.#native.setAlpns(alpns.map(asciiToNative));
  }

  async #pump(): Promise<void> {
    for (;;) {
      let incoming: Incoming | null;
      try {
        incoming = await this.#native.acceptNext();
      } catch {
        incoming = null;
      }
      if (incoming === null) break;
      if (this.#closing !== undefined || this.#handshakes + this.#inbound.size >= MAX_PENDING_INBOUND) {
        void incoming.refuse().catch(() => {});
        continue;
      }
      void this.#handshake(incoming);
    }
    this.#inbound.end();
  }

  async #handshake(incoming: Incoming): Promise<void> {
    this.#handshakes += 1;
    try {
      const accepting = await incoming.accept();
      const connection = this.#adopt(new IrohConnection(await accepting.connect(), "inbound", this.#objects));
      if (this.#closing !== undefined || !this.#inbound.push(connection)) connection.close(0, "shutdown");
    } catch {
      // An unknown peer's handshake failed (wrong ALPN, wrong key, or the peer gave up). No caller needs this error.
    } finally {
      this.#handshakes -= 1;
    }
  }

  #adopt(connection: IrohConnection): IrohConnection {
    this.#connections.add(connection);
    void connection.closed.then(() => this.#connections.delete(connection));
    return connection;
  }

  async connect(
    remoteId: string,
    addresses: readonly string[],
    alpn: string,
    options: DialOptions,
  ): Promise<LinkConnection> {
    if (this.#closing !== undefined) throw new LinkError("closed", "the endpoint is closed");
    const { sockets, relay } = dialTarget(this, remoteId, addresses);
    this.#limitDeadRelayDials(remoteId, addresses);
    let target: EndpointAddr;
    try {
      const { EndpointAddr, EndpointId } = this.#library;
      target = new EndpointAddr(EndpointId.fromBytes(toNative(hexToBytes(remoteId))), relay, [...sockets]);
    } catch (error) {
      throw new LinkError("invalid-argument", "the peer's id is not a public key", { cause: error });
    }
    const attempt = this.#native.connect(target, asciiToNative(alpn)).then(
      (native) => this.#adopt(new IrohConnection(native, "outbound", this.#objects)),
      (error: unknown) => {
        throw connectError(error);
      },
    );
    return limitDial(this.#clock, attempt, options, () => this.#closing !== undefined);
  }

  #limitDeadRelayDials(remoteId: string, addresses: readonly string[]): void {
    if (!addresses.some((address) => this.network?.isAvoided(address))) return;
    const nowMs = this.#clock.now();
    const lastMs = this.#deadRelayDials.get(remoteId);
    if (lastMs !== undefined && nowMs - lastMs < DEAD_RELAY_DIAL_MS)
      throw new LinkError("unreachable", "its relay does not answer; the next attempt follows within half a minute");
    setNewest(this.#deadRelayDials, remoteId, nowMs, MAX_DEAD_RELAY_DIALS);
  }

  accept(): Promise<LinkConnection | null> {
    return this.#inbound.next();
  }

  close(code: number, reason: string): Promise<void> {
    this.#closing ??= this.#shutDown(code, reason);
    return this.#closing;
  }

  async #shutDown(code: number, reason: string): Promise<void> {
    for (const connection of this.#connections) connection.close(code, reason);
    for (const connection of this.#inbound.end(true)) connection.close(code, reason);
    await this.#closeNative();
    this.#objects.clear();
    if (this.#isKnown) await collectUntilFree(this.#bound);
    liveIds.delete(this.id);
  }

  /**
   * Closes the native endpoint. This is a separate function, so that `#shutDown` holds no native objects while
   * it waits for their garbage collection. A suspended async function keeps the objects that it has used alive.
   */
  async #closeNative(): Promise<void> {
    const isClosed = this.#native.close();
    await withTimeout(this.#clock, isClosed, this.#closeLimitMs, () => new Error("slow close")).catch(() => {});
    // In a worker thread, let the pending native calls end, so that the thread can be terminated safely.
    if (!isMainThread) await new Promise((resolve) => setTimeout(resolve, PENDING_CALLS_MS));
    retained.endpoints.delete(this.#native);
  }
}

type Binding = typeof import("@number0/iroh/index.js");

let loaded: Promise<Binding> | undefined;

/**
 * Loads the npm package `@number0/iroh` when the first endpoint is bound. There are builds for some systems only.
 *
 * Throws MESH_E_PLATFORM if there is no build for this system, or if npm has not installed it.
 */
function loadBinding(): Promise<Binding> {
  loaded ??= import("@number0/iroh/index.js").catch((error: unknown) => {
    throw new MeshError("MESH_E_PLATFORM", `${process.platform} ${process.arch}`, { cause: error });
  });
  return loaded;
}

const EXIT_LIMIT_MS = 1_000;
/** The pending native calls end within this time after the endpoint is closed. */
const PENDING_CALLS_MS = 50;

let isWatching = false;

/**
 * Closes the endpoints of a worker thread when the thread ends by itself: by `process.exit`, by an error or because its
 * work is done.
 *
 * The npm package of iroh aborts the whole process if a thread ends while calls into its native code are pending. Every
 * open endpoint has such calls, so the thread closes its endpoints and waits for the calls to end. A thread that is
 * stopped from outside with `worker.terminate()` runs no more code, so this function cannot prevent the abort in that
 * case.
 */
function closeWithWorker(): void {
  if (isMainThread || isWatching) return;
  isWatching = true;
  process.on("exit", () => {
    const endpoints = [...retained.endpoints] as Endpoint[];
    if (endpoints.length === 0) return;
    for (const endpoint of endpoints) void endpoint.close().catch(() => {});
    const deadlineMs = performance.now() + EXIT_LIMIT_MS;
    while (endpoints.some((endpoint) => !endpoint.isClosed()) && performance.now() < deadlineMs) sleep(5);
    sleep(PENDING_CALLS_MS);
  });
}

/** Blocks the thread. No other way of waiting works while a thread exits. */
function sleep(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}
