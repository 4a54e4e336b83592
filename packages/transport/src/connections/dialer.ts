/**
 * Dials peers, one dial per peer at a time. If a peer refuses because it is busy, the dialer retries for up to a
 * second. A flood of unknown callers at that peer can therefore delay the mesh's members, but cannot keep them from
 * connecting.
 *
 * The dialer tries `/meshwork/1` first, and `/iroh-gossip/1` if the peer refuses that protocol. A timeout is not a
 * refusal. The order is reversed if an earlier dial showed that the peer is foreign, which means that it runs another
 * implementation. The timeout adapts to how fast peers answer (`DialTimeout`).
 *
 * A node that is just starting may refuse the first protocol and accept the second a moment later. A node registers
 * both protocols together, so by then it would also accept the first. The dialer therefore tries `/meshwork/1` again. A
 * peer counts as foreign only if it refuses that protocol twice.
 *
 * If either side does not admit the other, further dials to the peer fail at once until a pause is over (`#refused`).
 *
 * If the peer does not answer, the dialer looks up the peer's addresses once (option `lookUp`), and tries again if it
 * finds new ones.
 *
 * A peer that restarts may have a new address. If this node learns new addresses during a dial, the next call of `dial`
 * starts a second dial. The first connection to the peer, whichever side opened it, then resolves all waiting calls.
 *
 * A connection that was dialled with `forCalls` carries no gossip, so a caller that needs gossip starts another dial.
 *
 * `Transport` owns the dialer. A dial is removed when it settles, or when a dial to newer addresses replaces it. A dial
 * lasts at most twice `dialTimeoutMaxMs`, plus the timeouts of the look-up and the handshake.
 */
import { DialTimes, MeshError, setNewest } from "@meshwork/protocol";
import { isRefusal } from "../admission/refusals.js";
import { type Clock, Deferred } from "../clock.js";
import { closeToken } from "../close-tokens.js";
import type { TransportLimits } from "../limits.js";
import { type LinkConnection, type LinkEndpoint, LinkError } from "../link/link.js";
import { ALPN_GOSSIP, ALPN_LEAF, ALPN_MESHWORK, CloseCode } from "../types.js";
import type { PeerConnection } from "./peer-connection.js";

const BUSY_RETRY_MS = 40;
const BUSY_LIMIT_MS = 1_000;

/**
 * The back-off after a refusal. The maximum is short, because an operator who has just admitted a node is waiting for
 * it to connect.
 */
const FIRST_PAUSE_MS = 500;
const MAX_PAUSE_MS = 15_000;

export type LookUpPeer = (peerId: string, known: readonly string[]) => Promise<readonly string[]>;

export interface DialerOptions {
  readonly endpoint: LinkEndpoint;
  readonly clock: Clock;
  readonly limits: TransportLimits;
  readonly addressesOf: (peerId: string) => readonly string[];
  readonly lookUp: LookUpPeer;
  /**
   * True for a leaf. A leaf asks for a quiet (low-traffic) connection, and falls back to an ordinary connection if the
   * peer runs an earlier version.
   */
  readonly isLeaf?: boolean;
  /** Exchanges the handshake messages (hellos) with the peer, and registers the connection. Rejects if that fails. */
  readonly establish: (link: LinkConnection, forCalls: boolean) => Promise<PeerConnection>;
  readonly onLate: (link: LinkConnection) => void;
  readonly onFailed: (peerId: string, code: string) => void;
}

interface Wanted {
  readonly peerId: string;
  readonly addresses: readonly string[];
  readonly forCalls: boolean;
}

interface Target extends Wanted {
  readonly deadlineMs: number;
}

/** Records that a dial failed because one side did not admit the other. The dialer tries again only after `untilMs`. */
interface Refusal {
  readonly error: MeshError;
  readonly pauseMs: number;
  readonly untilMs: number;
}

interface Dial {
  readonly addresses: readonly string[];
  readonly forCalls: boolean;
  /** Resolves with the first connection to the peer, whichever side opened it. */
  readonly reached: Deferred<PeerConnection>;
}

export class Dialer {
  readonly #options: DialerOptions;
  /**
   * Maps each peer that refused `/meshwork/1` to the time until which `/iroh-gossip/1` is tried first. If the map is
   * full, the oldest entry is removed.
   */
  readonly #foreignUntilMs = new Map<string, number>();
  /**
   * The last refusal of each peer. An entry is removed when the peer connects, or if it is the oldest in a full map.
   */
  readonly #refusals = new Map<string, Refusal>();
  readonly #timeout: DialTimeout;
  readonly #times = new DialTimes();
  readonly #dials = new Map<string, Dial>();

  constructor(options: DialerOptions) {
    this.#options = options;
    this.#timeout = new DialTimeout(options.limits.dialTimeoutMs, options.limits.dialTimeoutMaxMs);
  }

