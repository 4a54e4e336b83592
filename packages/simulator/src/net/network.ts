/**
 * The simulated QUIC network, which behaves like the real transport. Each pair of nodes has at most one connection. A
 * dial takes several round trips and can fail. Streams deliver their frames in order, but datagrams can be reordered.
 *
 * - A killed process sends nothing. Its peers drop their connections to it after QUIC's idle timeout. When the process
 *   restarts, its first connection reveals the restart and replaces the old connection.
 * - If a path is cut, neither end is notified, and each end times out independently. An end that has timed out answers
 *   later frames with a reset. A restarted process does not answer frames that were meant for the previous process.
 * - Two simultaneous dials result in one connection. The messages with which the real transport chooses that connection
 *   are not simulated.
 *
 * The scenario owns the network. A connection ends when it is lost, closed or unused. At most `DIAL_QUEUE_FRAMES`
 * frames can wait for a dial.
 */
import { DialTimes } from "@meshwork/protocol";
import { Delivery, type Host } from "../core/host.js";
import type { WorkKind } from "../core/processor.js";
import type { World } from "../core/world.js";
import { Connection, type Frame, type Lane, sameLives } from "./connection.js";
import { HelloExchange } from "./hello-exchange.js";
import { INITIAL_PTO_MS, Paths } from "./paths.js";
import type { NetProfile } from "./profile.js";
import type { LossReason, Program, Traffic } from "./program.js";

/**
 * The maximum number of frames that may wait for a dial to finish. The real transport's `dialQueueFrames` has the same
 * value.
 */
const DIAL_QUEUE_FRAMES = 256;
const SCAN_INTERVAL_MS = 1_000;
/**
 * After a fault has begun or ended, the network keeps checking its connections for idle timeouts for this long. The
 * value is twice the idle timeout plus a margin, by which time all affected connections have timed out.
 */
const SCAN_AFTER_MS = 75_000;
const SWEEP_INTERVAL_MS = 10_000;
const CLOSE_AFTER_MS = 0.001;
const FOLD = { frame: 2, datagram: 3, ready: 4, lost: 5, dialFailed: 6, closed: 7 } as const;

interface Dial {
  readonly life: number;
  readonly sinceMs: number;
  readonly frames: { readonly lane: number; readonly frame: Frame }[];
}

interface Attached {
  readonly host: Host;
  program: Program | undefined;
  /** This host's connections. Each key is the index of a peer's host. */
  readonly connections: Map<number, Connection>;
  readonly dials: Map<number, Dial>;
  dialTimes: DialTimes;
}

export class Network {
  readonly world: World;
  readonly paths: Paths;
  readonly profile: NetProfile;
  readonly traffic: Traffic[] = [];
  readonly #attached: Attached[] = [];
  #scanUntilMs = 0;
  #scanning = false;

