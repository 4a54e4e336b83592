/**
 * Runs directory syncs, in which two nodes exchange the records that the other lacks. Each sync has its own stream,
 * called a lane. The membership state machine decides when to sync and with which peer.
 *
 * Received records are applied one by one. At most `maxAtOnce` records are applied per turn of the event loop, so that
 * a large sync does not block the node. A sync has succeeded when both sides have finished sending.
 *
 * `MeshPeer` owns the instance, which runs at most 32 syncs at once. A sync ends when it is complete, after 10 s, or
 * when its peer disconnects. If 32 syncs are running, the peer with the most syncs can also lose one, to make room for
 * another peer (fair-share.ts).
 */
import type { Directory } from "../membership/directory.js";
import type { MembershipEvent, MembershipOutput } from "../membership/membership-events.js";
import { type ReceivedRecord, type SyncOutput, SyncSession } from "../membership/sync.js";
import { givesWay } from "./fair-share.js";
import { laneKey, type MeshPeerOptions, type PeerTimer } from "./peer-port.js";

const SESSION_TIMEOUT_MS = 10_000;
export const MAX_SESSIONS = 32;

/** Passes an event to the membership state machine, and returns the actions that the state machine requests. */
type Tell = (event: MembershipEvent) => readonly MembershipOutput[];

interface Running {
  readonly session: SyncSession;
  readonly peer: string;
  readonly lane: number;
  readonly startMs: number;
  readonly deadline: PeerTimer;
  /** The actions that the sync session has requested, and that have not been carried out yet. */
  waiting: SyncOutput[];
  isWaiting: boolean;
  opens: boolean;
  applied: number;
  /** The number of records that this node has sent in the sync. Undefined until this node has finished sending. */
  sent: number | undefined;
  peerEnded: boolean;
}

export class SyncLanes {
  readonly #options: MeshPeerOptions;
  readonly #directory: Directory;
  readonly #tell: Tell;
  readonly #running = new Map<string, Running>();
  /** The peers that this node is dialling in order to sync with them. */
  readonly #dialling = new Set<string>();
  #refused = 0;

  constructor(options: MeshPeerOptions, directory: Directory, tell: Tell) {
    this.#options = options;
    this.#directory = directory;
    this.#tell = tell;
  }

