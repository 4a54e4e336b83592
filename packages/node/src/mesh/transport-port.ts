/**
 * A `TransportPort` connects one mesh's membership protocol (`MeshPeer`) to the node's transport. Each of the node's
 * meshes has one. `MembershipDriver` owns these objects and ends them with `stop`.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import type { GossipInput, LaneFrame, MeshPeer, PeerPort, PeerTimer } from "@meshwork/protocol";
import { CloseCode, type Transport } from "@meshwork/transport";
import { reachableAt } from "../addresses/reachable-at.js";
import type { Swarm } from "../config/meshes.js";
import { SharedTimer } from "../timers/shared-timer.js";
import type { PeerStreams } from "./peer-streams.js";
import type { PingLimit } from "./ping-limit.js";
import type { SeedAddresses } from "./seed-addresses.js";

const DIAL_TIMEOUT_MS = 5_000;

export interface TransportPortOptions {
  readonly topic: Swarm;
  readonly transport: Transport;
  readonly streams: PeerStreams;
  readonly pings: PingLimit;
  readonly addresses: SeedAddresses;
  readonly gossip: (topic: Swarm, input: GossipInput) => void;
  /**
   * If the node is in several meshes, this is the `TransportPort` of the first one. The other meshes check their
   * neighbours at the same moments as the first mesh, so that the process wakes up less often.
   */
  readonly first: TransportPort | undefined;
  /** Called when a dial to a peer has failed. */
  readonly onUnreachable: (peerId: string) => void;
}

export class TransportPort implements PeerPort {
  readonly #options: TransportPortOptions;
  readonly #wake: WakeTimer;
  readonly #timers = new SharedTimer();
  #peer: MeshPeer | undefined;

  constructor(options: TransportPortOptions) {
    this.#options = options;
    this.#wake = new WakeTimer(() => this.#peer?.tick(), options.first === undefined ? undefined : options.first.#wake);
  }

  attach(peer: MeshPeer): void {
    this.#peer = peer;
  }

  stop(): void {
    this.#peer?.stop();
    this.#peer = undefined;
    this.#wake.stop();
    this.#timers.close();
  }

  now(): number {
    return performance.now();
  }

  timer(afterMs: number, callback: () => void): PeerTimer {
    const limit = this.#timers.start(afterMs, callback);
    return { cancel: () => this.#timers.stop(limit) };
  }

  wakeAt(ms: number): void {
    this.#wake.set(ms);
  }

  isConnected(peerId: string): boolean {
    return this.#options.transport.isConnected(peerId);
  }

  dial(peerId: string, addresses: readonly string[]): void {
    const { transport, onUnreachable } = this.#options;
    if (addresses.length > 0) transport.learnAddresses(peerId, addresses);
    else this.#learn(peerId);
    this.#options.addresses.connect(peerId, { timeoutMs: DIAL_TIMEOUT_MS }).then(
      () => this.#peer?.connected(peerId),
      () => {
        onUnreachable(peerId);
        this.#peer?.dialFailed(peerId);
      },
    );
  }

  disconnect(peerId: string): void {
    this.#options.transport.disconnect(peerId, CloseCode.probeTimeout);
  }