  constructor(world: World, profile: NetProfile) {
    this.world = world;
    this.profile = profile;
    this.paths = new Paths(world, profile, () => this.#watchForSilence());
    world.every(SWEEP_INTERVAL_MS, () => this.#sweep());
  }

  attach(host: Host): void {
    this.#attached[host.index] = {
      host,
      program: undefined,
      connections: new Map(),
      dials: new Map(),
      dialTimes: new DialTimes(),
    };
    this.traffic[host.index] = { sentFrames: 0, sentBytes: 0, receivedBytes: 0 };
  }

  start(index: number, program: Program): void {
    const end = this.#end(index);
    end.host.start();
    end.program = program;
    end.connections.clear();
    end.dials.clear();
    end.dialTimes = new DialTimes();
  }

  /** Kills the host's process without notifying its peers. */
  kill(index: number): void {
    const end = this.#end(index);
    if (!end.host.up) return;
    end.host.kill();
    end.program = undefined;
    end.connections.clear();
    end.dials.clear();
    this.#watchForSilence();
  }

  /** Closes all connections with a reason that the peers receive, then stops the host. */
  stop(index: number): void {
    for (const peer of [...this.#end(index).connections.keys()]) this.close(index, peer);
    this.kill(index);
  }

  freeze(index: number): void {
    this.#end(index).host.freeze();
    this.#watchForSilence();
  }

  /** Resumes a frozen host. If it was frozen for longer than QUIC's idle timeout, it loses all its connections. */
  thaw(index: number): void {
    const end = this.#end(index);
    if (!end.host.frozen) return;
    const frozenMs = this.world.nowMs - end.host.frozenSinceMs;
    end.host.thaw();
    if (frozenMs >= this.profile.idleTimeoutMs) {
      for (const [peer, connection] of [...end.connections]) this.lose(index, peer, connection, "timeout");
    }
    this.#watchForSilence();
  }

  connected(index: number, peer: number): boolean {
    return this.#end(index).connections.has(peer);
  }

  /** The round-trip time that this end measured: twice the latency, plus the mean jitter of both directions. It ignores current faults of the path. */
  rttMs(index: number, peer: number): number | undefined {
    if (!this.connected(index, peer)) return undefined;
    return 2 * this.paths.latencyMs(index, peer) + this.profile.jitterMs;
  }

  /**
   * Estimates from the host's recent dials how long connecting to the peer would take. Returns 0 if a connection
   * exists.
   */
  connectMs(index: number, peer: number): number {
    return this.connected(index, peer) ? 0 : this.#end(index).dialTimes.recentMs(this.world.nowMs);
  }

  connectionCount(index: number): number {
    return this.#end(index).connections.size;
  }

  /**
   * Queues one frame on the stream numbered `lane`, and dials if there is no connection. This call never fails
   * synchronously.
   */
  send(from: number, to: number, lane: number, payload: unknown, bytes: number): void {
    const end = this.#end(from);
    const frame: Frame = { payload, bytes };
    const connection = end.connections.get(to);
    if (connection !== undefined) {
      this.#transmit(connection, end.host, to, connection.lane(end.host, lane), frame);
      return;
    }
    this.dial(from, to);
    const queue = end.dials.get(to)!.frames;
    if (queue.length < DIAL_QUEUE_FRAMES) queue.push({ lane, frame });
  }

  /**
   * Sends a frame only if the two hosts are already connected, and returns false otherwise. `send` would dial instead.
   */
  sendConnected(from: number, to: number, lane: number, payload: unknown, bytes: number): boolean {
    if (!this.#end(from).connections.has(to)) return false;
    this.send(from, to, lane, payload, bytes);
    return true;
  }

  /** Sends a datagram. It may be lost, late, reordered or duplicated. Returns false if there is no connection. */
  datagram(from: number, to: number, payload: unknown, bytes: number): boolean {
    const connection = this.#end(from).connections.get(to);
    if (connection === undefined) return false;
    this.#count(from, bytes);
    connection.lastUsedMs = this.world.nowMs;
    const copies = this.paths.duplicated() ? 2 : 1;
    for (let copy = 0; copy < copies; copy++) {
      if (this.paths.blocked(from, to) || this.paths.lost()) continue;
      const atMs = Math.max(this.world.nowMs, this.paths.cloggedUntilMs(from, to)) + this.paths.transitMs(from, to);
      this.#deliver(atMs, connection, to, "datagram", () =>
        this.#datagramArrived(connection, from, to, payload, bytes),
      );
    }
    return true;
  }

  /**
   * Simulates a QUIC-level probe: a packet that the peer's QUIC layer acknowledges without involving application code.
   * The packet is retransmitted if it is lost.
   */
  nudge(from: number, to: number): void {
    const connection = this.#end(from).connections.get(to);
    if (connection !== undefined) this.#sendOwn(connection, from, to, true);
  }

  /**
   * Counts the QUIC-level probes (see `nudge`) and probe acknowledgements that the host has received from the peer.
   * Frames from application code are not included.
   */
  receivedPackets(index: number, peer: number): number {
    const end = this.#end(index);
    return end.connections.get(peer)?.at(end.host).packets ?? 0;
  }

  /** Removes both directions of a finished stream. */
  endLane(from: number, peer: number, lane: number): void {
    this.#end(from).connections.get(peer)?.dropLane(lane);
  }

  /**
   * Starts connecting to the peer, unless the host is already connected or connecting to it. The simulated node learns
   * the result through its callback `onConnected` or `onDialFailed`.
   */
  dial(from: number, to: number): void {
    if (from === to) throw new RangeError(`host ${from} dials itself`);
    const end = this.#end(from);
    if (end.connections.has(to) || end.dials.has(to)) return;
    end.dials.set(to, { life: end.host.life, sinceMs: this.world.nowMs, frames: [] });
    const begunAtMs = this.world.nowMs;
    this.world.after(0, () => this.#attemptDial(end.host, to, 0, begunAtMs));
  }

  /** Closes the connection. Frames that have already been sent still arrive. `onLost` is called only at the peer. */
  close(index: number, peer: number): void {
    const end = this.#end(index);
    const connection = end.connections.get(peer);
    if (connection === undefined) return;
    end.connections.delete(peer);
    connection.at(end.host).isLost = true;
    if (this.paths.blocked(index, peer)) return;
    const lastAtMs = Math.max(
      connection.lane(end.host, 0).lastAtMs,
      this.world.nowMs + this.paths.latencyMs(index, peer),
    );
    this.#loseLater(lastAtMs + CLOSE_AFTER_MS, peer, index, connection, "closed");
  }

  /** Ends the connection at this end, because of QUIC's timeout, a reset, or a close by the peer. */
  lose(index: number, peer: number, connection: Connection, why: LossReason): void {
    const end = this.#end(index);
    if (end.connections.get(peer) !== connection) return;
    end.connections.delete(peer);
    connection.at(end.host).isLost = true;
    if (!end.host.up || end.host.life !== connection.at(end.host).life) return;
    this.world.trace.fold(this.world.nowMs, index, FOLD.lost);
    end.program?.onLost(peer, why);
  }

  sizes(): Record<string, number> {
    const connections = this.#attached.flatMap((end) => [...end.connections.values()]);
    const dials = this.#attached.reduce((sum, end) => sum + end.dials.size, 0);
    const lanes = connections.reduce((sum, { laneCount }) => sum + laneCount, 0);
    return { connectionEnds: connections.length, dials, lanes };
  }

  #arrived(connection: Connection, from: number, to: number, lane: number, frame: Frame): void {
    const end = this.#end(to);
    this.world.trace.fold(this.world.nowMs, to, FOLD.frame + frame.bytes * 8);
    // If the receiver has dropped the connection, it answers with a reset. A connection that was merely replaced by a
    // newer one still delivers its frames.
    if (connection.at(end.host).isLost) {
      this.#reset(connection, from, to);
      return;
    }
    this.traffic[to]!.receivedBytes += frame.bytes;
    end.program!.onFrame(from, lane, frame.payload);
  }

  #datagramArrived(connection: Connection, from: number, to: number, payload: unknown, bytes: number): void {
    const end = this.#end(to);
    if (connection.at(end.host).isLost) {
      this.#reset(connection, from, to);
      return;
    }
    this.world.trace.fold(this.world.nowMs, to, FOLD.datagram + bytes * 8);
    this.traffic[to]!.receivedBytes += bytes;
    end.program!.onDatagram(from, payload);
  }

  #ownPacketArrived(connection: Connection, from: number, to: number, asks: boolean): void {
    const { host } = this.#end(to);
    if (connection.at(host).isLost) {
      this.#reset(connection, from, to);
      return;
    }
    connection.at(host).packets++;
    if (asks) this.#sendOwn(connection, to, from, false);
  }

  /** Retransmits the frames that are waiting on one stream. */
  #retry(connection: Connection, from: Host, to: number, lane: Lane): void {
    const { held } = lane;
    if (held === undefined) return;
    const end = this.#end(from.index);
    if (!from.up || from.life !== connection.at(from).life || end.connections.get(to) !== connection) {
      lane.held = undefined;
      return;
    }
    if (from.frozen || this.paths.blocked(from.index, to) || this.paths.lost()) {
      this.#retryLater(connection, from, to, lane);
      return;
    }
    lane.held = undefined;
    for (const frame of held) this.#launch(connection, from.index, to, lane, frame);
  }

