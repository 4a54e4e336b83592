/**
 * Opens connections to peers. A dial is one attempt to connect. Callers that want the same peer normally share one
 * dial. If a peer refuses because it is busy, the dialer retries for up to a second. If strangers flood that peer with
 * connections, the mesh's members are therefore delayed, but can still connect.
 *
 * The dialer tries the protocol `/meshwork/1` first, and `/iroh-gossip/1` if the peer refuses `/meshwork/1`. The order
 * is reversed if an earlier dial showed that the peer is foreign, which means that it does not run meshwork. After a
 * timeout, the dialer does not try the other protocol. The timeout adapts to how fast peers answer (`DialTimeout`).
 *
 * A meshwork node can look foreign while it starts. It refuses `/meshwork/1` because it has registered no protocol yet,
 * then registers both protocols, and accepts `/iroh-gossip/1`. The dialer therefore tries `/meshwork/1` again. A peer
 * counts as foreign only if it refuses that protocol twice.
 *
 * If either side does not admit the other, further dials to the peer fail at once until a pause is over (`#refused`).
 *
 * If the peer does not answer, the dialer looks up the peer's addresses once (option `lookUp`), and tries again if it
 * finds new ones.
 *
 * In two cases, a caller starts a second dial while the first dial keeps running:
 * - This node has learned a new address of the peer, for example because the peer has restarted. All waiting callers
 *   then get the first connection to the peer, whichever side opened it.
 * - The caller needs gossip, but the first dial was started with `forCalls`, which opens a connection without gossip.
 *
 * `Transport` owns the dialer. The dialer tracks only the newest dial to each peer, until that dial succeeds or fails.
 * A dial lasts at most twice `dialTimeoutMaxMs`, plus the timeouts of the look-up and the handshake.
 */
import { backOffMs, MeshError, setNewest } from "@meshwork/base";
import { DialTimes } from "@meshwork/protocol";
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
  readonly retries: number;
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

  /** Fails the callers that wait for a dial. They would otherwise wait for a look-up or a timeout after the close. */
  close(): void {
    for (const { reached } of this.#dials.values()) reached.reject(new MeshError("MESH_E_CLOSED", ""));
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
   * Called after the peer has refused `/meshwork/1` and accepted the connection `gossip`. Tries `/meshwork/1` once
   * more. Returns the new connection if the peer accepts it, and `gossip` if the peer refuses again.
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
   * Pauses dials to a peer after one side has refused to admit the other. The pause doubles with each refusal. If
   * `forCalls` is true, the pause stays at its minimum. Such dials need no back-off, because they do not repeat by
   * themselves: each is caused by a program's call.
   */
  #refused(peerId: string, error: MeshError, forCalls: boolean): void {
    const before = forCalls ? undefined : this.#refusals.get(peerId);
    const retries = before === undefined ? 0 : before.retries + 1;
    setNewest(
      this.#refusals,
      peerId,
      { error, retries, untilMs: this.#options.clock.now() + backOffMs(FIRST_PAUSE_MS, MAX_PAUSE_MS, retries) },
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
 * The timeout for dials. It is short while peers answer quickly, and grows while they answer slowly. A fixed timeout
 * could be too short on a loaded machine or a slow path. A dial that times out costs both ends as much work as a
 * successful dial. The retries would therefore keep the load high, and could time out again and again.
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
   * Records a successful dial. The timeout for later dials becomes three times this dial's duration, but at least half
   * of the previous timeout.
   */
  succeeded(tookMs: number, nowMs: number): void {
    this.#set(Math.max(DURATION_FACTOR * tookMs, this.timeoutMs(nowMs) / 2));
    this.#last = { tookMs, atMs: nowMs };
  }

  /**
   * Lengthens the timeout after a dial has timed out. If the last successful dial to any peer was quick, the timeout
   * stays as it is. The peer that did not answer is then probably dead rather than slow.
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
