/**
 * Simulates the incoming and outgoing requests and streams of one virtual node. A caller sees the same errors as
 * between real nodes.
 */
import { setMaxListeners } from "node:events";
import { MeshError, unlessAborted } from "@meshwork/base";
import type { VirtualClock } from "@meshwork/log/testing";
import type { Channel, Deflater, Network } from "@meshwork/replicator";
import { ChannelEnd, type Link } from "@meshwork/replicator/testing";
import type { Peer, PeerHandlers } from "../host.js";
import { OpeningTimeouts } from "../opening-timeouts.js";
import { codeOf, textOf } from "../values/user-values.js";
import { VirtualDeflater } from "./virtual-deflater.js";
import type { VirtualProcess } from "./virtual-process.js";

const TIMEOUT_MS = 5_000;
const RETRY_MS = 200;
/**
 * The latency up to which a peer counts as near. About half of the simulated connections between members are slower.
 */
const NEAR_MS = 30;

export interface VirtualNetworkOptions {
  readonly clock: VirtualClock;
  readonly life: VirtualProcess;
  readonly self: Peer;
  readonly compression: Network["compression"];
  /** Whether this node accepts a connection from the node `id`. */
  readonly admits: (id: string) => boolean;
  readonly handlers: () => PeerHandlers;
  /** Returns the simulated connection to a node, and that node's `VirtualNetwork` if the node is running. */
  readonly routeTo: (id: string) => { readonly link: Link; readonly target: VirtualNetwork | undefined };
}

export class VirtualNetwork implements Network {
  /** A closing node refuses new calls. */
  refusesCalls = false;
  readonly deflater: Deflater;
  /**
   * If `openingMs` is above 0, this node needs that long to accept a stream, and accepts one stream after the other. A
   * stream takes that time even if its caller has given up. `openings` counts the streams that have waited in this way.
   */
  readonly processor = { openingMs: 0, openings: 0, busyUntilMs: 0 };
  readonly #timeouts: OpeningTimeouts;
  readonly #options: VirtualNetworkOptions;
  readonly #streams = new Map<ChannelEnd, { readonly peer: VirtualNetwork; readonly isOutgoing: boolean }>();
  readonly #closed = new AbortController();