  /** Sends a handshake packet. If it gets no answer, sends another after a timeout that doubles. */
  #attemptDial(from: Host, to: number, attempt: number, begunAtMs: number): void {
    const end = this.#end(from.index);
    const dial = end.dials.get(to);
    if (dial === undefined || !from.up || from.life !== dial.life) return;
    const { nowMs } = this.world;
    const target = this.#end(to);
    const { paths } = this;
    const open = !paths.blocked(from.index, to) && !paths.blocked(to, from.index);
    const reachable = !from.frozen && target.host.up && !target.host.frozen && open;
    const answered = reachable && !paths.lost() && !paths.lost();
    if (answered) {
      const roundTripMs = 2 * this.paths.latencyMs(from.index, to);
      const readyMs = this.profile.handshakeRoundTrips * roundTripMs;
      const connection = new Connection(from, target.host, nowMs);
      const { gate } = end.program!;
      if (gate !== undefined) {
        connection.hellos = new HelloExchange(from);
        const offer = () => connection.hellos?.offer(gate);
        this.world.schedule(nowMs + readyMs - roundTripMs, new Delivery(from, "connection", offer, from.life));
      }
      const readyLater = (atMs: number, host: Host, peer: number) =>
        this.world.schedule(atMs, new Delivery(host, "connection", () => this.#ready(connection, host, peer)));
      readyLater(nowMs + readyMs - roundTripMs / 2, target.host, from.index);
      readyLater(nowMs + readyMs, from, to);
      return;
    }
    const limitMs = begunAtMs + this.profile.dialTimeoutMs;
    const { life } = from;
    const againMs = INITIAL_PTO_MS * 2 ** attempt;
    if (nowMs + againMs < limitMs) this.world.after(againMs, () => this.#attemptDial(from, to, attempt + 1, begunAtMs));
    else this.world.schedule(limitMs, new Delivery(from, "timer", () => this.#dialFailed(from, life, to), life));
  }

  /** Makes the connection usable at this end. */
  #ready(connection: Connection, host: Host, peer: number): void {
    if (!host.up || host.life !== connection.at(host).life) return;
    const end = this.#end(host.index);
    const other = this.#end(peer);
    const dial = end.dials.get(peer);
    const known = end.connections.get(peer);
    // A slow host may handle the finished handshake only after its dial has timed out. In that case, fail the dial.
    if (dial !== undefined && this.world.nowMs - dial.sinceMs >= this.profile.lateDialTimeoutMs) {
      if (known === undefined) this.#loseLater(this.world.nowMs, peer, host.index, connection, "closed");
      this.#dialFailed(host, host.life, peer);
      return;
    }
    const { gate } = end.program!;
    if (gate !== undefined && connection.hellos?.arrived(host, peer, gate) === false) {
      connection.at(host).isLost = true;
      this.#loseLater(
        this.world.nowMs + this.paths.latencyMs(host.index, peer),
        peer,
        host.index,
        connection,
        "closed",
      );
      if (host === connection.a.host) this.#dialFailed(host, host.life, peer);
      return;
    }
    // If both hosts dialled at once, the peer may already use another connection between the same two processes. In
    // that case, use the peer's connection too.
    const theirs = other.connections.get(host.index);
    const chosen = theirs !== undefined && sameLives(theirs, connection) ? theirs : connection;
    end.dials.delete(peer);
    if (dial !== undefined) end.dialTimes.succeeded(this.world.nowMs - dial.sinceMs, this.world.nowMs);
    this.world.trace.fold(this.world.nowMs, host.index, FOLD.ready);
    if (known !== chosen) {
      end.connections.set(peer, chosen);
      // Notify the simulated node only if the peer is newly connected or has restarted. Do not notify it if this
      // connection merely replaces another connection to the same process.
      if (known === undefined || !sameLives(known, chosen)) end.program!.onConnected(peer, chosen.at(other.host).life);
    }
    const current = end.connections.get(peer);
    if (current === undefined || dial === undefined) return;
    for (const { lane, frame } of dial.frames) this.#transmit(current, host, peer, current.lane(host, lane), frame);
  }

  #dialFailed(host: Host, life: number, peer: number): void {
    const end = this.#end(host.index);
    if (!host.up || host.life !== life || !end.dials.delete(peer)) return;
    this.world.trace.fold(this.world.nowMs, host.index, FOLD.dialFailed);
    end.program!.onDialFailed(peer);
  }

  #transmit(connection: Connection, from: Host, to: number, lane: Lane, frame: Frame): void {
    this.#count(from.index, frame.bytes);
    connection.lastUsedMs = this.world.nowMs;
    if (lane.held !== undefined) {
      lane.held.push(frame);
      return;
    }
    if (this.paths.faulty && this.paths.blocked(from.index, to)) {
      lane.held = [frame];
      lane.attempts = 0;
      this.#retryLater(connection, from, to, lane);
      return;
    }
    this.#launch(connection, from.index, to, lane, frame);
  }