  ping(peerId: string, dial: boolean, asNeighbor: boolean): void {
    const { transport, pings } = this.#options;
    if (transport.isConnected(peerId)) {
      pings.ping(peerId, asNeighbor);
      return;
    }
    if (!dial) return;
    this.#learn(peerId);
    // Ignore a failed dial. The failure detector then sees the peer as silent.
    transport.connect(peerId).then(
      () => {
        if (this.#peer === undefined) return;
        this.#peer.heard(peerId);
        transport.heartbeat(peerId, asNeighbor);
      },
      () => {},
    );
  }

  /**
   * Whether a packet from the peer has arrived since `ms`. This queries the transport, because a QUIC acknowledgement
   * is a sign of life for which the transport emits no event.
   */
  wasHeardSince(peerId: string, ms: number): boolean {
    return (this.#options.transport.lastHeardMs(peerId) ?? Number.NEGATIVE_INFINITY) > ms;
  }

  contact(peerId: string): { readonly shared: boolean; readonly observer: boolean } {
    const { transport, topic } = this.#options;
    const hello = transport.peer(peerId)?.hello;
    if (hello === undefined) return { shared: true, observer: false };
    return { shared: hello.topics.includes(topic.topic), observer: hello.mesh !== topic.mesh };
  }

  newLane(): number {
    return this.#options.streams.newNumber();
  }

  open(peerId: string, lane: number, frame: LaneFrame): void {
    this.#learn(peerId);
    if (this.#peer !== undefined) this.#options.streams.open(this.#peer, peerId, lane, frame);
  }

  answer(_peerId: string, lane: number, frame: LaneFrame): void {
    this.#options.streams.answer(lane, frame);
  }

  endLane(_peerId: string, lane: number): void {
    this.#options.streams.end(lane);
  }

  gossip(input: GossipInput): void {
    if ("peers" in input) for (const peer of input.peers) this.#learn(peer);
    this.#options.gossip(this.#options.topic, input);
  }

  /**
   * Passes the peer's newest addresses from the directory to the transport, because gossip and streams dial by id
   * alone.
   */
  #learn(peerId: string): void {
    const entry = this.#peer?.directory.get(peerId);
    if (entry !== undefined) this.#options.transport.learnAddresses(peerId, reachableAt(entry.record));
  }
}

/** In Node.js, timers and the clock differ by up to a millisecond. A timer that fires this much early counts as due. */
const EARLY_MS = 1;
/** The interval between two liveness checks while all neighbours are healthy. */
const LOOK_MS = 1_000;
const MEET_STEP_MS = 100;
const TOGETHER_MS = 5;

/**
 * The single timer of one mesh's membership protocol. A node checks its neighbours in each mesh once a second, and
 * every wake-up costs CPU time. If the node is in several meshes, these checks should therefore share one wake-up. To
 * get there, the timers of all meshes but the first shift each check by up to 100 ms, until their checks coincide with
 * those of the first mesh. `TransportPort` owns the timer and ends it with `stop`.
 */
export class WakeTimer {
  readonly #wake: () => void;
  readonly #first: WakeTimer | undefined;
  /**
   * Runs a function in the async context in which this object was created. `#timer` is always set in that context.
   * Otherwise it could inherit the context of the user's program, because the program's API calls can cause the timer
   * to be set.
   */
  readonly #inOwnContext = AsyncLocalStorage.snapshot();
  #timer: NodeJS.Timeout | undefined;
  #armedForMs = Number.POSITIVE_INFINITY;
  /**
   * The wake-up time that the membership protocol requested. The timer actually fires at `#armedForMs`, which is later
   * if it was postponed to coincide with another mesh's timer.
   */
  #askedForMs = Number.POSITIVE_INFINITY;
  #isStopped = false;

  /**
   * If the node is in several meshes, `first` is the timer of its first mesh. This timer shifts its periodic wake-ups
   * until they coincide with those of `first`.
   */
  constructor(wake: () => void, first?: WakeTimer) {
    this.#wake = wake;
    this.#first = first;
  }

  /**
   * Arms the timer for `atMs`. If the timer is already armed for an earlier time, nothing changes. `atMs` is not
   * missed, because the membership protocol sets the timer again after each wake-up.
   */
  set(atMs: number): void {
    if (this.#isStopped || atMs >= this.#armedForMs || atMs === this.#askedForMs) return;
    clearTimeout(this.#timer);
    const nowMs = performance.now();
    this.#askedForMs = atMs;
    this.#armedForMs = this.#meeting(atMs, nowMs);
    const delayMs = Math.max(EARLY_MS, this.#armedForMs - nowMs + EARLY_MS);
    this.#timer = this.#inOwnContext(() => setTimeout(() => this.#fire(), delayMs).unref());
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  /**
   * Returns when to wake up for the requested time `atMs`. If `atMs` is one second from now, it is taken to be the
   * routine check of this mesh's neighbours. That check is postponed a little, so that it gradually coincides with the
   * same check in the node's first mesh. Any other time is returned unchanged.
   */
  #meeting(atMs: number, nowMs: number): number {
    const firstMs = this.#first === undefined ? Number.POSITIVE_INFINITY : this.#first.#armedForMs;
    if (!Number.isFinite(firstMs) || atMs - nowMs < LOOK_MS - TOGETHER_MS || atMs - nowMs > LOOK_MS) return atMs;
    const looks = Math.ceil((atMs - firstMs - TOGETHER_MS) / LOOK_MS);
    return Math.max(atMs, Math.min(firstMs + looks * LOOK_MS, atMs + MEET_STEP_MS));
  }

  #fire(): void {
    this.#armedForMs = Number.POSITIVE_INFINITY;
    this.#askedForMs = Number.POSITIVE_INFINITY;
    this.#wake();
  }
}