  constructor(options: VirtualNetworkOptions) {
    this.#options = options;
    this.deflater = new VirtualDeflater(options.life);
    this.#timeouts = new OpeningTimeouts(options.clock, (peer) => !options.routeTo(peer).link.isCut);
    setMaxListeners(0, this.#closed.signal);
  }

  get compression(): Network["compression"] {
    return this.#options.compression;
  }

  isFar(peer: string): boolean {
    return this.#options.routeTo(peer).link.latencyMs > NEAR_MS;
  }

  /** Acts as if a reachable node sent one packet each ms. */
  packetsFrom(peer: string): number | undefined {
    const { link, target } = this.#options.routeTo(peer);
    return link.isCut || target === undefined ? undefined : this.#options.clock.nowMs();
  }

  /** Resolves after a round trip to the node. Rejects if the node does not answer, or does not admit this node. */
  async connect(to: string): Promise<void> {
    await this.#options.life.sleep((await this.#reach(to)).link.latencyMs);
  }

  /** Counts the streams that this node has opened, and that have not ended. */
  get openStreams(): number {
    return [...this.#streams].filter(([end, { isOutgoing }]) => isOutgoing && !end.isFinished).length;
  }

  open(to: string, operation: string, body: Uint8Array, hasAlternative = false): Promise<Channel> {
    return unlessAborted(this.#open(to, operation, body, hasAlternative), this.#closed.signal);
  }

  request(to: string, operation: string, body: Uint8Array, timeoutMs = TIMEOUT_MS): Promise<Uint8Array> {
    return unlessAborted(this.#request(to, operation, body, timeoutMs), this.#closed.signal);
  }

  async #open(to: string, operation: string, body: Uint8Array, hasAlternative: boolean): Promise<Channel> {
    const { clock, life, self } = this.#options;
    const { link, target } = await this.#reach(to);
    if (target.processor.openingMs > 0)
      await this.#timeouts.run(to, hasAlternative, (timeoutMs) => this.#awaitProcessor(target, timeoutMs));
    const [near, far] = ChannelEnd.pair(clock, link, [life, target.#options.life], () => {});
    this.#track(near, target, true);
    target.#track(far, this, false);
    const failed = new AbortController();
    far.onFail = (error) => failed.abort(error);
    const serve = target.#options.handlers().streams[operation]!;
    serve(far, { from: self, body, signal: failed.signal }).then(
      () => far.end(),
      (error) => far.reset(error),
    );
    return near;
  }

  async #awaitProcessor({ processor }: VirtualNetwork, timeoutMs: number): Promise<void> {
    const { clock, life } = this.#options;
    processor.openings++;
    processor.busyUntilMs = Math.max(processor.busyUntilMs, clock.nowMs()) + processor.openingMs;
    const waitMs = processor.busyUntilMs - clock.nowMs();
    await life.sleep(Math.min(waitMs, timeoutMs));
    if (waitMs > timeoutMs) throw new MeshError("MESH_E_TIMEOUT", "no answer");
  }

  async #request(to: string, operation: string, body: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const { life, self } = this.#options;
    const { link, target } = await this.#reach(to);
    const answer = target.#options.handlers().requests[operation]!;
    return new Promise((resolve, reject) => {
      const cancel = life.after(timeoutMs, () => reject(new MeshError("MESH_E_TIMEOUT", operation)));
      const reply = (deliver: () => void) => {
        if (link.isCut || !target.#options.life.isAlive) return;
        cancel();
        life.after(link.latencyMs + (link.lossDelayMs?.(body.length) ?? 0), deliver);
      };
      answer({ from: self, body, signal: target.#closed.signal }).then(
        (bytes) => reply(() => resolve(bytes)),
        (error) => reply(() => reject(asSeenByPeer(error))),
      );
    });
  }

  async #reach(id: string): Promise<{ readonly link: Link; readonly target: VirtualNetwork }> {
    const { life, routeTo } = this.#options;
    await life.sleep(routeTo(id).link.latencyMs);
    for (let waitedMs = 0; waitedMs < TIMEOUT_MS; waitedMs += RETRY_MS) {
      this.#closed.signal.throwIfAborted();
      const { link, target } = routeTo(id);
      if (target !== undefined && !link.isCut && !target.#options.life.isFrozen) {
        if (target.refusesCalls) throw new MeshError("MESH_E_REFUSED", "the node is closing");
        if (!target.#options.admits(this.#options.self.id))
          throw new MeshError("MESH_E_PASS_REVOKED", "the node is revoked");
        return { link, target };
      }
      await life.sleep(RETRY_MS);
    }
    throw new MeshError("MESH_E_TIMEOUT", "the node does not answer");
  }

  #track(end: ChannelEnd, peer: VirtualNetwork, isOutgoing: boolean): void {
    for (const other of this.#streams.keys()) if (other.isFinished) this.#streams.delete(other);
    this.#streams.set(end, { peer, isOutgoing });
    end.onWire = asSeenByPeer;
  }

  /**
   * Resets the streams to the node `id`. If that node has restarted, pass the `VirtualNetwork` of its new process as
   * `stays`. The streams to the new process then stay open.
   */
  peerLost(id: string, stays?: VirtualNetwork): void {
    for (const [end, { peer }] of this.#streams)
      if (peer.#options.self.id === id && peer !== stays) end.reset("the peer is lost");
  }

  /** Ends the streams that other nodes have opened. */
  endIncoming(): void {
    for (const [end, { isOutgoing }] of this.#streams) if (!isOutgoing) end.reset("the node is closing");
  }

  close(): void {
    this.#closed.abort(new MeshError("MESH_E_CLOSED", "the node is closed"));
    for (const end of this.#streams.keys()) end.reset("the node is closed");
  }
}

function asSeenByPeer(error: unknown): MeshError {
  const { code } = codeOf(error);
  if (code === "MESH_E_REFUSED" || code === "MESH_E_OVERLOADED") return new MeshError(code, textOf(error));
  if (code === "MESH_E_CLOSED" || code === "MESH_E_PEER_LOST") return new MeshError("MESH_E_PEER_LOST", textOf(error));
  return new MeshError("MESH_E_HANDLER_FAILED", textOf(error), typeof code === "string" ? { handlerCode: code } : {});
}