  #launch(connection: Connection, from: number, to: number, lane: Lane, frame: Frame): void {
    const { paths, world } = this;
    const sentMs = Math.max(world.nowMs, paths.cloggedUntilMs(from, to));
    const atMs = sentMs + paths.transitMs(from, to) + paths.retransmissionMs(from, to);
    lane.lastAtMs = Math.max(atMs, lane.lastAtMs);
    this.#deliver(lane.lastAtMs, connection, to, "input", () => this.#arrived(connection, from, to, lane.id, frame));
  }

  /**
   * Sends a QUIC-level probe (see `nudge`) or its acknowledgement. If the path is broken, the packet is not
   * retransmitted, because the next liveness check sends a new probe.
   */
  #sendOwn(connection: Connection, from: number, to: number, asks: boolean): void {
    const { paths, world } = this;
    if (paths.blocked(from, to)) return;
    const sentMs = Math.max(world.nowMs, paths.cloggedUntilMs(from, to));
    const atMs = sentMs + paths.transitMs(from, to) + paths.retransmissionMs(from, to);
    this.#deliver(atMs, connection, to, "quic", () => this.#ownPacketArrived(connection, from, to, asks));
  }

  #retryLater(connection: Connection, from: Host, to: number, lane: Lane): void {
    const delayMs = this.paths.ptoMs(from.index, to, lane.attempts++);
    this.world.after(delayMs, () => this.#retry(connection, from, to, lane));
  }

  /** An end that no longer has the connection answers packets with a stateless reset (RFC 9000 §10.3). */
  #reset(connection: Connection, from: number, to: number): void {
    if (this.paths.blocked(to, from)) return;
    const atMs = this.world.nowMs + this.paths.latencyMs(from, to);
    this.#loseLater(atMs, from, to, connection, "reset");
  }

  /**
   * Schedules `work` to run on the host `to` at `atMs`. It is dropped if that host has restarted since the connection
   * was opened.
   */
  #deliver(atMs: number, connection: Connection, to: number, kind: WorkKind | "quic", work: () => void): void {
    const { host } = this.#end(to);
    this.world.schedule(atMs, new Delivery(host, kind, work, connection.at(host).life));
  }

  /**
   * Schedules the loss of the connection at the host `index`, for the time at which the peer's close or reset arrives.
   */
  #loseLater(atMs: number, index: number, peer: number, connection: Connection, why: LossReason): void {
    const tell = () => {
      if (why === "closed") this.world.trace.fold(this.world.nowMs, index, FOLD.closed);
      this.lose(index, peer, connection, why);
    };
    this.world.schedule(atMs, new Delivery(this.#end(index).host, "input", tell));
  }

  #count(from: number, bytes: number): void {
    const traffic = this.traffic[from]!;
    traffic.sentFrames++;
    traffic.sentBytes += bytes;
  }

  /**
   * Starts to scan all connections periodically for idle timeouts. Called when a fault begins or ends. To speed up the
   * simulation, the scans stop once `SCAN_AFTER_MS` has passed since the last call and no network fault is active. By
   * then, every connection that a fault affected has timed out.
   */
  #watchForSilence(): void {
    this.#scanUntilMs = this.world.nowMs + SCAN_AFTER_MS;
    if (this.#scanning) return;
    this.#scanning = true;
    this.world.after(0, () => this.#scan());
  }

  #scan(): void {
    for (const end of this.#attached)
      for (const [peer, connection] of [...end.connections]) this.#lookForSilence(end, peer, connection);
    this.#scanning = this.paths.faulty || this.world.nowMs < this.#scanUntilMs;
    if (this.#scanning) this.world.after(SCAN_INTERVAL_MS, () => this.#scan());
  }

  #lookForSilence(end: Attached, peer: number, connection: Connection): void {
    if (!end.host.up || end.host.frozen) return;
    const other = this.#end(peer);
    const heard =
      other.host.up &&
      !other.host.frozen &&
      other.connections.get(end.host.index) === connection &&
      !this.paths.blocked(peer, end.host.index);
    const { nowMs } = this.world;
    const own = connection.at(end.host);
    if (heard) own.silentSinceMs = undefined;
    else own.silentSinceMs ??= nowMs - end.host.random.next() * this.profile.keepAliveMs;
    if (nowMs - (own.silentSinceMs ?? nowMs) >= this.profile.idleTimeoutMs)
      this.lose(end.host.index, peer, connection, "timeout");
  }

  /**
   * Closes idle connections that neither end needs. The simulated nodes are not notified, because their gossip must not
   * treat such a close as the loss of a peer.
   */
  #sweep(): void {
    const { nowMs } = this.world;
    for (const end of this.#attached) {
      for (const [peer, connection] of end.connections) {
        if (nowMs - connection.lastUsedMs < this.profile.unusedCloseMs) continue;
        if (end.host.frozen || end.program?.holds(peer) === true) continue;
        const other = this.#end(peer);
        const shared = other.connections.get(end.host.index) === connection;
        if (shared && (other.host.frozen || other.program?.holds(end.host.index) === true)) continue;
        end.connections.delete(peer);
        if (shared) other.connections.delete(end.host.index);
      }
    }
  }

  #end(index: number): Attached {
    return this.#attached[index]!;
  }
}