  sizes() {
    return { dials: this.#dials.size, foreignPeers: this.#foreignUntilMs.size, refusingPeers: this.#refusals.size };
  }

  /** The shortest duration among the last three successful dials, or 0 if fewer than three dials succeeded recently. */
  get recentMs(): number {
    return this.#times.recentMs(this.#options.clock.now());
  }

  /**
   * Dials a peer. If a running dial already tries all addresses that this node has for the peer, returns the result of
   * that dial instead. Rejects with a MeshError.
   */
  dial(peerId: string, forCalls = false): Promise<PeerConnection> {
    const addresses = this.#options.addressesOf(peerId);
    const running = this.#dials.get(peerId);
    const isEnough = running !== undefined && (forCalls || !running.forCalls);
    if (isEnough && addresses.every((known) => running.addresses.includes(known))) return running.reached.promise;
    const reached = new Deferred<PeerConnection>();
    const dial = { addresses, forCalls: forCalls && running?.forCalls !== false, reached };
    const settled = () => {
      if (this.#dials.get(peerId) === dial) this.#dials.delete(peerId);
    };
    reached.promise.then(settled, settled);
    // If an earlier dial to this peer is still running, its callers get the connection of whichever dial succeeds
    // first.
    if (running !== undefined) reached.promise.then(running.reached.resolve, running.reached.reject);
    this.#dials.set(peerId, dial);
    this.#attemptAnywhere({ peerId, addresses, forCalls: dial.forCalls }).then(reached.resolve, (error: unknown) => {
      // Ignore the failure if another connection has already resolved this dial, or a newer dial has replaced it.
      if (this.#dials.get(peerId) !== dial) return;
      this.#options.onFailed(peerId, error instanceof LinkError || error instanceof MeshError ? error.code : "failed");
      reached.reject(asMeshError(peerId, error));
    });
    return reached.promise;
  }

  /** Call this when a peer has a new connection. It resolves the callers that wait for a dial to that peer. */
  connected(connection: PeerConnection): void {
    this.#refusals.delete(connection.peerId);
    const dial = this.#dials.get(connection.peerId);
    if (dial?.forCalls || !connection.isForCalls) dial?.reached.resolve(connection);
  }

  async #attemptAnywhere(wanted: Wanted): Promise<PeerConnection> {
    const { peerId, addresses: known } = wanted;
    const refusal = this.#refusals.get(peerId);
    if (refusal !== undefined && this.#options.clock.now() < refusal.untilMs) throw refusal.error;
    try {
      return await this.#attempt(wanted);
    } catch (error) {
      const isSilent = error instanceof LinkError && (error.code === "timeout" || error.code === "unreachable");
      const found = isSilent ? await this.#options.lookUp(peerId, known) : [];
      if (found.length === 0) throw error;
      return await this.#attempt({ ...wanted, addresses: found });
    }
  }

  async #attempt(wanted: Wanted): Promise<PeerConnection> {
    const { clock } = this.#options;
    const { peerId, forCalls } = wanted;
    const target = { ...wanted, deadlineMs: clock.now() + this.#timeout.timeoutMs(clock.now()) };
    const isForeign = this.#isForeign(peerId);
    const first = this.#options.isLeaf ? ALPN_LEAF : isForeign ? ALPN_GOSSIP : ALPN_MESHWORK;
    const second = first === ALPN_MESHWORK ? ALPN_GOSSIP : ALPN_MESHWORK;
    const link = (await this.#connectIfSpoken(target, first)) ?? (await this.#connect(target, second));
    if (link.alpn !== ALPN_GOSSIP) this.#foreignUntilMs.delete(peerId);
    else if (!isForeign) return this.#establish(await this.#confirmForeign(target, link), forCalls);
    return this.#establish(link, forCalls);
  }

  #isForeign(peerId: string): boolean {
    return this.#options.clock.now() < (this.#foreignUntilMs.get(peerId) ?? 0);
  }

  /**
   * Tries `/meshwork/1` once more, and returns that connection. Returns `gossip` if the peer refuses the protocol
   * again.
   */
  async #confirmForeign(target: Target, gossip: LinkConnection): Promise<LinkConnection> {
    let isForeign = false;
    try {
      const own = await this.#connectIfSpoken(target, ALPN_MESHWORK);
      isForeign = own === undefined;
      if (own !== undefined) return own;
    } finally {
      if (!isForeign) gossip.close(CloseCode.superseded, closeToken(CloseCode.superseded));
    }
    const { clock, limits } = this.#options;
    setNewest(this.#foreignUntilMs, target.peerId, clock.now() + limits.foreignMemoryMs, limits.maxForeign);
    return gossip;
  }

  /** Returns undefined if the peer refuses the protocol. */
  async #connectIfSpoken(target: Target, alpn: string): Promise<LinkConnection | undefined> {
    try {
      return await this.#connect(target, alpn);
    } catch (error) {
      if (error instanceof LinkError && error.code === "refused-alpn") return undefined;
      throw error;
    }
  }