  sizes(): Record<string, number> {
    return { syncSessions: this.#running.size, syncRefused: this.#refused };
  }

  initiate(peer: string): void {
    const { port } = this.#options;
    if (port.isConnected(peer)) this.#start(peer);
    else if (this.#running.size >= MAX_SESSIONS) this.#tellEnd(peer, false, 0);
    else {
      this.#dialling.add(peer);
      port.dial(peer, []);
    }
  }

  onConnected(peer: string): void {
    if (this.#dialling.delete(peer)) this.#start(peer);
  }

  onDialFailed(peer: string): void {
    if (this.#dialling.delete(peer)) this.#tellEnd(peer, false, 0);
  }

  onFrame(from: string, lane: number, frame: Uint8Array, opens: boolean): void {
    const { port } = this.#options;
    let running = this.#running.get(laneKey(from, lane));
    if (running === undefined) {
      if (!opens) return;
      if (!this.#hasRoom(from)) {
        this.#refused++;
        port.answer(from, lane, { kind: "sync-end" });
        return;
      }
      running = this.#begin(from, lane, false);
    }
    this.#carryOut(running, running.session.handle(frame, port.now()));
  }

  /**
   * Call this when the peer `from` has finished sending its part of a directory sync. `lane` identifies the sync's
   * stream.
   */
  onPeerEnd(from: string, lane: number): void {
    const running = this.#running.get(laneKey(from, lane));
    if (running === undefined) return;
    running.peerEnded = true;
    if (!running.isWaiting) this.#end(running, running.sent !== undefined);
  }

  laneLost(peer: string, lane: number): void {
    const running = this.#running.get(laneKey(peer, lane));
    if (running !== undefined) this.#end(running, false);
  }

  peerLost(peer: string): void {
    for (const running of [...this.#running.values()]) if (running.peer === peer) this.#end(running, false);
  }

  stop(): void {
    for (const { deadline, peer, lane } of this.#running.values()) {
      deadline.cancel();
      this.#options.port.endLane(peer, lane);
    }
    this.#running.clear();
    this.#dialling.clear();
  }

  #start(peer: string): void {
    const { port, charterSerial } = this.#options;
    if (!this.#hasRoom(peer)) {
      this.#tellEnd(peer, false, 0);
      return;
    }
    const running = this.#begin(peer, port.newLane(peer), true);
    this.#carryOut(running, running.session.start(charterSerial()));
  }

  #hasRoom(peer: string): boolean {
    if (this.#running.size < MAX_SESSIONS) return true;
    const other = givesWay(this.#running.values(), peer);
    if (other !== undefined) this.#end(other, false);
    return other !== undefined;
  }

  #begin(peer: string, lane: number, opens: boolean): Running {
    const { port, linkSerials, rulesVersion } = this.#options;
    const deadline = port.timer(SESSION_TIMEOUT_MS, () => this.#end(running, false));
    const running: Running = {
      session: new SyncSession(this.#directory, linkSerials(), rulesVersion?.()),
      peer,
      lane,
      startMs: port.now(),
      deadline,
      opens,
      waiting: [],
      isWaiting: false,
      applied: 0,
      sent: undefined,
      peerEnded: false,
    };
    this.#running.set(laneKey(peer, lane), running);
    return running;
  }

  #carryOut(running: Running, outputs: readonly SyncOutput[]): void {
    running.waiting.push(...outputs);
    if (!running.isWaiting) this.#advance(running);
  }

  #advance(running: Running): void {
    const { port } = this.#options;
    const { peer, lane } = running;
    running.isWaiting = false;
    for (let output = running.waiting.shift(); output !== undefined; output = running.waiting.shift()) {
      if (!this.#running.has(laneKey(peer, lane))) return;
      switch (output.kind) {
        case "send":
          this.#send(running, output.frame);
          break;
        case "verify":
          for (const received of output.obituaries ?? [])
            this.#tell({ kind: "synced-obituary", from: peer, ...received });
          if (!this.#apply(running, output.records)) return;
          break;
        case "done":
          running.sent = output.sentRecords;
          port.answer(peer, lane, { kind: "sync-end" });
          break;
        case "failed":
          port.answer(peer, lane, { kind: "sync-end" });
          this.#end(running, false);
          break;
        default:
          output satisfies never;
      }
    }
    if (running.peerEnded) this.#end(running, running.sent !== undefined);
  }

  #send(running: Running, frame: Uint8Array): void {
    const { peer, lane, opens } = running;
    const packet = { kind: "sync", opens, frame } as const;
    if (opens) this.#options.port.open(peer, lane, packet);
    else this.#options.port.answer(peer, lane, packet);
    running.opens = false;
  }

  /**
   * Applies records from the peer to this node's directory. Returns false if some of them were deferred to the next
   * turn of the event loop.
   */
  #apply(running: Running, records: readonly ReceivedRecord[]): boolean {
    const { port, same, maxAtOnce = Number.POSITIVE_INFINITY } = this.#options;
    const now = records.length > maxAtOnce ? records.slice(0, maxAtOnce) : records;
    for (const { signed, ageMs } of now) {
      const outputs = this.#tell({ kind: "synced-record", signed: same?.(signed) ?? signed, ageMs });
      if (outputs.some((output) => output.kind === "change" && output.change.kind === "joined")) running.applied++;
    }
    if (now.length === records.length) return true;
    const pausedAtMs = port.now();
    running.isWaiting = true;
    port.timer(0, () => {
      // The remaining records were deferred until this turn of the event loop. Increase each record's age by the length
      // of that pause.
      const pauseMs = port.now() - pausedAtMs;
      const rest = records.slice(maxAtOnce).map(({ signed, ageMs }) => ({ signed, ageMs: ageMs + pauseMs }));
      running.waiting.unshift({ kind: "verify", records: rest });
      this.#advance(running);
    });
    return false;
  }

  #end(running: Running, ok: boolean): void {
    const { port, report, onCharterSerial, onLinkSerials, onRulesVersion } = this.#options;
    const { session, peer, lane, applied, sent = 0, startMs } = running;
    if (!this.#running.delete(laneKey(peer, lane))) return;
    running.deadline.cancel();
    port.endLane(peer, lane);
    this.#tellEnd(peer, ok, applied + sent);
    report({ kind: "synced", entries: applied, durationMs: port.now() - startMs });
    // Pass the versions of the peer's charter, links and rules to the callbacks only now, after the directory sync. If
    // the peer's documents are outdated, the callbacks can broadcast this node's newer documents. An earlier broadcast
    // could miss the peer, because a new neighbour begins to sync before gossip lists it as a neighbour.
    if (session.theirCharter !== undefined) onCharterSerial(session.theirCharter);
    if (session.theirLinks !== undefined) onLinkSerials(session.theirLinks, peer);
    if (session.theirRules !== undefined) onRulesVersion?.(session.theirRules, peer);
  }

  #tellEnd(peer: string, ok: boolean, apart: number): void {
    this.#tell({ kind: "synced", peer, ok, apart });
  }
}