  /** Connects to the peer. If the peer refuses because it is busy, retries for up to `BUSY_LIMIT_MS`. */
  async #connect(target: Target, alpn: string): Promise<LinkConnection> {
    const { clock } = this.#options;
    const busyUntilMs = clock.now() + BUSY_LIMIT_MS;
    for (;;) {
      try {
        return await this.#connectOnce(target, alpn);
      } catch (error) {
        const isBusy = error instanceof LinkError && error.code === "busy";
        if (!isBusy || clock.now() >= busyUntilMs) throw error;
      }
      await new Promise<void>((resolve) => clock.setTimer(resolve, BUSY_RETRY_MS));
    }
  }

  async #connectOnce({ peerId, addresses, deadlineMs }: Target, alpn: string): Promise<LinkConnection> {
    const { endpoint, clock, onLate } = this.#options;
    const startMs = clock.now();
    const timeoutMs = Math.max(1, deadlineMs - startMs);
    const recordDuration = () => {
      const nowMs = clock.now();
      this.#timeout.succeeded(nowMs - startMs, nowMs);
      this.#times.succeeded(nowMs - startMs, nowMs);
    };
    const onLateSuccess = (link: LinkConnection) => {
      recordDuration();
      const isUnconfirmed = alpn === ALPN_GOSSIP && !this.#isForeign(peerId);
      if (isUnconfirmed) link.close(CloseCode.superseded, closeToken(CloseCode.superseded));
      else onLate(link);
    };
    const connectOptions = { timeoutMs, onLate: onLateSuccess };
    const link = await endpoint.connect(peerId, addresses, alpn, connectOptions).catch((error) => {
      if (error instanceof LinkError && error.code === "timeout") this.#timeout.timedOut(clock.now());
      throw error;
    });
    recordDuration();
    return link;
  }

  #establish(link: LinkConnection, forCalls: boolean): Promise<PeerConnection> {
    return this.#options.establish(link, forCalls).catch((error: unknown) => {
      if (isRefusal(error)) this.#refused(link.remoteId, error, forCalls);
      throw error;
    });
  }

  /**
   * Pauses dials to a peer after one side has refused to admit the other. The pause doubles with each refusal. It does
   * not grow if `forCalls` is true, because such dials happen only when a program makes a call.
   */
  #refused(peerId: string, error: MeshError, forCalls: boolean): void {
    const before = forCalls ? undefined : this.#refusals.get(peerId);
    const pauseMs = before === undefined ? FIRST_PAUSE_MS : Math.min(2 * before.pauseMs, MAX_PAUSE_MS);
    setNewest(
      this.#refusals,
      peerId,
      { error, pauseMs, untilMs: this.#options.clock.now() + pauseMs },
      this.#options.limits.maxForeign,
    );
  }
}

function asMeshError(peerId: string, error: unknown): MeshError {
  if (error instanceof MeshError) return error;
  const why = error instanceof Error ? error.message : String(error);
  return new MeshError("MESH_E_UNREACHABLE", `${peerId}: ${why}`, { cause: error });
}

/**
 * The timeout for dials. It is short while peers answer quickly, and grows while they answer slowly. On a loaded
 * machine or a slow path, an abandoned dial costs both ends as much as a successful one. With a fixed timeout, a mesh
 * that starts under these conditions could keep repeating dials that time out.
 *
 * `Dialer` owns the only instance.
 */
const DURATION_FACTOR = 3;
const TIMEOUT_GROWTH = 1.5;
/**
 * How long the measured duration of a dial influences the timeout of later dials. Without this limit, one dial during
 * which the node was frozen could lengthen the timeout for good.
 */
const REMEMBERED_MS = 60_000;

export class DialTimeout {
  readonly #minMs: number;
  readonly #maxMs: number;
  #timeoutMs: number;
  #last: { readonly tookMs: number; readonly atMs: number } | undefined;

  constructor(minMs: number, maxMs: number) {
    this.#minMs = minMs;
    this.#maxMs = maxMs;
    this.#timeoutMs = minMs;
  }

  timeoutMs(nowMs: number): number {
    return this.#isOutdated(nowMs) ? this.#minMs : this.#timeoutMs;
  }

  /**
   * Records a successful dial. The timeout becomes three times that dial's duration, but shrinks by at most half per
   * dial.
   */
  succeeded(tookMs: number, nowMs: number): void {
    this.#set(Math.max(DURATION_FACTOR * tookMs, this.timeoutMs(nowMs) / 2));
    this.#last = { tookMs, atMs: nowMs };
  }

  /**
   * Lengthens the timeout after a dial has timed out. If the last successful dial was quick, the timeout stays as it
   * is, because this peer is probably just dead.
   */
  timedOut(nowMs: number): void {
    const wasQuick = this.#last !== undefined && DURATION_FACTOR * this.#last.tookMs <= this.#minMs;
    if (!wasQuick && !this.#isOutdated(nowMs)) this.#set(this.#timeoutMs * TIMEOUT_GROWTH);
  }

  #isOutdated(nowMs: number): boolean {
    return this.#last !== undefined && nowMs - this.#last.atMs > REMEMBERED_MS;
  }

  #set(timeoutMs: number): void {
    this.#timeoutMs = Math.min(this.#maxMs, Math.max(this.#minMs, timeoutMs));
  }
}
